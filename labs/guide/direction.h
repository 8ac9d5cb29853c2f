// What a step wants the person to look at. Its `show` block has one of these on each line:
//
//   plot METRIC OPTION.. # TITLE   or `plot roles GROUP # TITLE`; one or two, or up to four for a dashboard
//   plot success # TITLE           or another of kOutcomePlots
//   subject WORD GROUP.. # TITLE   a board on the stage (labs/analysis/subject); at most two
//   view NAME                      a panel below the stage
//   control SETTING # LABEL        GROUP.NAME or NODE.NAME; at most four
//   messages TYPE, TYPE..          those that matter; the others are not drawn
//
// A step keeps what the step before it had, for each of the five words that it does not use. The
// argument `none` clears one.
#pragma once
#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace world {
struct System;
}

namespace guide {

inline constexpr std::array<std::string_view, 5> kViews{"space-time", "requests", "events",
                                                        "checks", "editors"};

// The plots that come from the run's Outcome, and not from a metric.
inline constexpr std::array<std::string_view, 4> kOutcomePlots{"success", "latency", "backlog",
                                                               "backlog_age"};
inline bool is_outcome_plot(std::string_view name) {
  return std::ranges::count(kOutcomePlots, name) > 0;
}

struct Direction {
  struct Item {
    std::string what, words;
    int line = 0;
    friend bool operator==(const Item&, const Item&) = default;
  };
  std::vector<Item> plots, controls, messages, subjects;
  std::string view;

  bool empty() const { return plots.empty() && view.empty() && subjects.empty(); }
};

// `TEXT # WORDS`, both trimmed. The words may be missing.
std::pair<std::string_view, std::string_view> split_off_words(std::string_view line);

// Both throw BadLab.
void read_direction(std::string_view text, int first_line, Direction& direction);
void validate_direction(const Direction& direction, const world::System& system);

}  // namespace guide
