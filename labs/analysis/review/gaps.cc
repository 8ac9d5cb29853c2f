#include "labs/analysis/review/gaps.h"

#include "labs/analysis/review/blind_spots/step_order.h"
#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "labs/analysis/review/growth/cleanups.h"
#include "labs/analysis/review/growth/filled_keys.h"
#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/growth/quotas.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/incidents/coincidences.h"
#include "labs/analysis/review/incidents/long_outage.h"
#include "labs/analysis/review/judges/budget.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/trials/jobs.h"
#include "labs/analysis/review/trials/knee.h"
#include "labs/analysis/review/trials/other_seeds.h"
#include "labs/analysis/review/trials/rare_failures.h"
#include "labs/analysis/review/trials/rare_harm.h"
#include "labs/analysis/review/trials/wear.h"
#include "labs/analysis/review/verdicts.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

bool includes_peak(Topic topic) {
  return topic == Topic::load || topic == Topic::latency || topic == Topic::rules;
}

std::string gap_in_time(const Period& period, const Assumptions& assumed) {
  if (period.length <= assumed.longest_run) return "";
  return "But no run has outlasted " + wording::group(period.group + "." + period.setting) +
         ". Shorten it, or raise the assumption `longest_run` above " +
         wording::time(period.length) + ".";
}

// Ever more requests will then pass it.
bool checks_rising_counter(const DataUses& uses, const DataUse& check) {
  return check.reads() && check.is_in_transaction() &&
         std::ranges::any_of(uses, [&](const DataUse& write) {
           return write.function == core::Function::add && write.amount() > 0 &&
                  write.step != check.step && write.meets(check);
         });
}

// The model with few keys (filled_keys.h) speeds up only the users' writes.
bool is_opened_by_timer(const DataUses& uses, const DataUse& check) {
  const bool needs_no_row = check.function == core::Function::create;
  return (needs_no_row || (check.reads() && check.is_in_transaction())) &&
         is_users(*check.origin) && std::ranges::any_of(uses, [&](const DataUse& write) {
           return !is_users(*write.origin) && write.meets(check) &&
                  (needs_no_row ? write.function == core::Function::del && write.store != nullptr &&
                                      write.store->preload > 0
                                : sets_value(write.function));
         });
}

// Being declined is no error, but then the run has not tried the work that comes after the check.
std::string gap_in_reach(const LoadResult& load) {
  constexpr double kHardly = 0.002, kFew = 0.3;
  const DataUses uses = trace_data(load.system, load.actions);
  for (const DataUse& use : uses)
    if (use.step.position > 0 && !load.failures.are_too_many() && use.reach < kHardly)
      return "But hardly any request gets as far as " + describe_action(use.step, use.action) +
             ". Give the store initial data or the users more keys, so that requests pass the "
             "check before it.";
  for (const DataUse& check : uses)
    if (const ActionCount count = load.actions.of(check.step);
        count.stopped > (1 - kFew) * count.reached && checks_rising_counter(uses, check))
      return "But few requests pass " + describe_action(check.step, check.action) +
             ", and more will as its counter rises. Give the store initial data that passes it.";
  for (const DataUse& check : uses)
    if (const ActionCount count = load.actions.of(check.step);
        count.stopped > 0.1 * count.reached && is_opened_by_timer(uses, check))
      return "But many requests stop at " + describe_action(check.step, check.action) +
             ", and more may pass once a timer has changed its keys. Give the store initial data "
             "that passes it.";
  return "";
}

// The groups of users share the load in proportion to their rates.
std::string gap_in_shares(const world::System& system) {
  if (std::ranges::count_if(system.groups, world::is_active) < 2) return "";
  for (const world::Group& users : system.groups)
    if (is_active(users) && offered_rate(users) == 0)
      return "But the share of the load that comes from " + wording::group(users.name) +
             " is not known. Give that group a `" + std::string(users.kind->descriptor.load.rate) +
             "`.";
  return "";
}

