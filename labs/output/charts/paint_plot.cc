#include "labs/output/charts/paint_plot.h"

#include <algorithm>
#include <cmath>

#include "labs/output/charts/key_figure.h"

namespace charts {
namespace {

constexpr float kFaint = 0.55f;

Color band_color(const Theme& theme, FaultBand::Kind kind) {
  switch (kind) {
    case FaultBand::Kind::cut:
      return theme.bad;
    case FaultBand::Kind::disturbed:
      return theme.warn;
    case FaultBand::Kind::down:
      return theme.strong_line;
    case FaultBand::Kind::paused:
      return theme.series[3];
  }
  return theme.warn;
}

Color color_in(const Painter& p, const PlotChart& chart, const PlotLine& line) {
  return chart.color != 0 ? chart.color : line_color(p.theme, line, chart.hues);
}

void paint_value_axis(Painter& p, const PlotChart& chart, const ValueScale& scale) {
  const Area& area = chart.area;
  const bool has_values = !std::isnan(chart.data.least);
  const float label_height = p.measure_text("0", Font::small_mono).y;
  const auto grid_line = [&](double value) {
    const float y = std::floor(scale.axis.y(value));
    p.rect({area.left, y, area.right, y + 1}, p.theme.line);
    return y;
  };
  if (chart.is_compact) {
    grid_line(scale.axis.least);
    const float top = grid_line(scale.axis.greatest);
    std::string text = figure_text(scale.axis.greatest, chart.data.unit);
    if (scale.axis.least != 0)
      text = figure_text(scale.axis.least, chart.data.unit) + " to " + text;
    if (chart.data.rate) text += "/s";
    if (has_values) p.text({area.left, top - label_height - p.px(6)}, text, p.theme.faint);
    return;
  }
  const bool in_seconds = chart.data.unit == "ms" && scale.axis.greatest >= 2000;
  for (const ValueTick& tick : scale.ticks) {
    const float y = grid_line(tick.value);
    const std::string text =
        in_seconds && tick.value != 0 ? value_text(tick.value / 1000) + " s" : tick.text;
    if (has_values)
      p.text({area.left - p.px(7), y - label_height / 2}, text, p.theme.faint, Font::small_mono, 1);
  }
}

// A line's marker positions: evenly spaced, and staggered relative to other lines.
std::vector<Vertex> marker_positions(const PlotLine& line, const TimeAxis& time,
                                     const ValueAxis& values, float apart, std::size_t looks) {
  std::vector<Vertex> places;
  if (line.cells.empty()) return places;
  // Place markers at multiples of a duration, so that they move with the line.
  const core::Duration step = std::max(time.duration_of(apart), core::Duration(1));
  const core::Duration offset = step / static_cast<core::Duration::rep>(looks + 1) *
                                static_cast<core::Duration::rep>(line.look + 1);
  auto n = std::max<core::Duration::rep>(
      0, time.shown.from.time_since_epoch().count() / step.count() - 1);
  for (; core::kStart + step * n + offset < time.shown.to; ++n) {
    const core::Time at = core::kStart + step * n + offset;
    const Bucket* const cell = line.at(at);
    if (at < time.shown.from || cell == nullptr || std::isnan(cell->last)) continue;
    const auto k = static_cast<std::int64_t>(cell - line.cells.data()) + line.grid.first;
    const core::Time place = line.grid.bucket_start_time(k) +
                             (line.stepped ? core::Duration{} : line.grid.step / 2) + line.shift;
    places.push_back({time.x(place),
                      values.y(line.drawn()[static_cast<std::size_t>(k - line.grid.first)].last)});
  }
  return places;
}

// Fills the area between two runs, so that their divergence stands out, or between two percentiles.
void paint_fills(Painter& p, const PlotChart& chart, const ValueAxis& values) {
  const auto& lines = chart.data.lines;
  Ribbon ribbon;
  const auto fill = [&](const PlotLine& from, const PlotLine& to) {
    if (is_hidden(from, chart.sources, chart.hidden) || is_hidden(to, chart.sources, chart.hidden))
      return;
    build_difference_area(from, to, chart.time, values, ribbon);
    if (ribbon.ribs.empty()) return;
    const ScopedGroup group(p, "band", [&] { return from.name + " to " + to.name; });
    p.fill_ribbon(ribbon, faded(line_color(p.theme, to, chart.hues), 0.16f));
  };
  for (const PlotLine& line : lines) {
    if (line.source == 0 || chart.sources[line.source].is_faint) continue;
    const auto first = std::find_if(lines.begin(), lines.end(), [&](const PlotLine& other) {
      return other.source == 0 && other.name == line.name;
    });
    if (first != lines.end()) fill(*first, line);
  }
  for (std::size_t i = 0; chart.shade_percentiles && i + 1 < lines.size(); i += 2)
    fill(lines[i], lines[i + 1]);
}

void paint_areas_below(Painter& p, const PlotChart& chart, const ValueAxis& values) {
  Polyline polyline;
  for (const PlotLine& line : chart.data.lines) {
    if (line.source > 0 || is_hidden(line, chart.sources, chart.hidden)) continue;
    build_polyline(line, chart.time, values, polyline);
    Ribbon area{.ribs = {}, .begins = polyline.begins};
    const float zero = chart.data.least < 0 ? values.y(0) : chart.area.bottom;
    for (const Vertex& corner : polyline.corners) area.ribs.push_back({corner.x, corner.y, zero});
    p.fill_ribbon(area, faded(color_in(p, chart, line), 0.14f));
  }
}

// A compact plot has no markers, so a line at 100 % would hide its equals. Each look gets a lane of its own.
ValueAxis lane_of(const Painter& p, const PlotChart& chart, const PlotLine& line,
                  ValueAxis values) {
  constexpr std::size_t kMostLanes = 4;
  if (!chart.is_compact || chart.data.looks > kMostLanes) return values;
  const float inset = p.px(2) * static_cast<float>(line.look);
  values.top += inset;
  values.bottom -= inset;
  return values;
}

void paint_faint_series(Painter& p, const PlotChart& chart, const ValueAxis& axis) {
  Polyline polyline;
  for (const PlotLine& line : chart.data.lines) {
    if (!chart.sources[line.source].is_faint || is_hidden(line, chart.sources, chart.hidden))
      continue;
    const ScopedGroup group(p, "faint curve", [&] { return line.name; });
    build_polyline(line, chart.time, lane_of(p, chart, line, axis), polyline);
    p.polyline(polyline,
               faded(chart.data.looks == 1 ? p.theme.muted : color_in(p, chart, line), kFaint),
               p.px(1.6f));
  }
}

void paint_series(Painter& p, const PlotChart& chart, const ValueAxis& axis) {
  Ribbon ribbon;
  Polyline polyline;
  for (const PlotLine& line : chart.data.lines) {
    const ValueAxis values = lane_of(p, chart, line, axis);
    if (chart.sources[line.source].is_faint || is_hidden(line, chart.sources, chart.hidden))
      continue;
    if (std::all_of(line.cells.begin(), line.cells.end(),
                    [](const Bucket& cell) { return std::isnan(cell.last); }))
      continue;
    const ScopedGroup group(p, "curve", [&] { return line.name; });
    const bool over = line.source > 0;
    const Color color = faded(color_in(p, chart, line), over ? 0.85f : 1);
    const float on = p.px(dash_for_run(line.source).on), off = p.px(dash_for_run(line.source).off);
    if (!line.trend.empty() && !over) {
      build_envelope(line, chart.time, values, ribbon);
      p.fill_ribbon(ribbon, faded(color, 0.22f));
    }
    if (line.trend.empty() && (line.stepped || line.band)) {
      build_ribbon(line, chart.time, values, over ? std::max(1.0f, p.px(1)) : p.px(1.6f), ribbon);
      if (over) ribbon = dashed(ribbon, on, off);
      p.fill_ribbon(ribbon, line.band ? faded(color, 0.8f) : color);
    } else {
      build_polyline(line, chart.time, values, polyline);
      if (over) polyline = dashed(polyline, on, off);
      p.polyline(polyline, color, p.px(over ? 1.1f : 1.6f));
    }
    if (chart.data.looks > 1 && (!over || !chart.hues.empty()) && !line.band && !chart.is_compact)
      for (const Vertex& place :
           marker_positions(line, chart.time, values, p.px(110), chart.data.looks))
        paint_marker(p, line.look, place, p.px(2.8f), color);
  }
}

}  // namespace

void paint_plot(Painter& p, const PlotChart& chart) {
  const Area& area = chart.area;
  const auto max_ticks = static_cast<std::size_t>(
      std::max(chart.is_compact ? 5.0f : 2.0f,
               (area.bottom - area.top) / p.px(chart.shade_below ? 44 : 30)));
  const PlotData& data = chart.data;
  const double greatest =
      data.axis_floor > 0 && !chart.log ? std::max(data.greatest, data.axis_floor) : data.greatest;
  ValueScale scale = value_scale(data.least, greatest, chart.log, data.from_zero, max_ticks);
  scale.axis.top = area.top + p.px(4);
  scale.axis.bottom = area.bottom - p.px(1);
  paint_value_axis(p, chart, scale);
  paint_fault_line(p, chart.bands, chart.time, chart.end, area);
  p.push_clip({area.left, area.top, area.right, area.bottom + p.px(1)});
  if (chart.shade_below && data.looks == 1) paint_areas_below(p, chart, scale.axis);
  paint_fills(p, chart, scale.axis);
  paint_mark_lines(p, *chart.sources.front().line, chart.marks, area);
  paint_faint_series(p, chart, scale.axis);
  paint_series(p, chart, scale.axis);
  p.pop_clip();
}

Color line_color(const Theme& theme, const PlotLine& line, std::span<const std::size_t> hues) {
  return theme.series[(hues.empty() ? line.look : hues[std::min(line.source, hues.size() - 1)]) %
                      theme.series.size()];
}

void paint_role_strip(Painter& p, const RoleRow& row, const TimeAxis& time, const Area& strip,
                      bool with_words) {
  for (const RoleBar& bar : row.bars) {
    const Area at = role_bar_rect(bar, time, strip);
    if (at.right <= at.left) continue;
    const ScopedGroup group(p, "bar", [&] { return role_text(row, bar); });
    paint_role_bar(p, bar, at, with_words);
  }
}

Area role_bar_rect(const RoleBar& bar, const TimeAxis& time, const Area& strip) {
  const float left = std::floor(time.x(bar.from));
  return {std::max(strip.left, left), strip.top,
          std::min(strip.right, std::max(left + 1, std::floor(time.x(bar.to)))), strip.bottom};
}

void paint_role_bar(Painter& p, const RoleBar& bar, const Area& at, bool with_words) {
  using Kind = RoleBar::Kind;
  const Theme& t = p.theme;
  Color back = t.raised, front = t.muted;
  const float round =
      std::min(p.px(at.bottom - at.top > p.px(20) ? 4 : 2), (at.right - at.left) / 2);
  switch (bar.kind) {
    case Kind::usual:
      break;
    case Kind::leading:
      back = t.accent;
      front = t.on_accent;
      break;
    case Kind::outdated:
      back = t.warn;
      front = t.on_accent;
      break;
    case Kind::other:
      back = faded(t.series[3], 0.75f);
      front = t.on_accent;
      break;
    case Kind::worst:
      back = t.bad;
      front = t.on_accent;
      break;
    case Kind::changing:
      back = t.strong_line;
      front = t.ground;
      break;
    case Kind::paused:
      back = faded(t.series[3], 0.25f);
      front = t.text;
      break;
    case Kind::down:
      back = 0;
      front = t.faint;
      break;
  }
  if (bar.hue) back = t.series[*bar.hue % t.series.size()];
  const float middle = std::floor((at.top + at.bottom) / 2);
  if (bar.kind == Kind::down) {
    // Absent: draw only a thin dashed line.
    for (float x = at.left; x < at.right; x += p.px(5))
      p.rect({x, middle, std::min(at.right, x + p.px(2)), middle + 1}, t.strong_line);
  } else {
    p.rect(at, back, round);
  }
  if (bar.kind == Kind::paused)
    for (const float dx : {-2.5f, 1.0f})
      if (at.right - at.left > p.px(8))
        p.rect({std::floor((at.left + at.right) / 2 + p.px(dx)), at.top + p.px(3),
                std::floor((at.left + at.right) / 2 + p.px(dx + 1.5f)), at.bottom - p.px(3)},
               t.text);
  const std::string text = bar.kind == Kind::down       ? "down"
                           : bar.kind == Kind::paused   ? ""
                           : bar.kind == Kind::outdated ? "outdated " + bar.role
                                                        : bar.role;
  if (!with_words || (bar.kind == Kind::usual && !bar.is_named) || text.empty()) return;
  const Vertex size = p.measure_text(text);
  const float margin = std::min(p.px(5), std::floor((at.right - at.left - size.x) / 2));
  if (margin < p.px(1) || size.y > at.bottom - at.top + p.px(3)) return;
  if (bar.kind == Kind::down)
    p.rect({at.left + p.px(2), at.top, at.left + size.x + p.px(7), at.bottom}, t.ground);
  p.text({at.left + margin, middle - size.y / 2}, text, front);
}

void paint_fault_line(Painter& p, const std::vector<FaultBand>& bands, const TimeAxis& time,
                      core::Time end, const Area& plot) {
  paint_bands(p, bands, time, end,
              {plot.left, plot.bottom + p.px(1), plot.right, plot.bottom + p.px(3)}, 0.4f);
}

void paint_bands(Painter& p, const std::vector<FaultBand>& bands, const TimeAxis& time,
                 core::Time end, const Area& area, float strength) {
  for (const FaultBand& band : merge_bands(bands)) {
    const float left = std::max(area.left, std::floor(time.x(band.from)));
    const float right = std::min(area.right, std::ceil(time.x(std::min(band.to, end))));
    if (right > left)
      p.rect({left, area.top, right, area.bottom}, faded(band_color(p.theme, band.what), strength));
  }
  add_band_tooltips(p, bands, time, end, area);
}

void add_band_tooltips(Painter& p, const std::vector<FaultBand>& bands, const TimeAxis& time,
                       core::Time end, const Area& area) {
  if (!p.has_groups) return;
  for (const FaultBand& band : bands) {
    const ScopedGroup group(p, band.what == FaultBand::Kind::cut ? "cut" : "disturbed",
                            [&] { return band_text(band, end); });
    p.rect({std::max(area.left, time.x(band.from)), area.top,
            std::min(area.right, time.x(std::min(band.to, end))), area.bottom},
           faded(p.theme.ground, 0));
  }
}

void paint_mark_lines(Painter& p, const timeline::Timeline& line,
                      const std::vector<MarkGlyph>& marks, const Area& area) {
  for (const MarkGlyph& mark : marks) {
    const ScopedGroup group(p, "mark", [&] { return glyph_text(line, mark, 12); });
    p.dotted_vertical_line(mark.x, area.top, area.bottom,
                           faded(mark_color(p.theme, mark.kind), 0.45f));
  }
}

Color mark_color(const Theme& theme, timeline::Mark::Kind kind) {
  switch (kind) {
    case timeline::Mark::Kind::command:
      return theme.warn;
    case timeline::Mark::Kind::restart:
      return theme.good;
    case timeline::Mark::Kind::crash:
    case timeline::Mark::Kind::violation:
    case timeline::Mark::Kind::alert:
      return theme.bad;
  }
  return theme.warn;
}

void paint_marker(Painter& p, std::size_t look, Vertex c, float r, Color color) {
  const auto corner = [&](int i, int corners, float angle) {
    const float a = angle + 6.2831853f * static_cast<float>(i) / static_cast<float>(corners);
    return Vertex{c.x + r * 1.25f * std::cos(a), c.y + r * 1.25f * std::sin(a)};
  };
  const auto triangle = [&](float angle) {
    p.polygon({corner(0, 3, angle), corner(1, 3, angle), corner(2, 3, angle)}, color);
  };
  const float line = std::max(1.0f, r * 0.6f);
  switch (look % 8) {
    case 0:
      p.circle(c, r, color, 12);
      break;
    case 1:
      p.rect({c.x - r * 0.9f, c.y - r * 0.9f, c.x + r * 0.9f, c.y + r * 0.9f}, color);
      break;
    case 2:
      triangle(-1.5707963f);
      break;
    case 3:
      p.polygon({corner(0, 4, 0), corner(1, 4, 0), corner(2, 4, 0), corner(3, 4, 0)}, color);
      break;
    case 4:
      triangle(1.5707963f);
      break;
    case 5:
      p.circle(c, r, color, 12, line);
      break;
    case 6:
      paint_cross(p, c, r, color, line);
      break;
    default:
      p.line({c.x - r, c.y}, {c.x + r, c.y}, color, line);
      p.line({c.x, c.y - r}, {c.x, c.y + r}, color, line);
      break;
  }
}

void paint_cross(Painter& p, Vertex c, float half, Color color, float thickness) {
  p.line({c.x - half, c.y - half}, {c.x + half, c.y + half}, color, thickness);
  p.line({c.x - half, c.y + half}, {c.x + half, c.y - half}, color, thickness);
}

}  // namespace charts
