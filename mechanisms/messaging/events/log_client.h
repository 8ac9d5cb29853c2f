// A service's connection to the brokers. It reads and appends to the first partition, so that all
// events have one order, and retries until it gets an answer. Appends are at least once: readers
// have to recognize duplicates.
// In the run's history an event is `KEY:VALUE`, and each node is a consumer group of its own.
#pragma once
#include <span>

#include "mechanisms/messaging/clients/message_history.h"
#include "mechanisms/messaging/clients/partition_leaders.h"

namespace events {

using messaging::Offset;

class LogClient {
 public:
  enum class TimerKind : std::uint8_t { poll, produce };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"poll", "produce"};
  }
  using Requests = core::Types<messaging::Produce, messaging::Poll, messaging::AskLeaders>;
  static constexpr std::uint32_t kBatch = 100;

  explicit LogClient(const core::Roster& roster)
      : name_(roster.names.of(roster.self)), leaders_(roster.servers()), history_(roster.self) {}

  // Each replaces the open request of its kind.
  void read(core::Step& step, Offset offset);
  void append(core::Step& step, std::vector<messaging::Message> messages);
  // The first read, or one that goes back: the history then has a new reader, which may see offsets
  // again.
  void seek(core::Step& step, Offset offset);
  void record_processed(core::Step& step, std::span<const messaging::Record> records);

  // True if the reply completes the open request.
  bool accept_reply(core::Step& step, const messaging::PollReply& m);
  bool accept_reply(core::Step& step, const messaging::ProduceReply& m);
  void on_leaders(core::Step& step, const messaging::Leaders& m);
  void retry(core::Step& step, TimerKind request);

  std::size_t in_flight() const { return produce_ ? produce_->messages.size() : 0; }

 private:
  static constexpr messaging::Partition kPartition = 1;
  static constexpr core::Duration kTimeout = std::chrono::milliseconds(250);

  void send(core::Step& step, TimerKind request);

  std::string name_;
  messaging::PartitionLeaders leaders_;
  messaging::MessageHistory history_;
  std::uint64_t reader_ = 0;  // Its process in the history.
  // Their numbers are random, so that a reply from before a restart matches neither.
  std::optional<messaging::Poll> poll_;
  std::optional<messaging::Produce> produce_;
};

}  // namespace events
