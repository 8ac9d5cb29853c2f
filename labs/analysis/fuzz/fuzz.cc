#include "labs/analysis/fuzz/fuzz.h"

#include <algorithm>

#include "labs/analysis/check/delta_debug.h"
#include "labs/analysis/check/timed_history.h"
#include "labs/analysis/fuzz/fault_injector.h"
#include "labs/engine/record/event.h"
#include "labs/engine/world/effects/initial_value.h"
#include "labs/engine/world/wiring.h"
#include "labs/guide/requirements/rules.h"
#include "labs/guide/system_toml.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace check {
namespace {

using record::EventKind;

// After healing: how often to check whether a client was served, and how long to continue once one
// was.
constexpr int kSlices = 50;
constexpr int kServedSlices = 5;
// The waits between checks for `caught-up` double up to this one: 25 s in all.
constexpr core::Duration kFirstDrainWait = std::chrono::milliseconds(100),
                         kLastDrainWait = kFirstDrainWait * 128;

// Collects what the verdict needs: the client history, violations, and a fingerprint of all events.
class FuzzObserver : public record::Listener {
 public:
  History history;
  TimedHistory timed;  // The same with times, if the draw bounds read staleness.
  std::string violation;
  std::map<std::string, std::string> hazards;  // As in FuzzResult.
  std::uint64_t digest = 0, operations = 0, commands = 0;
  core::Time violated_at{};
  bool healed = false;  // From here on, served clients are counted.

  explicit FuzzObserver(const Scenario& draw) : draw_(draw) {}
  bool clients_served() const {
    if (draw_.unserved.empty() && !draw_.has_clients) return true;
    return draw_.unserved.empty() ? served_after_ > 0
                                  : std::none_of(unserved_.begin(), unserved_.end(),
                                                 [](const auto& entry) { return entry.second; });
  }

  void on_name(record::NameId id, std::string_view name) override {
    if (std::ranges::contains(draw_.unserved, name)) roles_.push_back(id);
    if (std::ranges::count(names(core::Weakness{}), name) > 0) hazard_names_[id] = name;
  }
  void on_event(const record::Event& e, core::BytesView body) override {
    update_digest(static_cast<std::uint64_t>(e.at.time_since_epoch().count()));
    update_digest(e.id ^ e.ref << 20 ^ static_cast<std::uint64_t>(e.kind) << 56);
    update_digest(static_cast<std::uint64_t>(e.node) << 32 | e.peer);
    for (const auto byte : body) digest = (digest ^ byte) * 0x100000001b3ULL;
    if (e.kind == EventKind::violation && violation.empty()) {
      violation.assign(body.begin(), body.end());
      violated_at = e.at;
    }
    if (e.kind == EventKind::note && hazard_names_.contains(e.type))
      hazards[hazard_names_[e.type]].assign(body.begin(), body.end());
    if (e.kind == EventKind::command) ++commands;
    if (e.kind == EventKind::command &&
        is_quiet_mark({reinterpret_cast<const char*>(body.data()), body.size()}))
      history.mark_quiescent();
    if (e.kind == EventKind::invoke)
      begin(e.at, with_initial_values(core::decode<core::Invocation>(body)));
    if (e.kind == EventKind::complete) on_completion(e.at, core::decode<core::Completion>(body));
    if (e.kind == EventKind::show) unserved_[e.node] = std::ranges::contains(roles_, e.type);
  }

 private:
  void update_digest(std::uint64_t x) {
    digest = (digest ^ x) * 0xff51afd7ed558ccdULL;
    digest ^= digest >> 32;
  }
  // A caller knows a store's initial data, but not its accounts. A power cut is judged by their balances.
  core::Invocation with_initial_values(core::Invocation call) const {
    if (draw_.trial.power_cut.empty() || call.function != core::Function::get) return call;
    const std::size_t slash = call.key.find('/');
    for (const world::Group& store : draw_.system.groups)
      if (slash != std::string::npos && call.key.substr(0, slash) == store.name)
        if (const auto value = initial_value(store, call.key.substr(slash + 1)))
          call.initial[call.key] = *value;
    return call;
  }
  void begin(core::Time at, const core::Invocation& invocation) {
    history.begin(invocation);
    if (draw_.oldest > core::Duration{}) timed.begin(at, invocation);
  }
  void on_completion(core::Time at, const core::Completion& completion) {
    ++operations;
    history.end(completion);
    if (draw_.oldest > core::Duration{}) timed.end(at, completion);
    if (healed && completion.outcome == core::Outcome::ok) ++served_after_;
  }

