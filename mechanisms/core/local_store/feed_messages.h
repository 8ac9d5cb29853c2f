// How a node reads the change log (change_log.h) of a store's node. The reader asks, and the answer
// comes as soon as there is something to tell, so a reader that is down costs the store nothing.
#pragma once
#include "mechanisms/core/local_store/change.h"

namespace storage {

struct FeedEntry {
  std::uint64_t number{};  // Increases along the log, with gaps where it was compacted.
  core::Time at{};         // By the clock of the node that logged it.
  Change change{};
  FIELDS(FeedEntry, number, at, change)
};

// A place in one node's log: just after the entry with this number.
struct FeedCursor {
  std::uint64_t log{};  // A node that has lost its disk has another log.
  std::uint64_t number{};
  FIELDS(FeedCursor, log, number)
};

struct ReadChanges {
  FeedCursor after{};
  FeedCursor saved{};  // The reader will never again ask for anything before this.
  std::optional<FeedCursor> until{};
  core::Time sent_at{};  // By the reader's clock.
  FIELDS(ReadChanges, after, saved, until, sent_at)
};
struct ChangeBatch {
  FeedCursor after{};  // As in the request.
  FeedCursor end{};
  std::vector<FeedEntry> entries{};
  static constexpr bool kReply = true;
  FIELDS(ChangeBatch, after, end, entries)
};

}  // namespace storage
