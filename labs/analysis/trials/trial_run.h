// The steps that the trials of `fuzz` and of the review have in common.
#pragma once
#include "labs/analysis/trials/fault.h"
#include "labs/engine/outcome/account.h"
#include "labs/engine/world/groups/groups.h"

namespace check {

// A running world. Its owner notes the commands, so that the run can be shown again.
class TrialRun {
 public:
  virtual bool give(const std::string& command) = 0;  // False if it is refused.
  virtual void run_for(core::Duration time) = 0;
  virtual const world::World& world() const = 0;
  virtual const outcome::Account& account() const = 0;

 protected:
  ~TrialRun() = default;
};

// Its users wait for each answer, meet on a few keys, and send each kind of request equally often.
void add_contention(world::System& system, std::uint64_t seed);
// Where requests share a key, one that failed without effect hides one that counted twice. A handler
// may also treat some keys differently. So some seeds take the contention away again. A bound may rest on the
// number of keys, as that of the seats sold does, so its users never get more keys than they were `drawn` with.
void vary_contention(world::System& system, const world::System& drawn, const world::Rule& rule,
                     std::uint64_t seed);

// Once the users have stopped. Returns false if subscribers still have messages to process.
bool wait_for_quiet(TrialRun& run);
bool can_read_back(const world::Group& group);
// Reads the keys that the world's checks need to judge its rules.
void read_final_values(TrialRun& run);

// The longest that a message has waited for each subscriber, by its name in lower case.
using Lags = std::map<std::string, core::Duration>;
Lags longest_lags(const outcome::Account& account, core::Time from, core::Time until);

}  // namespace check
