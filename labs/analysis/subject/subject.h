// What a lab is about, as its `show` block names it: `balances databases`. The word says what to
// show, and works with any mechanism that reports it (mechanisms/core/picture.h, key_fact.h,
// operation.h).
#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/analysis/subject/board.h"
#include "labs/engine/timeline/timeline.h"

namespace subject {

struct Subject {
  std::string word{};
  std::vector<std::string> groups{};
  std::vector<std::string> keys{};  // `keys=a,b`; none: the first few.
};
Subject parse_subject(std::string_view text);
std::vector<std::string> words();

struct Scene;

// Follows one subject through one run.
class BoardReader {
 public:
  // The word must be one of words().
  BoardReader(Subject subject, const timeline::Timeline& line);

  // `since`: what was over before this time is of no interest.
  Board board_at(const timeline::ClusterSnapshot& moment, core::Time since = {});
  // How many rows to keep room for, so that the layout stays still while the board changes.
  std::size_t usual_rows() const { return usual_rows_; }

 private:
  Subject subject_;
  const timeline::Timeline* line_;
  std::vector<core::NodeId> nodes_;
  std::size_t usual_rows_ = 0;
  std::function<Board(const Scene&)> build_;
};

}  // namespace subject
