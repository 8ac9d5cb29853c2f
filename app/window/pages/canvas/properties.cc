#include "app/window/pages/canvas/properties.h"

#include <algorithm>

#include "app/window/pages/canvas/cells.h"
#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/panels/settings/values.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/guarantee_list.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace window {
namespace {

constexpr std::size_t kMaxLabs = 4, kMaxPartners = 6;

std::string validate_setting(const void* who, std::string_view setting, std::string_view value) {
  return static_cast<const world::Kind*>(who)->check_setting(setting, value);
}

void draw_checked_line(std::string_view text) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  draw_icon(*ImGui::GetWindowDrawList(), Icon::check, {at.x + px(6), at.y + px(9)}, px(12),
            theme().good);
  ImGui::Indent(px(20));
  paragraph(text, theme().text);
  ImGui::Unindent(px(20));
}

void explain_default_route(const std::string& name) {
  const std::string requests =
      name == core::kStoreRequests ? "reads and writes" : name + " requests";
  paragraph("For " + requests + " that no other route takes. Empty: to the box that serves them.",
            theme().muted, ui().fonts.small);
}

// Labs that feature the kind most come first.
std::vector<const guide::Lab*> labs_using_kind(const world::Kind& kind,
                                               const std::vector<guide::Lab>& labs) {
  std::vector<const guide::Lab*> found;
  for (const auto& lab : labs)
    if (!lab.name.contains('/') &&
        std::any_of(lab.system.groups.begin(), lab.system.groups.end(),
                    [&](const auto& group) { return group.kind->name == kind.name; }))
      found.push_back(&lab);
  std::stable_sort(found.begin(), found.end(), [](const auto* a, const auto* b) {
    return a->system.groups.size() < b->system.groups.size();
  });
  found.resize(std::min(found.size(), kMaxLabs));
  return found;
}

}  // namespace

void PropertiesPanel::draw(Draft& draft, Diagram& diagram, const std::vector<guide::Lab>& labs,
                           ActionQueue& actions) {
  const Diagram::SelectedItem chosen = diagram.chosen;
  const bool group = chosen.box < draft.spots.size() && chosen.to == kNoGroup;
  const bool is_other_box = std::exchange(of_, chosen.box) != chosen.box;
  if (std::exchange(to_, chosen.to) != chosen.to || is_other_box) {
    holding_ = {};
    handlers_ = {};
    name_.clear();
    settings_ = {};
    ImGui::SetScrollY(0);
  }
  if (group) draw_group(draft, diagram, labs, actions);
  else if (chosen.box < draft.spots.size() && chosen.to < draft.spots.size())
    draw_connection(draft, diagram);
  else draw_system(draft);
}

void PropertiesPanel::draw_group(Draft& draft, Diagram& diagram,
                                 const std::vector<guide::Lab>& labs, ActionQueue& actions) {
  const world::Kind& kind = *draft.system.groups[of_].kind;
  text(kind.descriptor.title, theme().text, ui().fonts.strong);
  paragraph(kind.help);
  draw_replacement(draft);
  gap(8);
  world::Group& group = draft.system.groups[of_];
  ImGui::Indent(px(10));  // Margin for the changed-setting marks.
  draw_variant_setting(draft);
  draw_replicated_setting(draft);
  draw_name_field(draft, of_);
  draw_cells(draft.system);
  draw_store_layout(group);
  ImGui::Unindent(px(10));
  if (runs_handlers(*group.kind)) {
    handlers_.draw(group);
    gap(12);
  }
  ImGui::Indent(px(10));
  if (has_routes(group)) draw_routes(group);
  draw_settings(group);
  if (!group.kind->descriptor.generates_load())
    if (const auto change = draw_machine(draft.system.machine_of(group), draft.system.machine)) {
      group.change_machine(change->first, change->second);
      if (draft.system.machine_of(group) == draft.system.machine) group.machine.clear();
    }
  ImGui::Unindent(px(10));
  if (group.kind->calls_interfaces()) draw_guarantee_list(group.contract.offer);
  if (const auto promises = kind.guarantees(group.shard_size()); !promises.empty()) {
    gap(14);
    section_heading("Guarantees");
    for (const auto& promise : promises) draw_checked_line(promise);
  }
  gap(14);
  draw_suggested_peers(draft, diagram);
  if (const auto shown = labs_using_kind(kind, labs); !shown.empty()) {
    gap(14);
    section_heading("Learn it");
    for (const auto* lab : shown)
      if (flat_button(
              ellipsize_to_width("Lab: " + lab->title, ImGui::GetContentRegionAvail().x - px(4),
                                 ui().fonts.small),
              lab->summary))
        actions.enqueue(OpenLab{lab->name, {}, false, {}});
  }
}

