// The last phase of a fuzzed run, once everything is healed and clients are served again. It tests a
// guarantee that a mix of faults cannot: durability and publication need reads after a crash, and
// availability holds only while a single node is down.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "labs/analysis/check/promise.h"
#include "labs/analysis/trials/fault.h"
#include "labs/engine/outcome/account.h"
#include "labs/engine/world/simulated.h"

namespace check {

struct Trial {
  // These groups crash together and restart. The history must then keep the promise.
  std::vector<std::string> power_cut{};
  Promise promise = Promise::durable;
  // For each audited store (mechanisms/interfaces/audit.h), the node that reads its keys back. If
  // there is none, the users do the reading.
  std::map<std::string, core::NodeId> readers{};
  // Or this node crashes for good, and these endpoints must soon be served as well as before.
  core::NodeId lost_node = core::kNobody;
  std::vector<std::string> endpoints{};
  // Meanwhile the users wait only this long, by these settings, such as `users.deadline`. What counts
  // as served before is measured at half of it, since the remaining nodes may be slower.
  core::Duration deadline{};
  std::vector<std::string> deadline_settings{};
  // Or subscribers must be fresh again, and then the users stop and the rules get their final values.
  bool checks_rules = false, checks_lags = false;

  bool empty() const { return !checks_rules && power_cut.empty() && lost_node == core::kNobody; }
};

// `history` grows as the world runs. Returns which endpoint was not served within `patience`, and
// why, or an empty string.
std::string run_trial(const Trial& trial, world::SimulatedWorld& world, const History& history,
                      core::Duration patience);

// With `checks_rules`. The account has followed the whole run, and `given` gets the commands. Returns
// which subscriber is too far behind, or an empty string. The world reports the other rules itself.
std::string try_rules(const Trial& trial, world::SimulatedWorld& world, outcome::Account& account,
                      Timetable& given);

// run_trial() as steps of a lab file, which fail as the trial does. `key`: the one that shows it.
// `verdict`: more conditions for the last step, one to a line.
std::string trial_as_lab_steps(const Trial& trial, core::Duration patience, const std::string& key,
                               const std::string& verdict);

}  // namespace check
