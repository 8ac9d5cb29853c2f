#include "labs/output/charts/line_geometry.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace charts {
namespace {

core::Time bucket_start(const PlotLine& line, std::size_t i) {
  return line.grid.bucket_start_time(line.grid.first + static_cast<std::int64_t>(i)) + line.shift;
}

}  // namespace

void build_ribbon(const PlotLine& line, const TimeAxis& time, const ValueAxis& values,
                  float thickness, Ribbon& out) {
  out.clear();
  // Align horizontal and vertical edges to pixels, so they are sharp without antialiasing.
  const float half = std::max(1.0f, std::round(thickness)) / 2;
  const auto y = [&](double value) { return std::round(values.y(value) - half) + half; };
  const float pixel = std::max(1.0f, time.x(bucket_start(line, 1)) - time.x(bucket_start(line, 0)));
  const auto begin = [&] { out.begins.push_back(static_cast<std::uint32_t>(out.ribs.size())); };
  const auto rib = [&](float x, float top, float bottom) {
    out.ribs.push_back({x, top - half, bottom + half});
  };
  bool open = false, level = false;
  float at = 0;  // The line's position at the end of the previous cell.
  for (std::size_t i = 0; i < line.cells.size(); ++i) {
    const Bucket& cell = line.cells[i];
    const float x = std::round(time.x(bucket_start(line, i)));
    if (std::isnan(cell.last)) {
      if (open) rib(x, at, at);
      open = level = false;
      continue;
    }
    const float top = y(cell.greatest), bottom = y(cell.least), last = y(cell.last);
    const bool flat = top == bottom && (!open || last == at);
    if (!open) {
      begin();
      rib(x, top, bottom);
      if (!flat) rib(x + pixel, top, bottom);
      open = true;
      level = flat;
    } else if (flat) {
      if (!level) {
        rib(x, last, last);
        level = true;  // From here the line is horizontal until something changes.
      }
    } else {
      if (level) rib(x, at, at);
      rib(x, std::min(top, at), std::max(bottom, at));
      // If the next cell is flat again, the vertical part is as wide as the line.
      const bool next_flat = i + 1 < line.cells.size() && line.cells[i + 1].least == cell.last &&
                             line.cells[i + 1].greatest == cell.last;
      if (next_flat) {
        rib(x + 2 * half, std::min(top, at), std::max(bottom, at));
        rib(x + 2 * half, last, last);
      }
      level = next_flat;
    }
    at = last;
  }
  if (open) rib(std::round(time.x(bucket_start(line, line.cells.size()))), at, at);
}

void build_polyline(const PlotLine& line, const TimeAxis& time, const ValueAxis& values,
                    Polyline& out) {
  out.clear();
  const std::vector<Bucket>& cells = line.drawn();
  bool open = false;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const double value = cells[i].last;
    if (std::isnan(value)) {
      open = false;
      continue;
    }
    if (open && i + 1 < cells.size() && cells[i - 1].last == value && cells[i + 1].last == value)
      continue;
    if (!open) out.begins.push_back(static_cast<std::uint32_t>(out.corners.size()));
    open = true;
    const core::Time middle = bucket_start(line, i) + line.grid.step / 2;
    out.corners.push_back({time.x(middle), values.y(value)});
  }
}

void build_envelope(const PlotLine& line, const TimeAxis& time, const ValueAxis& values,
                    Ribbon& out) {
  out.clear();
  bool open = false;
  for (std::size_t i = 0; i < line.trend.size(); ++i) {
    const Bucket& cell = line.trend[i];
    const bool was_open = std::exchange(open, cell.least < cell.greatest);
    if (!open) continue;
    if (!was_open) out.begins.push_back(static_cast<std::uint32_t>(out.ribs.size()));
    const auto is_same = [&](std::size_t k) {
      return k < line.trend.size() && line.trend[k].least == cell.least &&
             line.trend[k].greatest == cell.greatest;
    };
    if (was_open && is_same(i - 1) && is_same(i + 1)) continue;
    out.ribs.push_back({time.x(bucket_start(line, i) + line.grid.step / 2), values.y(cell.greatest),
                        values.y(cell.least)});
  }
}

DashPattern dash_for_run(std::size_t source) {
  constexpr DashPattern kDashes[] = {{5, 3}, {2, 3}, {9, 3}, {5, 6}, {1.5f, 5}};
  return source == 0 ? DashPattern{} : kDashes[(source - 1) % std::size(kDashes)];
}

