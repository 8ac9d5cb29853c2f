// A backup server for any store. It stands between the store and its callers, and offers the same
// operations. Each write is added to an archived log (archiver.h), from which it takes full and
// incremental snapshots (archive.h). A restore writes the old values back through the store's own
// protocol, so they reach every replica, and the restore can itself be undone.
//
// Guarantees, if the store is linearizable (a system in which writes bypass this node is refused):
//   1. A restore returns the data as it was archived at that moment, for any moment since the oldest
//      intact full snapshot. A write is archived before it is acknowledged, unless its result cannot
//      be read back at that time.
//   2. A damaged snapshot is never restored. An earlier one and more of the log replace it.
//   3. A restore finishes despite crashes. Until then, callers cannot write.
//
// Of another store, it may archive a stale value, or only one of several siblings.
#pragma once
#include "mechanisms/serving/upstreams.h"
#include "mechanisms/storage/backup/archiver.h"
#include "mechanisms/storage/backup/insides.h"

namespace backup {

enum class TimerKind : std::uint8_t { snapshot, recheck };
constexpr auto names(TimerKind) { return std::array<std::string_view, 2>{"snapshot", "recheck"}; }

class Server {
 public:
  using Messages =
      serving::WithUpstreamMessages<serving::Request, serving::Probe, serving::Invalidate>;
  using Requests = core::Types<serving::Request>;
  using Timers = core::Types<TimerKind, serving::QueueTimer, serving::UpstreamTimer>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Durable = Archive;
  using Settings = backup::Settings;
  using Insides = backup::Insides;
  using Step = core::Step;
  // A restore drill, whenever the snapshots change.
  class Invariants {
   public:
    std::string after(std::span<const Server* const> servers, std::size_t stepped);

   private:
    std::uint64_t snapshot_changes_ = 0;
  };
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"snapshot", "Take the next snapshot now."},
      core::AdminCommand{"mark NAME", "Name this moment, to restore it later."},
      core::AdminCommand{"restore MOMENT [PREFIX]",
                         "Restore all keys, or those with this prefix, to a mark, a time (14s), or "
                         "some time ago (-5s)."},
      core::AdminCommand{"corrupt [NUMBER]",
                         "Damage this snapshot, or the latest, as a failing disk would."}};
  static constexpr auto kMetrics =
      core::concat_metrics(std::array{&kKeys, &kSnapshots, &kRestores, &kDamaged},
                           serving::kQueueMetrics, serving::metrics_of(serving::kUpstream));

  Server(const core::Roster& roster, const Settings& settings, Archive archive);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const serving::Request& m) {
    queue_.on_request(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const serving::Probe& m) {
    queue_.on_probe(step, from, m, upstreams_.reachable(step.now));
  }
  void on_message(Step&, core::NodeId, const serving::Invalidate&) {}
  void on_message(Step& step, core::NodeId from, const serving::UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    drain_results(step);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<serving::QueueTimer> timer);
  void on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value);
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const { return shown_; }
  core::RoleInfo role_info() const { return {is_restoring() ? "restoring" : "archiving", 0}; }

 private:
  Archiver::Context context(Step& step) {
    return {.step = step, .archive = archive_, .store = upstreams_[0]};
  }
  void forward_request(Step& step, serving::Ticket ticket);
  void drain_results(Step& step);
  void report_metrics(Step& step);

  // snapshots.cc
  void take_snapshot(Step& step);
  void expire_backups(Step& step);
  std::string corrupt_snapshot(Step& step, const std::string& which);

  // restore.cc
  bool is_restoring() const { return !archive_.plan.rows.empty(); }
  std::string begin_restore(Step& step, const std::string& when, const std::string& prefix);
  void continue_restore(Step& step);
  void on_row_restored(Step& step, const Archiver::Write& write);
  void finish_restore(Step& step);

  Settings settings_;
  serving::RequestQueue queue_;
  serving::Upstreams upstreams_;  // One: the store.
  Archive archive_;
  Archiver archiver_;
  Changes unrestored_;         // The rows of the plan that have yet to be sent, or sent again.
  std::size_t restoring_ = 0;  // Those that are on their way.
  std::uint64_t snapshot_changes_ = 0;
  Insides shown_;
};

}  // namespace backup
