#include <algorithm>
#include <span>

#include "app/window/panels/topology/wrong.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kDot = 12, kBetween = 20, kTimeGap = 6;

std::string words_of_wrong(const Wrong& one) {
  if (one.who.empty()) return one.what;
  // `S1 38 waiting` would read as one number.
  return one.who + (one.what.find_first_of("0123456789") == 0 ? ": " : " ") + one.what;
}
std::string time_of_wrong(const Wrong& one) { return "since " + strings::format_duration(one.since.time_since_epoch()); }

float width_of_wrong(const Wrong& one) {
  return px(kDot + kTimeGap) + text_size(words_of_wrong(one), look().fonts.strong).x +
         text_size(time_of_wrong(one), look().fonts.small).x;
}

// The first items, as many as fit.
std::vector<const Wrong*> those_that_fit(const std::vector<Wrong>& wrong, float room) {
  std::vector<const Wrong*> said;
  float width = -px(kBetween);
  for (const Wrong& one : wrong) said.push_back(&one), width += width_of_wrong(one) + px(kBetween);
  for (; said.size() > 1 && width > room; said.pop_back()) width -= width_of_wrong(*said.back()) + px(kBetween);
  return said;
}

// `+ 2 more`; hovering over it lists them.
void paint_the_rest(ImDrawList& list, std::span<const Wrong> rest, ImVec2 at) {
  const std::string label = "+ " + std::to_string(rest.size()) + " more";
  const ImVec2 size = text_size(label, look().fonts.small), end{at.x + size.x, at.y + size.y};
  draw_text(list, at, label, theme().muted, look().fonts.small);
  probe("more wrong", at, end);
  if (!ImGui::IsMouseHoveringRect(at, end)) return;
  std::string all;
  for (const Wrong& one : rest) all += (all.empty() ? "" : "\n") + words_of_wrong(one) + " " + time_of_wrong(one);
  tooltip(all);  // The last item is the stage.
}

}  // namespace

Box line_of_wrong(const Box& window) {
  constexpr float kTop = 56, kTall = 18;
  if (head_of(window, look().scale) < px(kTop + kTall)) return {};
  const Point at{window.least.x + px(20), window.least.y + px(kTop)};
  return {at, {window.greatest.x - px(18), at.y + px(kTall)}};
}

void paint_wrong(ImDrawList& list, const std::vector<Wrong>& wrong, const Box& window) {
  const Theme& t = theme();
  const Fonts& f = look().fonts;
  const Box place = line_of_wrong(window);
  if (wrong.empty() || place.width() <= 0) return;
  const float more = wrong.size() > 1 ? text_size("+ 9 more", f.small).x + px(kBetween) : 0;
  const auto said = those_that_fit(wrong, place.width() - more);
  float x = place.least.x;
  for (const Wrong* const one : said) {
    const Colour ink = one->grave ? t.bad : t.warn;
    const float from = x;
    list.AddCircleFilled({x + px(4), place.middle().y}, px(4), ink, 12);
    x += px(kDot);
    const std::string words = shortened(words_of_wrong(*one), place.greatest.x - x, f.strong), when = time_of_wrong(*one);
    draw_text(list, {x, place.least.y}, words, ink, f.strong);
    x += text_size(words, f.strong).x + px(kTimeGap);
    if (x + text_size(when, f.small).x > place.greatest.x) break;
    draw_text(list, {x, place.least.y + baseline_drop()}, when, t.muted, f.small);
    x += text_size(when, f.small).x;
    probe("wrong:" + words_of_wrong(*one) + ":" + when, {from, place.least.y}, {x, place.greatest.y});
    x += px(kBetween);
  }
  if (said.size() < wrong.size())
    paint_the_rest(list, std::span(wrong).subspan(said.size()), {x, place.least.y + baseline_drop()});
}

}  // namespace window
