#include "app/window/pages/canvas/properties.h"

#include <algorithm>

#include "app/window/panels/settings/values.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr std::size_t kAtFirst = 5;  // Settings shown initially, plus any changed ones.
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

// Labs that feature the kind most come first.
std::vector<const guide::Lab*> labs_using_kind(const world::Kind& kind,
                                               const std::vector<guide::Lab>& labs) {
  std::vector<const guide::Lab*> found;
  for (const auto& lab : labs)
    if (lab.name.find('/') == std::string::npos &&
        std::any_of(lab.system.groups.begin(), lab.system.groups.end(),
                    [&](const auto& group) { return group.kind == &kind; }))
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
  if (const std::size_t of = group ? chosen.box : kNoGroup; of != std::exchange(of_, of)) {
    holding_ = {};
    name_.clear();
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
  gap(8);
  ImGui::Indent(px(10));  // Margin for the changed-setting marks.
  draw_name_field(draft, of_);
  draw_settings(draft.system.groups[of_]);
  ImGui::Unindent(px(10));
  if (const auto promises = kind.guarantees(draft.system.groups[of_].count); !promises.empty()) {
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
  group.count = node_count_control("count", group.count, "", holding_).value_or(group.count);
}

void PropertiesPanel::draw_setting(world::Group& group, const core::SettingInfo& info) {
  const std::string* const set = find_setting_override(group.settings, info.name);
  const std::string value = set != nullptr ? *set : info.initial;
  if (const auto chosen = setting_control(
          info, {info.name, value, false, set != nullptr, validate_setting, group.kind}, holding_))
    set_setting_override(group.settings, info, *chosen);
}

// Settings declared first matter most; those of a kind's parts come later.
void PropertiesPanel::draw_settings(world::Group& group) {
  std::size_t plain = 0, more = 0, flaws = 0;
  std::string part;
  for (const auto& info : group.kind->settings) {
    if (info.flaw && ++flaws > 0) continue;
    const bool first = core::setting_prefix(info.name).empty() && plain < kAtFirst;
    if (first) ++plain;
    if (!first && !show_all_ && find_setting_override(group.settings, info.name) == nullptr) {
      ++more;
      continue;
    }
    draw_section_heading_if_new(info, part);
    draw_setting(group, info);
  }
  if (more > 0 && flat_button(strings::format_count(more, "more setting"))) show_all_ = true;
  if (show_all_ && flat_button("Fewer settings")) show_all_ = false;
  if (flaws == 0 || !collapsible_header("known bugs to switch on", flaws_, "", theme().warn))
    return;
  for (const auto& info : group.kind->settings)
    if (info.flaw) draw_setting(group, info);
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
    if (offered == &group_kind || (!asks && !asked) || shown == kMaxPartners) continue;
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
  const auto& groups = draft.system.groups;
  const world::Group &from = groups[diagram.chosen.box], &to = groups[diagram.chosen.to];
  text(ellipsize_to_width(from.name + " \u2192 " + to.name, ImGui::GetContentRegionAvail().x,
                          ui().fonts.strong),
       theme().text, ui().fonts.strong);
  paragraph("Requests go from " + from.name + " to " + to.name +
            ". Timeouts and retries are settings of " + from.name + ".");
  gap(8);
  if (button("Settings of " + from.name)) diagram.chosen = {diagram.chosen.box};
  else if (button("Remove the link", {}, "Delete")) diagram.remove_selected(draft);
}

}  // namespace window
