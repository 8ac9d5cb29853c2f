// Filtering, sorting, columns and cell text for the runs panel. It has no ImGui dependency, so it
// can be tested directly.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "app/library/library.h"

namespace window {

enum class RunColumn : std::uint8_t {
  name,
  lab,
  world,
  seed,
  when,
  length,
  events,
  size,
  tags,
  note
};
constexpr auto names(RunColumn) {
  return std::array<std::string_view, 10>{"Name",   "Lab",    "World", "Seed", "Recorded",
                                          "Length", "Events", "Size",  "Tags", "Note"};
}

// The sorted indices of the `runs` that match every word of `search`.
std::vector<std::size_t> filter_and_sort_runs(const std::vector<library::RunEntry>& runs,
                                              std::string_view search, RunColumn sort,
                                              bool descending);

// A cell's text, and the exact value for its tooltip.
std::string cell_text(const library::RunEntry& run, RunColumn column);
std::string cell_tooltip_text(const library::RunEntry& run, RunColumn column);

struct PlacedColumn {
  RunColumn column{};
  float x = 0, width = 0;
  bool right = false;  // Numbers are right-aligned for easy comparison.
};
// Fits the columns into `width`, dropping the least important first. Positions use the same unit.
std::vector<PlacedColumn> lay_out_columns(float width);

std::vector<std::string> parse_tags(std::string_view text);

}  // namespace window
