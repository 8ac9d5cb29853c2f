// A member of a consumer group that processes its messages itself. group_member.h has the protocol.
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
#include "mechanisms/messaging/clients/group_member.h"
#include "mechanisms/messaging/clients/result_writer.h"
#include "mechanisms/traffic/clients/clients.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace messaging {

enum class Topic : std::uint8_t { events, results };
constexpr auto names(Topic) { return std::array<std::string_view, 2>{kEventsTopic, kResultsTopic}; }

enum class ResultMode : std::uint8_t { none, plain, transactional };
constexpr auto names(ResultMode) {
  return std::array<std::string_view, 3>{"none", "plain", "transactional"};
}

struct ConsumerSettings {
  bool active = true;
  std::string group = "readers";
  CommitTiming commit = CommitTiming::after;
  core::Duration commit_every = std::chrono::milliseconds(200);
  core::Distribution work{};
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
                    "How long it waits for a broker before it looks up the leader again.", "2s"},
      core::Setting{"topic", "", "", "",
                    "What it reads: the producers' events, or the results of another group."},
      core::Setting{"results", "", "", "",
                    "Writes a result for each message to the brokers' result partitions; "
                    "transactional: atomically with its offset."},
      core::Setting{"read_committed", "", "", "",
                    "Skips the records of aborted transactions, and waits for open ones to end."}};
};

class ConsumerInvariants;

class Consumer final : public GroupMember {
 public:
  enum class TimerKind : std::uint8_t {
    work,  // Per partition: processing has finished.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"work"}; }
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
  using Timers = core::Types<TimerKind, MemberTimer>;
  using Durable = core::NoDurableState;
  using Settings = ConsumerSettings;
  using Invariants = ConsumerInvariants;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"seek PARTITION OFFSET",
                         "Continue from this offset. 0 replays everything still in the log."},
      core::AdminCommand{"rewind DURATION", "Replay its partitions from this long ago."}};
  static constexpr std::array kMetrics{&kConsumed, &kAssigned,           &kAge, &kPaused, &kStops,
                                       &kResets,   &clients::kOperations};

  Consumer(const core::Roster& roster, const Settings& settings, Durable);
  using GroupMember::on_message;
  void on_message(Step& step, core::NodeId from, const ProduceReply& m);
  void on_message(Step& step, core::NodeId from, const TransactionReply& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<MemberTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {readings_.empty() ? "waiting" : "consumer", 0}; }

  core::NodeId id() const { return id_; }
  const core::NodeNames& names() const { return names_; }
  friend bool operator==(const Consumer&, const Consumer&) = default;

 private:
  // What it keeps for each assigned partition.
  struct Processor {
    std::optional<ResultWriter> writer;
    std::uint64_t session = 0, serial = 0;  // For the history.
    std::uint64_t operation() const { return clients::make_operation_id(session, serial); }
    friend bool operator==(const Processor&, const Processor&) = default;
  };

  static Options options_of(const Settings& settings);
  std::uint64_t new_session(Step& step) const;
  void on_assigned(Step& step, Partition partition) override;
  void on_dropped(Step& step, Partition partition) override;
  void on_seek(Step& step, Partition partition) override;
  void process_batch(Step& step, Partition partition) override;
  void on_batch_processed(Step& step, Partition partition);
  void rewind(Step& step, core::Duration back);

  // consumer_results.cc
  bool is_transactional(Partition partition) const override;
  void commit_or_poll(Step& step, Partition partition) override;
  void write_results(Step& step, Partition partition, const std::vector<Record>& batch);
  void drive_writer(Step& step, Partition partition);
  void on_progress(Step& step, Partition partition, ResultWriter::Progress progress);

  core::NodeId id_;
  core::NodeNames names_;
  Settings settings_;
  std::map<Partition, Processor> processors_;
  std::uint64_t processed_ = 0;
};

// No two members of a group read the same partition.
class ConsumerInvariants {
 public:
  std::string after(std::span<const Consumer* const> consumers, std::size_t stepped,
                    const core::GroundTruth& truth) const;
};

}  // namespace messaging
