// A backup server for any store. It stands beside the store and reads its change feed
// (feed/feed_reader.h), so it sees every write, whoever makes it, and no request waits for it. It
// archives the changes in a log, from which it takes full and incremental snapshots (archive.h). A
// restore writes the old values back through the store's own protocol, so they reach every replica,
// and the restore can itself be undone.
//
// Guarantees
//   1. A restore returns the data as it was at that moment, for any moment since
//      the oldest intact full snapshot. That includes moments at which this node was down, as far as
//      the feed has kept them. If it is behind, it restores the other keys when their changes arrive.
//   2. A damaged snapshot is never restored. An earlier one and more of the log replace it.
//   3. A restore finishes despite crashes. It does not stop the store's callers, and may overwrite
//      what they write meanwhile.
//
// Siblings are archived and restored as one value that has them all.
#pragma once
#include "mechanisms/serving/upstreams.h"
#include "mechanisms/storage/backup/insides.h"
#include "mechanisms/storage/feed/feed_reader.h"

namespace backup {

enum class TimerKind : std::uint8_t { snapshot, tick };
constexpr auto names(TimerKind) { return std::array<std::string_view, 2>{"snapshot", "tick"}; }

class Server {
 public:
  using Messages = serving::WithUpstreamMessages<storage::ChangeBatch>;
  using Requests = core::Types<serving::Request>;
  using Timers = core::Types<TimerKind, feed::ReaderTimer, serving::UpstreamTimer>;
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
                           serving::metrics_of(serving::kUpstream));

  Server(const core::Roster& roster, const Settings& settings, Archive archive);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const storage::ChangeBatch& m);
  void on_message(Step& step, core::NodeId from, const serving::UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    drain_results(step);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<feed::ReaderTimer> timer) { reader_.on_timer(step, timer); }
  void on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value);
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const { return shown_; }
  core::RoleInfo role_info() const { return {is_restoring() ? "restoring" : "archiving", 0}; }

 private:
  void drain_results(Step& step);
  void report_metrics(Step& step);

  // snapshots.cc
  void take_snapshot(Step& step);
  void expire_backups(Step& step);
  std::string corrupt_snapshot(Step& step, const std::string& which);

  // restore.cc
  bool is_restoring() const { return !archive_.plan.rows.empty(); }
  std::string begin_restore(Step& step, const std::string& when, const std::string& prefix);
  void restore_late_changes(Step& step, const std::vector<LogEntry>& entries);
  void add_to_plan(Step& step, RestorePlan plan, Changes rows);
  void continue_restore(Step& step);
  void on_row_restored(Step& step, const serving::UpstreamClient::Result& result);
  void finish_restore(Step& step);

  core::NodeId self_;
  Settings settings_;
  serving::Upstreams upstreams_;  // One: the store.
  feed::FeedReader reader_;
  Archive archive_;     // Without its `feed`, which the reader has.
  Changes unrestored_;  // The rows of the plan that have yet to be sent, or sent again.
  std::map<std::uint64_t, LogEntry> restoring_;  // The rows that are on their way, by operation.
  std::uint64_t snapshot_changes_ = 0;
  Insides shown_;
};

}  // namespace backup
