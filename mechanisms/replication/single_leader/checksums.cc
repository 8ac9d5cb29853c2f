// Drift: replicas that have applied the same log should be equal, but differ if one was written to
// directly, or if applying was not deterministic. Checksums travel in the log, so that every
// replica compares at the same position. A key range that differs is rewritten to the log.
#include <algorithm>
#include <utility>

#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {

// Both kinds of entry describe the data at their own log position, so other writes are briefly held
// back.
void Replica::propose_maintenance(Step& step) {
  auto* leading = std::get_if<PrimaryState>(&role_);
  if (leading == nullptr || (!leading->verify && leading->repairs.empty())) return;
  if (applied_ < log_.last() || commit_ < leading->begins) return;
  const bool verify = std::exchange(leading->verify, false);
  const auto repairs = std::exchange(leading->repairs, {});
  const auto deferred = std::exchange(leading->held, {});
  if (verify) step.log("logs checksums of " + std::to_string(store_.key_count()) + " keys");
  std::vector<Entry> entries;
  for (const std::uint32_t range : repairs)
    entries.push_back({epoch_, store_.contents_of_range(range)});
  if (verify) entries.push_back({epoch_, ChecksumEntry{store_.range_checksums(), by_hand_}});
  if (!repairs.empty()) step.count(kRepairs, static_cast<double>(repairs.size()));
  for (auto& entry : entries) propose(step, std::move(entry));
  for (const auto& [from, request] : deferred) handle_write(step, from, request);
}

void Replica::verify_checksums(Step& step, const ChecksumEntry& checksums) {
  if (is_primary()) return;
  ChecksumMismatch differs{.epoch = epoch_, .ranges = {}};
  for (std::uint32_t range = 0; range < kRanges; ++range)
    if (checksums.sums[range] != store_.range_checksums()[range]) differs.ranges.push_back(range);
  step.gauge(kDrift, static_cast<double>(differs.ranges.size()));
  if (differs.ranges.empty()) {
    by_hand_ = by_hand_ && checksums.by_hand;
    return;
  }
  step.log("has drifted: at " + format_position(applied_position()) +
           " its data differs from the primary's in " + std::to_string(differs.ranges.size()) +
           " of " + std::to_string(kRanges) + " key ranges");
  if (primary_ != core::kNobody) step.send(primary_, std::move(differs));
}

void Replica::on_message(Step& step, core::NodeId from, const ChecksumMismatch& m) {
  PrimaryState* leading = primary_state_for(step, m.epoch);
  if (leading == nullptr || !settings_.repair) return;
  for (const std::uint32_t range : m.ranges)
    if (range < kRanges) leading->repairs.insert(range);
  // The checksums after the repair show whether it worked.
  leading->verify = true;
  step.log("repairs " + std::to_string(m.ranges.size()) + " key ranges in which " +
           names_.display_name(from) + " differs");
  propose_maintenance(step);
}

}  // namespace single_leader
