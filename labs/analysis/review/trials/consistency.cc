#include "labs/analysis/review/trials/consistency.h"

#include "labs/analysis/check/promise.h"
#include "labs/analysis/check/transaction.h"
#include "labs/analysis/fuzz/system_target.h"
#include "labs/analysis/review/growth/growing_values.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/histories/registers.h"
#include "labs/analysis/review/histories/scans.h"
#include "labs/analysis/review/histories/transactions.h"
#include "labs/analysis/review/histories/user_view.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/story_run.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"
#include "mechanisms/core/fingerprint.h"

namespace review {
namespace {

using namespace std::chrono_literals;
using check::Promise;

constexpr std::array kPromises{Promise::convergent,       Promise::monotonic_reads,
                               Promise::read_your_writes, Promise::causal,
                               Promise::linearizable,     Promise::serializable};

// Throws guide::BadLab if transactions are needed, and the system has none.
world::System system_for_checker(const Design& design, std::uint64_t seed) {
  world::System system = contended_system(design, seed);
  if (has_named_endpoints(system)) return system;
  for (world::Group& users : system.groups) {
    if (!is_active(users) || design.requirements.consistency != Consistency::serializable) continue;
    const bool has_statements =
        std::ranges::any_of(users.connections, [](const core::Connection& to) {
          return to.offer.operations.contains(core::Function::statements);
        });
    apply_setting_list(
        users, has_statements ? controls_of(users).statements : controls_of(users).transactions);
  }
  return system;
}

// The others only cost the checker time, such as a key for each order.
void keep_shared_keys(Accesses& accesses) {
  std::set<std::string> read, written;
  for (const Access& access : accesses) {
    if (!core::is_overwrite(access.call.function)) read.insert(access.place());
    if (!access.is_read()) written.insert(access.place());
  }
  std::erase_if(accesses, [&](const Access& access) {
    return !read.contains(access.place()) || !written.contains(access.place());
  });
}

// Several readers ask for the last keys at once. Returns the last event before the final round: an
// earlier one lets a store repair what it reads.
std::uint64_t read_when_quiet(Experiment& experiment, Ledger& ledger) {
  // A timer may be what brings a copy up to date.
  experiment.start_rare_jobs();
  const std::vector<Period> timers = awaited_timers(experiment.system());
  experiment.run_for(8s +
                     (timers.empty() ? 0s : std::min<core::Duration>(timers.back().length, 10min)));
  std::map<std::pair<std::string, core::NodeId>, Access> writes;
  Accesses shared = ledger.accesses();
  add_scanned_keys(ledger, shared);
  keep_shared_keys(shared);
  std::set<std::string>
      values;  // A copy that is read must agree with its original, even if that is not.
  for (const Access& access : shared) values.insert(access.call.value);
  for (const Access& access : ledger.accesses())
    if (!access.is_read() && values.contains(access.call.value) && writes.size() < 40)
      writes.emplace(std::pair(access.call.key, access.node), access);
  std::uint64_t quiet = 0;
  for (int round = 0; round < 2; ++round) {
    ledger.empty_caches();
    quiet = experiment.world().event_count();
    for (const auto& [name, write] : writes)
      for (int reader = 0; reader < 2; ++reader) ledger.read_again(write);
    experiment.run_for(2s);
  }
  return quiet;
}

// Later writes would cover up that copies have drifted apart, so the users stop during the last fault.
Episodes with_early_stop(Episodes episodes) {
  if (episodes.empty()) return episodes;
  const core::Duration middle = (episodes.back().begins + episodes.back().ends) / 2;
  episodes.push_back({middle, middle, {"load off", ""}});
  return episodes;
}

bool has_separate_shards(const world::System& system) {
  return std::ranges::any_of(system.groups,
                             [](const world::Group& group) { return group.cluster_count() > 1; });
}

// The last access before the read that has written or seen a newer value; null if there is none.
const Access* proof_of_staleness(const Accesses& accesses, const Access& read, Promise promise) {
  const bool by_same_user =
      promise == Promise::read_your_writes || promise == Promise::monotonic_reads;
  const Access* proof = nullptr;
  std::set<std::string> newer;
  for (const Access& other : accesses) {
    if (other.key != read.key || other.store != read.store || other.began > read.ended) continue;
    if (!other.is_read() && read.has_returned(other.call.value)) {
      proof = nullptr;
      newer.clear();
      continue;
    }
    if (!other.is_read()) newer.insert(other.call.value);
    const bool counts = other.is_ok() && other.last_event < read.first_event &&
                        (!by_same_user || other.call.process == read.call.process);
    const bool has_seen_newer =
        other.is_read() && proof == nullptr && newer.contains(other.result.value.value_or(""));
    const bool has_written = !other.is_read() && promise != Promise::monotonic_reads;
    if (counts && (has_written || has_seen_newer)) proof = &other;
  }
  return proof;
}

// A checker lists the steps of an anomaly, and then draws its conclusion.
std::string shorten_steps(const std::string& reason) {
  const std::size_t end = std::min(reason.rfind(": "), reason.size());
  return core::abbreviate(reason.substr(0, end), 200) + core::abbreviate(reason.substr(end), 160);
}

// "it finds nothing in `db/a` and it changes `db/b`". A user's own statements are readable as they are.
std::string describe_steps(const std::string& transaction) {
  if (!transaction.starts_with('[')) return transaction;
  std::vector<std::string> steps;
  for (const check::RegisterStep& step : check::parse_transaction(transaction, /*line=*/0))
    steps.push_back((step.writes() ? "it changes "
                     : step.does == check::RegisterStep::Op::differ
                         ? "it checks "
                         : "it finds " + (step.value.empty() ? "nothing" : step.value) + " in ") +
                    wording::group(step.name));
  return strings::join_list(steps);
}

std::string describe_anomaly(const Accesses& accesses, const Access& read,
                             const check::Verdict& verdict, Promise promise) {
  if (promise == Promise::convergent)
    return "Long after the last write, users read different values of " + read.key + ".";
  if (promise == Promise::linearizable && read.call.function == core::Function::txn)
    return "No order of the requests, one at a time, explains what one of them has read: " +
           core::abbreviate(describe_steps(read.call.value), 160) +
           ". Its steps need one serializable transaction.";
  if (promise == Promise::linearizable && read.result.value && !read.result.siblings.empty())
    return "A user read " + std::to_string(read.result.siblings.size() + 1) +
           " conflicting values of " + read.key + " at once.";
  const Access* const proof =
      read.is_read() && read.is_ok() ? proof_of_staleness(accesses, read, promise) : nullptr;
  if (proof == nullptr)
    return "The history is not " + core::text(promise) + ": " + shorten_steps(verdict.reason) + ".";
  return "A user read an old " + read.key +
         (read.cache.empty() ? "" : " from " + wording::group(read.cache)) + ", " +
         wording::time(read.ended - proof->ended) +
         (proof->call.process == read.call.process ? " after having " : " after another had ") +
         (proof->is_read() ? "seen" : "written") + " a newer one.";
}

Finding anomaly_at(Experiment& experiment, const Access& read, std::string sentence) {
  Finding result{.is_broken = true,
                 .sentence = std::move(sentence),
                 .store = read.store,
                 .cache = read.cache,
                 .run = experiment.evidence("A run that breaks the consistency", read.ended)};
  auto& commands = result.run.commands;
  const auto is_later = [&](const auto& command) { return command.first > result.run.focus; };
  commands.emplace(
      std::ranges::find_if(commands, is_later), result.run.focus,
      world::command_text(world::MarkCommand{.text = "the anomaly shows at the key " + read.key}));
  return result;
}

Finding judge_accesses(Experiment& experiment, const Accesses& accesses, Promise promise,
                       std::optional<std::uint64_t> quiet = {}) try {
  if (accesses.empty()) return {.runs = 1};
  const check::Verdict verdict =
      check::check_promise(history_of(accesses, quiet), promise, check::Model::kv,
                           {.configurations = 10'000, .smallest = false});
  if (verdict.answer == check::Verdict::Answer::unknown) return {.sentence = verdict.reason};
  if (verdict.answer == check::Verdict::Answer::broken) {
    const Access& read = accesses[std::min(verdict.operation, accesses.size() - 1)];
    return anomaly_at(experiment, read, describe_anomaly(accesses, read, verdict, promise));
  }
  const auto has_seen_value = [](const Access& access) {
    const bool has_met_value =
        access.result.outcome == core::Outcome::failed && access.result.reason.empty();
    return (access.is_ok() && access.result.value) || has_met_value;
  };
  return {.runs = 1,
          .reads = static_cast<std::size_t>(std::ranges::count_if(accesses, has_seen_value))};
} catch (const check::BadHistory& bad) {
  return {.sentence = bad.what()};
}

// A run counts only if both could be decided.
Finding both(Finding first, const Finding& second) {
  if (first.is_broken) return first;
  if (second.is_broken || second.runs == 0) return second;
  first.reads += second.reads;
  return first;
}

// Whatever is linearizable keeps every weaker promise.
Finding judge_growing_values(Experiment& experiment, const Accesses& accesses, Promise promise,
                             std::uint64_t quiet) {
  if (const Access* const read = find_step_back(accesses, promise, quiet))
    return anomaly_at(
        experiment, *read,
        promise == Promise::convergent
            ? describe_anomaly({}, *read, {}, promise)
            : "A user read " + read->key +
                  " without something that the same user had already written or seen.");
  if (step_back_decides(accesses, promise))
    return {.runs = 1,
            .reads = static_cast<std::size_t>(std::ranges::count_if(accesses, &Access::is_read))};
  const Finding strict = judge_accesses(experiment, accesses, Promise::linearizable);
  if (!strict.is_broken) return strict;
  return {.is_doubtful = true,
          .sentence = "a counter or a set in " + wording::group(strict.store) +
                      " gave an old value, and it is unclear whose writes that lacks"};
}

// The steps of one request overlap, and a process that is busy would lose all but the first.
Accesses with_session_per_key(Accesses accesses) {
  for (Access& access : accesses)
    access.call.process = core::fingerprint(access.call.process, access.place());
  return accesses;
}

Finding judge_stored_keys(Experiment& experiment, Ledger& ledger, Promise promise) {
  std::optional<std::uint64_t> quiet;
  if (promise == Promise::convergent) quiet = read_when_quiet(experiment, ledger);
  Accesses accesses = quiet ? ledger.accesses() : ledger.accesses_as_promised();
  if (has_named_endpoints(experiment.system())) {
    if (const Access* const read = find_garbled_copy(experiment.system(), accesses))
      return anomaly_at(experiment, *read,
                        "A user read " + wording::group(core::abbreviate(*read->result.value, 40)) +
                            " from " + wording::group(read->store) +
                            ", which no user has written.");
    add_unaudited_answers(ledger, experiment.system(), accesses);
    unwrap_values(experiment.system(), accesses);
    merge_copies(ledger, accesses);
    add_scanned_keys(ledger, accesses);
  }
  keep_shared_keys(accesses);
  if (promise == Promise::linearizable) return judge_accesses(experiment, accesses, promise);
  const Accesses growing = take_growing_values(accesses);
  if (promise == Promise::causal)
    if (const Finding own =
            judge_accesses(experiment, with_session_per_key(accesses), Promise::read_your_writes);
        own.is_broken)
      return own;
  if (promise != Promise::causal) accesses = with_session_per_key(std::move(accesses));
  return both(judge_accesses(experiment, accesses, promise, quiet),
              judge_growing_values(experiment, growing, promise, quiet.value_or(0)));
}

// No user reads once all is quiet, so these say nothing about convergence.
Finding judge_answers(Experiment& experiment, const Ledger& ledger, Promise promise) {
  if (promise == Promise::convergent || !has_named_endpoints(experiment.system()))
    return {.runs = 1};
  Finding all{.runs = 1};
  for (const Accesses& history : register_histories(ledger, experiment.system())) {
    Finding found =
        judge_accesses(experiment, with_session_per_key(history),
                       promise == Promise::causal ? Promise::read_your_writes : promise);
    if (found.runs == 0) all = found;
    if (!found.is_broken) continue;
    found.sentence += " That was the answer of " + wording::group(found.store) +
                      ", although each key of the stores was consistent. Check which keys its "
                      "steps read, and in which order they are written.";
    found.store.clear();
    return found;
  }
  return all;
}

Finding judge_each_key(Experiment& experiment, Ledger& ledger, Promise promise) {
  const Finding stored = judge_stored_keys(experiment, ledger, promise);
  if (stored.is_broken) return stored;
  const Finding answered = judge_answers(experiment, ledger, promise);
  return answered.is_broken || stored.runs > 0 ? both(stored, answered) : stored;
}

// The users' own searches are in no history. A scan of a linearizable store is trusted.
bool has_unchecked_search(const Experiment& experiment) {
  const world::System& system = experiment.system();
  const auto may_lag = [](const world::Group& store) {
    const core::Operations offered = store.contract.offer.operations;
    return holds_data(store) &&
           (offered.contains(core::Function::find) ||
            (offered.contains(core::Function::scan) &&
             !store.kind->descriptor.properties.contains(core::Property::linearizable)));
  };
  return std::ranges::any_of(system.groups, may_lag) &&
         std::ranges::count(experiment.account().endpoint_names(), outcome::kSearches) > 0;
}

Finding judge_run(Experiment& experiment, Ledger& ledger, Promise promise, bool has_faults) {
  if (const auto* const violation = experiment.reports().find(record::EventKind::violation))
    return {.is_broken = true, .sentence = "An invariant is violated: " + violation->text() + "."};
  if (promise != Promise::serializable) return judge_each_key(experiment, ledger, promise);
  if (has_named_endpoints(experiment.system())) {
    const Finding keys = judge_each_key(experiment, ledger, Promise::linearizable);
    if (keys.is_broken) return keys;
    Finding requests = judge_accesses(
        experiment, requests_as_transactions(ledger, experiment.system()), Promise::linearizable);
    requests.reads = 0;  // They are the same ones.
    return both(keys, requests);
  }
  const outcome::Requests requests = experiment.requests(core::kStart, experiment.now());
  if (!has_faults && requests.failed > 0 && has_separate_shards(experiment.system()))
    return {.is_broken = true,
            .sentence = "Transactions are refused" + wording::because(requests.reason)};
  return judge_accesses(experiment, ledger.whole_calls(), promise);
}

// A few users never make a group scale out, split a shard or copy a hot one. The peak does, and each store
// then lags, so that copies differ for long enough to show.
Finding try_crowd(Runner& runner, const Design& design, const Search& search) {
  constexpr double kMaxRate = 3000, kRequestsPerMillionEvents = 8000;
  const double rate = std::min(design.requirements.peak, kMaxRate);
  const core::Duration length = from_seconds(
      std::min(kRequestsPerMillionEvents * design.assumptions.soak_events / rate, 60.0));
  Experiment experiment(runner, with_visible_accesses(design, rate));
  Episodes episodes{longer_load(length)};
  Nodes stores = servers_of(experiment.system());
  std::erase_if(
      stores, [&](core::NodeId node) { return !holds_data(group_of(experiment.system(), node)); });
  const core::Duration turn = 4000ms / std::max<std::ptrdiff_t>(std::ssize(stores), 1);
  for (core::Duration at = length; const core::NodeId node : stores) {
    const std::string jitter = "jitter " + selector_of(experiment.world(), {node});
    episodes.push_back({at, at + turn, {jitter + " 80ms", jitter + " off"}});
    at += turn;
  }
  return search.judge(experiment, episodes);
}

// By endpoint.
using Answers = std::map<std::string, std::string>;

Answers answers_when_quiet(StoryRun& quiet) {
  quiet.settle();
  return quiet.ask_readers();
}

// Empty unless two endpoints have the same answer in `calm`, and not in `answers`.
std::string describe_drift(const Answers& calm, const Answers& answers) {
  for (const auto& [one, own] : answers)
    for (const auto& [other, others] : answers)
      if (one < other && own != others && calm.contains(one) && calm.contains(other) &&
          !calm.at(one).empty() && calm.at(one) == calm.at(other))
        return wording::group(one) + " and " + wording::group(other) +
               " give the same answer without faults, and can stay different after one.";
  return "";
}

}  // namespace

Doubt gap_between_answers(Runner& runner, const Design& design) {
  if (!has_named_endpoints(design.system)) return {};
  Experiment experiment(runner, contended_system(design, 1));
  play(experiment, {});
  StoryRun without_faults(experiment, {});
  const Answers calm = answers_when_quiet(without_faults);
  std::multiset<std::string> values;
  for (const auto& [endpoint, answer] : calm)
    if (!answer.empty()) values.insert(answer);
  if (std::ranges::adjacent_find(values) == values.end()) return {};
  const auto judge = [&](Experiment& faulty, const Episodes& episodes) -> Finding {
    play(faulty, with_early_stop(episodes));
    StoryRun quiet(faulty, {});
    if (episodes.empty() || describe_drift(calm, answers_when_quiet(quiet)).empty()) return {};
    quiet.wait_for_leases();
    const std::string drift = describe_drift(calm, answers_when_quiet(quiet));
    return {.is_broken = !drift.empty(),
            .sentence = drift,
            .run = quiet.experiment().evidence("Two answers drift apart", core::Time::max())};
  };
  const Finding found = run_search(
      runner, {.system = [&](std::uint64_t seed) { return contended_system(design, seed); },
               .judge = judge,
               .prefers_stores = false,
               .runs = design.assumptions.search_runs,
               .design = design});
  if (!found.is_broken) return {};
  return {"But " + found.sentence +
              " If one is a copy of the other, change both in one transaction, or `via outbox`.",
          found.run};
}

std::vector<std::string> doubts_about_linearizability(const world::System& system) {
  std::vector<std::string> reasons;
  for (const core::Guarantee& guarantee : check::user_guarantees(system))
    if (guarantee.property == core::Property::linearizable && !guarantee.holds)
      reasons.push_back(guarantee.reason);
  return reasons;
}

Finding search_consistency(Runner& runner, const Design& design, std::size_t runs,
                           bool shrinks) try {
  Promise promise = kPromises[static_cast<std::size_t>(*design.requirements.consistency)];
  const auto judge = [&](Experiment& experiment, const Episodes& episodes) {
    Ledger ledger(experiment);
    play(experiment, promise == Promise::convergent ? with_early_stop(episodes) : episodes);
    Finding found = judge_run(experiment, ledger, promise, !episodes.empty());
    if (!found.is_broken && promise != Promise::convergent && episodes.empty() &&
        has_unchecked_search(experiment))
      found = {.is_doubtful = true, .sentence = "the users search an index or a copy that may lag"};
    if (found.run.empty())
      found.run = experiment.evidence("A search for stale reads", experiment.now());
    return found;
  };
  const Search search{
      .system = [&](std::uint64_t seed) { return system_for_checker(design, seed); },
      .judge = judge,
      .aims = aims_at_consistency(design.system, *design.requirements.consistency),
      .runs = runs,
      .shrinks = shrinks,
      .design = design};
  const Finding found = run_search(runner, search);
  if (found.is_broken) return found;
  // A transaction passes by a cache or a replica that answers a single get. That is a transaction too.
  if (promise == Promise::serializable && !has_named_endpoints(design.system) &&
      !doubts_about_linearizability(design.system).empty()) {
    Design single = design;
    single.requirements.consistency = Consistency::linearizable;
    if (Finding stale = search_consistency(runner, single, runs, shrinks); stale.is_broken)
      return stale;
  }
  if (design.assumptions.soak_events == 0) return found;
  // So many transactions are too much for their checker. But named endpoints must also be linearizable.
  if (promise == Promise::serializable) {
    if (!has_named_endpoints(design.system)) return found;
    promise = Promise::linearizable;
  }
  const Finding crowded = try_crowd(runner, design, search);
  return crowded.is_broken ? crowded : found;
} catch (const guide::BadLab& bad) {
  if (design.requirements.consistency != Consistency::serializable ||
      has_named_endpoints(design.system))
    return {.sentence = bad.what()};
  return {.is_broken = true, .sentence = "The users cannot run transactions on this system."};
}

}  // namespace review
