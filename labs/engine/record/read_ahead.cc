#include "labs/engine/record/read_ahead.h"

namespace record {

std::shared_ptr<const Chunk> ReadAhead::load(std::size_t index) {
  bool follows = false;
  const ChunkFuture loading = take_prefetched(index, follows);
  auto chunk = loading.valid() ? loading.get() : source_->load(index);
  if (follows) prefetch_after(index);
  return chunk;
}

ReadAhead::ChunkFuture ReadAhead::take_prefetched(std::size_t index, bool& follows) {
  const std::lock_guard lock(mutex_);
  follows = index == next_;
  next_ = index + 1;
  return ahead_index_ == index ? ahead_ : ChunkFuture();
}

void ReadAhead::prefetch_after(std::size_t index) {
  const std::lock_guard lock(mutex_);
  // Concurrent readers need no prefetching.
  if (next_ != index + 1 || next_ >= chunks_) return;
  ahead_index_ = next_;
  ahead_ =
      std::async(std::launch::async, [this, next = next_] { return source_->load(next); }).share();
}

}  // namespace record
