// Finds out whether a design meets its requirements, by running it: under growing load, with each of
// its parts broken, and with random faults. The report depends on the design alone, not on the
// machine or the number of threads.
#pragma once
#include <functional>

#include "labs/analysis/review/design.h"
#include "labs/analysis/review/report.h"
#include "labs/engine/outcome/outcome.h"

namespace review {

struct Options {
  unsigned threads = 0;  // 0: all cores.
  // Otherwise only the runs that decide a requirement are done. The verdicts have the same status,
  // but there is no knee, and few faults and weaknesses.
  bool is_thorough = true;
  bool tries_fixes = true;
  std::optional<Topic> only_fix{};                    // If given, no fix is sought for any other.
  std::function<bool()> go_on = [] { return true; };  // Called often, from any thread.
  // Called on the caller's thread, with all that is known so far.
  std::function<void(const Report&)> on_progress = [](const Report&) {};
};

// If it is cancelled, the report is not complete, and what was pending is not measured. Throws
// guide::BadLab if the system cannot be reviewed, such as one without users.
Report run_review(const Design& design, const Options& options = {});

// How a review's run at the peak begins. That leaves out rare requests, timers and whatever expires.
struct ShortRun {
  double rate = 0;  // 0: it was cancelled.
  outcome::Outcome outcome{};
  std::string problem{};  // Sentences. Empty: it holds.
};
ShortRun run_briefly(const Design& design, const std::function<bool()>& go_on);

// Only the curve and its knee.
LoadTest run_load_test(const Design& design);

}  // namespace review
