// "Will it hold?": a short run of the drawn system in the background, and how busy each group is in it.
// It is the run with which a review begins.
#pragma once
#include <memory>

#include "app/library/background_task.h"
#include "labs/analysis/review/review.h"

namespace window {

class CapacityCard {
 public:
  std::function<void()> wake;  // Called from another thread when a run has ended.

  // Ends the last run, and starts one of this design or lab file. Empty: there is nothing to run.
  void try_design(const std::string& text);
  bool busy() const { return task_ && !task_->done(); }
  // Empty while there is no result.
  const outcome::Outcome& outcome() const;

  // Draws over the bottom of the current region.
  void draw(const world::System& system);
  void set_open(bool is_open) { open_ = is_open; }  // Closed, it shows only its verdict.
  // How much of the region it covers.
  float required_height(const world::System& system) const;

 private:
  std::string verdict(const world::System& system) const;
  void draw_rows(const world::System& system, float width) const;

  bool open_ = true;
  std::unique_ptr<library::BackgroundTask<review::ShortRun>> task_;
};

}  // namespace window
