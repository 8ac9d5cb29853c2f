#include <algorithm>
#include <span>

#include "app/window/panels/topology/status_line.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kDot = 12, kBetween = 20, kTimeGap = 6;

std::string status_item_text(const StatusItem& status_item) {
  if (status_item.who.empty()) return status_item.what;
  // `S1 38 waiting` would read as one number.
  return status_item.who + (status_item.what.find_first_of("0123456789") == 0 ? ": " : " ") +
         status_item.what;
}
std::string status_item_time(const StatusItem& status_item) {
  if (status_item.since == core::Time::min()) return "";
  return "since " + strings::format_duration(status_item.since.time_since_epoch());
}

float status_item_width(const StatusItem& status_item) {
  return px(kDot + kTimeGap) + text_size(status_item_text(status_item), ui().fonts.strong).x +
         text_size(status_item_time(status_item), ui().fonts.small).x;
}

// The first items, as many as fit.
std::vector<const StatusItem*> count_fitting_items(const std::vector<StatusItem>& wrong,
                                                   float room) {
  std::vector<const StatusItem*> visible;
  float width = -px(kBetween);
  for (const StatusItem& status_item : wrong) {
    visible.push_back(&status_item);
    width += status_item_width(status_item) + px(kBetween);
  }
  for (; visible.size() > 1 && width > room; visible.pop_back())
    width -= status_item_width(*visible.back()) + px(kBetween);
  return visible;
}

// `+ 2 more`; hovering over it lists them.
void paint_overflow_count(ImDrawList& list, std::span<const StatusItem> rest, ImVec2 at) {
  const std::string label = "+ " + std::to_string(rest.size()) + " more";
  const ImVec2 size = text_size(label, ui().fonts.small), end{at.x + size.x, at.y + size.y};
  draw_text(list, at, label, theme().muted, ui().fonts.small);
  add_test_probe("more wrong", at, end);
  if (!ImGui::IsMouseHoveringRect(at, end)) return;
  std::string text;
  for (const StatusItem& status_item : rest)
    text += (text.empty() ? "" : "\n") + status_item_text(status_item) + " " +
            status_item_time(status_item);
  tooltip(text);  // The last item is the stage.
}

}  // namespace

Box paint_headline(ImDrawList& list, const outcome::Outcome& recent, const Box& place) {
  constexpr float kPadding = 14, kLine = 18;
  const float middle = place.center().y;
  Box rest{{place.least.x + px(6), middle - px(kLine / 2)},
           {place.greatest.x, middle + px(kLine / 2)}};
  const auto headline = recent.headline();
  if (!headline) return rest;
  // Its last sentences matter least.
  std::string text = headline->text;
  const float room = place.width() - px(2 * kPadding);
  while (text_size(text).x > room && text.rfind(". ") != std::string::npos)
    text.erase(text.rfind(". ") + 1);
  text = ellipsize_to_width(text, room);
  const Box pill{place.least,
                 {place.least.x + text_size(text).x + px(2 * kPadding), place.greatest.y}};
  const Color edge = diagram::color_of(headline->health, theme().strong_line, theme());
  paint_pill(list, pill, faded(edge, 0.12f), edge);
  draw_text(list, {pill.least.x + px(kPadding), middle - ImGui::GetFontSize() / 2}, text,
            theme().text);
  add_test_probe("headline:" + headline->text, to_imvec(pill.least), to_imvec(pill.greatest));
  rest.least.x = pill.greatest.x + px(kBetween);
  return rest;
}

void paint_status_line(ImDrawList& list, const std::vector<StatusItem>& wrong, const Box& place) {
  const Theme& t = theme();
  const Fonts& f = ui().fonts;
  constexpr float kNarrowest = 170;
  if (wrong.empty() || place.width() < px(kNarrowest)) return;
  const float more = wrong.size() > 1 ? text_size("+ 9 more", f.small).x + px(kBetween) : 0;
  const auto visible = count_fitting_items(wrong, place.width() - more);
  float x = place.least.x;
  for (const StatusItem* const status_item : visible) {
    const Color ink = status_item->grave ? t.bad : t.warn;
    const float from = x;
    list.AddCircleFilled({x + px(4), place.center().y}, px(4), ink, 12);
    x += px(kDot);
    const std::string text = ellipsize_to_width(status_item_text(*status_item),
                                                place.greatest.x - more - x, f.strong),
                      when = status_item_time(*status_item);
    draw_text(list, {x, place.least.y}, text, ink, f.strong);
    x += text_size(text, f.strong).x + px(kTimeGap);
    if (x + text_size(when, f.small).x > place.greatest.x - more + 1) break;
    draw_text(list, {x, place.least.y + small_text_baseline_offset()}, when, t.muted, f.small);
    x += text_size(when, f.small).x;
    add_test_probe("wrong:" + status_item_text(*status_item) + ":" + when, {from, place.least.y},
                   {x, place.greatest.y});
    x += px(kBetween);
  }
  if (visible.size() < wrong.size())
    paint_overflow_count(list, std::span(wrong).subspan(visible.size()),
                         {x, place.least.y + small_text_baseline_offset()});
}

}  // namespace window
