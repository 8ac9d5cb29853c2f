#include "labs/analysis/review/judges/survival.h"

#include <cmath>

#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/blind_spots/quorums.h"
#include "labs/analysis/review/blind_spots/step_order.h"
#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "labs/analysis/review/incidents/dropped_messages.h"
#include "labs/analysis/review/incidents/long_outage.h"
#include "labs/analysis/review/incidents/screening.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/interruptions.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"

namespace review {
namespace {

std::vector<FaultType> faults_to_survive(const Design& design) {
  const Requirements::Survival& required = *design.requirements.survival;
  const Disaster disaster = required.disaster;
  if (disaster == Disaster::restart) return {FaultType::restart};
  // A node that comes back can do more harm than one that stays away, as an empty cache does.
  std::vector<FaultType> types{FaultType::node_dies, FaultType::restart};
  if (disaster == Disaster::partition) {
    types.push_back(FaultType::partition);
    return types;
  }
  if (required.is_of_two_nodes) types.push_back(FaultType::two_nodes_die);
  if (disaster >= Disaster::zone) types.push_back(FaultType::zone_lost);
  if (disaster == Disaster::region) types.push_back(FaultType::region_lost);
  return types;
}

// Each type of fault under the usual load, and then each at the peak.
std::size_t count_stages(Examination& examination, const std::vector<FaultType>& types) {
  const bool has_peak =
      examination.design().requirements.must_survive_at_peak() && examination.peak().point.holds;
  return types.size() * (has_peak ? 2 : 1);
}

const std::vector<Trial>& trials_of_stage(Examination& examination,
                                          const std::vector<FaultType>& types, std::size_t stage) {
  return stage < types.size() ? examination.trials(types[stage])
                              : examination.trials_at_peak(types[stage - types.size()]);
}

Causes failures_to_survive(Examination& examination, const std::vector<Trial>& trials) {
  const Requirements::Survival& required = *examination.design().requirements.survival;
  Causes causes;
  for (const Trial& trial : trials) {
    if (trial.impact.exceeds(required.within))
      causes.push_back(diagnose_outage(examination.baseline(), trial));
    if (trial.loss && trial.loss->lost > 0 && !required.may_lose_writes)
      causes.push_back(diagnose_loss(examination.design().system, trial));
  }
  std::ranges::stable_sort(causes, {}, [](const Cause& cause) { return cause.weakness.type; });
  return causes;
}

// What a reader may take "met" to cover, although it was not tried.
std::string scope_of_survival(const Requirements& required) {
  std::string scope;
  if (required.peak > required.load && !required.survival->includes_peak)
    scope += " That is at the usual load, and not at the peak.";
  else if (required.peak > std::max(required.load, kCostlyPeak))
    scope += " The full peak was tried after the hardest failovers, and not during them.";
  if (required.survival->disaster == Disaster::restart)
    scope += " That is for a node that is back within a second.";
  if (required.survival->disaster == Disaster::partition)
    scope += " That is for one cut at a time: of a link, or around a node, a zone or a region.";
  return scope;
}

std::string scope_of_place(Examination& examination, FaultType type) {
  if (type != FaultType::zone_lost && type != FaultType::region_lost) return "";
  const std::string part = find_partial_loss(examination.runner(), examination.baseline(), type);
  if (part.empty()) return "";
  return std::string(" That is if the whole ") +
         (type == FaultType::zone_lost ? "zone" : "region") + " is lost. If only " + part +
         " is lost, requests go on failing.";
}

Judgment describe_survival(Examination& examination, const std::vector<FaultType>& types) {
  const Requirements::Survival& required = *examination.design().requirements.survival;
  Impact slowest{.recovery = core::Duration{}};
  std::size_t read_back = 0, unread = 0;
  std::uint64_t lost = 0;
  bool is_seamless = true;
  std::string degraded, slow, silent_store;
  for (std::size_t stage = 0; stage < count_stages(examination, types); ++stage) {
    for (const Trial& trial : trials_of_stage(examination, types, stage)) {
      if (trial.impact.outage() >= slowest.outage()) slowest = trial.impact;
      if (trial.impact.recovery > core::Duration{}) is_seamless = false;
      if (!trial.impact.fallback.empty())
        degraded = " " + trial.fault.title + ": " + trial.impact.fallback +
                   " then uses its fallback until the repair.";
      if (trial.impact.slow_tail && slow.empty())
        slow =
            " " + trial.fault.title + ", and " + describe_slowness(*trial.impact.slow_tail) + ".";
      if (!trial.loss) continue;
      ++(trial.loss->is_measured() ? read_back : unread);
      if (!trial.loss->is_measured() && !trial.loss->store.empty())
        silent_store = " from " + wording::group(trial.loss->store);
      lost = std::max(lost, trial.loss->lost);
    }
  }
  const std::string time = wording::time(*slowest.outage());
  const std::string figure = is_seamless ? "no errors" : "back in " + time;
  const std::string no_errors = examination.baseline().calm.outcome.all.failed > 0
                                    ? "No more requests fail than usual"
                                    : "No request fails";
  const std::string recovery =
      !is_seamless                       ? "Service resumes after " + time + " in the worst trial."
      : slowest.stall > core::Duration{} ? no_errors + ", but some wait " + time + "."
                                         : no_errors + ".";
  const std::vector<BlindSpot> unseen = durability_blind_spots(examination.design().system);
  if (!unseen.empty() && unseen[0].is_certain && !required.may_lose_writes)
    return missed_for(unseen[0], Weakness::Type::lost_writes, slowest.run);
  const bool is_checked = read_back > 0 && unread == 0 && unseen.empty();
  if ((examination.baseline().write_rate > 0 || !unseen.empty()) && !is_checked &&
      !required.may_lose_writes)
    return {.verdict = verdict_of(
                Status::not_measured, figure,
                recovery + " But " +
                    (unseen.empty() ? "not all writes could be read back" + silent_store + "."
                                    : unseen[0].clause + ". " + unseen[0].advice) +
                    " If a loss is all right, add \", may lose writes\".",
                slowest.run),
            .shortfall = 1};
  const std::string writes = lost > 0
                                 ? " It loses up to " + strings::format_integer(lost, "write") + "."
                             : is_checked ? " No acknowledged write is lost."
                                          : "";
  const std::string scope = scope_of_survival(examination.design().requirements);
  return {.verdict = verdict_of(Status::met, figure, recovery + writes + degraded + slow + scope,
                                slowest.run)};
}

// A cache beside its callers lets one of them fetch a missing key, and the others wait.
std::vector<Period> fill_leases(const world::System& system) {
  std::vector<Period> leases;
  for (const DataUse& read : trace_data(system)) {
    const world::Group* const cache = system.find(read.action.via);
    if (cache == nullptr || read.writes()) continue;
    const core::DataSettings& data = cache->kind->descriptor.data;
    if (Period lease{cache->name, std::string(data.fill_lease)};
        !has_any_setting(*cache, data.no_fill_lease) &&
        core::parse(setting_of(*cache, lease.setting), lease.length))
      leases.push_back(lease);
  }
  return leases;
}

// A timer may miss its turn, but not the next one too.
core::Duration allowed_wait(const Design& design, const DataUse& use) {
  return std::max(use.is_sent_as_message() ? core::Duration{} : use.period, time_to_resume(design));
}

// The lock may be one of many, or be held too seldom for a trial to meet it.
std::string doubt_about_locks(const Design& design) {
  std::vector<Period> leases = fill_leases(design.system);
  std::erase_if(leases,
                [&](const Period& lease) { return lease.length <= time_to_resume(design); });
  for (const DataUse& lock : trace_locks(design.system))
    for (const OwnSetting& own : own_settings(design.system))
      if (own.is_of_protocol() && own.callee == lock.store &&
          own.time() > allowed_wait(design, lock))
        leases.push_back({own.group->name, own.name, own.time()});
  if (leases.empty()) return "";
  return "a node that dies with a lock may hold up requests or timers for all of " +
         wording::group(leases[0].group + "." + leases[0].setting) + ". Shorten that.";
}

// For how long a call waits for a node that has died, and then backs off. A second attempt may fail too, at the
// same node or in an election.
core::Duration time_lost_in_call(const world::Group& caller, const world::Group& callee) {
  const std::string prefix = world::connection_prefix(callee.name);
  const auto time_of = [&](const std::string& setting) {
    core::Duration time{};
    return core::parse(setting_of(caller, prefix + setting), time) ? std::optional(time)
                                                                   : std::nullopt;
  };
  core::Duration lost = time_of("timeout").value_or(core::Duration{});
  // A client library tries another node by itself.
  lost = std::min(lost, time_of("attempt_timeout").value_or(lost));
  double backoff = seconds(time_of("retry.base").value_or(core::Duration{}));
  for (int attempt = 1; attempt < std::min(3.0, number_of(caller, prefix + kAttemptsSetting));
       ++attempt, backoff *= number_of(caller, prefix + "retry.factor"))
    lost += std::min(from_seconds(backoff), time_of("retry.cap").value_or(core::Duration{}));
  return lost;
}

// A timer skips its turn while it waits for a node that has died, and a trial seldom strikes just then.
std::string doubt_about_timers(const Design& design) {
  DataUses calls = trace_data(design.system);
  calls.append_range(trace_locks(design.system));
  for (const DataUse& use : calls) {
    if (use.period == core::Duration{} || use.path.size() != 1 || use.store == nullptr) continue;
    if (const core::Duration wait = time_lost_in_call(*use.origin, *use.store);
        wait > allowed_wait(design, use))
      return "if a node of " + wording::group(use.store->name) + " dies while a timer of " +
             wording::group(use.origin->name) + " calls it, that timer stops for " +
             wording::time(wait) + ". Give that call a timeout and a backoff within its period.";
  }
  return "";
}

// Few requests meet a fault, and those of a trial are seldom the ones that would have been slow anyway.
std::string doubt_about_deadline(Examination& examination, const Trial& trial) {
  const Design& design = examination.design();
  const double deadline_ms = core::to_ms(longest_deadline(design.system));
  if (design.requirements.survival->within > core::Duration{} || deadline_ms == 0 ||
      examination.soaks().empty())
    return "";
  RequestClasses calm = request_classes(examination.soaks().front().load.outcome);
  for (const auto& [endpoint, requests] : trial.impact.outcome.endpoints) {
    const outcome::Requests& usual = calm[class_name(endpoint)];
    const double slow_ms = usual.percentile_ms(0.9999).value_or(0),
                 longest_ms = requests.percentile_ms(1).value_or(0),
                 delay_ms = longest_ms - usual.percentile_ms(0.5).value_or(0);
    if (longest_ms > 1.1 * slow_ms && delay_ms + slow_ms > deadline_ms)
      return "a fault delays some " + class_name(endpoint) + " by " +
             wording::milliseconds(delay_ms) + ", and some take " + wording::milliseconds(slow_ms) +
             " anyway. Together, that passes the users' deadline. Shorten the timeouts, or raise "
             "the deadline.";
  }
  return "";
}

Doubt doubt_about_trial(Examination& examination, const Trial& trial, bool is_at_peak) {
  const Impact& impact = trial.impact;
  const Baseline& start = is_at_peak ? examination.peak_baseline() : examination.baseline();
  if (const auto full = find_full_quota(start, trial.fault, impact))
    return {"But " + describe_full_quota(trial.fault, *full), impact.run};
  if (!impact.later_risk.empty())
    return {"But that may not last. " + describe_later_risk(trial), impact.later_risk.run};
  if (!impact.bad_odds.empty())
    return {"But that may not last. " + trial.fault.title + ", and " + impact.bad_odds.sentence,
            impact.bad_odds.run};
  if (is_at_peak) return {};
  if (const std::string delay = doubt_about_deadline(examination, trial); !delay.empty())
    return {"But " + delay, impact.run};
  if (impact.unmissed.empty()) return {};
  return {"But one fault stops all of " + wording::group(impact.unmissed) +
              " or a whole shard of it, which others need. That may show only after the run. Give "
              "it a spare, or its callers a fallback.",
          impact.run};
}

// What no trial could have shown.
std::string doubt_about_survival(Examination& examination, const std::vector<FaultType>& types) {
  const Design& design = examination.design();
  if (design.requirements.survival->within == core::Duration{} &&
      examination.baseline().calm.outcome.all.failed > 0)
    return examination.baseline().calm.failures.clause() +
           " even without a fault, which hides a few more errors. Fix that first.";
  if (std::string doubt = doubt_about_locks(design); !doubt.empty()) return doubt;
  if (std::string doubt = doubt_about_timers(design); !doubt.empty()) return doubt;
  if (const auto timeout = untried_timeout(design.system); timeout && types.size() > 1)
    return timeout->clause + ". " + timeout->advice;
  if (const auto job = job_of_one_node(design.system); job && types.size() > 1)
    return job->clause + ". " + job->advice;
  if (design.requirements.survival->may_lose_writes) return "";
  const Outage outage = types.front() == FaultType::restart  ? Outage::restart
                        : types.back() == FaultType::restart ? Outage::of_one_node
                                                             : Outage::any;
  std::optional<BlindSpot> loss = loss_of_any_write(design.system, outage);
  if (!loss && outage == Outage::restart)
    loss = loss_in_quick_failover(design, examination.baseline());
  if (!loss) loss = loss_of_write_quorum(design.system, *design.requirements.survival);
  return loss ? loss->clause + ". " + loss->advice
              : doubt_about_brokers(design, examination.usual());
}

// A run has shown the flaw. The step at which a proof stops says what to change.
Judgment missed_in_run(const Finding& found, Weakness::Type type, const BlindSpot* spot) {
  const std::string note =
      spot != nullptr ? " Note that " + spot->clause + ". " + spot->advice : "";
  return missed_for({{.weakness = {type, "", found.sentence + note, found.run}}}, "lost work", 1);
}

std::optional<Judgment> judge_lost_work(Examination& examination) {
  const Design& design = examination.design();
  const auto claim = abandoned_claim(design.system, time_to_resume(design));
  if (const Finding found = search_stopped_timers(examination.runner(), design); found.is_broken)
    return missed_in_run(found, Weakness::Type::errors, claim ? &*claim : nullptr);
  if (design.requirements.survival->may_lose_writes) return std::nullopt;
  const Finding found = search_lost_writes(examination.runner(), design);
  if (!found.is_broken) return std::nullopt;
  std::vector<BlindSpot> spots = durability_blind_spots(design.system);
  if (claim) spots.insert(spots.begin(), *claim);
  return missed_in_run(found, Weakness::Type::lost_writes, spots.empty() ? nullptr : &spots[0]);
}

}  // namespace

Judgment judge_survival(Examination& examination, std::size_t first) {
  if (!examination.usual().point.holds) return judge_without_baseline(examination);
  const std::vector<FaultType> types = faults_to_survive(examination.design());
  const std::size_t stages = count_stages(examination, types);
  for (std::size_t tried = 0; tried < stages; ++tried) {
    const std::size_t i = (first + tried) % stages;
    const Causes causes = failures_to_survive(examination, trials_of_stage(examination, types, i));
    if (causes.empty()) continue;
    // Failing a smaller disaster is much further from the goal.
    double shortfall = 0;
    for (const Cause& cause : causes)
      shortfall += std::ldexp(cause.severity,
                              8 * (static_cast<int>(types.size()) - 1 - static_cast<int>(i)));
    Judgment missed = missed_for(causes, core::text(causes.front().weakness.type), shortfall);
    missed.disasters_survived = i;
    if (first == 0 && i < types.size() && stages > types.size())
      missed.verdict.sentence += " Faults at the peak are tried once this is fixed.";
    return missed;
  }
  Judgment survived = describe_survival(examination, types);
  Verdict& verdict = survived.verdict;
  if (verdict.status != Status::missed)
    if (const auto missed = judge_lost_work(examination)) return *missed;
  for (std::size_t stage = 0; stage < stages; ++stage)
    for (const Trial& trial : trials_of_stage(examination, types, stage))
      if (verdict.status == Status::met)
        add_doubt(verdict, doubt_about_trial(examination, trial, stage >= types.size()));
  if (const std::string doubt = doubt_about_survival(examination, types);
      !doubt.empty() && verdict.status == Status::met)
    add_doubt(verdict, {"But " + doubt});
  if (verdict.status == Status::met) verdict.sentence += scope_of_place(examination, types.back());
  return survived;
}

}  // namespace review
