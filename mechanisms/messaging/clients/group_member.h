// The reading side of the log's protocol. A member of a consumer group sends heartbeats to the
// coordinator, polls the partitions that it is assigned, and commits its offsets. It has one batch
// of each partition at a time, which a subclass processes.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/clients/metrics.h"
#include "mechanisms/messaging/clients/partition_leaders.h"
#include "mechanisms/messaging/groups/messages.h"

namespace messaging {

enum class CommitTiming : std::uint8_t {
  before,  // Before processing: at most once.
  after,   // After processing: at least once.
};
constexpr auto names(CommitTiming) { return std::array<std::string_view, 2>{"before", "after"}; }
enum class OffsetReset : std::uint8_t { earliest, latest };
constexpr auto names(OffsetReset) { return std::array<std::string_view, 2>{"earliest", "latest"}; }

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

enum class MemberTimer : std::uint8_t {
  heartbeat,
  attempt,  // Per partition: the broker has not answered.
};
constexpr auto names(MemberTimer) {
  return std::array<std::string_view, 2>{"heartbeat", "attempt"};
}

class GroupMember {
 public:
  using Step = core::Step;

  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const PollReply& m);
  void on_message(Step& step, core::NodeId from, const GroupReply& m);
  void on_message(Step& step, core::NodeId from, const CommitReply& m);
  void on_message(Step& step, core::NodeId from, const Leaders& m);
  void on_timer(Step& step, core::Timer<MemberTimer> timer);

  const std::string& group() const { return options_.group; }
  std::uint64_t generation() const { return generation_; }
  // Whether it would process messages of this partition now, by its clock.
  bool is_consuming(Partition partition, core::Time now) const;
  std::vector<Partition> partitions() const;
  friend bool operator==(const GroupMember&, const GroupMember&) = default;

 protected:
  // ConsumerSettings describes them.
  struct Options {
    bool active{};
    std::string group{};
    std::vector<std::string> topics{};
    CommitTiming commit{};
    core::Duration commit_every{};
    std::uint32_t batch{};
    OffsetReset reset{};
    core::Duration heartbeat{};
    core::Duration timeout{};
    bool read_committed{};
    ConsumerFlaws flaws{};
    friend bool operator==(const Options&, const Options&) = default;
  };
  enum class State : std::uint8_t {
    polling,
    working,
    committing,  // Before processing, or before releasing the partition.
    writing,     // The subclass waits for the answer to a request of its own.
  };
  struct PartitionReader {
    State state = State::polling;
    bool leaving = false;  // The partition is being reassigned.
    Position next;
    Position committed;
    core::Time committed_at{};
    Offset start = 0, watermark = 0;
    std::optional<core::Time> rewind_to;  // Until the broker has resolved it to an offset.
    std::uint64_t number = 0;             // The number of the last request,
    core::NodeId asked{};                 // and its target; 0: no leader.
    std::vector<Record> batch;
    friend bool operator==(const PartitionReader&, const PartitionReader&) = default;
  };

  GroupMember(std::vector<core::NodeId> brokers, Options options)
      : options_(std::move(options)), leaders_(std::move(brokers)) {}

  // When the reader's batch is processed, now or later, call finish_batch() and commit_or_poll().
  virtual void process_batch(Step& step, Partition partition) = 0;
  virtual void on_assigned(Step& step, Partition partition) { poll(step, partition); }
  virtual void on_dropped(Step& step, Partition partition) = 0;
  virtual void on_seek(Step&, Partition) {}
  // Whether the subclass commits this partition's offsets itself, by overriding commit_or_poll().
  virtual bool is_transactional(Partition) const { return false; }
  virtual void commit_or_poll(Step& step, Partition partition);

  std::vector<Record> finish_batch(Step& step, Partition partition);
  bool is_commit_due(const PartitionReader& reading, core::Time now) const;
  void poll(Step& step, Partition partition);
  void seek(Step& step, Partition partition, Offset offset);
  void seek_to_committed(PartitionReader& reading, const std::optional<Position>& committed) const;
  void revoke_partition(Step& step, Partition partition);
  void drop_partition(Step& step, Partition partition);

  Options options_;
  PartitionLeaders leaders_;
  std::map<Partition, PartitionReader> readings_;

 private:
  void heartbeat(Step& step);
  void assign_partition(Step& step, const AssignedPartition& partition);
  void drop_all_partitions(Step& step);
  bool is_session_expired(core::Time now) const;
  void commit(Step& step, Partition partition);
  void start_batch(Step& step, Partition partition);
  Partition partition_of(std::uint64_t number) const;

  std::uint64_t last_number_ = 0;
  std::uint64_t generation_ = 0;
  core::NodeId coordinator_{};
  std::uint64_t beat_ = 0;    // The number of the last heartbeat,
  core::Time beat_at_{};      // and when it was sent.
  bool beat_open_ = false;    // It has not been answered.
  core::Time answered_at_{};  // When the last answered heartbeat was sent.
  core::Duration session_{};  // The session timeout; 0: not known yet.
  core::Time idle_since_{};
  bool member_ = false;
};

}  // namespace messaging
