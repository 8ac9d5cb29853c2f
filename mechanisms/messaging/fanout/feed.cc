#include "mechanisms/messaging/fanout/feed.h"

#include "mechanisms/messaging/arrivals.h"

namespace fanout {

void Feed::start(core::Step& step) {
  on_settings(step, settings_);
  begin_chunk(step);
}

void Feed::on_settings(core::Step& step, const Settings& settings) {
  settings_ = settings;
  messaging::schedule_arrival(step, Alarm::post, settings_.posts);
  messaging::schedule_arrival(step, Alarm::read, settings_.reads);
  resend(step);
}

void Feed::on_timer(core::Step& step, core::Timer<Alarm> timer) {
  switch (timer.kind) {
    case Alarm::post:
      if (const std::uint32_t count = local_users(followers(kCelebrity)); count > 0) {
        User first = 1;
        while (shard_of(first) != roster_.self) ++first;
        post(step, static_cast<User>(first + step.rng->below(count) * roster_.peers.size()));
      }
      return messaging::schedule_arrival(step, Alarm::post, settings_.posts);
    case Alarm::read:
      read(step, static_cast<User>(1 + step.rng->below(settings_.users)), false);
      return messaging::schedule_arrival(step, Alarm::read, settings_.reads);
    case Alarm::resend:
      return resend(step);
    case Alarm::written:
      return finish_chunk(step);
    case Alarm::looked_up:
      return finish_lookup(step);
    case Alarm::deadline:
      return finish_read(step, timer.key);
  }
}

std::string Feed::on_admin_command(core::Step& step, std::string_view text) {
  const auto words = core::split_words(text);
  User user = 0;
  if (words.size() != 2 || (words[0] != "post" && words[0] != "read") || !core::parse(words[1], user))
    return "expected `post N` or `read N`";
  if (user > settings_.users) return "the last user is " + std::to_string(settings_.users);
  if (words[0] == "read") {
    if (user == kCelebrity) return "the celebrity follows no one";
    read(step, user, true);
  } else {
    if (shard_of(user) != roster_.self) return "this user is on " + roster_.names.in_words(shard_of(user));
    post(step, user);
  }
  return "";
}

Feed::Range Feed::followers(User author) const {
  if (author == kCelebrity) return {1, settings_.users + 1};
  const User first = author - (author - 1) % settings_.friends;
  return {first, std::max(first, std::min(first + settings_.friends, settings_.users + 1))};
}

std::uint32_t Feed::local_users(Range range) const {
  const std::uint64_t shards = roster_.peers.size(), place = roster_.self - roster_.peers.front();
  const auto below = [&](User user) { return (user + shards - 1 - place) / shards; };
  return static_cast<std::uint32_t>(below(range.end) - below(range.first));
}

bool Feed::pushes(User author) const {
  return settings_.strategy == Strategy::push || (settings_.strategy == Strategy::hybrid && author != kCelebrity);
}

void Feed::post(core::Step& step, User author) {
  const auto after = data_.posts.lower_bound({author + 1});
  const bool first = after == data_.posts.lower_bound({author});
  const SavePost save{{author, first ? 1 : std::prev(after)->number + 1, step.now}};
  step.persist(save);
  data_.apply(save);
  push(step, save.post);
}

void Feed::push(core::Step& step, const Post& item) {
  if (!pushes(item.author)) return;
  const Range range = followers(item.author);
  for (const core::NodeId shard : roster_.peers)
    if (!acknowledged_[item].contains(shard)) step.send(shard, Delivery{item, range.first, range.first, range.end});
}

// After a change of strategy, this also backfills the posts that readers no longer pull.
void Feed::resend(core::Step& step) {
  std::erase_if(acknowledged_, [&](const auto& one) { return !data_.unpushed.contains(one.first); });
  for (const Post& item : data_.unpushed) push(step, item);
  step.set_timer(Alarm::resend, std::chrono::milliseconds(250));
}

void Feed::on_message(core::Step& step, core::NodeId from, const Delivery& m) {
  step.send(from, DeliveryQueued{m.post});
  if (data_.deliveries.contains(m.post) || m.done()) return;
  if (!settings_.flaws.queue_in_memory) step.persist(m);
  data_.apply(m);
  if (data_.queue.size() == 1) begin_chunk(step);
  const auto oldest = data_.deliveries.lower_bound({m.post.author});
  if (!oldest->second.done() || oldest->first.number + FeedStore::kKept > m.post.number) return;
  const ForgetDelivery forget{oldest->first};
  step.persist(forget);
  data_.apply(forget);
}

void Feed::on_message(core::Step& step, core::NodeId from, const DeliveryQueued& m) {
  const auto shards = acknowledged_.find(m.post);
  if (shards == acknowledged_.end() || !data_.unpushed.contains(m.post)) return;
  shards->second.insert(from);
  if (shards->second.size() < roster_.peers.size()) return;
  const SavePost save{shards->first, true};
  step.persist(save);
  data_.apply(save);
  acknowledged_.erase(shards);
}

Feed::Range Feed::next_chunk() const {
  const Delivery& delivery = data_.deliveries.at(data_.queue.front());
  return {delivery.next, delivery.next + std::min(kChunk, delivery.end - delivery.next)};
}

void Feed::begin_chunk(core::Step& step) {
  step.gauge(kBacklog, static_cast<double>(data_.queue.size()));
  if (!data_.queue.empty()) step.set_timer(Alarm::written, settings_.write_time * local_users(next_chunk()));
}

void Feed::finish_chunk(core::Step& step) {
  if (data_.queue.empty()) return;
  Delivery delivery = data_.deliveries.at(data_.queue.front());
  delivery.next = next_chunk().end;
  step.count(kInboxWrites, local_users(next_chunk()));
  step.persist(delivery);
  data_.apply(delivery);
  if (delivery.done())
    step.timing(kDeliveryTime,
                std::max(0.0, core::in_ms(step.now.time_since_epoch()) - core::in_ms(delivery.post.at.time_since_epoch())));
  begin_chunk(step);
}

Feed::Insides Feed::insides() const {
  const auto lookups = static_cast<std::uint32_t>(lookups_.size()), busy = std::min(lookups, 1u);
  Insides shown{data_.posts.size(), data_.queue.size(), {busy, 1, lookups - busy, kMaxLookups}};
  if (data_.queue.empty()) return shown;
  const Delivery& delivery = data_.deliveries.at(data_.queue.front());
  shown.delivering.push_back({"inboxes", delivery.first, delivery.next, delivery.end, {{"written", delivery.next}}});
  return shown;
}

std::string Feed::Invariants::after(std::span<const Feed* const> all, std::size_t stepped) {
  const Feed* const shard = all[stepped];
  if (shard == nullptr) return "";
  const auto& timeline = shard->timeline_;
  if (const auto twice = std::adjacent_find(timeline.begin(), timeline.end()); twice != timeline.end())
    return "A timeline shows a post once: post " + std::to_string(twice->number) + " of user " + std::to_string(twice->author) +
           " appears twice";
  const std::size_t now = shard->data_.deliveries.size(), before = std::exchange(deliveries_[stepped], now);
  if (now >= before) return "";
  return "A pushed post reaches every inbox: the shard acknowledged " + std::to_string(before) + " posts but has " +
         std::to_string(now);
}

}  // namespace fanout
