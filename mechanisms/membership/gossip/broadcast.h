// Reliable broadcast by flooding: a value given to one node eventually reaches every node connected
// to it, directly or not, exactly once, despite any temporary loss or partition.
//
// Based on Vassos Hadzilacos and Sam Toueg, A Modular Approach to Fault-Tolerant Broadcasts and
// Related Problems (1994), section 4: a node that receives a value for the first time relays it to
// its neighbors. Their channels are reliable; here neighbors acknowledge, and unacknowledged values
// are resent. This is a plain object: its host transports the parcels.
//
// Guarantees, provided that no node loses its state:
//   1. Validity    A node knows every value it was given.
//   2. Agreement   If one node knows a value, every node reachable from it eventually does.
//   3. Integrity   A value is learned once, however often it arrives.
//
// At most one parcel is in flight to each neighbor; values learned meanwhile are batched into the
// next. Not implemented: garbage collection of values that all nodes know, and delivery order.
#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"

namespace gossip {

class Broadcast {
 public:
  // `first_number`: the first parcel number. Choose it at random, so that an acknowledgement from
  // before a restart is not mistaken for a current one.
  explicit Broadcast(std::uint64_t first_number,
                     core::Duration retry = std::chrono::milliseconds(100))
      : next_number_(first_number), retry_(retry) {}

  // Replaces the set of neighbors. A new neighbor is assumed to know nothing.
  void set_neighbors(const std::vector<core::NodeId>& neighbors);
  // Adds a value, received from neighbor `from` if any. Returns false if it was already known.
  bool add_value(const std::string& value, core::NodeId from = core::kNobody);
  // The neighbor has acknowledged the parcel with this number.
  void on_ack(core::NodeId from, std::uint64_t number);

  struct Batch {
    core::NodeId to;
    std::uint64_t number;
    std::vector<std::string> values;
  };
  // The parcels to send now.
  std::vector<Batch> take_due_batches(core::Time now);
  // When take_due_batches() will next return something, absent further input; Time::max(): never.
  core::Time next_deadline() const;

  const std::vector<std::string>& known_values() const { return values_; }  // In arrival order.

 private:
  struct Neighbor {
    std::set<std::size_t> owed;          // Unacknowledged values, as positions in values_.
    std::uint64_t number = 0;            // The number of the parcel in flight,
    std::vector<std::size_t> under_way;  // and its contents; empty: none is in flight.
    core::Time again{};                  // When to resend it.
  };

  Batch make_batch(core::NodeId to, const Neighbor& neighbor) const;

  std::uint64_t next_number_;
  core::Duration retry_;
  std::vector<std::string> values_;
  std::map<std::string, std::size_t> position_;
  std::map<core::NodeId, Neighbor> neighbors_;
};

}  // namespace gossip
