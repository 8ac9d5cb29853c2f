// The named locks that one node of a lease election has granted. lease_library.h is the other side.
//
// A lock is granted if it is free, and only with a token that is higher than any that this node has
// granted for it. Only those tokens are on the disk. So that they take bounded space, locks share
// kTokenSlots counters, which at worst makes a caller ask again.
#pragma once
#include <map>
#include <string>

#include "mechanisms/coordination/election/messages.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"

namespace election {

struct SaveToken {
  std::uint32_t slot{};
  std::uint64_t token{};
  FIELDS(SaveToken, slot, token)
};
struct HighestTokens {
  std::map<std::uint32_t, std::uint64_t> by_slot;
  using Writes = core::Types<SaveToken>;
  void apply(const SaveToken& write) { by_slot[write.slot] = write.token; }
  void write_snapshot(core::Step& step) const {
    for (const auto& [slot, token] : by_slot) step.persist(SaveToken{slot, token});
  }
};

class LockGrants {
 public:
  explicit LockGrants(HighestTokens tokens) : tokens_(std::move(tokens)) {}

  // After a restart, while leases that it has forgotten may still be valid.
  // It does not answer in that time: a refusal would make the caller give way to a rival that is not there.
  void abstain_until(core::Time time) { abstains_until_ = time; }
  bool abstains(core::Time now) const { return now < abstains_until_; }
  LockReply grant_or_refuse(core::Step& step, const LockRequest& m, core::Duration lease);
  void release(const LockRelease& m);
  std::vector<core::LockRow> first_rows() const;

 private:
  static constexpr std::uint32_t kTokenSlots = 1024;
  struct Lease {
    std::string holder;
    std::uint64_t token = 0;
    core::Time until{};
  };

  HighestTokens tokens_;
  std::map<std::string, Lease> leases_;  // By lock.
  core::Time abstains_until_{};
};

}  // namespace election