// Each key that is in use misses once in each TTL.
std::string gap_in_expiry(const Design& design, const LoadResult& load) {
  if (!load.has_untried_expiry) return "";
  std::map<std::string, double> keys, reads;  // By pattern. The reads are per second.
  bool is_by_request =
      false;  // A cache in front of a handler has an entry for each key of the users.
  const world::System system = system_under_load(design, load.point.rate);
  for (const DataUse& read : trace_data(system))
    if (read.reads() && (read.is_cached || !read.action.via.empty())) {
      keys[read.key] = variants_of(read.key, *read.origin);
      reads[read.key] += read.rate;
      is_by_request |= read.action.via.empty();
    }
  double misses = 0;
  for (const auto& [pattern, count] : keys) misses += count;
  for (const world::Group& users : load.system.groups)
    if (is_users(users) && (keys.empty() || is_by_request))
      misses = std::max(misses, variants_of("{key}", users));
  // Each endpoint is timed by itself, so the requests that read other keys are no help.
  double time_to_read_all = misses / load.point.rate;
  for (const auto& [pattern, rate] : reads)
    if (rate > 0) time_to_read_all = std::max(time_to_read_all, keys[pattern] / rate);
  for (const Period& ttl : cache_lifetimes(design.system))
    if (const double share = time_to_read_all / seconds(ttl.length);
        ttl.length > load.usage.length && share > (1 - design.requirements.latency->share) / 2)
      return "But a miss is slower than that, and up to " + wording::percent(std::min(share, 1.0)) +
             " of the requests miss once cached values expire. Raise " +
             wording::group(ttl.group + "." + ttl.setting) + ", or make a miss faster.";
  return "";
}

std::string gap_in_stampedes(const LoadResult& load) {
  if (!load.slow_expiry) return "";
  return "But each time " +
         wording::group(load.slow_expiry->group + "." + load.slow_expiry->setting) +
         " ends, many requests wait at once for what has expired, and those may be too many. "
         "Raise that time, or make a renewal faster.";
}

std::string gap_in_periodic_failures(const LoadResult& load) {
  double share = 0;
  for (const auto& [period, failed] : load.periodic_failures) share += failed;
  if (share < kMaxFailedShare) return "";
  return "But about " + wording::percent(share) +
         " of the requests fail in the long run, whenever a timer runs or something expires. Make "
         "that rarer, or give the system more headroom.";
}

// An endpoint that touches no store counts as a read, but may stand for a write somewhere else.
std::string gap_in_writes(const Design& design, const LoadResult& load) {
  const Requirements::Latency& required = *design.requirements.latency;
  if (required.of != Requirements::Latency::Of::writes) return "";
  const CallGraph graph = trace_calls(load.system, Traffic::with_timers);
  const DataUses uses = trace_data(load.system);
  for (const auto& [endpoint, requests] : load.outcome.endpoints) {
    const auto touches_store = [&, &name = endpoint](const DataUse& use) {
      return (use.reads() || use.writes()) && graph.visits[use.request].request == name;
    };
    if (!outcome::is_store_request(endpoint) && requests.ended() > 0 &&
        latency_ms(requests, required.share) > core::to_ms(required.limit) &&
        std::ranges::none_of(uses, touches_store))
      return "But the " + class_name(endpoint) +
             " are slower, and no step tells whether they write. Name the endpoints that you mean.";
  }
  return "";
}

// What is not run is not billed.
std::string gap_in_cost(const Design& design, const LoadResult& usual) {
  if (!usual.point.holds && !timers_of(usual.system).empty())
    return "But the run has ended before all timers were billed. Make it hold the load first.";
  if (!usual.unbilled.empty()) return gap_in_bill(usual.unbilled);
  const std::vector<Period> timers = awaited_timers(usual.system);
  std::string gap = timers.empty() ? "" : gap_in_time(timers.back(), design.assumptions);
  if (gap.empty()) gap = gap_in_reach(usual);
  if (gap.empty() && diagnose_growth(design, usual).empty()) gap = gap_in_growth(design, usual);
  return gap;
}

