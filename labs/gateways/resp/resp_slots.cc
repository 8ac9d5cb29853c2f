#include "labs/gateways/resp/resp_slots.h"

#include <algorithm>
#include <charconv>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"
#include "mechanisms/partitioning/point.h"
#include "mechanisms/serving/messages.h"

namespace gateways {
namespace {

using partitioning::Slot;

// In slot order, a point starts with the slot in hexadecimal; shards are split between slots.
std::uint32_t slot_of_split_point(std::string_view point) {
  const std::size_t letters = partitioning::first_point(Slot{0}).size();
  std::uint32_t slot = 0;
  std::from_chars(point.data(), point.data() + std::min(point.size(), letters), slot, 16);
  return std::min(slot, partitioning::kSlots);
}

}  // namespace

std::vector<core::NodeId> RespSlots::shard_nodes(const world::World& world) {
  std::vector<core::NodeId> shards;
  bool by_slot = false;
  for (const auto& node : world.nodes()) {
    const core::ShardingRole& role = world.kind(node.id).descriptor.sharding;
    if (role.holds_shards) shards.push_back(node.id);
    by_slot =
        by_slot || (!role.order_setting.empty() && world.setting(node.id, role.order_setting) ==
                                                       core::name_of(partitioning::KeyOrder::slot));
  }
  return by_slot ? shards : std::vector<core::NodeId>{};
}

core::NodeId RespSlots::owner(Slot slot) const {
  const auto* shard = table_.find(partitioning::first_point(slot));
  return shard != nullptr ? shard->owner : core::kNobody;
}

std::vector<RespSlots::SlotRange> RespSlots::slot_ranges() const {
  std::vector<SlotRange> rows;
  for (const auto& shard : table_.shards) {
    const std::uint32_t from = slot_of_split_point(shard.range.from),
                        until = shard.range.until.empty() ? partitioning::kSlots
                                                          : slot_of_split_point(shard.range.until);
    if (from >= until) continue;
    const auto last = static_cast<Slot>(until - 1);
    if (!rows.empty() && rows.back().owner == shard.owner) rows.back().last = last;
    else rows.push_back({static_cast<Slot>(from), last, shard.owner});
  }
  return rows;
}

std::uint64_t RespSlots::epoch() const {
  std::uint64_t highest = 0;
  for (const auto& shard : table_.shards)
    highest = std::max(highest, shard.epoch.version + shard.epoch.conf_version);
  return highest;
}

void RespSlots::on_name(record::NameId id, std::string_view name) {
  if (name == partitioning::Table::kTypeName) table_name_ = id;
}

void RespSlots::on_event(const record::Event& event, core::BytesView body) {
  if (event.kind != record::EventKind::send || table_name_ == 0 || event.type != table_name_)
    return;
  if (const auto table = core::decode<partitioning::Table>(body);
      table.order == partitioning::KeyOrder::slot)
    table_.merge_newer(table);
}

}  // namespace gateways
