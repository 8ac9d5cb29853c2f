// A broker. It holds replicas of some of the topics' partitions, leads some of them, and serves
// their producers and consumers. Each replica is a separate part (replica.h). The leader of the
// offsets log also coordinates consumer groups (groups/coordinator.h) and transactions
// (transactions/coordinator_state.h).
#pragma once
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "mechanisms/core/parts.h"
#include "mechanisms/messaging/groups/group_coordinator.h"
#include "mechanisms/messaging/log/replica.h"
#include "mechanisms/messaging/transactions/coordinator_state.h"

namespace messaging {

class BrokerInvariants;  // invariants.h

struct BrokerSettings {
  LogSettings log;
  GroupSettings groups;
  TransactionSettings transactions;
  FIELDS(BrokerSettings, log, groups, transactions)
  static constexpr std::array<core::Setting, 0> kDeclared{};
};

struct BrokerInsides {
  std::vector<Partition> leads;    // The partitions it leads.
  std::vector<Partition> follows;  // The partitions it follows.
  Offset watermark{}, end{};       // Sums over its partitions.
  std::vector<Epoch> newest;       // The epochs of the last records, if it has only one partition.
  std::uint64_t bytes{};
  std::uint64_t members{};  // In the groups that it coordinates.
  std::map<std::string, std::map<Partition, Position>> committed;  // Of these, how far each is.
  std::vector<core::LogOverview> strips;                           // Its first partitions.
  // That it coordinates, by transactional id.
  std::map<std::string, TransactionPhase> transactions;
  std::vector<core::ShardCopy> copies;
  FIELDS(BrokerInsides, leads, follows, watermark, end, newest, bytes, members, committed, strips,
         transactions, copies)
  friend core::Picture picture(const BrokerInsides& shown) {
    return {.log = core::LogTail{shown.end, shown.watermark, shown.newest},
            .strips = shown.strips,
            .placement = {"partition", shown.copies}};
  }
};

inline constexpr core::Metric kMembers{
    "group_members", Kind::gauge, "consumers",
    "Members of the consumer groups that this broker coordinates."};
inline constexpr core::Metric kLag{
    "group_lag_records", Kind::gauge, "records",
    "Committed records that this coordinator's groups have not processed yet.",
    core::BetterDirection::lower};
inline constexpr core::Metric kRebalances{
    "group_rebalances_total", Kind::counter, "",
    "How often partitions were reassigned because members joined or left."};
inline constexpr core::Metric kCommits{"group_commits_total", Kind::counter, "",
                                       "Offsets that consumers committed."};
inline constexpr core::Metric kOldCommits{
    "group_commits_refused_total", Kind::counter, "",
    "Commits from consumers that no longer owned the partition.", core::BetterDirection::lower};
inline constexpr core::Metric kTransactionCommits{"log_transaction_commits_total", Kind::counter,
                                                  "",
                                                  "Transactions that this coordinator committed."};
inline constexpr core::Metric kTransactionAborts{
    "log_transaction_aborts_total", Kind::counter, "",
    "Transactions aborted because they timed out or their writer was replaced.",
    core::BetterDirection::lower};
inline constexpr core::Metric kUnstable{
    "log_unstable_records", Kind::gauge, "records",
    "Replicated records that an open transaction holds back from read-committed consumers.",
    core::BetterDirection::lower};

class Broker {
  core::Parts<Replica, "offsets"> offsets_;  // Exactly one.
  core::Parts<Replica, "partition"> partitions_;

 public:
  static constexpr std::tuple kParts{&Broker::offsets_, &Broker::partitions_};
  struct Durable : core::NoDurableState {
    core::DurableParts<Replica, "offsets"> offsets;
    core::DurableParts<Replica, "partition"> partitions;
    static constexpr std::tuple kParts{&Durable::offsets, &Durable::partitions};
  };
  using Messages = core::Types<Metadata, Produce, Poll, AskLeaders, GroupHeartbeat, Commit,
                               TransactionRequest, ProduceReply>;
  using StartupMessages = core::Types<Metadata>;  // From the controller.
  using Timers = core::Types<>;
  using Settings = BrokerSettings;
  using Insides = BrokerInsides;
  using Invariants = BrokerInvariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{core::AdminCommand{
      "damage PARTITION OFFSET", "Corrupt a byte of this record on this broker's disk."}};
  static constexpr std::array kMetrics{
      &kAppended,          &kRepeated,  &kRefused,    &kEnd,
      &kWatermark,         &kBytes,     &kSegments,   &kInSync,
      &kTruncated,         &kLost,      &kDamaged,    &kMended,
      &kDropped,           &kCompacted, &kMembers,    &kLag,
      &kRebalances,        &kCommits,   &kOldCommits, &kTransactionCommits,
      &kTransactionAborts, &kUnstable};
  static constexpr std::string_view kLeadingRole = "leader", kEpochWord = "epoch";

