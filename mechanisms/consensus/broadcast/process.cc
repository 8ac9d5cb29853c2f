#include "mechanisms/consensus/broadcast/process.h"

namespace broadcast {

Process::Process(const core::Roster& roster, const Settings& settings, Durable durable)
    : roster_(roster),
      settings_(settings),
      posts_(std::move(durable.posts)),
      delivered_(std::move(durable.delivered)),
      restored_(delivered_.size()) {
  for (const auto& [id, post] : posts_) {
    holdback_queue_.insert(id);
    if (id.second == received_.of(id.first) + 1) received_.tick(id.first);
  }
  for (const PostId& id : delivered_) {
    holdback_queue_.erase(id);
    causes_.merge({std::map<core::NodeId, std::uint64_t>{id}});
  }
  if (!durable.order.all.empty())
    order_.add_recovered(0, {roster, settings.log, durable.order.take(0)});
}

void Process::start(Step& step) {
  life_ = step.rng->next();
  order_.start(step);
  on_settings(step, settings_);
}

void Process::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  if (order_.find(0) != nullptr)
    order_.with_part(step, 0,
                     [&](consensus::AnyServer& server) { server.on_settings(step, settings.log); });
  step.set_timer(TimerKind::resend, settings.resend);
  deliver_ready(step);
}

// --- Spreading posts.

std::string Process::on_admin_command(Step& step, std::string_view command_line) {
  if (!command_line.starts_with("post ")) return "expected: post WORDS";
  const Post post{.id = {roster_.self, received_.of(roster_.self) + 1},
                  .guarantee = settings_.guarantee,
                  .causes = causes_,
                  .text = std::string(command_line.substr(5))};
  for (const core::NodeId peer : roster_.peers)
    if (peer != roster_.self) step.send(peer, post);
  on_message(step, roster_.self, post);
  return "";
}

void Process::on_message(Step& step, core::NodeId, const Post& m) {
  store_post(step, m);
  deliver_ready(step);
}

void Process::store_post(Step& step, const Post& post) {
  if (!posts_.emplace(post.id, post).second) return;
  step.persist(post);
  holdback_queue_.insert(post.id);
  const core::NodeId sender = post.id.first;
  while (posts_.contains({sender, received_.of(sender) + 1})) received_.tick(sender);
}

void Process::on_timer(Step& step, core::Timer<TimerKind>) {
  for (const core::NodeId peer : roster_.peers)
    if (peer != roster_.self) step.send(peer, ReceivedCounts{received_});
  step.set_timer(TimerKind::resend, settings_.resend);
}

// With best effort, only the sender resends a post. Reliable broadcast lets any process resend it.
void Process::on_message(Step& step, core::NodeId from, const ReceivedCounts& m) {
  announced_.merge(m.received);
  for (const core::NodeId sender : roster_.peers)
    for (auto it = posts_.upper_bound({sender, m.received.of(sender)});
         it != posts_.end() && it->first.first == sender; ++it)
      if (sender == roster_.self || it->second.guarantee >= Guarantee::reliable)
        step.send(from, it->second);
}

// --- Delivering them.

bool Process::has_delivered(core::NodeId sender, std::uint64_t count) const {
  const auto pending = holdback_queue_.lower_bound({sender, 1});
  return received_.of(sender) >= count &&
         (pending == holdback_queue_.end() || *pending > PostId{sender, count});
}

// Whether all its prerequisites have been delivered, ignoring the total order.
bool Process::is_deliverable(const Post& post) const {
  if (post.guarantee >= Guarantee::fifo && !has_delivered(post.id.first, post.id.second - 1))
    return false;
  if (post.guarantee < Guarantee::causal || settings_.flaws.ignore_causes) return true;
  return std::all_of(post.causes.counts.begin(), post.causes.counts.end(),
                     [&](const auto& cause) { return has_delivered(cause.first, cause.second); });
}

