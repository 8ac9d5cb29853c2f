#include "labs/analysis/review/verdicts.h"

#include <cmath>
#include <utility>

#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/blind_spots/isolation.h"
#include "labs/analysis/review/blind_spots/quorums.h"
#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/blind_spots/text_in_numbers.h"
#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "labs/analysis/review/gaps.h"
#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/incidents/dropped_messages.h"
#include "labs/analysis/review/judges/budget.h"
#include "labs/analysis/review/judges/freshness.h"
#include "labs/analysis/review/judges/latency.h"
#include "labs/analysis/review/judges/survival.h"
#include "labs/analysis/review/premises.h"
#include "labs/analysis/review/proofs/kept_writes.h"
#include "labs/analysis/review/proofs/rule_proof.h"
#include "labs/analysis/review/proofs/views.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/consistency.h"
#include "labs/analysis/review/trials/effects.h"
#include "labs/analysis/review/trials/interruptions.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

Judgment judge_load(Examination& examination) {
  const LoadResult& load = examination.peak().point.holds && !examination.usual().point.holds
                               ? examination.usual()
                               : examination.peak();
  const LoadPoint& point = load.point;
  if (Causes causes = diagnose_data(examination.design()); !causes.empty()) {
    if (!point.holds) causes.push_back(overload_at(examination, load));
    return missed_for(causes, "the data does not fit", 2 + causes.front().growth);
  }
  if (!point.holds) {
    const Cause cause = overload_at(examination, load);
    const std::string figure =
        point.served < 0.9 * point.rate && !point.waits_grow
            ? wording::rate(point.served) + " of " + wording::rate(point.rate) + " served"
            : core::text(cause.weakness.type);
    return missed_for({cause}, figure, 1 + load.failures.requests.failed_share());
  }
  if (Causes full = diagnose_growth(examination.design(), examination.usual()); !full.empty()) {
    full.front().weakness.run = point.load_run;
    const std::string heading(full.front().heading);
    return missed_for(full, heading.empty() ? "the data outgrows it" : heading, 1);
  }
  for (const Soak& soak : examination.soaks())
    if (!soak.load.point.holds)
      return missed_for({diagnose_overload(soak.load)}, "fails in a long run", 1);
  return {.verdict =
              verdict_of(Status::met, "holds " + wording::rate(point.rate),
                         "Holds " + wording::rate(point.rate) + ", with " +
                             wording::fullest_of(examination.settled(load).point) + "." +
                             (load.pool.held_share > 0.1 ? " " + load.pool.clause() + "." : "") +
                             premises_of_load(examination),
                         point.load_run)};
}

Cause diagnose_calm_errors(const LoadResult& calm) {
  if (calm.periodic_failures.empty()) return diagnose_overload(calm);
  return {.weakness = {Weakness::Type::errors, "",
                       "Some requests fail every " +
                           wording::time(calm.periodic_failures.begin()->first) +
                           ", when a timer runs or something expires.",
                       calm.point.load_run}};
}

Doubt doubt_about_availability(const Examination& examination, const std::string& unended_outage) {
  for (const auto& [type, trials] : examination.known_trials())
    for (const Trial& trial : trials)
      if (unended_outage.empty() && !trial.impact.later_risk.empty())
        return {describe_later_risk(trial), trial.impact.later_risk.run};
  if (unended_outage.empty())
    return {"That is too close to tell. Remove the largest cause of downtime."};
  return {unended_outage +
          ", and requests go on failing even after the repair. Make it recover by itself."};
}

// The table of faults has a run of its own for each fault. A drawn incident is quoted only if it tells
// another story, and then its title says so.
Trial trial_to_quote(Examination& examination, Trial drawn) {
  if (drawn.fault.type == FaultType::two_nodes_die) return drawn;
  const auto outage = [](const Trial& trial) {
    return trial.impact.outage().value_or(core::Duration::max());
  };
  for (const Trial& listed : examination.trials(drawn.fault.type))
    if (listed.fault.title == drawn.fault.title && outage(listed) >= outage(drawn) / 5 * 4)
      return listed;
  drawn.fault.title += " or is cut off at a bad moment";
  return drawn;
}

