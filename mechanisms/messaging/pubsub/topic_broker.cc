#include "mechanisms/messaging/pubsub/topic_broker.h"

#include "mechanisms/core/brief.h"

namespace pubsub {

void TopicBroker::start(Step& step) { on_timer(step, {}); }

void TopicBroker::on_message(Step& step, core::NodeId from, const Publish& m) {
  auto& producers = topics_.state.producers;
  if (!producers.contains(m.producer) || m.sequence > producers[m.producer].sequence) {
    if (const Status status = admit(m); status != Status::ok) {
      if (status == Status::full) step.count(kBlocked);
      return step.send(from, PublishReply{m.number, status});
    }
    if (settings_.flaws.backlog_in_memory) topics_.apply(SavePublish{m});
    else save(step, SavePublish{m});
    step.count(kPublished, static_cast<double>(m.messages.size()));
    if (settings_.when_full != WhenFull::block) shed(step);
    deliver(step, false);
  }
  if (const LastBatch& last = producers[m.producer]; last.sequence == m.sequence)
    step.send(from, PublishReply{m.number, Status::ok, last.offset, last.receivers});
}

Status TopicBroker::admit(const Publish& m) const {
  const TopicState& state = topics_.state;
  if (m.retain && state.retained.size() >= Topics::kMostRetained && !state.retained.contains(m.topic))
    return Status::out_of_range;
  if (m.retain && !m.messages.empty() && !m.messages.back().empty()) {
    std::uint64_t bytes = m.messages.back().size();
    for (const auto& [topic, message] : state.retained) bytes += topic == m.topic ? 0 : message.value.size();
    if (bytes > Topics::kMostStored) return Status::out_of_range;
  }
  if (settings_.when_full == WhenFull::block)
    for (const auto& [name, one] : state.subscriptions)
      if ((one.backlog.size() >= settings_.room || one.bytes >= topics_.backlog_bytes()) && one.wants(m.topic).has_value())
        return Status::full;
  return Status::ok;
}

// Brings every backlog back within its limits.
void TopicBroker::shed(Step& step) {
  std::vector<TrimBacklog> trims;
  for (const auto& [name, one] : topics_.state.subscriptions) {
    std::uint64_t left = one.backlog.size(), bytes = one.bytes;
    Offset through = 0;
    // A single message may be larger than a backlog, unless the broker is full.
    const std::uint64_t least = topics_.state.bytes > Topics::kMostStored ? 0 : 1;
    for (auto it = one.backlog.begin(); left > settings_.room || (left > least && bytes > topics_.backlog_bytes());
         ++it, --left) {
      through = it->first;
      bytes -= topics_.state.messages.at(through).size();
    }
    if (through == 0) continue;
    trims.push_back({name, through, true});
    step.count(kDropped, static_cast<double>(one.backlog.size() - (settings_.when_full == WhenFull::disconnect ? 0 : left)));
  }
  for (const TrimBacklog& trim : trims) {
    if (settings_.when_full == WhenFull::disconnect) end(step, trim.name, "its backlog is full");
    else save(step, trim);
  }
}

void TopicBroker::on_message(Step& step, core::NodeId from, const ChangeSubscription& m) {
  const auto& all = topics_.state.subscriptions;
  const auto it = all.find(m.name);
  const bool existed = it != all.end();
  Filters filters = existed ? it->second.filters : Filters{};
  filters.insert(m.add.begin(), m.add.end());
  if (!m.end && (filters.size() > kMostFilters || (!existed && all.size() >= kMostSubscriptions)))
    return step.send(from, SubscriptionReply{m.number, Status::out_of_range, existed});
  if (existed && !m.end && !it->second.backlog.empty())
    step.log(core::in_brief(m.name) + " resumes with a backlog of " + std::to_string(it->second.backlog.size()));
  if (existed || !m.end) save(step, SaveSubscription{m});
  if (m.end) heard_.erase(m.name);
  else heard_[m.name] = step.now;
  step.send(from, SubscriptionReply{m.number, Status::ok, existed});
  deliver(step, false);
}

void TopicBroker::on_message(Step& step, core::NodeId from, const NextMessages& m) {
  if (const auto it = topics_.state.subscriptions.find(m.name); it != topics_.state.subscriptions.end()) {
    heard_[m.name] = step.now;
    const auto& backlog = it->second.backlog;
    if (!backlog.empty() && backlog.begin()->first <= m.acknowledged) save(step, TrimBacklog{m.name, m.acknowledged, false});
  }
  if (m.most == 0) return step.send(from, next_of(m));
  waiting_[m.name] = {from, m};
  deliver(step, false);
}

Publications TopicBroker::next_of(const NextMessages& request) const {
  const auto it = topics_.state.subscriptions.find(request.name);
  if (it == topics_.state.subscriptions.end()) return {request.number, Status::not_a_member};
  Publications reply{request.number, Status::ok, it->second.dropped};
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

void TopicBroker::deliver(Step& step, bool even_if_empty) {
  std::erase_if(waiting_, [&](const auto& one) {
    const Publications reply = next_of(one.second.second);
    if (reply.status == Status::ok && reply.messages.empty() && reply.next_bytes == 0 && !even_if_empty) return false;
    step.send(one.second.first, reply);
    if (settings_.flaws.forget_when_sent && !reply.messages.empty())
      save(step, TrimBacklog{one.first, reply.messages.back().offset, false});
    return true;
  });
  step.gauge(kBacklog, longest_backlog());
}

void TopicBroker::on_timer(Step& step, core::Timer<Alarm>) {
  step.set_timer(Alarm::sweep, std::chrono::milliseconds(200));
  std::vector<std::string> expired;
  for (const auto& [name, one] : topics_.state.subscriptions)
    if (!one.durable && (!heard_.contains(name) || step.now - heard_[name] > settings_.expiry)) expired.push_back(name);
  for (const auto& name : expired) end(step, name, "it is not durable, and contact was lost");
  deliver(step, true);
}

void TopicBroker::end(Step& step, const std::string& name, std::string_view why) {
  step.log("ends subscription " + core::in_brief(name) + ": " + std::string(why));
  step.count(kEnded);
  save(step, SaveSubscription{{.name = name, .end = true}});
  heard_.erase(name);
}

std::uint32_t TopicBroker::longest_backlog() const {
  std::size_t longest = 0;
  for (const auto& [name, one] : topics_.state.subscriptions) longest = std::max(longest, one.backlog.size());
  return static_cast<std::uint32_t>(longest);
}

TopicBroker::Insides TopicBroker::insides() const {
  constexpr std::size_t kMostShown = 8;
  const TopicState& state = topics_.state;
  core::Strip strip{"messages", state.next - std::min<Offset>(state.next - 1, settings_.room), state.next, state.next};
  for (const auto& [name, one] : state.subscriptions) {
    const Offset at = one.backlog.empty() ? state.next : one.backlog.begin()->first;
    strip.start = std::min(strip.start, at);
    if (strip.cursors.size() < kMostShown) strip.cursors.push_back({name, at});
  }
  return {state.subscriptions.size(), state.retained.size(), longest_backlog(), std::move(strip)};
}

}  // namespace pubsub
