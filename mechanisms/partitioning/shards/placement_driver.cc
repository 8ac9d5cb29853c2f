#include "mechanisms/partitioning/shards/placement_driver.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/partitioning/invariants.h"

namespace sharding {
namespace {

// Parses a comma-separated list.
std::vector<std::string> split_commas(std::string_view text) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    const auto comma = std::min(text.find(','), text.size());
    parts.emplace_back(text.substr(0, comma));
    text.remove_prefix(std::min(comma + 1, text.size()));
  }
  return parts;
}

// The cluster's initial table, or the one already on disk.
Table initial_table(const Table& saved, const DriverSettings& settings,
                    const core::Roster& roster) {
  const std::vector<core::NodeId> servers = roster.servers();
  if (!saved.shards.empty() || servers.empty()) return saved;
  const Table table = settings.order == KeyOrder::key
                          ? partitioning::range_table(split_commas(settings.split_points), servers,
                                                      settings.replicas)
                          : even_table(settings.order, settings.shards, servers, settings.replicas);
  return spread_over_zones(table, servers, roster.locations);
}

}  // namespace

std::string DriverSettings::conflict() const {
  if (order == KeyOrder::key) {
    const auto parts = split_commas(split_points);
    for (std::size_t i = 0; i < parts.size(); ++i)
      if (parts[i].empty() || (i > 0 && parts[i] <= parts[i - 1]))
        return "split_points must be non-empty and in ascending order";
  } else if (!split_points.empty()) {
    return "only a store ordered by key can be cut at keys (order)";
  }
  return "";
}

PlacementDriver::PlacementDriver(const core::Roster& roster, const Settings& settings,
                                 Durable durable)
    : id_(roster.self),
      names_(roster.names),
      settings_(settings),
      servers_(roster.servers()),
      founding_(durable.table.shards.empty()),
      placement_(initial_table(durable.table, settings, roster), durable.ids.next, settings.rules) {
}

void PlacementDriver::start(Step& step) {
  if (founding_ && !table().shards.empty()) {
    step.persist(ShardState{.known = table(), .held = {}, .receiving = {}, .given = {}});
    ShardId last = 0;
    for (const Shard& shard : table().shards) last = std::max(last, shard.id);
    step.persist(clients::ReserveNumbers{last + 1});
    placement_ = Placement(table(), last + 1, settings_.rules);
  }
  publish_table(step);
  step.set_timer(TimerKind::place, settings_.interval);
}

void PlacementDriver::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  placement_.set(settings_.rules);
  ordered_.rested.reset();  // It was issued under the old cool-down.
  step.set_timer(TimerKind::place, settings_.interval);
}

void PlacementDriver::on_timer(Step& step, core::Timer<TimerKind>) {
  step.set_timer(TimerKind::place, settings_.interval);
  const auto nodes = live_nodes(step.now);
  if (settings_.active) {
    const auto orders = placement_.plan_orders(step.now, nodes);
    send_orders(step, orders);
    ordered_.rested.reset();
    ordered_.count += orders.size();
    for (const auto& item : orders)
      std::visit(
          [&](const auto& order) {
            ShardId shard{};
            if constexpr (requires { order.shard; }) shard = order.shard;
            else shard = order.left;
            const auto changed = placement_.last_changed(shard);
            if (changed && (!ordered_.rested || step.now - *changed < *ordered_.rested)) {
              ordered_.rested = step.now - *changed;
              ordered_.shard = shard;
            }
          },
          item.order);
  }
  publish_table(step);
  update_insides(step, nodes);
}

void PlacementDriver::update_insides(Step& step, const std::vector<core::NodeId>& nodes) const {
  step.gauge(kMovesInProgress, static_cast<double>(placement_.moves_in_progress()));
  step.gauge(kImbalance, placement_.imbalance(nodes));
  step.gauge(kShards, static_cast<double>(table().shards.size()));
  step.gauge(kServersUp, static_cast<double>(nodes.size()));
  step.gauge(kTableVersion, static_cast<double>(table().version));
}

void PlacementDriver::publish_table(Step& step) const {
  for (const auto server : servers_) step.send(server, table());
}

std::vector<core::NodeId> PlacementDriver::live_nodes(core::Time now) const {
  std::vector<core::NodeId> nodes;
  for (const auto& [node, at] : last_contact_)
    if (now - at <= settings_.interval * kMissed) nodes.push_back(node);
  return nodes;
}