Cause diagnose_downtime(Examination& examination, const Trial& worst) {
  if (!worst.fault.victims.empty())
    return diagnose_outage(examination.baseline(), trial_to_quote(examination, worst));
  if (worst.fault.title != kPeakFailures)
    return diagnose_calm_errors(examination.availability().calm);
  if (!examination.peak().point.holds) return overload_at(examination, examination.peak());
  Examination* const busy = examination.endless_peak();
  if (busy == nullptr || busy->availability().worst.empty())
    return diagnose_calm_errors(examination.peak());
  const auto& [fault, impact] = busy->availability().worst.front();
  Cause cause = diagnose_downtime(*busy, {fault, impact});
  cause.weakness.sentence += " That happens at the peak.";
  return cause;
}

// Every system that grows needs more room some day. Four weeks are too short to count on that.
void add_shortage(const Shortage& shortage, Verdict& verdict) {
  if (shortage.clause.empty()) return;
  const std::string when =
      shortage.clause + " within " + std::to_string(std::lround(shortage.seconds / kDay)) + " days";
  if (shortage.seconds > 4 * kWeek) verdict.sentence += " If nothing is changed, " + when + ".";
  else add_doubt(verdict, {"But " + when + ". Leave room for four weeks."});
}

Judgment judge_availability(Examination& examination) {
  if (!examination.usual().point.holds) return judge_without_baseline(examination);
  const double required = *examination.design().requirements.availability;
  const auto& [figures, worst, calm, unended_outage] = examination.availability();
  double calm_requests = static_cast<double>(calm.outcome.all.ended());
  for (const auto& [name, requests] : calm.outcome.endpoints)
    calm_requests =
        std::clamp(static_cast<double>(requests.ended()), 1.0, std::max(1.0, calm_requests));
  std::size_t runs = 0;
  for (const Availability::Cause& cause : figures.causes) runs += cause.runs;
  const Status status = figures.low >= required ? Status::met
                        : figures.estimate < std::min(required, kMaxAvailability)
                            ? Status::missed
                            : Status::not_measured;
  const std::string sentence = wording::nines(figures.estimate) + " of the " + figures.requests +
                               " are served in the long run" +
                               (wording::nines(figures.low) != wording::nines(figures.estimate)
                                    ? ", and at worst " + wording::nines(figures.low)
                                    : "") +
                               ". That comes from " + strings::format_integer(runs, "run") +
                               " with faults.";
  Judgment result{.verdict = verdict_of(
                      status, wording::nines(figures.estimate), sentence,
                      worst.empty() ? examination.usual().point.run : worst.front().second.run)};
  if (status == Status::not_measured && required > kMaxAvailability) {
    result.verdict.sentence += " A simulation cannot vouch for more. Ask for at most 99.999 %.";
    return result;
  }
  if (status == Status::met && calm_requests * (1 - required) < 2)
    result.verdict.sentence +=
        " That leaves out errors without any fault, if they are rarer than one in " +
        strings::format_integer(static_cast<std::uint64_t>(std::ceil(calm_requests / 300) * 100)) +
        ".";
  if (status == Status::met && &examination.peak() != &examination.usual() &&
      examination.endless_peak() == nullptr)
    result.verdict.sentence += " Those faults strike at the usual load.";
  if (status == Status::met) {
    add_shortage(first_shortage(examination.design(), examination.usual()), result.verdict);
    return result;
  }
  result.shortfall = 1 - figures.estimate;
  // The fewest causes without which there would be room to spare.
  double excess = (result.shortfall - 0.8 * (1 - required)) * kSecondsInYear;
  for (std::size_t i = 0; i < worst.size() && (i == 0 || excess > 0); ++i) {
    const auto& [fault, impact] = worst[i];
    result.causes.push_back(diagnose_downtime(examination, {fault, impact}));
    excess -= figures.causes[i].downtime_seconds;
  }
  if (status == Status::missed)
    result.verdict.sentence += " " + result.causes.front().weakness.sentence;
  else add_doubt(result.verdict, doubt_about_availability(examination, unended_outage));
  if (!worst.empty() && worst.front().first.title == kPeakFailures)
    result.verdict.sentence += premise_of_peak_length(examination.design().requirements);
  return result;
}

