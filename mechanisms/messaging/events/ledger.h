// Event sourcing with separate commands and queries (Fowler, Event Sourcing, 2005; Young, CQRS
// Documents, 2010). The log is the only record of the accounts. The first node of a group checks
// commands against the balances and appends events. The others keep projections and answer queries.
// After each command the first node queries one of them, like a page that shows the result.
//
// Guarantees
//   1. A projection equals a replay of the log up to its offset, whatever snapshots and rebuilds it
//      went through.
//   2. No account is overdrawn.
#pragma once
#include <deque>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/messaging/events/log_client.h"
#include "mechanisms/messaging/events/projection.h"

namespace events {

struct LedgerFlaws {
  bool ignore_versions = false;
  bool snapshot_ahead = false;
  bool skip_rebuild = false;
  FIELDS(LedgerFlaws, ignore_versions, snapshot_ahead, skip_rebuild)
  static constexpr std::array kDeclared{
      core::Setting{"ignore_versions", "", "", "",
                    "Applies an event even if the account already has that version."},
      core::Setting{
          "snapshot_ahead", "", "", "",
          "A snapshot stores the offset that was fetched instead of the offset that was applied."},
      core::Setting{"skip_rebuild", "", "", "", "Keeps the old rows when the view changes."}};
};

struct LedgerSettings {
  double rate = 40;
  std::uint32_t accounts = 4;
  ViewType view = ViewType::balance;
  core::Distribution work = std::chrono::milliseconds(2);
  std::uint32_t snapshot_every = 50;
  bool read_your_writes = false;
  LedgerFlaws flaws;
  FIELDS(LedgerSettings, rate, accounts, view, work, snapshot_every, read_your_writes, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"rate", "0", "1000", "/s",
                    "Random deposits and withdrawals. One is skipped if the last is still open."},
      core::Setting{"accounts", "1", "1000", "accounts", "How many accounts they use."},
      core::Setting{"view", "", "", "",
                    "What the projections compute for each account. Changing it rebuilds them."},
      core::Setting{"work", "0", "1s", "", "How long a projection takes to apply an event."},
      core::Setting{"snapshot_every", "0", "1000000", "events",
                    "How often a snapshot is saved; 0: never."},
      core::Setting{"read_your_writes", "", "", "",
                    "A query waits until the projection has applied the command before it."}};
};

inline constexpr core::Metric kCommands{"ledger_commands_total", core::Metric::Kind::counter,
                                        "commands", "Commands that became events.",
                                        core::BetterDirection::higher};
inline constexpr core::Metric kRejected{
    "ledger_rejected_total", core::Metric::Kind::counter, "commands",
    "Commands that lacked funds or lost a version conflict.", core::BetterDirection::lower};
inline constexpr core::Metric kLag{"projection_lag_events", core::Metric::Kind::gauge, "events",
                                   "Events known to be in the log but not yet applied.",
                                   core::BetterDirection::lower};
inline constexpr core::Metric kReplayed{
    "projection_replayed_events", core::Metric::Kind::gauge, "events",
    "Events applied to catch up after the last start or rebuild."};
inline constexpr core::Metric kTotal{"projection_sum", core::Metric::Kind::gauge, "",
                                     "The sum over all accounts."};
inline constexpr core::Metric kSnapshots{"projection_snapshots_total", core::Metric::Kind::counter,
                                         "snapshots", "Snapshots that were saved."};
inline constexpr core::Metric kStale{
    "projection_stale_reads_total", core::Metric::Kind::counter, "queries",
    "Answers that did not include the command before the query.", core::BetterDirection::lower};
inline constexpr core::Metric kQueryTime{"projection_query_latency_ms", core::Metric::Kind::timing,
                                         "ms", "From a query to its answer.",
                                         core::BetterDirection::lower};

struct ViewQuery {
  std::string account;
  Offset written{};  // The end of the log after the caller's command.
  FIELDS(ViewQuery, account, written)
};
struct ViewReply {
  ViewQuery query;
  Offset applied{};
  std::int64_t value{};
  static constexpr bool kReply = true;
  FIELDS(ViewReply, query, applied, value)
};

