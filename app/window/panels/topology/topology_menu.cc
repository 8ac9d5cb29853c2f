#include "app/window/panels/topology/topology_menu.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/menu/menu_rows.h"
#include "app/window/panels/topology/menu/release_form.h"
#include "app/window/panels/topology/node_picker.h"
#include "app/window/panels/topology/overload.h"
#include "app/window/panels/topology/regions/region_state.h"
#include "app/window/shell/keys.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

using core::Duration;

constexpr const char* kId = "topology menu";
constexpr std::size_t kMaxTimerRows = 6;

double to_millis(Duration d) { return static_cast<double>(d.count()) / 1e6; }
Duration from_millis(double ms) {
  return Duration(static_cast<std::int64_t>(std::llround(ms * 1e3)) * 1000);
}

// Round numbers, as a person would write them.
double round_to_nice_number(double v) {
  if (v == 0) return 0;
  const double size = std::pow(10, std::floor(std::log10(std::abs(v))) - 1);
  return std::round(v / size) * size;
}

std::string join_with_space(const std::string& before, const std::string& text) {
  return before + " " + text;
}

}  // namespace

void TopologyMenu::begin(Target about) {
  about_ = about;
  wanted_ = true;
  direction_ = 0;
  drafts_.clear();
  holding_ = {};
  input_text_.clear();
}
void TopologyMenu::open_for_background() { begin(Target::ground); }
void TopologyMenu::open_for_nodes(Ids nodes) {
  begin(Target::nodes);
  nodes_ = std::move(nodes);
  to_.clear();
  choosing_.reset();
  overload_.reset();
  tab_ = 0;
}
void TopologyMenu::open_for_link(Ids from, Ids to) {
  begin(Target::link);
  nodes_ = std::move(from);
  to_ = std::move(to);
}
void TopologyMenu::open_for_place(core::Location place) {
  begin(Target::place);
  place_ = place;
}
void TopologyMenu::open_for_amount(SliderSpec slider, double present) {
  begin(Target::amount);
  slider_ = std::move(slider);
  amount_ = present;
}

void TopologyMenu::open_for_cut(Cut cut) {
  begin(Target::cut);
  cut_ = std::move(cut);
}

TopologyMenu::PanelRequests TopologyMenu::draw(const RunView& view, const ClusterLayout& places,
                                               ActionQueue& actions) {
  PanelRequests asked;
  if (std::exchange(wanted_, false)) ImGui::OpenPopup(kId);
  ImGui::SetNextWindowSize({px(about_ == Target::ground ? 340.0f : 430.0f), 0});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(10, 10));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(6, 1));
  open_ = ImGui::BeginPopup(kId, ImGuiWindowFlags_NoMove);
  if (open_) {
    // It was placed for its first tab, and another may be taller.
    const ImVec2 at = ImGui::GetWindowPos();
    const float lowest = ImGui::GetIO().DisplaySize.y - ImGui::GetWindowHeight();
    if (!ImGui::IsWindowAppearing() && at.y > lowest)
      ImGui::SetWindowPos({at.x, std::max(0.0f, lowest)});
    if (key_pressed(kEscape) && !ImGui::IsAnyItemActive()) ImGui::CloseCurrentPopup();
    switch (about_) {
      case Target::ground:
        draw_cluster_items(view, actions, asked);
        break;
      case Target::nodes:
        if (choosing_) draw_node_choice(view, places);
        else draw_node_items(view, places, actions, asked);
        break;
      case Target::link:
        draw_link_fault_items(view, actions);
        break;
      case Target::place:
        draw_place_items(view, places, actions);
        break;
      case Target::release: {
        const record::NodeInfo& node = *view.run.node(nodes_.front());
        draw_release_form(node.group, *kind_of_node(view, node),
                          settings_.settings_at(view)[node.id - 1], holding_, actions);
        break;
      }
      case Target::amount:
        draw_amount_slider(slider_, amount_, actions);
        break;
      case Target::cut:
        draw_existing_cut_items(view, actions);
        break;
    }
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar(2);
  return asked;
}

