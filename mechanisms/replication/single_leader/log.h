// The log: the entries after a base, the start of each epoch, and the cumulative size at each
// entry.
#pragma once
#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/check.h"
#include "mechanisms/replication/single_leader/types.h"

namespace single_leader {

class Log {
 public:
  Index base() const { return base_; }  // Entries up to here are discarded; 0: none are.
  Index last() const { return base_ + entries_.size(); }
  Position end() const { return {epoch(last()), last()}; }
  bool has_entry(Index i) const { return i > base_ && i <= last(); }
  const Entry& at(Index i) const {
    CHECK(has_entry(i));
    return entries_[i - base_ - 1];
  }
  // Also works for discarded entries. Index 0 is the start of the log.
  Epoch epoch(Index i) const {
    Epoch found = 0;
    for (const auto& start : history_)
      if (start.first <= i) found = start.epoch;
    return i == 0 ? 0 : found;
  }
  const std::vector<EpochStart>& epoch_starts() const { return history_; }
  // The total size of all entries up to this one, including discarded ones. `i` must be at or after
  // the base.
  std::uint64_t bytes(Index i) const {
    CHECK(i >= base_ && i <= last());
    return i == base_ ? base_bytes_ : ends_[i - base_ - 1];
  }
  std::uint64_t bytes() const { return bytes(last()); }

  // The last entry shared with a log that has the given history and end.
  Index last_common_index(const std::vector<EpochStart>& other, Index other_last) const {
    Index agreed = 0;
    for (std::size_t k = 0; k < history_.size() && k < other.size() && history_[k] == other[k];
         ++k) {
      const auto end = [&](const auto& history, Index end_of_log) {
        return k + 1 < history.size() ? history[k + 1].first - 1 : end_of_log;
      };
      agreed = std::min(end(history_, last()), end(other, other_last));
    }
    return agreed;
  }

  void append(Entry entry) {
    if (entry.epoch != epoch(last())) history_.push_back({entry.epoch, last() + 1});
    ends_.push_back(bytes() + size_of(entry));
    lines_[(last() + 1) % kLines] = format_entry(entry);
    entries_.push_back(std::move(entry));
    ++version_;
  }
  // Removes the entry at `from` and all later ones.
  void truncate(Index from) {
    CHECK(from > base_);
    if (from > last()) return;
    entries_.resize(from - base_ - 1);
    ends_.resize(entries_.size());
    while (!history_.empty() && history_.back().first >= from) history_.pop_back();
    for (Index i = last(); i > base_ && i + kLines > last(); --i)
      lines_[i % kLines] = format_entry(at(i));
    ++version_;
  }
  // Discards the entries up to `base`. They remain part of the log's history.
  void discard_through(Index base) {
    if (base <= base_) return;
    base_bytes_ = bytes(base);
    const auto gone = static_cast<std::ptrdiff_t>(base - base_);
    entries_.erase(entries_.begin(), entries_.begin() + gone);
    ends_.erase(ends_.begin(), ends_.begin() + gone);
    base_ = base;
  }
  // Resets to a copy of another log whose entries up to `base` are discarded.
  void reset_to_base(Index base, std::uint64_t bytes, std::vector<EpochStart> history) {
    *this = Log(base, bytes, std::move(history), version_ + 1);
  }

  Log() = default;

  // Short descriptions of the last entries, displayed after every step.
  static constexpr Index kLines = 8;
  std::vector<std::string> format_tail() const {
    std::vector<std::string> lines;
    lines.reserve(kLines);
    for (Index i = last() - std::min<Index>(kLines, entries_.size()); i < last(); ++i)
      lines.push_back(lines_[(i + 1) % kLines]);
    return lines;
  }

  // Changes on every append or truncation, so that observers can cheaply skip unchanged logs.
  std::uint64_t change_count() const { return version_; }
  friend bool operator==(const Log&, const Log&) = default;

 private:
  Log(Index base, std::uint64_t bytes, std::vector<EpochStart> history, std::uint64_t version)
      : base_(base), base_bytes_(bytes), history_(std::move(history)), version_(version) {}

  Index base_ = 0;
  std::uint64_t base_bytes_ = 0;
  std::vector<Entry> entries_;
  std::vector<std::uint64_t> ends_;  // Cumulative size at each entry.
  std::vector<EpochStart> history_;  // Ascending; covers discarded entries too.
  std::uint64_t version_ = 0;
  std::array<std::string, kLines> lines_;  // Ring buffer, by log index.
};

}  // namespace single_leader
