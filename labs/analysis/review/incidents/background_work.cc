#include "labs/analysis/review/incidents/background_work.h"

#include <cmath>

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// A job may end early for a good reason, so its failed calls are counted.
bool fails_when_started(Experiment& experiment, const Period& job) {
  const core::Duration pause = 3s + longest_work(experiment.system());
  slow_down_for(experiment, 10 * pause);
  experiment.run_for(kDetectionTime);
  const core::Time from = experiment.now();
  int unfinished = 0;
  for (int round = 0; round < 9; ++round) {
    const core::Time started = experiment.now();
    experiment.start_job(job);
    experiment.run_for(pause);
    unfinished += !experiment.has_run_job(job, started);
  }
  // One failed call in ten is enough to stop most runs of a job that makes many.
  const double tolerated = unfinished >= 2 ? 0 : 0.2;
  std::set<std::string> needed;
  world::Group group = *experiment.system().find(job.group);
  change_actions(group,
                 [&](const handlers::Action& action, const std::string& handler, std::size_t) {
                   if (job.setting.ends_with(handler) && !action.fallback)
                     needed.insert(action.group);
                 });
  return std::ranges::any_of(
      experiment.account().between(from, experiment.now()).connections,
      [&](const outcome::Connection& calls) {
        const core::Offer& offer = experiment.system().find(calls.callee)->contract.offer;
        return calls.caller == job.group && needed.contains(calls.callee) && !offer.is_side_cache &&
               !offer.is_lock() && calls.failed_share() > tolerated;
      });
}

// It is watched for several more periods, but only if some call of its group has failed.
bool fails_often(Experiment& experiment, const Period& job, core::Time since) {
  const core::Time from = experiment.now();
  const auto has_failed = [&](const outcome::Connection& calls) {
    return calls.caller == job.group && calls.failed > 0;
  };
  if (job.length > 10min) return fails_when_started(experiment, job);
  if (Experiment hurried = experiment; job.length > 10s && fails_when_started(hurried, job))
    return true;
  if (std::ranges::none_of(experiment.account().between(since, from).connections, has_failed))
    return false;
  slow_down_for(experiment, 9 * job.length);
  experiment.run_for(9 * job.length);
  return experiment.finished_share(job, from) < 0.8;
}

core::Duration work_for_message(const world::System& system,
                                const outcome::Subscription& messages) {
  world::Group subscriber = *system.find(messages.subscriber);
  core::Duration work = service_time(subscriber);
  change_actions(subscriber,
                 [&](const handlers::Action& action, const std::string& handler, std::size_t) {
                   if (action.is_work() && handler.starts_with(messages.broker) &&
                       handler.ends_with(messages.topic))
                     work += action.work_time().mean();
                 });
  return work;
}

// A few messages that were under way may come again much later. So a subscriber is late only if a fifth of the
// new ones still wait, or ever more of them do.
std::vector<std::size_t> stalled_subscriptions(const Experiment& experiment, core::Time began,
                                               core::Duration within) {
  const core::Time limit = began + within + outcome::kTick;
  const auto halfway = experiment.account().subscriptions(began, limit - within / 2),
             at_limit = experiment.account().subscriptions(began, limit);
  std::vector<std::size_t> stalled;
  for (std::size_t i = 0; i < at_limit.size(); ++i) {
    const outcome::Subscription& messages = at_limit[i];
    const std::uint64_t open = messages.waiting + messages.lost;
    const core::Duration work = work_for_message(experiment.system(), messages);
    if ((messages.oldest_age > within - 2 * outcome::kTick + work / 2 || messages.lost > 0) &&
        (5 * open > messages.published ||
         2 * open > 3 * (halfway[i].waiting + halfway[i].lost) + 10))
      stalled.push_back(i);
  }
  return stalled;
}

