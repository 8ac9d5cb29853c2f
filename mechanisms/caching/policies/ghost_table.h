// Recently evicted keys: S3-FIFO's ghost queue as described in section 4.2 of the paper, a table of
// fingerprints with insertion times counted in insertions. A fingerprint expires once a full window
// has been added after it, so nothing has to be unlinked and a lookup touches one cache line. A
// removed fingerprint still counts towards the window.
//
// A fingerprint is 32 bits of the key's hash. A collision can cause a wrong policy decision but
// never a wrong value.
#pragma once
#include <algorithm>
#include <cstdint>
#include <deque>
#include <vector>

namespace caching {

class GhostTable {
 public:
  // `load` is in the cache's unit: 1, or the size in bytes. The key must not be present yet.
  void add(std::uint64_t hash, std::uint64_t load, std::uint64_t most) {
    if (used_ * 3 >= table_.size() * 2 || last_ % kTurn == kTurn - 1) rebuild();
    const std::uint32_t tag = tag_of(hash);
    std::size_t at = home_bucket(tag);
    while (table_[at].when != kNever && is_live(table_[at])) at = next(at);
    used_ += table_[at].when == kNever ? 1 : 0;
    if (++last_ == kNever) ++last_;
    table_[at] = {tag, last_};
    window_.push_back(load);
    sum_ += load;
    trim(most);
  }
  // Removes it and returns whether it was present.
  bool remove(std::uint64_t hash) {
    if (table_.empty()) return false;
    const std::uint32_t tag = tag_of(hash);
    for (std::size_t at = home_bucket(tag); table_[at].when != kNever; at = next(at))
      if (table_[at].tag == tag && is_live(table_[at])) {
        // Mark it as just expired.
        table_[at].when = last_ - static_cast<std::uint32_t>(window_.size());
        if (table_[at].when == kNever) --table_[at].when;
        return true;
      }
    return false;
  }
  // Shrinks the window to at most this load.
  void trim(std::uint64_t most) {
    for (; sum_ > most; window_.pop_front()) sum_ -= window_.front();
  }
  // Prefetches for an upcoming add() or remove() of this hash.
  void prefetch(std::uint64_t hash) const {
    if (!table_.empty()) __builtin_prefetch(&table_[home_bucket(tag_of(hash))]);
  }
  std::size_t memory_usage() const {
    return table_.capacity() * sizeof(Entry) + window_.size() * sizeof(std::uint64_t);
  }
  friend bool operator==(const GhostTable&, const GhostTable&) = default;

 private:
  static constexpr std::uint32_t kNever = 0;  // Marks an empty bucket.
  // Counters wrap here; old entries must be gone by then.
  static constexpr std::uint32_t kTurn = 1u << 30;
  struct Entry {
    std::uint32_t tag = 0;
    std::uint32_t when = kNever;
    friend bool operator==(const Entry&, const Entry&) = default;
  };
  static std::uint32_t tag_of(std::uint64_t hash) { return static_cast<std::uint32_t>(hash >> 32); }
  std::size_t home_bucket(std::uint32_t tag) const {
    return static_cast<std::size_t>((std::uint64_t{tag} * table_.size()) >> 32);
  }
  std::size_t next(std::size_t at) const { return at + 1 == table_.size() ? 0 : at + 1; }
  // The newest entry has the number last_; the oldest live one has last_ - window_.size() + 1.
  bool is_live(const Entry& entry) const { return last_ - entry.when < window_.size(); }
  void rebuild() {
    std::vector<Entry> old(std::max<std::size_t>(16, 4 * window_.size() + 16));
    old.swap(table_);
    used_ = 0;
    for (const Entry& entry : old) {
      if (entry.when == kNever || !is_live(entry)) continue;
      std::size_t at = home_bucket(entry.tag);
      while (table_[at].when != kNever) at = next(at);
      table_[at] = entry;
      ++used_;
    }
  }

  std::vector<Entry> table_;          // Linear probing; expired entries stay until overwritten.
  std::deque<std::uint64_t> window_;  // The loads of the live entries, oldest first.
  std::uint64_t sum_ = 0;             // Their sum.
  std::size_t used_ = 0;              // Non-empty buckets.
  std::uint32_t last_ = 0;            // The newest entry's number.
};

}  // namespace caching