  const Scenario& draw_;
  std::map<record::NameId, std::string> hazard_names_;
  std::uint64_t served_after_ = 0;         // Operations.
  std::vector<record::NameId> roles_;      // The draw's roles that have been seen.
  std::map<core::NodeId, bool> unserved_;  // Which nodes have one of these roles.
};

// Clears every kind of fault.
constexpr const char* kHealing[] = {"stop",
                                    "heal",
                                    "delay all off",
                                    "jitter all off",
                                    "loss all off",
                                    "duplicate all off",
                                    "reorder all off",
                                    "corrupt all off",
                                    "bandwidth all off",
                                    "clog all off",
                                    "attack all off",
                                    "slow all off",
                                    "drift all off",
                                    "skew all off",
                                    "disk all ok",
                                    "resume all",
                                    "restart all"};

std::vector<std::string> healing_commands(const Scenario& draw) {
  std::vector<std::string> commands(std::begin(kHealing), std::end(kHealing));
  if (draw.clocks_never_jump) std::erase(commands, "skew all off");
  return commands;
}

}  // namespace

FuzzPlan make_plan(const FuzzTarget& target, std::uint64_t seed,
                   const std::vector<std::string>& flaws, world::ByzantineMode lie) {
  core::Rng rng(core::derive_seed(seed, "fuzz"));
  FuzzPlan plan{seed, target.model, target.draw(rng, flaws), {}};
  if (lie != world::ByzantineMode::off) {
    const std::uint64_t liar = 1 + rng.below(plan.draw.system.groups.front().count);
    plan.draw.begin.push_back("lie " + std::to_string(liar) + " " + core::text(lie));
  }
  // An exploration takes as long as ten seeds.
  const bool explores = plan.draw.ahead != nullptr && core::derive_seed(seed, "explore") % 4 == 0;
  FaultInjector attack =
      explores ? explore_states(plan.draw, seed, rng) : FaultInjector(plan.draw, seed, rng);
  if (!attack.world().has_violation()) {
    attack.schedule_faults(rng, plan.draw.safety);
    while (attack.step(rng, plan.draw.safety)) {}
  }
  plan.script = attack.script();
  return plan;
}

