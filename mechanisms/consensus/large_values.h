// A large value is only a few bytes in memory (core/containers/sized_value.h). A limit on the size of a
// message must count all of it, or a server that is behind gets gigabytes at once.
#pragma once
#include <algorithm>
#include <ranges>

#include "mechanisms/core/containers/sized_value.h"

namespace consensus {

// Where the chunk of a snapshot ends that begins at `offset`: after `limit` bytes, or after its first large value.
inline std::size_t end_of_chunk(core::BytesView snapshot, std::size_t offset, std::size_t limit) {
  const std::size_t last = std::min(offset + limit, snapshot.size());
  const auto has_only_small_values = [&](std::size_t end) {
    return core::unheld_size(snapshot.subspan(offset, end - offset)) == 0;
  };
  if (has_only_small_values(last)) return last;
  return *std::ranges::partition_point(std::views::iota(offset, last + 1), has_only_small_values);
}

}  // namespace consensus
