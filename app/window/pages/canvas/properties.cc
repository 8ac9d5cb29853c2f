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
constexpr std::size_t kMostLabs = 4, kMostPartners = 6;

std::string refuse_setting(const void* who, std::string_view setting, std::string_view value) {
  return static_cast<const world::Kind*>(who)->check_setting(setting, value);
}

void check_mark(std::string_view words) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  draw_icon(*ImGui::GetWindowDrawList(), Icon::check, {at.x + px(6), at.y + px(9)}, px(12), theme().good);
  ImGui::Indent(px(20));
  paragraph(words, theme().text);
  ImGui::Unindent(px(20));
}

// Labs that feature the kind most come first.
std::vector<const guide::Lab*> labs_with(const world::Kind& kind, const std::vector<guide::Lab>& labs) {
  std::vector<const guide::Lab*> found;
  for (const auto& lab : labs)
    if (lab.name.find('/') == std::string::npos &&
        std::any_of(lab.system.groups.begin(), lab.system.groups.end(), [&](const auto& group) { return group.kind == &kind; }))
      found.push_back(&lab);
  std::stable_sort(found.begin(), found.end(),
                   [](const auto* a, const auto* b) { return a->system.groups.size() < b->system.groups.size(); });
  found.resize(std::min(found.size(), kMostLabs));
  return found;
}

}  // namespace

void Properties::draw(Draft& draft, Diagram& diagram, const std::vector<guide::Lab>& labs, ActionQueue& actions) {
  const Diagram::Chosen chosen = diagram.chosen;
  const bool group = chosen.box < draft.spots.size() && chosen.to == kNoGroup;
  if (const std::size_t of = group ? chosen.box : kNoGroup; of != std::exchange(of_, of)) holding_ = {}, name_.clear();
  if (group) draw_group(draft, diagram, labs, actions);
  else if (chosen.box < draft.spots.size() && chosen.to < draft.spots.size()) draw_line(draft, diagram);
  else draw_system(draft);
}

void Properties::draw_group(Draft& draft, Diagram& diagram, const std::vector<guide::Lab>& labs, ActionQueue& actions) {
  const world::Kind& kind = *draft.system.groups[of_].kind;
  text(kind.descriptor.title, theme().text, look().fonts.strong);
  paragraph(kind.help);
  gap(8);
  ImGui::Indent(px(10));  // Margin for the changed-setting marks.
  draw_name(draft, of_);
  draw_settings(draft.system.groups[of_]);
  ImGui::Unindent(px(10));
  if (const auto promises = kind.guarantees(draft.system.groups[of_].count); !promises.empty()) {
    gap(14), section("Promises");
    for (const auto& one : promises) check_mark(one);
  }
  gap(14);
  draw_partners(draft, diagram);
  if (const auto shown = labs_with(kind, labs); !shown.empty()) {
    gap(14), section("Learn it");
    for (const auto* lab : shown)
      if (quiet_button(shortened("Lab: " + lab->title, ImGui::GetContentRegionAvail().x - px(4), look().fonts.small),
                       lab->summary))
        actions.want(OpenLab{lab->name, {}, false, {}});
  }
}

void Properties::draw_name(Draft& draft, std::size_t which) {
  world::Group& group = draft.system.groups[which];
  muted("name in commands and plots");
  if (holding_.key != "name") name_ = group.name;
  const bool taken = std::count_if(draft.system.groups.begin(), draft.system.groups.end(),
                                   [&](const auto& one) { return one.name == name_ && &one != &group; }) > 0;
  const bool wrong = name_.empty() || name_.size() > 40 || taken || name_.find_first_of(" \"|") != std::string::npos;
  if (field("group name", name_, "servers", 0, wrong)) holding_ = {"name", name_, true, false};
  const bool left = ImGui::IsItemDeactivated();
  if (wrong) paragraph(taken ? "Another group has this name." : "The name must be one short word.", theme().bad);
  if (left && holding_.key == "name") {
    if (!wrong) rename_group(draft, which, name_);
    holding_ = {};
  }
  gap(4);
  group.count = node_count_control("count", group.count, "", holding_).value_or(group.count);
}

void Properties::draw_setting(world::Group& group, const core::SettingInfo& info) {
  const std::string* const set = find_value(group.settings, info.name);
  const std::string value = set != nullptr ? *set : info.initial;
  if (const auto chosen = setting_control(info, {info.name, value, false, set != nullptr, refuse_setting, group.kind}, holding_))
    set_value(group.settings, info, *chosen);
}

// Settings declared first matter most; those of a kind's parts come later.
void Properties::draw_settings(world::Group& group) {
  std::size_t plain = 0, more = 0, flaws = 0;
  std::string part;
  for (const auto& info : group.kind->settings) {
    if (info.flaw && ++flaws > 0) continue;
    const bool first = core::part_of_name(info.name).empty() && plain < kAtFirst;
    if (first) ++plain;
    if (!first && !all_ && find_value(group.settings, info.name) == nullptr) {
      ++more;
      continue;
    }
    part_heading(info, part);
    draw_setting(group, info);
  }
  if (more > 0 && quiet_button(strings::format_count(more, "more setting"))) all_ = true;
  if (all_ && quiet_button("Fewer settings")) all_ = false;
  if (flaws == 0 || !fold("known bugs to switch on", flaws_, "", theme().warn)) return;
  for (const auto& info : group.kind->settings)
    if (info.flaw) draw_setting(group, info);
}

// Suggests callees and callers. Clicking one adds and connects it.
void Properties::draw_partners(Draft& draft, Diagram& diagram) {
  const world::Kind& own = *draft.system.groups[of_].kind;
  const std::size_t which = of_;
  section("Goes with");
  const float right = ImGui::GetCursorPosX() + ImGui::GetContentRegionAvail().x;
  std::size_t shown = 0;
  for (const world::Kind* const offered : catalog::kinds()) {
    const bool asks = fits(own, *offered), asked = !asks && fits(*offered, own);
    if (offered == &own || (!asks && !asked) || shown == kMostPartners) continue;
    const float wide = text_size(std::string(offered->descriptor.title)).x + ImGui::GetStyle().FramePadding.x * 2 + px(6);
    if (shown++ > 0) {
      ImGui::SameLine(0, px(6));
      if (ImGui::GetCursorPosX() + wide > right) ImGui::NewLine();
    }
    if (!button(std::string(offered->descriptor.title), {},
                asks ? "Add it as an upstream of this group." : "Add it as a caller of this group."))
      continue;
    const Spot spot = draft.spots[which];
    const std::size_t added = add_group(draft, *offered, {spot.x + (asks ? 1.0f : -1.0f) * (kBoxSize.x + 72), spot.y});
    asks ? connect(draft, which, added) : connect(draft, added, which);
    diagram.chosen = {added};
    return;
  }
  if (shown == 0) muted("No other group is needed.");
}

void Properties::draw_line(Draft& draft, Diagram& diagram) {
  const auto& groups = draft.system.groups;
  const world::Group &from = groups[diagram.chosen.box], &to = groups[diagram.chosen.to];
  text(shortened(from.name + " \u2192 " + to.name, ImGui::GetContentRegionAvail().x, look().fonts.strong), theme().text,
       look().fonts.strong);
  paragraph("Requests go from " + from.name + " to " + to.name + ". Timeouts and retries are settings of " + from.name + ".");
  gap(8);
  if (button("Settings of " + from.name)) diagram.chosen = {diagram.chosen.box};
  else if (button("Remove the line", {}, "Delete")) diagram.remove_chosen(draft);
}

}  // namespace window