// One partition among many gets few messages, but they go on piling up when the time is over.
bool piles_up_after(const Baseline& baseline, const Fault& fault, std::size_t index,
                    core::Duration within) {
  constexpr int kLooks = 10, kTicksPerLook = 4;
  Experiment experiment = *baseline.warm;
  experiment.set_pace({.floor = experiment.pace().floor, .ceiling = 200});
  const core::Time began = experiment.now();
  inject(experiment, fault);
  experiment.run_for(2 * within + 1s);
  if (index >= experiment.account().subscriptions().size()) return false;
  const auto open_at = [&](core::Time at) {
    std::uint64_t fewest = UINT64_MAX;
    for (int tick = 0; tick < kTicksPerLook; ++tick) {
      const outcome::Subscription then =
          experiment.account().subscriptions(core::kStart, at - tick * outcome::kTick)[index];
      fewest = std::min(fewest, then.waiting + then.lost);
    }
    return static_cast<double>(fewest);
  };
  const outcome::Subscription all =
      experiment.account().subscriptions(began, experiment.now())[index];
  const double in_progress =
      open_at(began) + static_cast<double>(all.published) *
                           seconds(work_for_message(experiment.system(), all)) /
                           seconds(2 * within);
  const double by_chance = open_at(began + within) + 1 + 6 * std::sqrt(in_progress);
  for (int look = 1; look <= kLooks; ++look)
    if (open_at(began + within + within * look / kLooks) > by_chance) return true;
  return false;
}

// Those that publish something, and may not have been due while the fault was watched.
std::vector<Period> seldom_publishers(const Baseline& baseline, core::Duration within) {
  std::vector<Period> jobs = baseline.jobs;
  std::erase_if(jobs, [&](const Period& job) { return job.length <= within; });
  const DataUses uses = jobs.empty() ? DataUses{} : trace_possible_data(baseline.design.system);
  std::erase_if(jobs, [&](const Period& job) {
    return std::ranges::none_of(uses, [&](const DataUse& use) {
      return use.origin->name == job.group && use.period == job.length && use.is_sent_as_message();
    });
  });
  return jobs;
}

// The subscribers that are late with what these timers publish now. A message that never comes is left to the
// proofs, which name the cause of its loss.
std::set<std::string> late_after_jobs(Experiment experiment, const std::vector<Period>& jobs,
                                      core::Duration within) {
  const core::Time began = experiment.now();
  for (const Period& job : jobs) experiment.start_job(job);
  slow_down_for(experiment, within);
  experiment.run_for(within + outcome::kTick);
  const std::vector<std::size_t> stalled = stalled_subscriptions(experiment, began, within);
  if (stalled.empty()) return {};
  const auto at_limit = experiment.account().subscriptions(began, experiment.now());
  run_lightly_for(experiment, 1min + longest_patience(experiment.system()));
  const auto later = experiment.account().subscriptions(began, experiment.now());
  std::set<std::string> late;
  for (const std::size_t i : stalled)
    if (later[i].waiting + later[i].lost < at_limit[i].waiting + at_limit[i].lost)
      late.insert(later[i].subscriber);
  return late;
}

}  // namespace

// Messages that are stuck in an outbox or a change feed wait for no subscriber yet. They only fail to arrive.
std::optional<outcome::Subscription> starved_subscription(const LoadResult& load,
                                                          const outcome::Outcome& calm) {
  const auto is_relay = [](const world::Group& group) {
    return group.kind->descriptor.reads_change_feed;
  };
  if (std::ranges::none_of(load.system.groups, is_relay) || calm.all.served == 0)
    return std::nullopt;
  // The endpoint that fails most may be the one that publishes.
  double served_share = 1;
  for (const auto& [name, requests] : load.outcome.endpoints)
    if (requests.ended() >= 20) served_share = std::min(served_share, 1 - requests.failed_share());
  const double served = std::min(static_cast<double>(load.outcome.all.served),
                                 served_share * static_cast<double>(load.outcome.all.ended()));
  for (const outcome::Subscription& before : calm.subscriptions)
    for (const outcome::Subscription& now : load.outcome.subscriptions) {
      const double expected =
          static_cast<double>(before.published) * served / static_cast<double>(calm.all.served);
      if (std::tie(now.broker, now.topic, now.subscriber) ==
              std::tie(before.broker, before.topic, before.subscriber) &&
          static_cast<double>(now.published) <
              std::min(0.75 * expected, expected - 5 * std::sqrt(expected)))
        return now;
    }
  return std::nullopt;
}

