// The message delays of a store on a replicated log, for capacity estimates.
#pragma once
#include <cstddef>

#include "mechanisms/core/load_model.h"

namespace consensus {

// A write takes a round trip to a majority. Without a lease, reads share the next such round trip,
// and arrive at any time during the previous one.
inline core::LoadModel majority_load_model(std::size_t nodes, bool lease_reads) {
  core::LoadModel::Replication replication;
  if (nodes > 1) {
    replication.write_delays += 2;
    if (!lease_reads) replication.read_delays += 3;
  }
  return {.replication = replication};
}

}  // namespace consensus
