#include "mechanisms/coordination/election/lock_grants.h"

#include "mechanisms/core/fingerprint.h"

namespace election {

LockReply LockGrants::grant_or_refuse(core::Step& step, const LockRequest& m,
                                      core::Duration lease) {
  std::erase_if(leases_, [&](const auto& entry) { return entry.second.until <= step.now; });
  const auto slot = static_cast<std::uint32_t>(core::fingerprint(0, m.lock) % kTokenSlots);
  const std::uint64_t highest = tokens_.by_slot[slot];
  const auto held = leases_.find(m.lock);
  const bool is_free = held == leases_.end();
  const bool renews = !is_free && held->second.holder == m.holder && held->second.token == m.token;
  const bool is_new = is_free && m.token > highest;
  if (!renews && !is_new) return {.number = m.number, .lease = {}, .highest = highest};
  if (is_new) {
    step.persist(SaveToken{slot, m.token});
    tokens_.apply({slot, m.token});
  }
  leases_[m.lock] = {.holder = m.holder, .token = m.token, .until = step.now + lease};
  return {.number = m.number, .lease = lease, .highest = highest};
}

void LockGrants::release(const LockRelease& m) {
  const auto held = leases_.find(m.lock);
  if (held != leases_.end() && held->second.holder == m.holder && held->second.token == m.token)
    leases_.erase(held);
}

std::vector<core::LockRow> LockGrants::first_rows() const {
  constexpr std::size_t kShown = 6;
  std::vector<core::LockRow> rows;
  for (const auto& [lock, lease] : leases_)
    if (rows.size() < kShown) rows.push_back({lock, {lease.holder}, {}});
  return rows;
}

}  // namespace election