std::string gap_under_load(Examination& examination, Topic topic) {
  const Design& design = examination.design();
  const bool is_at_peak = includes_peak(topic);
  const LoadResult& load = is_at_peak ? examination.peak() : examination.usual();
  const double required = is_at_peak ? design.requirements.peak : design.requirements.load;
  if (required > design.assumptions.simulated_rate)
    return "Only " + wording::rate(load.point.rate) + " were run. At " + wording::rate(required) +
           ", " + wording::group(load.point.busiest) + " would be about " +
           wording::percent(load.point.utilization * required / load.point.rate) +
           " busy. Raise the assumption `simulated_rate`, or review one cell with its share of the "
           "load.";
  if (const double share = load.write_rate / load.point.rate;
      std::abs(share - design.requirements.write_share.value_or(share)) >
      std::clamp(std::min(share, 1 - share) / 10, 1e-6, 0.02))
    return "But the users send " + wording::percent(share) +
           " writes. Set the rate and the mix of each group of users, and leave the share out of "
           "the load.";
  if (std::string gap = gap_in_shares(design.system); !gap.empty()) return gap;
  if (topic == Topic::budget && !has_known_traffic(load))
    return "But failures and retries change the traffic. Make it hold the load first.";
  if (!diagnose_data(design).empty())
    return "But that was with disks of any size. Make the data fit first.";
  if (std::string gap = gap_in_long_jobs(load); !gap.empty()) return gap;
  if (topic == Topic::budget) return gap_in_cost(design, load);
  if (topic == Topic::latency && !(load.point.holds && examination.usual().point.holds))
    return "But that may not last, since it does not hold the load. Fix that first.";
  if (topic == Topic::load && load.queue.direction == QueueTrend::Direction::wandering)
    return "But a queue has not settled, so it may be at its limit. Give it more headroom.";
  if (topic == Topic::load && !load.failures.is_certain &&
      (load.failures.requests.failed > 4 || load.failures.are_too_many()))
    return "But " + load.failures.clause() +
           ", which is too close to 1 % to tell. Open the run to see why.";
  if (std::string gap = gap_in_time(horizon_of(load.system), design.assumptions); !gap.empty())
    return gap;
  if (const Period quota = quota_period(load.system); !time_for_quotas(load.system, required))
    return "But no run has kept up the load for all of " +
           wording::group(quota.group + "." + quota.setting) +
           ". Try a shorter period, and lower its limit in proportion.";
  for (const Period& timer : timers_of(load.system))
    if ((topic == Topic::load || topic == Topic::survival) &&
        std::ranges::count(load.jobs, timer) == 0)
      return "But " + wording::group(timer.group + "." + timer.setting) +
             " has never reached its last step. Open the run to see why.";
  if (topic == Topic::load && !load.slow_jobs.empty()) return gap_in_slow_jobs(load);
  if (const std::string step = failing_action(load.system, load.actions, 0.05);
      !step.empty() && topic <= Topic::availability)
    return "But " + step +
           " often needs its fallback, even without a fault. Remove the `or` to see why.";
  // One stall is enough to break a rule about lag.
  const bool limits_lag = topic == Topic::rules &&
                          std::ranges::count(design.requirements.rules, world::Rule::Type::max_lag,
                                             &world::Rule::type) > 0;
  const double negligible =
      limits_lag ? 0 : (topic == Topic::load ? kMaxFailedShare : tolerated_share(design)) / 2;
  if (const std::string time =
          time_with_unseen_tail(load.system, required * widest_fan_out(load.outcome), negligible);
      !time.empty())
    return "But the longest draws of " + wording::group(time) +
           " are too rare for these runs, and long enough to matter. Make them more common and "
           "shorter.";
  if (const auto spot = read_beyond_history(design.system))
    return "But " + spot->clause + ". " + spot->advice;
  if (std::string gap = gap_in_sessions(design, load.outcome); !gap.empty()) return gap;
  if (std::string gap = gap_in_reach(load); !gap.empty()) return gap;
  if (std::string gap = gap_in_growth(design, examination.usual()); !gap.empty()) return gap;
  if (topic == Topic::load) return gap_in_periodic_failures(examination.usual());
  if (topic == Topic::latency) {
    std::string gap = gap_in_writes(design, load);
    if (gap.empty()) gap = gap_in_expiry(design, examination.usual());
    return gap.empty() ? gap_in_stampedes(load.slow_expiry ? load : examination.usual()) : gap;
  }
  if (!is_at_peak &&
      examination.baseline().warm->rarest_rate() * seconds(examination.baseline().quiet) < 5)
    return "But some requests are too rare to meet a fault, and too costly to send more often. "
           "Review them by themselves.";
  return "";
}

