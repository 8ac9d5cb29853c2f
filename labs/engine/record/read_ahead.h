// Prefetches the next chunk while the current one is processed, so a sequential reader waits only
// for the slower of the two. Random access loads only what is requested.
#pragma once
#include <future>
#include <memory>
#include <mutex>

#include "labs/engine/record/recording.h"

namespace record {

class ReadAhead : public ChunkSource {
 public:
  // `source` may be called from several threads.
  ReadAhead(std::unique_ptr<ChunkSource> source, std::size_t chunks)
      : source_(std::move(source)), chunks_(chunks) {}
  std::shared_ptr<const Chunk> load(std::size_t index) override;

 private:
  using ChunkFuture = std::shared_future<std::shared_ptr<const Chunk>>;
  // Returns the prefetched chunk if it is this one. Records the request, and whether it is
  // sequential.
  ChunkFuture take_prefetched(std::size_t index, bool& follows);
  void prefetch_after(std::size_t index);

  const std::unique_ptr<ChunkSource> source_;
  const std::size_t chunks_;
  std::mutex mutex_;
  // The chunk after the last request; the chunk in `ahead_`.
  std::size_t next_ = 0, ahead_index_ = 0;
  ChunkFuture ahead_;  // Its destructor waits for the load to finish.
};

}  // namespace record
