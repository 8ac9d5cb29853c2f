// A member of a consumer group. It reads its assigned partitions, processes the messages, and
// commits its offsets.
//
// The effect of a crash depends on the order. Commit first: the messages in progress are lost (at
// most once). Process first: the partition's next owner processes the uncommitted messages again
// (at least once). With results and offset in one transaction, they are also processed again, but
// only one result counts (exactly once).
//
// Every batch is a `poll` operation in the run's history. It begins when the consumer receives the
// messages, and ends with their offsets and values once they are processed.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/ground_truth.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/clients/metrics.h"
#include "mechanisms/messaging/clients/partition_leaders.h"
#include "mechanisms/messaging/clients/result_writer.h"
#include "mechanisms/messaging/groups/messages.h"
#include "mechanisms/traffic/clients/clients.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace messaging {

enum class CommitTiming : std::uint8_t {
  before,  // Before processing: at most once.
  after,   // After processing: at least once.
};
constexpr auto names(CommitTiming) { return std::array<std::string_view, 2>{"before", "after"}; }
enum class OffsetReset : std::uint8_t { earliest, latest };
constexpr auto names(OffsetReset) { return std::array<std::string_view, 2>{"earliest", "latest"}; }

enum class ResultMode : std::uint8_t { none, plain, transactional };
constexpr auto names(ResultMode) {
  return std::array<std::string_view, 3>{"none", "plain", "transactional"};
}

struct ConsumerFlaws {
  bool outlive_session{};
  bool skip_to_watermark{};
  bool ignore_committed{};
  FIELDS(ConsumerFlaws, outlive_session, skip_to_watermark, ignore_committed)
  static constexpr std::array kDeclared{
      core::Setting{"outlive_session", "", "", "",
                    "Keeps consuming when the coordinator has been silent for longer than the "
                    "session timeout."},
      core::Setting{
          "skip_to_watermark", "", "", "",
          "Continues at the end of the log instead of after the last record it received."},
      core::Setting{"ignore_committed", "", "", "",
                    "Starts at offset 0 whenever it is assigned a partition."}};
};
struct ConsumerSettings {
  bool active = true;
  std::string group = "readers";
  CommitTiming commit = CommitTiming::after;
  core::Duration commit_every = std::chrono::milliseconds(200);
  core::Duration work{};
  std::uint32_t batch = 100;
  OffsetReset reset = OffsetReset::earliest;
  core::Duration heartbeat = std::chrono::milliseconds(100);
  core::Duration timeout = std::chrono::milliseconds(300);
  Topic topic = Topic::events;
  ResultMode results = ResultMode::none;
  bool read_committed = false;
  ConsumerFlaws flaws;
  FIELDS(ConsumerSettings, active, group, commit, commit_every, work, batch, reset, heartbeat,
         timeout, topic, results, read_committed, flaws)
  std::string conflict() const {
    return topic == Topic::results && results != ResultMode::none
               ? "a consumer cannot write to the topic that it reads"
               : "";
  }
  static constexpr auto kDeclared = std::array{
      core::Setting{"active", "", "", "", "Whether it is a member of its group. Off: it leaves."},
      core::Setting{"group", "", "", "",
                    "The members of a group share the partitions. Every group gets all messages."},
      core::Setting{"commit", "", "", "",
                    "Commits its offset before it processes messages (a crash loses them), or "
                    "after (a crash repeats them)."},
      core::Setting{
          "commit_every", "0", "1h", "",
          "When committing after processing: the time between two commits of a partition."},
      core::Setting{"work", "0", "1h", "", "How long it takes to process a message."},
      core::Setting{"batch", "1", "100000", "messages",
                    "The maximum number of messages per batch."},
      core::Setting{"reset", "", "", "",
                    "Where it starts if its offset is unknown or no longer in the log."},
      core::Setting{"heartbeat", "1ms", "1h", "",
                    "How often it sends the coordinator a heartbeat with the partitions it owns."},
      core::Setting{"timeout", "1ms", "1h", "",
                    "How long it waits for a broker before it looks up the leader again."},
      core::Setting{"topic", "", "", "",
                    "What it reads: the producers' events, or the results of another group."},
      core::Setting{"results", "", "", "",
                    "Writes a result for each message to the brokers' result partitions; "
                    "transactional: atomically with its offset."},
      core::Setting{"read_committed", "", "", "",
                    "Skips the records of aborted transactions, and waits for open ones to end."}};
};

class ConsumerInvariants;

