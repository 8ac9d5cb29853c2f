#include "app/window/panels/settings/settings.h"

#include <algorithm>

#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"

namespace window {
namespace {

using core::SettingInfo;

// A group with many settings initially shows this many, plus any changed ones.
constexpr std::size_t kAtFirst = 4;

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

}  // namespace

bool SettingsPanel::matches_search(const SettingInfo& info) const {
  return search_.empty() || matches_setting_search(info.name, search_) ||
         matches_setting_search(info.help, search_);
}

std::vector<SettingsPanel::TargetGroup> SettingsPanel::target_groups(
    const RunView& view, const Selection& selection) const {
  std::vector<TargetGroup> parts;
  for (const auto& info : view.run.header().nodes) {
    const bool single_node = selection.node != core::kNobody && only_node_;
    if (single_node && info.id != selection.node) continue;
    const std::string name = single_node ? info.name : info.group;
    auto it = std::find_if(parts.begin(), parts.end(),
                           [&](const TargetGroup& p) { return p.name == name; });
    if (it == parts.end()) {
      const world::Kind* const kind = kind_of_node(view, info);
      if (kind == nullptr) continue;
      it = parts.insert(parts.end(), TargetGroup{name, kind, {}, single_node ? info.kind : ""});
    }
    it->nodes.push_back(info.id);
    if (!single_node && !view.status.attempt) ++it->count;
    if (!single_node)
      it->who = it->who.empty() ? info.name
                                : it->who.substr(0, it->who.find("\u2013")) + "\u2013" + info.name;
  }
  return parts;
}

void SettingsPanel::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  section_heading("Settings");
  if (view.run.header().nodes.empty()) return muted_text("This run has no nodes.");
  const auto& values = tracker_.settings_at(view);
  auto parts = target_groups(view, selection);
  // Every setting is looked up for every node in every frame, so let one node represent all nodes
  // with the same settings.
  const auto alike = [&](core::NodeId a, core::NodeId b) { return values[a - 1] == values[b - 1]; };
  for (auto& part : parts)
    part.nodes.erase(std::unique(part.nodes.begin(), part.nodes.end(), alike), part.nodes.end());
  std::size_t count = 0;
  for (const auto& part : parts) count += part.kind->settings.size();
  if (count > 12) text_field("search settings", search_, "Find a setting");
  if (selection.node != core::kNobody) draw_scope_selector(view, selection);
  if (parts.empty()) muted_text("These nodes declare no settings.");
  for (const auto& part : parts) draw_group_settings(view, part, values, actions);
  if (search_.empty()) draw_link_settings(view, values, actions);
  draw_flaw_toggles(parts, values, actions);
  if (search_.empty()) draw_world_settings(view, actions);
}

void SettingsPanel::draw_controls(const std::vector<guide::Direction::Item>& controls,
                                  const RunView& view, ActionQueue& actions) {
  const auto& values = tracker_.settings_at(view);
  std::vector<TargetGroup> parts = target_groups(view, {});
  for (const record::NodeInfo& node : view.run.header().nodes)
    if (const world::Kind* const kind = kind_of_node(view, node))
      parts.push_back({node.name, kind, {node.id}, ""});
  for (const guide::Direction::Item& control : controls)
    for (const TargetGroup& part : parts) {
      if (!control.what.starts_with(part.name + ".")) continue;
      const std::vector<SettingInfo>& settings = part.kind->settings;
      const auto info = std::ranges::find(settings, control.what.substr(part.name.size() + 1),
                                          &SettingInfo::name);
      if (info != settings.end()) draw_setting(part, *info, values, actions, control.words);
    }
}

void SettingsPanel::draw_scope_selector(const RunView& view, const Selection& selection) {
  const record::NodeInfo* const info = view.run.node(selection.node);
  if (info == nullptr) return;
  std::size_t chosen = only_node_ ? 0 : 1;
  if (segmented_control("scope", {"only " + info->name, "all groups"}, chosen)) {
    only_node_ = chosen == 0;
    holding_ = {};
  }
}

// The value that a reset restores.
const std::string& SettingsPanel::lab_value(const TargetGroup& part,
                                            const SettingInfo& info) const {
  const NodeSettings& lab = tracker_.initial_values()[part.nodes.front() - 1];
  const auto first = lab.find(info.name);
  return first == lab.end() ? info.initial : first->second;
}

