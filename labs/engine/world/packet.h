// A message on its way from one node to another.
#pragma once
#include <cstdint>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/ids.h"

namespace world {

struct Packet {
  core::NodeId from = core::kNobody, to = core::kNobody;
  bool used = false;
  bool corrupt = false;     // To be dropped on arrival: a bit flipped.
  bool reset = false;       // To be dropped on arrival: the connection broke.
  bool duplicate = false;   // The second copy of a message.
  std::uint32_t type = 0;   // An index into World::labels_, and flags.
  std::uint64_t send = 0;   // The send event's id,
  std::uint64_t stamp = 0;  // and its stamp.
  core::Bytes bytes;
};

}  // namespace world