double requests_through(const world::Group& group, const LoadResult& load) {
  std::uint64_t calls = 0;
  for (const outcome::Connection& connection : load.outcome.connections)
    if (connection.callee == group.name) calls += connection.calls;
  return static_cast<double>(calls > 0 ? std::min(calls, load.outcome.all.ended())
                                       : load.outcome.all.ended());
}

// The estimate has a shorter sample of the failures that need no fault.
std::string gap_in_calm_failures(Examination& examination, const LoadResult& soak) {
  const AvailabilityResult& found = examination.availability();
  const double spare = found.figures.estimate - *examination.design().requirements.availability;
  double fewest = kCountless;  // Requests of any one class.
  for (const auto& [name, requests] : request_classes(found.calm.outcome))
    fewest = std::clamp(static_cast<double>(requests.ended()), 1.0, fewest);
  for (const OwnSetting& own : own_settings(soak.system, core::LateEffect::chance))
    if (const double chance = number_of(*own.group, own.name);
        chance * std::min(1.0, requests_through(*own.group, found.calm) / fewest) > spare &&
        chance * requests_through(*own.group, found.calm) < 3)
      return "But " + wording::group(own.full_name()) +
             " is too rare to show in these runs, and common enough to matter. Raise it to see "
             "whether retries hide it.";
  const double unseen =
      soak.failures.requests.failed_share() - found.calm.failures.requests.failed_share();
  if (soak.failures.requests.failed < 3 || unseen <= spare) return "";
  return "But in a longer run without faults, " + soak.failures.clause() +
         wording::because(soak.failures.requests.reason) + " Fix that first.";
}

// The estimate takes the users to be served until the repair, if they are in the first minute.
std::string gap_in_outage_quotas(Examination& examination) {
  const Design& design = examination.design();
  double spare =
      (examination.availability().figures.low - *design.requirements.availability) * kSecondsInYear;
  for (const FaultType type :
       {FaultType::node_dies, FaultType::zone_lost, FaultType::region_lost}) {
    const double per_year = failures_per_year(design.assumptions, type);
    if (per_year == 0) continue;
    std::set<std::string> counted;  // By title.
    for (const auto& [fault, impact, loss] : examination.trials(type)) {
      const auto full = find_full_quota(examination.baseline(), fault, impact);
      if (!full || !counted.insert(fault.title).second) continue;
      spare -= per_year * static_cast<double>(std::max<std::size_t>(fault.alike.size(), 1)) *
               (seconds(design.assumptions.repair_time) - full->seconds);
      if (spare < 0) return "But " + describe_full_quota(fault, *full);
    }
  }
  return "";
}

// The peak and the faults have met a young system. They are taken to add the same share of work to a worn one.
Doubt gap_in_wear(Examination& examination, Topic topic, const LoadPoint& worn) {
  const auto busy_in = [&](const outcome::Outcome& outcome) {
    return std::max(1e-6, busiest_in(outcome, worn.busiest).utilization);
  };
  const Requirements& required = examination.design().requirements;
  double factor = 1;
  for (const auto& [type, trials] : examination.known_trials())
    for (const Trial& trial : trials)
      if (!includes_peak(topic) && !trial.impact.is_lasting())
        factor = std::max(
            factor, busy_in(trial.impact.outcome) / busy_in(examination.baseline().calm.outcome));
  if (includes_peak(topic) || (topic == Topic::survival && required.must_survive_at_peak()))
    factor *= required.peak / required.load;
  if (factor == 1 || factor * worn.utilization < 0.7) return {};
  return {"But once rare writes or timers have changed the data, " + wording::group(worn.busiest) +
              " is " + wording::percent(worn.utilization) +
              " busy without any peak or fault. Make those writes more frequent, so that every run "
              "meets them.",
          worn.load_run};
}

Doubt gap_in_timeouts(Examination& examination, Topic topic, const Soak& soak) {
  const Design& design = examination.design();
  if (&soak != &examination.soaks().front() ||
      (topic != Topic::load && topic != Topic::availability))
    return {};
  return gap_in_slow_requests(
      design, examination.usual(), soak.load.usage.length,
      topic == Topic::load ? kMaxFailedShare : 1 - *design.requirements.availability);
}

