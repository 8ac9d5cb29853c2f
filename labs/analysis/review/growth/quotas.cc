#include "labs/analysis/review/growth/quotas.h"

#include <cmath>

#include "labs/analysis/review/incidents/coincidences.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

// Of a Poisson number of writes with that mean, the share that come after the quota.
double poisson_overflow(double mean, double quota) {
  const double reach = 10 * std::sqrt(mean) + 20;
  if (mean <= 0 || quota > mean + reach) return 0;
  // The chances are relative to that of the lowest count that matters.
  double chance = 1, total = 0, excess = 0;
  for (double count = std::max(0.0, std::floor(mean - reach)); count < mean + reach; ++count) {
    total += chance;
    excess += chance * std::max(0.0, count - std::floor(quota));
    chance *= mean / (count + 1);
  }
  return excess / total / mean;
}

// Some requests count up and others down, so the counter is a random walk. With a downward drift, it
// is like the length of a queue (Harrison, Brownian Motion and Stochastic Flow Systems, 1985, 1.9).
double walk_overflow(const Inflow& key) {
  const double length = std::min(kWeek, key.lifetime), drift = key.gross_rate - key.return_rate,
               variance = key.gross_rate + key.return_rate;
  const auto normal_tail = [&](double distance) {
    return std::erfc(distance / std::sqrt(2 * variance * length)) / 2;
  };
  if (drift > 0) return normal_tail(key.quota - drift * length);
  return std::min(2 * normal_tail(key.quota), std::exp(2 * drift * key.quota / variance));
}

// Of the writes to one counter, even if it stays within its limit on average.
double share_over_quota(const Inflow& key) {
  using Clearing = Inflow::Clearing;
  if (key.quota == kCountless || key.gross_rate == 0 || key.clearing == Clearing::at_once) return 0;
  if (key.return_rate > 0) return walk_overflow(key);
  if (key.clearing == Clearing::periodic)
    return is_users(*key.write.origin) ? poisson_overflow(key.writes_after(kWeek), key.quota) : 0;
  if (key.rate * kWeek <= key.quota) return 0;
  // That many writes must come in a row.
  const double writes = key.rate * key.lifetime;
  return std::pow(key.clearing == Clearing::random ? writes / (1 + writes) : 1 - std::exp(-writes),
                  key.quota);
}

double share_over_quotas(const Inflow& counters, const KeySkew& skew) {
  return std::max(
      share_over_quota(hottest_key_of(counters, 0)),
      skew.hottest_share * share_over_quota(hottest_key_of(counters, skew.hottest_share)));
}

std::string describe_overflow(const Inflow& counters, double share) {
  const std::string how_many = share < 1e-4 ? "a few" : "up to " + wording::percent(share);
  return "the long run, " + how_many + " of the requests find a `limit` of " +
         wording::group(counters.write.service->name) + " used up, since " +
         (counters.clearing == Inflow::Clearing::periodic
              ? "some counters get more than their share."
              : "its counter is reset only by chance.");
}

// A slot that is taken before a call and given back after it is lost whenever that call fails.
std::string gap_in_slots(const DataUses& uses) {
  for (auto take = uses.begin(); take != uses.end(); ++take) {
    if (!take->action.limit || take->action.undo || take->has_new_keys()) continue;
    bool can_fail = false;
    for (auto later = take + 1; later != uses.end() && later->request == take->request; ++later) {
      if (can_fail && later->amount() < 0 && later->meets(*take))
        return "But a request that fails after " + describe_action(take->step, take->action) +
               " never counts down again. Give that step an `undo`.";
      can_fail |=
          later->service == take->service && later->store != nullptr && !later->action.fallback;
    }
  }
  return "";
}

Inflows counters_of(const Design& design, const DataUses& uses, bool includes_peak) {
  return includes_peak ? inflows_with_peak(uses, /*key_share=*/0, design.requirements)
                       : inflows_of(uses);
}

// For how many seconds a counter is at its limit if its timer fails once. Nothing makes up for that run.
double outage_after_missed_reset(const Inflow& counters, double key_share) {
  const Inflow hot = hottest_key_of(counters, key_share);
  if (hot.clearing != Inflow::Clearing::periodic || hot.lifetime > kWeek || hot.rate == 0 ||
      hot.quota == kCountless)
    return 0;
  return std::max(0.0, 2 * hot.lifetime - hot.quota / hot.rate);
}

// At most, by the error rates that the design declares.
double chance_of_failed_job(const world::System& system, const DataUses& uses) {
  double chance = 0;
  for (const OwnSetting& own : own_settings(system, core::LateEffect::chance))
    if (std::ranges::any_of(uses, [&](const DataUse& use) {
          return use.timing == DataUse::Timing::timer && use.store == own.group &&
                 !use.action.fallback;
        }))
      chance += number_of(*own.group, own.name);
  return chance;
}

// A job may also fail because a step is sometimes slow. One that only skips its turn has no failed call.
double share_of_failed_runs(Experiment experiment, const Period& job) {
  constexpr int kRuns = 200;
  const core::Duration pause = std::chrono::seconds(2) + 5 * longest_work(experiment.system());
  experiment.give("load off");
  const core::Time from = experiment.now();
  std::uint64_t unfinished = 0, failed_calls = 0;
  for (int run = 0; run < kRuns; ++run) {
    const core::Time began = experiment.now();
    experiment.start_job(job);
    experiment.run_for(pause);
    unfinished += !experiment.has_run_job(job, began);
  }
  for (const outcome::Connection& calls :
       experiment.account().between(from, experiment.now()).connections)
    if (calls.caller == job.group) failed_calls += calls.failed;
  return static_cast<double>(std::min(unfinished, failed_calls)) / kRuns;
}

