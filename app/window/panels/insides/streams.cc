// Logs with their readers, and event-time windows. Both show positions and counts, not single
// events, so any rate is readable.
#include <algorithm>

#include "app/window/panels/insides/insides.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

// Maps a range of values to a range of pixels.
struct TimeScale {
  double low, high;
  float left, width;
  float operator()(double value) const {
    return left + width * static_cast<float>(
                              std::clamp((value - low) / std::max(1.0, high - low), 0.0, 1.0));
  }
  float operator()(std::uint64_t offset) const { return (*this)(static_cast<double>(offset)); }
  float operator()(core::Duration time) const { return (*this)(core::to_ms(time)); }
};

TimeScale make_time_scale(const core::TimeWindows& windows, float left, float width) {
  core::Duration low = windows.watermark, high = low;
  for (const auto& item : windows.newest) {
    low = std::min(low, item.from);
    high = std::max(high, item.until);
  }
  return {core::to_ms(low), core::to_ms(high), left, width};
}

Color color_of_cursor(std::size_t index) {
  return theme().series[(index + 1) % theme().series.size()];
}

}  // namespace

void paint_log_with_readers(ImDrawList& list, const core::LogOverview& strip, ImVec2 at,
                            ImVec2 size) {
  const TimeScale x{static_cast<double>(strip.start), static_cast<double>(strip.end), at.x, size.x};
  const float bottom = at.y + size.y;
  std::uint64_t slowest = strip.readable;
  for (const auto& cursor : strip.cursors) slowest = std::min(slowest, cursor.at);
  list.AddRectFilled(at, {x(slowest), bottom}, faded(theme().accent, 0.35f));
  list.AddRectFilled({x(slowest), at.y}, {x(strip.readable), bottom}, faded(theme().warn, 0.45f));
  list.AddRect(at, {at.x + size.x, bottom}, theme().strong_line);
  for (std::size_t i = 0; i < strip.cursors.size(); ++i) {
    const float mark = x(strip.cursors[i].at);
    list.AddRectFilled({mark - px(1.5f), at.y - px(2)}, {mark + px(1.5f), bottom + px(2)},
                       color_of_cursor(i));
  }
}

void draw_log_with_readers(const core::LogOverview& strip) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  const float width = ImGui::GetContentRegionAvail().x - px(4);
  const ImVec2 at = reserve_area(36);
  draw_text(list, at, ellipsize_to_width(strip.name, width / 2), t.text);
  draw_text(list, {at.x + width, at.y + px(2)},
            strings::format_integer(strip.start) + " to " + strings::format_integer(strip.end),
            t.muted, small, 1);
  paint_log_with_readers(list, strip, {at.x + px(2), at.y + px(21)}, {width - px(2), px(12)});
  add_test_probe("picture:strip:" + strip.name, at, {at.x + width, at.y + px(36)});
  for (std::size_t i = 0; i < strip.cursors.size(); ++i) {
    const core::ReaderCursor& cursor = strip.cursors[i];
    const ImVec2 row = reserve_area(15);
    const std::string lag = cursor.at < strip.readable
                                ? strings::format_integer(strip.readable - cursor.at) + " behind"
                                : "caught up";
    list.AddRectFilled({row.x + px(2), row.y + px(1)}, {row.x + px(5), row.y + px(13)},
                       color_of_cursor(i));
    draw_text(list, {row.x + px(11), row.y},
              cursor.reader + " at " + strings::format_integer(cursor.at) + ", " + lag, t.muted,
              small);
    add_test_probe("picture:cursor:" + cursor.reader, row, {row.x + width, row.y + px(15)});
  }
}

void paint_time_windows(ImDrawList& list, const core::TimeWindows& windows, ImVec2 at,
                        ImVec2 size) {
  const Theme& t = theme();
  const TimeScale x = make_time_scale(windows, at.x, size.x);
  const float bottom = at.y + size.y;
  std::uint64_t fullest = 1;
  for (const auto& item : windows.newest) fullest = std::max(fullest, item.events);
  for (const auto& item : windows.newest) {
    const float fill = static_cast<float>(item.events) / static_cast<float>(fullest);
    const ImVec2 least{x(item.from) + px(1), bottom - size.y * fill},
        greatest{x(item.until) - px(1), bottom};
    const Color ink = item.until <= windows.watermark ? t.strong_line : t.accent;
    list.AddRectFilled(least, greatest, faded(ink, 0.35f));
    list.AddRect(least, greatest, ink);
  }
  list.AddLine({at.x, bottom}, {at.x + size.x, bottom}, t.strong_line);
  list.AddLine({x(windows.watermark), at.y - px(2)}, {x(windows.watermark), bottom + px(4)}, t.warn,
               px(2));
}

void draw_time_windows(const core::TimeWindows& windows) {
  if (windows.newest.empty()) return;
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  draw_caption_line("Events per window: closed on the left, filling on the right", t.muted);
  const float width = ImGui::GetContentRegionAvail().x - px(2);
  const ImVec2 at = reserve_area(98);
  const TimeScale x = make_time_scale(windows, at.x, width);
  paint_time_windows(list, windows, {at.x, at.y + px(20)}, {width, px(56)});
  float taken = at.x;  // Sliding windows overlap; their labels must not.
  for (const auto& item : windows.newest) {
    const std::string count = strings::format_count(static_cast<double>(item.events));
    const float middle = (x(item.from) + x(item.until)) / 2,
                half = text_size(count, small).x / 2 + px(3);
    if (middle - half < taken) continue;
    draw_text(list, {middle, at.y + px(2)}, count, t.text, small, 0.5f);
    add_test_probe("picture:window:" + count, {middle - half, at.y},
                   {middle + half, at.y + px(16)});
    taken = middle + half;
  }
  const float mark = x(windows.watermark);
  draw_text(list, {mark, at.y + px(82)}, "watermark " + strings::format_duration(windows.watermark),
            t.warn, small, (mark - at.x) / width);
  add_test_probe("picture:windows", at, {at.x + width, at.y + px(98)});
}

}  // namespace window
