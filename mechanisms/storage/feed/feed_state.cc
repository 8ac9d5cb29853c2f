#include "mechanisms/storage/feed/feed_state.h"

#include "mechanisms/core/fingerprint.h"

namespace feed {

Mark Mark::of(const storage::Change& change) {
  return {.key = change.key,
          .version = change.version,
          .fingerprint = change.value ? core::fingerprint(0, *change.value) | 1 : 0,
          .is_copy = change.origin == storage::Origin::copied};
}

bool FeedState::is_news(core::NodeId source, const Mark& mark) const {
  const auto known = keys_.find(mark.key);
  if (known == keys_.end()) return true;
  const LatestChange& latest = known->second;
  if (mark.fingerprint == latest.fingerprint && (mark.is_copy || mark.version == latest.version))
    return false;
  // What a node logs after the latest change is later still, whatever its version: concurrent writes
  // are merged in any order. And without any such node, the store has lost that change.
  return mark.version > latest.version || latest.sources.contains(source) || latest.sources.empty();
}

void FeedState::advance(core::NodeId source, storage::FeedCursor cursor) {
  if (std::exchange(cursors_[source], cursor).log == cursor.log) return;
  for (auto& [key, latest] : keys_) latest.sources.erase(source);
}

bool FeedState::add(core::NodeId source, const Mark& mark) {
  const bool is_new = is_news(source, mark);
  LatestChange& latest = keys_[mark.key];
  if (!is_new) {
    if (mark.fingerprint == latest.fingerprint && mark.version == latest.version)
      latest.sources.insert(source);
    return false;
  }
  deleted_keys_.erase(std::exchange(latest.deletion, 0));
  latest.version = mark.version;
  latest.fingerprint = mark.fingerprint;
  latest.sources = {source};
  if (mark.is_copy) latest.skipped = std::max(latest.skipped, mark.version);
  if (mark.fingerprint != 0) return true;
  latest.deletion = ++deletions_;
  deleted_keys_[deletions_] = mark.key;
  if (deleted_keys_.size() > kMaxDeletedKeys)
    keys_.erase(deleted_keys_.extract(deleted_keys_.begin()).mapped());
  return true;
}

bool FeedState::add_message(std::uint64_t id) {
  if (older_messages_.contains(id) || !messages_.insert(id).second) return false;
  if (messages_.size() < kMaxMessages) return true;
  older_messages_ = std::exchange(messages_, {});
  for (auto& [key, latest] : keys_) latest.forgotten = std::exchange(latest.aging, latest.version);
  return true;
}

// Where all replicas have one order, a later write of a key is read only after the earlier ones.
bool FeedState::has_forgotten(const storage::Change& change) const {
  const auto known = keys_.find(change.key);
  return change.origin == storage::Origin::ordered && known != keys_.end() &&
         change.version > known->second.skipped && change.version <= known->second.forgotten;
}

void FeedState::apply(const FeedProgress& progress) {
  advance(progress.source, progress.cursor);
  for (const Mark& mark : progress.marks) add(progress.source, mark);
  for (const std::uint64_t id : progress.messages) add_message(id);
}

}  // namespace feed
