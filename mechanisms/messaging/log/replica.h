// One broker's copy of a partition's log. The leader appends what producers send. Followers fetch
// from it, which also tells it what is on their disks. The controller picks the leader
// (controller.h), and a broker holds one replica per partition (broker.h).
//
// Follows Kafka (Kreps and others, 2011, and the documentation's chapter on replication), with
// leader epochs (KIP-101 and KIP-279), changes of the in-sync replicas that the controller decides
// (KIP-497), and idempotent producers (KIP-98).
//
// Guarantees, provided that disks do not lose acknowledged writes:
//   1. One leader per epoch
//      The controller never gives an epoch to two replicas.
//   2. Committed
//      Every record before the high watermark is on the disks of all in-sync replicas, and in the
//      log of every later leader, unless that leader was elected out of sync (`unclean_election`).
//   3. Acknowledged
//      A producer that waits for all replicas is answered when its records are committed.
//   4. Committed reads
//      Consumers get only committed records.
//   5. No duplicates
//      A numbered message is in the log once, however often it is sent.
// 2 and 3 do not cover records acknowledged by the leader alone: these may be lost with the leader.
//
// Read in this order: leading.cc, following.cc, cleaning.cc.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/log/durable.h"
#include "mechanisms/messaging/log/messages.h"
#include "mechanisms/messaging/log/metrics.h"
#include "mechanisms/messaging/log/settings.h"
#include "mechanisms/messaging/log/transaction_index.h"

namespace messaging {

class ReplicaInvariants;  // invariants.h

enum class ReplicaTimer : std::uint8_t {
  fetch,   // The leader has not answered.
  wait,    // A fetch or poll has been open long enough.
  follow,  // The leader checks that its followers are still in sync.
  clean,   // Time to clean old segments.
};
constexpr auto names(ReplicaTimer) {
  return std::array<std::string_view, 4>{"fetch", "wait", "follow", "clean"};
}

struct ReplicaInsides {
  Epoch epoch{};
  core::NodeId leader{};
  std::vector<core::NodeId> in_sync;
  Offset start{}, watermark{}, end{};
  std::vector<Epoch> newest;  // The epochs of the last records, at most eight.
  std::uint32_t segments{};
  std::uint64_t bytes{};
  std::optional<Offset> damaged{};           // The segment that cannot be read.
  std::map<core::NodeId, Offset> followers;  // Leader only: each follower's log end.
  std::uint32_t waiting{};                   // Producers that wait for replicas.
  FIELDS(ReplicaInsides, epoch, leader, in_sync, start, watermark, end, newest, segments, bytes,
         damaged, followers, waiting)
  friend core::Picture picture(const ReplicaInsides& shown) {
    return {.log = core::LogTail{shown.end, shown.watermark, shown.newest}};
  }
};

class Replica {
 public:
  using Messages = core::Types<Fetch, FetchReply, RepairSegment, RepairSegmentReply>;
  using Timers = core::Types<ReplicaTimer>;
  using Durable = LogDurable;
  using Settings = LogSettings;
  using Insides = ReplicaInsides;
  using Invariants = ReplicaInvariants;
  using Step = core::Step;
  static constexpr std::string_view kLeadingRole = "leader", kEpochWord = "epoch";

