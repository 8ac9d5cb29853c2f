// Several runs side by side: their figures, their inputs, the point at which each is aligned, and the first event at which each
// diverges from the baseline.
#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "labs/analysis/compare/align.h"
#include "labs/analysis/compare/part.h"
#include "labs/analysis/compare/run.h"

namespace compare {

struct Compared {
  std::vector<std::shared_ptr<const Run>> runs;  // In the requested order, as far as they have been read.
  std::size_t baseline = 0;
  std::string alignment{kAtStart};
  std::vector<std::optional<core::Time>> aligned;  // Per run; nullopt: it has no such event.
  std::vector<std::optional<Halves>> halves;       // Each run's figures before and after that point. Not set for the start.
  std::string trouble;                             // Why there is no alignment (an invalid filter); otherwise empty.
  std::vector<Parting> parting;                    // Where each run diverges from the baseline. The baseline never does.
  bool whole = false;                              // Everything requested has been computed.
};

// Finds the alignment points and divergences. An invalid filter is reported in `trouble`, and then no run has the event.
Compared compared(std::vector<std::shared_ptr<const Run>> runs, std::size_t baseline, const std::string& alignment,
                  const Progress& progress);

}  // namespace compare
