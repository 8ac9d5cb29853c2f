// Shows how much of a run was chance: a curve of when its failure became inevitable, and a
// histogram of its rank among other seeds. Both re-run it many times in the background.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "app/library/background_task.h"
#include "imgui.h"
#include "labs/analysis/compare/bisect.h"
#include "labs/analysis/compare/rank.h"

namespace window {

struct SeedAnalysisDialog {
  struct Source {
    std::shared_ptr<const record::Recording> run;
    std::string name;
  };
  // `wake` requests a frame.
  void open(Source source, std::function<void()> wake);
  void close();  // Cancels any work in progress.
  bool is_open() const { return open_; }
  bool busy() const { return task_ != nullptr; }
  void draw(double seconds);

 private:
  using Result = std::variant<compare::BisectResult, compare::RankResult>;

  void begin(library::BackgroundTask<Result>::Function function);
  void poll_task();
  void start_bisect();
  void start_ranking();
  void draw_bisect(double seconds);
  void draw_failure_probability_curve() const;
  void draw_ranking(double seconds);
  void draw_ranks();
  void draw_histogram(const compare::FigureRank& rank) const;
  // Draws the progress bar or the error. Returns true if there is a result to draw.
  bool draw_progress(double seconds);

  bool open_ = false;
  Source source_;
  std::function<void()> wake_;
  std::size_t tab_ = 0, seeds_ = 0, others_ = 0;
  std::size_t metric_ = 0;  // The metric shown in the histogram.
  std::string condition_ = "violation", error_;
  std::optional<compare::BisectResult> decided_;
  std::optional<compare::RankResult> among_;
  std::unique_ptr<library::BackgroundTask<Result>> task_;
  double elapsed_ = 0;  // Seconds since the task began.
};

}  // namespace window
