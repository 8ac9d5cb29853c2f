// Rumours, and the messages between gossiping nodes.
#pragma once
#include <compare>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"
#include "mechanisms/time/clocks/vector_clock.h"

namespace gossip {

struct RumourId {
  core::NodeId author{};
  std::uint64_t number{};  // Counts the author's rumours from 1.
  FIELDS(RumourId, author, number)
  friend auto operator<=>(const RumourId&, const RumourId&) = default;
};
struct Rumour {
  RumourId id{};
  core::Time born{};  // By its author's clock.
  std::string text{};
  FIELDS(Rumour, id, born, text)
};

struct News {
  std::vector<Rumour> rumours;
  FIELDS(News, rumours)
};
// Rumours that the receiver already knew. Reduces the sender's interest in them.
struct OldNews {
  std::vector<RumourId> rumours;
  FIELDS(OldNews, rumours)
};
// Rumour mongering, pull: asks for the rumours that the peer is spreading.
struct AnyNews {
  FIELDS(AnyNews)
};
// Anti-entropy: per author, the sender has all rumours up to this number.
struct Digest {
  clocks::VectorClock have;
  bool wants{};   // The sender wants the rumours it lacks.
  bool offers{};  // The receiver may ask for the rumours it lacks.
  FIELDS(Digest, have, wants, offers)
};
// Flooding: a parcel from broadcast.h, and its acknowledgement.
struct Parcel {
  std::uint64_t number{};
  std::vector<std::string> values;  // Encoded rumours.
  FIELDS(Parcel, number, values)
};
struct Received {
  std::uint64_t number{};
  FIELDS(Received, number)
};

}  // namespace gossip