Doubt gap_in_soaks(Examination& examination, Topic topic) {
  for (const Soak& soak : examination.soaks()) {
    const Evidence& run = soak.load.point.load_run;
    if (!soak.load.point.holds)
      return {"But that does not last. Make it hold the load first.", run};
    for (const world::Rule& rule : examination.design().requirements.rules)
      if (const auto lag = soak.rare_lags.find(rule.subscriber);
          topic == Topic::rules && lag != soak.rare_lags.end() && lag->second > rule.lag)
        return {"But the lag of " + wording::group(rule.subscriber) +
                    " varies so much that it may reach " + wording::time(lag->second) +
                    " in a longer run. Give it more headroom, or allow a longer lag.",
                run};
    if (soak.doubts.contains(topic)) return soak.doubts.at(topic);
    if (topic == Topic::budget) return {gap_in_later_costs(examination, soak), run};
    if (!soak.doubt.empty())
      return {soak.doubt.sentence, soak.doubt.run.empty() ? run : soak.doubt.run};
    if (Doubt doubt = gap_in_timeouts(examination, topic, soak); !doubt.empty()) return doubt;
    if (soak.worn)
      if (Doubt doubt = gap_in_wear(examination, topic, *soak.worn); !doubt.empty()) return doubt;
    if (const LoadPoint& peak = examination.soaks().back().load.point;
        topic == Topic::availability && !peak.holds)
      return {"But it does not hold a longer run of the peak. Make it hold the load first.",
              peak.load_run};
    if (topic == Topic::availability) return {gap_in_calm_failures(examination, soak.load), run};
    if (!includes_peak(topic)) break;
  }
  return {};
}

// A kind that speaks a broker's own protocol has no subscription that could be counted.
std::string gap_in_subscribers(const world::System& system) {
  for (const world::Group& group : system.groups)
    for (const std::string& name : group.to)
      if (const world::Group& broker = *system.find(name);
          broker.contract.offer.is_topic() && !group.kind->calls_interfaces() && !is_users(group) &&
          !holds_data(group) && broker.kind->descriptor.companion.kind != group.kind->name)
        return "But the messages of " + wording::group(group.name) +
               " are not followed. Use a service with a handler in its place.";
  return "";
}

// A search is over long before a disk or a quota is full, or a backlog is long.
Doubt gap_in_later_writes(Examination& examination) {
  const auto comes_later = [](const DataUse& use) {
    return use.writes() && use.timing != DataUse::Timing::awaited;
  };
  const LoadResult& usual = examination.usual();
  if (std::ranges::none_of(trace_data(usual.system), comes_later)) return {};
  if (std::string gap = gap_in_writes_of_jobs(usual); !gap.empty()) return {gap};
  if (usual.settled)
    if (Doubt stall = gap_in_rare_failures(*usual.settled, examination.design(), usual.lags);
        !stall.empty())
      return stall;
  const auto delivers = [](const LoadResult& load) {
    return load.point.behind.empty() && load.refusing_broker.empty();
  };
  if (const auto grown = with_grown_values(examination.design(), usual))
    if (const LoadResult later =
            measure_briefly(examination.runner(), *grown->design, usual.point.rate);
        !delivers(later))
      return {grown->gap, later.point.run};
  for (const Examination::Variant& variant : examination.worst_cases())
    if (variant.examination != nullptr && !delivers(variant.examination->usual()))
      return {variant.gap, variant.examination->usual().point.run};
  const auto goes_on = [&](const Soak& soak) { return delivers(soak.load); };
  if (delivers(usual) && delivers(examination.peak()) &&
      std::ranges::all_of(examination.soaks(), goes_on) &&
      diagnose_growth(examination.design(), usual).empty())
    return {};
  return {
      "But a subscriber or a timer may not get to make its writes. Make it hold the load first."};
}

// A search makes each value unique, so that a read tells which write it has seen.
std::string gap_in_repeated_values(const world::System& system) {
  for (const OwnSetting& own : own_settings(system)) {
    if (!controls_of(*own.group).traceable.starts_with(own.name + "=")) continue;
    for (const DataUse& use : trace_data(system))
      if (use.origin == own.group &&
          mentions(use.key + use.action.when + use.action.unless, "{value}"))
        return "But no value came twice in those runs, and " +
               describe_action(use.step, use.action) +
               " depends on that. Use `{id}` there, or remove " + wording::group(own.full_name()) +
               ".";
  }
  return "";
}

