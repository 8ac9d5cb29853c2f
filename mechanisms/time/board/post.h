// Posts, each with a stamp from every kind of clock, and the messages between boards.
#pragma once
#include <compare>
#include <optional>
#include <string>
#include <variant>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"
#include "mechanisms/time/clocks/hybrid_clock.h"
#include "mechanisms/time/clocks/vector_clock.h"

namespace board {

struct PostId {
  core::NodeId author{};
  std::uint64_t number{};  // Counts the author's posts from 1.
  FIELDS(PostId, author, number)
  friend auto operator<=>(const PostId&, const PostId&) = default;
};

struct Post {
  PostId id{};
  std::optional<PostId> answers{};  // Empty for a question.
  std::string text{};
  core::Time physical{};  // The author's physical clock.
  std::uint64_t lamport{};
  clocks::HybridStamp hybrid{};
  // Per author, the number of posts that this post's author had seen, including this one.
  clocks::VectorClock vector{};
  FIELDS(Post, id, answers, text, physical, lamport, hybrid, vector)
};
// The number of posts that the sender has from each author. A board that has more sends them, which
// recovers lost posts.
struct PostCounts {
  clocks::VectorClock posts{};
  clocks::VectorClock shown{};  // Those of them that are on its disk.
  FIELDS(PostCounts, posts, shown)
};
}  // namespace board
