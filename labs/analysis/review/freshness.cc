#include "labs/analysis/review/freshness.h"

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

const LoadResult& run_with_longest_lag(Examination& examination, const std::string& subscriber) {
  if (!examination.peak().point.holds) return examination.peak();
  std::vector runs{&examination.peak(), &examination.usual()};
  for (const Soak& soak : examination.soaks()) runs.push_back(&soak.load);
  return *std::ranges::max(runs, {}, [&](const LoadResult* run) {
    return run->lags.contains(subscriber) ? run->lags.at(subscriber) : core::Duration::min();
  });
}

core::Duration longest_lag(Examination& examination, const world::Group& subscriber) {
  const std::string name = strings::to_lower(subscriber.name);
  const check::Lags& lags = run_with_longest_lag(examination, name).lags;
  return lags.contains(name) ? lags.at(name) : core::Duration{};
}

// The timer that sends it finds its work in rows that others write, and clears those or sends
// a message for each.
bool is_polled(const DataUses& uses, const DataUse& message) {
  const auto is_left_by_others = [&](const DataUse& read) {
    return std::ranges::any_of(uses, [&](const DataUse& write) {
      return write.request != read.request && write.writes() && write.meets(read) &&
             write.function != core::Function::del;
    });
  };
  const bool is_fanned_out = std::ranges::any_of(message.path, &Hop::is_manifold);
  return message.timing == DataUse::Timing::timer &&
         std::ranges::any_of(uses, [&](const DataUse& read) {
           const auto clears_it = [&](const DataUse& write) {
             return write.request == read.request && write.writes() && write.meets(read);
           };
           return read.reads() && read.precedes(message) && is_left_by_others(read) &&
                  (std::ranges::any_of(uses, clears_it) || (read.searches() && is_fanned_out));
         });
}

// For which a cache that writes back keeps a confirmed write to itself.
core::Duration time_in_buffer(const world::Group& cache) {
  core::Duration longest{};
  for (const core::SettingInfo& setting : cache.kind->settings)
    if (core::Duration time{}; cache.contract.writes_back &&
                               setting.late_effect == core::LateEffect::deferral &&
                               core::parse(setting_of(cache, setting.name), time))
      longest = std::max(longest, time);
  return longest;
}

struct Delay {
  core::Duration time{};
  std::vector<std::string> groups{};  // That add to it.
};

// For the timer that takes this step, and for those that have moved its work there.
Delay polling_delay(const DataUses& uses, const DataUse& step, int timers_left = 4) {
  Delay delay;
  if (timers_left == 0 || !is_polled(uses, step)) return delay;
  for (const DataUse& read : uses)
    for (const DataUse& write : uses)
      if (read.reads() && read.precedes(step) && write.request != step.request && write.writes() &&
          write.function != core::Function::del && write.meets(read))
        if (Delay earlier = polling_delay(uses, write, timers_left - 1); earlier.time > delay.time)
          delay = std::move(earlier);
  delay.time += step.period;
  delay.groups.push_back(wording::group(step.origin->name));
  return delay;
}

// A subscriber's lag is counted from its own message. That may be sent by another subscriber, which lags
// too, or by a timer that polls for work, or wait for a cache to write back.
Delay longest_delay_before(Examination& examination, const std::string& subscriber) {
  const DataUses uses = trace_data(examination.design().system);
  const auto delivers = [](const Hop& hop) { return hop.caller->contract.offer.is_topic(); };
  Delay longest;
  for (const DataUse& message : uses) {
    if (!delivers(message.path.back()) || message.store->name != subscriber) continue;
    Delay delay = polling_delay(uses, message);
    for (const Hop& hop : std::span(message.path).first(message.path.size() - 1)) {
      if (const core::Duration buffered = time_in_buffer(*hop.callee);
          buffered > core::Duration{}) {
        delay.time += buffered;
        delay.groups.push_back(wording::group(hop.callee->name));
      }
      if (!delivers(hop)) continue;
      delay.time += longest_lag(examination, *hop.callee);
      delay.groups.push_back(wording::group(hop.callee->name));
    }
    if (delay.time > longest.time) longest = delay;
  }
  return longest;
}

}  // namespace

Judgment judge_lag(Examination& examination, const std::string& subscriber, core::Duration limit) {
  const LoadResult& load = run_with_longest_lag(examination, subscriber);
  const Evidence& run = load.point.load_run;
  if (!load.point.holds) return missed_for({overload_at(examination, load)}, "overloaded", kFarOff);
  for (const world::Group& candidate : load.system.groups) {
    const std::string& group = candidate.name;
    if (strings::to_lower(group) != subscriber || !load.lags.contains(subscriber)) continue;
    const core::Duration lag = load.lags.at(subscriber);
    const std::string sentence = load.occasion + ", " + wording::group(group) + " is up to " +
                                 wording::time(lag) + " behind.";
    const char* const scope = load.point.rate < 0.99 * examination.peak().point.rate
                                  ? " It is no worse at the peak."
                                  : "";
    if (lag <= limit) {
      Verdict verdict = verdict_of(Status::met, "no violation", sentence + scope, run);
      if (const Delay before = longest_delay_before(examination, group); lag + before.time > limit)
        add_doubt(verdict, {"But before that, its work waits up to " + wording::time(before.time) +
                            " for " + strings::join_list(before.groups) +
                            ". Shorten that wait, or allow a longer lag."});
      return {.verdict = verdict};
    }
    return missed_for({{.weakness = {Weakness::Type::backlog, group, sentence, run}}},
                      wording::time(lag) + " behind", seconds(lag));
  }
  return {.verdict = verdict_of(
              Status::not_measured, "",
              "No group " + wording::group(subscriber) + " gets any messages. Name a subscriber.",
              run)};
}

}  // namespace review
