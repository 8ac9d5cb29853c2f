#include "app/window/panels/settings/settings.h"

#include <algorithm>
#include <utility>

#include "app/window/panels/settings/steps.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/guarantee_list.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using core::SettingInfo;

// Declares settings that belong to no node kind, so that they can use the same sliders.
SettingInfo duration_setting_info(const char* name, const char* high) {
  SettingInfo info;
  info.name = name;
  info.type = SettingInfo::Type::duration;
  info.low = "0";
  info.high = high;
  info.initial = "0ns";
  return info;
}
SettingInfo load_setting_info() {
  SettingInfo info;
  info.name = "load";
  info.type = SettingInfo::Type::real;
  info.low = "0";
  info.high = "100000";
  info.unit = "/s";
  info.initial = "100";
  return info;
}

std::string validate_kind_setting(const void* who, std::string_view setting,
                                  std::string_view value) {
  return static_cast<const world::Kind*>(who)->check_setting(setting, value);
}

// Validates a typed duration or rate.
std::string validate_duration(const void*, std::string_view, std::string_view value) {
  core::Duration read{};
  return value == "off" || (core::parse(value, read) && read >= core::Duration{})
             ? ""
             : "expected a duration such as 20ms, or off";
}
std::string validate_delay(const void*, std::string_view, std::string_view value) {
  core::Duration fixed{};
  std::string distribution;
  return value == "off" ? "" : world::parse_link_delay(value, fixed, distribution);
}
std::string validate_rate(const void*, std::string_view, std::string_view value) {
  double read = 0;
  return value == "off" || (core::parse(value, read) && read >= 0)
             ? ""
             : "expected operations per second such as 200, or off";
}

// The first node of each group.
std::vector<const record::NodeInfo*> first_nodes(const RunView& view) {
  std::vector<const record::NodeInfo*> firsts;
  for (const record::NodeInfo& node : view.run.header().nodes)
    if (std::ranges::count(firsts, node.group, &record::NodeInfo::group) == 0)
      firsts.push_back(&node);
  return firsts;
}

bool has_connection(const world::Kind* kind, const std::string& callee) {
  const std::string prefix = world::connection_prefix(callee);
  return kind != nullptr && std::ranges::any_of(kind->settings, [&](const SettingInfo& info) {
           return info.name.starts_with(prefix);
         });
}

// Continues the line if a button with this label fits.
void continue_row(const std::string& label) {
  ImGui::SameLine(0, px(6));
  if (ImGui::GetContentRegionAvail().x < text_size(label).x + px(30)) ImGui::NewLine();
}

// The stage has no line for some connections, such as one to a companion. A step is the link to its own.
void draw_connection_links(const RunView& view, const record::NodeInfo& node,
                           const DrawnSteps& steps, Selection& selection) {
  const auto select = [&](const record::NodeInfo& callee) {
    selection.link_from = node.id;
    selection.link_to = callee.id;
    selection.node = core::kNobody;
  };
  bool is_first = true;
  for (const record::NodeInfo* const callee : first_nodes(view)) {
    if (callee->group == steps.clicked) select(*callee);
    if (steps.callees.contains(callee->group)) continue;
    if (!has_connection(kind_of_node(view, node), callee->group)) continue;
    const std::string label = "to " + callee->group;
    if (std::exchange(is_first, false)) {
      gap(4);
      section_heading("Connections");
    } else {
      continue_row(label);
    }
    if (button(label, {}, "The timeout, retries and breaker of these calls")) select(*callee);
  }
}

}  // namespace

SettingsPanel::Target SettingsPanel::target_of(const RunView& view, const record::NodeInfo& node,
                                               bool whole_group) {
  Target target{whole_group ? node.group : node.name, kind_of_node(view, node)};
  for (const record::NodeInfo& other : view.run.header().nodes)
    if (whole_group ? other.group == node.group : other.id == node.id)
      target.nodes.push_back(other.id);
  return target;
}

