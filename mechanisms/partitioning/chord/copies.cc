// The items, and how they follow the ring (Cates, Robust and Efficient Data Management for a
// Distributed Hash Table, 2003): an owner compares its arc with its successors, and a peer hands over
// what it should not have.
#include "mechanisms/partitioning/chord/peer.h"

namespace chord {
namespace {

constexpr core::Duration kRepairEvery = std::chrono::seconds(1);
constexpr std::uint64_t kShedEvery = 3;  // Repairs. By then it has heard from each owner.
// A peer that was away for longer can bring a deleted key back.
constexpr core::Duration kKeepDeleted = std::chrono::minutes(10);
constexpr std::size_t kBatch = 256;

storage::Change to_change(const Item& item) {
  const core::Duration written = std::max(item.written - core::kStart, core::Duration{});
  return {.key = item.key,
          .value = item.value,
          .version = {.position = static_cast<std::uint64_t>(written.count())},
          .origin = storage::Origin::merged};
}

}  // namespace

void Peer::on_message(Step& step, core::NodeId from, const AccessItem& m) {
  step.send(from, access_item(step, m));
}

ItemReply Peer::access_item(Step& step, const AccessItem& m) {
  storage::look_up(step, m.item.key);
  const auto found = disk_.items.find(m.item.key);
  Item stored;
  if (found != disk_.items.end()) stored = found->second;
  else if (roster_.initial_data.contains(m.item.key)) stored.value = roster_.initial_data.value;
  if (m.access == Access::read) return {.lookup = m.lookup, .item = stored};
  Item item = m.item;
  if (m.access == Access::write)
    item.written = std::max(step.now, stored.written + core::Duration(1));
  merge(step, item);
  for (const core::NodeId replica : replicas()) step.send(replica, CopyItems{.items = {item}});
  return {.lookup = m.lookup,
          .item = item.value ? Item{} : stored};  // A delete says what it found.
}

void Peer::on_message(Step& step, core::NodeId, const CopyItems& m) {
  for (const Item& item : m.items) merge(step, item);
}

void Peer::merge(Step& step, const Item& item) {
  if (const auto own = disk_.items.find(item.key);
      own != disk_.items.end() &&
      std::tie(own->second.written, own->second.value) >= std::tie(item.written, item.value))
    return;
  step.persist(item);
  disk_.apply(item);
  step.report_stored(item.key, item.value.value_or(""));
  if (storage::is_in_use(step)) storage::commit(step, to_change(item));
}

void Peer::drop(Step& step, const std::string& key) {
  step.persist(DropItem{.key = key});
  step.report_stored(key, "");
  storage::commit(step, {.key = key, .origin = storage::Origin::dropped});
  disk_.items.erase(key);
}

void Peer::list_rows(storage::Listing& rows) const {
  for (const auto& [key, item] : disk_.items) rows.push_back(to_change(item));
}

std::span<const core::NodeId> Peer::replicas() const {
  return {table_.successors.data(),
          std::min<std::size_t>(settings_.copies - 1, table_.successors.size())};
}

void Peer::repair(Step& step) {
  step.set_timer(TimerKind::repair, kRepairEvery);
  if (table_.predecessor == core::kNobody && !table_.successors.empty()) return;
  const core::NodeId before = table_.successors.empty() ? table_.self : table_.predecessor;
  const Arc own = kept_arcs_[table_.self] = {point_of(before), point_of(table_.self)};
  const core::Time settled = step.now - kRepairEvery;
  const ArcDigest digest{.arc = own, .before = settled, .digest = digest_of(own, settled)};
  for (const core::NodeId replica : replicas()) step.send(replica, digest);
  if (++repairs_ % kShedEvery == 0) shed_items(step);
}

void Peer::on_message(Step& step, core::NodeId from, const ArcDigest& m) {
  kept_arcs_[from] = m.arc;
  if (digest_of(m.arc, m.before) == m.digest) return;
  send_arc(step, from, m.arc);
  step.send(from, FetchArc{.arc = m.arc});
}

void Peer::shed_items(Step& step) {
  std::vector<Item> expired, misplaced;
  for (const auto& [key, item] : disk_.items) {
    const auto covers = [point = point_of(key)](const auto& kept) {
      return kept.second.contains(point);
    };
    // Without its tombstone, a key would have its initial value again.
    if (!item.value && item.written < step.now - kKeepDeleted &&
        !roster_.initial_data.contains(key))
      expired.push_back(item);
    else if (misplaced.size() < kBatch && std::ranges::none_of(kept_arcs_, covers))
      misplaced.push_back(item);
  }
  kept_arcs_.clear();
  for (const Item& item : expired) drop(step, item.key);
  for (const Item& item : misplaced)
    begin_lookup(step, {.point = point_of(item.key),
                        .access = AccessItem{.access = Access::hand_over, .item = item}});
}

std::uint64_t Peer::digest_of(Arc arc, core::Time before) const {
  std::uint64_t digest = 0;
  for (const auto& [key, item] : disk_.items)
    if (item.value && item.written < before && arc.contains(point_of(key)))
      digest += core::fingerprint(point_of(key), *item.value);
  return digest;
}

void Peer::send_arc(Step& step, core::NodeId to, Arc arc) const {
  CopyItems batch;
  for (const auto& [key, item] : disk_.items) {
    if (arc.contains(point_of(key))) batch.items.push_back(item);
    if (batch.items.size() == kBatch) step.send(to, std::exchange(batch, {}));
  }
  if (!batch.items.empty()) step.send(to, batch);
}

}  // namespace chord