// Over copies that may lag, an anomaly can take three faults in the right order.
bool needs_long_search(const Design& design) {
  return design.requirements.consistency != Consistency::eventual &&
         std::ranges::any_of(design.system.groups, [](const world::Group& group) {
           return holds_data(group) &&
                  !group.kind->descriptor.properties.contains(core::Property::linearizable);
         });
}

std::string scope_of_consistency(const Design& design, std::size_t runs) {
  std::string scope = ".";
  if (runs >= kRunsPerSkewedRun)
    scope = " and clocks within " + wording::time(design.assumptions.clock_error) + ".";
  if (const std::vector<Period> ttls = cache_lifetimes(design.system);
      design.requirements.consistency == Consistency::eventual && !ttls.empty())
    scope += " A value in " + wording::group(ttls.back().group) + " may be stale for " +
             wording::time(ttls.back().length) + ".";
  return scope + premise_of_scans(design.system);
}

// Users who contend soon overwrite a lost write, and so a search may miss what a plain read back shows.
std::optional<Judgment> judge_lost_writes(Examination& examination) {
  const Design& design = examination.design();
  const auto risk = loss_before_read(design.system, *design.requirements.consistency);
  if (!risk || design.requirements.consistency < Consistency::read_your_writes ||
      !examination.usual().point.holds)
    return std::nullopt;
  const auto loss = find_lost_write(examination.runner(), examination.baseline(), risk->group);
  if (!loss) return std::nullopt;
  Judgment missed = missed_for({*loss}, "lost writes", 1);
  missed.verdict.sentence += " Their writers then read older values. " + risk->advice;
  return missed;
}

Judgment judge_consistency(Examination& examination) {
  const Design& design = examination.design();
  // To its user, a request is one operation, which takes effect at one moment.
  for (const core::Weakness hazard : hazards_of(design.system))
    if (design.requirements.consistency >= Consistency::linearizable &&
        hazard != core::Weakness::dual_write && !examination.wrong_effects(hazard).empty())
      return missed_for(examination.wrong_effects(hazard), core::text(hazard), 1);
  const std::size_t runs = design.assumptions.search_runs * (needs_long_search(design) ? 2 : 1);
  Finding search =
      search_consistency(examination.runner(), design, runs, examination.is_thorough());
  for (const auto find : {loss_before_read, late_attempt})
    if (const auto spot = find(design.system, *design.requirements.consistency);
        spot && search.is_broken)
      search.sentence += " Note that " + spot->clause + ". " + spot->advice;
  if (search.is_broken)
    return missed_for({diagnose_staleness(design.system, search)},
                      design.requirements.consistency == Consistency::serializable
                          ? "not serializable"
                          : "stale reads",
                      1);
  std::vector<BlindSpot> doubts = doubts_about_consistency(design);
  for (const auto find : {one_sided_branch, closed_check})
    if (const auto spot = find(design.system, search.actions)) doubts.push_back(*spot);
  if (!doubts.empty() && doubts[0].is_certain)
    return missed_for(doubts[0], Weakness::Type::stale_reads, search.run);
  for (const BlindSpot& doubt : doubts)
    if (doubt.hazard && !examination.wrong_effects(*doubt.hazard).empty()) {
      Judgment missed =
          missed_for(examination.wrong_effects(*doubt.hazard), core::text(*doubt.hazard), 1);
      missed.verdict.sentence = doubt.clause + ". " + missed.verdict.sentence;
      return missed;
    }
  if (const auto missed = judge_lost_writes(examination)) return *missed;
  if (Finding wrong = search_wrong_answers(examination.runner(), design); wrong.is_broken) {
    if (!doubts.empty())
      wrong.sentence += " Note that " + doubts[0].clause + ". " + doubts[0].advice;
    return missed_for({diagnose_staleness(design.system, wrong)}, "stale reads", 1);
  }
  const std::string found = "No anomaly in " + strings::format_integer(search.reads, "read") +
                            ", in " + strings::format_integer(search.runs, "run") +
                            " with random faults";
  if (!doubts.empty())
    search.sentence = found + ", but " + doubts[0].clause + ". " + doubts[0].advice;
  else if (search.is_doubtful || 2 * search.runs <= runs)
    search.sentence =
        "It could not be checked: " + search.sentence + ". " +
        (search.is_doubtful ? "Read it from a linearizable store."
                            : "Review fewer endpoints at a time, or write a business rule.");
  else if (search.reads > 0)
    return {.verdict = verdict_of(Status::met, "no anomaly",
                                  found + scope_of_consistency(design, runs), search.run)};
  else if (!reads_written_store(design.system))
    return {.verdict = verdict_of(Status::met, "no anomaly",
                                  "Nothing reads a store that is written, so no read can be stale.",
                                  search.run)};
  else
    search.sentence =
        "No `get` or `scan` has found what another request has written. Let both use the same "
        "keys, such as `{key}`.";
  Judgment result = missed_for({diagnose_staleness(design.system, search)}, "", 1);
  result.verdict.status = Status::not_measured;
  return result;
}