class Consumer {
 public:
  enum class TimerKind : std::uint8_t {
    heartbeat,
    attempt,  // Per partition: the broker has not answered.
    work,     // Per partition: processing has finished.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"heartbeat", "attempt", "work"};
  }
  struct PartitionInsides {
    Offset next{}, committed{}, watermark{}, start{};
    FIELDS(PartitionInsides, next, committed, watermark, start)
  };
  struct Insides {
    std::uint64_t generation{};
    std::map<Partition, PartitionInsides> partitions;
    std::uint64_t processed{};
    FIELDS(Insides, generation, partitions, processed)
    friend core::Picture picture(const Insides& shown) {
      core::Picture drawn;
      for (const auto& [partition, at] : shown.partitions)
        drawn.strips.push_back(
            {"p" + std::to_string(partition),
             at.start,
             at.watermark,
             at.watermark,
             {{"fetched", std::min(at.next, at.watermark)}, {"committed", at.committed}}});
      return drawn;
    }
  };
  using Messages =
      core::Types<PollReply, GroupReply, CommitReply, Leaders, ProduceReply, TransactionReply>;
  using Requests =
      core::Types<Poll, GroupHeartbeat, Commit, AskLeaders, Produce, TransactionRequest>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Settings = ConsumerSettings;
  using Invariants = ConsumerInvariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"seek PARTITION OFFSET",
                         "Continue from this offset. 0 replays everything still in the log."},
      core::AdminCommand{"rewind DURATION", "Replay its partitions from this long ago."}};
  static constexpr std::array kMetrics{&kConsumed, &kAssigned,           &kAge, &kPaused, &kStops,
                                       &kResets,   &clients::kOperations};

  Consumer(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const PollReply& m);
  void on_message(Step& step, core::NodeId from, const GroupReply& m);
  void on_message(Step& step, core::NodeId from, const CommitReply& m);
  void on_message(Step& step, core::NodeId from, const Leaders& m);
  void on_message(Step& step, core::NodeId from, const ProduceReply& m);
  void on_message(Step& step, core::NodeId from, const TransactionReply& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {readings_.empty() ? "waiting" : "consumer", 0}; }

  const std::string& group() const { return settings_.group; }
  core::NodeId id() const { return id_; }
  const core::NodeNames& names() const { return names_; }
  // Whether it would process messages of this partition now, by its clock.
  bool is_consuming(Partition partition, core::Time now) const;
  std::vector<Partition> partitions() const;
  friend bool operator==(const Consumer&, const Consumer&) = default;

 private:
  enum class State : std::uint8_t {
    polling,
    working,
    committing,  // Before processing, or before releasing the partition.
    writing,     // Its ResultWriter waits for an answer.
  };
  struct PartitionReader {
    State state = State::polling;
    bool leaving = false;  // The partition is being reassigned.
    Position next;
    Position committed;
    core::Time committed_at{};
    Offset start = 0, watermark = 0;
    std::optional<core::Time> rewind_to;  // Until the broker has resolved it to an offset.
    std::optional<ResultWriter> writer;
    std::uint64_t number = 0;  // The number of the last request,
    core::NodeId asked{};      // and its target; 0: no leader.
    std::vector<Record> batch;
    std::uint64_t session = 0, serial = 0;  // For the history.
    bool transactional() const { return writer && writer->transactional(); }
    friend bool operator==(const PartitionReader&, const PartitionReader&) = default;
  };

  void heartbeat(Step& step);
  void assign_partition(Step& step, const AssignedPartition& partition);
  void revoke_partition(Step& step, Partition partition);
  void drop_partition(Step& step, Partition partition);
  void drop_all_partitions(Step& step);
  bool is_session_expired(core::Time now) const;
  void poll(Step& step, Partition partition);
  void commit(Step& step, Partition partition);
  void process_batch(Step& step, Partition partition);
  void on_batch_processed(Step& step, Partition partition);
  void commit_or_poll(Step& step, Partition partition);
  void seek_to_committed(PartitionReader& reading, const std::optional<Position>& committed) const;
  void rewind(Step& step, core::Duration back);
  void seek(Step& step, PartitionReader& reading, Offset offset);
  Partition partition_of(std::uint64_t number) const;

  // consumer_results.cc
  void write_results(Step& step, Partition partition, const std::vector<Record>& batch);
  void drive_writer(Step& step, Partition partition);
  void on_progress(Step& step, Partition partition, ResultWriter::Progress progress);

  core::NodeId id_;
  core::NodeNames names_;
  Settings settings_;
  PartitionLeaders leaders_;
  std::map<Partition, PartitionReader> readings_;
  std::uint64_t last_number_ = 0;
  std::uint64_t generation_ = 0, processed_ = 0;
  core::NodeId coordinator_{};
  std::uint64_t beat_ = 0;    // The number of the last heartbeat,
  core::Time beat_at_{};      // and when it was sent.
  bool beat_open_ = false;    // It has not been answered.
  core::Time answered_at_{};  // When the last answered heartbeat was sent.
  core::Duration session_{};  // The session timeout; 0: not known yet.
  core::Time idle_since_{};
  bool member_ = false;
};

// No two members of a group read the same partition.
class ConsumerInvariants {
 public:
  std::string after(std::span<const Consumer* const> consumers, std::size_t stepped,
                    const core::GroundTruth& truth) const;
};

}  // namespace messaging
