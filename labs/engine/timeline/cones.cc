// A message matters if it connects a node outside the cone to one inside. Walking backwards, the first such message found is the
// last one sent, and settles its sender. So a block with no message from outside to inside is skipped, and a node that was
// isolated for hours costs nothing. Duplicates of a message add nothing to its first delivery, which precedes them.
#include "labs/engine/timeline/cones.h"

#include <algorithm>

namespace timeline {
namespace {

std::size_t missing(const std::vector<std::size_t>& cone) {
  return static_cast<std::size_t>(std::count(cone.begin(), cone.end(), kNone));
}

struct Ends {
  core::NodeId from, to;
};

// The sender and receiver of a delivered send row. Both are 0 for any other row, or for invalid data.
Ends ends(std::size_t row, std::uint32_t word, std::size_t nodes, Chunks& chunks) {
  if (!Flights::ended(word) || Flights::was_lost(word)) return {0, 0};
  const record::Chunk& chunk = chunks.of(row);
  const Ends ends{chunk.node[in_chunk(row)], chunk.peer[in_chunk(row)]};
  return ends.from - 1 < nodes && ends.to - 1 < nodes ? ends : Ends{0, 0};
}

}  // namespace

std::vector<std::size_t> past_of(std::size_t row, core::NodeId node, std::size_t nodes, Chunks& chunks, const Flights& flights,
                                 const Flows& flows) {
  std::vector<std::size_t> until(nodes, kNone);
  if (node - 1 >= nodes) return until;
  until[node - 1] = row;
  std::size_t left = nodes - 1;
  const auto joins = [&](core::NodeId from, core::NodeId to) { return until[from - 1] == kNone && until[to - 1] != kNone; };
  for (std::size_t end = row; end > 0 && left > 0;) {
    const std::size_t block = (end - 1) / Flows::kBlock;
    const std::size_t begin = block * Flows::kBlock;
    if (flows.any_link(block, joins))
      for (std::size_t s = end; s-- > begin && left > 0;) {
        const std::uint32_t word = *flights.words(s);
        const Ends e = ends(s, word, nodes, chunks);
        if (e.from == 0 || !joins(e.from, e.to) || Flights::end_of(s, word) > until[e.to - 1]) continue;
        until[e.from - 1] = s;
        --left;
      }
    end = begin;
  }
  return until;
}

std::vector<std::size_t> future_of(std::size_t row, core::NodeId node, std::size_t nodes, std::size_t rows, Chunks& chunks,
                                   const Flights& flights, const Flows& flows) {
  std::vector<std::size_t> from(nodes, kNone);
  if (node - 1 >= nodes) return from;
  from[node - 1] = row;
  // Walking forwards, a later message may arrive earlier, so a node's result is final only once the walk has reached it.
  const auto may_join = [&](core::NodeId sender, core::NodeId to, std::size_t at) {
    return from[sender - 1] != kNone && (from[to - 1] == kNone || from[to - 1] > at);
  };
  std::size_t settled_at = kNone;  // The maximum of `from` once all are known; nothing changes after it.
  for (std::size_t begin = row; begin < rows && begin < settled_at;) {
    const std::size_t block = begin / Flows::kBlock;
    const std::size_t end = std::min(rows, (block + 1) * Flows::kBlock);
    if (flows.any_link(block, [&](core::NodeId a, core::NodeId b) { return may_join(a, b, begin); }))
      for (std::size_t s = begin; s < end && s < settled_at; ++s) {
        const std::uint32_t word = *flights.words(s);
        const Ends e = ends(s, word, nodes, chunks);
        if (e.from == 0 || !may_join(e.from, e.to, s) || from[e.from - 1] > s) continue;
        from[e.to - 1] = std::min(from[e.to - 1], Flights::end_of(s, word));
        if (missing(from) == 0) settled_at = *std::max_element(from.begin(), from.end());
      }
    begin = end;
  }
  return from;
}

}  // namespace timeline
