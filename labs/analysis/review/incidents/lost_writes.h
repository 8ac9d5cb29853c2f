// Whether a fault loses writes or messages that were acknowledged. That takes a run of its own, in which the users stop
// at the fault: later writes would cover the loss up. A machine's last messages often die with it, so a
// victim is cut off from its peers 200 ms before it crashes.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/incidents/faults.h"

namespace review {

struct WriteLoss {
  std::size_t checked = 0;  // Acknowledged writes whose keys could be read again.
  std::size_t unread_keys = 0;
  std::uint64_t lost = 0;
  std::string store{};  // It has lost a write, or else it has an unread key.
  Evidence run{};       // If any is lost, its focus is a read that shows it.

  bool is_measured() const { return lost > 0 || (checked > 0 && unread_keys == 0); }
};
bool endangers_data(const world::System& system, const Fault& fault);
// If the users did not recover from the fault, it is repaired before the keys are read.
WriteLoss count_lost_writes(Runner& runner, const Design& design, const Baseline& baseline,
                            const Fault& fault, const Impact& impact);
// A restart that the trials have survived may last just long enough for a failover at another moment. This is
// the first store or broker that may lose a write in that case.
std::optional<BlindSpot> loss_in_quick_failover(const Design& design, const Baseline& baseline);

}  // namespace review