// The run that meets the fault may fail, and a lock may take a while to pass on.
void check_jobs(Experiment& experiment, const Baseline& baseline, core::Time began,
                Impact& impact) {
  const core::Duration work = longest_work(experiment.system());
  for (const Period& job : baseline.jobs) {
    const auto has_run = [&] { return experiment.has_run_job(job, began + work + 1s); };
    const core::Time due = began + 3 * baseline.patience +
                           (is_started_early(job) ? 0s : job.length) + 4 * work +
                           std::min(2 * own_time_of(experiment.system(), job),
                                    baseline.design.assumptions.longest_run);
    if (!has_run()) slow_down_for(experiment, due - began);
    while (!has_run() && experiment.now() < due) {
      if (is_started_early(job)) experiment.start_rare_jobs();
      experiment.run_for(1s);
    }
    if (!has_run() || fails_often(experiment, job, began)) impact.stopped_job = job.group;
  }
}

void check_subscribers(Experiment& experiment, const Baseline& baseline, const Fault& fault,
                       core::Time began, Impact& impact) {
  const core::Duration within = time_to_resume(baseline.design);
  if (impact.is_lasting()) return;
  const outcome::Account& account = experiment.account();
  const core::Time limit = began + within + outcome::kTick;
  const auto is_behind = [&](const outcome::Subscription& messages) {
    return messages.lost > 0 ||
           messages.oldest_age > std::min(outcome::kLongWait, (experiment.now() - began) / 2);
  };
  while (experiment.now() < limit &&
         std::ranges::any_of(account.subscriptions(began, experiment.now()), is_behind))
    experiment.run_for(1s);
  if (experiment.now() < limit) return;
  std::vector<std::size_t> stalled = stalled_subscriptions(experiment, began, within);
  const std::vector<outcome::Subscription> at_limit = account.subscriptions(began, limit);
  for (std::size_t i = 0;
       i < at_limit.size() && stalled.empty() && baseline.design.requirements.survival; ++i)
    if ((at_limit[i].lost > 0 || at_limit[i].oldest_age > within / 2) &&
        piles_up_after(baseline, fault, i, within))
      stalled.push_back(i);
  // A timer's messages come all at once, so they may wait as long without any fault.
  if (!stalled.empty() && !baseline.jobs.empty()) {
    Experiment control = *baseline.warm;
    run_lightly_for(control, began - control.now() + 1ms);
    control.run_for(1s);
    control.start_rare_jobs();
    control.run_for(within + outcome::kTick);
    for (const std::size_t index : stalled_subscriptions(control, began, within))
      std::erase(stalled, index);
  }
  if (stalled.empty()) return;
  impact.late_subscriber = account.subscriptions()[stalled.back()].subscriber;
  impact.lag = std::max(
      within,
      check::longest_lags(
          account, began,
          std::min(experiment.now(), limit + 60s))[strings::to_lower(impact.late_subscriber)]);
}

void check_jobs_messages(const Baseline& baseline, const Fault& fault, Impact& impact) {
  const core::Duration within = time_to_resume(baseline.design);
  const std::vector<Period> jobs = seldom_publishers(baseline, within);
  if (jobs.empty() || !baseline.design.requirements.survival || !impact.late_subscriber.empty())
    return;
  Experiment struck = *baseline.warm;
  inject(struck, fault);
  for (const std::string& subscriber : late_after_jobs(std::move(struck), jobs, within))
    if (!late_after_jobs(*baseline.warm, jobs, within).contains(subscriber)) {
      impact.late_subscriber = subscriber;
      impact.lag = within;
      return;
    }
}

// Messages that wait in an outbox have no age yet.
void check_relays(const Experiment& experiment, const Baseline& baseline, core::Time began,
                  Impact& impact) {
  const core::Duration within = std::max<core::Duration>(time_to_resume(baseline.design), 2s);
  if (impact.is_lasting() || experiment.now() < began + within) return;
  const auto starved =
      starved_subscription({.outcome = experiment.account().between(began, began + within),
                            .system = experiment.system()},
                           baseline.calm.outcome);
  if (!starved) return;
  impact.late_subscriber = starved->subscriber;
  impact.lag = within;
}

