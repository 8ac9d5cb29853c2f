// The network between the nodes: what happens to a message in transit. There is one link per
// ordered pair of nodes.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "labs/engine/world/delay_distribution.h"
#include "labs/engine/world/link_queues.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/location.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace world {

// The links between regions and zones. The prices are of the order of a large cloud's.
struct WideAreaConfig {
  std::uint64_t bandwidth = 125'000'000;
  double price = 0.02;
  double zone_price = 0.01;
  FIELDS(WideAreaConfig, bandwidth, price, zone_price)
  static constexpr auto kDeclared =
      std::array{core::Setting{"bandwidth", "1", "1024GiB", "bytes",
                               "Per second, on each link between two regions."},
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
  // Also added: sampled for each message (delay_distribution.h); empty: none.
  std::string distribution{};
  WideAreaConfig regions{};
};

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
  FIELDS(LinkFaults, delay, jitter, loss, duplicate, reorder, corrupt, bandwidth, cut, clogged,
         distribution)
};

// The fate of a message that was put on a link.
struct TransitResult {
  enum class Outcome : std::uint8_t { arrives, held, cut, lost, corrupt };
  Outcome fate = Outcome::arrives;
  core::Time arrival{};    // When it arrives, or would have; if held, the earliest possible time.
  core::Time duplicate{};  // A second copy's arrival; kStart: there is none.
};

class Links {
 public:
  // One generator per link, seeded from the world's seed and the two ids, so that adding a node
  // disturbs no other link.
  Links(std::uint64_t seed, std::size_t nodes, const LinkConfig& shape);

  // A message takes half the round trip between its ends, on top of the link's own delay.
  void set_locations(core::Locations locations);
  const core::Locations& locations() const { return locations_; }

  // Reseeds the generators.
  void reseed(std::uint64_t seed);

  TransitResult transmit(core::NodeId from, core::NodeId to, std::size_t bytes, core::Time now) {
    const std::size_t index = link_index(from, to);
    // The common case first: a healthy link of fixed delay.
    if (faulty_[index] == 0 && plain_) {
      State& link = states_[index];
      const core::Time arrival = now + shape_.delay + link.rng.between({}, shape_.jitter);
      link.last_arrival = arrival > link.last_arrival ? arrival : link.last_arrival;
      return {TransitResult::Outcome::arrives, link.last_arrival, {}};
    }
    return transmit_slow_path(from, to, bytes, now);
  }

  // Only the loopback world limits what a link holds.
  LinkQueues& queues() { return queues_; }

  const LinkFaults& faults(core::NodeId from, core::NodeId to) const {
    return faults_[faulty_[link_index(from, to)]].faults;
  }
  void set_faults(core::NodeId from, core::NodeId to, const LinkFaults& faults);

 private:
  // The hot per-link state. Kept small, because a world of 500 nodes has 250,000 links and they
  // should stay in the cache.
  struct State {
    core::Rng rng;
    // Links keep the order of messages, as TCP does, unless a fault reorders.
    core::Time last_arrival{};
  };

  struct FaultEntry {
    LinkFaults faults;
    DelayDistribution drawn;  // Parsed from faults.distribution.
  };

  std::size_t link_index(core::NodeId from, core::NodeId to) const {
    return (from - 1) * nodes_ + (to - 1);
  }
  TransitResult transmit_slow_path(core::NodeId from, core::NodeId to, std::size_t bytes,
                                   core::Time now);
  core::Time transmission_end(std::size_t index, std::uint64_t bandwidth, std::size_t bytes,
                              core::Time now);

  std::size_t nodes_;
  LinkConfig shape_;
  DelayDistribution drawn_;  // Parsed from shape_.distribution.
  bool plain_;               // There is no bandwidth, no distribution and no location.
  core::Locations locations_;
  std::vector<State> states_;
  std::vector<std::uint32_t> faulty_;             // Per link, an index into faults_.
  std::vector<FaultEntry> faults_{FaultEntry{}};  // Entry 0 means no faults.
  std::vector<std::uint32_t> free_faults_;        // Entries of faults_ that no link uses.
  // Per link, when the last byte leaves. Empty: no link was ever limited.
  std::vector<core::Time> busy_until_;
  LinkQueues queues_;
};

}  // namespace world