void PropertiesPanel::draw_name_field(Draft& draft, std::size_t which) {
  world::Group& group = draft.system.groups[which];
  muted_text("name in commands and plots");
  if (holding_.key != "name") name_ = group.name;
  const bool taken =
      std::count_if(draft.system.groups.begin(), draft.system.groups.end(),
                    [&](const auto& item) { return item.name == name_ && &item != &group; }) > 0;
  const bool wrong = name_.empty() || name_.size() > 40 || taken ||
                     name_.find_first_of(" \"|") != std::string::npos;
  if (text_field("group name", name_, "servers", 0, wrong)) holding_ = {"name", name_, true, false};
  const bool left = ImGui::IsItemDeactivated();
  if (wrong)
    paragraph(taken ? "Another group has this name." : "The name must be one short word.",
              theme().bad);
  if (left && holding_.key == "name") {
    if (!wrong) rename_group(draft, which, name_);
    holding_ = {};
  }
  gap(4);
  if (const auto count = node_count_control("count", group.shard_size(),
                                            group.shards > 1  ? "In each shard."
                                            : group.cells > 1 ? "In each cell."
                                                              : "",
                                            holding_))
    group.count = *count * group.cluster_count();
}

void PropertiesPanel::draw_variant_setting(Draft& draft) {
  const auto box_of = [](const world::Kind& kind) {
    return kind.descriptor.variant_of.empty() ? kind.descriptor.name : kind.descriptor.variant_of;
  };
  const world::Kind& kind = *draft.system.groups[of_].kind;
  core::SettingInfo info{.name = "variant",
                         .type = core::SettingInfo::Type::choice,
                         .low = "",
                         .high = "",
                         .unit = "",
                         .help = "How the box does its job.",
                         .initial = std::string(box_of(kind)),
                         .choices = {}};
  for (const world::Kind* const other : catalog::kinds())
    if (box_of(*other) == box_of(kind)) info.choices.push_back(other->name);
  if (info.choices.size() < 2) return;
  const auto accept = [](const void*, std::string_view, std::string_view) { return std::string(); };
  const auto chosen = setting_control(info,
                                      {.key = info.name,
                                       .value = kind.name,
                                       .changed = kind.name != info.initial,
                                       .refuse = accept},
                                      holding_);
  if (const world::Kind* const other = chosen ? catalog::find_kind(*chosen) : nullptr)
    change_kind(draft, of_, *other);
}

void PropertiesPanel::draw_replicated_setting(Draft& draft) {
  const world::Kind& kind = *draft.system.groups[of_].kind;
  const bool is_on = kind.unreplicated != nullptr;
  if (!is_on && kind.replicated == nullptr) return;
  const core::SettingInfo info{.name = "replicated",
                               .type = core::SettingInfo::Type::toggle,
                               .low = "",
                               .high = "",
                               .unit = "",
                               .help =
                                   "Raft or Paxos copies each node's data to others, which take "
                                   "over when it fails.",
                               .initial = "false",
                               .choices = {}};
  const auto accept = [](const void*, std::string_view, std::string_view) { return std::string(); };
  if (setting_control(
          info, {.key = info.name, .value = core::text(is_on), .changed = is_on, .refuse = accept},
          holding_))
    change_kind(draft, of_, is_on ? *kind.unreplicated : *kind.replicated);
}

// Any store can take the place of another, and any topic that of another.
void PropertiesPanel::draw_replacement(Draft& draft) {
  const world::Kind& kind = *draft.system.groups[of_].kind;
  if (kind.calls_interfaces() || kind.descriptor.operations.empty()) return;
  if (flat_button("Use another kind", "Keeps its name and its lines")) ImGui::OpenPopup("kinds");
  if (!ImGui::BeginPopup("kinds")) return;
  for (const world::Kind* const other : catalog::kinds())
    if (other != &kind && !other->calls_interfaces() && !other->descriptor.operations.empty() &&
        !(other->descriptor.provides & kind.descriptor.provides).empty() &&
        menu_row(std::string(other->descriptor.title)))
      change_kind(draft, of_, *other);
  ImGui::EndPopup();
}