void SettingsPanel::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  if (const record::NodeInfo* const node = view.run.node(selection.node)) {
    const Target group = target_of(view, *node, true);
    if (group.kind == nullptr) return;
    if (!view.status.attempt) draw_node_count(view, group, actions);
    draw_list(view, *node, sort_settings(*group.kind), actions);
    const DrawnSteps steps = draw_running_handlers(
        view, node->group, tracker_.settings_at(view)[node->id - 1], insides_);
    if (!steps.callees.empty() && !view.status.attempt &&
        flat_button("Edit the steps", "Add, change or remove steps and endpoints"))
      actions.enqueue(OpenDialog{"edit"});
    draw_connection_links(view, *node, steps, selection);
    if (const world::Group* const declared = view.lab.system.find(node->group);
        declared != nullptr && declared->kind->calls_interfaces())
      draw_guarantee_list(declared->contract.offer);
    return;
  }
  const record::NodeInfo *caller = view.run.node(selection.link_from),
                         *callee = view.run.node(selection.link_to);
  if (caller == nullptr || callee == nullptr) return;
  // A link has no direction, and a subscriber calls its topic.
  if (!has_connection(kind_of_node(view, *caller), callee->group)) std::swap(caller, callee);
  if (const world::Kind* const kind = kind_of_node(view, *caller))
    draw_list(view, *caller, sort_settings(*kind, world::connection_prefix(callee->group)),
              actions);
}

void SettingsPanel::draw_node_count(const RunView& view, const Target& group,
                                    ActionQueue& actions) {
  const char* const effect =
      view.loopback ? "Restarts the run." : "Restarts the run and replays your commands.";
  if (const auto count =
          node_count_control(group.name + ".count", group.nodes.size(), effect, holding_)) {
    actions.enqueue(SetNodeCount{group.name, *count});
    actions.enqueue(SelectNode{group.nodes.front()});  // The new run begins without a selection.
  }
}

void SettingsPanel::draw_list(const RunView& view, const record::NodeInfo& node,
                              const SortedSettings& settings, ActionQueue& actions) {
  if (settings.empty()) return;
  if (const std::string subject = node.group + "." + settings.prefix; subject != listed_) {
    listed_ = subject;
    list_ = {};
    only_node_ = false;
  }
  const Target group = target_of(view, node, true);
  const Target target = only_node_ ? target_of(view, node, false) : group;
  const auto& values = tracker_.settings_at(view);
  const auto is_changed = [&](const SettingInfo& info) {
    const GroupSettingValue now = group_value(info, values, group.nodes);
    return now.mixed || now.value != lab_value(group, info);
  };
  const auto draw = [&](const SettingInfo& info, std::string_view label) {
    draw_setting(target, info, target.name + "." + info.name, label, view, actions);
  };
  if (!list_.draw_main(settings, is_changed, draw)) {
    only_node_ = false;  // Nothing would say that it is on.
    return;
  }
  std::size_t scope = only_node_ ? 1 : 0;
  if (group.nodes.size() > 1 &&
      segmented_control("scope", {"all nodes", "only " + node.name}, scope))
    only_node_ = scope == 1;
  list_.draw_rest(settings, draw);
}

void SettingsPanel::draw_controls(const std::vector<guide::Direction::Item>& controls,
                                  const RunView& view, ActionQueue& actions) {
  for (const guide::Direction::Item& control : controls)
    for (const record::NodeInfo& node : view.run.header().nodes) {
      const bool of_group = control.what.starts_with(node.group + ".");
      if (!of_group && !control.what.starts_with(node.name + ".")) continue;
      const Target target = target_of(view, node, of_group);
      if (target.kind == nullptr) break;
      const auto info = std::ranges::find(
          target.kind->settings, control.what.substr(target.name.size() + 1), &SettingInfo::name);
      if (info != target.kind->settings.end())
        draw_setting(target, *info, "step:" + control.what, control.words, view, actions);
      break;
    }
}

// The value that a reset restores.
const std::string& SettingsPanel::lab_value(const Target& target, const SettingInfo& info) const {
  const NodeSettings& lab = tracker_.initial_values()[target.nodes.front() - 1];
  const auto first = lab.find(info.name);
  return first == lab.end() ? info.initial : first->second;
}

void SettingsPanel::draw_setting(const Target& target, const SettingInfo& info,
                                 const std::string& key, std::string_view label,
                                 const RunView& view, ActionQueue& actions) {
  const GroupSettingValue now = group_value(info, tracker_.settings_at(view), target.nodes);
  const std::string& back = lab_value(target, info);
  const ControlOptions how{.key = key,
                           .value = now.value,
                           .mixed = now.mixed,
                           .changed = now.mixed || now.value != back,
                           .refuse = validate_kind_setting,
                           .who = target.kind,
                           .first = back,
                           .label = label};
  add_test_probe("control of " + key, ImGui::GetCursorScreenPos(), ImGui::GetCursorScreenPos());
  if (const auto value = setting_control(info, how, holding_))
    actions.issue_command(world::command_text(world::SetCommand{{target.name}, info.name, *value}));
}

