// Settings, known bugs and metrics of a Spanner node.
#pragma once
#include <array>

#include "mechanisms/consensus/any_settings.h"
#include "mechanisms/consensus/store/range_settings.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/time/ntp/settings.h"

namespace spanner {

enum class ClockSource : std::uint8_t {
  truetime,  // An interval. A commit waits until its timestamp is certainly past (Spanner).
  // A point in time and a bound on clock skew. Commits do not wait; uncertain reads restart
  // (CockroachDB).
  hybrid,
};
constexpr auto names(ClockSource) { return std::array<std::string_view, 2>{"truetime", "hybrid"}; }

enum class ReadPreference : std::uint8_t { leader, nearest };
constexpr auto names(ReadPreference) {
  return std::array<std::string_view, 2>{"leader", "nearest"};
}

struct Flaws {
  bool understate_error{}, no_commit_wait{}, keep_lease{}, no_drain{};
  FIELDS(Flaws, understate_error, no_commit_wait, keep_lease, no_drain)
  static constexpr std::array kDeclared{
      core::Setting{"understate_error", "", "", "",
                    "Treats its clock as exact, whatever its error bound."},
      core::Setting{"no_commit_wait", "", "", "",
                    "Answers before the commit's timestamp is certainly past."},
      core::Setting{"keep_lease", "", "", "",
                    "A leader goes on serving when its lease has run out."},
      core::Setting{"no_drain", "", "", "",
                    "Splits or merges a range without waiting for its prepared transactions."}};
};

struct NtpSettings {
  ntp::ClientSettings client;
  FIELDS(NtpSettings, client)
  static constexpr std::array<core::Setting, 0> kDeclared{};
};

struct Settings {
  std::uint32_t ranges = 4;
  std::uint32_t copies = 0;
  std::uint32_t split_load = 0, split_keys = 0, merge_load = 0;
  ClockSource clocks = ClockSource::truetime;
  core::Duration clock_error = std::chrono::milliseconds(5);
  ReadPreference read_at = ReadPreference::leader;
  core::Duration staleness{};
  core::Duration retention = std::chrono::minutes(1);
  core::Duration lease = std::chrono::milliseconds(500);
  core::Duration close_interval = std::chrono::milliseconds(20);
  core::Duration pause = std::chrono::milliseconds(1);
  core::Duration attempt_timeout = std::chrono::milliseconds(500);
  std::uint32_t attempts = 10;
  Flaws flaws;
  consensus::AnySettings log;
  NtpSettings ntp;
  FIELDS(Settings, ranges, copies, split_load, split_keys, merge_load, clocks, clock_error, read_at,
         staleness, retention, lease, close_interval, pause, attempt_timeout, attempts, flaws, log,
         ntp)
  static constexpr std::array kDeclared{
      core::Setting{"ranges", "1", "1000", "ranges",
                    "How many ranges the keys are split into at first, each with a replicated log "
                    "of its own. Read at the start."},
      core::Setting{"copies", "0", "15", "nodes",
                    "On how many nodes each range is; 0: on all. Read at the start."},
      core::Setting{"split_load", "0", "1000000", "/s",
                    "A range with more accesses is split where half of them are; 0: never."},
      core::Setting{"split_keys", "0", "1000000", "keys",
                    "A range with more keys is split in the middle; 0: never."},
      core::Setting{"merge_load", "0", "1000000", "/s",
                    "Neighbors with fewer accesses in total are merged after some time; 0: never."},
      core::Setting{"clocks", "", "", "",
                    "Where timestamps come from: an interval, and commits wait (Spanner); or "
                    "hybrid clocks, and reads restart "
                    "(CockroachDB)."},
      core::Setting{"clock_error", "0", "1m", "",
                    "How far off a node's clock may be, if no time server tells it. With hybrid "
                    "clocks: how far two clocks may "
                    "differ."},
      core::Setting{
          "read_at", "", "", "",
          "Who serves read-only transactions: the leader, or the contacted node if it has a copy."},
      core::Setting{"staleness", "0", "1h", "",
                    "How far in the past such transactions read; 0: the present."},
      core::Setting{
          "retention", "10ms", "24h", "",
          "How long overwritten versions are kept. Reads from before that may be refused."},
      core::as_period(core::Setting{
          "lease", "10ms", "1m", "",
          "How long a leader may serve before a majority has to confirm it again.", "2s"}),
      core::Setting{
          "close_interval", "1ms", "1m", "",
          "How often leaders tell the other copies up to which timestamp they are complete."},
      core::Setting{"pause", "0", "1m", "",
                    "How long the application thinks between two steps of a transaction."},
      core::Setting{"attempt_timeout", "1ms", "1h", "",
                    "An attempt that makes no progress for this long is aborted.", "5s"},
      core::Setting{"attempts", "1", "1000", "",
                    "How often an aborted transaction is tried before its client is told."}};
  consensus::RangeSettings range_settings() const {
    consensus::RangeSettings result;
    result.ranges = ranges;
    result.copies = copies;
    result.split_load = split_load;
    result.split_keys = split_keys;
    result.merge_load = merge_load;
    result.rebalance = std::chrono::milliseconds(200);
    return result;
  }
  std::string conflict() const {
    return staleness >= retention
               ? "reads would ask for versions that are gone: set `retention` above `staleness`"
               : range_settings().conflict();
  }
};

namespace metrics {
using Kind = core::Metric::Kind;
using core::BetterDirection;
inline constexpr core::Metric kCommits{"spanner_commits_total", Kind::counter, "transactions",
                                       "Transactions that were committed.",
                                       BetterDirection::higher};
inline constexpr core::Metric kAborts{"spanner_aborts_total", Kind::counter, "transactions",
                                      "Aborted attempts. Most are retried.",
                                      BetterDirection::lower};
inline constexpr core::Metric kConflicts = core::with_meaning(
    core::Metric::Meaning::conflict,
    {"spanner_conflicts_total", Kind::counter, "transactions",
     "Attempts that were aborted because an older one wanted their lock.", BetterDirection::lower});
inline constexpr core::Metric kLockWait =
    core::with_meaning(core::Metric::Meaning::lock_wait,
                       {"spanner_lock_wait_ms", Kind::timing, "ms",
                        "How long a transaction waited for a lock, until it got it or was aborted.",
                        BetterDirection::lower});
inline constexpr core::Metric kCommitWait{
    "spanner_commit_wait_ms", Kind::timing, "ms",
    "How long a commit waited until its timestamp was certainly past.", BetterDirection::lower};
inline constexpr core::Metric kClockError{"spanner_clock_error_ms", Kind::gauge, "ms",
                                          "How far off the clock may be.", BetterDirection::lower};
inline constexpr core::Metric kSnapshotReads{"spanner_snapshot_reads_total", Kind::counter,
                                             "transactions",
                                             "Read-only transactions, which take no locks."};
inline constexpr core::Metric kLocalReads{
    "spanner_local_reads_total", Kind::counter, "reads",
    "Keys that read-only transactions read from a copy on the contacted node."};
inline constexpr core::Metric kRestarts{
    "spanner_uncertainty_restarts_total", Kind::counter, "transactions",
    "Reads that restarted because a write was in their uncertainty interval.",
    BetterDirection::lower};
inline constexpr core::Metric kCollected{
    "spanner_versions_collected_total", Kind::counter, "versions",
    "Overwritten versions that this node's copies have dropped."};
}  // namespace metrics

}  // namespace spanner