// A number that belongs to the group rather than to its nodes. Its default is the lowest value.
std::optional<std::uint64_t> PropertiesPanel::draw_number(const std::string& name,
                                                          std::uint64_t value, NumberRange range,
                                                          const std::string& help) {
  const std::string low = std::to_string(range.low), high = std::to_string(range.high),
                    text = std::to_string(value);
  const core::SettingInfo info{.name = name,
                               .type = core::SettingInfo::Type::count,
                               .low = low,
                               .high = high,
                               .unit = std::string(range.unit),
                               .help = help,
                               .initial = low,
                               .choices = {}};
  const auto validate = [](const void* of, std::string_view, std::string_view typed) {
    const auto [least, most, unit] = *static_cast<const NumberRange*>(of);
    std::uint64_t number = 0;
    return core::parse(typed, number) && number >= least && number <= most
               ? std::string()
               : "a number from " + std::to_string(least) + " to " + std::to_string(most);
  };
  const auto chosen =
      setting_control(info, {name, text, false, value != range.low, validate, &range}, holding_);
  if (!chosen || !validate(&range, name, *chosen).empty()) return std::nullopt;
  core::parse(*chosen, value);
  return value;
}

void PropertiesPanel::draw_cells(world::System& system) {
  const bool is_router = system.groups[of_].kind->descriptor.routes_to_cells;
  if (!is_router && system.groups[of_].cells == 1 && !is_behind_cell_router(system, of_)) return;
  const auto divided = is_router ? groups_behind(system, of_) : std::vector<std::size_t>{of_};
  if (divided.empty()) {
    paragraph("Draw a line to the boxes that you want to divide into cells.");
    return;
  }
  if (const auto cells = draw_number(
          "cells", system.groups[divided.front()].cells, {1, world::kMaxCells},
          is_router ? "Independent copies of all the boxes behind this router."
                    : "Copies of this box, one for each cell. With 1, all cells share it."))
    for (const std::size_t i : divided) set_cells(system.groups[i], *cells);
}

void PropertiesPanel::draw_store_layout(world::Group& group) {
  if (world::can_be_sharded(*group.kind))
    if (const auto shards =
            draw_number("shards", group.shards, {1, 16},
                        "Independent copies of this box. Callers hash the keys over them.")) {
      group.count = group.shard_size() * group.cells * *shards;
      group.shards = *shards;
    }
  if (!group.kind->has_local_store) return;
  group.data =
      draw_number("data", group.data, {0, world::kMaxData, "bytes"},
                  "How much it holds from the start. What is not in memory is read from the disk.")
          .value_or(group.data);
  group.preload = draw_number("preload", group.preload, {0, storage::kMaxInitialKeys},
                              "How many keys it has from the start.")
                      .value_or(group.preload);
  if (group.preload == 0) return;
  static const core::SettingInfo kValue{.name = "preload_value",
                                        .type = core::SettingInfo::Type::text,
                                        .low = "",
                                        .high = "",
                                        .unit = "",
                                        .help = "The value of each of those keys.",
                                        .initial = world::kPreloadedValue,
                                        .choices = {}};
  const auto validate = [](const void*, std::string_view, std::string_view value) {
    return world::preload_value_error(value);
  };
  if (const auto chosen = setting_control(kValue,
                                          {kValue.name,
                                           group.preload_value,
                                           false,
                                           group.preload_value != kValue.initial,
                                           validate,
                                           group.kind,
                                           {},
                                           "preload value"},
                                          holding_))
    group.preload_value = *chosen;
}

void PropertiesPanel::draw_setting(world::Group& group, const core::SettingInfo& info,
                                   std::string_view label) {
  const std::string* const set = find_setting_override(group.settings, info.name);
  const std::string value = set != nullptr ? *set : info.initial;
  if (const auto chosen = setting_control(
          info, {info.name, value, false, set != nullptr, validate_setting, group.kind, {}, label},
          holding_))
    set_setting_override(group.settings, info, *chosen);
}

