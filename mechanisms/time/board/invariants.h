// The boards' guarantees (board.h), checked after every step of any board. Posts must never change,
// so all are remembered here.
#pragma once
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/time/board/board.h"

namespace board {

using Posts = std::map<PostId, Post>;

// Checks a post against all posts ever made: its stamps are greater than those of every post its
// author had seen (guarantees 2 and 3), and its hybrid stamp is not behind its author's clock
// (guarantee 4).
std::string check_timestamps(const Post& post, const Posts& posts);
// Checks that this post may be shown next on a board that shows `seen` (guarantee 1).
std::string check_causal_order(const Post& post, const std::set<PostId>& delivered);

class Invariants {
 public:
  // `all` is in group order, with null for a board that is down or in the middle of a durable
  // write.
  std::string after(std::span<const Board* const> nodes, std::size_t stepped);

 private:
  struct LastState {
    bool known = false;  // false: not checked since it lost posts that it had shown.
    std::set<PostId> seen;
  };
  Posts posts_;  // Every post that any board has shown.
  std::vector<LastState> summaries_;
};

}  // namespace board
