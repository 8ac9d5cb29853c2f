#include "mechanisms/messaging/fanout/feed.h"

#include "mechanisms/messaging/arrivals.h"

namespace fanout {

void Feed::start(core::Step& step) {
  on_settings(step, settings_);
  begin_chunk(step);
}

void Feed::on_settings(core::Step& step, const Settings& settings) {
  settings_ = settings;
  messaging::schedule_arrival(step, TimerKind::post, settings_.posts);
  messaging::schedule_arrival(step, TimerKind::read, settings_.reads);
  resend_unpushed_posts(step);
}

void Feed::on_timer(core::Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::post:
      if (const std::uint32_t count = count_local_users(followers(kCelebrity)); count > 0) {
        UserId first = 1;
        while (shard_of(first) != roster_.self) ++first;
        create_post(step,
                    static_cast<UserId>(first + step.rng->below(count) * roster_.peers.size()));
      }
      return messaging::schedule_arrival(step, TimerKind::post, settings_.posts);
    case TimerKind::read:
      read(step, static_cast<UserId>(1 + step.rng->below(settings_.users)), false);
      return messaging::schedule_arrival(step, TimerKind::read, settings_.reads);
    case TimerKind::resend:
      return resend_unpushed_posts(step);
    case TimerKind::written:
      return finish_chunk(step);
    case TimerKind::looked_up:
      return finish_lookup(step);
    case TimerKind::deadline:
      return finish_read(step, timer.key);
  }
}

std::string Feed::on_admin_command(core::Step& step, std::string_view text) {
  const auto tokens = core::split_words(text);
  UserId user = 0;
  if (tokens.size() != 2 || (tokens[0] != "post" && tokens[0] != "read") ||
      !core::parse(tokens[1], user))
    return "expected `post N` or `read N`";
  if (user > settings_.users) return "the last user is " + std::to_string(settings_.users);
  if (tokens[0] == "read") {
    if (user == kCelebrity) return "the celebrity follows no one";
    read(step, user, true);
  } else {
    if (shard_of(user) != roster_.self)
      return "this user is on " + roster_.names.display_name(shard_of(user));
    create_post(step, user);
  }
  return "";
}

Feed::UserRange Feed::followers(UserId author) const {
  if (author == kCelebrity) return {1, settings_.users + 1};
  const UserId first = author - (author - 1) % settings_.friends;
  return {first, std::max(first, std::min(first + settings_.friends, settings_.users + 1))};
}

std::uint32_t Feed::count_local_users(UserRange range) const {
  const std::uint64_t shards = roster_.peers.size(), place = roster_.self - roster_.peers.front();
  const auto below = [&](UserId user) { return (user + shards - 1 - place) / shards; };
  return static_cast<std::uint32_t>(below(range.end) - below(range.first));
}

bool Feed::should_push(UserId author) const {
  return settings_.strategy == FanoutStrategy::push ||
         (settings_.strategy == FanoutStrategy::hybrid && author != kCelebrity);
}

void Feed::create_post(core::Step& step, UserId author) {
  const auto after = data_.posts.lower_bound({author + 1});
  const bool first = after == data_.posts.lower_bound({author});
  const SavePost save{{author, first ? 1 : std::prev(after)->number + 1, step.now}};
  step.persist(save);
  data_.apply(save);
  push_to_followers(step, save.post);
}

void Feed::push_to_followers(core::Step& step, const Post& item) {
  if (!should_push(item.author)) return;
  const UserRange range = followers(item.author);
  for (const core::NodeId shard : roster_.peers)
    if (!acknowledged_[item].contains(shard))
      step.send(
          shard,
          InboxDelivery{.post = item, .first = range.first, .next = range.first, .end = range.end});
}

// After a change of strategy, this also backfills the posts that readers no longer pull.
void Feed::resend_unpushed_posts(core::Step& step) {
  std::erase_if(acknowledged_,
                [&](const auto& entry) { return !data_.unpushed.contains(entry.first); });
  for (const Post& item : data_.unpushed) push_to_followers(step, item);
  step.set_timer(TimerKind::resend, std::chrono::milliseconds(250));
}

void Feed::on_message(core::Step& step, core::NodeId from, const InboxDelivery& m) {
  step.send(from, DeliveryQueued{m.post});
  if (data_.deliveries.contains(m.post) || m.done()) return;
  if (!settings_.flaws.queue_in_memory) step.persist(m);
  data_.apply(m);
  if (data_.queue.size() == 1) begin_chunk(step);
  const auto oldest = data_.deliveries.lower_bound({m.post.author});
  if (!oldest->second.done() || oldest->first.number + FeedStore::kKept > m.post.number) return;
  const DeleteDelivery forget{oldest->first};
  step.persist(forget);
  data_.apply(forget);
}

void Feed::on_message(core::Step& step, core::NodeId from, const DeliveryQueued& m) {
  const auto shards = acknowledged_.find(m.post);
  if (shards == acknowledged_.end() || !data_.unpushed.contains(m.post)) return;
  shards->second.insert(from);
  if (shards->second.size() < roster_.peers.size()) return;
  const SavePost save{.post = shards->first, .pushed = true};
  step.persist(save);
  data_.apply(save);
  acknowledged_.erase(shards);
}

Feed::UserRange Feed::next_chunk() const {
  const InboxDelivery& delivery = data_.deliveries.at(data_.queue.front());
  return {delivery.next, delivery.next + std::min(kChunk, delivery.end - delivery.next)};
}

void Feed::begin_chunk(core::Step& step) {
  step.gauge(kBacklog, static_cast<double>(data_.queue.size()));
  if (!data_.queue.empty())
    step.set_timer(TimerKind::written, settings_.write_time * count_local_users(next_chunk()));
}

void Feed::finish_chunk(core::Step& step) {
  if (data_.queue.empty()) return;
  InboxDelivery delivery = data_.deliveries.at(data_.queue.front());
  delivery.next = next_chunk().end;
  step.count(kInboxWrites, count_local_users(next_chunk()));
  step.persist(delivery);
  data_.apply(delivery);
  if (delivery.done())
    step.timing(kDeliveryTime, std::max(0.0, core::to_ms(step.now.time_since_epoch()) -
                                                 core::to_ms(delivery.post.at.time_since_epoch())));
  begin_chunk(step);
}

Feed::Insides Feed::insides() const {
  const auto lookups = static_cast<std::uint32_t>(lookups_.size()), busy = std::min(lookups, 1u);
  Insides shown{data_.posts.size(), data_.queue.size(), {busy, 1, lookups - busy, kMaxLookups}};
  if (data_.queue.empty()) return shown;
  const InboxDelivery& delivery = data_.deliveries.at(data_.queue.front());
  shown.delivering.push_back(
      {"inboxes", delivery.first, delivery.next, delivery.end, {{"written", delivery.next}}});
  return shown;
}

std::string Feed::Invariants::after(std::span<const Feed* const> nodes, std::size_t stepped) {
  const Feed* const shard = nodes[stepped];
  if (shard == nullptr) return "";
  const auto& timeline = shard->timeline_;
  if (const auto twice = std::adjacent_find(timeline.begin(), timeline.end());
      twice != timeline.end())
    return "A timeline shows a post once: post " + std::to_string(twice->number) + " of user " +
           std::to_string(twice->author) + " appears twice";
  const std::size_t now = shard->data_.deliveries.size(),
                    before = std::exchange(deliveries_[stepped], now);
  if (now >= before) return "";
  return "A pushed post reaches every inbox: the shard acknowledged " + std::to_string(before) +
         " posts but has " + std::to_string(now);
}

}  // namespace fanout