  Replica(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Fetch& m);
  void on_message(Step& step, core::NodeId from, const FetchReply& m);
  void on_message(Step& step, core::NodeId from, const RepairSegment& m);
  void on_message(Step& step, core::NodeId from, const RepairSegmentReply& m);
  void on_timer(Step& step, core::Timer<ReplicaTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  Insides insides() const;
  core::CopyRole copy_role() const;
  core::RoleInfo role_info() const {
    return {leads_ ? "leader" : state_.leader == core::kNobody ? "idle" : "follower", epoch_};
  }

  // For the broker. The controller's decisions:
  void apply_partition_state(Step& step, const PartitionState& state);
  // Client requests and their replies, which may come much later.
  void handle_produce(Step& step, core::NodeId client, const Produce& m);
  void handle_poll(Step& step, core::NodeId client, const Poll& m);
  using ClientReply = std::pair<core::NodeId, std::variant<ProduceReply, PollReply>>;
  std::vector<ClientReply> take_replies() { return std::exchange(answers_, {}); }
  // For the controller: the proposed in-sync set, if it has changed.
  std::optional<ChangeIsr> take_isr_change() { return std::exchange(change_, {}); }
  // Corrupts a byte of this record on disk. Returns the error, if any.
  std::string corrupt(Step& step, Offset offset);

  const SegmentedLog& log() const { return log_; }
  const PartitionState& state() const { return state_; }
  core::NodeId id() const { return id_; }
  const core::NodeNames& names() const { return names_; }
  Epoch epoch() const { return epoch_; }
  bool is_leader() const { return leads_; }
  Offset watermark() const { return marks_.watermark; }
  // Every record before this offset is replicated, and in no open transaction.
  Offset last_stable_offset() const {
    return indexed_ ? transactions_.first_open_offset(marks_.watermark) : log_.start();
  }
  const TransactionIndex& transaction_index() const { return transactions_; }
  Offset acknowledged_offset() const { return answered_; }
  Offset served_offset() const { return served_; }
  // Counts changes to the log, its marks or its role, so that observers can skip unchanged
  // replicas.
  std::uint64_t change_count() const { return changes_; }
  friend bool operator==(const Replica&, const Replica&) = default;

 private:
  // The leader's view of a follower.
  struct Progress {
    Offset end = 0;          // Everything before this offset is on its disk.
    core::Time caught_up{};  // When it was last fully caught up.
    core::Time asked{};      // Its last fetch,
    Offset end_then = 0;     // and where the leader's log ended then.
    bool heard = false;      // In this epoch.
    friend bool operator==(const Progress&, const Progress&) = default;
  };
  struct DelayedFetch {
    Fetch fetch;
    core::Time since{};
    friend bool operator==(const DelayedFetch&, const DelayedFetch&) = default;
  };
  struct DelayedPoll {
    core::NodeId client{};
    Poll poll;
    core::Time since{};
    friend bool operator==(const DelayedPoll&, const DelayedPoll&) = default;
  };
  struct DelayedProduce {
    core::NodeId client{};
    ProduceReply reply;
    Offset end = 0;  // It completes when the watermark reaches this offset.
    friend bool operator==(const DelayedProduce&, const DelayedProduce&) = default;
  };
  // The last record of a producer.
  struct ProducerState {
    std::uint64_t sequence = 0;
    Offset offset = 0;
    friend bool operator==(const ProducerState&, const ProducerState&) = default;
  };

  // leading.cc
  void become_leader(Step& step);
  Status validate(const Produce& m) const;
  Offset read_limit(const Poll& m) const;
  void append(Step& step, const Produce& m);
  std::set<core::NodeId> maximal_isr() const;
  void advance_high_watermark(Step& step);
  bool answer_fetch(Step& step, core::NodeId to, const Fetch& m, bool anyway);
  bool answer_poll(Step& step, core::NodeId client, const Poll& m, bool anyway);
  void arm_delay_timer(Step& step);
  void complete_delayed_requests(Step& step);
  void update_follower(Step& step, core::NodeId from, Offset offset);
  void update_isr(Step& step);

  // following.cc
  void become_follower(Step& step);
  void fetch(Step& step);
  void truncate_to(Step& step, Offset end);
  void append_fetched(Step& step, const FetchReply& m);
  void fail_delayed_requests();

  // cleaning.cc
  void clean_log(Step& step);
  void enforce_retention(Step& step);
  void compact(Step& step);
  void mark_corrupt(Step& step, Offset base);
  void request_repair(Step& step);
  void scrub_next_segment(Step& step);
  void rebuild_producer_state();

  void save(Step& step, SaveRecords records);
  void save_watermark(Step& step);
  void report_metrics(Step& step);

  core::NodeId id_;
  core::NodeNames names_;
  Settings settings_;

  // Durable: every change goes through Step::persist in the same step.
  SegmentedLog log_;
  SaveWatermark marks_;  // The watermark is saved periodically, so it is stale after a crash.

  // Lost in a crash.
  PartitionState state_;
  Epoch epoch_ = 0;  // The epoch it leads or follows in; 0: nothing from the controller yet.
  bool leads_ = false;
  std::map<std::uint64_t, ProducerState> producers_;
  TransactionIndex transactions_;
  bool indexed_ = true;            // False: a damaged segment may hide markers from transactions_.
  std::optional<Offset> damaged_;  // The base of the segment that cannot be read.
  Offset checked_ = 0;             // How far the current round of checks has got.
  Offset compacted_ = 0;           // The same for compaction.
  std::vector<ClientReply> answers_;
  std::optional<ChangeIsr> change_;
  std::uint64_t changes_ = 0;

  // Leader state.
  std::map<core::NodeId, Progress> followers_;
  // The controller was asked to add them to the in-sync set, and may have done so.
  std::set<core::NodeId> joining_;
  Offset begins_ = 0;  // Its log end when it became leader.
  std::map<core::NodeId, DelayedFetch> fetches_;
  std::vector<DelayedPoll> polls_;
  std::vector<DelayedProduce> writes_;
  // The offsets acknowledged with acks=all, and served to consumers.
  Offset answered_ = 0, served_ = 0;

  // Follower state.
  std::uint64_t last_fetch_number_ = 0;  // The number of the last fetch.
};

}  // namespace messaging
