// The steps of make_overview(). Each adds one part, and may read those before it.
#pragma once
#include "labs/output/overview/overview.h"

namespace overview {

// By run: its lab with its settings, unless this program cannot read it.
using Labs = std::vector<std::optional<guide::Lab>>;

void add_differences(const Runs& runs, const Labs& labs, Overview& overview);
void add_user_figures(const Runs& runs, Overview& overview);
void add_plots(const Runs& runs, const Labs& labs, Overview& overview);
void add_moments(const Runs& runs, Overview& overview);
void add_sketches(const Runs& runs, const Labs& labs, Overview& overview);

// Sets `differs` and `best`.
void judge(FigureRow& row, core::BetterDirection better);

}  // namespace overview
