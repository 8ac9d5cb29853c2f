// What the families use to draw a random system and its faults for the fuzzer.
#pragma once
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "labs/analysis/fuzz/fuzz.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/time.h"

namespace catalog {

// Each family's library defines this, in its fuzz/targets.cc.
extern "C" [[gnu::visibility("default")]] void faultline_fuzz_targets(
    std::vector<check::FuzzTarget>& targets);

// The names of these kinds' flaws.
std::vector<std::string> flaws_of(std::initializer_list<const char*> kinds);
// Without those of another kind. Flaws of request queues and calls belong to the path target, and
// those of embedded mechanisms to their own targets.
std::vector<std::string> own_flaws_of(std::initializer_list<const char*> kinds,
                                      const char* others = "service");

// Picks one uniformly at random.
template <class T>
T pick_random(core::Rng& rng, std::initializer_list<T> values) {
  return values.begin()[rng.below(values.size())];
}

core::Duration scale_duration(core::Duration unit, double factor);
// A time that differs for each request, so that their answers overtake each other.
std::string varying(const std::string& mean);

// Clients of a consensus-based store. Some seeds pause between operations; others run flat out.
// `patient`: clients that retry before the servers can respond would bury them in retries, and
// starve even without a fault.
world::Group store_users(const char* name, core::Duration timeout, double think, const char* reads,
                         const char* keys, bool patient, core::Rng& rng);

// Makes these clients mostly add to counters and insert into sets. Transactions have their own
// tests: with many unknown outcomes, there are too many orders to search.
void use_counters_and_sets(world::Group& clients);
// Sometimes gives a group of `users` compare-and-swaps, counters, sets or transactions. Takes
// nothing from `rng`.
void add_random_operations(world::Group& users, const core::Rng& rng);

// A draw of these groups, each with the flaws that apply to its kind. Faults that do not name a
// leader hit the first group. Links, disks and the time between faults are drawn to match `pace`.
check::Scenario make_scenario(std::vector<world::Group> groups, core::Duration pace, core::Rng& rng,
                              const std::vector<std::string>& flaws);

// Faults that any correct replication mechanism must survive. `pace` is the mechanism's
// characteristic time, such as its failure detection timeout: a fault is worst when it lasts about
// that long.
std::vector<check::Scenario::Fault> common_faults(core::Duration pace);
// The subset that does not name a leader.
std::vector<check::Scenario::Fault> faults_not_targeting_leader(core::Duration pace);
// Faults aimed mostly at the leader. Half of all seeds use only these, often very few of them.
std::vector<check::Scenario::Fault> leader_faults(core::Duration pace);
// The same faults, for a mechanism whose leading role has a different name.
std::vector<check::Scenario::Fault> rename_leader_role(std::vector<check::Scenario::Fault> faults,
                                                       std::string_view role);

}  // namespace catalog
