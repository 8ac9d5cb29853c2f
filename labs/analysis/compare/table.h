// The tables of a comparison: their rows and cells, and whether each difference is better, worse or
// neutral. The window draws them, and the command line prints them.
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/compare/run_comparison.h"

namespace compare {

struct Cell {
  std::string text;  // The value with its unit; "-" when this run has none.
  // Against the baseline: "+12 %", "-3"; empty: the same, or nothing to compare.
  std::string delta;
  int sense = 0;  // 1: better than the baseline, -1: worse, 0: neither.
  bool differs = false;
  std::string exact;            // For the tooltip.
  std::string csv;              // The bare number, for a spreadsheet; empty if there is none.
  std::optional<double> value;  // The number itself.
};
struct Row {
  std::string name;
  std::vector<Cell> cells;  // By run.
  bool differs = false;
  // A metric's display name: "Leader elections". Empty: its name is already readable.
  std::string words;
};

// The whole runs, or the parts before or after the alignment point.
enum class RunPortion : std::uint8_t { whole, before, after };

// The runs' figures.
std::vector<Row> figure_rows(const RunComparison& compared, std::size_t baseline,
                             RunPortion of = RunPortion::whole);
// Their inputs: lab, world, seed, settings, nodes.
std::vector<Row> input_rows(const RunComparison& compared, std::size_t baseline);
// The commands that were given, in order of time, each once.
std::vector<Row> command_rows(const RunComparison& compared, std::size_t baseline);
std::vector<Row> differing_rows(std::vector<Row> rows);

// A number formatted for a table: 1,234  12.3 ms  0.42.
std::string number_text(double value, const std::string& unit);
// The change from one number to another: "+12 %", "-3", "+20×".
std::string delta_text(double was, double is);

// Quoted if need be, and never a formula.
std::string csv_cell(std::string text);
// RFC 4180, for a spreadsheet: the runs' names, then all rows.
std::string table_csv(const RunComparison& compared, const std::vector<Row>& rows);

}  // namespace compare
