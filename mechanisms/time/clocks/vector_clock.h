// Vector clocks: one event counter per node, so that comparing two stamps shows whether one event
// happened before the other (Fidge 1988; Mattern: Virtual Time and Global States of Distributed
// Systems, 1989).
//
// Guarantee: a < b if and only if a's event happened before b's. Stamps that are neither smaller,
// greater nor equal are concurrent: no chain of messages connects their events.
#pragma once
#include <cstdint>
#include <map>
#include <string_view>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"

namespace clocks {

enum class CausalOrder : std::uint8_t { equal, before, after, concurrent };
constexpr auto names(CausalOrder) {
  return std::array<std::string_view, 4>{"equal", "before", "after", "concurrent"};
}

struct VectorClock {
  std::map<core::NodeId, std::uint64_t> counts;  // Never 0: nodes without events are omitted.
  FIELDS(VectorClock, counts)

  std::uint64_t of(core::NodeId node) const {
    const auto it = counts.find(node);
    return it == counts.end() ? 0 : it->second;
  }
  // An event at this node.
  void tick(core::NodeId node) { ++counts[node]; }
  // Takes the element-wise maximum. On receiving a message, a node merges its stamp and then ticks.
  void merge(const VectorClock& other);
  // Whether this clock includes every event that the other does.
  bool covers(const VectorClock& other) const;
};

// The causal relation of a's event to b's.
CausalOrder compare(const VectorClock& a, const VectorClock& b);

}  // namespace clocks
