// The sending side of the log's protocol. It sends messages in batches, one batch per partition at
// a time, and retries until they are acknowledged. With `idempotent` it numbers them, so that the
// broker recognizes a retry of a batch it already has (KIP-98).
//
// A subclass supplies the messages, learns their outcome, and decides when to give up.
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/step.h"
#include "mechanisms/messaging/clients/metrics.h"
#include "mechanisms/messaging/clients/partition_leaders.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace messaging {

enum class BatchTimer : std::uint8_t {
  linger,   // Per partition: its messages have waited long enough.
  attempt,  // Per partition: the request timed out. For kOffsets: the one for the leaders did.
};
constexpr auto names(BatchTimer) { return std::array<std::string_view, 2>{"linger", "attempt"}; }

class BatchProducer {
 public:
  using Step = core::Step;

  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const ProduceReply& m);
  void on_message(Step& step, core::NodeId from, const Leaders& m);
  void on_timer(Step& step, core::Timer<BatchTimer> timer);
  // The messages that are waiting or in flight, by partition.
  std::map<Partition, std::uint32_t> unacknowledged() const;
  friend bool operator==(const BatchProducer&, const BatchProducer&) = default;

 protected:
  // ProducerSettings describes them.
  struct Options {
    Acks acks{};
    bool idempotent{};
    std::uint32_t batch{};
    core::Duration linger{};
    std::uint32_t buffer{};
    core::Duration timeout{};
    bool split{};
    bool ignore_rejection{};
    friend bool operator==(const Options&, const Options&) = default;
  };
  struct Entry {
    std::string topic;
    Message message;
    std::optional<std::uint64_t> call{};  // The call that waits for its outcome.
    core::Time created{};
    friend bool operator==(const Entry&, const Entry&) = default;
  };
  // One partition's messages: those waiting, and the batch in flight.
  struct PartitionQueue {
    std::deque<Entry> waiting;
    std::vector<Entry> batch;  // Empty: none in flight.
    // Sizes of the next batches after a split; the last comes first.
    std::vector<std::size_t> halves;
    core::Time began{};
    core::NodeId asked{};        // The broker it was sent to; 0: the partition has no leader.
    std::uint64_t session = 0;   // Its id in the history and on the brokers; 0: start a new one.
    std::uint64_t serial = 0;    // Counts its batches,
    std::uint64_t sequence = 1;  // and its messages.
    std::uint32_t requests = 0;  // How often the batch has left this node.
    bool repeated = false;       // The batch was retried, so an earlier attempt may have arrived.

    std::uint64_t operation() const { return clients::make_operation_id(session, serial); }
    friend bool operator==(const PartitionQueue&, const PartitionQueue&) = default;
  };
  struct BatchResult {
    core::Outcome outcome{};
    Status status{};  // Why a broker rejected it.
    Offset offset{};
  };

  BatchProducer(core::NodeId self, std::vector<core::NodeId> brokers, const Options& options)
      : id_(self), options_(options), leaders_(std::move(brokers)) {}

  void set_options(Step& step, const Options& options);
  void buffer_message(Step& step, Entry entry);
  void end_batch(Step& step, Partition partition, const BatchResult& result);
  // The partition whose batch in flight has this request number.
  std::optional<Partition> find_batch(std::uint64_t number) const;

  virtual void on_batch_started(Step& step, Partition partition) = 0;
  // The batch is still in its queue. The messages of one that was split are back in `waiting`.
  virtual void on_batch_ended(Step& step, Partition partition, const BatchResult& result) = 0;
  // Status::full: there is no room in the buffer. Status::out_of_range: there is no such topic.
  virtual void on_message_dropped(Step&, const Entry&, Status) {}
  virtual void send_request(Step& step, core::NodeId leader, const Produce& request) {
    step.send(leader, request);
  }

  core::NodeId id_;
  std::map<Partition, PartitionQueue> queues_;
  std::vector<Entry> early_;  // Held until the partitions are known.
  void refresh_leaders(Step& step) { leaders_.request_metadata(step); }

 private:
  void start_batch(Step& step, Partition partition);
  void send_batch(Step& step, Partition partition);
  void on_too_large(Step& step, Partition partition, Offset offset);

  Options options_;
  PartitionLeaders leaders_;
  std::uint64_t turn_ = 0;  // Spreads the messages that have no key.
};

}  // namespace messaging