void SettingsPanel::draw_system(const RunView& view, ActionQueue& actions) {
  if (button("Edit system", {}, "Open this system on the canvas  Ctrl+Shift+E"))
    actions.enqueue(OpenDialog{"edit"});
  gap(10);
  section_heading("Links and load");
  draw_link_settings(view, actions);
  gap(10);
  draw_world_settings(view, actions);
  gap(10);
  section_heading("Groups");
  for (const record::NodeInfo* const node : first_nodes(view)) {
    if (node != &view.run.header().nodes.front()) continue_row(node->group);
    if (!button(node->group, {}, "Show its settings and details")) continue;
    actions.enqueue(SelectNode{node->id});
    actions.enqueue(ShowPanel{"inspector"});  // It may have been selected already.
  }
  if (!view.lab.steps.empty() || strings::trim(view.lab.prose).empty()) return;
  gap(10);
  section_heading("About");  // It has no guide to say so.
  draw_markdown(view.lab.prose);
}

void SettingsPanel::draw_link_settings(const RunView& view, ActionQueue& actions) {
  const LinkDelaySetting link = link_delay_setting(view);
  const std::string none = core::text(core::Duration{});
  const auto readable = [](const std::string& length) {
    return display_value(duration_setting_info("", ""), length);
  };
  const auto slider_of = [&](const char* label, const char* verb, const std::string& default_value,
                             const std::string& added, auto refuse_it, const std::string& tip) {
    const SettingInfo info = duration_setting_info(verb, "2s");
    const ControlOptions how{label, added, link.mixed, added != none, refuse_it, nullptr};
    if (const auto chosen = amount_control(
            label, info, how, holding_,
            readable(default_value) + (added != none ? " + " + readable(added) : ""), tip)) {
      core::Duration length{};
      const bool off =
          *chosen == "off" || (core::parse(*chosen, length) && length == core::Duration{});
      actions.issue_command(std::string(verb) + " all " + (off ? "off" : *chosen));
    }
  };
  const world::LinkConfig& shape = view.lab.system.link;
  const std::string default_delay = world::delay_text(shape.delay, shape.distribution);
  slider_of("added delay", "delay", default_delay, world::delay_text(link.delay, link.distribution),
            validate_delay,
            "Added to every message's base delay of " + default_delay +
                ".\nClick the value to type a distribution, such as pareto(1ms,2.5), to draw each "
                "message's delay from.");
  slider_of("added jitter", "jitter", core::text(shape.jitter), core::text(link.jitter),
            validate_duration,
            "Adds a random delay up to this value to every message, on top of the link's own "
            "jitter of up to " +
                core::text(shape.jitter) + ".");
  if (const ClientLoad load = total_client_load(view, tracker_.settings_at(view)); load.known) {
    const SettingInfo info = load_setting_info();
    const std::string value = core::text(load.off ? 0.0 : load.rate);
    const std::string text = load.off        ? "off"
                             : load.own_pace ? "own pace"
                                             : display_value(info, value);
    const ControlOptions how{"load", value, false, false, validate_rate, nullptr};
    if (const auto chosen = amount_control(
            "load", info, how, holding_, text,
            "Total operations per second across all clients. `own pace`: each session starts its "
            "next operation when the previous one ends."))
      actions.issue_command("load " + (*chosen == "0" ? "off" : *chosen));
  }
}

// Simulated or loopback. Switching starts a new run, so it needs confirmation.
void SettingsPanel::draw_world_settings(const RunView& view, ActionQueue& actions) {
  section_heading("World");
  const std::size_t now = view.loopback ? 1 : 0;
  if (!world_asked_) world_ = now;
  const bool chosen = segmented_control("world", {"simulated", "loopback"}, world_);
  if (chosen) world_asked_ = world_ != now;
  paragraph(
      world_ == 0
          ? "Virtual time and a simulated network: every run can be repeated exactly, and branched "
            "at any time."
          : "Real time, real sockets on 127.0.0.1 and real files. Such a run cannot be repeated.",
      theme().faint);
  if (!world_asked_) return;
  ButtonStyle primary;
  primary.primary = true;
  if (button("Restart in this world", primary, "Restarts the lab. This run is kept.")) {
    actions.enqueue(RestartLab{world_ == 1});
    world_asked_ = false;
  }
  ImGui::SameLine(0, px(8));
  if (button("Cancel")) world_asked_ = false;
  if (chosen) ImGui::SetScrollHereY(1);  // It appears below the visible area.
}

}  // namespace window
