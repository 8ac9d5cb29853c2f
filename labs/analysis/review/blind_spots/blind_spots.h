// What handlers do with data beyond the calls that a ledger sees. No run can clear a design of these.
#pragma once
#include "labs/analysis/review/requirements.h"
#include "labs/analysis/review/runs/action_tally.h"
#include "labs/analysis/review/runs/data_uses.h"

namespace review {

struct BlindSpot {
  std::string group;
  std::string clause;                      // "`api` keeps data only in its memory"
  std::string advice;                      // A sentence.
  bool is_certain = false;                 // The requirement is missed, and not only in doubt.
  std::optional<core::Weakness> hazard{};  // So it is if a search finds this in the design.
};

// Those that are certain come first.
std::vector<BlindSpot> durability_blind_spots(const world::System& system);
std::vector<BlindSpot> consistency_blind_spots(const world::System& system, Consistency required);
// Whether any store is both read and written. If none is, no read can be stale.
bool reads_written_store(const world::System& system);

bool guarantees(const world::Group& store, core::Property property);

// Its clause begins with the service that takes the step.
BlindSpot spot_at(const DataUse& use, const std::string& does, std::string advice,
                  bool is_certain = false);

}  // namespace review
