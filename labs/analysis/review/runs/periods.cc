#include "labs/analysis/review/runs/periods.h"

#include <cmath>
#include <functional>
#include <numeric>

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/engine/world/groups/groups.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace review {
namespace {

core::Duration duration_of(const world::Group& group, std::string_view setting) {
  core::Duration length{};
  core::parse(setting_of(group, setting), length);
  return length;
}

// A long time that a design has set, although it is not declared as a period.
bool may_hold_back(const OwnSetting& own) {
  return own.declared->late_effect == core::LateEffect::none && !is_users(*own.group) &&
         own.time() > std::max<core::Duration>(own.default_time(), std::chrono::seconds(10)) &&
         own.time() <= std::chrono::hours(1);
}

std::vector<Period> lifetimes_in(const world::Group& group) {
  std::vector<Period> periods;
  for (const core::SettingInfo& setting : group.kind->settings) {
    // Users have the settings of a cache even while it is off.
    const bool is_unused = is_users(group) && !group.contract.has_cache &&
                           setting_of(group, setting.name) == setting.initial;
    // A subscriber that is so far behind is a miss anyway.
    const bool is_long_retention = setting.name == group.kind->descriptor.data.max_age &&
                                   duration_of(group, setting.name) > std::chrono::minutes(10);
    if (setting.late_effect == core::LateEffect::period && !is_unused && !is_long_retention)
      periods.push_back({group.name, setting.name, duration_of(group, setting.name)});
  }
  const world::System alone{.groups = {group}};
  for (const OwnSetting& own : own_settings(alone))
    if (may_hold_back(own)) periods.push_back({group.name, own.name, own.time()});
  for (const auto& [name, text] : group.settings)
    if (routes::Route route;
        name.starts_with(routes::kSettingPrefix) && parse_route(text, route).empty())
      periods.push_back({group.name, name, route.cache});
  return periods;
}

constexpr int kTimeDraws = 100'000;

std::vector<core::Distribution> drawn_times(world::System system) {
  std::vector<core::Distribution> times;
  change_drawn_times(system,
                     [&](const core::Distribution& time) { return times.emplace_back(time); });
  return times;
}

}  // namespace

std::vector<Period> timers_of(const world::System& system) {
  std::vector<Period> timers;
  for (const world::Group& group : system.groups)
    for (const auto& [name, steps] : group.settings) {
      if (!name.starts_with(handlers::kSettingPrefix)) continue;
      const auto trigger = handlers::parse_trigger(name.substr(handlers::kSettingPrefix.size()));
      if (trigger && trigger->type == handlers::Trigger::Type::timer)
        timers.push_back({group.name, name, trigger->period});
    }
  std::ranges::stable_sort(timers, {}, &Period::length);
  return timers;
}

std::vector<Period> awaited_timers(const world::System& system) {
  std::vector<Period> timers = timers_of(system);
  std::erase_if(timers, is_started_early);
  return timers;
}

core::Duration common_period(const std::vector<Period>& timers, core::Duration limit) {
  core::Duration common = timers.back().length;
  for (const Period& timer : timers)
    if (const auto times = timer.length.count() / std::gcd(timer.length.count(), common.count());
        times <= limit / common)
      common *= times;
  return common;
}

// Within a group, one time may begin when another ends, as that for serving a stale value does.
Period horizon_of(const world::System& system) {
  std::vector<Period> horizons = awaited_timers(system);
  for (const OwnSetting& own : own_settings(system))
    if (own.callee != nullptr &&
        (own.declared->late_effect == core::LateEffect::period || may_hold_back(own)))
      horizons.push_back({own.group->name, own.name, own.time()});
  for (const world::Group& group : system.groups) {
    const std::vector<Period> lifetimes = lifetimes_in(group);
    if (lifetimes.empty()) continue;
    Period& all = horizons.emplace_back(std::ranges::max(lifetimes, {}, &Period::length));
    all.length = {};
    for (const Period& lifetime : lifetimes) all.length += lifetime.length;
  }
  return horizons.empty() ? Period{} : std::ranges::max(horizons, {}, &Period::length);
}

std::vector<Period> distinct_lifetimes(const world::System& system) {
  // A cached value is made by the first request, and a token when its node starts.
  const std::vector<Period> of_caches = cache_lifetimes(system);
  std::map<std::pair<core::Duration, bool>, Period> distinct;
  for (const world::Group& group : system.groups)
    for (const Period& lifetime : lifetimes_in(group))
      distinct.emplace(std::pair(lifetime.length, std::ranges::count(of_caches, lifetime) > 0),
                       lifetime);
  std::vector<Period> lifetimes;
  for (const auto& [which, lifetime] : distinct) lifetimes.push_back(lifetime);
  return lifetimes;
}

std::vector<Period> cache_lifetimes(const world::System& system) {
  std::vector<Period> lifetimes;
  for (const world::Group& group : system.groups)
    for (const Period& period : lifetimes_in(group))
      if (period.length > core::Duration{} &&
          (group.contract.has_cache || period.setting.starts_with(routes::kSettingPrefix)))
        lifetimes.push_back(period);
  std::ranges::stable_sort(lifetimes, {}, &Period::length);
  return lifetimes;
}

std::string setting_with_length(const world::System& system, const Period& period,
                                core::Duration length) {
  if (!period.setting.starts_with(routes::kSettingPrefix)) return core::text(length);
  routes::Route route;
  parse_route(setting_of(*system.find(period.group), period.setting), route);
  route.cache = length;
  return format_route(route);
}

bool has_caches(const world::System& system) {
  return std::ranges::any_of(system.groups, world::is_cache) || !cache_lifetimes(system).empty();
}

core::Duration longest_work(world::System system) {
  core::Duration longest{};
  for (world::Group& group : system.groups) {
    longest = std::max(longest, service_time(group));
    change_actions(group, [&](const handlers::Action& action) {
      if (action.is_work()) longest = std::max(longest, action.work_time().mean());
    });
  }
  return longest;
}

core::Duration own_time_of(const world::System& system, const Period& job) {
  world::Group group = *system.find(job.group);
  core::Duration sum{};
  change_actions(
      group, [&](const handlers::Action& action, const std::string& handler, std::size_t) {
        if (action.is_work() && std::string(handlers::kSettingPrefix) + handler == job.setting)
          sum += action.work_time().mean();
      });
  return sum;
}

void change_drawn_times(
    world::System& system,
    const std::function<core::Distribution(const core::Distribution&)>& change) {
  const auto changed = [&](const std::string& text) {
    core::Distribution time;
    return core::parse(text, time) && !time.is_fixed() ? change(time).text() : text;
  };
  system.link.distribution = changed(system.link.distribution);
  for (const OwnSetting& own : own_settings(system))
    if (own.declared->type == core::SettingInfo::Type::distribution)
      change_settings(system.groups[own.group - system.groups.data()],
                      {{own.name, changed(own.value)}});
  for (world::Group& group : system.groups) {
    const world::MachineSpec machine = system.machine_of(group);
    for (const auto& [name, time] :
         {std::pair{"sync", machine.sync}, {"page_read", machine.page_read}})
      if (!time.is_fixed()) group.change_machine(name, change(time).text());
    change_actions(group, [&](handlers::Action& action) {
      if (action.is_work() && !action.work_time().is_fixed())
        action.arguments = {change(action.work_time()).text()};
    });
  }
}

double requests_to_meet_stalls(const world::System& system, double negligible) {
  double requests = 0;
  for (const core::Distribution& time : drawn_times(system)) {
    const auto stall = std::max<core::Duration>(std::chrono::seconds(1), 20 * time.mean());
    core::Rng rng(1);
    double stalls = 0, stalled_ms = 0;
    for (int i = 0; i < kTimeDraws; ++i)
      if (const core::Duration draw = time.draw(rng); draw > stall) {
        ++stalls;
        stalled_ms += core::to_ms(draw);
      }
    if (stalled_ms > negligible * kTimeDraws * core::to_ms(time.mean()))
      requests = std::max(requests, kTimeDraws * std::min(2.0, 10 / stalls));
  }
  return requests;
}

double draws_per_request(const world::System& system, const core::Distribution& time) {
  constexpr double kMessages = 20;
  core::Distribution delay;
  return core::parse(system.link.distribution, delay) && delay == time ? kMessages : 1;
}

double widest_fan_out(const outcome::Outcome& outcome) {
  const std::uint64_t requests = std::max<std::uint64_t>(1, outcome.all.ended());
  std::uint64_t most = requests;
  for (const outcome::Connection& connection : outcome.connections)
    most = std::max(most, connection.calls);
  return static_cast<double>(most) / static_cast<double>(requests);
}

std::string time_with_unseen_tail(const world::System& system, double rate, double negligible) {
  for (const core::Distribution& time : drawn_times(system)) {
    core::Rng rng(1);
    double mean = 0, mean_square = 0;
    for (int i = 0; i < kTimeDraws; ++i) {
      const double ms = core::to_ms(time.draw(rng));
      mean += ms / kTimeDraws;
      mean_square += ms * ms / kTimeDraws;
    }
    const double error = std::sqrt(std::max(0.0, mean_square - mean * mean) / kTimeDraws);
    const double unseen_ms = 0.999 * core::to_ms(time.mean()) - mean - 5 * error;
    if (unseen_ms * rate * draws_per_request(system, time) > 1000 * negligible) return time.text();
  }
  return "";
}

core::Duration longest_deadline(const world::System& system) {
  core::Duration longest{};
  for (const world::Group& group : system.groups)
    longest = std::max(longest, duration_of(group, group.kind->descriptor.load.deadline));
  return longest;
}

core::Duration longest_patience(const world::System& system) {
  core::Duration longest{};
  for (const OwnSetting& setting : own_settings(system)) {
    const bool is_of_protocol = setting.callee != nullptr
                                    ? setting.time() > std::chrono::seconds(1) ||
                                          setting.callee->contract.offer.is_lock() ||
                                          setting.callee->contract.offer.is_topic()
                                    : !is_cache(*setting.group) && !is_users(*setting.group);
    if (is_of_protocol &&
        (setting.time() > setting.default_time() ||
         setting.default_time() > std::chrono::seconds(2)) &&
        setting.time() <= kLongestPatience)
      longest = std::max(longest, setting.time());
  }
  return longest;
}

Period quota_period(const world::System& system) {
  // Of any queue of requests. The other periods of a cache are lifetimes.
  constexpr std::string_view kRateLimitPeriod = "limit.period";
  Period longest;
  for (const OwnSetting& own : own_settings(system, core::LateEffect::period))
    if (own.group->kind->works && (!is_cache(*own.group) || own.name == kRateLimitPeriod) &&
        own.callee == nullptr && own.time() > longest.length)
      longest = {own.group->name, own.name, own.time()};
  return longest;
}

core::Duration longest_cycle(const world::System& system) {
  core::Duration longest = std::chrono::seconds(1);
  for (const OwnSetting& own : own_settings(system))
    if (own.callee != nullptr || (!is_cache(*own.group) && !is_users(*own.group)))
      if (own.time() <= std::chrono::minutes(10)) longest = std::max(longest, own.time());
  // What a restart has wiped out may be missing until a timer writes it again.
  for (const DataUse& use : trace_data(system))
    if (use.writes() && (use.is_volatile() || is_cache(*use.store)) &&
        use.period <= std::chrono::minutes(10))
      longest = std::max(longest, use.period);
  return longest;
}

}  // namespace review
