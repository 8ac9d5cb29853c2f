#include "labs/output/charts/dashboard/smoothing.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <span>

namespace charts {
namespace {

// In pixels: how far to each side turns are counted and values are averaged, and how far apart the
// corners of a trend are.
constexpr double kTurnReach = 36, kTrendReach = 8, kCornerDistance = 4;
// Two pulses of a stepped line have four turns, and stay as they are.
constexpr int kRestlessSteps = 5, kRestlessPieces = 3;

// Element i: how often the line has changed direction before cell i.
std::vector<int> count_turns(const std::vector<Bucket>& cells) {
  std::vector<int> turns(cells.size() + 1);
  double previous = kNoCell.last;
  int direction = 0, count = 0;
  const auto move_to = [&](double value) {
    const int next = (value > previous) - (value < previous);
    count += next * direction < 0;
    if (next != 0) direction = next;
    previous = value;
  };
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const Bucket& cell = cells[i];
    const double before = previous;
    if (cell.greatest > std::max(before, cell.last)) move_to(cell.greatest);
    if (cell.least < std::min(before, cell.last)) move_to(cell.least);
    move_to(cell.last);
    turns[i + 1] = count;
  }
  return turns;
}

// Steps that are narrower than the line is thick look ragged, so they are drawn as a slope.
bool is_slope(const PlotLine& line) {
  std::size_t known = 0, changing = 0;
  for (const Bucket& cell : line.cells) {
    known += !std::isnan(cell.last);
    changing += cell.least < cell.greatest;
  }
  return line.stepped && 2 * changing > known;
}

std::span<const Bucket> cells_around(const std::vector<Bucket>& cells, std::size_t center,
                                     std::size_t reach) {
  const std::size_t end = std::min(cells.size(), center + reach + 1);
  const std::size_t begin = std::min(end, center - std::min(center, reach));
  return std::span(cells).subspan(begin, end - begin);
}

// A median keeps the edge of a real drop. Rates need the mean, or rare events would vanish.
double typical_value(std::span<const Bucket> cells, bool takes_median,
                     std::vector<double>& values) {
  values.clear();
  for (const Bucket& cell : cells)
    if (!std::isnan(cell.last)) values.push_back(cell.last);
  if (values.empty()) return kNoCell.last;
  if (!takes_median)
    return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
  const auto middle = values.begin() + std::ssize(values) / 2;
  std::nth_element(values.begin(), middle, values.end());
  return *middle;
}

Bucket extremes_of(std::span<const Bucket> cells) {
  Bucket all = kNoCell;
  for (const Bucket& cell : cells) {
    all.least = std::fmin(all.least, cell.least);
    all.greatest = std::fmax(all.greatest, cell.greatest);
  }
  return all;
}

// A spike within one cell becomes a corner of the line, since there is no band to show it.
Bucket exact_cell(const Bucket& cell, double previous) {
  double value = cell.last;
  if (cell.greatest > std::max(previous, cell.last)) value = cell.greatest;
  else if (cell.least < std::min(previous, cell.last)) value = cell.least;
  return {value, value, value};
}

}  // namespace

void smooth(PlotLine& line, core::Duration pixel) {
  line.trend.clear();
  const std::vector<Bucket>& cells = line.cells;
  // A piece this wide is an average already.
  if (line.grid.step / pixel >= static_cast<int>(kTrendReach)) return;
  const int restless = line.stepped ? kRestlessSteps : kRestlessPieces;
  const std::vector<int> turns = count_turns(cells);
  const bool slopes = is_slope(line);
  if (line.band || (turns.back() < restless && !slopes)) return;
  const auto in_cells = [&](double pixels, double at_least) {
    const double count =
        pixels * static_cast<double>(pixel.count()) / static_cast<double>(line.grid.step.count());
    return static_cast<std::size_t>(std::clamp(std::round(count), at_least, pixels));
  };
  const std::size_t turn_reach = in_cells(kTurnReach, 4), reach = in_cells(kTrendReach, 1),
                    stride = in_cells(kCornerDistance, 1);
  const auto is_restless = [&](std::size_t i) {
    return turns[std::min(cells.size(), i + turn_reach + 1)] - turns[i - std::min(i, turn_reach)] >=
           restless;
  };
  std::vector<Bucket> trend(cells.size(), kNoCell);
  std::vector<double> scratch;
  std::size_t left = 0, right = 0;  // The corners on both sides of the current cell.
  double left_value = 0, right_value = 0;
  Bucket band = kNoCell;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (std::isnan(cells[i].last)) continue;
    if (!is_restless(i)) {
      trend[i] = exact_cell(cells[i], i == 0 ? kNoCell.last : cells[i - 1].last);
      continue;
    }
    if (i >= right) {
      const bool continues = i == right && i > 0;
      left = i;
      // Corners are aligned to the run, so that they stay in place while the view scrolls.
      right = i + stride - (static_cast<std::size_t>(line.grid.first) + i) % stride;
      left_value = continues ? right_value
                             : typical_value(cells_around(cells, i, reach), line.stepped, scratch);
      right_value = typical_value(cells_around(cells, right, reach), line.stepped, scratch);
      band = extremes_of(cells_around(cells, i + stride / 2, stride));
    }
    const double part = static_cast<double>(i - left) / static_cast<double>(right - left);
    trend[i] = {band.least, band.greatest, left_value + (right_value - left_value) * part};
  }
  if (right > 0 || slopes) line.trend = std::move(trend);
}

}  // namespace charts
