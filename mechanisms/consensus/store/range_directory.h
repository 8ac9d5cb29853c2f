// A node's view of all ranges in the store: their location, leader and statistics. Leaders report
// to all nodes, and only committed state, so the newer of two reports is correct and all
// directories converge. Clients can ask any node.
//
// placement.h uses the directory to decide what to split, merge and move.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/time.h"

namespace consensus {

// A leader's report on its range.
struct RangeReport {
  RangeId id{};
  partitioning::Range span;
  std::uint64_t version{};  // Of its shape,
  std::uint64_t term{};     // the leader's term,
  std::uint64_t config{};   // and the log index of its membership: none of these ever decreases.
  std::vector<core::NodeId> nodes;  // Ascending.
  std::uint64_t load{}, keys{};     // Requests per second; number of keys.
  FIELDS(RangeReport, id, span, version, term, config, nodes, load, keys)
};
// Sent by each node to all others.
struct NodeReport {
  std::vector<RangeReport> led;  // After an election, only the range that it has won.
  std::vector<RangeId> copies;   // All ranges of which it has a copy.
  FIELDS(NodeReport, led, copies)
};

class RangeDirectory {
 public:
  struct RangeInfo {
    RangeReport report;
    core::NodeId leader = core::kNobody;
    core::Time changed{};  // When its shape was last seen to change.
    friend bool operator==(const RangeInfo&, const RangeInfo&) = default;
  };

  explicit RangeDirectory(partitioning::Table first, std::vector<core::NodeId> nodes)
      : table_(std::move(first)), nodes_(std::move(nodes)) {}

  // Treats every node as heard from at `now`.
  void start(core::Time now);
  // Returns whether it has learned that a range has new bounds or members.
  bool on_report(core::Time now, core::NodeId from, const NodeReport& report);
  void update_route(const partitioning::Shard& shard) {
    route_changes_ += table_.merge_newer(shard);
  }

  const partitioning::Table& table() const { return table_; }
  std::uint64_t route_change_count() const { return route_changes_; }
  const std::map<RangeId, RangeInfo>& ranges() const { return ranges_; }
  // The range that ends at this point; null if there is none.
  const partitioning::Shard* range_ending_at(const std::string& point) const;
  // Whether the range has been merged into its neighbor. The caller may pass whatever else it knows
  // about the range.
  bool was_merged(RangeId id, const std::string& from, std::uint64_t version) const;
  bool was_merged(RangeId id) const;
  bool has_reported_since(core::NodeId node, core::Time since) const;
  // Whether that node has reported a copy of the range.
  bool has_copy(core::NodeId node, RangeId id) const;
  // The number of copies on each node that has reported since `since`.
  std::map<core::NodeId, std::size_t> copies_per_node(core::Time since) const;
  // An id greater than every known id.
  RangeId next_unused_id() const;
  friend bool operator==(const RangeDirectory&, const RangeDirectory&) = default;

 private:
  struct Node {
    core::Time heard{};
    std::vector<RangeId> copies;
    friend bool operator==(const Node&, const Node&) = default;
  };
  bool is_valid(const RangeReport& report) const;

  partitioning::Table table_;
  std::uint64_t route_changes_ = 0;
  std::vector<core::NodeId> nodes_;
  std::map<RangeId, RangeInfo> ranges_;
  std::map<core::NodeId, Node> node_reports_;
};

}  // namespace consensus
