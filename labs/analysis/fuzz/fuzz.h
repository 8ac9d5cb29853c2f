// The fuzzer: seeds x faults x invariants x promises to clients. Each seed draws its own cluster
// and its own mix of faults (like TigerBeetle's simulator). In the first phase anything may fail,
// but no invariant may be violated. Then everything is healed, and clients must be served again
// within a time bound.
#pragma once
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "labs/analysis/check/promise.h"
#include "labs/analysis/fuzz/trial.h"
#include "labs/engine/world/command.h"
#include "labs/engine/world/system.h"
#include "mechanisms/core/rng.h"

namespace check {

// A mechanism's fuzz configuration, drawn afresh for each seed.
struct Scenario {
  // Unless a sync time is drawn, the checkers see every node after each of its steps.
  world::System system{.machine = {.sync = {}}};
  using Fault = check::Fault;
  std::vector<Fault> faults;  // They may strike at any time in the first phase.
  Episodes episodes;          // These have their times already.
  // Faults for just after a node takes one of these roles, which destroy state that no other node
  // has yet.
  std::vector<std::string> roles;
  std::vector<Fault> when_taken;
  double taken_share = 0;  // The share of those opportunities that are used,
  core::Duration soon = std::chrono::milliseconds(5);  // and the average delay.
  // Extracts progress counters from a node's displayed state. Worlds in which different nodes are
  // ahead are different situations, and some seeds search for as many as possible
  // (fault_injector.h). Null: no seed does.
  std::vector<std::uint64_t> (*ahead)(core::BytesView shown) = nullptr;
  std::vector<std::string> begin;  // Commands given at the start and never undone.
  core::Duration gap = std::chrono::milliseconds(300);   // The average time between two faults,
  core::Duration undo = std::chrono::milliseconds(800);  // and between a fault and its undo.
  core::Duration safety = std::chrono::seconds(8);
  // A client must be served within this time after healing.
  core::Duration converge = std::chrono::seconds(5);
  bool has_clients = true;  // False if only timers drive it.
  // For systems without client requests: no node may remain in one of these roles after healing.
  std::vector<std::string> unserved;
  // What the client history must satisfy, whatever the faults.
  std::vector<Promise> promises{Promise::linearizable};
  // The staleness bound for reads (timed_history.h): the history must be linearizable if each read
  // had begun this much earlier. 0: not checked.
  core::Duration oldest{};
  // Commands that let consumers work off their backlog, given once clients are served again. Every
  // message that was acknowledged before then must arrive (`caught-up`). Empty: the history may end
  // with messages unread.
  std::vector<std::string> drain;
  Trial trial;
  // Healing leaves the clocks' offsets alone: setting a clock right is a jump, which the mechanism
  // rules out.
  bool clocks_never_jump = false;
};

// Must not be tailored to a specific flaw: it has to find unknown bugs too.
using ScenarioGenerator = Scenario(core::Rng& rng, const std::vector<std::string>& flaws);

struct FuzzTarget {
  std::string name;
  Model model = Model::kv;
  std::function<ScenarioGenerator> draw;
  std::vector<std::string> flaws;  // Their names.
};

struct FuzzPlan {
  std::uint64_t seed = 0;
  Model model = Model::kv;
  Scenario draw;
  // Times from the start, ascending.
  std::vector<std::pair<core::Duration, world::Command>> script;
};

struct FuzzResult {
  enum class Failure {
    none,
    violation,
    promise,
    too_old,
    not_alive,
    unavailable,
    not_deterministic,
    behind
  };
  Failure failure = Failure::none;
  Promise promise{};  // For a promise failure: the first of the draw's promises that is broken.
  std::string reason;
  std::string key;         // For a promise failure: that of the operation that shows it.
  core::Duration ended{};  // A run ends on a violation, or once enough was served after healing.
  std::optional<core::Duration> drain_began, trial_began;
  std::uint64_t events = 0, operations = 0, commands = 0, digest = 0;
  // Why a checker was inconclusive about an unbroken promise; empty if none was.
  std::string undecided;
  // Doubled effects and the like, each with its sentence. A design may accept them, so they fail no run.
  std::map<std::string, std::string> hazards;
  Timetable rule_commands;  // Those of a trial of the rules.
};

// `lie`: how one node of the first group lies for the whole run, whether or not the mechanism is
// meant to tolerate that.
FuzzPlan make_plan(const FuzzTarget& target, std::uint64_t seed,
                   const std::vector<std::string>& flaws,
                   world::ByzantineMode lie = world::ByzantineMode::off);
FuzzResult run_plan(const FuzzPlan& plan);
// Reruns the plan, and fails if the events differ.
FuzzResult check_determinism(const FuzzPlan& plan, FuzzResult first);
// A plan with as few commands and clients, and as little time, as possible that fails the same way
// as this run. If `go_on` returns false, the smallest so far.
FuzzPlan shrink(const FuzzPlan& plan, const FuzzResult& failed,
                const std::function<bool()>& go_on = {});
// The plan as a lab file, which fails the same way under `faultline run`.
std::string plan_as_lab_file(const FuzzPlan& plan, const FuzzResult& run);

// `an invariant is violated`, `the history is not causal`.
std::string failure_text(const FuzzResult& run);

}  // namespace check
