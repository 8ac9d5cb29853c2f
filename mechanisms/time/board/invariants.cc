#include "mechanisms/time/board/invariants.h"

#include "mechanisms/core/text.h"

namespace board {
namespace {

std::string describe_post(PostId id) {
  return std::to_string(id.author) + "'s post " + std::to_string(id.number);
}

// Each author's last post that this post's author had seen; earlier ones follow by transitivity.
std::vector<PostId> direct_causes(const Post& post) {
  std::vector<PostId> causes;
  for (auto [author, count] : post.vector.counts)
    if (const std::uint64_t last = author == post.id.author ? post.id.number - 1 : count; last != 0)
      causes.push_back({author, last});
  return causes;
}

}  // namespace

std::string check_timestamps(const Post& post, const Posts& posts) {
  if (post.vector.of(post.id.author) != post.id.number)
    return "Vector clock: " + describe_post(post.id) + " does not count itself";
  if (post.hybrid.time < post.physical)
    return "Hybrid clock: the stamp of " + describe_post(post.id) + " is behind its author's clock";
  for (const PostId& id : direct_causes(post)) {
    const auto cause = posts.find(id);
    // Its board has not been checked since: it is still writing the post to disk.
    if (cause == posts.end()) continue;
    const auto not_greater = [&](const char* clock) {
      return std::string(clock) + ": the author of " + describe_post(post.id) + " had seen " +
             describe_post(id) + ", but its stamp is not greater";
    };
    if (clocks::compare(cause->second.vector, post.vector) != clocks::CausalOrder::before)
      return not_greater("Vector clock");
    if (cause->second.lamport >= post.lamport) return not_greater("Lamport's clock");
    if (cause->second.hybrid >= post.hybrid) return not_greater("Hybrid clock");
  }
  return "";
}

std::string check_causal_order(const Post& post, const std::set<PostId>& delivered) {
  for (const PostId& id : direct_causes(post))
    if (delivered.count(id) == 0)
      return "Causal order: " + describe_post(post.id) + " is shown before " + describe_post(id) +
             ", which its author had seen";
  return "";
}

std::string Invariants::after(std::span<const Board* const> nodes, std::size_t stepped) {
  summaries_.resize(nodes.size());
  LastState& summary = summaries_[stepped];
  const Board* board = nodes[stepped];
  if (board == nullptr) return "";
  std::size_t deleted = 0;
  for (const auto& [author, count] : board->deleted_up_to().counts) deleted += count;
  // A crash lost posts that were not on disk yet.
  if (deleted + board->shown_post_ids().size() < summary.seen.size()) summary = {};
  if (summary.seen.size() < deleted)
    for (const auto& [author, count] : board->deleted_up_to().counts)
      for (std::uint64_t number = 1; number <= count; ++number)
        summary.seen.insert({author, number});
  std::string broken;
  for (std::size_t i = summary.seen.size() - deleted;
       i < board->shown_post_ids().size() && broken.empty(); ++i) {
    const Post& post = board->posts().at(board->shown_post_ids()[i]);
    const auto [existing, is_new] = posts_.emplace(post.id, post);
    if (!is_new && !(existing->second == post))
      broken = "Two different posts are both " + describe_post(post.id);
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
