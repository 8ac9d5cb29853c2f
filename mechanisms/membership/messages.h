// The messages that group members exchange, and their beliefs about each other.
#pragma once
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/picture.h"

namespace membership {

using core::Belief;

// Orders the updates about a member. Only the member itself increments it: 3000002 means that it
// has started three times and refuted two suspicions since.
using Incarnation = std::uint64_t;
inline constexpr Incarnation kLife = 1'000'000;
constexpr Incarnation first_incarnation(std::uint32_t life) { return life * kLife; }
constexpr std::uint32_t start_count_of(Incarnation incarnation) {
  return static_cast<std::uint32_t>(incarnation / kLife);
}

// An update about a member. The later incarnation wins; within one incarnation, the worse belief
// wins (SWIM, section 4.2).
struct Update {
  core::NodeId member{};
  Belief belief{};
  Incarnation incarnation{};
  core::NodeId by{};  // Who suspects it.
  FIELDS(Update, member, belief, incarnation, by)
};

// Sent to all members, except with SWIM.
struct Heartbeat {
  // The sender's sequence number: a duplicate or late heartbeat is not a sign of life.
  std::uint64_t number{};
  Incarnation incarnation{};
  FIELDS(Heartbeat, number, incarnation)
};

// SWIM: a direct probe.
struct Ping {
  std::uint64_t number{};
  Incarnation incarnation{};  // The sender's, as in all messages here.
  std::vector<Update> updates;
  FIELDS(Ping, number, incarnation, updates)
};
// Asks a helper to ping a node that does not answer.
struct PingRequest {
  std::uint64_t number{};
  core::NodeId target{};
  Incarnation incarnation{};
  std::vector<Update> updates;
  FIELDS(PingRequest, number, target, incarnation, updates)
};
struct Ack {
  std::uint64_t number{};  // The number of the ping or request that it answers.
  Incarnation incarnation{};
  std::vector<Update> updates;
  static constexpr bool kReply = true;
  FIELDS(Ack, number, incarnation, updates)
};
// Lifeguard: the helper got no reply from the target either. It shows the requester that the helper
// is reachable.
struct Nack {
  std::uint64_t number{};
  FIELDS(Nack, number)
};

}  // namespace membership