// A run shows that it can happen. The step at which the proof stops shows why, and what to change.
Judgment judge_broken_rule(const Design& design, const world::Rule& rule, Weakness weakness) {
  if (const std::optional<BlindSpot> spot = gap_in_proof({&design.system}, rule))
    weakness.sentence += " " + strings::capitalize(spot->clause) + ". " + spot->advice;
  return missed_for({{.weakness = std::move(weakness)}}, "broken", 1);
}

const Weakness* break_in_soaks(const std::vector<Soak>& soaks, const world::Rule& rule) {
  for (const Soak& soak : soaks)
    if (const auto broken = soak.broken_rules.find(rule.text()); broken != soak.broken_rules.end())
      return &broken->second;
  return nullptr;
}

Judgment judge_rule(Examination& examination, const world::Rule& rule) {
  const Design& design = examination.design();
  // If it breaks without any fault, a run with faults would make that seem rare.
  if (const auto& soaks = examination.known_soaks(); soaks && break_in_soaks(*soaks, rule))
    return judge_broken_rule(design, rule, *break_in_soaks(*soaks, rule));
  const Finding found =
      search_broken_rule(examination.runner(), design, rule, examination.is_thorough());
  if (found.is_broken)
    return judge_broken_rule(design, rule,
                             {Weakness::Type::broken_rule, found.store, found.sentence, found.run});
  if (const Weakness* const broken = break_in_soaks(examination.soaks(), rule))
    return judge_broken_rule(design, rule, *broken);
  const std::string keys = wording::group(rule.prefix + "*");
  const bool is_exercised = 2 * found.runs > design.assumptions.search_runs;
  std::optional<BlindSpot> spot = one_sided_branch(design.system, found.actions);
  const Design released = in_running_versions(design);  // It differs only during a release.
  if (!spot) spot = untried_timeout(design.system);
  if (!spot) spot = gap_in_proof({&design.system, &released.system}, rule);
  if (!spot) spot = closed_check(design.system, found.actions);
  if (is_exercised && spot)
    return {.verdict = verdict_of(Status::not_measured, "",
                                  "No run breaks the rule for " + keys + ", but " + spot->clause +
                                      ". " + spot->advice,
                                  found.run)};
  if (is_exercised)
    return {.verdict =
                verdict_of(Status::met, "no violation",
                           "The rule \"" + rule.text() + "\" holds in " +
                               strings::format_integer(found.runs, "run") + " with random faults." +
                               found.sentence + premise_of_bound(design.system, rule),
                           found.run)};
  const std::string gap =
      !rule.needs_final_values()
          ? "Not all values of " + keys + " came near " + std::to_string(rule.amount) +
                ". Check the keys, or use a bound that ten thousand requests can reach, in the "
                "handler too."
          : "No numbers could be read from " + keys +
                ". Name keys that an endpoint changes, in a store without cells that its service "
                "calls directly. No timer may keep changing them every few seconds.";
  const std::string doubt = spot ? " Also, " + spot->clause + ". " + spot->advice : "";
  return {.verdict = verdict_of(Status::not_measured, "", gap + doubt, found.run)};
}