Doubt gap_in_seeds(Examination& examination, Topic topic) {
  const Requirements& required = examination.design().requirements;
  const bool is_at_peak =
      includes_peak(topic) || (topic == Topic::survival && required.must_survive_at_peak());
  for (const OtherSeed& other :
       examination.other_seeds(is_at_peak ? examination.peak() : examination.usual()))
    if (other.overturned.contains(topic))
      return {"But " + other.difference +
                  ", and then this is no longer met. Set the assumption `seed` to " +
                  std::to_string(other.seed) + " to see why.",
              other.run};
  return {};
}

// Empty if each of those variants of the design meets the requirement too.
Doubt gap_in_variants(const std::vector<Examination::Variant>& variants, Topic topic) {
  for (const auto& [variant, gap, is_only_for_misses, only_topic] : variants) {
    if (only_topic.value_or(topic) != topic) continue;
    if (variant == nullptr) return {gap};
    const Verdict verdict = judge(*variant, topic).verdict;
    if (verdict.status == Status::not_measured && !is_only_for_misses)
      return {gap + " That trial leaves it open: \"" + verdict.sentence + "\"", verdict.run};
    if (verdict.status == Status::missed)
      return {gap + " The failed trial reports: \"" + verdict.sentence + "\"", verdict.run};
  }
  return {};
}

// For consistency, and for rules about stored values.
Doubt gap_in_search(Examination& examination, Topic topic) {
  const Design& design = examination.design();
  const Requirements& required = design.requirements;
  Doubt gap{gap_in_repeated_values(design.system)};
  if (gap.empty() && (topic == Topic::consistency ||
                      std::ranges::any_of(required.rules, &world::Rule::needs_final_values)))
    gap = gap_in_later_writes(examination);
  if (!gap.empty()) return gap;
  // Copies may agree only once something has expired or recurred.
  if (topic == Topic::consistency && required.consistency == Consistency::eventual)
    return {gap_in_time(horizon_of(examination.usual().system), design.assumptions)};
  const std::vector<Period> timers = awaited_timers(design.system);
  return {timers.empty() ? "" : gap_in_time(timers.back(), design.assumptions)};
}

// For rules that one late or lost message would break, without any fault.
Doubt gap_in_single_messages(Examination& examination) {
  const Design& design = examination.design();
  const LoadResult& usual = examination.usual();
  if (!usual.settled) return {};
  Doubt gap{gap_in_quotas_of_messages(design, usual)};
  if (gap.empty()) gap = gap_in_coincidences(examination.runner(), design, usual, kWeek);
  if (gap.empty() && design.requirements.peak > design.requirements.load &&
      examination.peak().settled)
    gap = gap_in_coincidences(examination.runner(), design, examination.peak(),
                              design.requirements.peak_seconds);
  return gap;
}

// Handlers can hold up requests in ways that few runs meet.
std::string gap_in_handlers(const Design& design, core::Duration patience) {
  for (const auto& spot :
       {abandoned_claim(design.system, patience), stored_fallback(design.system)})
    if (spot) return "But " + spot->clause + ". " + spot->advice;
  return "";
}

// For the requirements that are judged under the real load, before any longer run.
std::string gap_in_first_runs(Examination& examination, Topic topic) {
  const Design& design = examination.design();
  if (topic == Topic::survival && design.requirements.must_survive_at_peak() &&
      (!examination.peak().point.holds ||
       design.requirements.peak > design.assumptions.simulated_rate))
    return "But no fault was tried at the peak. Meet the load first, or add \", at the usual "
           "load\".";
  std::string gap = gap_under_load(examination, topic);
  if (gap.empty() && topic == Topic::survival) gap = gap_in_subscribers(design.system);
  if (gap.empty() && topic == Topic::survival)
    gap = gap_in_missed_resets(design, examination.usual());
  if (gap.empty() && topic == Topic::survival && !design.requirements.survival->may_lose_writes)
    gap = gap_in_quotas_of_messages(design, examination.usual());
  if (gap.empty() && topic == Topic::load)
    gap = gap_in_quota_chances(design, examination.usual(), kMaxFailedShare, includes_peak(topic));
  if (gap.empty() && topic == Topic::survival)
    gap = gap_in_handlers(design, design.requirements.survival->within);
  if (gap.empty() && topic == Topic::availability)
    gap = gap_in_handlers(design, design.assumptions.repair_time);
  if (gap.empty() && topic != Topic::budget)
    if (const auto spot = possible_deadlock(design.system))
      gap = "But " + spot->clause + ". " + spot->advice;
  if (gap.empty() && topic == Topic::availability) gap = gap_in_outage_quotas(examination);
  if (gap.empty() && topic == Topic::availability) gap = gap_in_cleanups(design);
  if (gap.empty() && topic == Topic::availability)
    gap = gap_in_quota_chances(
        design, examination.usual(),
        examination.availability().figures.estimate - *design.requirements.availability,
        includes_peak(topic));
  if (gap.empty() && topic == Topic::latency)
    gap = gap_in_quota_chances(design, examination.usual(), 1 - design.requirements.latency->share,
                               includes_peak(topic));
  return gap;
}

}  // namespace

