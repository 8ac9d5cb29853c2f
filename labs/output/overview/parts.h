// The steps of make_overview(). Each adds one part, and may read those before it.
#pragma once
#include "labs/output/overview/overview.h"

namespace overview {

// By run: its lab with its settings, unless this program cannot read it.
using Labs = std::vector<std::optional<guide::Lab>>;

void add_differences(const Runs& runs, const Labs& labs, Overview& overview);
void add_user_figures(const Runs& runs, const Labs& labs, Overview& overview);
void add_plots(const Runs& runs, const Labs& labs, Overview& overview);
void add_moments(const Runs& runs, Overview& overview);
void add_sketches(const Runs& runs, const Labs& labs, Overview& overview);

// Nullopt if this program cannot read it.
std::optional<guide::Lab> lab_of(const record::RunHeader& header);
std::vector<compare::UserFigure> user_figures_of(const compare::Run& run,
                                                 const std::optional<guide::Lab>& lab,
                                                 const charts::TimeRange& time);
// Of all the metrics that an overview of this time may show.
std::vector<FigureRow> metric_figures(const Runs& runs, const guide::Lab& lab,
                                      const Overview& overview);

// Sets `differs` and `best`.
void judge(FigureRow& row, core::BetterDirection better);
// The two runs that a sentence about this row compares: the best one, or else the last, and the farthest from it.
std::pair<std::size_t, std::size_t> rivals_in(const FigureRow& row);
// The row on which the verdict of a comparison rests. Null if nothing differs.
const FigureRow* decisive_row(const Overview& overview);

}  // namespace overview
