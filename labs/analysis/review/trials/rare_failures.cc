#include "labs/analysis/review/trials/rare_failures.h"

#include <cmath>

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr double kOften = 0.8;  // A raised chance.

double share_of_failed_attempts(const outcome::Subscription& messages) {
  return static_cast<double>(messages.failed) /
         static_cast<double>(messages.failed + messages.processed + 1);
}

// How many calls of one attempt can fail. It is 1 if they are retried, so that few attempts fail.
double calls_in_attempt(const outcome::Subscription& raised) {
  return std::max(1.0, std::log(1 - share_of_failed_attempts(raised)) / std::log(1 - kOften));
}

// At the real chance. Retries within an attempt raise it to a power.
double chance_of_failed_attempt(const outcome::Subscription& raised, double chance) {
  const double tries = std::log(share_of_failed_attempts(raised)) / std::log(kOften);
  return std::min(
      1.0, calls_in_attempt(raised) * std::pow(chance, std::max(1.0, std::floor(tries + 0.3))));
}

// The share of lost messages is a power of the chance: 1 if a message fails in every attempt, and else
// the number of attempts. A run with frequent failures shows that power. If it has lost hardly any, the
// rule of three gives a bound.
double share_of_dead_letters(const outcome::Subscription& raised, double chance) {
  if (raised.failed == 0) return 0;
  const double lost_share = std::min(
      1.0, std::max(3.0, static_cast<double>(raised.lost)) / static_cast<double>(raised.published));
  return std::pow(std::min(1.0, calls_in_attempt(raised) * chance),
                  std::max(1.0, std::log(lost_share) / std::log(kOften)));
}

// The steady state may have met none of a rare request or a timer, so the handlers are asked too.
double messages_per_second(const Design& design, const LoadResult& usual,
                           const outcome::Subscription& of) {
  double measured = 0, computed = 0;
  for (const outcome::Subscription& messages : usual.outcome.subscriptions)
    if (messages.broker == of.broker && messages.topic == of.topic)
      measured = std::max(measured, usual.outcome.per_second(messages.published));
  // In the system of a run, the users are off until a command starts them.
  const world::System system = system_under_load(design, design.requirements.load);
  for (const DataUse& use : trace_data(system, usual.actions))
    if (use.function == core::Function::send && use.store != nullptr &&
        use.store->name == of.broker &&
        (use.store->contract.offer.has_one_topic ||
         std::ranges::count(use.action.arguments, of.topic) > 0))
      computed += use.rate * use.reach;
  return std::max(measured, computed);
}

// Starts each timer that often, as far as that is affordable.
void repeat_jobs(Experiment& experiment, int times) {
  const std::vector<Period> timers = timers_of(experiment.system());
  const std::uint64_t last_event = experiment.world().event_count() + kBriefEffort.events;
  experiment.set_pace({.ceiling = 0.2});
  for (int i = 0; i < times && !timers.empty() && experiment.world().event_count() < last_event;
       ++i) {
    for (const Period& timer : timers) experiment.start_job(timer);
    experiment.run_for(1s + longest_work(experiment.system()));
  }
}

// Empty if there is none.
std::string lasting_harm(const Design& design, const check::Lags& usual, const LoadResult& load) {
  if (const std::string late = late_subscriber(design, load.lags, usual); !late.empty())
    return late + " Let it retry sooner.";
  if (load.queue.grows() && load.queue.subscription)
    return "the backlog of " + wording::group(load.queue.subscription->subscriber) +
           " grows. Let it give up on a message after some attempts.";
  if (load.failures.requests.failed > 20 && load.failures.requests.failed_share() > 0.25)
    return "there is a time when " + load.failures.clause() +
           wording::because(load.failures.requests.reason) +
           " Make breakers and ejections less sensitive.";
  return "";
}

// Its failures are tried again, so even many of them seldom make a dead letter.
bool serves_messages(const world::System& system, const world::Group& group) {
  std::set<std::string> behind;
  for (const world::Group& subscriber : system.groups)
    if (std::ranges::any_of(subscriber.connections, &core::Connection::subscribes))
      add_downstream(system, subscriber.name, behind);
  return behind.contains(group.name);
}

std::vector<OwnSetting> chances_behind_messages(const world::System& system) {
  std::vector<OwnSetting> chances = own_settings(system, core::LateEffect::chance);
  std::erase_if(chances, [&](const OwnSetting& setting) {
    const double own = number_of(*setting.group, setting.name);
    return own <= 0 || own >= kOften || !serves_messages(system, *setting.group);
  });
  return chances;
}