void PlacementDriver::update_shard(Step& step, const Shard& shard) {
  const auto before = table().version;
  placement_.update_shard(step.now, shard);
  if (table().version != before) step.persist(SaveRoute{shard});
}

void PlacementDriver::on_message(Step& step, core::NodeId from, const ShardReport& m) {
  validate_node_ids(m.shard);
  last_contact_[from] = step.now;
  update_shard(step, m.shard);
  placement_.on_report(step.now, m);
  up_ = live_nodes(step.now).size();
}

void PlacementDriver::on_message(Step& step, core::NodeId from, const Table& m) {
  for (const Shard& shard : m.shards) validate_node_ids(shard);
  last_contact_[from] = step.now;
  for (const Shard& shard : m.shards) update_shard(step, shard);
}

void PlacementDriver::send_orders(Step& step, const std::vector<AddressedOrder>& orders) {
  if (orders.empty()) return;
  step.persist(clients::ReserveNumbers{placement_.next_shard_id()});
  for (const AddressedOrder& item : orders)
    std::visit(
        [&](const auto& order) {
          if constexpr (std::is_same_v<std::remove_cvref_t<decltype(order)>, MoveShard>) {
            step.count(kMovesOrdered);
            step.log("orders " + names_.of(item.to) + " to move shard " +
                     std::to_string(order.shard) + " to " + names_.of(order.to));
          }
          step.send(item.to, order);
        },
        item.order);
}

// --- Manual orders.

core::NodeId PlacementDriver::find_server(std::string_view name) const {
  const core::NodeId node = names_.find(name);
  return !std::ranges::contains(servers_, node) ? core::kNobody : node;
}

std::string PlacementDriver::set_replicas(core::Time now, ShardId shard, std::string_view list,
                                          std::vector<AddressedOrder>& orders) {
  std::vector<core::NodeId> nodes;
  if (list != "none")
    for (const auto& name : split_commas(list)) {
      nodes.push_back(find_server(name));
      if (nodes.back() == core::kNobody) return "there is no shard server `" + name + "`";
    }
  return placement_.set_replicas(now, shard, std::move(nodes), orders);
}

std::string PlacementDriver::on_admin_command(Step& step, std::string_view line) {
  const auto tokens = core::split_words(line);
  std::vector<AddressedOrder> orders;
  std::string why;
  ShardId shard_id = 0, other = 0;
  const bool numbered = tokens.size() > 1 && core::parse(tokens[1], shard_id);
  if (numbered && tokens[0] == "split" &&
      (tokens.size() == 2 || (tokens.size() == 4 && tokens[2] == "at"))) {
    std::string at;
    if (tokens.size() == 4)
      at = align_split_point(table().order, point_of(table().order, tokens[3]));
    why = placement_.split(step.now, shard_id, at, orders);
  } else if (numbered && tokens[0] == "merge" && tokens.size() == 3 &&
             core::parse(tokens[2], other)) {
    why = placement_.merge(step.now, shard_id, other, orders);
  } else if (numbered && tokens[0] == "move" && tokens.size() == 3) {
    const core::NodeId to = find_server(tokens[2]);
    why = to == core::kNobody ? "there is no shard server `" + tokens[2] + "`"
                              : placement_.move(step.now, shard_id, to, orders);
  } else if (numbered && tokens[0] == "copy" && tokens.size() == 3) {
    why = set_replicas(step.now, shard_id, tokens[2], orders);
  } else {
    return clients::format_expected_commands(kAdminCommands);
  }
  send_orders(step, orders);
  return why;
}

// --- Invariants.

std::string DriverInvariants::after(std::span<const PlacementDriver* const> nodes,
                                    std::size_t stepped) {
  const PlacementDriver* node = nodes[stepped];
  if (node == nullptr) return "";
  if (const auto why = check_full_coverage(node->table());
      !why.empty() && !node->table().shards.empty())
    return why;
  Table& last = last_tables_[stepped];
  if (last.shards != node->table().shards) {
    if (const auto why = check_table_monotonic(last, node->table()); !why.empty()) return why;
    last = node->table();
  }
  const auto& ordered = node->last_order();
  if (ordered.rested && *ordered.rested < node->settings().rules.cool_down)
    return "shard " + std::to_string(ordered.shard) + " got an order " +
           core::text(*ordered.rested) + " after it had changed, before its cool-down ended";
  return "";
}

}  // namespace sharding
