#include "labs/analysis/review/variants/slow_jobs.h"

#include <numeric>

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/workload.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"

namespace review {
namespace {

constexpr core::Duration kNoticeable = std::chrono::milliseconds(500);

world::Group& group_named(world::System& system, const std::string& name) {
  return *std::ranges::find(system.groups, name, &world::Group::name);
}

// A request is more likely to meet a long run of a job than a short one. This is the mean length of the
// run that it meets (the inspection paradox: Feller, An Introduction to Probability Theory, II, I.4).
core::Duration length_as_met(const core::Distribution& time) {
  constexpr int kDraws = 20'000;
  core::Rng rng(1);
  double sum = 0, squares = 0;
  for (int i = 0; i < kDraws; ++i) {
    const double length = seconds(time.draw(rng));
    sum += length;
    squares += length * length;
  }
  return from_seconds(sum > 0 ? std::min(squares / sum, 3600.0) : 0);  // No step may be longer.
}

std::string lengthen_steps(world::System& system) {
  const HandlerNames jobs = handlers_only_behind(system, all_jobs());
  std::string gap;
  for (world::Group& group : system.groups)
    change_actions(group, [&](handlers::Action& action, const std::string& handler, std::size_t) {
      if (!action.is_work() || action.work_time().is_fixed() ||
          !jobs.contains({group.name, handler}))
        return;
      const core::Duration length = length_as_met(action.work_time());
      if (length < kNoticeable) return;
      gap = "But " + describe_action({group.name, handler}, action) +
            " runs too seldom to show how long it can take. If it takes " + wording::time(length) +
            ", this is no longer met. Give it that time to see why.";
      action.arguments = {core::text(length)};
    });
  return gap;
}

// Of the groups that only jobs reach.
std::string lengthen_service_times(world::System& system) {
  const HandlerNames jobs = handlers_behind(system, all_jobs()),
                     requests = handlers_behind(system, std::not_fn(all_jobs()));
  std::string gap;
  for (world::Group& group : system.groups) {
    const auto is_in = [&](const HandlerNames& handlers) {
      return std::ranges::contains(handlers, group.name, &HandlerNames::value_type::first);
    };
    const std::string setting(group.kind->descriptor.workers.time);
    core::Distribution time;
    if (!is_in(jobs) || is_in(requests) || !core::parse(setting_of(group, setting), time) ||
        time.is_fixed())
      continue;
    const core::Duration length = length_as_met(time);
    if (length < kNoticeable) continue;
    gap = "But " + wording::group(group.name + "." + setting) +
          " is drawn too seldom to show how long it can be. If it is " + wording::time(length) +
          ", this is no longer met. Give it that time to see why.";
    change_settings(group, {{setting, core::text(length)}});
  }
  return gap;
}

// A worker that is held for a call is also held for its backoff, as it is by a `wait`.
std::string add_backoffs(world::System& system) {
  const world::System drawn = system;
  const HandlerNames jobs = handlers_only_behind(drawn, all_jobs());
  std::string gap;
  for (const DataUse& call : trace_data(drawn)) {
    if (call.store == nullptr || !jobs.contains({call.step.group, call.step.handler}) ||
        !has_any_setting(*call.service, "hold_workers=true") ||
        !std::ranges::contains(own_settings(drawn, core::LateEffect::chance), call.store,
                               &OwnSetting::group))
      continue;
    const std::string prefix = world::connection_prefix(call.store->name);
    core::Duration backoff{};
    if (number_of(*call.service, prefix + kAttemptsSetting) < 2 ||
        !core::parse(setting_of(*call.service, prefix + "retry.base"), backoff) ||
        backoff < kNoticeable)
      continue;
    const std::string handler = std::string(handlers::kSettingPrefix) + call.step.handler;
    const std::string longer = setting_of(*call.service, handler) + "; wait " + core::text(backoff);
    if (handlers::Handler parsed; !handlers::parse_handler(longer, parsed).empty()) continue;
    change_settings(group_named(system, call.step.group), {{handler, longer}});
    gap = "But " + describe_action(call.step, call.action) +
          " sometimes fails, and then holds its worker for a backoff of " + wording::time(backoff) +
          ". This is then no longer met. Shorten that backoff.";
  }
  return gap;
}

// The trials start all timers together. But two timers come to differ by every multiple of their periods' greatest common
// divisor, and so only the remainder of a job's first wait keeps it apart from the other.
std::string cut_first_waits(world::System& system) {
  const std::vector<Period> timers = timers_of(system);
  std::string gap;
  for (const Period& timer : timers) {
    core::Duration step = timer.length;
    for (const Period& other : timers)
      step = core::Duration(std::gcd(step.count(), other.length.count()));
    bool is_first = true;
    change_actions(group_named(system, timer.group), [&](handlers::Action& action,
                                                         const std::string& handler, std::size_t) {
      if (std::string(handlers::kSettingPrefix) + handler != timer.setting) return;
      is_first = is_first && action.operation == handlers::kWait && action.work_time().is_fixed();
      if (!is_first || action.work_time().mean() < std::max(step, kNoticeable)) return;
      action.arguments = {
          core::text(action.work_time().mean() % step + std::chrono::milliseconds(1))};
      gap = "But in time the work of " + wording::group(timer.group + "." + timer.setting) +
            " falls together with that of another timer, and this is then no longer met. Give them "
            "the same period.";
    });
  }
  return gap;
}

}  // namespace

std::string worsen_jobs(world::System& system) {
  std::vector gaps{lengthen_steps(system), lengthen_service_times(system), cut_first_waits(system),
                   add_backoffs(system)};
  std::erase(gaps, "");
  return strings::join(gaps, " ");
}

}  // namespace review
