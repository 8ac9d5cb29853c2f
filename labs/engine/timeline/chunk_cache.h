// An index's access to a recording's chunks. The last few are cached, so that reading a row takes
// no lock.
#pragma once
#include <array>
#include <memory>

#include "labs/engine/record/recording.h"

namespace timeline {

class ChunkCache {
 public:
  explicit ChunkCache(const record::Recording& recording) : recording_(recording) {}
  // Valid until the next call. Throws BadRun when it must be read back and its file is damaged.
  const record::Chunk& chunk_for(std::size_t row) {
    const std::size_t index = row / record::kChunkRows;
    CacheEntry& entry = entries_[index % entries_.size()];
    if (!entry.chunk || entry.index != index) entry = {index, recording_.chunk_of(row)};
    return *entry.chunk;
  }

 private:
  struct CacheEntry {
    std::size_t index = 0;
    std::shared_ptr<const record::Chunk> chunk;
  };
  const record::Recording& recording_;
  std::array<CacheEntry, 4> entries_;
};

inline std::size_t index_in_chunk(std::size_t row) { return row % record::kChunkRows; }
inline std::int64_t to_nanos(core::Time time) { return time.time_since_epoch().count(); }
inline core::Time time_from_nanos(std::int64_t ns) { return core::Time(core::Duration(ns)); }

}  // namespace timeline
