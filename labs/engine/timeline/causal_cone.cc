// A message matters if it connects a node outside the cone to one inside. Walking backwards, the
// first such message found is the last one sent, and settles its sender. So a block with no message
// from outside to inside is skipped, and a node that was isolated for hours costs nothing.
// Duplicates of a message add nothing to its first delivery, which precedes them.
#include "labs/engine/timeline/causal_cone.h"

#include <algorithm>

namespace timeline {
namespace {

std::size_t count_unreached(const std::vector<std::size_t>& cone) {
  return static_cast<std::size_t>(std::count(cone.begin(), cone.end(), kNone));
}

struct Endpoints {
  core::NodeId from, to;
};

// The sender and receiver of a delivered send row. Both are 0 for any other row, or for invalid
// data.
Endpoints message_endpoints(std::size_t row, std::uint32_t word, std::size_t nodes,
                            ChunkCache& chunks) {
  if (!InFlightIndex::has_ended(word) || InFlightIndex::was_lost(word)) return {0, 0};
  const record::Chunk& chunk = chunks.chunk_for(row);
  const Endpoints ends{chunk.node[index_in_chunk(row)], chunk.peer[index_in_chunk(row)]};
  return ends.from - 1 < nodes && ends.to - 1 < nodes ? ends : Endpoints{0, 0};
}

}  // namespace

std::vector<std::size_t> causal_past(std::size_t row, core::NodeId node, std::size_t nodes,
                                     ChunkCache& chunks, const InFlightIndex& flights,
                                     const TrafficIndex& flows) {
  std::vector<std::size_t> until(nodes, kNone);
  if (node - 1 >= nodes) return until;
  until[node - 1] = row;
  std::size_t left = nodes - 1;
  const auto joins = [&](core::NodeId from, core::NodeId to) {
    return until[from - 1] == kNone && until[to - 1] != kNone;
  };
  for (std::size_t end = row; end > 0 && left > 0;) {
    const std::size_t block = (end - 1) / TrafficIndex::kBlock;
    const std::size_t begin = block * TrafficIndex::kBlock;
    if (flows.any_link_in_block(block, joins))
      for (std::size_t s = end; s-- > begin && left > 0;) {
        const std::uint32_t word = *flights.packed_states_from(s);
        const Endpoints e = message_endpoints(s, word, nodes, chunks);
        if (e.from == 0 || !joins(e.from, e.to) ||
            InFlightIndex::end_row_of(s, word) > until[e.to - 1])
          continue;
        until[e.from - 1] = s;
        --left;
      }
    end = begin;
  }
  return until;
}

std::vector<std::size_t> causal_future(std::size_t row, core::NodeId node, std::size_t nodes,
                                       std::size_t rows, ChunkCache& chunks,
                                       const InFlightIndex& flights, const TrafficIndex& flows) {
  std::vector<std::size_t> from(nodes, kNone);
  if (node - 1 >= nodes) return from;
  from[node - 1] = row;
  // Walking forwards, a later message may arrive earlier, so a node's result is final only once the
  // walk has reached it.
  const auto may_join = [&](core::NodeId sender, core::NodeId to, std::size_t at) {
    return from[sender - 1] != kNone && (from[to - 1] == kNone || from[to - 1] > at);
  };
  // The maximum of `from` once all are known; nothing changes after it.
  std::size_t settled_at = kNone;
  for (std::size_t begin = row; begin < rows && begin < settled_at;) {
    const std::size_t block = begin / TrafficIndex::kBlock;
    const std::size_t end = std::min(rows, (block + 1) * TrafficIndex::kBlock);
    if (flows.any_link_in_block(
            block, [&](core::NodeId a, core::NodeId b) { return may_join(a, b, begin); }))
      for (std::size_t s = begin; s < end && s < settled_at; ++s) {
        const std::uint32_t word = *flights.packed_states_from(s);
        const Endpoints e = message_endpoints(s, word, nodes, chunks);
        if (e.from == 0 || !may_join(e.from, e.to, s) || from[e.from - 1] > s) continue;
        from[e.to - 1] = std::min(from[e.to - 1], InFlightIndex::end_row_of(s, word));
        if (count_unreached(from) == 0) settled_at = *std::max_element(from.begin(), from.end());
      }
    begin = end;
  }
  return from;
}

}  // namespace timeline
