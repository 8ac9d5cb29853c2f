// A handler can lose a confirmed write although no store does: it may skip the write, or destroy it with a
// later one. Neither a read back nor a checker objects to that, and the one bad order of steps may be rare. So
// it takes a proof, which holds in any order of requests and with a crash or a retry at any step. A step
// passes only if one of a few reasons applies to it. Any other is a gap, even if it is harmless.
#pragma once
#include "labs/analysis/review/proofs/lineage.h"

namespace review {

std::vector<BlindSpot> gaps_in_kept_writes(const world::System& system);
// The first such step that destroys or skips a value which some user reads.
std::optional<BlindSpot> visible_overwrite(const world::System& system, Consistency required);

// The parts of the proof.
using Gap = std::optional<BlindSpot>;
Gap gap_in_conditions(const Lineage& lineage, const DataUse& step);  // It happens,
Gap gap_in_copy(const Lineage& lineage, const DataUse& step);        // with the right value,
Gap gap_in_move(const Lineage& lineage, const DataUse& step);  // after all work on the old one,
Gap gap_in_overwrite(const Lineage& lineage,
                     const DataUse& step);  // and has a reason to replace that.

}  // namespace review