outcome::Subscription counterpart(const outcome::Subscription& of,
                                  const std::vector<outcome::Subscription>& all) {
  const auto same = std::ranges::find_if(all, [&](const outcome::Subscription& other) {
    return std::tie(other.broker, other.topic, other.subscriber) ==
           std::tie(of.broker, of.topic, of.subscriber);
  });
  return same == all.end() ? outcome::Subscription{} : *same;
}

// How many attempts a message gets in that time if they all fail. It errs on the low side.
double attempts_within(core::Duration lag, Experiment experiment, const Design& design,
                       const outcome::Subscription& of) {
  for (const OwnSetting& setting : chances_behind_messages(design.system))
    experiment.set(setting.group->name, setting.name, "1");
  const core::Time began = experiment.now();
  const auto so_far = [&] {
    return counterpart(of, experiment.account().subscriptions(began, experiment.now()));
  };
  experiment.set_pace({.floor = 0.2, .ceiling = 0.2});
  for (const Period& timer : timers_of(experiment.system())) experiment.start_job(timer);
  while (so_far().failed == 0 && experiment.now() < began + 2min + longest_work(design.system))
    experiment.run_for(outcome::kTick);
  experiment.give("load off");
  experiment.run_for(std::clamp<core::Duration>(lag - outcome::kTick, 0s, 10min));
  const outcome::Subscription all = so_far();
  return std::max(1.0, std::floor(static_cast<double>(all.failed) /
                                  static_cast<double>(std::max<std::uint64_t>(1, all.published))));
}

// Whether a breaker or an ejection lasts longer than it does by default.
bool has_long_penalty(const world::System& system) {
  return std::ranges::any_of(
      own_settings(system, core::LateEffect::penalty),
      [](const OwnSetting& setting) { return setting.time() > setting.default_time(); });
}

// The longest of so many draws comes far more often, and the others shrink to the median to make room for it.
core::Distribution with_frequent_extreme(const core::Distribution& time, double draws) {
  core::Rng rng(1);
  core::Duration longest = time.typical();
  for (double i = 0; i < draws; ++i) longest = std::max(longest, time.draw(rng));
  const double share =
      std::clamp(seconds(time.mean()) / (50 * seconds(longest) + 1e-9), 0.0005, 0.002);
  return core::Distribution(core::text(1 - share) + "*" + core::text(time.typical()) + "+" +
                            core::text(share) + "*" + core::text(longest));
}

// The longest draws of so many seconds come every few seconds. Nullopt if no time is random.
std::optional<LoadResult> run_with_slow_draws(Runner& runner, const Design& design, double length) {
  constexpr double kMaxDraws = 5e6, kRequests = 10'000;
  const double rate = design.requirements.load;
  world::System system = system_under_load(design, rate);
  bool has_any = false;
  change_drawn_times(system, [&](const core::Distribution& time) {
    has_any = true;
    return with_frequent_extreme(
        time, std::min(kMaxDraws, rate * length * draws_per_request(design.system, time)));
  });
  if (!has_any) return std::nullopt;
  Experiment experiment(runner, system, design.assumptions.seed);
  warm_up(experiment, design);
  return measure_up_to(experiment, design, from_seconds(kRequests / experiment.rarest_rate()),
                       2 * kBriefEffort.events);
}

}  // namespace

std::optional<core::Duration> allowed_lag(const Design& design, const std::string& subscriber) {
  std::set<std::string> waiting{strings::to_lower(subscriber)};
  for (const DataUse& use : trace_data(design.system)) {
    bool is_after_it = false;
    for (const Hop& hop : use.path) {
      if (!hop.caller->contract.offer.is_topic()) continue;
      if (is_after_it) waiting.insert(strings::to_lower(hop.callee->name));
      is_after_it |= hop.callee->name == subscriber;
    }
  }
  std::optional<core::Duration> least;
  for (const world::Rule& rule : design.requirements.rules)
    if (rule.type == world::Rule::Type::max_lag && waiting.contains(rule.subscriber))
      least = std::min(least.value_or(rule.lag), rule.lag);
  return least;
}

std::string late_subscriber(const Design& design, const check::Lags& lags,
                            const check::Lags& usual) {
  for (const world::Group& group : design.system.groups) {
    const std::string name = strings::to_lower(group.name);
    const auto allowed = lags.contains(name) ? allowed_lag(design, group.name) : std::nullopt;
    if (allowed && lags.at(name) > *allowed && !(usual.contains(name) && usual.at(name) > *allowed))
      return wording::group(group.name) + " is " + wording::time(lags.at(name)) + " behind.";
  }
  return "";
}

