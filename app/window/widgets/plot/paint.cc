#include "app/window/widgets/plot/paint.h"

#include <algorithm>
#include <cmath>

#include "app/window/widgets/widgets.h"
#include "labs/text/strings.h"

namespace window {

using timeline::Mark;

Color series_color(std::size_t look) { return theme().series[look % theme().series.size()]; }

void paint_event_marker(ImDrawList& list, Mark::Kind kind, ImVec2 c, float r) {
  DrawListPainter painter(list);
  const Color color = charts::mark_color(theme(), kind);
  switch (kind) {
    case Mark::Kind::command:
      charts::paint_marker(painter, 3, {c.x, c.y}, r, color);
      break;
    case Mark::Kind::crash:
      charts::paint_marker(painter, 6, {c.x, c.y}, r, color);
      break;
    case Mark::Kind::restart:
      charts::paint_marker(painter, 2, {c.x, c.y}, r, color);
      break;
    case Mark::Kind::alert:  // A bell.
      list.AddCircleFilled({c.x, c.y - r * 0.4f}, r, color, 12);
      list.AddTriangleFilled({c.x, c.y - r * 1.6f}, {c.x + r * 1.5f, c.y + r},
                             {c.x - r * 1.5f, c.y + r}, color);
      list.AddCircleFilled({c.x, c.y + r * 1.2f}, r * 0.5f, color, 8);
      break;
    case Mark::Kind::violation:
      list.AddCircleFilled(c, r * 1.5f, color, 16);
      list.AddRectFilled({c.x - r * 0.22f, c.y - r * 0.95f}, {c.x + r * 0.22f, c.y + r * 0.2f},
                         theme().ground);
      list.AddRectFilled({c.x - r * 0.22f, c.y + r * 0.5f}, {c.x + r * 0.22f, c.y + r * 0.95f},
                         theme().ground);
      break;
  }
}

void paint_action_dots(ImDrawList& list, const std::vector<charts::ActionMark>& marks, float y) {
  ImFont* const font = ui().fonts.small;
  const float radius = px(7.5f);
  for (const charts::ActionMark& mark : marks) {
    const std::string number = charts::mark_number(mark);
    const ImVec2 size = text_size(number, font);
    const float x = std::floor(mark.x), half = std::max(radius, size.x / 2 + px(2));
    const ImVec2 least{x - half, y - radius}, greatest{x + half, y + radius};
    list.AddRectFilled(least, greatest, theme().warn, radius);
    list.AddText(font, font->FontSize, {std::round(x - size.x / 2), std::round(y - size.y / 2)},
                 theme().on_accent, number.c_str());
    add_test_probe("action:" + number, least, greatest);
  }
}

void paint_action_labels(ImDrawList& list, const timeline::Timeline& line,
                         const std::vector<charts::Action>& actions,
                         const std::vector<charts::ActionMark>& marks, const TimeAxis& time,
                         float top) {
  constexpr std::size_t kLongestAlert = 60;
  std::vector<charts::MarkLabel> labels;
  // What was done last matters most.
  std::vector<std::string> numbers;  // A long label stands over other marks too.
  for (auto mark = marks.rbegin(); mark != marks.rend(); ++mark) {
    numbers.push_back(charts::mark_number(*mark) + " ");
    for (std::string& text : labels.emplace_back(charts::label_of(actions, *mark)).texts)
      text.insert(0, numbers.back());
  }
  for (const MarkGlyph& glyph : merge_marks_into_glyphs(line.marks(), time, px(4))) {
    const Mark& first = line.marks()[glyph.first];
    if (first.kind != Mark::Kind::alert) continue;
    const record::Row row = line.recording().at(first.row);
    const std::string text(row.body.begin(), row.body.end());
    labels.push_back({.x = glyph.x, .texts = {strings::truncate(text, kLongestAlert)}});
  }
  charts::place_labels(DrawListPainter(list), labels, time.left, time.right);
  ImFont* const font = ui().fonts.small;
  for (std::size_t i = 0; i < labels.size(); ++i) {
    const charts::MarkLabel& label = labels[i];
    if (label.text.empty()) continue;
    const std::string number = i < marks.size() ? numbers[i] : "";
    const std::string text = label.text.substr(number.size());
    if (!number.empty()) draw_text(list, {label.left, top}, number, theme().warn, font);
    draw_text(list, {label.left + text_size(number, font).x, top}, text,
              number.empty() ? theme().bad : theme().text, font);
    add_test_probe("mark label:" + text, {label.left, top}, {label.right, top + font->FontSize});
  }
}

const charts::ActionMark* action_mark_at(const std::vector<charts::ActionMark>& marks, float x) {
  const auto found = std::ranges::find_if(marks, [x](const charts::ActionMark& mark) {
    return std::abs(mark.x - x) < px(kActionDotDistance) / 2;
  });
  return found == marks.end() ? nullptr : &*found;
}

Area paint_pill(ImDrawList& list, float x, float top, float left, float right,
                const std::string& label, Color back, Color front) {
  ImFont* const font = ui().fonts.small_mono;
  const ImVec2 size = text_size(label, font);
  const float width = size.x + px(12), height = size.y + px(2);
  const float from = std::floor(std::clamp(x - width / 2, left, std::max(left, right - width)));
  list.AddRectFilled({from, top}, {from + width, top + height}, back, px(3));
  draw_text(list, {from + px(6), top + px(1)}, label, front, font);
  return {from, top, from + width, top + height};
}

}  // namespace window
