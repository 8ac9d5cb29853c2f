// What a shard of a social feed stores: the posts of its users, and their inboxes.
#pragma once
#include <deque>
#include <map>
#include <set>

#include "mechanisms/core/step.h"

namespace fanout {

using UserId = std::uint32_t;
inline constexpr UserId kCelebrity = 0;

struct Post {
  UserId author{};
  std::uint32_t number{};  // Counts the author's posts.
  core::Time at{};
  FIELDS(Post, author, number, at)
  friend bool operator<(const Post& a, const Post& b) {
    return std::pair(a.author, a.number) < std::pair(b.author, b.number);
  }
};

struct SavePost {
  Post post;
  bool pushed{};  // Every shard has queued it for its inboxes.
  FIELDS(SavePost, post, pushed)
};

// A post on its way into the inboxes of the users from `first` to before `end`. Those before `next`
// have it. Inboxes are stored as these ranges, so a million writes take their time but not their
// memory.
struct InboxDelivery {
  Post post;
  UserId first{}, next{}, end{};
  FIELDS(InboxDelivery, post, first, next, end)
  bool done() const { return next >= end; }
};

struct DeleteDelivery {
  Post post;
  FIELDS(DeleteDelivery, post)
};

struct FeedStore {
  // Posts of one author. Timelines are shorter, so older ones are never shown.
  static constexpr std::uint32_t kKept = 32;

  std::set<Post> posts, unpushed;
  std::map<Post, InboxDelivery> deliveries;
  std::deque<Post> queue;  // Deliveries that are not done.

  using Writes = core::Types<SavePost, InboxDelivery, DeleteDelivery>;
  void apply(const SavePost& save) {
    posts.insert(save.post);
    if (save.pushed) unpushed.erase(save.post);
    else unpushed.insert(save.post);
    if (save.post.number <= kKept) return;
    const Post old{.author = save.post.author, .number = save.post.number - kKept};
    posts.erase(old);
    unpushed.erase(old);
  }
  void apply(const DeleteDelivery& forget) { deliveries.erase(forget.post); }
  void apply(const InboxDelivery& delivery) {
    if (deliveries.insert_or_assign(delivery.post, delivery).second) queue.push_back(delivery.post);
    if (delivery.done()) std::erase(queue, delivery.post);
  }
  void write_snapshot(core::Step& step) const {
    for (const Post& post : posts)
      step.persist(SavePost{.post = post, .pushed = !unpushed.contains(post)});
    for (const auto& [post, delivery] : deliveries)
      if (delivery.done()) step.persist(delivery);
    for (const Post& post : queue) step.persist(deliveries.at(post));
  }
};

}  // namespace fanout
