// Compares two to six runs. It opens with their overview. Behind that are all their metrics: overlaid plots, a
// table marked better or worse, and where each run diverges from the baseline.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "app/library/comparison.h"
#include "app/window/pages/overview_view.h"
#include "app/window/panels/plots/plots.h"
#include "app/window/shell/background_closer.h"
#include "app/window/shell/view.h"
#include "imgui.h"
#include "labs/analysis/compare/table.h"

namespace window {

struct ComparePage {
  enum class Align : std::uint8_t { start, parting, command, partition, role, event };
  // Reads the runs in the background. `wake` requests a frame. `leaving` disposes of the runs on
  // close.
  void open(std::vector<library::Comparison::RunSource> runs, std::function<void()> wake,
            BackgroundCloser* leaving, Align by = Align::start);
  void close();
  bool is_open() const { return comparison_ != nullptr; }
  bool busy() const {
    return (comparison_ && comparison_->job_status()) ||
           (part_ == 0 && overview_ && overview_->busy());
  }
  void draw(ActionQueue& actions);
  const library::Comparison* comparison() const { return comparison_.get(); }

 private:
  // Input for the plots: the baseline as the current run, and the others as overlays.
  struct PlotInput {
    guide::Lab lab;
    session::Status status;
    timeline::ClusterSnapshot moment;
    std::size_t baseline = 0;  // The run shown as current.
    core::Time at{}, end{};
    std::vector<BranchInfo> branches;
    std::vector<OverlaidRun> overlays;
    Selection selection;
    PlotsPanel plots;
  };
  void draw_header(ActionQueue& actions);
  void draw_progress(float top);
  void draw_alignment_picker();
  void draw_overview_buttons(ActionQueue& actions);
  void export_overview(const std::string& ending, ActionQueue& actions) const;
  void draw_details(ActionQueue& actions);
  void draw_tables(ActionQueue& actions);
  void draw_table(const std::string& id, std::vector<compare::Row> rows, float name_width,
                  float cell_width);
  void draw_cell(const compare::Cell& cell, ImVec2 at, float width);
  void draw_run_headers(float name_width, float cell_width);
  void draw_divergence(ActionQueue& actions);
  void draw_plots(ActionQueue& actions);
  void poll_comparison();
  void compute_metric_rows();
  std::string alignment_name() const;
  void build_plot_input();
  std::vector<compare::Row> visible_rows(std::vector<compare::Row> rows) const;

  BackgroundCloser* closer_ = nullptr;
  std::unique_ptr<library::Comparison> comparison_;
  std::shared_ptr<const compare::RunComparison> result_;
  // Results so far, relative to the baseline.
  std::vector<compare::Row> figures_, origins_, commands_given_;
  std::optional<OverviewView> overview_;
  std::function<void()> wake_;
  std::size_t part_ = 0;  // 0: the overview; 1: all metrics.
  std::unique_ptr<PlotInput> laid_;
  Align how_ = Align::start;
  std::size_t baseline_ = 0, tab_ = 0;
  std::size_t of_ = 0;       // Which part of the runs the metrics cover: compare::Of.
  std::string role_, text_;  // An empty role stands for any leading role.
  bool differences_only_ = true;
};

}  // namespace window
