#include "labs/gateways/log_client.h"

namespace gateways {

LogClient::LogClient(Gateway& gateway) : relay(gateway) {
  if (!BrokerClient::can_send(gateway.house, core::type_id<messaging::Poll>))
    throw world::BadCommand(
        "this gateway needs users that are connected to a log. Try the lab "
        "rebalance-stops-the-world");
  relay.post([this] { discover_partitions(); });
}

void LogClient::discover_partitions() {
  if (relay.partition_count() != 0) return;
  relay.refresh_leaders();
  relay.after(BrokerClient::kTick, [this] { discover_partitions(); });
}

void LogClient::append(Partition partition, std::vector<messaging::Message> messages,
                       messaging::Acks acks,
                       std::function<void(const messaging::ProduceReply*)> then) {
  std::size_t bytes = 0;
  for (const auto& message : messages) bytes += message.key.size() + message.value.size();
  writes_.add(partition, {.partition = partition, .acks = acks, .messages = std::move(messages)},
              bytes, std::move(then));
}

void LogClient::get_offset_range(Partition partition, PollCallback then) {
  partitions_[partition].asking.push_back(std::move(then));
  request_offset_range(partition);
}

// One request serves all who asked before it was sent.
void LogClient::request_offset_range(Partition partition) {
  PartitionState& state = partitions_[partition];
  if (state.asking.empty() || std::exchange(state.asked, true)) return;
  const PollCallback tell = [this, partition, &state, waiters = std::exchange(state.asking, {})](
                                const messaging::PollReply* reply) {
    if (reply) state.watermark = reply->watermark;
    for (const PollCallback& then : waiters) then(reply);
    state.asked = false;
    request_offset_range(partition);
  };
  // A poll beyond the end is refused at once, and the refusal has both.
  const auto ask = [this, partition, tell] {
    relay.call(messaging::Poll{0, partition, ~Offset{0}, 1}, tell);
  };
  if (!writes_.busy(partition)) return ask();
  append(partition, {}, messaging::Acks::all, [ask](const messaging::ProduceReply*) { ask(); });
}

void LogClient::wait_for_records(Offsets from, core::Time deadline,
                                 std::shared_ptr<ReplyChannel> line, std::function<void()> then) {
  readers_.push_back({std::move(from), deadline, std::move(line), std::move(then)});
  for (const auto& [partition, offset] : readers_.back().from) long_poll(partition);
  if (!std::exchange(checking_, true))
    relay.after(BrokerClient::kTick, [this] { check_deadlines(); });
}

// The leader holds this poll until there is a record, or for its `fetch_wait`.
void LogClient::long_poll(Partition partition) {
  PartitionState& state = partitions_[partition];
  if (std::exchange(state.watched, true)) return;
  relay.call<messaging::PollReply>(messaging::Poll{0, partition, state.watermark, 1},
                                   [this, &state](const messaging::PollReply* reply) {
                                     if (reply) state.watermark = reply->watermark;
                                     state.watched = false;
                                     wake_readers();
                                   });
}

void LogClient::wake_readers() {
  const core::Time now = relay.now();
  const auto has_news = [&](const auto& from) {
    return partitions_[from.first].watermark > from.second;
  };
  std::list<WaitingReader> woken;
  for (auto it = readers_.begin(); it != readers_.end();) {
    const auto reader = it++;
    if (now >= reader->deadline || reader->line->closing() ||
        std::ranges::any_of(reader->from, has_news))
      woken.splice(woken.end(), readers_, reader);
    else
      for (const auto& [partition, offset] : reader->from) long_poll(partition);
  }
  for (const WaitingReader& reader : woken) reader.then();
}

void LogClient::check_deadlines() {
  wake_readers();
  checking_ = !readers_.empty();
  if (checking_) relay.after(BrokerClient::kTick, [this] { check_deadlines(); });
}

void LogClient::read(Partition partition, Offset from, PollCallback then) {
  if (from < partitions_[partition].watermark)
    return relay.call(messaging::Poll{0, partition, from, 1000}, then);
  get_offset_range(partition, [this, partition, from, then](const messaging::PollReply* reply) {
    if (!reply) return then(nullptr);
    if (from != reply->watermark)
      return relay.call(messaging::Poll{0, partition, from, 1000}, then);
    const messaging::PollReply nothing{0, messaging::Status::ok, from, reply->start, from, {}};
    then(&nothing);
  });
}

// To the brokers, the relay node is the group's only member and owns all partitions. The gateway
// divides them among the real members.
void LogClient::committed_offsets(const std::string& group,
                                  std::function<void(const Positions*)> then) {
  if (groups_.size() >= kMaxGroups && !groups_.contains(group))
    return relay.post([then] { then(nullptr); });
  groups_.insert(group);
  messaging::GroupHeartbeat beat{0, group, {}, false};
  for (Partition p = 1; p <= relay.partition_count(); ++p) beat.owned.push_back(p);
  relay.call<messaging::GroupReply>(beat, [this, then](const messaging::GroupReply* reply) {
    if (!reply || reply->assigned.size() != relay.partition_count()) return then(nullptr);
    Positions positions;
    for (const auto& item : reply->assigned)
      if (item.committed) positions[item.partition] = *item.committed;
    then(&positions);
  });
}

void LogClient::commit(const std::string& group, Partition partition, Offset offset, bool rewind,
                       std::function<void(bool)> then) {
  committed_offsets(group, [=, this](const Positions* positions) {
    if (!positions) return then(false);
    messaging::Position position =
        positions->contains(partition) ? positions->at(partition) : messaging::Position{};
    if (rewind && offset < position.offset) ++position.rewinds;
    position.offset = offset;
    relay.call<messaging::CommitReply>(
        messaging::Commit{0, group, partition, position},
        [=, this](const messaging::CommitReply* reply) {
          // A new coordinator has not heard of the group yet.
          if (reply && reply->status == messaging::Status::not_a_member)
            commit(group, partition, offset, rewind, then);
          else then(reply != nullptr && reply->status == messaging::Status::ok);
        });
  });
}

}  // namespace gateways
