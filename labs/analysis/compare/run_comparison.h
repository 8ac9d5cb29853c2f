// Several runs side by side: their figures, their inputs, the point at which each is aligned, and
// the first event at which each diverges from the baseline.
#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "labs/analysis/compare/align.h"
#include "labs/analysis/compare/divergence.h"
#include "labs/analysis/compare/run.h"

namespace compare {

struct RunComparison {
  // In the requested order, as far as they have been read.
  std::vector<std::shared_ptr<const Run>> runs;
  std::size_t baseline = 0;
  std::string alignment{kAtStart};
  std::vector<std::optional<core::Time>> aligned;  // Per run; nullopt: it has no such event.
  // Each run's figures before and after that point. Not set for the start.
  std::vector<std::optional<SplitFigures>> halves;
  std::string trouble;  // Why there is no alignment (an invalid filter); otherwise empty.
  // Where each run diverges from the baseline. The baseline never does.
  std::vector<Divergence> parting;
  bool whole = false;  // Everything requested has been computed.
};

// Finds the alignment points and divergences. An invalid filter is reported in `trouble`, and then
// no run has the event.
RunComparison compare_runs(std::vector<std::shared_ptr<const Run>> runs, std::size_t baseline,
                           const std::string& alignment, const Progress& progress);

}  // namespace compare
