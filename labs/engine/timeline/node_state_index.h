// Every node's state over time: its spells, its displayed state, its log messages and its faults.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "labs/engine/timeline/block_vector.h"
#include "labs/engine/timeline/chunk_cache.h"
#include "labs/engine/timeline/timeline.h"
#include "labs/engine/world/disk.h"

namespace timeline {

class NodeStateIndex {
 public:
  explicit NodeStateIndex(const std::vector<record::NodeInfo>& nodes) {
    for (const record::NodeInfo& node : nodes) nodes_.emplace_back().first_location = node.location;
  }

  void on_state_shown(std::size_t row, const record::Event& event);
  // A restart, crash, pause or resume.
  void on_lifecycle_event(std::size_t row, const record::Event& event);
  void on_log_message(std::size_t row, core::NodeId node) {
    history_of(node).said.push_back(static_cast<std::uint32_t>(row));
  }
  void on_environment(const record::Event& event, std::size_t row, core::BytesView body);
  // `name`: the part and its role, as in the event's type.
  void on_part_state(std::size_t row, const record::Event& event, const std::string& name);

  bool has_started(core::NodeId node) const { return nodes_[node - 1].started; }
  const std::vector<StateInterval>& state_intervals(core::NodeId node) const {
    return nodes_[node - 1].spells;
  }
  const std::vector<PartRoleChange>& part_role_changes() const { return part_role_changes_; }
  // Everything except its timers, after rows [0, rows).
  NodeSnapshot snapshot_at(core::NodeId node, std::size_t rows, core::Time at) const;
  // The row of the last displayed state of each part seen since the node started, in order of first
  // appearance.
  std::vector<std::size_t> part_rows(core::NodeId node, std::size_t rows) const;
  std::size_t memory_usage() const;

 private:
  struct EnvironmentChange {
    std::size_t row;
    core::Time at;
    world::NodeEnvironment around;
  };
  struct PartHistory {
    std::string name;
    BlockVector<std::uint32_t> shows;  // Rows.
    PartRoleChange latest{};
  };
  struct NodeHistory {
    bool started = false;             // It has started at least once.
    std::vector<std::size_t> starts;  // Rows.
    std::vector<PartHistory> parts;
    std::map<record::NameId, std::size_t> part_of;  // Maps an event type to its part.
    std::vector<StateInterval> spells;
    BlockVector<std::uint32_t> shows, said;  // Rows.
    std::vector<EnvironmentChange> around;
    core::Location first_location;
  };
  NodeHistory& history_of(core::NodeId node) { return nodes_[node - 1]; }
  std::vector<NodeHistory> nodes_;
  std::vector<PartRoleChange> part_role_changes_;
};

}  // namespace timeline
