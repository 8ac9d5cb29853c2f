// What one partition's log says about transactions: which are open, and which records were aborted.
// It is derived from the records alone, so every replica has it, and a restart rebuilds it (KIP-98:
// the last stable offset and the index of aborted transactions).
#pragma once
#include <algorithm>
#include <map>

#include "mechanisms/messaging/log/segmented_log.h"

namespace messaging {

class TransactionIndex {
 public:
  struct EndMarker {
    TransactionTag tag;
    Offset offset{};  // Of the marker.
    FIELDS(EndMarker, tag, offset)
  };

  void add(const Record& record) {
    if (!record.transaction) return;
    const TransactionTag& tag = *record.transaction;
    const Offset first = open_.try_emplace(tag.writer, record.offset).first->second;
    if (tag.marker == Marker::none) return;
    if (tag.marker == Marker::abort) aborted_[{tag.writer, record.offset}] = first;
    open_.erase(tag.writer);
    endings_[tag.writer] = {tag, record.offset};
  }
  void forget_before(Offset start) {
    std::erase_if(aborted_, [&](const auto& entry) { return entry.first.second < start; });
  }

  // The marker of this transaction, or of a later one of its writer. Null: it has not ended here.
  const EndMarker* find_end_marker(const TransactionTag& tag) const {
    const auto last = endings_.find(tag.writer);
    return last != endings_.end() && last->second.tag.epoch >= tag.epoch ? &last->second : nullptr;
  }
  const std::map<std::uint64_t, EndMarker>& end_markers() const { return endings_; }
  bool is_aborted(const Record& record) const {
    if (!record.transaction) return false;
    const auto next = aborted_.lower_bound({record.transaction->writer, record.offset});
    return next != aborted_.end() && next->first.first == record.transaction->writer &&
           next->second <= record.offset;
  }
  // Where the oldest open transaction begins, or `limit` if that comes first.
  Offset first_open_offset(Offset limit) const {
    for (const auto& [writer, first] : open_) limit = std::min(limit, first);
    return limit;
  }
  friend bool operator==(const TransactionIndex&, const TransactionIndex&) = default;

 private:
  std::map<std::uint64_t, Offset> open_;        // By writer: the first record.
  std::map<std::uint64_t, EndMarker> endings_;  // By writer: the last marker.
  // By writer and marker: the first record.
  std::map<std::pair<std::uint64_t, Offset>, Offset> aborted_;
};

}  // namespace messaging