void SettingsPanel::draw_group_settings(const RunView& view, const TargetGroup& part,
                                        const std::vector<NodeSettings>& values,
                                        ActionQueue& actions) {
  std::vector<const SettingInfo*> shown;
  std::size_t hidden = 0, plain = 0, changed = 0;
  const bool show_all = !search_.empty() || all_shown_[part.name];
  for (const auto& info : part.kind->settings) {
    if (info.flaw || !matches_search(info)) continue;
    // Settings made by the lab are worth showing, but do not count as changed.
    const GroupSettingValue now = group_value(info, values, part.nodes);
    changed += now.mixed || now.value != lab_value(part, info) ? 1 : 0;
    if (show_all || plain < kAtFirst || now.changed || lab_value(part, info) != info.initial)
      shown.push_back(&info);
    else ++hidden;
    ++plain;
  }
  const bool with_count =
      part.count > 0 && matches_setting_search("number of nodes, node count", search_);
  if (plain == 0 && !with_count) return;
  gap(4);
  bool open = !closed_[part.name] || !search_.empty();
  const std::string note = changed > 0 ? std::to_string(changed) + " changed" : part.who;
  collapsible_header(part.name, open, note);
  if (search_.empty()) closed_[part.name] = !open;
  if (!open) return;
  ImGui::Indent(px(16));
  if (with_count) {
    const char* const effect =
        view.loopback ? "Restarts the run." : "Restarts the run and replays your commands.";
    if (const auto count = node_count_control(part.name + ".count", part.count, effect, holding_))
      actions.enqueue(SetNodeCount{part.name, *count});
  }
  std::string head;
  for (const auto* info : shown) {
    draw_section_heading_if_new(*info, head);
    draw_setting(part, *info, values, actions);
  }
  if (search_.empty() && plain > kAtFirst && (hidden > 0 || show_all)) {
    const std::string text = show_all ? "Fewer" : std::to_string(hidden) + " more";
    ImGui::PushID(part.name.c_str());
    if (flat_button(text, "Settings of " + part.name)) all_shown_[part.name] = !show_all;
    ImGui::PopID();
  }
  ImGui::Unindent(px(16));
}

void SettingsPanel::draw_setting(const TargetGroup& part, const SettingInfo& info,
                                 const std::vector<NodeSettings>& values, ActionQueue& actions,
                                 std::string_view label) {
  const GroupSettingValue now = group_value(info, values, part.nodes);
  const std::string key = (label.empty() ? "" : "step:") + part.name + "." + info.name;
  const std::string& back = lab_value(part, info);
  const ControlOptions how{
      key,       now.value, now.mixed, now.mixed || now.value != back, validate_kind_setting,
      part.kind, back,      label};
  add_test_probe("control of " + key, ImGui::GetCursorScreenPos(), ImGui::GetCursorScreenPos());
  if (const auto value = setting_control(info, how, holding_))
    actions.issue_command(world::command_text(world::SetCommand{{part.name}, info.name, *value}));
}

void SettingsPanel::draw_link_settings(const RunView& view, const std::vector<NodeSettings>& values,
                                       ActionQueue& actions) {
  gap(4);
  bool open = !closed_["links and load"];
  collapsible_header("links and load", open, "");
  closed_["links and load"] = !open;
  if (!open) return;
  ImGui::Indent(px(16));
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
  if (const ClientLoad load = total_client_load(view, values); load.known) {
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
  ImGui::Unindent(px(16));
}

void SettingsPanel::draw_flaw_toggles(const std::vector<TargetGroup>& parts,
                                      const std::vector<NodeSettings>& values,
                                      ActionQueue& actions) {
  std::size_t total = 0, on = 0;
  for (const auto& part : parts)
    for (const auto& info : part.kind->settings)
      if (info.flaw && matches_search(info)) {
        ++total;
        on += group_value(info, values, part.nodes).changed ? 1 : 0;
      }
  if (total == 0) return;
  gap(4);
  bool open = flaws_open_ || !search_.empty();
  collapsible_header("known bugs to switch on", open,
                     on > 0 ? std::to_string(on) + " on" : std::to_string(total),
                     on > 0 ? theme().warn : 0);
  if (search_.empty()) flaws_open_ = open;
  if (!open) return;
  CardStyle how;
  how.ground = faded(theme().warn, 0.07f);
  how.edge = faded(theme().warn, 0.5f);
  how.padding = 12;
  const Card card(how);
  paragraph("Bugs that real systems have had. Switch one on and see which check catches it.",
            theme().muted);
  for (const auto& part : parts)
    for (const auto& info : part.kind->settings)
      if (info.flaw && matches_search(info)) draw_setting(part, info, values, actions);
}

// Simulated or loopback. Switching starts a new run, so it needs confirmation.
void SettingsPanel::draw_world_settings(const RunView& view, ActionQueue& actions) {
  gap(10);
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
