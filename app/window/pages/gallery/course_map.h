// All labs on one map: a lane per family, with labs ordered left to right by their prerequisites.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "app/library/library.h"
#include "app/window/shell/view.h"

namespace window {

struct MapLab {
  // `next`: all prerequisites are met.
  enum class State : std::uint8_t { later, next, begun, done, skipped } state{};
  std::string name, title, summary, note;  // `note`: `beginner · 9 min`.
  std::size_t lane = 0, column = 0, row = 0;
  std::size_t step = 0;                // The step where the user left off.
  std::size_t wrong = 0;               // Wrong predictions not yet corrected in a review.
  std::vector<std::size_t> builds_on;  // Indices into the list.
};
struct LabMap {
  std::vector<std::string> lanes;
  std::vector<std::size_t> rows;  // Rows per lane.
  std::size_t columns = 1;
  std::vector<MapLab> labs;
  // The lab itself and all its transitive prerequisites and dependents.
  std::vector<bool> related_labs(std::size_t lab) const;
};
LabMap course_map(const std::vector<guide::Lab>& labs,
                  const std::map<std::string, library::LabProgress>& progress);

// Fills the rest of the region. Labs that do not match `search` are faded.
void draw_map(const LabMap& map, const std::string& search, ActionQueue& actions);

}  // namespace window
