// The latest updates that a node has applied, in that order, for neighbors that have missed some.
// It is only in memory, because the whole state can always stand in for it (Almeida, Shoker and
// Baquero, 2018, algorithm 2).
#pragma once
#include <deque>

#include "mechanisms/core/codec.h"
#include "mechanisms/replication/multi_leader/messages.h"

namespace multi_leader {

class UpdateLog {
 public:
  bool empty() const { return entries_.empty(); }
  std::size_t bytes() const { return bytes_; }
  crdt::Dot oldest() const { return entries_.front().update.dot; }

  void append(const Update& update) {
    entries_.push_back({.update = update, .bytes = core::encode(update).size()});
    bytes_ += entries_.back().bytes;
  }
  void drop_oldest() {
    missing_.advance_to(oldest());
    bytes_ -= entries_.front().bytes;
    entries_.pop_front();
  }
  // These came as a state.
  void skip(const VersionVector& updates) { missing_.join(updates); }

  // What a node with `applied` lacks; nothing if the log does not have all of that.
  std::optional<Updates> after(const VersionVector& applied) const {
    if (!applied.covers(missing_)) return std::nullopt;
    Updates lacking;
    for (const Entry& entry : entries_)
      if (!applied.contains(entry.update.dot)) lacking.updates.push_back(entry.update);
    return lacking;
  }

 private:
  struct Entry {
    Update update;
    std::size_t bytes;
  };
  std::deque<Entry> entries_;
  std::size_t bytes_ = 0;
  VersionVector missing_;  // Covers every update that was applied and is not among the entries.
};

}  // namespace multi_leader
