#include "app/window/pages/design/system_sketch.h"

#include <cmath>

#include "app/window/widgets/widgets.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "labs/text/strings.h"

namespace window {
namespace {

void draw_sketch_box(const world::Group& group, ImVec2 at, ImVec2 size) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 end{at.x + size.x, at.y + size.y};
  list.AddRectFilled(at, end, theme().raised, px(6));
  const auto line = [&](float top, const std::string& words, Color ink) {
    draw_text(list, {at.x + size.x / 2, at.y + px(top)},
              ellipsize_to_width(words, size.x - px(6), ui().fonts.small), ink, ui().fonts.small,
              0.5f);
  };
  line(4, group.name + (group.count > 1 ? " \u00d7" + std::to_string(group.count) : ""),
       theme().text);
  line(20, std::string(group.kind->descriptor.title), theme().muted);
}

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
    dollars += review::price_of_nodes(group, prices);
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
  const auto [left, right] = std::ranges::minmax(draft_.spots, {}, &Point::x);
  const auto [top, bottom] = std::ranges::minmax(draft_.spots, {}, &Point::y);
  const Point least{left.x, top.y};
  const Point whole{right.x - left.x + kBoxSize.x, bottom.y - top.y + kBoxSize.y};
  const ImVec2 origin = ImGui::GetCursorScreenPos();
  const ImVec2 zoom{std::min(px(0.85f), ImGui::GetContentRegionAvail().x / whole.x), px(0.5f)};
  const ImVec2 size{kBoxSize.x * zoom.x, kBoxSize.y * zoom.y};
  const auto corner = [&](std::size_t box) {
    return ImVec2{std::floor(origin.x + (draft_.spots[box].x - least.x) * zoom.x),
                  std::floor(origin.y + (draft_.spots[box].y - least.y) * zoom.y)};
  };
  for (std::size_t from = 0; from < draft_.spots.size(); ++from)
    for (const std::size_t to : callees_of(draft_.system, from)) {
      const ImVec2 a{corner(from).x + size.x, corner(from).y + size.y / 2};
      const ImVec2 b{corner(to).x, corner(to).y + size.y / 2};
      ImGui::GetWindowDrawList()->AddBezierCubic(
          a, {a.x + size.x / 4, a.y}, {b.x - size.x / 4, b.y}, b, theme().strong_line, px(1.3f));
    }
  for (std::size_t box = 0; box < draft_.spots.size(); ++box)
    draw_sketch_box(draft_.system.groups[box], corner(box), size);
  ImGui::Dummy({whole.x * zoom.x, whole.y * zoom.y + px(4)});
  paragraph(bill_, theme().muted, ui().fonts.small);
}

}  // namespace window
