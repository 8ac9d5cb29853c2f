// The network between the nodes: what happens to a message in transit. There is one link per
// ordered pair of nodes, which takes memory once it is used.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "labs/engine/world/attacker/link_attack.h"
#include "labs/engine/world/link_queues.h"
#include "mechanisms/core/containers/hash_table.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/location.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/core/timing/distribution.h"

namespace world {

// The links between regions and zones. The prices are of the order of a large cloud's.
struct WideAreaConfig {
  std::uint64_t bandwidth = 125'000'000;
  double price = 0.02;
  double zone_price = 0.01;
  FIELDS(WideAreaConfig, bandwidth, price, zone_price)
  static constexpr auto kDeclared = std::array{
      core::Setting{"bandwidth", "1", "1024GiB", "bytes/s", "On each link between two regions."},
      core::Setting{"price", "0", "1000", "dollars",
                    "For a gigabyte that is sent to another region."},
      core::Setting{"zone_price", "0", "1000", "dollars",
                    "For a gigabyte that is sent to another zone of the region."}};
};

// The properties of a lab's links without faults.
struct LinkConfig {
  core::Duration delay{};
  core::Duration jitter{};      // Added: uniform from 0 to this.
  std::uint64_t bandwidth = 0;  // Bytes per second; 0: unlimited.
  // Also added: sampled for each message (core/timing/distribution.h); empty: none.
  std::string distribution{};
  WideAreaConfig regions{};
};

// Parses a link's delay into a fixed time and a distribution added to it; either may be absent.
// Returns an error message, or an empty string.
std::string parse_link_delay(std::string_view text, core::Duration& fixed,
                             std::string& distribution);
std::string delay_text(core::Duration fixed, const std::string& distribution);

// The faults of a link. A value of 0 or false disables each.
struct LinkFaults {
  core::Duration delay{};  // Added to the shape's.
  core::Duration jitter{};
  double loss = 0;  // Probabilities from 0 to 1.
  double duplicate = 0;
  // A reordered message neither waits for earlier ones nor holds up later ones.
  double reorder = 0;
  double corrupt = 0;  // A bit flips; the frame's checksum finds it, and the message is dropped.
  std::uint64_t bandwidth = 0;  // 0: the shape's.
  bool cut = false;             // A partition: messages are silently dropped.
  bool clogged = false;         // Messages are held, and all delivered when it is unclogged.
  std::string distribution{};   // Also added: sampled for each message; empty: none.
  LinkAttack attack{};
  FIELDS(LinkFaults, delay, jitter, loss, duplicate, reorder, corrupt, bandwidth, cut, clogged,
         distribution, attack)
};

// The fate of a message that was put on a link.
struct TransitResult {
  enum class Outcome : std::uint8_t { arrives, held, cut, lost, corrupt };
  Outcome fate = Outcome::arrives;
  core::Time arrival{};    // When it arrives, or would have; if held, the earliest possible time.
  core::Time duplicate{};  // A second copy's arrival; kStart: there is none.
  // On a link with a bandwidth: how long the message occupies it, and until when.
  core::Duration occupies{};
  core::Time sent{};
};

class Links {
 public:
  // One generator per link, seeded from the world's seed and the two ids, so that adding a node
  // disturbs no other link.
  Links(std::uint64_t seed, std::size_t nodes, const LinkConfig& shape);

  // A message takes half the round trip between its ends, on top of the link's own delay.
  void set_locations(core::Locations locations);
  const core::Locations& locations() const { return locations_; }

  // Two nodes on one machine. Only faults delay their messages.
  void colocate(core::NodeId a, core::NodeId b);
  bool are_colocated(core::NodeId a, core::NodeId b) const {
    return !neighbors_.empty() && neighbors_[a] == b;
  }

  // Reseeds the generators.
  void reseed(std::uint64_t seed);

  TransitResult transmit(core::NodeId from, core::NodeId to, std::size_t bytes, core::Time now) {
    Link& link = link_between(from, to);
    // The common case first: a healthy link of fixed delay.
    if (link.faults == 0 && plain_) {
      const core::Time arrival = now + shape_.delay + link.rng.between({}, shape_.jitter);
      link.last_arrival = arrival > link.last_arrival ? arrival : link.last_arrival;
      return {TransitResult::Outcome::arrives, link.last_arrival, {}};
    }
    return transmit_slow_path(from, link, bytes, now);
  }
  // The links of a large world do not fit into the cache.
  void prefetch(core::NodeId from, core::NodeId to) const { by_sender_[from].prefetch(to); }

  // Only the loopback world limits what a link holds.
  LinkQueues& queues() { return queues_; }

  const LinkFaults& faults(core::NodeId from, core::NodeId to) const {
    const Link* const link = by_sender_[from].find(to);
    return faults_[link == nullptr ? 0 : link->faults].faults;
  }
  void set_faults(core::NodeId from, core::NodeId to, const LinkFaults& faults);

 private:
  struct alignas(32) Link {
    std::uint32_t id = 0;      // The receiver.
    std::uint32_t faults = 0;  // An index into faults_.
    core::Rng rng = core::Rng();
    // Links keep the order of messages, as TCP does, unless a fault reorders.
    core::Time last_arrival{};
    core::Time busy_until{};  // When the last byte leaves.
    static std::size_t hash(std::uint32_t receiver) { return receiver; }
  };

  struct FaultEntry {
    LinkFaults faults;
    core::Distribution drawn;  // Parsed from faults.distribution.
  };

  Link& link_between(core::NodeId from, core::NodeId to) {
    Link* const link = by_sender_[from].find(to);
    return link != nullptr ? *link : add_link(from, to);
  }
  Link& add_link(core::NodeId from, core::NodeId to);
  TransitResult transmit_slow_path(core::NodeId from, Link& link, std::size_t bytes,
                                   core::Time now);
  static core::Time transmission_end(Link& link, std::uint64_t bandwidth, std::size_t bytes,
                                     core::Time now);

  std::uint64_t seed_;
  LinkConfig shape_;
  core::Distribution drawn_;  // Parsed from shape_.distribution.
  bool plain_;  // There is no bandwidth, no distribution, no location and no neighbor.
  core::Locations locations_;
  std::vector<core::NodeId> neighbors_;  // By node. Empty: each has its own machine.
  std::vector<core::HashTable<Link>> by_sender_;
  std::vector<FaultEntry> faults_{FaultEntry{}};  // Entry 0 means no faults.
  std::vector<std::uint32_t> free_faults_;        // Entries of faults_ that no link uses.
  LinkQueues queues_;
};

}  // namespace world
