// An idempotent producer for all clients of a gateway. Each lane has one numbered batch in flight,
// so retries neither reorder nor duplicate messages; writes that arrive meanwhile are merged into
// the next batch.
#pragma once
#include <deque>

#include "labs/gateways/broker_client.h"

namespace gateways {

inline bool can_merge(const messaging::Produce& a, const messaging::Produce& b) {
  return a.acks == b.acks;
}
inline bool can_merge(const pubsub::Publish& a, const pubsub::Publish& b) {
  return a.topic == b.topic && a.retain == b.retain && a.confirmed == b.confirmed;
}

template <class Write, class Result>
class WriteBatcher {
 public:
  // Bytes, including those of clients that have left.
  static constexpr std::size_t kMaxWaiting = 32u << 20;
  // Gets the reply with the offset of this write's first message. Null: not acknowledged.
  using DoneCallback = std::function<void(const Result*)>;

  explicit WriteBatcher(BrokerClient& relay) : relay_(relay) {}

  bool busy(std::uint32_t lane) { return !lanes_[lane].batches.empty(); }
  void add(std::uint32_t to, Write write, std::size_t bytes, DoneCallback done) {
    constexpr std::size_t kOverhead = 128, kBatchBytes = 256 * 1024;
    bytes += kOverhead * (write.messages.size() + 1);
    if (bytes_ + bytes > kMaxWaiting) return relay_.post([done] { done(nullptr); });
    bytes_ += bytes;
    Lane& lane = lanes_[to];
    if (lane.batches.empty()) relay_.post([this, &lane] { send_next_batch(lane); });
    auto messages = std::exchange(write.messages, {});
    const Batch* const last = lane.batches.empty() ? nullptr : &lane.batches.back();
    if (!last || last->sent || last->bytes + bytes > kBatchBytes || !can_merge(last->write, write))
      lane.batches.push_back({std::move(write)});
    Batch& batch = lane.batches.back();
    batch.writers.emplace_back(batch.write.messages.size(), std::move(done));
    batch.bytes += bytes;
    for (auto& message : messages) batch.write.messages.push_back(std::move(message));
  }

 private:
  struct Batch {
    Write write;
    // Each with the index of its first message.
    std::vector<std::pair<std::size_t, DoneCallback>> writers{};
    std::size_t bytes = 0;
    bool sent = false;
  };
  struct Lane {
    std::deque<Batch> batches;
    std::uint64_t producer = 0, sequence = 1;  // Producer 0: a new one begins with the next batch.
  };

  void send_next_batch(Lane& lane) {
    Batch& batch = lane.batches.front();
    if (lane.producer == 0) {
      lane.producer = relay_.next_unique_id();
      lane.sequence = 1;
    }
    batch.sent = true;
    batch.write.producer = lane.producer;
    batch.write.sequence = lane.sequence;
    lane.sequence += batch.write.messages.size();
    relay_.call<Result>(std::move(batch.write),
                        [this, &lane](const Result* reply) { complete_batch(lane, reply); });
  }

  void complete_batch(Lane& lane, const Result* reply) {
    const bool ok = reply && reply->status == messaging::Status::ok;
    if (!ok) lane.producer = 0;
    std::deque<Batch> ended;
    // Otherwise each would wait out its own timeout, one after the other.
    if (!reply) ended.swap(lane.batches);
    else {
      ended.push_back(std::move(lane.batches.front()));
      lane.batches.pop_front();
    }
    if (!lane.batches.empty()) send_next_batch(lane);
    for (const Batch& batch : ended) {
      bytes_ -= batch.bytes;
      // Last first: a connection sends replies in order, so they all leave in one write.
      for (auto writer = batch.writers.rbegin(); writer != batch.writers.rend(); ++writer) {
        Result result = ok ? *reply : Result{};
        result.offset += writer->first;
        writer->second(ok ? &result : nullptr);
      }
    }
  }

  BrokerClient& relay_;
  std::map<std::uint32_t, Lane> lanes_;
  std::size_t bytes_ = 0;
};

}  // namespace gateways
