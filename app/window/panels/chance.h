// Shows how much of a run was chance: a curve of when its failure became inevitable, and a histogram of its rank among other
// seeds. Both re-run it many times in the background.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "app/library/background_task.h"
#include "imgui.h"
#include "labs/analysis/compare/among.h"
#include "labs/analysis/compare/decided.h"

namespace window {

struct Chance {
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
  using Result = std::variant<compare::Decided, compare::Among>;

  void begin(library::BackgroundTask<Result>::Function function);
  void poll_task();
  void ask_decided();
  void ask_among();
  void draw_decided(double seconds);
  void draw_curve() const;
  void draw_among(double seconds);
  void draw_standings();
  void draw_histogram(const compare::Standing& standing) const;
  // Draws the progress bar or the error. Returns true if there is a result to draw.
  bool draw_answering(double seconds);

  bool open_ = false;
  Source source_;
  std::function<void()> wake_;
  std::size_t tab_ = 0, seeds_ = 0, others_ = 0;
  std::size_t metric_ = 0;  // The metric shown in the histogram.
  std::string condition_ = "violation", trouble_;
  std::optional<compare::Decided> decided_;
  std::optional<compare::Among> among_;
  std::unique_ptr<library::BackgroundTask<Result>> task_;
  double elapsed_ = 0;  // Seconds since the task began.
};

}  // namespace window
