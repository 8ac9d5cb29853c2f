// Link faults at any point in time: every change, plus periodic checkpoints.
#pragma once
#include <map>
#include <vector>

#include "labs/engine/timeline/timeline.h"

namespace timeline {

class LinkStates {
 public:
  explicit LinkStates(std::size_t nodes) : nodes_(nodes) {}

  void on_link_event(std::size_t row, const record::Event& event, core::BytesView body);
  // The faulty links after rows [0, rows), sorted by from and to.
  std::vector<LinkState> faulty_links_at(std::size_t rows) const;
  std::size_t memory_usage() const;

 private:
  struct State {
    core::Time since;
    std::uint32_t faults;  // An index into faults_. 0: no fault.
  };
  using FaultyLinks = std::map<std::pair<core::NodeId, core::NodeId>, State>;
  struct Change {
    std::size_t row;
    std::pair<core::NodeId, core::NodeId> link;
    State state;
  };
  struct Checkpoint {
    std::size_t changes;  // Taken after this many changes.
    FaultyLinks wrong;
  };
  static void apply(const Change& change, FaultyLinks& wrong);

  std::size_t nodes_;
  // Shared, since a partition gives thousands of links the same faults.
  std::vector<world::LinkFaults> faults_{world::LinkFaults{}};
  std::map<core::Bytes, std::uint32_t> fault_ids_;  // Maps event bodies to their decoded faults.
  std::vector<Change> changes_;
  FaultyLinks wrong_;  // Now.
  std::vector<Checkpoint> checkpoints_;
  std::size_t next_checkpoint_ = kSpacing;
  // The last result and its change count, cached because it rarely changes between frames.
  mutable std::vector<LinkState> last_;
  mutable std::size_t last_end_ = 0;
  static constexpr std::size_t kSpacing = 256;  // Changes between checkpoints, at least.
};

}  // namespace timeline
