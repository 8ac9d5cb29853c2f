// A design with its report, and the words in which the window, the terminal and HTML sum them up.
#pragma once
#include "labs/analysis/advice/exercise.h"
#include "labs/analysis/review/report.h"
#include "labs/analysis/review/wording.h"

namespace reports {

namespace wording = review::wording;

struct Reviewed {
  review::Design design;
  review::Report report{};
  const advice::Exercise* exercise = nullptr;  // The one that it answers.
  std::string broken_rule{};

  bool passes() const { return report.passes() && broken_rule.empty(); }
  // Dollars a month, once it passes its exercise.
  std::optional<double> score() const;
};
// With an empty report. Throws guide::BadLab.
Reviewed prepare_review(const review::Design& design);

inline constexpr std::string_view kEstimateNote =
    "* An estimate, from a run with only a part of the required load.";

std::string tail_name(const review::Requirements& all);  // p99
std::string headline(const review::Report& report);      // Meets 4 of 6 requirements
std::string fix_label(const review::Fix& fix);           // Add 2 nodes to `payment`: 190 ms, +$280
std::string exercise_result(const Reviewed& reviewed);   // Empty if it answers none.
// With the asterisk of kEstimateNote, if that applies.
std::string mark_estimate(std::string figure, const review::Evidence& run);
std::string scale_note(const review::Evidence& run);  // Empty if it has the full load.

inline constexpr char kQuickNote[] =
    "A quick review tries only what the requirements ask for. A full one also looks for doubled "
    "effects, lost updates and single points of failure.";

}  // namespace reports