Judgment judge_rules(Examination& examination) {
  const Requirements& required = examination.design().requirements;
  std::vector<Judgment> each;
  for (const world::Rule& rule : required.rules)
    each.push_back(rule.type == world::Rule::Type::max_lag
                       ? judge_lag(examination, rule.subscriber, rule.lag)
                       : judge_rule(examination, rule));
  std::ranges::stable_sort(each, {}, [](const Judgment& one) {
    return std::pair(one.verdict.status != Status::missed, one.verdict.status == Status::met);
  });
  for (std::size_t i = 1; i < each.size(); ++i)
    if (each[0].verdict.status == Status::met || each[i].verdict.status != Status::met)
      each[0].verdict.sentence += " " + each[i].verdict.sentence;
  if (each.front().verdict.status != Status::met && each.back().verdict.status == Status::met)
    each[0].verdict.sentence += " No run breaks any other rule.";
  return each[0];
}

// "Without errors" lets users wait, so a time beside it is a requirement of its own.
Judgment judge_errors_and_waits(Examination& examination, const Judgment& before) {
  const Judgment first = judge_survival(examination, before.disasters_survived);
  Design timed = examination.written_design();
  Requirements::Survival& required = *timed.requirements.survival;
  if (first.verdict.status == Status::missed || required.longest_wait == core::Duration{})
    return first;
  required.within = std::exchange(required.longest_wait, {});
  Examination waits(examination.runner(), timed);
  const Judgment second = judge_survival(waits, 0);
  return second.verdict.status == Status::met ? first : second;
}

Judgment judge_runs(Examination& examination, Topic topic, const Judgment& before) {
  switch (topic) {
    case Topic::load:
      return judge_load(examination);
    case Topic::latency:
      return judge_latencies(examination);
    case Topic::availability:
      return judge_availability(examination);
    case Topic::consistency:
      return judge_consistency(examination);
    case Topic::survival:
      return judge_errors_and_waits(examination, before);
    case Topic::rules:
      return judge_rules(examination);
    case Topic::budget:
      break;
  }
  return judge_budget(examination);
}

// Unlike a worst case, each of these really happens. So its verdict is that of the design.
Judgment judge_other_occasions(Examination& examination, Topic topic, Judgment worst) {
  for (const auto& [variant, occasion, is_only_for_misses, only_topic] :
       examination.other_occasions()) {
    // A search does not begin with a peak, and the bill counts the time after one by its share.
    if (variant->design().follows_peak && (topic == Topic::consistency || topic == Topic::budget))
      continue;
    Judgment other = judge(*variant, topic);
    other.verdict.sentence += " " + occasion;
    other.timed = worst.timed;  // The table is not for that occasion.
    if (other.verdict.status == Status::missed) return other;
    if (other.verdict.status != Status::met && worst.verdict.status == Status::met) worst = other;
  }
  return worst;
}

std::string title_of(Topic topic, const Requirements& requirements) {
  if (topic == Topic::survival && requirements.survival->is_of_two_nodes)
    return "Survives two nodes";
  return topic == Topic::survival ? "Survives a " + core::text(requirements.survival->disaster)
                                  : strings::capitalize(core::text(topic));
}

}  // namespace

