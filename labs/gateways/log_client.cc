#include "labs/gateways/log_client.h"

namespace gateways {

LogClient::LogClient(Gateway& gateway) : relay(gateway) {
  if (!Relay::carries(gateway.house, core::type_id<messaging::Poll>))
    throw world::BadCommand("this gateway needs a node of kind log-relay. Try the lab rebalance-stops-the-world");
  relay.post([this] { discover(); });
}

void LogClient::discover() {
  if (relay.partitions() != 0) return;
  relay.ask_leaders();
  relay.after(Relay::kTick, [this] { discover(); });
}

void LogClient::append(Partition partition, std::vector<messaging::Message> messages, messaging::Acks acks,
                       std::function<void(const messaging::ProduceReply*)> then) {
  std::size_t bytes = 0;
  for (const auto& one : messages) bytes += one.key.size() + one.value.size();
  writes_.add(partition, {.partition = partition, .acks = acks, .messages = std::move(messages)}, bytes, std::move(then));
}

void LogClient::bounds(Partition partition, Polled then) {
  known_[partition].asking.push_back(std::move(then));
  ask_bounds(partition);
}

// One request serves all who asked before it was sent.
void LogClient::ask_bounds(Partition partition) {
  Known& known = known_[partition];
  if (known.asking.empty() || std::exchange(known.asked, true)) return;
  const Polled tell = [this, partition, &known, all = std::exchange(known.asking, {})](const messaging::PollReply* reply) {
    if (reply) known.watermark = reply->watermark;
    for (const Polled& then : all) then(reply);
    known.asked = false;
    ask_bounds(partition);
  };
  // A poll beyond the end is refused at once, and the refusal has both.
  const auto ask = [this, partition, tell] { relay.call(messaging::Poll{0, partition, ~Offset{0}, 1}, tell); };
  if (!writes_.busy(partition)) return ask();
  append(partition, {}, messaging::Acks::all, [ask](const messaging::ProduceReply*) { ask(); });
}

void LogClient::wait(Offsets from, core::Time deadline, std::shared_ptr<Line> line, std::function<void()> then) {
  readers_.push_back({std::move(from), deadline, std::move(line), std::move(then)});
  for (const auto& [partition, offset] : readers_.back().from) watch(partition);
  if (!std::exchange(checking_, true)) relay.after(Relay::kTick, [this] { check_deadlines(); });
}

// The leader holds this poll until there is a record, or for its `fetch_wait`.
void LogClient::watch(Partition partition) {
  Known& known = known_[partition];
  if (std::exchange(known.watched, true)) return;
  relay.call<messaging::PollReply>(messaging::Poll{0, partition, known.watermark, 1},
                                   [this, &known](const messaging::PollReply* reply) {
                                     if (reply) known.watermark = reply->watermark;
                                     known.watched = false;
                                     wake_readers();
                                   });
}

void LogClient::wake_readers() {
  const core::Time now = relay.now();
  const auto has_news = [&](const auto& from) { return known_[from.first].watermark > from.second; };
  std::list<Reader> woken;
  for (auto it = readers_.begin(); it != readers_.end();) {
    const auto reader = it++;
    if (now >= reader->deadline || reader->line->closing() || std::ranges::any_of(reader->from, has_news))
      woken.splice(woken.end(), readers_, reader);
    else
      for (const auto& [partition, offset] : reader->from) watch(partition);
  }
  for (const Reader& reader : woken) reader.then();
}

void LogClient::check_deadlines() {
  wake_readers();
  checking_ = !readers_.empty();
  if (checking_) relay.after(Relay::kTick, [this] { check_deadlines(); });
}

void LogClient::read(Partition partition, Offset from, Polled then) {
  if (from < known_[partition].watermark) return relay.call(messaging::Poll{0, partition, from, 1000}, then);
  bounds(partition, [this, partition, from, then](const messaging::PollReply* known) {
    if (!known) return then(nullptr);
    if (from != known->watermark) return relay.call(messaging::Poll{0, partition, from, 1000}, then);
    const messaging::PollReply nothing{0, messaging::Status::ok, from, known->start, from, {}};
    then(&nothing);
  });
}

// To the brokers, the relay node is the group's only member and owns all partitions. The gateway divides them among the real
// members.
void LogClient::committed(const std::string& group, std::function<void(const Positions*)> then) {
  if (groups_.size() >= kMostGroups && !groups_.contains(group)) return relay.post([then] { then(nullptr); });
  groups_.insert(group);
  messaging::GroupHeartbeat beat{0, group, {}, false};
  for (Partition p = 1; p <= relay.partitions(); ++p) beat.owned.push_back(p);
  relay.call<messaging::GroupReply>(beat, [this, then](const messaging::GroupReply* reply) {
    if (!reply || reply->assigned.size() != relay.partitions()) return then(nullptr);
    Positions all;
    for (const auto& one : reply->assigned)
      if (one.committed) all[one.partition] = *one.committed;
    then(&all);
  });
}

void LogClient::commit(const std::string& group, Partition partition, Offset offset, bool rewind,
                       std::function<void(bool)> then) {
  committed(group, [=, this](const Positions* all) {
    if (!all) return then(false);
    messaging::Position position = all->contains(partition) ? all->at(partition) : messaging::Position{};
    if (rewind && offset < position.offset) ++position.rewinds;
    position.offset = offset;
    relay.call<messaging::CommitReply>(messaging::Commit{0, group, partition, position},
                                       [=, this](const messaging::CommitReply* reply) {
                                         // A new coordinator has not heard of the group yet.
                                         if (reply && reply->status == messaging::Status::not_a_member)
                                           commit(group, partition, offset, rewind, then);
                                         else then(reply != nullptr && reply->status == messaging::Status::ok);
                                       });
  });
}

}  // namespace gateways
