// Leader election messages.
#pragma once
#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/time.h"

namespace election {

// From the leader to all.
struct Heartbeat {
  FIELDS(Heartbeat)
};

// With SWIM: to a leader that is alive but silent. A node that no longer leads replies.
struct LeaderCheck {
  FIELDS(LeaderCheck)
};
struct NotLeading {
  FIELDS(NotLeading)
};

// The bully algorithm: asks whether any higher node is alive.
struct Challenge {
  FIELDS(Challenge)
};
// The reply of a live, higher node.
struct Answer {
  FIELDS(Answer)
};
struct Victory {
  core::NodeId leader{};
  FIELDS(Victory, leader)
};

// The ring algorithm: each node knows its successor.
struct Candidate {
  std::uint64_t number{};  // The sender's sequence number, for the receipt.
  core::NodeId candidate{};
  // Chosen at random by the candidate. No node forwards the same round twice.
  std::uint64_t round{};
  FIELDS(Candidate, number, candidate, round)
};
struct Elected {
  std::uint64_t number{};
  core::NodeId leader{};
  std::uint64_t round{};
  FIELDS(Elected, number, leader, round)
};
struct RingAck {
  std::uint64_t number{};
  static constexpr bool kReply = true;
  FIELDS(RingAck, number)
};

// Leases: asks the receiver not to grant a lease to any other node for this long.
struct LeaseRequest {
  std::uint64_t number{};
  core::Duration lease{};
  FIELDS(LeaseRequest, number, lease)
};
struct Grant {
  std::uint64_t number{};
  FIELDS(Grant, number)
};
// Another node holds the lease.
struct Refusal {
  std::uint64_t number{};
  FIELDS(Refusal, number)
};
// The sender did not get a majority, and releases its grants.
struct Release {
  std::uint64_t number{};
  FIELDS(Release, number)
};

// Named locks: from a client library, to acquire or to renew.
struct LockRequest {
  std::uint64_t number{};
  std::string lock, holder;
  std::uint64_t token{};
  std::uint64_t trace{};
  FIELDS(LockRequest, number, lock, holder, token, trace)
  core::CallIds call() const { return {.operation = trace, .number = number}; }
};
struct LockReply {
  std::uint64_t number{};
  core::Duration lease{};   // 0: it is refused.
  std::uint64_t highest{};  // A new holder's token must be higher.
  static constexpr bool kReply = true;
  FIELDS(LockReply, number, lease, highest)
  core::CallIds call() const { return {.number = number, .answer = true}; }
};
struct LockRelease {
  std::string lock, holder;
  std::uint64_t token{};
  FIELDS(LockRelease, lock, holder, token)
};

}  // namespace election
