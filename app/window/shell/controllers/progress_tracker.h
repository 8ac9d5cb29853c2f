// Saves the user's progress: steps, predictions, hints, challenges and reviews.
#pragma once
#include <optional>
#include <string>

#include "app/library/library.h"
#include "app/window/shell/view.h"

namespace window {

class ProgressTracker {
 public:
  explicit ProgressTracker(library::Library& library) : library_(library) {}

  const library::LabProgress& for_lab(const std::string& lab) const;

  void on_run_opened() { attempt_ended_.reset(); }
  // Call these two in every frame while a run is open.
  void record_steps(const RunView& view);
  void record_attempt(const RunView& view);

  void record_answer(const RunView& view, const RecordAnswer& answered);
  void record_hint(const RunView& view);
  void record_review(const RecordReview& reviewed);

 private:
  library::Library& library_;
  const library::LabProgress no_progress_;
  std::optional<core::Time> attempt_ended_;  // The last attempt that was counted.
};

}  // namespace window
