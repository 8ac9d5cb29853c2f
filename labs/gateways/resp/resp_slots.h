// The owners of Redis Cluster's 16,384 slots, in a world whose store is sharded by slot (kinds
// `shard` and `placement`). It sends no requests: it listens to the run's events and copies the
// routing tables (partitioning/table.h) that nodes exchange.
#pragma once
#include <vector>

#include "labs/engine/world/world.h"
#include "mechanisms/partitioning/table.h"

namespace gateways {

class RespSlots final : public record::Listener {
 public:
  // The shard nodes; empty if the world is not sharded by slot.
  static std::vector<core::NodeId> shard_nodes(const world::World& world);

  explicit RespSlots(world::World& world) : world_(world) { world_.add_listener(this); }
  ~RespSlots() override { world_.remove_listener(this); }

  // kNobody: not known yet.
  core::NodeId owner(partitioning::Slot slot) const;
  struct SlotRange {
    partitioning::Slot first{}, last{};
    core::NodeId owner{};
  };
  std::vector<SlotRange> slot_ranges() const;  // Adjacent slots with the same owner form one row.
  std::uint64_t epoch() const;                 // The highest of any shard.

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;

 private:
  world::World& world_;
  record::NameId table_name_ = 0;  // The message's name id; 0: none has been sent yet.
  partitioning::Table table_;
};

}  // namespace gateways