class Ledger {
 public:
  enum class TimerKind : std::uint8_t { command, apply };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"command", "apply"};
  }
  struct Insides {
    ViewType view{};
    std::uint64_t accounts{};
    core::LogOverview log;
    std::vector<core::KeyState> rows{};
    FIELDS(Insides, view, accounts, log, rows)
    friend core::Picture picture(const Insides& shown) {
      return {.keys = core::KeysSummary{shown.accounts, shown.rows}, .strips = {shown.log}};
    }
  };
  // Replays the log once, without crashes or snapshots, and compares each node with the result.
  class Invariants {
   public:
    std::string after(std::span<const Ledger* const> nodes, std::size_t stepped);

   private:
    struct Sums {
      std::int64_t deposited = 0, withdrawn = 0;
    };
    std::vector<Sums> before_{Sums{0, 0}};  // By offset.
    std::map<std::string, AccountRow> balances_;
  };
  using Messages = core::Types<messaging::PollReply, messaging::ProduceReply, messaging::Leaders,
                               ViewQuery, ViewReply>;
  using Requests = LogClient::Requests;
  using Timers = core::Types<TimerKind, LogClient::TimerKind>;
  using Durable = SnapshotStore;
  using Settings = LedgerSettings;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"deposit K N", "Pay an amount into an account."},
      core::AdminCommand{"withdraw K N",
                         "Take an amount out of an account, if the balance covers it."},
      core::AdminCommand{"rebuild",
                         "Discard the table and its snapshot, and replay the whole log."}};
  static constexpr std::array kMetrics{&kLag,   &kStale,    &kQueryTime, &kReplayed,
                                       &kTotal, &kCommands, &kRejected,  &kSnapshots};

  Ledger(const core::Roster& roster, const Settings& settings, Durable durable)
      : roster_(roster), settings_(settings), log_(roster), table_(std::move(durable.latest)) {}
  void start(core::Step& step);
  void on_message(core::Step& step, core::NodeId, const messaging::PollReply& m);
  void on_message(core::Step& step, core::NodeId, const messaging::ProduceReply& m) {
    log_.accept_reply(step, m);
  }
  void on_message(core::Step& step, core::NodeId, const messaging::Leaders& m) {
    log_.on_leaders(step, m);
  }
  void on_message(core::Step& step, core::NodeId, const ViewQuery& m);
  void on_message(core::Step& step, core::NodeId, const ViewReply& m);
  void on_timer(core::Step& step, core::Timer<TimerKind> timer);
  void on_timer(core::Step& step, core::Timer<LogClient::TimerKind> timer) {
    log_.retry(step, timer.kind);
  }
  void on_settings(core::Step& step, const Settings& settings);
  std::string on_admin_command(core::Step& step, std::string_view text);
  Insides insides() const;
  core::RoleInfo role_info() const {
    return {replaying_ ? "replaying" : is_command_side() ? "commands" : "queries"};
  }

 private:
  static constexpr std::size_t kMaxQueries = 256;  // Beyond this, the oldest open query is dropped.

  bool is_command_side() const { return roster_.self == roster_.peers.front(); }
  std::string execute(core::Step& step, const std::string& account, std::int64_t amount);
  void confirm_command(core::Step& step, const AccountEvent& event);
  void rebuild_projection(core::Step& step);
  void replay(core::Step& step);
  void apply_next(core::Step& step);
  void advance_projection(core::Step& step);
  void save_snapshot(core::Step& step);
  void answer_queries(core::Step& step);

  core::Roster roster_;
  Settings settings_;
  LogClient log_;
  Projection table_;
  std::deque<messaging::Record> fetched_;  // Not yet applied.
  Offset log_start_ = 0, log_end_ = 0, snapshot_at_ = 0, replay_from_ = 0;
  bool replaying_ = true;
  std::optional<AccountEvent> command_;        // Appended, but not yet read back.
  std::map<Offset, core::Time> open_queries_;  // Open queries that it sent,
  std::deque<ViewQuery> queries_;              // and that it received.
};

}  // namespace events
