#include "mechanisms/partitioning/shards/placement.h"

#include <algorithm>

namespace sharding {
namespace {

partitioning::Usage usage_of(const ShardReport& report) {
  return {.size = static_cast<double>(report.bytes), .load = report.load};
}

}  // namespace

std::string PlacementSettings::conflict() const {
  // A merged shard must not be split again immediately, by either threshold.
  if (split_bytes != 0 && merge_bytes >= split_bytes)
    return "merged shards (merge_bytes) would be split again (split_bytes)";
  if (split_load != 0 && merge_bytes != 0 && merge_load >= split_load)
    return "merged shards (merge_load) would be split again (split_load)";
  return "";
}

void Placement::on_report(core::Time now, const ShardReport& report) {
  update_shard(now, report.shard);
  const auto existing = reports_.find(report.shard.id);
  if (existing == reports_.end() || existing->second.shard.epoch <= report.shard.epoch)
    reports_[report.shard.id] = report;
}

void Placement::update_shard(core::Time now, const Shard& shard) {
  if (!table_.merge_newer(shard)) return;
  ++table_.version;
  shard_changed_[shard.id] = now;
  const auto pending = pending_.find(shard.id);
  if (pending == pending_.end() || shard.epoch <= pending->second.epoch) return;
  if (pending->second.to != core::kNobody)
    node_changed_[pending->second.from] = node_changed_[pending->second.to] = now;
  pending_.erase(pending);
}

// The last report on the shard in its current form; null if there is none yet.
const ShardReport* Placement::report_of(const Shard& shard) const {
  const auto it = reports_.find(shard.id);
  return it != reports_.end() && it->second.shard == shard ? &it->second : nullptr;
}

double Placement::weight(const Shard& shard) const {
  if (settings_.balance == BalanceBy::count) return 1;
  const ShardReport* report = report_of(shard);
  if (report == nullptr) return 0;
  return settings_.balance == BalanceBy::size ? static_cast<double>(report->bytes) : report->load;
}

// Each node's total, including shards being moved to it.
Placement::NodeTotals Placement::node_totals(const std::vector<core::NodeId>& nodes) const {
  NodeTotals totals;
  for (const core::NodeId node : nodes) totals[node] = 0;
  for (const Shard& shard : table_.shards) {
    const auto pending = pending_.find(shard.id);
    const bool moves = pending != pending_.end() && pending->second.to != core::kNobody;
    const auto node = totals.find(moves ? pending->second.to : shard.owner);
    if (node != totals.end()) node->second += weight(shard);
  }
  return totals;
}

std::optional<core::Time> Placement::last_changed(ShardId shard) const {
  const auto it = shard_changed_.find(shard);
  return it == shard_changed_.end() ? std::nullopt : std::optional(it->second);
}

bool Placement::has_cooled_down(core::Time now, const std::map<std::uint64_t, core::Time>& since,
                                std::uint64_t who) const {
  if (settings_.flaws.no_cooldown) return true;
  const auto changed = since.find(who);
  return changed == since.end() || now - changed->second >= settings_.cool_down;
}

bool Placement::can_take_order(core::Time now, const Shard& shard) const {
  return pending_.find(shard.id) == pending_.end() && report_of(shard) != nullptr &&
         has_cooled_down(now, shard_changed_, shard.id);
}

std::size_t Placement::pending_moves(core::NodeId node) const {
  return static_cast<std::size_t>(
      std::count_if(pending_.begin(), pending_.end(), [node](const auto& entry) {
        return entry.second.to != core::kNobody &&
               (entry.second.from == node || entry.second.to == node);
      }));
}

std::size_t Placement::moves_in_progress() const {
  return static_cast<std::size_t>(
      std::count_if(pending_.begin(), pending_.end(),
                    [](const auto& entry) { return entry.second.to != core::kNobody; }));
}

bool Placement::may_move(core::Time now, core::NodeId from, core::NodeId to) const {
  return now >= next_move_ && moves_in_progress() < settings_.max_moves &&
         pending_moves(from) < settings_.moves_per_node &&
         pending_moves(to) < settings_.moves_per_node;
}

void Placement::order_move(core::Time now, const Shard& shard, core::NodeId to,
                           std::vector<AddressedOrder>& out) {
  pending_[shard.id] = {shard.epoch, now, shard.owner, to};
  next_move_ =
      now + core::Duration(static_cast<core::Duration::rep>(60e9 / settings_.moves_per_minute));
  out.push_back(
      {.to = shard.owner, .order = MoveShard{.shard = shard.id, .epoch = shard.epoch, .to = to}});
}

std::vector<AddressedOrder> Placement::plan_orders(core::Time now,
                                                   const std::vector<core::NodeId>& nodes) {
  std::vector<AddressedOrder> out;
  expire_pending(now);
  order_splits(now, out);
  order_merges(now, out);
  set_replicas(now, nodes, out);
  while (settings_.balance != BalanceBy::nothing && order_balancing_move(now, nodes, out)) {}
  return out;
}

void Placement::expire_pending(core::Time now) {
  std::erase_if(pending_, [&](const auto& entry) {
    return now - entry.second.at >= settings_.order_timeout;
  });
  // The IDs of merged shards are never reused.
  const auto gone = [this](const auto& entry) {
    return std::none_of(table_.shards.begin(), table_.shards.end(),
                        [&](const Shard& shard) { return shard.id == entry.first; });
  };
  std::erase_if(reports_, gone);
  std::erase_if(shard_changed_, gone);
  std::erase_if(pending_, gone);
}

void Placement::order_splits(core::Time now, std::vector<AddressedOrder>& out) {
  for (const Shard& shard : table_.shards) {
    if (!can_take_order(now, shard)) continue;
    const ShardReport& report = *report_of(shard);
    std::string at;
    if (settings_.thresholds().too_large(usage_of(report))) at = report.size_cut;
    if (at.empty() && settings_.thresholds().too_busy(usage_of(report))) at = report.load_cut;
    if (at.empty()) continue;
    pending_[shard.id] = {shard.epoch, now, {}, {}};
    out.push_back({.to = shard.owner,
                   .order = SplitShard{
                       .shard = shard.id, .epoch = shard.epoch, .at = at, .fresh = fresh_++}});
  }
}

void Placement::order_merges(core::Time now, std::vector<AddressedOrder>& out) {
  if (settings_.merge_bytes == 0) return;
  for (std::size_t i = 0; i + 1 < table_.shards.size(); ++i) {
    const Shard &left = table_.shards[i], &right = table_.shards[i + 1];
    if (!can_take_order(now, left) || !can_take_order(now, right)) continue;
    if (!settings_.thresholds().should_merge(usage_of(*report_of(left)),
                                             usage_of(*report_of(right))))
      continue;
    if (left.owner != right.owner) {
      // First move both to the same node; a replica there would have to be moved away beforehand.
      const bool copy = std::ranges::contains(right.replicas, left.owner);
      if (!copy && may_move(now, right.owner, left.owner)) order_move(now, right, left.owner, out);
      continue;
    }
    pending_[left.id] = pending_[right.id] = {std::max(left.epoch, right.epoch), now, {}, {}};
    out.push_back({.to = left.owner,
                   .order = MergeShards{.left = left.id,
                                        .left_epoch = left.epoch,
                                        .right = right.id,
                                        .right_epoch = right.epoch}});
  }
}

// A single hot key cannot be split. The replica goes to the least loaded node, according to the
// owners' reports.
void Placement::set_replicas(core::Time now, const std::vector<core::NodeId>& nodes,
                             std::vector<AddressedOrder>& out) {
  if (settings_.copy_reads == 0) return;
  std::map<core::NodeId, double> loads;
  for (const core::NodeId node : nodes) loads[node] = 0;
  for (const Shard& shard : table_.shards)
    if (const ShardReport* report = report_of(shard);
        report != nullptr && loads.count(shard.owner) != 0)
      loads[shard.owner] += report->load;
  for (const Shard& shard : table_.shards) {
    if (!can_take_order(now, shard)) continue;
    const ShardReport& report = *report_of(shard);
    if (report.reads <= settings_.copy_reads || !report.load_cut.empty() ||
        shard.replicas.size() >= settings_.copies)
      continue;
    std::vector<core::NodeId> holders = shard.replicas;
    holders.push_back(shard.owner);
    const core::NodeId best = partitioning::lightest_node(loads, holders);
    if (best == core::kNobody) continue;
    std::vector<core::NodeId> replicas = shard.replicas;
    replicas.push_back(best);
    loads.at(best) += report.reads / 2;
    pending_[shard.id] = {shard.epoch, now, {}, {}};
    out.push_back({.to = shard.owner,
                   .order = SetReadReplicas{
                       .shard = shard.id, .epoch = shard.epoch, .replicas = std::move(replicas)}});
  }
}

// Orders the most helpful move. Returns false if no move helps or none is allowed.
bool Placement::order_balancing_move(core::Time now, const std::vector<core::NodeId>& nodes,
                                     std::vector<AddressedOrder>& out) {
  std::vector<partitioning::MovableCopy> candidates;
  for (const Shard& shard : table_.shards)
    if (can_take_order(now, shard))
      candidates.push_back({.piece = shard.id,
                            .node = shard.owner,
                            .weight = weight(shard),
                            .copies = shard.replicas});
  const auto is_allowed = [&](core::NodeId from, core::NodeId to) {
    const bool measured =
        has_cooled_down(now, node_changed_, from) && has_cooled_down(now, node_changed_, to);
    return may_move(now, from, to) && (measured || settings_.balance != BalanceBy::load);
  };
  const auto best =
      partitioning::best_move(node_totals(nodes), candidates, settings_.tolerance, is_allowed);
  if (best) order_move(now, *find(static_cast<ShardId>(best->piece)), best->to, out);
  return best.has_value();
}

double Placement::imbalance(const std::vector<core::NodeId>& nodes) const {
  const NodeTotals totals = node_totals(nodes);
  double total = 0, most = 0;
  for (const auto& [node, sum] : totals) {
    total += sum;
    most = std::max(most, sum);
  }
  return total > 0 ? (most * static_cast<double>(totals.size()) / total - 1) * 100 : 0;
}

}  // namespace sharding
