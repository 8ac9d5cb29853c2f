// The publishing half of a topic's client library (interfaces/call.h): each call is a message, and
// is answered when its batch is acknowledged.
#pragma once
#include <set>

#include "mechanisms/core/contract.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/interfaces/call.h"
#include "mechanisms/messaging/clients/batch_producer.h"

namespace messaging {

inline constexpr core::Setting kLingerSetting{
    "linger", "0", "1h", "", "How long a message waits for others to fill its batch."};

// The settings of the half of a topic's library that this connection does not use.
inline std::vector<core::IgnoredSettings> ignored_by_direction(
    const core::Connection& connection, std::vector<std::string_view> for_publishing,
    std::vector<std::string_view> for_subscribing) {
  const std::string topic = "`" + connection.group + "`";
  if (!connection.calls) return {{std::move(for_publishing), "it does not publish to " + topic}};
  if (connection.subscribes) return {};
  return {{std::move(for_subscribing), "it does not subscribe to " + topic}};
}

enum class PublishTimer : std::uint8_t {
  expire,  // Per call: its caller is about to stop waiting.
};
constexpr auto names(PublishTimer) { return std::array<std::string_view, 1>{"expire"}; }

class CallPublisher : public BatchProducer {
 public:
  static constexpr std::array kMetrics{&kSent,      &kBuffered,    &kBufferFull,
                                       &kBatchSize, &kSendLatency, &kRejectedMessages};

  // It asks `brokers` for the leaders.
  CallPublisher(core::NodeId self, std::vector<core::NodeId> brokers, Acks acks,
                core::Duration linger)
      : BatchProducer(self, std::move(brokers), options_of(acks, linger)) {}

  void configure(Step& step, Acks acks, core::Duration linger) {
    set_options(step, options_of(acks, linger));
  }
  void record_history(bool on) { records_history_ = on; }
  void publish(Step& step, const interfaces::Call& call, const std::string& topic);
  using BatchProducer::on_message;
  void on_message(Step& step, core::NodeId from, const ProduceReply& m);
  using BatchProducer::on_timer;
  void on_timer(Step& step, core::Timer<PublishTimer> timer);

 private:
  // The key of its messages in the history.
  virtual std::string history_key(Partition partition) const {
    return partition_name(kEventsTopic, partition);
  }
  static Options options_of(Acks acks, core::Duration linger);
  void on_batch_started(Step& step, Partition partition) override;
  void on_batch_ended(Step& step, Partition partition, const BatchResult& result) override;
  void on_message_dropped(Step& step, const Entry& entry, Status status) override;
  void answer(Step& step, std::uint64_t call, interfaces::CallStatus status,
              std::string reason = "") const;

  bool records_history_ = false;
  std::set<Partition> recorded_;  // Their batches in flight are open operations of the history.
};

}  // namespace messaging
