#include "mechanisms/messaging/pubsub/topic_broker.h"

#include "mechanisms/core/abbreviate.h"

namespace pubsub {

core::Contract TopicBroker::Settings::contract(const core::GroupContext& group) const {
  core::Contract result{.offer = group.declared};
  if (group.nodes > 1)
    result.error = "a topic broker is not replicated, so it has one node. For several, use a log";
  for (core::Guarantee& guarantee : result.offer.guarantees) {
    if (guarantee.property != core::Property::durable) continue;
    guarantee.holds = when_full == OverflowPolicy::block;
    guarantee.reason = "`" + group.name +
                       (guarantee.holds ? "` blocks publishers" : "` drops messages") +
                       " when a backlog is full";
  }
  return result;
}

void TopicBroker::start(Step& step) { on_timer(step, {}); }

void TopicBroker::on_message(Step& step, core::NodeId from, const Publish& m) {
  auto& producers = topics_.state.producers;
  if (!producers.contains(m.producer) || m.sequence > producers[m.producer].sequence) {
    if (const Status status = admit(m); status != Status::ok) {
      if (status == Status::full) step.count(kBlocked);
      return step.send(from, PublishReply{.number = m.number, .status = status});
    }
    if (settings_.flaws.backlog_in_memory) topics_.apply(SavePublish{m});
    else save(step, SavePublish{m});
    step.count(kPublished, static_cast<double>(m.messages.size()));
    if (settings_.when_full != OverflowPolicy::block) shed_backlogs(step);
    answer_waiting_subscribers(step, false);
  }
  if (const LastProducerBatch& last = producers[m.producer]; last.sequence == m.sequence)
    step.send(from, PublishReply{.number = m.number,
                                 .status = Status::ok,
                                 .offset = last.offset,
                                 .receivers = last.receivers});
}

Status TopicBroker::admit(const Publish& m) const {
  const TopicState& state = topics_.state;
  if (m.retain && state.retained.size() >= TopicStore::kMaxRetained &&
      !state.retained.contains(m.topic))
    return Status::out_of_range;
  if (m.retain && !m.messages.empty() && !m.messages.back().empty()) {
    std::uint64_t bytes = m.messages.back().size();
    for (const auto& [topic, message] : state.retained)
      bytes += topic == m.topic ? 0 : message.value.size();
    if (bytes > TopicStore::kMaxStored) return Status::out_of_range;
  }
  if (settings_.when_full == OverflowPolicy::block)
    for (const auto& [name, subscription] : state.subscriptions)
      if ((subscription.backlog.size() >= settings_.capacity ||
           subscription.bytes >= topics_.max_backlog_bytes()) &&
          subscription.match_topic(m.topic).has_value())
        return Status::full;
  return Status::ok;
}

// Brings every backlog back within its limits.
void TopicBroker::shed_backlogs(Step& step) {
  std::vector<TrimBacklog> trims;
  for (const auto& [name, subscription] : topics_.state.subscriptions) {
    std::uint64_t left = subscription.backlog.size(), bytes = subscription.bytes;
    Offset through = 0;
    // A single message may be larger than a backlog, unless the broker is full.
    const std::uint64_t least = topics_.state.bytes > TopicStore::kMaxStored ? 0 : 1;
    for (auto it = subscription.backlog.begin();
         left > settings_.capacity || (left > least && bytes > topics_.max_backlog_bytes());
         ++it, --left) {
      through = it->first;
      bytes -= topics_.state.messages.at(through).size();
    }
    if (through == 0) continue;
    trims.push_back({name, through, true});
    step.count(kDropped,
               static_cast<double>(subscription.backlog.size() -
                                   (settings_.when_full == OverflowPolicy::disconnect ? 0 : left)));
  }
  for (const TrimBacklog& trim : trims) {
    if (settings_.when_full == OverflowPolicy::disconnect)
      end(step, trim.name, "its backlog is full");
    else save(step, trim);
  }
}

void TopicBroker::on_message(Step& step, core::NodeId from, const ChangeSubscription& m) {
  const auto& subscriptions = topics_.state.subscriptions;
  const auto it = subscriptions.find(m.name);
  const bool existed = it != subscriptions.end();
  Filters filters = existed ? it->second.filters : Filters{};
  filters.insert(m.add.begin(), m.add.end());
  if (!m.end &&
      (filters.size() > kMaxFilters || (!existed && subscriptions.size() >= kMaxSubscriptions)))
    return step.send(
        from,
        SubscriptionReply{.number = m.number, .status = Status::out_of_range, .existed = existed});
  if (existed && !m.end && !it->second.backlog.empty())
    step.log(core::abbreviate(m.name) + " resumes with a backlog of " +
             std::to_string(it->second.backlog.size()));
  if (existed || !m.end) save(step, SaveSubscription{m});
  if (m.end) last_contact_.erase(m.name);
  else last_contact_[m.name] = step.now;
  step.send(from, SubscriptionReply{.number = m.number, .status = Status::ok, .existed = existed});
  answer_waiting_subscribers(step, false);
}

void TopicBroker::on_message(Step& step, core::NodeId from, const NextMessages& m) {
  if (const auto it = topics_.state.subscriptions.find(m.name);
      it != topics_.state.subscriptions.end()) {
    last_contact_[m.name] = step.now;
    const auto& backlog = it->second.backlog;
    if (!backlog.empty() && backlog.begin()->first <= m.acknowledged)
      save(step, TrimBacklog{.name = m.name, .through = m.acknowledged, .dropped = false});
  }
  if (m.most == 0) return step.send(from, next_publications(m));
  waiting_[m.name] = {from, m};
  answer_waiting_subscribers(step, false);
}

void TopicBroker::on_message(Step& step, core::NodeId from, const NextSharedMessages& m) {
  if (!topics_.state.subscriptions.contains(m.name))
    return step.send(from, Publications{.number = m.number, .status = Status::not_a_member});
  last_contact_[m.name] = step.now;
  if (!m.acknowledged.empty())
    save(step, RemoveFromBacklog{.name = m.name, .offsets = m.acknowledged});
  shared_[m.name].on_request(step.now, from, m);
  answer_waiting_subscribers(step, false);
}

Publications TopicBroker::next_publications(const NextMessages& request) const {
  const auto it = topics_.state.subscriptions.find(request.name);
  if (it == topics_.state.subscriptions.end()) return {request.number, Status::not_a_member};
  Publications reply{.number = request.number, .status = Status::ok, .dropped = it->second.dropped};
  std::uint64_t bytes = 0;
  for (const auto& [offset, entry] : it->second.backlog) {
    if (reply.messages.size() >= request.most) break;
    const std::size_t size = topics_.state.messages.at(offset).size();
    bytes += size;
    if (bytes > request.most_bytes && (request.strict || !reply.messages.empty())) {
      reply.next_bytes = size;
      break;
    }
    reply.messages.push_back(topics_.publication(offset, entry));
  }
  return reply;
}

void TopicBroker::answer_waiting_subscribers(Step& step, bool even_if_empty) {
  std::erase_if(waiting_, [&](const auto& entry) {
    const Publications reply = next_publications(entry.second.second);
    if (reply.status == Status::ok && reply.messages.empty() && reply.next_bytes == 0 &&
        !even_if_empty)
      return false;
    step.send(entry.second.first, reply);
    if (settings_.flaws.forget_when_sent && !reply.messages.empty())
      save(step,
           TrimBacklog{
               .name = entry.first, .through = reply.messages.back().offset, .dropped = false});
    return true;
  });
  const auto& subscriptions = topics_.state.subscriptions;
  std::erase_if(shared_, [&](const auto& entry) { return !subscriptions.contains(entry.first); });
  for (auto& [name, shared] : shared_)
    shared.dispatch(step, topics_, subscriptions.at(name), even_if_empty);
  step.gauge(kBacklog, longest_backlog());
}

void TopicBroker::on_timer(Step& step, core::Timer<TimerKind>) {
  step.set_timer(TimerKind::sweep, std::chrono::milliseconds(200));
  std::vector<std::string> expired;
  for (const auto& [name, subscription] : topics_.state.subscriptions)
    if (!subscription.durable &&
        (!last_contact_.contains(name) || step.now - last_contact_[name] > settings_.expiry))
      expired.push_back(name);
  for (const auto& name : expired) end(step, name, "it is not durable, and contact was lost");
  for (auto& [name, shared] : shared_) shared.expire_members(step.now);
  answer_waiting_subscribers(step, true);
}

void TopicBroker::end(Step& step, const std::string& name, std::string_view why) {
  step.log("ends subscription " + core::abbreviate(name) + ": " + std::string(why));
  step.count(kEnded);
  save(step, SaveSubscription{{.name = name, .end = true}});
  last_contact_.erase(name);
}

std::uint32_t TopicBroker::longest_backlog() const {
  std::size_t longest = 0;
  for (const auto& [name, subscription] : topics_.state.subscriptions)
    longest = std::max(longest, subscription.backlog.size());
  return static_cast<std::uint32_t>(longest);
}

TopicBroker::Insides TopicBroker::insides() const {
  constexpr std::size_t kMaxShown = 8;
  const TopicState& state = topics_.state;
  core::LogOverview strip{"messages",
                          state.next - std::min<Offset>(state.next - 1, settings_.capacity),
                          state.next, state.next};
  for (const auto& [name, subscription] : state.subscriptions) {
    const Offset at =
        subscription.backlog.empty() ? state.next : subscription.backlog.begin()->first;
    strip.start = std::min(strip.start, at);
    if (strip.cursors.size() < kMaxShown) strip.cursors.push_back({name, at});
  }
  return {state.subscriptions.size(), state.retained.size(), longest_backlog(), std::move(strip)};
}

}  // namespace pubsub