void TopologyMenu::draw_amount_slider(const SliderSpec& spec, double present,
                                      ActionQueue& actions) {
  using Unit = SliderSpec::Unit;
  const auto draft = drafts_.find(spec.label);
  double value = draft != drafts_.end() ? draft->second : present;
  const auto text = [&](double v) -> std::string {
    const std::string sign =
        (spec.unit == Unit::signed_ms || spec.unit == Unit::signed_percent) && v > 0 ? "+" : "";
    if (spec.can_be_off && v == 0) return "off";
    switch (spec.unit) {
      case Unit::ms:
      case Unit::signed_ms:
        return sign + core::text(from_millis(v));
      case Unit::percent:
      case Unit::signed_percent:
        return sign + core::text(v) + "%";
      case Unit::bytes:
        return std::to_string(static_cast<std::uint64_t>(v)) + "KiB";
      case Unit::rate:
        return core::text(v);
    }
    return {};
  };
  ImGui::PushID(spec.label.c_str());
  const float off_width = spec.can_be_off ? px(52) : 0;
  bool released = false;
  if (ImGui::BeginTable("amount", 2)) {
    ImGui::TableSetupColumn("slider", ImGuiTableColumnFlags_WidthStretch);
    ImGui::TableSetupColumn("off", ImGuiTableColumnFlags_WidthFixed, off_width);
    ImGui::TableNextColumn();
    const std::string command = ellipsize_to_width(spec.before, px(210), ui().fonts.small_mono);
    const std::string shown = value == 0 && !spec.at_zero.empty()
                                  ? spec.at_zero
                                  : join_with_space(command, text(round_to_nice_number(value)));
    if (slider(spec.label, value, spec.least, spec.greatest, shown, spec.least > 0, released,
               join_with_space(spec.before, "...") + "\n" + command_help(spec.before)))
      drafts_[spec.label] = round_to_nice_number(value);
    ImGui::TableNextColumn();
    ImGui::SetCursorPosY(ImGui::GetCursorPosY() + px(2));
    ButtonStyle off;
    off.enabled = present != 0 || value != 0 || !spec.at_zero.empty();
    off.width = px(48);
    if (spec.can_be_off && button("off", off, join_with_space(spec.before, "off"))) {
      actions.issue_command(join_with_space(spec.before, "off"));
      drafts_[spec.label] = 0;
    }
    if (spec.can_be_off)
      add_test_probe("off:" + spec.label, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
    ImGui::EndTable();
  }
  ImGui::PopID();
  if (released)
    actions.issue_command(join_with_space(spec.before, text(round_to_nice_number(value))) +
                          spec.after);
}

void TopologyMenu::draw_cluster_items(const RunView& view, ActionQueue& actions,
                                      PanelRequests& asked) {
  section_heading("The cluster");
  issue_command_row("Majority ring", "majority-ring", actions);
  issue_command_row("Bridge", "bridge", actions);
  issue_command_row("Swizzle-clog", "swizzle-clog for 5s", actions);
  issue_command_row("Strobe clocks", "strobe-skews 200ms", actions);
  issue_command_row("Stop composites", "stop", actions);
  issue_command_row("Heal all", "heal", actions);
  gap(6);
  if (const ClientLoad load = total_client_load(view, settings_.settings_at(view)); load.known) {
    draw_amount_slider({"Load", "load", 1, 5000, SliderSpec::Unit::rate, true,
                        load.own_pace && !load.off ? "own pace" : ""},
                       load.off ? 0 : load.rate, actions);
    gap(6);
  }
  divider();
  gap(4);
  if (command_row("Fit", "F, double-click")) {
    asked.fit = true;
    ImGui::CloseCurrentPopup();
  }
  gap(4);
  text_field("mark", input_text_, "Note for this moment",
             ImGui::GetContentRegionAvail().x - px(76));
  const bool entered = ImGui::IsItemDeactivatedAfterEdit() && key_pressed(kEnter);
  ImGui::SameLine();
  ButtonStyle how;
  how.enabled = !input_text_.empty();
  how.width = px(68);
  if ((button("Mark", how, "mark TEXT\nLeaves a note in the recording.") || entered) &&
      !input_text_.empty()) {
    actions.issue_command("mark " + input_text_);
    ImGui::CloseCurrentPopup();
  }
}

void TopologyMenu::draw_place_items(const RunView& view, const ClusterLayout& places,
                                    ActionQueue& actions) {
  text(location_title(place_), theme().text, ui().fonts.strong);
  gap(8);
  const std::size_t inside = nodes_in(places, place_).size();
  if (inside == 0) return muted_text("No node is here. Drag one here.");
  const std::string name = core::location_text(place_);
  const PlaceFaults faults = faults_of(place_, places, view.moment);
  issue_command_row("Take it down", "crash " + name, actions, faults.up > 0);
  issue_command_row("Restart", "restart " + name, actions, faults.down > 0);
  if (inside == places.locations.size()) return;
  issue_command_row("Cut it off", "isolate " + name, actions, !faults.is_cut_off);
  issue_command_row("Heal", "heal " + name + " | rest", actions, faults.has_cuts);
  gap(6);
  draw_amount_slider({"Slow", "delay " + name + " <-> rest", 1, 5000, SliderSpec::Unit::ms},
                     to_millis(faults.delay), actions);
}

void TopologyMenu::draw_node_items(const RunView& view, const ClusterLayout& places,
                                   ActionQueue& actions, PanelRequests& asked) {
  const auto& nodes = view.run.header().nodes;
  text(ellipsize_to_width(format_node_list(nodes, nodes_),
                          ImGui::GetContentRegionAvail().x - px(110)),
       theme().text, ui().fonts.strong);
  ImGui::SameLine(0, px(12));
  if (flat_button("Choose nodes", "Give one command to several nodes")) choosing_ = nodes_;
  gap(8);
  segmented_control("about", {"Life", "Clock", "Disk", "Lies", "Links", "Send a command"}, tab_);
  gap(8);
  if (tab_ == 0) draw_lifecycle_items(view, places, actions);
  if (tab_ == 1) draw_clock_fault_items(view, actions);
  if (tab_ == 2) draw_disk_fault_items(view, actions);
  if (tab_ == 3) draw_byzantine_items(view, actions);
  if (tab_ == 4) draw_far_end_items(view, places, actions);
  if (tab_ == 5) draw_admin_command_items(view, places, actions);
  if (can_be_released(settings_.settings_at(view)[nodes_.front() - 1]) &&
      command_row("Release a new version", ""))
    about_ = Target::release;
  const GroupLayout& group = places.group_of(nodes_.front());
  if (places.site_for(nodes_.front()).node != core::kNobody)
    draw_open_insides_items(view, places, asked);
  if (nodes_.size() == 1 && command_row("Show in the inspector", "click")) {
    actions.enqueue(SelectNode{nodes_.front()});
    actions.enqueue(ShowPanel{"inspector"});
    ImGui::CloseCurrentPopup();
  }
  if (!group.can_collapse) return;
  gap(4);
  divider();
  gap(4);
  if (command_row(group.collapsed ? "Open the group" : "Collapse the group",
                  group.collapsed ? "double-click" : "")) {
    asked.collapse = nodes_.front();
    ImGui::CloseCurrentPopup();
  }
}

void TopologyMenu::draw_node_choice(const RunView& view, const ClusterLayout& places) {
  section_heading("Which nodes?");
  node_picker(view.run.header().nodes, places, *choosing_);
  if (!button("Done", {.primary = true, .enabled = !choosing_->empty()})) return;
  nodes_ = *std::exchange(choosing_, std::nullopt);
  overload_.reset();
}

// Read-only items: show the node's insides, alone or next to another's.
void TopologyMenu::draw_open_insides_items(const RunView& view, const ClusterLayout& places,
                                           PanelRequests& asked) {
  if (nodes_.size() > 2) return;
  gap(4);
  divider();
  gap(4);
  if (command_row(nodes_.size() == 1 ? "Show its insides" : "Compare",
                  nodes_.size() == 1 ? "double-click" : "")) {
    asked.inside = nodes_;
    ImGui::CloseCurrentPopup();
  }
  const Ids& peers = places.group_of(nodes_.front()).nodes;
  if (nodes_.size() > 1 || peers.size() < 2 || peers.size() > 9) return;
  ImGui::PushID("compare");
  ImGui::SetCursorPosX(ImGui::GetCursorPosX() + px(8));
  ImGui::AlignTextToFramePadding();
  muted_text("Compare with");
  for (const auto id : peers) {
    if (id == nodes_.front()) continue;
    ImGui::SameLine(0, px(5));
    if (button(format_node_list(view.run.header().nodes, {id}))) {
      asked.inside = {nodes_.front(), id};
      ImGui::CloseCurrentPopup();
    }
    add_test_probe("compare:" + view.run.node(id)->name, ImGui::GetItemRectMin(),
                   ImGui::GetItemRectMax());
  }
  ImGui::PopID();
}

void TopologyMenu::draw_lifecycle_items(const RunView& view, const ClusterLayout& places,
                                        ActionQueue& actions) {
  const std::string them = format_node_list(view.run.header().nodes, nodes_);
  bool any_up = false, any_down = false, any_paused = false, any_going = false;
  double slow = 0;
  for (const auto id : nodes_) {
    const auto& moment = view.moment.nodes[id - 1];
    any_up = any_up || moment.spell.up;
    any_down = any_down || !moment.spell.up;
    any_paused = any_paused || (moment.spell.up && moment.spell.paused);
    any_going = any_going || (moment.spell.up && !moment.spell.paused);
    slow = std::max(slow, to_millis(moment.around.slow));
  }
  issue_command_row("Crash", "crash " + them, actions, any_up);
  issue_command_row("Restart", "restart " + them, actions, any_down);
  issue_command_row("Restart with an empty disk", "restart " + them + " wipe", actions, any_down);
  issue_command_row("Pause", "pause " + them, actions, any_going);
  issue_command_row("Resume", "resume " + them, actions, any_paused);
  // `rest` means the other nodes in their groups, so some must exist. A lone client is cut from its
  // servers instead.
  bool rest = false;
  Ids members;
  for (const auto id : nodes_) {
    const GroupLayout& group = places.group_of(id);
    for (const auto other : group.nodes)
      rest = rest || (!group.clients && !std::ranges::contains(nodes_, other));
    for (const std::size_t to : group.to)
      members.insert(members.end(), places.groups[to].nodes.begin(), places.groups[to].nodes.end());
  }
  const std::string others = rest ? "rest" : format_node_list(view.run.header().nodes, members);
  issue_command_row(
      "Isolate", rest || members.empty() ? "isolate " + them : "partition " + them + " | " + others,
      actions, !others.empty());
  issue_command_row("Heal", others.empty() ? "heal" : "heal " + them + " | " + others, actions);
  issue_command_row("Flap", "flap " + them + " | " + others + " every 500ms for 5s", actions,
                    !others.empty());
  if (!places.group_of(nodes_.front()).clients) {
    const auto& settings = settings_.settings_at(view);
    if (!overload_)
      overload_ = overload_command(view, nodes_, settings, settings_.initial_values());
    issue_command_row("Overload",
                      overload_->give.empty() ? "no client is running" : overload_->give, actions,
                      !overload_->give.empty());
    if (!overload_->squeeze.empty())
      issue_command_row("Take its CPU away", overload_->squeeze, actions);
    if (!overload_->relax.empty()) issue_command_row("End the overload", overload_->relax, actions);
  }
  gap(8);
  draw_amount_slider({"Slow", "slow " + them, 1, 2000, SliderSpec::Unit::ms}, slow, actions);
}

void TopologyMenu::draw_clock_fault_items(const RunView& view, ActionQueue& actions) {
  const std::string them = format_node_list(view.run.header().nodes, nodes_);
  const auto& around = view.moment.nodes[nodes_.front() - 1].around;
  draw_amount_slider({"Skew", "skew " + them, -1000, 1000, SliderSpec::Unit::signed_ms},
                     to_millis(around.skew), actions);
  draw_amount_slider({"Drift", "drift " + them, -20, 20, SliderSpec::Unit::signed_percent},
                     static_cast<double>(around.drift_ppm) / 1e4, actions);
  draw_amount_slider({"Jump", "jump " + them, -5000, 5000, SliderSpec::Unit::signed_ms, false}, 0,
                     actions);
  gap(6);
  issue_command_row("Strobe", "strobe-skews " + them + " 200ms every 100ms for 5s", actions);
  std::set<std::string> timers;
  for (const auto& pending : view.moment.nodes[nodes_.front() - 1].rings)
    if (timers.size() < kMaxTimerRows) timers.emplace(view.run.name(pending.timer));
  for (const std::string& timer : timers)
    issue_command_row("Fire the timer " + timer, "fire " + them + " " + timer, actions);
}

void TopologyMenu::draw_disk_fault_items(const RunView& view, ActionQueue& actions) {
  const std::string disk = "disk " + format_node_list(view.run.header().nodes, nodes_);
  const std::string& now = view.moment.nodes[nodes_.front() - 1].around.disk;
  muted_text(now.empty() ? "This disk works normally." : "Now: " + now);
  gap(6);
  issue_command_row("Full", disk + " full", actions);
  issue_command_row("Torn writes", disk + " torn", actions);
  issue_command_row("Loses unsynced writes", disk + " lossy", actions);
  issue_command_row("Repair", disk + " ok", actions, !now.empty());
  draw_theft_rows(format_node_list(view.run.header().nodes, nodes_),
                  kind_of_node(view, *view.run.node(nodes_.front())), actions);
  gap(8);
  draw_amount_slider({"Slow writes", disk + " slow", 1, 1000, SliderSpec::Unit::ms, false}, 1,
                     actions);
  draw_amount_slider(
      {"Failing writes", disk + " failing", 1, 100, SliderSpec::Unit::percent, false}, 1, actions);
}

void TopologyMenu::draw_byzantine_items(const RunView& view, ActionQueue& actions) {
  const std::string lie = "lie " + format_node_list(view.run.header().nodes, nodes_);
  const std::string& now = view.moment.nodes[nodes_.front() - 1].around.lie;
  muted_text(now.empty() ? "This node is honest." : "Now: " + now);
  gap(6);
  issue_command_row("Stay silent", lie + " silent", actions);
  issue_command_row("Send conflicting messages", lie + " equivocate", actions);
  issue_command_row("Forge messages", lie + " forge", actions);
  issue_command_row("Replay old messages", lie + " replay", actions);
  issue_command_row("Stop lying", lie + " off", actions, !now.empty());
}

void TopologyMenu::draw_admin_command_items(const RunView& view, const ClusterLayout& places,
                                            ActionQueue& actions) {
  const auto& nodes = view.run.header().nodes;
  const std::string tell = "send " + format_node_list(nodes, nodes_);
  const auto* kind = catalog::find_kind(nodes[nodes_.front() - 1].kind);
  if (kind == nullptr || kind->admin_commands.empty())
    return muted_text("This kind of node takes no administrative commands.");
  for (const auto& admin_command : kind->admin_commands) {
    const std::string form(admin_command.form);
    const std::size_t blank = form.find(' ');
    const std::string verb = form.substr(0, blank);
    if (blank == std::string::npos) {
      issue_command_row(form, tell + " " + form, actions);
      tooltip(admin_command.help);
      continue;
    }
    // The remaining arguments are typed in the field below; a node can be picked.
    if (command_row(form, tell + " " + form)) input_text_ = verb + " ";
    tooltip(admin_command.help);
  }
  gap(6);
  text_field("request", input_text_, "an administrative command",
             ImGui::GetContentRegionAvail().x - px(64));
  const bool entered = ImGui::IsItemDeactivatedAfterEdit() && key_pressed(kEnter);
  ImGui::SameLine();
  ButtonStyle how;
  how.enabled = input_text_.find_first_not_of(' ') != std::string::npos;
  how.width = px(56);
  if ((button("Send", how, tell + " " + input_text_) || entered) && how.enabled) {
    actions.issue_command(tell + " " +
                          input_text_.substr(0, input_text_.find_last_not_of(' ') + 1));
    ImGui::CloseCurrentPopup();
  }
  const Ids& peers = places.group_of(nodes_.front()).nodes;
  if (input_text_.empty() || peers.size() < 2 || peers.size() > 9) return;
  gap(6);
  for (const auto id : peers) {
    if (button(format_node_list(nodes, {id})))
      input_text_ += (input_text_.back() == ' ' ? "" : " ") + format_node_list(nodes, {id});
    ImGui::SameLine(0, px(4));
  }
  ImGui::NewLine();
}

// Leads to the menu of many links at once, or of a link that is hard to hit.
void TopologyMenu::draw_far_end_items(const RunView& view, const ClusterLayout& places,
                                      ActionQueue& actions) {
  const auto& nodes = view.run.header().nodes;
  muted_text("To which nodes?");
  gap(4);
  node_picker(nodes, places, to_);
  if (command_row("Cut or disturb these links", "", !to_.empty())) about_ = Target::link;
  std::string sides;
  for (const auto id : nodes_)
    sides += (sides.empty() ? "" : " | ") + format_node_list(nodes, {id});
  if (nodes_.size() > 1) issue_command_row("Cut from each other", "partition " + sides, actions);
  issue_command_row("Heal all", "heal", actions);
}

void TopologyMenu::draw_link_fault_items(const RunView& view, ActionQueue& actions) {
  const auto& nodes = view.run.header().nodes;
  const std::string a = format_node_list(nodes, nodes_), b = format_node_list(nodes, to_);
  text(ellipsize_to_width(a + " \u2194 " + b, ImGui::GetContentRegionAvail().x), theme().text,
       ui().fonts.strong);
  gap(8);
  segmented_control("way",
                    {"both ways", "from " + ellipsize_to_width(a, px(70)),
                     "from " + ellipsize_to_width(b, px(70))},
                    direction_);
  gap(8);
  const std::string from = direction_ == 2 ? b : a, to = direction_ == 2 ? a : b;
  const std::string arrow = direction_ == 0 ? " <-> " : " -> ", links = from + arrow + to;
  world::LinkFaults now;
  for (const auto& link : view.moment.links) {
    const bool there =
        std::ranges::binary_search(nodes_, link.from) && std::ranges::binary_search(to_, link.to);
    const bool back =
        std::ranges::binary_search(to_, link.from) && std::ranges::binary_search(nodes_, link.to);
    if ((there && direction_ != 2) ||
        (back && (direction_ == 2 || (direction_ == 0 && now == world::LinkFaults{}))))
      now = link.faults;
  }
  const std::string sides = from + (direction_ == 0 ? " | " : " -> ") + to;
  const bool can_cut = !now.cut || nodes_.size() > 1 || to_.size() > 1;
  issue_command_row("Cut", "partition " + sides, actions, can_cut);
  issue_command_row("Cut, breaking connections", "partition " + sides + " reset", actions, can_cut);
  issue_command_row("Heal", "heal " + sides, actions, now.cut);
  issue_command_row(now.clogged ? "Unclog" : "Clog", "clog " + links + (now.clogged ? " off" : ""),
                    actions);
  draw_attack_row(links, now.attack, actions);
  gap(6);
  using Unit = SliderSpec::Unit;
  draw_amount_slider({"Delay", "delay " + links, 1, 5000, Unit::ms},
                     to_millis(now.delay + core::Distribution(now.distribution).typical()),
                     actions);
  draw_delay_distribution_items(
      "delay " + links,
      now.distribution.empty() ? "" : world::delay_text(now.delay, now.distribution), actions);
  draw_amount_slider({"Jitter", "jitter " + links, 1, 2000, Unit::ms}, to_millis(now.jitter),
                     actions);
  draw_amount_slider({"Loss", "loss " + links, 0, 100, Unit::percent}, now.loss * 100, actions);
  draw_amount_slider({"Duplicate", "duplicate " + links, 0, 100, Unit::percent},
                     now.duplicate * 100, actions);
  draw_amount_slider({"Reorder", "reorder " + links, 0, 100, Unit::percent}, now.reorder * 100,
                     actions);
  draw_amount_slider({"Corrupt", "corrupt " + links, 0, 100, Unit::percent}, now.corrupt * 100,
                     actions);
  draw_amount_slider({"Bandwidth", "bandwidth " + links, 1, 65536, Unit::bytes},
                     static_cast<double>(now.bandwidth) / 1024, actions);
}

// Draws each message's delay from a distribution instead of using a constant. Clicking a name fills
// the field with an example.
void TopologyMenu::draw_delay_distribution_items(const std::string& delay, const std::string& now,
                                                 ActionQueue& actions) {
  muted_text("Random delay for each message");
  for (const std::string example : {"exponential(5ms)", "pareto(1ms,2.5)", "lognormal(5ms,0.8)",
                                    "quantiles(50%:1ms,99%:8ms,100%:40ms)"}) {
    if (button(example.substr(0, example.find('(')))) input_text_ = example;
    ImGui::SameLine(0, px(4));
  }
  ImGui::NewLine();
  text_field("distribution", input_text_, now.empty() ? "a distribution" : now,
             ImGui::GetContentRegionAvail().x - px(64));
  const bool entered = ImGui::IsItemDeactivatedAfterEdit() && key_pressed(kEnter);
  tooltip(command_help("delay"));
  ImGui::SameLine();
  core::Duration fixed{};
  std::string distribution;
  const std::string why =
      input_text_.empty() ? "" : world::parse_link_delay(input_text_, fixed, distribution);
  ButtonStyle how;
  how.enabled = !input_text_.empty() && why.empty();
  how.width = px(56);
  const bool pressed = button("Set", how, join_with_space(delay, input_text_));
  if (!why.empty()) paragraph(why, theme().bad);
  if ((!pressed && !entered) || !how.enabled) return;
  actions.issue_command(join_with_space(delay, world::delay_text(fixed, distribution)));
  drafts_.erase("Delay");
  input_text_.clear();
}

void TopologyMenu::draw_existing_cut_items(const RunView& view, ActionQueue& actions) {
  const auto& nodes = view.run.header().nodes;
  const std::string a = format_node_list(nodes, cut_.a), b = format_node_list(nodes, cut_.b),
                    heal = heal_command(nodes, cut_);
  text(ellipsize_to_width("Cut: " + a + " | " + b, ImGui::GetContentRegionAvail().x), theme().text,
       ui().fonts.strong);
  gap(8);
  issue_command_row("Heal", heal, actions);
  const auto again = [&](const std::string& label, bool a_to_b, bool b_to_a) {
    const bool already = cut_.a_to_b == a_to_b && cut_.b_to_a == b_to_a;
    const std::string command = cut_direction_command(nodes, cut_, a_to_b, b_to_a);
    if (!command_row(label, command, !already)) return;
    // A cut must be healed before it can become one-way.
    if (a_to_b && b_to_a) actions.issue_command(command);
    else actions.issue_command(std::vector{heal, command});
    ImGui::CloseCurrentPopup();
  };
  again("Cut both ways", true, true);
  again("Only from " + ellipsize_to_width(a, px(90)), true, false);
  again("Only to " + ellipsize_to_width(a, px(90)), false, true);
}

}  // namespace window
