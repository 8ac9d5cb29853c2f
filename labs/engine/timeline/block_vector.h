// An append-only list stored in blocks that never move. Appending never copies existing elements,
// so indexing never stalls to move a hundred megabytes, and no memory is reserved for growth that
// never comes.
#pragma once
#include <cstddef>
#include <vector>

namespace timeline {

template <class T>
class BlockVector {
 public:
  static constexpr std::size_t kShift = 12;
  static constexpr std::size_t kBlock = std::size_t{1} << kShift;

  void push_back(const T& value) {
    if (size_ % kBlock == 0) add_block();
    blocks_.back().push_back(value);
    ++size_;
  }
  // Appends `count` copies of a value.
  void append(std::size_t count, const T& value) {
    while (count > 0) {
      if (size_ % kBlock == 0) add_block();
      const std::size_t room = kBlock - size_ % kBlock;
      const std::size_t now = count < room ? count : room;
      blocks_.back().resize(blocks_.back().size() + now, value);
      size_ += now;
      count -= now;
    }
  }
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const T& operator[](std::size_t i) const {
    return blocks_.data()[i >> kShift].data()[i & (kBlock - 1)];
  }
  T& operator[](std::size_t i) { return blocks_.data()[i >> kShift].data()[i & (kBlock - 1)]; }
  const T& back() const { return blocks_.back().back(); }
  // The contiguous elements from i to the end of its block.
  const T* contiguous_from(std::size_t i) const { return &(*this)[i]; }
  // The first element in [begin, size) that is not before `value`. The list must be sorted.
  template <class Value, class Before>
  std::size_t lower_bound_index(const Value& value, std::size_t begin, const Before& before) const {
    std::size_t count = size_ - begin;
    while (count > 0) {
      const std::size_t half = count / 2;
      if (before((*this)[begin + half], value)) {
        begin += half + 1;
        count -= half + 1;
      } else count = half;
    }
    return begin;
  }
  std::size_t lower_bound_index(const T& value, std::size_t begin = 0) const {
    return lower_bound_index(value, begin, [](const T& a, const T& b) { return a < b; });
  }
  std::size_t memory_usage() const {
    std::size_t bytes = blocks_.capacity() * sizeof(std::vector<T>);
    for (const auto& block : blocks_) bytes += block.capacity() * sizeof(T);
    return bytes;
  }

 private:
  void add_block() {
    blocks_.emplace_back();
    // The first block grows on demand, since most lists in a short run are short.
    if (size_ > 0) blocks_.back().reserve(kBlock);
  }
  std::vector<std::vector<T>> blocks_;
  std::size_t size_ = 0;
};

}  // namespace timeline
