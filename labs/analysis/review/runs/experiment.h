// One run of a review. It notes its commands, so that it can be shown again. A copy has the same past and
// goes on by itself, so that many faults can start from one warm system.
#pragma once
#include <atomic>

#include "labs/analysis/compare/parallel_for.h"
#include "labs/analysis/review/evidence.h"
#include "labs/analysis/review/requirements.h"
#include "labs/analysis/review/runs/action_tally.h"
#include "labs/analysis/review/runs/disk_space.h"
#include "labs/analysis/review/runs/kept_events.h"
#include "labs/analysis/review/runs/metric_events.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/workload.h"
#include "labs/analysis/trials/trial_run.h"
#include "labs/engine/world/simulated.h"

namespace review {

using outcome::Usage;
using world::Nodes;

inline double seconds(core::Duration length) { return core::to_ms(length) / 1000; }

inline core::Duration from_seconds(double length) {
  return std::chrono::ceil<std::chrono::milliseconds>(
      std::chrono::duration<double>(std::min(length, 1e9)));
}
// Of the requests that have ended, in ms. A failed one counts as infinitely slow.
double latency_ms(const outcome::Requests& requests, double share);
// A review keeps each request, and waits for it as long as the users do, up to ten minutes.
outcome::Account make_account(const world::World& world);

struct Cancelled {};

// What all experiments of a review share.
struct Runner {
  unsigned threads = 1;
  std::function<bool()> go_on;
  std::function<void()> on_tick = [] {};  // On the thread that waits in map().
  std::atomic<std::size_t> runs = 0;

  // The results of `work` for each item, in their order.
  template <class Item, class Work>
  auto map(const std::vector<Item>& items, const Work& work) {
    std::vector<decltype(work(items[0]))> results(items.size());
    compare::parallel_for(
        items.size(), threads, [&](std::size_t i, const auto&) { results[i] = work(items[i]); },
        [&](double) { on_tick(); });
    return results;
  }
};

class Experiment final : public check::TrialRun {
 public:
  enum class Start : std::uint8_t { after_elections, at_once };
  // The users are still off. Throws guide::BadLab.
  Experiment(Runner& runner, const world::System& system, std::uint64_t seed = 1,
             Start start = Start::after_elections);
  // With this many requests a second, or else with as many as may be simulated.
  Experiment(Runner& runner, const Design& design, double rate);
  Experiment(const Experiment& other);

  void await_elections();
  void start_users();
  // If any timer is started early, this starts all of them, as midnight would.
  void start_rare_jobs();
  void start_job(const Period& timer);
  void start_job(const Period& timer, std::int64_t tick);
  void set_pace(const Pace& pace);
  void set(const std::string& group, const std::string& setting, const std::string& value);
  bool give(const std::string& command) override;
  void run_for(core::Duration time) override;  // Throws Cancelled.
  void add_listener(record::Listener& listener) { world_.add_listener(&listener); }
  void remove_listener(record::Listener& listener) { world_.remove_listener(&listener); }

  core::Time now() const { return world_.now(); }
  bool has_users() const { return has_users_; }
  bool sends_load(const world::Group& group) const {
    return std::ranges::count(users_, group.name) > 0;
  }
  const Pace& pace() const { return pace_; }
  // Requests per second at that pace: of all kinds together, and of the rarest one.
  double rate() const;
  double rarest_rate() const;
  double write_rate() const;  // Of the system's own load, whatever the pace.
  const world::World& world() const override { return world_; }
  const world::System& system() const { return world_.system(); }
  const outcome::Account& account() const override { return account_; }
  const KeptEvents& reports() const { return reports_; }  // Violations and alerts.
  // The audited calls of timers, from before the users have started.
  const KeptEvents& early_calls() const { return early_calls_; }
  const MetricEvents& detections() const { return detections_; }
  // Whether that timer has done all its steps since then, in each shard and cell of its group.
  bool has_run_job(const Period& timer, core::Time since) const;
  // Of its whole periods since then, the share in which some node has finished it.
  double finished_share(const Period& timer, core::Time since) const;
  const MetricEvents& unpublished() const { return unpublished_; }
  const DiskShares& disk_shares() const { return disks_.shares(); }
  ActionCounts action_counts() const;
  Usage usage() const { return account_.usage(); }
  outcome::Requests requests(core::Time from, core::Time until) const {
    return account_.requests(from, until);
  }
  Evidence evidence(std::string title, core::Time focus);

 private:
  void add_own_listeners();
  std::vector<double> rates() const;

  Runner& runner_;
  std::vector<std::string> users_;  // The groups that were active.
  Pace pace_;
  Evidence evidence_;
  world::SimulatedWorld world_;
  outcome::Account account_;
  MetricEvents detections_, jobs_, unpublished_;
  DiskSpace disks_;
  KeptEvents reports_, early_calls_;
  std::map<std::pair<std::string, std::string>, std::int64_t> job_starts_;  // By group and timer.
  bool has_users_ = false;
  bool is_counted_ = false;  // Among the runs: once it is evidence for anything.
};

}  // namespace review