std::string gap_in_retries(const std::vector<LoadResult>& windows) {
  const std::vector<outcome::Subscription>& all = windows.front().outcome.subscriptions;
  for (std::size_t i = 0; i < all.size(); ++i) {
    std::vector<double> failed;
    for (const LoadResult& window : windows)
      failed.push_back(static_cast<double>(window.outcome.subscriptions.at(i).failed));
    if (const double halfway = failed[failed.size() / 2 - 1];
        std::ranges::is_sorted(failed) && halfway > 0 && failed.back() > 1.25 * halfway + 20)
      return "But ever more messages for " + wording::group(all[i].subscriber) +
             " fail again and again. Let it give up on a message after some attempts.";
  }
  return "";
}

std::vector<std::string> raise_small_chances(Experiment& experiment, double least) {
  std::vector<std::string> names;
  for (const OwnSetting& setting : own_settings(experiment.system(), core::LateEffect::chance)) {
    const double chance = number_of(*setting.group, setting.name);
    const double small = serves_messages(experiment.system(), *setting.group) ? 0.2 : 0.05;
    if (chance <= 0 || chance >= 0.2) continue;
    experiment.give("set " + setting.group->name + " " + setting.name + "=" +
                    core::text(std::max((chance < small ? 3 : 1.5) * chance, least)));
    names.push_back(wording::group(setting.full_name()));
  }
  return names;
}

Doubt gap_in_rare_failures(const Experiment& settled, const Design& design,
                           const check::Lags& usual) {
  constexpr double kRequestsInWindow = 2000;
  const int windows = has_long_penalty(settled.system())                                 ? 100
                      : own_settings(settled.system(), core::LateEffect::chance).empty() ? 0
                                                                                         : 15;
  if (windows == 0) return {};
  Experiment experiment = settled;
  const std::vector<std::string> raised = raise_small_chances(experiment, 0.005);
  const core::Duration length =
      from_seconds(std::clamp(kRequestsInWindow / experiment.rate(), 1.0, 120.0));
  // Retries level off once messages are given up, so a rise must last three times as long.
  std::vector<LoadResult> samples;
  std::string rising;
  for (int i = 0; i < (rising.empty() ? windows : 3 * windows); ++i) {
    const LoadResult window = measure_window(experiment, design, length);
    if (i % 4 == 2) samples.push_back(window);
    if (samples.size() >= 4) rising = gap_in_retries(samples);
    if (const std::string harm = lasting_harm(design, usual, window); !harm.empty())
      return {(raised.empty() ? "But in a longer run, "
                              : "But a rare failure may do lasting harm. With a higher " +
                                    strings::join_list(raised) + ", ") +
                  harm,
              window.point.run};
  }
  return rising.empty() ? Doubt{} : Doubt{rising, samples.back().point.run};
}

Doubt gap_in_undos(Experiment experiment, const Design& design) {
  constexpr double kRequests = 500;
  std::set<std::pair<std::string, std::string>> undos;  // Callers and callees.
  for (world::Group group : design.system.groups)
    change_actions(group, [&](const handlers::Action& action) {
      if (action.undo) undos.emplace(group.name, action.undo->group);
    });
  const std::vector<std::string> raised =
      undos.empty() ? std::vector<std::string>() : raise_small_chances(experiment, 0.2);
  if (raised.empty()) return {};
  experiment.set_pace({.floor = 10, .ceiling = 50});
  experiment.run_for(from_seconds(kRequests / experiment.rarest_rate()));
  experiment.give("load off");
  experiment.run_for(2min);
  const core::Time quiet = experiment.now();
  experiment.run_for(1min);
  for (const outcome::Connection& calls :
       experiment.account().between(quiet, experiment.now()).connections)
    if (undos.contains({calls.caller, calls.callee}) && calls.calls > 0 &&
        calls.failed == calls.calls)
      return {"But with " + strings::join_list(raised) + ", some undos at " +
                  wording::group(calls.callee) + " never succeed, and they pile up in " +
                  wording::group(calls.caller) + ". Send them through a queue that can give up.",
              experiment.evidence("Undos that keep failing", quiet)};
  return {};
}

