// Numbers the runs that a written report refers to.
#pragma once
#include <algorithm>

#include "labs/analysis/review/evidence.h"

namespace reports {

class RunIndex {
 public:
  struct Run {
    review::Evidence evidence;
    std::string lab_file;
    std::string name;  // `run-7`
  };

  // The same run always gets the same name. It must not be empty.
  std::string name_of(const review::Evidence& evidence) {
    std::string lab_file = review::lab_file_of(evidence);
    const auto known = std::ranges::find(runs_, lab_file, &Run::lab_file);
    if (known != runs_.end()) return known->name;
    runs_.push_back({evidence, std::move(lab_file), "run-" + std::to_string(runs_.size() + 1)});
    return runs_.back().name;
  }
  const std::vector<Run>& all() const { return runs_; }

 private:
  std::vector<Run> runs_;
};

}  // namespace reports
