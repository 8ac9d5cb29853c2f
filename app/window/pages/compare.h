// Compares two to six runs: overlaid plots, a table of metrics marked better or worse, their inputs, and where each diverges from
// the baseline.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "app/library/comparison.h"
#include "app/window/panels/plots/plots.h"
#include "app/window/shell/background_closer.h"
#include "app/window/shell/view.h"
#include "imgui.h"
#include "labs/analysis/compare/table.h"

namespace window {

struct Compare {
  enum class Align : std::uint8_t { start, parting, command, partition, role, event };
  // Reads the runs in the background. `wake` requests a frame. `leaving` disposes of the runs on close.
  void open(std::vector<library::Comparison::Wanted> runs, std::function<void()> wake, BackgroundCloser* leaving,
            Align by = Align::start);
  void close();
  bool is_open() const { return comparison_ != nullptr; }
  bool busy() const { return comparison_ && comparison_->work().has_value(); }
  void draw(ActionQueue& actions);
  const library::Comparison* comparison() const { return comparison_.get(); }

 private:
  // Input for the plots: the baseline as the current run, and the others as overlays.
  struct Laid {
    guide::Lab lab;
    session::Status status;
    timeline::Moment moment;
    std::size_t baseline = 0;  // The run shown as current.
    core::Time at{}, end{};
    std::vector<BranchName> branches;
    std::vector<Overlay> overlays;
    Selection selection;
    Plots plots;
  };
  void draw_head(ActionQueue& actions);
  void draw_work(float top);
  void draw_alignment();
  void draw_tables(ActionQueue& actions);
  void draw_table(const std::string& id, std::vector<compare::Row> rows, float name_width, float cell_width);
  void draw_cell(const compare::Cell& cell, ImVec2 at, float width);
  void draw_runs(float name_width, float cell_width);
  void draw_parting(ActionQueue& actions);
  void draw_plots(ActionQueue& actions);
  void take_known();
  void count_figures();
  std::string alignment() const;
  void lay();
  std::vector<compare::Row> shown(std::vector<compare::Row> rows) const;

  BackgroundCloser* closer_ = nullptr;
  std::unique_ptr<library::Comparison> comparison_;
  std::shared_ptr<const compare::Compared> known_;
  std::vector<compare::Row> figures_, origins_, commands_given_;  // Results so far, relative to the baseline.
  std::unique_ptr<Laid> laid_;
  Align how_ = Align::start;
  std::size_t baseline_ = 0, tab_ = 0;
  std::size_t of_ = 0;       // Which part of the runs the metrics cover: compare::Of.
  std::string role_, text_;  // An empty role stands for any leading role.
  bool differences_only_ = true;
};

}  // namespace window