Doubt gap_in_dead_letter_odds(const LoadResult& usual, const Design& design) {
  constexpr double kMessages = 3000;
  constexpr int kMessagesOfEachSource = 100;
  Experiment experiment = *usual.settled;
  double chance = 0;
  std::vector<std::string> names;
  for (const OwnSetting& setting : chances_behind_messages(design.system)) {
    chance += number_of(*setting.group, setting.name);
    names.push_back(wording::group(setting.full_name()));
    experiment.set(setting.group->name, setting.name, core::text(kOften));
  }
  if (names.empty()) return {};
  experiment.set_pace({.factor = 0.2, .floor = 0.2, .ceiling = 20});
  const StretchStart start(experiment);
  measure_up_to(experiment, design,
                from_seconds(std::max(kMessages / experiment.rate(),
                                      kMessagesOfEachSource / experiment.rarest_rate())),
                kBriefEffort.events);
  repeat_jobs(experiment, kMessagesOfEachSource);
  const LoadResult raised = measure_since(experiment, design, start);
  experiment.give("load off");
  const std::vector<outcome::Subscription> drained = drain_subscriptions(experiment);
  for (outcome::Subscription messages : raised.outcome.subscriptions) {
    messages.lost = counterpart(messages, drained).lost;
    const double in_week = messages_per_second(design, usual, messages) * kWeek;
    if (share_of_dead_letters(messages, chance) * in_week > 0.1)
      return {"But with " + strings::join_list(names) + ", some messages for " +
                  wording::group(messages.subscriber) +
                  " may fail in all their attempts within a week. Allow more attempts in " +
                  wording::group(messages.broker) + ", or make failures rarer.",
              raised.point.run};
    if (const auto lag = allowed_lag(design, messages.subscriber);
        lag && messages.failed > 0 &&
        in_week * std::pow(chance_of_failed_attempt(messages, chance),
                           attempts_within(*lag, *usual.settled, design, messages)) >
            0.1)
      return {
          "But with " + strings::join_list(names) + ", some messages for " +
              wording::group(messages.subscriber) +
              " may need so many attempts within a week that they are late. Let it retry sooner.",
          raised.point.run};
  }
  return {};
}

Doubt gap_in_cold_jobs(const LoadResult& usual, const Design& design) {
  const std::vector<Period> timers = timers_of(usual.system), ttls = cache_lifetimes(usual.system);
  if (timers.empty() || ttls.empty()) return {};
  Experiment experiment = *usual.settled;
  experiment.set_pace({.floor = 0.2, .ceiling = 1});
  for (const Period& ttl : ttls)
    experiment.set(ttl.group, ttl.setting, setting_with_length(usual.system, ttl, 100ms));
  // Values that are cached already may keep the TTL that they have.
  for (const world::Group& cache : usual.system.groups)
    if (is_cache(cache)) {
      experiment.give("crash " + cache.name);
      experiment.give("restart " + cache.name);
    }
  experiment.run_for(10s);
  const LoadResult before = measure_window(experiment, design, 10s);
  for (const Period& timer : timers) experiment.start_job(timer);
  const LoadResult load =
      measure_up_to(experiment, design, 10s + 2 * longest_work(usual.system), kBriefEffort.events);
  if (const std::string late = late_subscriber(design, load.lags, before.lags); !late.empty())
    return {"But if a cached value expires while a timer runs, " + late +
                " Give that job workers of its own, or allow a longer lag.",
            load.point.run};
  return {};
}

Doubt gap_in_slow_draws(Runner& runner, const Design& design) {
  const std::optional<LoadResult> load = run_with_slow_draws(runner, design, kWeek);
  const std::string late = load ? late_subscriber(design, load->lags) : "";
  if (late.empty()) return {};
  return {"But when a random time is as long as it gets in a long run, " + late +
              " Check its timeouts and retries, or allow a longer lag.",
          load->point.run};
}

Doubt gap_in_penalized_draws(Runner& runner, const Design& design, double allowed) {
  constexpr double kMoreThanTheDraws = 0.1;
  if (!has_long_penalty(design.system)) return {};
  const OwnSetting penalty = std::ranges::max(
      own_settings(design.system, core::LateEffect::penalty), {}, &OwnSetting::time);
  const std::optional<LoadResult> load =
      run_with_slow_draws(runner, design, seconds(penalty.time()) / allowed);
  if (!load || load->outcome.all.failed_share() < kMoreThanTheDraws) return {};
  return {
      "But in a long run, a random time is sometimes so long that a call fails. Other requests "
      "then fail too, for as long as " +
          wording::group(penalty.full_name()) +
          " says. Shorten that time, or let it take several failures.",
      load->point.run};
}

}  // namespace review
