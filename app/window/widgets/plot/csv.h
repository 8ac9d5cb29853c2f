// Exports a plot as CSV for a spreadsheet or data frame: long form, one row per value, with units
// in the column names.
#pragma once
#include <string>
#include <vector>

#include "app/window/widgets/charts.h"

namespace window {

// `run,line,t_ns,...`: the value per interval, or its minimum, maximum and last value where it
// changed.
std::string plot_to_csv(const PlotData& plot, const std::vector<PlotSource>& sources,
                        const std::vector<std::string>& hidden);
// Quotes a cell per RFC 4180 and keeps spreadsheets from treating it as a formula.
std::string csv_cell(const std::string& text);

}  // namespace window
