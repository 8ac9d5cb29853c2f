#include "mechanisms/time/board/invariants.h"

#include "mechanisms/core/text.h"

namespace board {
namespace {

std::string name(PostId id) {
  return std::to_string(id.author) + "'s post " + std::to_string(id.number);
}

// Each author's last post that this post's author had seen; earlier ones follow by transitivity.
std::vector<PostId> direct_causes(const Post& post) {
  std::vector<PostId> all;
  for (auto [author, count] : post.vector.counts)
    if (const std::uint64_t last = author == post.id.author ? post.id.number - 1 : count; last != 0)
      all.push_back({author, last});
  return all;
}

}  // namespace

std::string check_timestamps(const Post& post, const Posts& all) {
  if (post.vector.of(post.id.author) != post.id.number)
    return "Vector clock: " + name(post.id) + " does not count itself";
  if (post.hybrid.time < post.physical)
    return "Hybrid clock: the stamp of " + name(post.id) + " is behind its author's clock";
  for (const PostId& id : direct_causes(post)) {
    const auto cause = all.find(id);
    // Its board has not been checked since: it is still writing the post to disk.
    if (cause == all.end()) continue;
    const auto not_greater = [&](const char* clock) {
      return std::string(clock) + ": the author of " + name(post.id) + " had seen " + name(id) +
             ", but its stamp is not greater";
    };
    if (clocks::compare(cause->second.vector, post.vector) != clocks::CausalOrder::before)
      return not_greater("Vector clock");
    if (cause->second.lamport >= post.lamport) return not_greater("Lamport's clock");
    if (cause->second.hybrid >= post.hybrid) return not_greater("Hybrid clock");
  }
  return "";
}

std::string check_causal_order(const Post& post, const std::set<PostId>& seen) {
  for (const PostId& id : direct_causes(post))
    if (seen.count(id) == 0)
      return "Causal order: " + name(post.id) + " is shown before " + name(id) +
             ", which its author had seen";
  return "";
}

std::string Invariants::after(std::span<const Board* const> all, std::size_t stepped) {
  summaries_.resize(all.size());
  LastState& summary = summaries_[stepped];
  const Board* board = all[stepped];
  if (board == nullptr) return "";
  std::size_t deleted = 0;
  for (const auto& [author, count] : board->deleted_up_to().counts) deleted += count;
  // A crash lost posts that were not on disk yet.
  if (deleted + board->shown().size() < summary.seen.size()) summary = {};
  if (summary.seen.size() < deleted)
    for (const auto& [author, count] : board->deleted_up_to().counts)
      for (std::uint64_t number = 1; number <= count; ++number)
        summary.seen.insert({author, number});
  std::string broken;
  for (std::size_t i = summary.seen.size() - deleted; i < board->shown().size() && broken.empty();
       ++i) {
    const Post& post = board->posts().at(board->shown()[i]);
    const auto [known, is_new] = posts_.emplace(post.id, post);
    if (!is_new && !(known->second == post))
      broken = "Two different posts are both " + name(post.id);
    if (is_new && broken.empty()) broken = check_timestamps(post, posts_);
    // Posts recovered from disk may have been shown while waiting was switched off.
    const bool waits = summary.known && board->settings().wait_for_causes;
    if (waits && broken.empty()) broken = check_causal_order(post, summary.seen);
    if (broken.empty()) summary.seen.insert(post.id);
  }
  summary.known = true;
  return broken;
}

}  // namespace board