namespace {

std::vector<Promise> promises_to_check(const FuzzPlan& plan, const FuzzResult& run) {
  std::vector<Promise> promises = plan.draw.promises;
  if (run.drain_began) promises.push_back(Promise::caught_up);
  if (run.trial_began && !plan.draw.trial.power_cut.empty())
    promises.push_back(plan.draw.trial.promise);
  return promises;
}

void break_and_heal(const FuzzPlan& plan, world::SimulatedWorld& world, FuzzObserver& witness) {
  for (const auto& [at, command] : plan.script) {
    world.run_until(core::kStart + at);
    if (!witness.violation.empty()) break;
    apply_if_possible(world, command);
  }
  if (witness.violation.empty()) world.run_until(core::kStart + plan.draw.safety);
  if (witness.violation.empty()) {
    for (const auto& command : healing_commands(plan.draw))
      apply_if_possible(world, world::parse_command(command));
    witness.healed = true;
  }
  // Lost data is seen only by later requests, so keep running for a while after the first one is
  // served.
  const core::Duration slice = plan.draw.converge / kSlices;
  for (int slices = 0, served = 0;
       slices < kSlices && served < kServedSlices && witness.violation.empty(); ++slices) {
    world.run_for(slice);
    served += witness.clients_served();
  }
}

void drain_backlog(const FuzzPlan& plan, world::SimulatedWorld& world,
                   const FuzzObserver& witness) {
  for (const std::string& command : plan.draw.drain)
    apply_if_possible(world, world::parse_command(command));
  apply_if_possible(world, world::parse_command("mark quiet"));
  for (core::Duration wait = kFirstDrainWait; wait <= kLastDrainWait && witness.violation.empty();
       wait *= 2) {
    world.run_for(wait);
    if (check_promise(witness.history, Promise::caught_up, plan.model).answer ==
        Verdict::Answer::kept)
      return;
  }
}

// Whether a promise is broken; `run` gets which one and why.
bool check_promises(const FuzzPlan& plan, const FuzzObserver& witness, FuzzResult& run) {
  SearchLimits limits{200'000, std::chrono::seconds(5)};
  limits.smallest = false;  // Shrinking checks a plan a thousand times.
  const auto broken = [&](const History& history, Promise promise, FuzzResult::Failure failure) {
    const Verdict verdict = check_promise(history, promise, plan.model, limits);
    if (verdict.answer == Verdict::Answer::unknown)
      run.undecided = core::text(promise) + ": " + verdict.reason;
    if (verdict.answer != Verdict::Answer::broken) return false;
    run.failure = failure;
    run.promise = promise;
    run.reason = verdict.reason;
    if (verdict.operation < history.operations().size())
      run.key = history.operations()[verdict.operation].key;
    return true;
  };
  for (const Promise promise : promises_to_check(plan, run))
    if (broken(witness.history, promise, FuzzResult::Failure::promise)) return true;
  if (plan.draw.oldest <= core::Duration{} ||
      !broken(witness.timed.with_reads_earlier(plan.draw.oldest), Promise::linearizable,
              FuzzResult::Failure::too_old))
    return false;
  run.reason = "a read is older than " + core::text(plan.draw.oldest) + ": " + run.reason;
  return true;
}

}  // namespace

FuzzResult run_plan(const FuzzPlan& plan) {
  world::SimulatedWorld world(plan.draw.system, plan.seed);
  FuzzObserver witness(plan.draw);
  world.add_listener(&witness);
  std::optional<outcome::Account> account;
  if (plan.draw.trial.checks_rules)
    world.add_listener(&account.emplace(
        world.nodes(), outcome::AccountOptions{.max_latency = plan.draw.converge}));
  break_and_heal(plan, world, witness);

  FuzzResult run;
  const bool alive = witness.clients_served();
  if (alive && witness.violation.empty() && !plan.draw.drain.empty()) {
    run.drain_began = world.now() - core::kStart;
    drain_backlog(plan, world, witness);
  }
  std::string outage;
  if (alive && witness.violation.empty() && !plan.draw.trial.empty()) {
    run.trial_began = world.now() - core::kStart;
    outage = account ? try_rules(plan.draw.trial, world, *account, run.rule_commands)
                     : run_trial(plan.draw.trial, world, witness.history, plan.draw.converge);
  }
  run.ended = witness.violation.empty() ? core::Duration(world.now() - core::kStart)
                                        : witness.violated_at - core::kStart;
  run.events = world.event_count();
  run.operations = witness.operations;
  run.commands = witness.commands;
  run.digest = witness.digest;
  run.hazards = witness.hazards;
  if (!witness.violation.empty()) {
    run.failure = FuzzResult::Failure::violation;
    run.reason = witness.violation;
    return run;
  }
  if (check_promises(plan, witness, run)) return run;
  if (!outage.empty()) {
    run.failure = account ? FuzzResult::Failure::behind : FuzzResult::Failure::unavailable;
    run.reason = outage;
  }
  if (!alive) {
    run.failure = FuzzResult::Failure::not_alive;
    std::string still;
    for (const auto& role : plan.draw.unserved)
      still += (still.empty() ? " a node was still " : " or ") + role;
    run.reason = "everything was healed, and for " + core::text(plan.draw.converge) +
                 (still.empty() ? " no client was served" : still);
  }
  return run;
}

FuzzResult check_determinism(const FuzzPlan& plan, FuzzResult first) {
  if (run_plan(plan).digest == first.digest) return first;
  first.failure = FuzzResult::Failure::not_deterministic;
  first.reason = "two runs with the same seed produced different events";
  return first;
}

namespace {

void remove_group(world::System& system, std::size_t index) {
  const std::string prefix = world::connection_prefix(system.groups[index].name);
  system.groups.erase(system.groups.begin() + static_cast<std::ptrdiff_t>(index));
  for (world::Group& group : system.groups)
    std::erase_if(group.settings,
                  [&](const auto& entry) { return entry.first.starts_with(prefix); });
  world::connect_groups(system);
}

// Shrinks a plan as long as it fails the same way, within a limited number of attempts.
class Shrinker {
 public:
  Shrinker(FuzzPlan plan, const FuzzResult& failed, std::function<bool()> go_on)
      : go_on_(std::move(go_on)),
        best_(std::move(plan)),
        failure_(failed.failure),
        promise_(failed.promise) {
    if (!failed.trial_began) best_.draw.trial = {};
  }