Doubt gap_in_trials(Examination& examination, Topic topic) {
  const Design& design = examination.design();
  for (const BadRequirement& bad : design.unread)
    if (Topic own{}; !core::parse(bad.key, own) || own == Topic::load)
      return {"But that leaves out `" + bad.key + "`, which could not be read. Correct it first."};
  if (!can_trace_all_data(design.system))
    return {
        "But requests can take too many paths to follow their data. Review fewer endpoints at a "
        "time."};
  if (const auto spot = untraced_handler(examination.usual().system, examination.usual().actions))
    return {"But " + spot->clause + ". " + spot->advice};
  if (topic == Topic::consistency || topic == Topic::rules)
    if (const auto spot = unusual_key(design.system, design.requirements.rules))
      return {"But " + spot->clause + ". " + spot->advice};
  // The run that shows such a bug may be one in thousands.
  for (const OwnSetting& own : own_settings(design.system))
    if (bool is_on = false; own.declared->flaw && core::parse(own.value, is_on) && is_on &&
                            topic != Topic::load && topic != Topic::latency &&
                            topic != Topic::budget)
      return {"But " + wording::group(own.full_name()) +
              " is a known bug. Switch it off, or search for it with `fuzz`."};
  Doubt gap{topic == Topic::budget ? "" : gap_in_number_ranges(design, examination.usual())};
  if (gap.empty() && (topic == Topic::consistency || topic == Topic::rules))
    gap = gap_in_search(examination, topic);
  const bool limits_lag = std::ranges::count(design.requirements.rules, world::Rule::Type::max_lag,
                                             &world::Rule::type) > 0;
  const bool needs_every_message =
      limits_lag ||
      std::ranges::any_of(design.requirements.rules, &world::Rule::needs_final_values);
  const bool loses_nothing = topic == Topic::survival
                                 ? !design.requirements.survival->may_lose_writes
                                 : topic == Topic::rules && needs_every_message;
  if (gap.empty() && loses_nothing && examination.usual().settled)
    gap = gap_in_dead_letter_odds(examination.usual(), design);
  if (gap.empty() && topic == Topic::rules && needs_every_message && !limits_lag)
    gap = gap_in_single_messages(examination);
  if (topic == Topic::consistency || (topic == Topic::rules && !limits_lag)) return gap;
  if (gap.empty()) gap = {gap_in_first_runs(examination, topic)};
  if (gap.empty()) gap = gap_in_variants(examination.worst_cases(), topic);
  if (gap.empty()) gap = gap_in_soaks(examination, topic);
  if (gap.empty() && topic == Topic::latency)
    gap = gap_in_hidden_knee(examination.runner(), design, examination.peak());
  if (gap.empty()) gap = gap_in_seeds(examination, topic);
  if (gap.empty() && topic <= Topic::availability)
    gap = gap_in_penalized_draws(examination.runner(), design,
                                 topic == Topic::load ? kMaxFailedShare : tolerated_share(design));
  if (gap.empty() && topic == Topic::rules) gap = gap_in_slow_draws(examination.runner(), design);
  if (gap.empty() && topic == Topic::rules && examination.usual().settled)
    gap = gap_in_cold_jobs(examination.usual(), design);
  if (gap.empty() && topic == Topic::rules) gap = gap_in_single_messages(examination);
  return gap;
}

}  // namespace review
