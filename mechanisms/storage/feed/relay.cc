#include "mechanisms/storage/feed/relay.h"

#include <algorithm>

#include "mechanisms/core/containers/sized_value.h"

namespace feed {
namespace {

constexpr core::Duration kTick = std::chrono::milliseconds(200);
// A broker could not take a larger one in time, and it would hold up all later messages for ever. It is
// replaced by a claim check (Hohpe and Woolf, Enterprise Integration Patterns, 2003).
constexpr std::uint64_t kMaxMessageBytes = 16'000'000;

}  // namespace

core::Contract Relay::Settings::contract(const core::GroupContext& group) const {
  core::Contract result{.error = store_error(group.connections)};
  if (!result.error.empty()) return result;
  const std::string& store = group.connections[find_store(group.connections)].group;
  result.ignored_settings.insert(
      {store,
       {.names = {}, .reason = "a relay only reads the store's feed, and makes no calls there"}});
  for (const core::Connection& connection : group.connections) {
    if (connection.group == store) continue;
    if (!connection.offer.is_topic())
      result.error = "it publishes to brokers, and `" + connection.group + "` is none";
    else if (connection.subscribes)
      result.error = "it takes no messages. Reverse the line from `" + connection.group + "`";
    result.ignored_settings.insert(
        {connection.group,
         {.names = {"retry", "budget"},
          .reason = "a relay tries again by itself, in the order of each key"}});
  }
  if (group.connections.size() == 1)
    result.error = "it has nowhere to publish. Connect it to a log, a queue or a topic broker";
  return result;
}

// In a new group, the first node need not wait to see whether another is active.
Relay::Relay(const core::Roster& roster, const Settings& settings, Durable durable)
    : self_(roster.self),
      peers_(roster.peers),
      settings_(settings),
      upstreams_(roster, {}),
      store_(find_store(roster.upstream)),
      is_active_(self_ == peers_.front() && (peers_.size() == 1 || durable.feed.cursors().empty())),
      reader_(roster.upstream.at(store_).nodes, std::move(durable.feed)) {}

void Relay::start(Step& step) {
  upstreams_.start(step);
  step.set_timer(TimerKind::tick, kTick);
  if (!is_active_) wait_for_takeover(step);
  publish(step);
}

// In turn, so that only one takes over.
void Relay::wait_for_takeover(Step& step) const {
  const auto rank = std::ranges::find(peers_, self_) - peers_.begin();
  step.set_timer(TimerKind::takeover, settings_.takeover + 2 * kTick * rank);
}

void Relay::on_message(Step& step, core::NodeId from, const storage::ChangeBatch& m) {
  auto news = reader_.on_batch(step, from, m);
  if (!news) return;
  // What a standby reads, the active node has published.
  if (is_active_) {
    for (const storage::FeedEntry& entry : news->entries) add_messages(step, entry.change);
    for (const storage::OutboxMessage& message : news->messages) add_outbox_message(step, message);
  }
  unsaved_.push_back({.progress = std::move(news->progress), .last_number = last_number_});
  publish(step);
}

void Relay::add_messages(Step& step, const storage::Change& change) {
  const std::vector<core::Connection>& connections = upstreams_.connections();
  for (std::size_t i = 0; i < connections.size(); ++i) {
    const core::Offer& broker = connections[i].offer;
    const std::string& store = connections[store_].group;
    serving::Request message;
    message.endpoint = broker.feed_of == store ? std::string(core::kChangesTopic) : store;
    if (std::ranges::count(broker.topics, message.endpoint) == 0) continue;
    message.key = change.key;
    message.value = change.value.value_or("");
    add_message(step, i, std::move(message));
  }
}

// A message for a broker that it is not connected to is another relay's.
void Relay::add_outbox_message(Step& step, const storage::OutboxMessage& saved) {
  const std::vector<core::Connection>& connections = upstreams_.connections();
  const auto broker = std::ranges::find(connections, saved.broker, &core::Connection::group);
  if (broker == connections.end()) return;
  serving::Request message;
  message.trace = saved.trace;
  message.endpoint = saved.topic;
  message.key = saved.key;
  message.value = saved.value;
  if (saved.trace != 0)
    step.report_child_operation(saved.trace, saved.trace);  // The trace goes on here.
  add_message(step, static_cast<std::size_t>(broker - connections.begin()), std::move(message));
}

void Relay::add_message(Step& step, std::size_t connection, serving::Request message) {
  if (const std::uint64_t bytes = core::full_size(message.value); bytes > kMaxMessageBytes) {
    step.log("publishes " + message.key + " without its value, which is too large for a message");
    message.value = "too-large:" + std::to_string(bytes);
  }
  message.function = core::Function::send;
  message.operation = std::uint64_t{self_} << 40 | step.numbers->take();
  publishers_[connection].add(++last_number_, std::move(message));
}

std::uint64_t Relay::first_unpublished() const {
  std::uint64_t first = last_number_ + 1;
  for (const auto& [connection, publisher] : publishers_)
    first = std::min(first, publisher.first_unpublished().value_or(first));
  return first;
}

void Relay::publish(Step& step) {
  for (bool has_ended = true; std::exchange(has_ended, false);) {
    for (auto& [connection, publisher] : publishers_) publisher.send(step, upstreams_[connection]);
    for (; const auto result = upstreams_.take_result(); has_ended = true)
      for (auto& [connection, publisher] : publishers_) publisher.on_result(step, *result);
  }
  const std::uint64_t first = first_unpublished();
  for (; !unsaved_.empty() && unsaved_.front().last_number < first; unsaved_.pop_front())
    reader_.save(step, unsaved_.front().progress);
  const std::uint64_t unpublished = last_number_ + 1 - first;
  step.gauge(kUnpublished, static_cast<double>(unpublished));
  if (!is_active_) return;
  reader_.read_until(step, unpublished < kMaxUnpublished ? std::nullopt : std::optional(Cursors{}));
}

// Of two active nodes, the later one gives way. It first catches up and publishes all that it has
// read, or one of its old messages could be the last of a key.
void Relay::on_message(Step& step, core::NodeId from, const RelayHeartbeat& m) {
  const auto is_ahead = [&](const auto& theirs) {
    const auto own = reader_.saved_cursors().find(theirs.first);
    return own != reader_.saved_cursors().end() && own->second.log == theirs.second.log &&
           own->second.number < theirs.second.number;
  };
  if (is_active_ &&
      (self_ < from || !unsaved_.empty() || std::ranges::any_of(m.published, is_ahead)))
    return;
  if (std::exchange(is_active_, false)) step.log("stands by, because another node is active");
  wait_for_takeover(step);
  reader_.read_until(step, m.published);
}

void Relay::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::takeover) {
    is_active_ = true;
    step.log("takes over the change feed");
  }
  step.set_timer(TimerKind::tick, kTick);
  for (auto& [connection, publisher] : publishers_) publisher.retry();
  publish(step);
  if (!is_active_) return;
  for (const core::NodeId peer : peers_)
    if (peer != self_) step.send(peer, RelayHeartbeat{.published = reader_.saved_cursors()});
}

void Relay::on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer) {
  upstreams_.on_timer(step, timer);
  publish(step);
}

void Relay::on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                                  std::string_view value) {
  upstreams_.set(step, connection, setting, value);
  publish(step);
}

}  // namespace feed
