// Draws an overview of one run or of several: the headline, the system at one moment, the figures, what happened,
// and the plots. A click on a moment shows the system then.
#pragma once
#include "app/library/background_task.h"
#include "app/library/comparison.h"
#include "labs/output/overview/overview.h"

namespace window {

class OverviewView {
 public:
  // Of runs that have all been read. `wake` requests a frame.
  OverviewView(const library::Comparison& read, std::function<void()> wake)
      : overview(*read.overview()),
        generated_headline_(overview.headline),
        runs_(read.readable_runs()),
        wake_(std::move(wake)),
        moment_(overview.worst_moment) {}

  void draw();
  void draw_luck_button();
  bool busy() const { return luck_ != nullptr; }
  bool is_editing() const { return draft_.has_value(); }

  overview::Overview overview;  // With the headline as the person has rewritten it.

 private:
  void draw_headline();
  void draw_cards();
  float draw_card(std::size_t run, diagram::Point corner, float width, float height) const;
  void draw_differences() const;
  void draw_figures(const char* title, const std::vector<overview::FigureRow>& rows) const;
  void draw_moments();
  void draw_plots() const;

  void poll_luck();

  std::string generated_headline_;
  overview::Runs runs_;
  std::function<void()> wake_;
  std::unique_ptr<library::BackgroundTask<compare::Luck>> luck_;
  bool has_luck_ = false;
  std::string luck_error_;
  std::size_t moment_;
  std::optional<std::string> draft_;  // Of the headline, while it is being rewritten.
  bool needs_focus_ = false;
};

}  // namespace window
