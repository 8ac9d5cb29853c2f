// Who leads a replicated range, in the form that routing tables use.
#pragma once
#include <optional>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/consensus/store/shape.h"

namespace consensus {

// The owner is the leader, and the epoch grows with the term. Nullopt if this server knows no
// leader, or not the range's bounds.
inline std::optional<partitioning::Shard> leader_of(RangeId range, const Shape& shape,
                                                    const AnyServer& server) {
  if (shape.version == 0 || server.leader() == core::kNobody) return std::nullopt;
  partitioning::Shard shard{
      range, shape.span, server.leader(), server.members(), {shape.version, server.term() + 1}};
  std::erase(shard.replicas, shard.owner);
  return shard;
}

}  // namespace consensus
