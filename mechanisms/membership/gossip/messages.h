// Rumors, and the messages between gossiping nodes.
#pragma once
#include <compare>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"
#include "mechanisms/time/clocks/vector_clock.h"

namespace gossip {

struct RumorId {
  core::NodeId author{};
  std::uint64_t number{};  // Counts the author's rumors from 1.
  FIELDS(RumorId, author, number)
  friend auto operator<=>(const RumorId&, const RumorId&) = default;
};
struct Rumor {
  RumorId id{};
  core::Time born{};  // By its author's clock.
  std::string text{};
  FIELDS(Rumor, id, born, text)
};

struct News {
  std::vector<Rumor> rumors;
  FIELDS(News, rumors)
};
// Rumors that the receiver already knew. Reduces the sender's interest in them.
struct AlreadyKnown {
  std::vector<RumorId> rumors;
  FIELDS(AlreadyKnown, rumors)
};
// Rumor mongering, pull: asks for the rumors that the peer is spreading.
struct PullRumors {
  FIELDS(PullRumors)
};
// Anti-entropy: per author, the sender has all rumors up to this number.
struct Digest {
  clocks::VectorClock have;
  bool wants{};   // The sender wants the rumors it lacks.
  bool offers{};  // The receiver may ask for the rumors it lacks.
  FIELDS(Digest, have, wants, offers)
};
// Flooding: a parcel from broadcast.h, and its acknowledgement.
struct FloodBatch {
  std::uint64_t number{};
  std::vector<std::string> values;  // Encoded rumors.
  FIELDS(FloodBatch, number, values)
};
struct FloodAck {
  std::uint64_t number{};
  static constexpr bool kReply = true;
  FIELDS(FloodAck, number)
};

}  // namespace gossip
