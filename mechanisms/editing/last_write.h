// Last write wins (Johnson, Thomas: RFC 677, 1975), with the whole text as one value, like a file in
// a shared folder. Copies converge, but of concurrent edits only one writer's survive.
#pragma once
#include <algorithm>

#include "mechanisms/core/time.h"
#include "mechanisms/editing/text.h"

namespace editing {

struct LastWrite {
  core::Time written{};      // By the writer's clock, but never before the write that it replaced.
  std::uint64_t revision{};  // Orders writes of the same time.
  core::NodeId writer{};
  Text text{};
  FIELDS(LastWrite, written, revision, writer, text)

  void write(const Edit& edit, core::NodeId by, core::Time now) {
    text.apply(edit);
    written = std::max(written, now);
    ++revision;
    writer = by;
  }
  bool wins_over(const LastWrite& other) const {
    if (written != other.written) return written > other.written;
    return revision != other.revision ? revision > other.revision : writer > other.writer;
  }
};

}  // namespace editing
