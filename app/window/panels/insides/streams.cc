// Logs with their readers, and event-time windows. Both show positions and counts, not single events, so any rate is readable.
#include <algorithm>

#include "app/window/panels/insides/insides.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

// Maps a range of values to a range of pixels.
struct Ruler {
  double low, high;
  float left, width;
  float operator()(double value) const {
    return left + width * static_cast<float>(std::clamp((value - low) / std::max(1.0, high - low), 0.0, 1.0));
  }
  float operator()(std::uint64_t offset) const { return (*this)(static_cast<double>(offset)); }
  float operator()(core::Duration time) const { return (*this)(core::in_ms(time)); }
};

Ruler ruler_of(const core::TimeWindows& windows, float left, float width) {
  core::Duration low = windows.watermark, high = low;
  for (const auto& one : windows.newest) low = std::min(low, one.from), high = std::max(high, one.until);
  return {core::in_ms(low), core::in_ms(high), left, width};
}

Colour colour_of_cursor(std::size_t index) { return theme().series[(index + 1) % theme().series.size()]; }

}  // namespace

void paint_strip(ImDrawList& list, const core::Strip& strip, ImVec2 at, ImVec2 size) {
  const Ruler x{static_cast<double>(strip.start), static_cast<double>(strip.end), at.x, size.x};
  const float bottom = at.y + size.y;
  std::uint64_t slowest = strip.readable;
  for (const auto& cursor : strip.cursors) slowest = std::min(slowest, cursor.at);
  list.AddRectFilled(at, {x(slowest), bottom}, faded(theme().accent, 0.35f));
  list.AddRectFilled({x(slowest), at.y}, {x(strip.readable), bottom}, faded(theme().warn, 0.45f));
  list.AddRect(at, {at.x + size.x, bottom}, theme().strong_line);
  for (std::size_t i = 0; i < strip.cursors.size(); ++i) {
    const float mark = x(strip.cursors[i].at);
    list.AddRectFilled({mark - px(1.5f), at.y - px(2)}, {mark + px(1.5f), bottom + px(2)}, colour_of_cursor(i));
  }
}

void draw_strip(const core::Strip& strip) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = look().fonts.small;
  const float width = ImGui::GetContentRegionAvail().x - px(4);
  const ImVec2 at = picture_room(36);
  draw_text(list, at, shortened(strip.name, width / 2), t.text);
  draw_text(list, {at.x + width, at.y + px(2)},
            strings::format_integer(strip.start) + " to " + strings::format_integer(strip.end), t.muted, small, 1);
  paint_strip(list, strip, {at.x + px(2), at.y + px(21)}, {width - px(2), px(12)});
  probe("picture:strip:" + strip.name, at, {at.x + width, at.y + px(36)});
  for (std::size_t i = 0; i < strip.cursors.size(); ++i) {
    const core::Cursor& cursor = strip.cursors[i];
    const ImVec2 row = picture_room(15);
    const std::string lag =
        cursor.at < strip.readable ? strings::format_integer(strip.readable - cursor.at) + " behind" : "caught up";
    list.AddRectFilled({row.x + px(2), row.y + px(1)}, {row.x + px(5), row.y + px(13)}, colour_of_cursor(i));
    draw_text(list, {row.x + px(11), row.y}, cursor.reader + " at " + strings::format_integer(cursor.at) + ", " + lag, t.muted,
              small);
    probe("picture:cursor:" + cursor.reader, row, {row.x + width, row.y + px(15)});
  }
}

void paint_windows(ImDrawList& list, const core::TimeWindows& windows, ImVec2 at, ImVec2 size) {
  const Theme& t = theme();
  const Ruler x = ruler_of(windows, at.x, size.x);
  const float bottom = at.y + size.y;
  std::uint64_t fullest = 1;
  for (const auto& one : windows.newest) fullest = std::max(fullest, one.events);
  for (const auto& one : windows.newest) {
    const float fill = static_cast<float>(one.events) / static_cast<float>(fullest);
    const ImVec2 least{x(one.from) + px(1), bottom - size.y * fill}, greatest{x(one.until) - px(1), bottom};
    const Colour ink = one.until <= windows.watermark ? t.strong_line : t.accent;
    list.AddRectFilled(least, greatest, faded(ink, 0.35f));
    list.AddRect(least, greatest, ink);
  }
  list.AddLine({at.x, bottom}, {at.x + size.x, bottom}, t.strong_line);
  list.AddLine({x(windows.watermark), at.y - px(2)}, {x(windows.watermark), bottom + px(4)}, t.warn, px(2));
}

void draw_windows(const core::TimeWindows& windows) {
  if (windows.newest.empty()) return;
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = look().fonts.small;
  picture_line("Events per window: closed on the left, filling on the right", t.muted);
  const float width = ImGui::GetContentRegionAvail().x - px(2);
  const ImVec2 at = picture_room(98);
  const Ruler x = ruler_of(windows, at.x, width);
  paint_windows(list, windows, {at.x, at.y + px(20)}, {width, px(56)});
  float taken = at.x;  // Sliding windows overlap; their labels must not.
  for (const auto& one : windows.newest) {
    const std::string count = strings::format_count(static_cast<double>(one.events));
    const float middle = (x(one.from) + x(one.until)) / 2, half = text_size(count, small).x / 2 + px(3);
    if (middle - half < taken) continue;
    draw_text(list, {middle, at.y + px(2)}, count, t.text, small, 0.5f);
    probe("picture:window:" + count, {middle - half, at.y}, {middle + half, at.y + px(16)});
    taken = middle + half;
  }
  const float mark = x(windows.watermark);
  draw_text(list, {mark, at.y + px(82)}, "watermark " + strings::format_duration(windows.watermark), t.warn, small,
            (mark - at.x) / width);
  probe("picture:windows", at, {at.x + width, at.y + px(98)});
}

}  // namespace window