  FuzzPlan run() {
    truncate_plan();
    drop_commands();
    // A smaller system need not have the guarantee that a trial tests.
    if (best_.draw.trial.empty()) drop_clients();
    round_times();
    truncate_plan();
    return std::move(best_);
  }

 private:
  bool try_candidate(FuzzPlan candidate) {
    if (tries_ == 0 || (go_on_ && !go_on_())) return false;
    --tries_;
    const FuzzResult run = run_plan(candidate);
    if (run.failure != failure_ || run.promise != promise_) return false;
    best_ = std::move(candidate);
    ended_ = run.ended;
    return true;
  }

  static bool stalls_without_faults(FuzzPlan plan) {
    plan.script.clear();
    return run_plan(plan).failure == FuzzResult::Failure::not_alive;
  }

  // Nothing after a violation is needed. The cause of a broken promise may be much earlier.
  void truncate_plan() {
    const auto cut_at = [&](core::Duration end) {
      FuzzPlan candidate = best_;
      candidate.draw.safety = end;
      std::erase_if(candidate.script, [&](const auto& line) { return line.first >= end; });
      return try_candidate(std::move(candidate));
    };
    if (failure_ == FuzzResult::Failure::violation) {
      if (try_candidate(best_) && ended_ < best_.draw.safety)
        cut_at(std::chrono::ceil<std::chrono::milliseconds>(ended_ + core::Duration(1)));
      return;
    }
    for (int part = 1; part <= 7; ++part)
      if (cut_at(std::chrono::floor<std::chrono::milliseconds>(best_.draw.safety * part / 8)))
        part = 0;
  }

  void drop_commands() {
    shrink_list(best_.script, [&](const auto& fewer) {
      FuzzPlan candidate = best_;
      candidate.script = fewer;
      return try_candidate(std::move(candidate));
    });
  }

  // Drops clients and other separate groups. For a liveness failure, groups needed for progress
  // must stay, or the rest would fail even without faults.
  void drop_clients() {
    const bool by_faults =
        failure_ == FuzzResult::Failure::not_alive && !stalls_without_faults(best_);
    const auto try_smaller = [&](const FuzzPlan& candidate) {
      return !(by_faults && stalls_without_faults(candidate)) && try_candidate(candidate);
    };
    for (std::size_t i = best_.draw.system.groups.size(); i-- > 1;) {
      FuzzPlan candidate = best_;
      auto& groups = candidate.draw.system.groups;
      // A group that others call is part of the system under test.
      const bool called = std::any_of(groups.begin(), groups.end(), [&](const auto& group) {
        return std::ranges::contains(group.to, groups[i].name);
      });
      if (groups.size() > 2 && !called) {
        remove_group(candidate.draw.system, i);
        // Else its lab would be refused.
        if (world::find_wiring_error(candidate.draw.system, {}).message.empty())
          try_smaller(candidate);
      }
      for (candidate = best_;
           i < best_.draw.system.groups.size() && candidate.draw.system.groups[i].shard_size() > 1;
           candidate = best_) {
        world::Group& group = candidate.draw.system.groups[i];
        group.count -= group.cluster_count();
        if (!try_smaller(candidate)) break;
      }
    }
  }

  // Rounds times to readable values.
  void round_times() {
    FuzzPlan candidate = best_;
    for (auto& [at, command] : candidate.script)
      at = std::chrono::round<std::chrono::milliseconds>(at);
    try_candidate(std::move(candidate));
  }

