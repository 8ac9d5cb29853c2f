// The initial layout: boxes in columns, so that requests flow left to right with as few crossings
// as possible.
#include <algorithm>
#include <cmath>
#include <numeric>

#include "app/window/pages/canvas/draft.h"

namespace window {
namespace {

constexpr float kBetweenColumns = 72, kBetweenRows = 30;

using AdjacencyList = std::vector<std::vector<std::size_t>>;

// Each group goes to the right of its callers; a group without callers goes just before the groups
// it calls.
std::vector<std::size_t> assign_columns(const AdjacencyList& to) {
  const std::size_t n = to.size();
  std::vector<std::size_t> column(n);
  std::vector<bool> called(n);
  for (std::size_t round = 0; round < n; ++round)  // Bounded, since a cycle would never settle.
    for (std::size_t i = 0; i < n; ++i)
      for (const std::size_t j : to[i])
        if (j != i) {
          called[j] = true;
          column[j] = std::max(column[j], std::min(column[i] + 1, n - 1));
        }
  for (std::size_t i = 0; i < n; ++i) {
    if (called[i] || to[i].empty()) continue;
    std::size_t first = n;
    for (const std::size_t j : to[i]) first = std::min(first, column[j]);
    column[i] = first > 0 ? first - 1 : 0;
  }
  // Remove empty columns.
  std::vector<std::size_t> used = column;
  std::sort(used.begin(), used.end());
  used.erase(std::unique(used.begin(), used.end()), used.end());
  for (auto& item : column)
    item =
        static_cast<std::size_t>(std::lower_bound(used.begin(), used.end(), item) - used.begin());
  return column;
}

}  // namespace

std::vector<BoxPosition> auto_layout(const world::System& system) {
  const std::size_t n = system.groups.size();
  AdjacencyList to, near(n);
  for (std::size_t i = 0; i < n; ++i) to.push_back(callees_of(system, i));
  for (std::size_t i = 0; i < n; ++i)
    for (const std::size_t j : to[i]) {
      near[i].push_back(j);
      near[j].push_back(i);
    }
  const auto column = assign_columns(to);
  std::vector<std::vector<std::size_t>> columns(n);
  for (std::size_t i = 0; i < n; ++i) columns[column[i]].push_back(i);
  std::vector<float> y(n);
  const auto place = [&](const std::vector<std::size_t>& boxes) {
    const float middle = (static_cast<float>(boxes.size()) - 1) / 2;
    for (std::size_t k = 0; k < boxes.size(); ++k)
      y[boxes[k]] = (static_cast<float>(k) - middle) * (kBoxSize.y + kBetweenRows);
  };
  for (const auto& boxes : columns) place(boxes);
  // Move each box to the center of its neighbors, sweeping over the columns a few times.
  for (int sweep = 0; sweep < 6; ++sweep)
    for (auto& boxes : columns) {
      const auto pull = [&](std::size_t box) {
        float sum = 0;
        for (const std::size_t other : near[box]) sum += y[other];
        return near[box].empty() ? y[box] : sum / static_cast<float>(near[box].size());
      };
      std::stable_sort(boxes.begin(), boxes.end(),
                       [&](std::size_t a, std::size_t b) { return pull(a) < pull(b); });
      place(boxes);
    }
  std::vector<BoxPosition> spots(n);
  for (std::size_t i = 0; i < n; ++i)
    spots[i] = {static_cast<float>(column[i]) * (kBoxSize.x + kBetweenColumns), y[i]};
  return spots;
}

BoxPosition free_position(const std::vector<BoxPosition>& taken, BoxPosition wanted) {
  const auto covers = [&](const BoxPosition& box_position) {
    return std::abs(box_position.x - wanted.x) < kBoxSize.x + 12 &&
           std::abs(box_position.y - wanted.y) < kBoxSize.y + 12;
  };
  for (std::size_t i = 0; i <= taken.size(); ++i) {
    const auto other = std::find_if(taken.begin(), taken.end(), covers);
    if (other == taken.end()) break;
    wanted.y = other->y + kBoxSize.y + kBetweenRows;
  }
  return wanted;
}

}  // namespace window
