// Building a timeline: scatter to the shards that hold a part of it, and merge their answers.
#include <tuple>

#include "mechanisms/messaging/fanout/feed.h"

namespace fanout {

namespace {

void keep_newest(std::vector<Post>& posts, std::size_t most, bool distinct) {
  std::sort(posts.begin(), posts.end(), [](const Post& a, const Post& b) {
    return std::tie(a.at, a.author, a.number) > std::tie(b.at, b.author, b.number);
  });
  if (distinct) posts.erase(std::unique(posts.begin(), posts.end()), posts.end());
  posts.resize(std::min(posts.size(), most));
}

}  // namespace

void Feed::read(core::Step& step, UserId reader, bool logged) {
  std::set<core::NodeId> shards{shard_of(reader)};
  if (settings_.strategy == FanoutStrategy::hybrid) shards.insert(shard_of(kCelebrity));
  if (settings_.strategy == FanoutStrategy::pull)
    shards.insert(roster_.peers.begin(), roster_.peers.end());
  const std::uint64_t number = step.rng->next();
  for (const core::NodeId shard : shards)
    step.send(shard, Gather{.read = number, .reader = reader, .strategy = settings_.strategy});
  reads_.emplace(number, TimelineRead{reader, step.now, logged, std::move(shards)});
  step.set_timer(TimerKind::deadline, number, settings_.deadline);
}

void Feed::on_message(core::Step& step, core::NodeId from, const Gather& m) {
  if (lookups_.size() > kMaxLookups || m.reader == kCelebrity) return;
  QueuedLookup lookup{from, {m.read}, 0};
  auto& found = lookup.reply.posts;
  const UserRange celebrity{kCelebrity, kCelebrity + 1}, friends = followers(m.reader);
  const auto pull = [&](UserRange authors) {
    lookup.cost += count_local_users(authors);
    found.insert(found.end(), data_.posts.lower_bound({authors.first}),
                 data_.posts.lower_bound({authors.end}));
  };
  if (m.strategy != FanoutStrategy::push) pull(celebrity);
  if (m.strategy == FanoutStrategy::pull) {
    pull(friends);
  } else if (shard_of(m.reader) == roster_.self) {
    ++lookup.cost;
    for (const UserRange authors : {celebrity, friends})
      for (auto it = data_.deliveries.lower_bound({authors.first});
           it != data_.deliveries.end() && it->first.author < authors.end; ++it)
        if (it->second.first <= m.reader && m.reader < it->second.next) found.push_back(it->first);
  }
  keep_newest(found, kTimelineLength, true);
  if (lookups_.empty()) step.set_timer(TimerKind::looked_up, settings_.lookup_time * lookup.cost);
  lookups_.push_back(std::move(lookup));
}

void Feed::finish_lookup(core::Step& step) {
  if (lookups_.empty()) return;
  step.send(lookups_.front().from, lookups_.front().reply);
  step.count(kLookups, lookups_.front().cost);
  lookups_.pop_front();
  if (!lookups_.empty())
    step.set_timer(TimerKind::looked_up, settings_.lookup_time * lookups_.front().cost);
}

void Feed::on_message(core::Step& step, core::NodeId from, const GatherReply& m) {
  const auto open = reads_.find(m.read);
  if (open == reads_.end() || open->second.waiting.erase(from) == 0) return;
  open->second.posts.insert(open->second.posts.end(), m.posts.begin(), m.posts.end());
  if (open->second.waiting.empty()) finish_read(step, m.read);
}

void Feed::finish_read(core::Step& step, std::uint64_t number) {
  const auto open = reads_.extract(number);
  if (!open) return;
  TimelineRead& done = open.mapped();
  timeline_ = std::move(done.posts);
  keep_newest(timeline_, kTimelineLength, !settings_.flaws.keep_duplicates);
  step.cancel_timer(TimerKind::deadline, number);
  step.timing(kReadTime, core::to_ms(step.now - done.began));
  if (!done.waiting.empty()) step.count(kPartial);
  if (done.logged)
    step.log("user " + std::to_string(done.reader) + " sees " + std::to_string(timeline_.size()) +
             (timeline_.size() == 1 ? " post" : " posts"));
}

}  // namespace fanout
