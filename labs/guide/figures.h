// A run's final figures, by name: what runs are compared on, and what a sweep keeps for each.
#pragma once
#include <string>
#include <vector>

#include "labs/guide/lab.h"
#include "labs/guide/lab_state.h"
#include "mechanisms/core/metric.h"

namespace guide {

struct Figure {
  std::string name, unit;
  double value = 0;
};

// For the whole run: its length, its counts, percentiles of each timing (`NAME p50`, `NAME p99`),
// and each counter. The `operations` are the users' requests, as their account has them: one that the
// application has declined is `ok`.
std::vector<Figure> figures_of(const LabState& facts);
// The same for the period after `since`, an earlier copy of these facts. A timing with no new
// samples has no percentiles.
std::vector<Figure> figures_of(const LabState& facts, const LabState& since);
// Each gauge's last values across all nodes, named as in conditions: `max(NAME)` and `min(NAME)`.
std::vector<Figure> final_gauge_figures(const LabState& facts);
// The means of timings and gauges after `since`: `NAME mean` and `mean(NAME)`.
std::vector<Figure> mean_figures(const LabState& facts, const LabState& since);

// The metric behind a figure: `x_ms` for `x_ms p99` and `x_ms mean`, `x` for `max(x)` and
// `mean(x)`. Other names are returned unchanged.
std::string metric_of(const std::string& figure);
// Which direction is better, for figures that are not metrics.
core::BetterDirection preferred_direction(std::string_view figure);

// All figures that a run of the lab may have, from figures_of and final_gauge_figures.
std::vector<std::string> figure_names(const Lab& lab);
// The figures that the lab's conditions mention, in order, each once.
std::vector<std::string> figures_in_conditions(const Lab& lab);

}  // namespace guide