  const std::function<bool()> go_on_;
  FuzzPlan best_;
  const FuzzResult::Failure failure_;
  const Promise promise_;
  core::Duration ended_{};
  int tries_ = 1000;
};

}  // namespace

FuzzPlan shrink(const FuzzPlan& plan, const FuzzResult& failed,
                const std::function<bool()>& go_on) {
  return Shrinker(plan, failed, go_on).run();
}

std::string plan_as_lab_file(const FuzzPlan& plan, const FuzzResult& run) {
  const bool before_healing =
      run.failure == FuzzResult::Failure::violation && run.ended <= plan.draw.safety;
  const core::Duration limit =
      std::max({plan.draw.safety, plan.draw.converge, run.ended - plan.draw.safety}) +
      std::chrono::seconds(1);
  std::string verdict = "no violation\n";
  for (const Promise promise : promises_to_check(plan, run)) verdict += core::text(promise) + "\n";
  std::string out =
      "# Fuzz, seed " + std::to_string(plan.seed) + "\n\nFound by search: " + failure_text(run) +
      ". " + run.reason + "\n\n```lab\nfamily = \"found\"\nseed = " + std::to_string(plan.seed) +
      "\nlimit = \"" + core::text(limit) + "\"\n```\n\n" +
      guide::format_rules_block(plan.draw.system.rules) + "```system\n" +
      guide::format_system_toml(plan.draw.system) + "```\n\n## What breaks it\n\n```do\n";
  for (const auto& [at, command] : plan.script)
    out += "at " + core::text(at) + " " + world::command_text(command) + "\n";
  // The mark ends the step at exactly this time, so that later commands happen when they did in the
  // search.
  out += "at " + core::text(plan.draw.safety) + " mark " +
         (before_healing ? "the end" : "everything heals") + "\n";
  // `elapsed` counts from the first command.
  const core::Duration first = plan.script.empty() ? plan.draw.safety : plan.script.front().first;
  out += "```\n\n```until\nelapsed >= " + core::text(plan.draw.safety - first) + "\n";
  if (before_healing) return out + verdict + "```\n";
  out += "```\n\n## What must work again\n\n```do\n";
  for (const auto& command : healing_commands(plan.draw)) out += command + "\n";
  if (run.drain_began) {
    out += "wait " + core::text(*run.drain_began - plan.draw.safety) + "\n";
    for (const std::string& command : plan.draw.drain) out += command + "\n";
    out += "mark quiet\n";
  }
  for (const auto& [at, command] : run.rule_commands)
    out += "at " + core::text(at - plan.draw.safety) + " " + command + "\n";
  const auto trial_began = plan.draw.trial.checks_rules ? std::nullopt : run.trial_began;
  out += "```\n\n```until\n";
  if (run.failure == FuzzResult::Failure::not_alive) {
    if (plan.draw.unserved.empty()) out += "ops ok > 0\n";
    // As in run_plan(), a moment without the role is not a recovery.
    const std::string hold = core::text(plan.draw.converge / kSlices * kServedSlices);
    for (const auto& role : plan.draw.unserved)
      out += "count(" + role + ") == 0 for " + hold + "\n";
    out += "elapsed <= " + core::text(plan.draw.converge) + "\n";
  } else {
    out += "elapsed >= " + core::text(trial_began.value_or(run.ended) - plan.draw.safety) + "\n";
  }
  if (!trial_began) return out + verdict + "```\n";
  return out + "```\n" + trial_as_lab_steps(plan.draw.trial, plan.draw.converge, run.key, verdict);
}

std::string failure_text(const FuzzResult& run) {
  switch (run.failure) {
    case FuzzResult::Failure::none:
      return "no failure";
    case FuzzResult::Failure::violation:
      return "an invariant is violated";
    case FuzzResult::Failure::promise:
      return "the history is not " + core::text(run.promise);
    case FuzzResult::Failure::too_old:
      return "a read was too stale";
    case FuzzResult::Failure::not_alive:
      return "the system does not recover";
    case FuzzResult::Failure::unavailable:
      return "the system is not available without one node";
    case FuzzResult::Failure::behind:
      return "a subscriber is not as fresh as it must be";
    case FuzzResult::Failure::not_deterministic:
      return "two runs of the same seed differ";
  }
  return "";
}

}  // namespace check
