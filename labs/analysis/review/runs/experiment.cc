#include "labs/analysis/review/runs/experiment.h"

#include <limits>
#include <utility>

#include "labs/analysis/review/runs/groups.h"
#include "labs/engine/catalog/labs.h"

namespace review {
namespace {

std::shared_ptr<const std::string> text_with_users_off(world::System system) {
  for (world::Group& group : system.groups)
    if (is_users(group))
      change_settings(group, {{std::string(group.kind->descriptor.load.active), "false"}});
  return std::make_shared<const std::string>(guide::format_system_toml(std::move(system)));
}

}  // namespace

double latency_ms(const outcome::Requests& requests, double share) {
  const auto rank = static_cast<std::uint64_t>(share * static_cast<double>(requests.ended()));
  return requests.latency_ms_at(rank).value_or(std::numeric_limits<double>::infinity());
}

outcome::Account make_account(const world::World& world) {
  return outcome::Account(world.nodes(),
                          {.max_rows = 1 << 24, .max_latency = std::chrono::seconds(10)});
}

// The world is built from the text, as it will be when the run is shown.
Experiment::Experiment(Runner& runner, const world::System& system, double scale,
                       std::uint64_t seed)
    : runner_(runner),
      evidence_{.system = text_with_users_off(system), .seed = seed, .scale = scale},
      world_(guide::parse_system_toml(*evidence_.system, catalog::kind_resolver()), seed),
      account_(make_account(world_)) {
  for (const world::Group& group : system.groups)
    if (is_active(group)) users_.push_back(group.name);
  world_.add_listener(&account_);
  world_.add_listener(&detections_);
  run_for(std::chrono::seconds(spans_regions(system) ? 6 : 3));
}

Experiment::Experiment(const Experiment& other)
    : runner_(other.runner_),
      users_(other.users_),
      evidence_(other.evidence_),
      world_(other.world_),
      account_(other.account_),
      detections_(other.detections_) {
  world_.add_listener(&account_);
  world_.add_listener(&detections_);
}

void Experiment::start_users() {
  for (const std::string& name : users_)
    give("set " + name + " " + std::string(system().find(name)->kind->descriptor.load.active) +
         "=true");
}

void Experiment::multiply_load(double factor) {
  for (const std::string& name : users_) {
    const world::Group& users = *system().find(name);
    const std::string rate(users.kind->descriptor.load.rate);
    give("set " + name + " " + rate + "=" + core::text(number_of(users, rate) * factor));
  }
}

bool Experiment::give(const std::string& command) try {
  run_for({});  // As in a replay, what is due now comes first.
  world_.apply(command);
  evidence_.commands.emplace_back(now(), command);
  return true;
} catch (const world::BadCommand&) {
  return false;
}

void Experiment::run_for(core::Duration time) try {
  const auto is_cancelled = [&, events = 0u]() mutable {
    return events++ % 4096 == 0 && !runner_.go_on();
  };
  if (!world_.run_until(now() + time, is_cancelled)) throw Cancelled{};
  account_.advance_time(now());
} catch (const world::BadCommand& stuck) {
  throw guide::BadLab(stuck.what());
}

outcome::Requests Experiment::requests(core::Time from, core::Time until,
                                       Requirements::Latency::Of of) const {
  using Of = Requirements::Latency::Of;
  if (of != Of::reads && of != Of::writes) return account_.requests(from, until);
  outcome::RequestFilter filter{
      .endpoints = {std::string(of == Of::writes ? outcome::kWrites : outcome::kReads)}};
  for (const std::string& endpoint : account_.endpoint_names()) {
    if (endpoint == outcome::kReads || endpoint == outcome::kWrites) continue;
    const bool writes = std::ranges::any_of(system().groups, [&](const world::Group& group) {
      return is_users(group) && is_writing_endpoint(group, endpoint);
    });
    if (writes == (of == Of::writes)) filter.endpoints.push_back(endpoint);
  }
  return account_.requests(from, until, filter);
}

Evidence Experiment::evidence(std::string title, core::Time focus) {
  if (!std::exchange(is_counted_, true)) ++runner_.runs;
  Evidence run = evidence_;
  run.title = std::move(title);
  run.focus = std::min(focus, now());
  run.end = now();
  return run;
}

}  // namespace review
