// Which acknowledged writes a read has missed. That is a lost write for `fuzz` and the review, which
// read after a crash, and a stale read for the reference pages.
//
// A read has missed a put or a delete if everything that could have given its result had ended before
// that write began. It has missed an element if that is not in its result, and additions if no
// choice among the uncertain ones gives its sum. A value that nobody wrote proves nothing, since it
// may be from before the history.
#pragma once
#include "labs/analysis/check/linearizability.h"

namespace check {

// With indexes into the history's operations.
struct JudgedRead {
  std::size_t read = 0;
  std::vector<std::size_t>
      missed{};  // In order. Of additions: the last that would make up the difference.
};
// Each successful get after the `quiet` mark, against the writes that were acknowledged before it. If
// there is no mark: each one, against those that were acknowledged before it began.
std::vector<JudgedRead> find_missed_writes(const History& history);

// No write that was acknowledged before the `quiet` mark is lost. Set the mark while the nodes are down,
// so that no cache or lagging replica can explain an old value.
Verdict check_durability(const History& history);

}  // namespace check
