#include "labs/analysis/review/runs/random_times.h"

#include <numeric>

#include "labs/engine/world/groups/groups.h"

namespace review {

RandomTimes times_of_steps(const world::System& system, const HandlerNames& handlers) {
  RandomTimes times;
  for (world::Group group : system.groups)
    change_actions(group, [&](const handlers::Action& action, const std::string& handler,
                              std::size_t position) {
      if (handlers.contains({group.name, handler}) && action.is_work() &&
          !action.work_time().is_fixed())
        times.push_back({group.name, std::string(handlers::kSettingPrefix) + handler, position,
                         action.work_time()});
    });
  return times;
}

RandomTimes times_on_way(const world::System& system, const HandlerNames& handlers) {
  RandomTimes times = times_of_steps(system, handlers);
  for (const world::Group& group : system.groups) {
    const std::string setting(group.kind->descriptor.workers.time);
    if (core::Distribution time;
        std::ranges::count(handlers, group.name, &HandlerNames::value_type::first) > 0 &&
        core::parse(setting_of(group, setting), time) && !time.is_fixed())
      times.push_back({.group = group.name, .setting = setting, .time = time});
  }
  return times;
}

Draws draws_within(const RandomTimes& times, Band band) {
  constexpr std::size_t kRequests = 100'000;
  core::Rng rng(1);
  std::vector<std::pair<core::Duration, Draws>> requests(kRequests);
  for (auto& [sum, draws] : requests)
    for (const RandomTime& random : times) sum += draws.emplace_back(random.time.draw(rng));
  std::ranges::sort(requests);
  const auto first = std::min(static_cast<std::size_t>(band.from * kRequests), kRequests - 1),
             last = std::max(static_cast<std::size_t>(band.until * kRequests), first + 1);
  Draws means(times.size());
  for (std::size_t request = first; request < last; ++request)
    for (std::size_t i = 0; i < means.size(); ++i)
      means[i] += requests[request].second[i] / static_cast<std::int64_t>(last - first);
  return means;
}

Experiment with_draws(Experiment experiment, const RandomTimes& times, const Draws& draws) {
  world::System system = experiment.system();
  for (world::Group& group : system.groups)
    for (std::size_t i = 0; i < times.size(); ++i) {
      const RandomTime& random = times[i];
      if (random.group != group.name) continue;
      if (random.position == 0) change_settings(group, {{random.setting, core::text(draws[i])}});
      change_actions(
          group, [&](handlers::Action& action, const std::string& handler, std::size_t position) {
            if (position == random.position &&
                std::string(handlers::kSettingPrefix) + handler == random.setting)
              action.arguments = {core::text(draws[i])};
          });
      experiment.set(group.name, random.setting, setting_of(group, random.setting));
    }
  return experiment;
}

}  // namespace review