Ribbon dashed(const Ribbon& line, float on, float off) {
  Ribbon out;
  const auto phase_end = [&](float x, bool& drawn) {  // The end of the dash or gap that contains x.
    const float period = on + off, n = std::floor(x / period);
    const float within = x - n * period;
    drawn = within < on;
    return n * period + (drawn ? on : period);
  };
  for (std::size_t s = 0; s < line.begins.size(); ++s) {
    const std::size_t end = s + 1 < line.begins.size() ? line.begins[s + 1] : line.ribs.size();
    bool open = false;
    for (std::size_t i = line.begins[s]; i + 1 < end; ++i) {
      const RibbonEdge &a = line.ribs[i], &b = line.ribs[i + 1];
      for (float x = a.x; x < b.x;) {
        bool drawn = false;
        const float stop = std::min(b.x, std::max(phase_end(x, drawn), x + 0.25f));
        const auto at = [&](float t) {
          const float part = (t - a.x) / (b.x - a.x);
          return RibbonEdge{t, a.top + (b.top - a.top) * part,
                            a.bottom + (b.bottom - a.bottom) * part};
        };
        // Vertical parts stay solid, since changes must be visible.
        drawn = drawn || b.x - a.x < on / 2;
        if (drawn) {
          if (!open) {
            out.begins.push_back(static_cast<std::uint32_t>(out.ribs.size()));
            out.ribs.push_back(at(x));
          }
          out.ribs.push_back(at(stop));
        }
        open = drawn;
        x = stop;
      }
      if (b.x <= a.x && open) out.ribs.push_back(b);
    }
  }
  return out;
}

Polyline dashed(const Polyline& line, float on, float off) {
  Polyline out;
  for (std::size_t s = 0; s < line.begins.size(); ++s) {
    const std::size_t end = s + 1 < line.begins.size() ? line.begins[s + 1] : line.corners.size();
    float gone = 0;  // The distance along the current dash or gap.
    bool drawn = true;
    const auto begin = [&](Vertex c) {
      out.begins.push_back(static_cast<std::uint32_t>(out.corners.size()));
      out.corners.push_back(c);
    };
    if (line.begins[s] < end) begin(line.corners[line.begins[s]]);
    for (std::size_t i = line.begins[s]; i + 1 < end; ++i) {
      const Vertex a = line.corners[i], b = line.corners[i + 1];
      const float length = std::hypot(b.x - a.x, b.y - a.y);
      for (float way = 0; way < length;) {
        const float left = (drawn ? on : off) - gone;
        const float stop = std::min(length, way + left);
        const Vertex c{a.x + (b.x - a.x) * stop / length, a.y + (b.y - a.y) * stop / length};
        if (drawn) out.corners.push_back(c);
        gone += stop - way;
        way = stop;
        if (gone < (drawn ? on : off) - 0.01f) continue;
        gone = 0;
        drawn = !drawn;
        if (drawn) begin(c);
      }
    }
  }
  return out;
}

void build_difference_area(const PlotLine& line, const PlotLine& other, const TimeAxis& time,
                           const ValueAxis& values, Ribbon& out) {
  out.clear();
  bool open = false;
  for (std::size_t i = 0; i < other.cells.size(); ++i) {
    const core::Time begin = bucket_start(other, i);
    const Bucket* mine = line.at(begin + other.grid.step / 2);
    if (mine != nullptr) mine = line.drawn().data() + (mine - line.cells.data());
    const Bucket& yours = other.drawn()[i];
    const bool both = mine != nullptr && !std::isnan(mine->last) && !std::isnan(yours.last);
    const float a = both ? values.y(mine->last) : 0, b = both ? values.y(yours.last) : 0;
    if (!both || std::abs(a - b) <= 1) {
      if (open) out.ribs.push_back({time.x(begin), out.ribs.back().top, out.ribs.back().bottom});
      open = false;
      continue;
    }
    const float x = time.x(line.stepped ? begin : begin + other.grid.step / 2);
    if (!open) out.begins.push_back(static_cast<std::uint32_t>(out.ribs.size()));
    open = true;
    const RibbonEdge now{x, std::min(a, b), std::max(a, b)};
    const bool same = !out.ribs.empty() && out.begins.back() + 1 < out.ribs.size() &&
                      out.ribs.back().top == now.top && out.ribs.back().bottom == now.bottom &&
                      out.ribs[out.ribs.size() - 2].top == now.top &&
                      out.ribs[out.ribs.size() - 2].bottom == now.bottom;
    if (same) out.ribs.back().x = x;
    else out.ribs.push_back(now);
  }
  if (open)
    out.ribs.push_back({time.x(bucket_start(other, other.cells.size())), out.ribs.back().top,
                        out.ribs.back().bottom});
}

}  // namespace charts