void PropertiesPanel::draw_routes(world::Group& group) {
  gap(8);
  section_heading("Routes");
  for (const core::SettingInfo& info : group.kind->settings) {
    if (!info.name.starts_with(routes::kSettingPrefix)) continue;
    draw_setting(group, info);
    if (find_setting_override(group.settings, info.name) == nullptr)
      explain_default_route(info.name.substr(routes::kSettingPrefix.size()));
    ImGui::PushID(info.name.c_str());
    if (find_setting_override(group.settings, info.name) != nullptr &&
        flat_button("Remove the route"))
      std::erase_if(group.settings, [&](const auto& entry) { return entry.first == info.name; });
    ImGui::PopID();
  }
  if (flat_button("Add a route", "To route to a box, first draw a line to it"))
    ImGui::OpenPopup("targets");
  gap(12);
  if (!ImGui::BeginPopup("targets")) return;
  for (const std::string& target : route_targets(group))
    if (menu_row("To " + target)) add_route(group, target);
  ImGui::EndPopup();
}

void PropertiesPanel::draw_settings(world::Group& group, const std::string& prefix) {
  SortedSettings settings = sort_settings(*group.kind, prefix);
  // These have editors of their own.
  std::erase_if(settings.others, [&](const core::SettingInfo* info) {
    return info->name.starts_with(handlers::kSettingPrefix) ||
           (info->name.starts_with(routes::kSettingPrefix) && has_routes(group));
  });
  if (settings.empty()) return;
  // A table's entries, such as the weight of each endpoint, are as good as set.
  const auto is_set = [&](const core::SettingInfo& info) {
    return find_setting_override(group.settings, info.name) != nullptr ||
           find_setting_override(group.contract.default_entries, info.name) != nullptr;
  };
  const auto draw = [&](const core::SettingInfo& info, std::string_view label) {
    draw_setting(group, info, label);
  };
  if (settings_.draw_main(settings, is_set, draw)) settings_.draw_rest(settings, draw);
}

// Suggests callees and callers. Clicking one adds and connects it.
void PropertiesPanel::draw_suggested_peers(Draft& draft, Diagram& diagram) {
  const world::Kind& group_kind = *draft.system.groups[of_].kind;
  const std::size_t which = of_;
  section_heading("Goes with");
  const float right = ImGui::GetCursorPosX() + ImGui::GetContentRegionAvail().x;
  std::size_t shown = 0;
  for (const world::Kind* const offered : catalog::kinds()) {
    const bool asks = can_connect(group_kind, *offered),
               asked = !asks && can_connect(*offered, group_kind);
    if (offered == &group_kind.unconnected() || (!asks && !asked) || shown == kMaxPartners)
      continue;
    const float wide = text_size(std::string(offered->descriptor.title)).x +
                       ImGui::GetStyle().FramePadding.x * 2 + px(6);
    if (shown++ > 0) {
      ImGui::SameLine(0, px(6));
      if (ImGui::GetCursorPosX() + wide > right) ImGui::NewLine();
    }
    if (!button(
            std::string(offered->descriptor.title), {},
            asks ? "Add it as an upstream of this group." : "Add it as a caller of this group."))
      continue;
    const BoxPosition spot = draft.spots[which];
    const std::size_t added =
        add_group(draft, *offered, {spot.x + (asks ? 1.0f : -1.0f) * (kBoxSize.x + 72), spot.y});
    asks ? connect(draft, which, added) : connect(draft, added, which);
    diagram.chosen = {added};
    return;
  }
  if (shown == 0) muted_text("No other group is needed.");
}

void PropertiesPanel::draw_connection(Draft& draft, Diagram& diagram) {
  auto& groups = draft.system.groups;
  world::Group &from = groups[diagram.chosen.box], &to = groups[diagram.chosen.to];
  text(ellipsize_to_width(from.name + " \u2192 " + to.name, ImGui::GetContentRegionAvail().x,
                          ui().fonts.strong),
       theme().text, ui().fonts.strong);
  const bool subscribes = world::is_subscription(from, to);
  paragraph(subscribes ? to.name + " subscribes to the messages of " + from.name + "."
            : to.contract.offer.is_topic()
                ? from.name + " publishes to " + to.name + "."
                : from.name + " calls " + to.name + " and waits for the reply.");
  gap(8);
  world::Group& caller = subscribes ? to : from;
  if (caller.kind->calls_interfaces()) {
    ImGui::Indent(px(10));
    draw_settings(caller, world::connection_prefix((subscribes ? from : to).name));
    ImGui::Unindent(px(10));
    gap(8);
  } else if (button("Settings of " + from.name)) {
    diagram.chosen = {diagram.chosen.box};
    return;
  }
  if (button("Remove the link", {}, "Delete")) diagram.remove_selected(draft);
}

}  // namespace window
