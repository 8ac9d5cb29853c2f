// Numbers keys from 0, in order of first appearance. An open-addressing hash table: a lookup is one
// multiplication and nearly always one read.
#pragma once
#include <cstdint>
#include <vector>

namespace timeline {

class KeyInterner {
 public:
  static constexpr std::uint32_t kUnknown = 0xffffffff;

  std::uint32_t find(std::uint64_t key) const {
    for (std::size_t at = home_slot(key);; at = (at + 1) & (slots_.size() - 1)) {
      const std::uint32_t slot = slots_.data()[at];
      if (slot == 0) return kUnknown;
      if (keys_.data()[slot - 1] == key) return slot - 1;
    }
  }
  std::uint32_t intern(std::uint64_t key) {
    const std::uint32_t existing = find(key);
    return existing != kUnknown ? existing : add(key);
  }
  std::uint64_t key(std::uint32_t number) const { return keys_[number]; }
  std::size_t size() const { return keys_.size(); }
  std::size_t memory_usage() const {
    return slots_.capacity() * sizeof(std::uint32_t) + keys_.capacity() * sizeof(std::uint64_t);
  }

 private:
  std::size_t home_slot(std::uint64_t key) const {
    return static_cast<std::size_t>((key * 0x9e3779b97f4a7c15ULL) >> shift_);
  }
  std::uint32_t add(std::uint64_t key) {
    keys_.push_back(key);
    if (keys_.size() * 2 > slots_.size()) {
      slots_.assign(slots_.size() * 2, 0);
      --shift_;
      for (std::size_t i = 0; i + 1 < keys_.size(); ++i)
        insert_slot(keys_[i], static_cast<std::uint32_t>(i + 1));
    }
    insert_slot(key, static_cast<std::uint32_t>(keys_.size()));
    return static_cast<std::uint32_t>(keys_.size() - 1);
  }
  void insert_slot(std::uint64_t key, std::uint32_t slot) {
    std::size_t at = home_slot(key);
    while (slots_[at] != 0) at = (at + 1) & (slots_.size() - 1);
    slots_[at] = slot;
  }

  std::vector<std::uint64_t> keys_;
  // A number plus 1; 0: free. At most half full.
  std::vector<std::uint32_t> slots_ = std::vector<std::uint32_t>(64);
  int shift_ = 58;  // 64 minus the bits of slots_.size().
};

}  // namespace timeline
