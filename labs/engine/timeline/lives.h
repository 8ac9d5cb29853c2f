// Every node's state over time: its spells, its displayed state, its log messages and its faults.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "labs/engine/timeline/blocks.h"
#include "labs/engine/timeline/chunks.h"
#include "labs/engine/timeline/timeline.h"
#include "labs/engine/world/disk.h"

namespace timeline {

class Lives {
 public:
  explicit Lives(std::size_t nodes) : nodes_(nodes) {}

  void show(std::size_t row, const record::Event& event);
  void change(std::size_t row, const record::Event& event);  // A restart, crash, pause or resume.
  void said(std::size_t row, core::NodeId node) { of(node).said.push_back(static_cast<std::uint32_t>(row)); }
  void on_environment(const record::Event& event, std::size_t row, core::BytesView body);
  // `name`: the part and its role, as in the event's type.
  void part(std::size_t row, const record::Event& event, const std::string& name);

  bool started(core::NodeId node) const { return nodes_[node - 1].started; }
  const std::vector<Spell>& spells(core::NodeId node) const { return nodes_[node - 1].spells; }
  // Everything except its timers, after rows [0, rows).
  NodeMoment moment(core::NodeId node, std::size_t rows, core::Time at) const;
  // The row of the last displayed state of each part seen since the node started, in order of first appearance.
  std::vector<std::size_t> parts(core::NodeId node, std::size_t rows) const;
  std::size_t memory() const;

 private:
  struct Surrounded {
    std::size_t row;
    core::Time at;
    world::NodeEnvironment around;
  };
  struct Part {
    std::string name;
    Blocks<std::uint32_t> shows;  // Rows.
  };
  struct Life {
    bool started = false;             // It has started at least once.
    std::vector<std::size_t> starts;  // Rows.
    std::vector<Part> parts;
    std::map<record::NameId, std::size_t> part_of;  // Maps an event type to its part.
    std::vector<Spell> spells;
    Blocks<std::uint32_t> shows, said;  // Rows.
    std::vector<Surrounded> around;
  };
  Life& of(core::NodeId node) { return nodes_[node - 1]; }
  std::vector<Life> nodes_;
};

}  // namespace timeline