void Process::deliver_ready(Step& step) {
  const auto deliverable = [&](const PostId& id) {
    const Post& post = posts_.at(id);
    const bool unordered = post.guarantee != Guarantee::total ||
                           (id.first == roster_.self && settings_.flaws.deliver_own_first);
    return is_deliverable(post) && (unordered || (!ordered_.empty() && ordered_.front() == id));
  };
  for (;;) {
    propose_order(step);
    const auto next = std::find_if(holdback_queue_.begin(), holdback_queue_.end(), deliverable);
    if (next == holdback_queue_.end()) break;
    deliver(step, posts_.at(*next));
  }
  step.gauge(kDelivered, static_cast<double>(delivered_.size()));
  step.gauge(kHeld, static_cast<double>(holdback_queue_.size()));
}

// The leader proposes a post only when it is due, so the total order is also causal.
void Process::propose_order(Step& step) {
  const auto total = [&](const PostId& id) { return posts_.at(id).guarantee == Guarantee::total; };
  if (order_.find(0) == nullptr) {
    if (settings_.guarantee != Guarantee::total &&
        std::none_of(holdback_queue_.begin(), holdback_queue_.end(), total))
      return;
    order_.add(step, 0, {roster_, settings_.log, {}});
  }
  for (const PostId& id : holdback_queue_)
    if (order_.find(0)->is_leader() && total(id) && is_deliverable(posts_.at(id)) &&
        !proposed_.contains(id))
      order_.with_part(step, 0, [&](consensus::AnyServer& server) {
        if (server.propose(step, posts_.at(id))) proposed_.insert(id);
      });
  for (const consensus::Notification& news : order_.find(0)->drain_notifications()) try {
      if (std::holds_alternative<consensus::LeadershipLost>(news)) proposed_.clear();
      const auto* const decided = std::get_if<consensus::DecidedCommand>(&news);
      if (const auto post = decided != nullptr ? decided->command.as<Post>() : std::nullopt) {
        store_post(step, *post);
        ordered_.push_back(post->id);
      }
    } catch (const core::Malformed& error) {
      // Raft has stored it already, so the step must not be abandoned.
      step.refuse(std::string("skips an unreadable post: ") + error.what());
    }
  // Two leaders may have proposed the same post, and a restart replays the log.
  while (!ordered_.empty() && !holdback_queue_.contains(ordered_.front())) ordered_.pop_front();
}

void Process::deliver(Step& step, const Post& post) {
  step.log("delivers " + post.text +
           (delivered_.empty() ? "" : " after " + posts_[delivered_.back()].text));
  if (!settings_.flaws.forget_delivered) step.persist(SaveDelivery{post.id});
  delivered_.push_back(post.id);
  holdback_queue_.erase(post.id);
  causes_.merge({std::map<core::NodeId, std::uint64_t>{post.id}});
}

std::vector<std::string> Process::delivered_texts() const {
  std::vector<std::string> texts;
  for (const PostId& id : delivered_)
    if (const auto post = posts_.find(id); post != posts_.end()) texts.push_back(post->second.text);
  return texts;
}

Process::Insides Process::insides() const {
  constexpr std::size_t kShown = 8;
  Insides shown{delivered_.size(), holdback_queue_.size(), {}};
  const auto show = [&](auto from, auto end) {
    for (; from != end && shown.newest.size() < kShown; ++from)
      if (const auto post = posts_.find(*from); post != posts_.end())
        shown.newest.insert(shown.newest.begin(), post->second.text);
  };
  show(holdback_queue_.rbegin(), holdback_queue_.rend());
  show(delivered_.rbegin(), delivered_.rend());
  return shown;
}

void Process::Durable::write_snapshot(core::Step& step) const {
  for (const auto& [id, post] : posts) step.persist(post);
  for (const PostId& id : delivered) step.persist(SaveDelivery{id});
}

}  // namespace broadcast