std::optional<outcome::Subscription> flaky_subscription(const world::System& system,
                                                        const outcome::Outcome& outcome) {
  double usual = 0.002;  // The share of the attempts that may fail without any fault.
  for (const OwnSetting& chance : own_settings(system, core::LateEffect::chance))
    usual += 3 * number_of(*chance.group, chance.name);
  for (const outcome::Subscription& messages : outcome.subscriptions)
    if (!system.find(messages.broker)->kind->descriptor.keeps_order && messages.processed > 0 &&
        static_cast<double>(messages.failed) > 4 + usual * static_cast<double>(messages.processed))
      return messages;
  return std::nullopt;
}

std::string describe_flaky(const outcome::Subscription& messages) {
  return wording::percent(static_cast<double>(messages.failed) /
                          static_cast<double>(messages.failed + messages.processed)) +
         " of the attempts of " + wording::group(messages.subscriber) +
         " go on failing, so a message may use up all of its own. Stop calling a dead node, as "
         "health checks do.";
}

// Messages that are few, or that were given up on, make no backlog grow.
void check_last_messages(Experiment experiment, core::Time began, Impact& impact) {
  experiment.give("load off");
  experiment.run_for(1s);
  const std::vector<outcome::Subscription> all = drain_subscriptions(experiment);
  const std::vector<outcome::Subscription> later =
      experiment.account().subscriptions(began + 1s, experiment.now());
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].lost > 0 && later[i].published > 0 && later[i].processed == 0)
      impact.backlog = later[i];
    else impact.lost_messages += all[i].lost;
  }
}

std::vector<outcome::Subscription> drain_subscriptions(Experiment& experiment) {
  const core::Duration patience =
      70s + 3 * longest_work(experiment.system()) + longest_patience(experiment.system());
  const core::Time began = experiment.now();
  core::Time last_progress = began;
  for (std::uint64_t fewest = UINT64_MAX;; experiment.run_for(2s)) {
    std::vector<outcome::Subscription> all =
        experiment.account().subscriptions(core::kStart, experiment.now());
    std::uint64_t missing = 0;
    for (outcome::Subscription& messages : all) {
      // A timer may have published a message in the meantime.
      if (messages.oldest_age > experiment.now() - began) messages.lost += messages.waiting;
      missing += messages.lost;
    }
    if (missing < std::exchange(fewest, std::min(fewest, missing)))
      last_progress = experiment.now();
    if (missing == 0 || experiment.now() > last_progress + patience) return all;
  }
}

core::Duration oldest_message_age(const Experiment& experiment,
                                  const std::set<std::string>& subscribers) {
  core::Duration oldest{};
  for (const outcome::Subscription& messages :
       experiment.account().subscriptions(experiment.now() - 1s, experiment.now()))
    if (subscribers.contains(messages.subscriber)) oldest = std::max(oldest, messages.oldest_age);
  return oldest;
}

std::uint64_t events_for_messages(const Design& design) {
  return static_cast<std::uint64_t>(1e6 * std::max(2.0, design.assumptions.soak_events));
}

bool await_messages(Experiment& experiment, const Design& design,
                    const std::set<std::string>& subscribers, core::Duration usual_age) {
  if (subscribers.empty()) return true;
  const std::uint64_t last_event = experiment.world().event_count() + events_for_messages(design);
  const core::Time deadline = experiment.now() + design.assumptions.longest_run;
  // One message may lead to others, which are not yet old when it is done.
  for (int calm_seconds = 0; calm_seconds < 2;) {
    if (experiment.now() >= deadline || experiment.world().event_count() >= last_event)
      return false;
    experiment.run_for(1s);
    const bool is_calm = oldest_message_age(experiment, subscribers) < 500ms + 2 * usual_age;
    calm_seconds = is_calm ? calm_seconds + 1 : 0;
  }
  return true;
}

}  // namespace review
