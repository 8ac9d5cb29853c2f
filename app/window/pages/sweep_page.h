// A sweep: what its cells came to, as a heat map, as curves with how sure they are, as
// distributions, and as one figure against another. Which settings lie along which axis is chosen
// above; every number is said under the mouse.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "app/window/shell/view.h"
#include "app/window/widgets/plot/paint.h"
#include "labs/analysis/sweep/sweep_analysis.h"
#include "labs/output/charts/axis.h"

namespace window {

struct SweepPage {
  void open(std::shared_ptr<const sweep::SweepAnalysis> study, std::string folder);
  void close() { study_.reset(); }
  bool is_open() const { return study_ != nullptr; }
  void draw(ActionQueue& actions);

 private:
  // The value of each setting that is not on an axis.
  using FixedSettings = std::vector<std::size_t>;

  void draw_header(ActionQueue& actions);
  void draw_view_controls();
  void draw_axis_choice(const char* name, std::size_t& axis, bool may_be_none);
  void draw_heat_map(const Area& area, ActionQueue& actions);
  void draw_curves(const Area& area);
  void draw_trade_off_plot(const Area& area);
  charts::ValueScale metric_scale(std::size_t figure) const;
  // The value axis shared by all rows.
  struct HistogramLayout {
    double least, greatest;
    float left, right, tall;  // `tall`: row height.
  };
  void draw_distributions(ActionQueue& actions);
  void draw_histogram(const HistogramLayout& rows, float top, std::uint64_t cell);
  void draw_value_axis(const HistogramLayout& rows, float top);
  void draw_legend(float left, float y, std::string_view note);
  bool open_run(std::uint64_t cell, ActionQueue& actions);
  std::uint64_t cell_index(std::size_t along, std::size_t across) const;
  std::string cell_label(std::uint64_t cell) const;  // `pre_vote on, heartbeat 10ms`
  std::string cell_tooltip(std::uint64_t cell) const;
  std::string metric_summary_text(std::size_t figure, std::uint64_t cell) const;
  std::size_t axis_value_count(std::size_t axis) const;  // The number of values; 1 for kNoAxis.

  static constexpr std::size_t kNoAxis = static_cast<std::size_t>(-1);

  std::shared_ptr<const sweep::SweepAnalysis> study_;
  std::string folder_;
  std::size_t figure_ = 0, how_ = 0;
  std::size_t against_ = 0;  // The figure at the bottom of a trade-off.
  // The horizontal axis, and the vertical axis or curves.
  std::size_t along_ = kNoAxis, across_ = kNoAxis;
  FixedSettings fixed_;
};

}  // namespace window
