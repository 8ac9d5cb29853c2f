// Asks the user's wrong predictions again, one at a time.
#pragma once
#include <optional>
#include <vector>

#include "app/library/progress.h"
#include "app/window/pages/gallery/cards.h"

namespace window {

class MistakeReview {
 public:
  void draw(const std::vector<guide::Lab>& labs, const ProgressByLab& progress,
            ActionQueue& actions);

 private:
  std::optional<library::DueReview> next_question(const std::vector<guide::Lab>& labs,
                                                  const ProgressByLab& progress) const;
  bool draw_choices(const guide::Question& ask, std::uint64_t seed);  // True once it is answered.

  std::optional<library::DueReview> current_;
  std::vector<library::DueReview> asked_;  // Each is asked once in a visit.
  std::optional<std::size_t> picked_;
  bool answered_ = false;
};

}  // namespace window
