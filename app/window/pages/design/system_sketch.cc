#include "app/window/pages/design/system_sketch.h"

#include <cmath>

#include "app/window/widgets/painter.h"
#include "app/window/widgets/widgets.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "labs/output/diagram/system_graph.h"
#include "labs/text/strings.h"

namespace window {
namespace {

std::vector<world::Group> billed_groups(const Draft& draft) {
  world::System system = draft.system;
  world::add_implied_parts(system, [](std::string_view name) { return catalog::find_kind(name); });
  return std::move(system.groups);
}

}  // namespace

double price_of_draft(const Draft& draft) {
  const review::Assumptions prices =
      review::parse_assumptions(review::read_entries(draft.source, review::kAssumptionsBlock));
  double dollars = 0;
  for (const world::Group& group : billed_groups(draft))
    dollars += review::price_of_nodes(draft.system, group, prices);
  return dollars;
}

std::string describe_bill(const Draft& draft) {
  try {
    std::vector<std::string> companions;
    for (const world::Group& group : billed_groups(draft))
      if (draft.system.find(group.name) == nullptr) companions.push_back(group.name);
    return "Its nodes cost " + review::wording::dollars(price_of_draft(draft)) + " a month" +
           (companions.empty()
                ? "."
                : ", including " + strings::join(companions, ", ") + " (added automatically).");
  } catch (const guide::BadLab&) {
    return "";
  }
}

void SystemSketch::draw(const std::string& design_text) {
  try {
    if (text_ != design_text) {
      draft_ = draft_of_design("", design_text);
      bill_ = describe_bill(draft_);
    }
    text_ = design_text;
  } catch (const guide::BadLab&) {
    return;
  }
  if (draft_.spots.empty()) return;
  const ImVec2 corner = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  DrawListPainter painter(*ImGui::GetWindowDrawList());
  const float height = diagram::paint_system(painter, draft_.system, {corner.x, corner.y}, width);
  ImGui::Dummy({width, height + px(4)});
  paragraph(bill_, theme().muted, ui().fonts.small);
}

}  // namespace window
