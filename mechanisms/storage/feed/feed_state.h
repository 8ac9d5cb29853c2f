// How far a reader has come in a store's change feed, and what it needs to recognize a change that it
// has already got from another replica.
#pragma once
#include <map>
#include <set>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/local_store/feed_messages.h"

namespace feed {

using Cursors = std::map<core::NodeId, storage::FeedCursor>;

// A change without its value.
struct Mark {
  std::string key{};
  storage::Version version{};
  std::uint64_t fingerprint{};  // Of the value. 0: the key is deleted.
  bool is_copy{};
  FIELDS(Mark, key, version, fingerprint, is_copy)
  static Mark of(const storage::Change& change);
};

// One batch that has been read. Applied to the state before it, it gives the state after it.
struct FeedProgress {
  core::NodeId source{};
  storage::FeedCursor cursor{};
  std::vector<Mark> marks{};
  std::vector<std::uint64_t> messages{};  // Of an outbox.
  FIELDS(FeedProgress, source, cursor, marks, messages)
};

class FeedState {
 public:
  const Cursors& cursors() const { return cursors_; }
  bool is_news(core::NodeId source, const Mark& mark) const;

  // For each batch, before its marks.
  void advance(core::NodeId source, storage::FeedCursor cursor);
  // Returns whether it was news.
  bool add(core::NodeId source, const Mark& mark);
  bool add_message(std::uint64_t id);
  // Whether it has had the messages of that change so long ago that it no longer knows their IDs.
  bool has_forgotten(const storage::Change& change) const;
  void apply(const FeedProgress& progress);

  FIELDS(FeedState, cursors_, keys_, deleted_keys_, deletions_, messages_, older_messages_)

 private:
  static constexpr std::size_t kMaxDeletedKeys = 20'000, kMaxMessages = 50'000;
  struct LatestChange {
    storage::Version version{};
    std::uint64_t fingerprint{};
    std::set<core::NodeId> sources{};  // Those whose logs have come as far as this change.
    std::uint64_t deletion{};          // Its number in `deleted_keys_`; 0: it is none.
    storage::Version skipped{};        // A snapshot has hidden some writes up to this one.
    // The key's version when `messages_` was begun, and when `older_messages_` was.
    storage::Version aging{}, forgotten{};
    FIELDS(LatestChange, version, fingerprint, sources, deletion, skipped, aging, forgotten)
  };

  Cursors cursors_;
  std::map<std::string, LatestChange> keys_;
  std::map<std::uint64_t, std::string> deleted_keys_;  // The oldest is forgotten first.
  std::uint64_t deletions_ = 0;
  std::set<std::uint64_t> messages_,
      older_messages_;  // When the first is full, it replaces the second.
};

}  // namespace feed
