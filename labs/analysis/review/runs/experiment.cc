#include "labs/analysis/review/runs/experiment.h"

#include <limits>
#include <numeric>
#include <utility>

#include "labs/analysis/review/runs/aged_system.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/engine/world/groups/groups.h"

namespace review {
namespace {

std::shared_ptr<const std::string> text_with_users_off(world::System system) {
  for (world::Group& group : system.groups)
    if (is_users(group))
      change_settings(group, {{std::string(group.kind->descriptor.load.active), "false"}});
  return std::make_shared<const std::string>(guide::format_system_toml(std::move(system)));
}

bool has_own_handlers(world::System system) {
  bool has_any = false;
  for (world::Group& group : system.groups)
    change_actions(group, [&](const handlers::Action& action) {
      has_any |= action.varies() || !action.is_work();
    });
  return has_any;
}

bool shows_detection(const core::Metric& metric) { return metric.shows_detection; }
bool counts_jobs(const core::Metric& metric) {
  return metric.meaning == core::Metric::Meaning::finished_job;
}
bool counts_unpublished(const core::Metric& metric) {
  return metric.meaning == core::Metric::Meaning::unpublished;
}
bool is_report(const record::Event& event) {
  return event.kind == record::EventKind::violation ||
         (event.kind == record::EventKind::note && event.value == 1);
}
bool is_about_call(const record::Event& event) {
  return event.kind == record::EventKind::invoke || event.kind == record::EventKind::complete;
}

}  // namespace

double latency_ms(const outcome::Requests& requests, double share) {
  const auto rank = static_cast<std::uint64_t>(share * static_cast<double>(requests.ended()));
  return requests.latency_ms_at(rank).value_or(std::numeric_limits<double>::infinity());
}

outcome::Account make_account(const world::World& world) {
  const auto timeout = std::clamp<core::Duration>(
      longest_deadline(world.system()), std::chrono::seconds(10), std::chrono::minutes(10));
  return outcome::Account(world.nodes(), {.max_rows = 1 << 24, .max_latency = timeout});
}

// The world is built from the text, as it will be when the run is shown.
Experiment::Experiment(Runner& runner, const world::System& system, std::uint64_t seed, Start start)
    : runner_(runner),
      evidence_{.system = text_with_users_off(system), .rules = system.rules, .seed = seed},
      world_(system_of(evidence_), seed),
      account_(make_account(world_)),
      detections_(system, shows_detection),
      jobs_(system, counts_jobs),
      unpublished_(system, counts_unpublished, /*resolution=*/std::chrono::milliseconds(20)),
      reports_(is_report),
      early_calls_(is_about_call) {
  for (const world::Group& group : system.groups)
    if (is_active(group)) users_.push_back(group.name);
  world_.hide_insides();  // Nobody looks at them, and they would take a third of the time.
  if (has_own_handlers(system)) world_.add_effect_check(ActionTally().clone());
  add_own_listeners();
  if (start == Start::after_elections) await_elections();
}

void Experiment::await_elections() {
  run_for(std::chrono::seconds(spans_regions(system()) ? 6 : 3));
}

Experiment::Experiment(Runner& runner, const Design& design, double rate)
    : Experiment(runner, aged_system(design, std::min(rate, design.assumptions.simulated_rate)),
                 design.assumptions.seed) {
  evidence_.scale = std::max(1.0, rate / design.assumptions.simulated_rate);
}

Experiment::Experiment(const Experiment& other)
    : runner_(other.runner_),
      users_(other.users_),
      pace_(other.pace_),
      evidence_(other.evidence_),
      world_(other.world_),
      account_(other.account_),
      detections_(other.detections_),
      jobs_(other.jobs_),
      unpublished_(other.unpublished_),
      disks_(other.disks_),
      reports_(other.reports_),
      early_calls_(other.early_calls_),
      job_starts_(other.job_starts_),
      has_users_(other.has_users_) {
  add_own_listeners();
}

void Experiment::add_own_listeners() {
  world_.add_listener(&account_);
  world_.add_listener(&detections_);
  world_.add_listener(&disks_);
  for (MetricEvents* events : {&jobs_, &unpublished_})
    if (events->has_metrics()) world_.add_listener(events);
  if (system().judge) world_.add_listener(&reports_);
  if (!has_users_) world_.add_listener(&early_calls_);
}

void Experiment::start_users() {
  if (!std::exchange(has_users_, true)) world_.remove_listener(&early_calls_);
  for (const std::string& name : users_)
    give("set " + name + " " + std::string(system().find(name)->kind->descriptor.load.active) +
         "=true");
}

void Experiment::start_rare_jobs() {
  const std::vector<Period> timers = timers_of(system());
  if (std::ranges::none_of(timers, is_started_early)) return;
  for (const Period& timer : timers) start_job(timer);
}

// Each start has a `{tick}` of its own, from a year that no run reaches. A job that runs once for each tick
// would otherwise skip all starts but the first.
void Experiment::start_job(const Period& timer) {
  start_job(timer,
            std::chrono::years(1) / timer.length + ++job_starts_[{timer.group, timer.setting}]);
}

void Experiment::start_job(const Period& timer, std::int64_t tick) {
  for (const core::NodeId node : nodes_of(system(), timer.group))
    give("send " + selector_of(world_, {node}) + " run " +
         timer.setting.substr(handlers::kSettingPrefix.size()) + " " + std::to_string(tick));
}

void Experiment::set_pace(const Pace& pace) {
  for (const std::string& name : users_) {
    const world::Group& users = *system().find(name);
    const core::SettingValues before = settings_for(users, pace_);
    for (const auto& setting : settings_for(users, pace))
      if (std::ranges::count(before, setting) == 0)
        give("set " + name + " " + setting.first + "=" + setting.second);
  }
  pace_ = pace;
}

std::vector<double> Experiment::rates() const {
  std::vector<double> all;
  for (const std::string& name : users_)
    for (const auto& [endpoint, own] : request_rates(*system().find(name)))
      all.push_back(pace_.applied_to(own));
  return all;
}

double Experiment::rate() const {
  const std::vector<double> all = rates();
  return std::accumulate(all.begin(), all.end(), 0.0);
}

double Experiment::rarest_rate() const {
  const std::vector<double> all = rates();
  return all.empty() ? 0 : std::ranges::min(all);
}

double Experiment::write_rate() const {
  double total = 0;
  for (const std::string& name : users_)
    for (const auto& [endpoint, own] : request_rates(*system().find(name)))
      if (endpoint == outcome::kWrites || is_writing_endpoint(*system().find(name), endpoint))
        total += own;
  return total;
}

bool Experiment::has_run_job(const Period& timer, core::Time since) const {
  const world::Group& group = *system().find(timer.group);
  const std::string handler = timer.setting.substr(handlers::kSettingPrefix.size());
  for (std::size_t cluster = 0; cluster < group.cluster_count(); ++cluster) {
    const std::size_t first = nodes_of(system(), group.name)[cluster * group.shard_size()];
    const auto is_member = [&](core::NodeId node) {
      return node >= first && node < first + group.shard_size();
    };
    if (!jobs_.first_after(since, is_member, handler)) return false;
  }
  return true;
}

double Experiment::finished_share(const Period& timer, core::Time since) const {
  const std::string handler = timer.setting.substr(handlers::kSettingPrefix.size());
  const auto is_member = [&](core::NodeId node) {
    return group_of(system(), node).name == timer.group;
  };
  double periods = 0, finished = 0;
  for (core::Time begin = since + timer.length - (since - core::kStart) % timer.length;
       begin + timer.length <= now(); begin += timer.length) {
    ++periods;
    finished += jobs_.first_after(begin - core::Duration(1), is_member, handler).value_or(now()) <
                begin + timer.length;
  }
  return periods > 0 ? finished / periods : 1;
}

ActionCounts Experiment::action_counts() const {
  for (const auto& check : world_.effect_checks())
    if (const auto* const tally = dynamic_cast<const ActionTally*>(check.get()))
      return tally->counts();
  return {};
}

void Experiment::set(const std::string& group, const std::string& setting,
                     const std::string& value) {
  std::string command = "set " + group + "." + setting + "=";
  core::TextWriter(command).put(value);  // In quotes, since it may have several words.
  give(command);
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

Evidence Experiment::evidence(std::string title, core::Time focus) {
  if (!std::exchange(is_counted_, true)) ++runner_.runs;
  Evidence run = evidence_;
  run.title = std::move(title);
  run.focus = std::min(focus, now());
  run.end = now();
  return run;
}

}  // namespace review