double chance_of_missed_reset(const world::System& system, const DataUses& uses,
                              const Inflow& counters, const LoadResult& usual) {
  double chance = chance_of_failed_job(system, uses);
  for (const Period& job : usual.jobs) {
    const auto resets = [&](const DataUse& use) {
      return use.origin->name == job.group && use.period == job.length && use.writes() &&
             use.meets(counters.write);
    };
    if (usual.settled != nullptr && std::ranges::any_of(uses, resets))
      chance = std::max(chance, share_of_failed_runs(*usual.settled, job));
  }
  return chance;
}

std::string describe_missed_reset(const Inflow& counters, double outage) {
  return "But if a timer fails just once to reset " + wording::group(counters.write.key) +
         ", its `limit` is used up for " + wording::time(from_seconds(outage)) +
         ". Make that limit last two periods.";
}

// `spare`: the share of its writes that may find it used up.
std::string gap_in_quota(const world::System& system, const DataUses& uses, const Inflow& counters,
                         const LoadResult& usual, double spare) {
  if (const double share = share_over_quotas(counters, usual.key_skew); share > spare)
    return "But in " + describe_overflow(counters, share) + " Raise that limit.";
  const double hottest = usual.key_skew.hottest_share,
               outage = outage_after_missed_reset(counters, hottest);
  const double downtime = std::max(outage_after_missed_reset(counters, 0), hottest * outage);
  if (outage > 0 &&
      chance_of_missed_reset(system, uses, counters, usual) * downtime > spare * counters.lifetime)
    return describe_missed_reset(counters, outage);
  return "";
}

}  // namespace

std::optional<Cause> diagnose_quota(const Inflow& counters, const KeySkew& skew) {
  Cause cause{.weakness = {Weakness::Type::errors, "", ""}, .heading = "a limit is used up"};
  if (const Inflow hot = hottest_key_of(counters, skew.hottest_share);
      hot.writes_after(kWeek) > hot.quota)
    cause.weakness.sentence =
        "A `limit` of " + wording::group(hot.write.service->name) + " is used up after " +
        wording::time(from_seconds(hot.quota / hot.rate)) + ", before anything resets its counter.";
  else if (const double share = share_over_quotas(counters, skew); share >= kMaxFailedShare)
    cause.weakness.sentence = "In " + describe_overflow(counters, share);
  else return std::nullopt;
  return cause;
}

std::string gap_in_quota_chances(const Design& design, const LoadResult& usual, double spare,
                                 bool includes_peak) {
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, usual.actions);
  for (const Inflow& counters : counters_of(design, uses, includes_peak))
    if (std::string gap = gap_in_quota(system, uses, counters, usual, spare); !gap.empty())
      return gap;
  return "";
}

// If a counter soon starts anew, a refused message may still be in time. Only a burst can tell.
std::string gap_in_quotas_of_messages(const Design& design, const LoadResult& usual) {
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, usual.actions);
  for (const Inflow& counters : counters_of(design, uses, /*includes_peak=*/true)) {
    if (!counters.write.is_sent_as_message() ||
        has_burst_for(counters.lifetime, design.requirements.peak))
      continue;
    const double spare = 0.1 / (counters.gross_rate * kWeek + 1);
    if (std::string gap = gap_in_quota(system, uses, counters, usual, spare); !gap.empty())
      return gap;
  }
  return "";
}

std::string gap_in_missed_resets(const Design& design, const LoadResult& usual) {
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, usual.actions);
  for (const Inflow& counters :
       counters_of(design, uses, design.requirements.must_survive_at_peak()))
    if (const double outage = outage_after_missed_reset(counters, usual.key_skew.hottest_share);
        outage > seconds(design.requirements.survival->within))
      return describe_missed_reset(counters, outage);
  return "";
}

std::string gap_in_number_ranges(const Design& design, const LoadResult& usual) {
  constexpr double kLargest = 0x1p63;
  const world::System system = system_under_load(design, mean_load(design.requirements));
  const DataUses uses = trace_data(system, usual.actions);
  for (const DataUse& add : uses) {
    if (add.function != core::Function::add || add.action.limit || add.has_new_keys()) continue;
    double drift = 0;  // Each second, as if all were for one key.
    for (const DataUse& other : uses)
      if (other.function == core::Function::add && other.meets(add))
        drift += other.rate * other.amount();
    if (std::abs(drift) * kMonth > kLargest)
      return "But " + describe_action(add.step, add.action) + " may overflow its 64 bits after " +
             wording::time(from_seconds(kLargest / std::abs(drift))) + ". Count in larger units.";
  }
  return "";
}

std::string gap_in_amounts(const DataUses& uses) {
  for (const DataUse& use : uses) {
    const bool rises = mentions(use.value, "{second}") || mentions(use.value, "{tick}");
    if (use.action.limit && mentions(use.value, "{") && (rises || !use.has_new_keys()))
      return "But it is not known how fast " + describe_action(use.step, use.action) +
             " uses up its limit. Try it with a fixed amount.";
    for (const DataUse& other : uses)
      if (use.action.limit && !use.has_new_keys() && other.function == core::Function::add &&
          other.meets(use) && other.amount() > 0 && other.action.limit != use.action.limit &&
          (use.amount() == 0 || mentions(other.value, "{")))
        return "But it is not known how fast " + describe_action(other.step, other.action) +
               " uses up the limit of another step. Give it that limit too, and a fixed amount.";
  }
  return gap_in_slots(uses);
}

}  // namespace review