std::vector<BlindSpot> doubts_about_consistency(const Design& design) {
  std::vector<BlindSpot> doubts =
      consistency_blind_spots(design.system, *design.requirements.consistency);
  for (const auto find :
       {stale_copy, store_without_sessions, relaxed_read, store_without_repair, unchanging_keys})
    if (const auto spot = find(design.system, *design.requirements.consistency))
      doubts.push_back(*spot);
  for (const DataUse& use : trace_data(design.system))
    if (use.shapes_answer && use.store == nullptr && use.service->shard_size() > 1)
      doubts.push_back(
          {use.service->name,
           "each node of " + wording::group(use.service->name) + " answers from its own memory",
           "Read from a store."});
  if (const auto timeout = untried_timeout(design.system);
      timeout && design.requirements.consistency != Consistency::eventual)
    doubts.push_back(*timeout);
  for (const auto find :
       {loss_before_read, loss_after_read, stale_cache, gap_in_isolation, diverging_view,
        copy_of_stale_read, late_overwrite, late_attempt, late_write_before_check, moved_key,
        fallback_around_read, visible_overwrite, visible_refusal, diverging_polled_view,
        copy_of_discarded_write})
    if (const auto spot = find(design.system, *design.requirements.consistency))
      doubts.push_back(*spot);
  if (const auto spot = write_behind_slow_clock(design.system, design.assumptions.clock_error);
      spot && design.requirements.consistency == Consistency::read_your_writes)
    doubts.push_back(*spot);
  if (design.requirements.consistency < Consistency::linearizable) return doubts;
  if (const auto split = split_commit(design.system)) doubts.push_back(*split);
  for (const std::string& reason : doubts_about_linearizability(design.system))
    doubts.push_back(
        {"", reason, "Change that, or raise the assumption `search_runs` to see an anomaly."});
  return doubts;
}

std::vector<Verdict> pending_verdicts(const Design& design) {
  const Requirements& required = design.requirements;
  const std::array is_given{true,
                            required.latency.has_value(),
                            required.availability.has_value(),
                            required.consistency.has_value(),
                            required.survival.has_value(),
                            !required.rules.empty(),
                            required.budget.has_value()};
  std::vector<Verdict> verdicts;
  for (std::size_t i = 0; i < is_given.size(); ++i) {
    const auto topic = static_cast<Topic>(i);
    const auto bad = std::ranges::find(design.unread, core::text(topic), &BadRequirement::key);
    if (bad != design.unread.end())
      verdicts.push_back({.topic = topic,
                          .title = strings::capitalize(bad->key),
                          .status = Status::not_measured,
                          .sentence = bad->what()});
    else if (is_given[i]) verdicts.push_back({.topic = topic, .title = title_of(topic, required)});
  }
  return verdicts;
}

Judgment judge(Examination& examination, Topic topic, const Judgment& before) {
  Judgment result = judge_runs(examination, topic, before);
  if (result.verdict.status == Status::met &&
      (topic == Topic::rules || topic == Topic::consistency))
    if (const auto dropped =
            find_dropped_messages(examination.runner(), examination.design(), topic)) {
      result = missed_for({{.weakness = dropped->weakness}}, "lost messages", 1);
      if (!dropped->is_certain) result.verdict.status = Status::not_measured;
    }
  if (result.verdict.status == Status::met) {
    add_doubt(result.verdict, gap_in_trials(examination, topic));
    if (const auto spot = text_in_number(examination.design().system);
        spot && result.verdict.status == Status::met)
      add_doubt(result.verdict, {"But " + spot->clause + ". " + spot->advice});
    if (result.verdict.status == Status::met && topic == Topic::consistency)
      add_doubt(result.verdict, gap_between_answers(examination.runner(), examination.design()));
    result = judge_other_occasions(examination, topic, result);
  }
  if (result.verdict.status == Status::met && topic == Topic::budget)
    result.verdict.sentence += premises_of_budget(examination);
  result.verdict.topic = topic;
  result.verdict.title = title_of(topic, examination.design().requirements);
  return result;
}

}  // namespace review
