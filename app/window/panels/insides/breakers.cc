// The breakers of one node, drawn large.
#include <algorithm>

#include "app/window/panels/insides/insides.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

void draw_breaker(const RunView& view, const core::BreakerView& breaker_view,
                  const std::string& whose) {
  using State = core::BreakerViewState;
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = reserve_area(26);
  const auto point = [&](float x, float y) { return ImVec2{at.x + px(x), at.y + px(y)}; };
  const Color ink = breaker_view.state == State::closed ? t.good : t.warn;
  list.AddLine(point(0, 16), point(20, 16), ink, px(2));
  list.AddLine(point(52, 16), point(72, 16), ink, px(2));
  for (const float x : {20.0f, 52.0f}) list.AddCircleFilled(point(x, 16), px(3.5f), ink, 12);
  if (breaker_view.state == State::closed)
    list.AddLine(point(20, 16), point(52, 16), ink, px(2.4f));
  if (breaker_view.state == State::open) list.AddLine(point(20, 16), point(47, 1), ink, px(2.4f));
  if (breaker_view.state == State::half_open)
    for (const float x : {0.0f, 11.0f, 22.0f})
      list.AddLine(point(20 + x, 16 - x / 4), point(27 + x, 14 - x / 4), ink, px(2.4f));
  const std::string name =
      whose + "breaker for " + guarded_name(view, breaker_view.to, breaker_view.all);
  const std::string state = breaker_view.state == State::closed ? ": closed"
                            : breaker_view.state == State::open ? ": open"
                                                                : ": half open";
  const float width = ImGui::GetContentRegionAvail().x;
  draw_text(list, point(96, 7),
            ellipsize_to_width(name, width - px(96) - text_size(state).x) + state,
            breaker_view.state == State::closed ? t.muted : t.warn);
  add_test_probe("picture:switch:" + name + state, at, {at.x + width, at.y + px(24)});
}

}  // namespace

std::string guarded_name(const RunView& view, core::NodeId to, bool is_for_all) {
  const record::NodeInfo* const node = view.run.node(to);
  return is_for_all && node != nullptr ? node->group : node_name(view.run, to);
}

void draw_breakers(const RunView& view, const core::Picture& picture, const std::string& whose) {
  for (const core::BreakerView& breaker_view : picture.switches)
    draw_breaker(view, breaker_view, whose);
  // A closed breaker is known only by the results that it collects.
  for (const core::BreakerCallStats& recent : picture.results) {
    const auto same = [&](const core::BreakerView& breaker_view) {
      return breaker_view.all == recent.all && (breaker_view.all || breaker_view.to == recent.to);
    };
    if (recent.to != core::kNobody &&
        std::none_of(picture.switches.begin(), picture.switches.end(), same))
      draw_breaker(view, {recent.to, core::BreakerViewState::closed, recent.all}, whose);
  }
}

}  // namespace window
