// One run, or several side by side, as a reader who knows nothing of them needs it: what differs, what users saw,
// what happened in which order, and how the system looked then. It is plain data, which the window, the command line,
// the HTML report and the CSV file all show.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "labs/analysis/compare/luck.h"
#include "labs/analysis/compare/user_figures.h"
#include "labs/engine/outcome/summary.h"
#include "labs/output/charts/marks/action_marks.h"
#include "labs/output/charts/marks/fault_tracker.h"
#include "labs/output/diagram/system_graph.h"

namespace overview {

using Runs = std::vector<std::shared_ptr<const compare::Run>>;

// What was done to a run, and for how long it had faults.
struct RunLane {
  std::vector<charts::FaultBand> faults;
  std::vector<charts::Action> actions;
};

struct RunCard {
  std::string name;   // Its file's, or the one that a person has given it.
  std::string label;  // What sets it apart from the others: "breakers = all". Otherwise its name.
  std::string condition;  // That as the start of a sentence: "With breakers = all", "In run B".
  std::string origin;     // Its lab, seed, world and program.
  outcome::Summary summary{};
  RunLane lane{};
  std::vector<diagram::Sketch> sketches{};  // By moment. Empty if this program cannot read its lab.
};

// One thing in which the set-up of the runs differs.
struct Difference {
  enum class Kind : std::uint8_t { value, presence, commands };

  std::string name;                 // "breakers from orders to payment", "commands"
  std::vector<std::string> values;  // By run.
  std::string help{};
  Kind kind{};
};

struct FigureRow {
  compare::UserFigure figure;         // Without its value.
  std::vector<double> values;         // By run. NaN: it has none.
  bool differs = false;               // By enough to be worth a word.
  std::optional<std::size_t> best{};  // If it differs, and one direction is better.
  std::string luck{};                 // What other seeds say about the difference, or the value.

  std::string text(std::size_t run) const {
    return compare::text_with_unit(values[run], figure.unit);
  }
};

struct Moment {
  core::Time at{};
  std::string text;
  std::vector<bool> in;   // By run.
  core::Time pictured{};  // Its sketches show this time, at which its effect can be seen.

  std::string runs_text() const;  // "both", "all", "A", "A, C"
};

struct Plot {
  std::string title, unit;
  std::vector<std::vector<double>>
      curves;  // By run, then by Overview::step. NaN: there is no value.
};

struct Overview {
  std::string title;  // Of the lab.
  std::string headline;
  std::vector<std::string> lead{};     // Sentences that follow the headline.
  std::vector<std::string> caveats{};  // What makes the comparison less than fair.
  charts::TimeRange time{};            // What all figures cover.
  core::Duration step{};
  std::vector<RunCard> runs{};
  std::vector<Difference> differences{};
  std::vector<FigureRow> user_figures{}, inner_figures{};
  std::vector<FigureRow> absent_mishaps{};  // Counts that are zero in every run.
  std::vector<Moment> moments{};            // In order. There is always one.
  std::size_t worst_moment = 0;
  std::size_t groups_left_out = 0;  // Of the sketches, because they were never in trouble.
  std::vector<Plot> plots{};        // Those that changed, or differ between the runs.
};

// All the runs have a recording and a timeline that has caught up.
Overview make_overview(const Runs& runs, core::Time from = {},
                       core::Time until = core::Time::max());
// Measures the overview's figures with other seeds, which takes long. Throws replay::NotReproducible.
compare::Luck try_other_seeds(const Runs& runs, const Overview& overview, unsigned jobs,
                              const compare::Progress& progress);
// Adds what they say to the figures and to the lead: whether a difference holds, or whether one run is typical.
void add_luck(Overview& overview, const compare::Luck& luck);

RunLane lane_of(const timeline::Timeline& line, const charts::TimeRange& time);
std::string run_letter(std::size_t run);
// RFC 4180: one row for each difference and each figure, with its unit.
std::string overview_csv(const Overview& overview);

}  // namespace overview