  Broker(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Metadata& m);
  void on_message(Step& step, core::NodeId from, const Produce& m);
  void on_message(Step& step, core::NodeId from, const Poll& m);
  void on_message(Step& step, core::NodeId from, const AskLeaders& m);
  void on_message(Step& step, core::NodeId from, const GroupHeartbeat& m);
  void on_message(Step& step, core::NodeId from, const Commit& m);
  void on_message(Step& step, core::NodeId from, const TransactionRequest& m);
  void on_message(Step& step, core::NodeId from, const ProduceReply& m);
  template <class P>
  void on_part(Step& step, P&, std::uint64_t number) {
    drain_replica_output(step, static_cast<Partition>(number));  // The offsets log is number 0.
    advance_transactions(step);
    report_metrics(step);
  }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  // A broker that leads any partition is a leader.
  core::RoleInfo role_info() const;

  const Replica* find(Partition partition) const {
    return partition == kOffsets ? offsets_.find(0) : partitions_.find(partition);
  }
  Partition last_partition() const {
    return metadata_.partitions.empty() ? 0
                                        : static_cast<Partition>(metadata_.partitions.size() - 1);
  }
  using CommittedOffsets = std::map<std::string, std::map<Partition, Position>>;
  const CommittedOffsets& committed_offsets() const { return committed_; }
  const core::NodeNames& names() const { return roster_.names; }
  core::NodeId id() const { return roster_.self; }

 private:
  struct PendingCommit {
    core::NodeId client{};
    std::uint64_t number = 0;
    friend bool operator==(const PendingCommit&, const PendingCommit&) = default;
  };

  struct CoordinatedTransaction {
    Transaction state;
    Offset logged = 0;   // The state is replicated once the offsets log's watermark is here.
    core::Time since{};  // When it entered this state, or this broker took over.
    // Markers that are not acknowledged, by request number.
    std::map<std::uint64_t, Partition> unmarked;
    bool markers_sent = false;                            // Since the controller's last heartbeat.
    std::map<core::NodeId, TransactionRequest> requests;  // The last unanswered one of each writer.
  };

  template <class Act>
  void with_replica(Step& step, Partition partition, const Act& doing) {
    if (partition == kOffsets) offsets_.with_part(step, 0, doing);
    else partitions_.with_part(step, partition, doing);
    drain_replica_output(step, partition);
  }
  void apply_partition_state(Step& step, Partition partition, const PartitionState& state);
  void drain_replica_output(Step& step, Partition partition);
  void report_metrics(Step& step);
  template <class Visit>
  void for_each_replica(const Visit& visit) const;

  bool is_coordinator(core::Time now) const;
  void load_offsets();
  static Message offset_record(const std::string& group, Partition partition, Position position);
  std::optional<Position> position_of(const std::string& group, Partition partition) const;
  void update_topics();
  std::vector<Partition> partitions_of(const std::vector<std::string>& topics) const;
  OffsetReport offset_report() const;
  Offset consumer_lag() const;
  core::LogOverview make_log_strip(Partition partition, const Replica& replica) const;

  // transacting.cc
  void load_transactions(core::Time now);
  void set_transaction_state(core::Time now, const std::string& id, const Transaction& state);
  void advance_transactions(Step& step);
  bool advance_transaction(Step& step, const std::string& id, CoordinatedTransaction& transaction);
  bool append_transaction_state(Step& step, const std::string& id, const Transaction& state,
                                const TransactionRequest* cause);
  void send_markers(Step& step, const std::string& id, CoordinatedTransaction& transaction);
  void on_marker_written(const ProduceReply& m);

  core::Roster roster_;
  Settings settings_;
  Metadata metadata_;
  Topics topics_;  // Those of the metadata, and the results.
  core::NodeId controller_ = core::kNobody;
  core::Time lease_start_{};

  // Group coordinator state.
  // The offsets log's epoch in which it coordinates; 0: not the coordinator.
  Epoch coordinating_ = 0;
  GroupCoordinator groups_;
  CommittedOffsets committed_;
  std::map<std::string, std::vector<Partition>> subscriptions_;  // What each group reads.
  std::map<std::uint64_t, PendingCommit> commits_;  // By their number in the log of offsets.
  std::uint64_t last_commit_ = 0;
  std::map<std::string, CoordinatedTransaction> transactions_;  // By transactional id.
};

}  // namespace messaging
