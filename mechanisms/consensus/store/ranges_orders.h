// The handlers of Ranges (ranges.h) through which the nodes jointly manage the store. Include it
// where the class is instantiated.
#pragma once
#include <algorithm>

#include "mechanisms/consensus/store/ranges_steps.h"

namespace consensus {

template <class Replica>
std::optional<RangeReport> Ranges<Replica>::make_range_report(Step& step, RangeId range) {
  const Replica& copy = *copies_.find(range);
  const AnyServer& server = copy.server();
  // Report only committed state, and only as a leader that has committed in its term: otherwise it
  // may be out of date.
  if (!server.is_established_leader()) return std::nullopt;
  RangeReport report{range,         copy.shape().span,         copy.shape().version,
                     server.term(), server.membership_index(), server.members()};
  if (const raft::Server* const raft = server.as_raft();
      raft && (raft->log().config().is_joint() || report.config > raft->commit_index()))
    return std::nullopt;
  if (const auto load = loads_.find(range); load != loads_.end()) {
    load->second.roll_window(step.now);
    summarize(range, copy);
    report.load = static_cast<std::uint64_t>(load->second.rate());
  }
  report.keys = copy.key_count();
  return report;
}

template <class Replica>
void Ranges<Replica>::broadcast_report(Step& step, const std::vector<RangeId>& ranges) {
  if (settings_.rebalance == core::Duration{}) return;
  NodeReport node_report{.led = {}, .copies = range_ids()};
  for (const RangeId range : ranges)
    if (auto item = make_range_report(step, range)) node_report.led.push_back(std::move(*item));
  directory_.on_report(step.now, id_, node_report);
  for (const core::NodeId peer : peers_)
    if (peer != id_) step.send(peer, node_report);
}

template <class Replica>
void Ranges<Replica>::on_message(Step& step, core::NodeId from, const NodeReport& m) {
  if (directory_.on_report(step.now, from, m)) drop_stale_copies(step);
}

template <class Replica>
void Ranges<Replica>::on_timer(Step& step, core::Timer<RangeTimer> timer) {
  switch (timer.kind) {
    case RangeTimer::return_leads:
      step.set_timer(RangeTimer::return_leads, settings_.rebalance_leaders);
      return rebalance_leaders(step);
    case RangeTimer::rebalance:
      step.set_timer(RangeTimer::rebalance, settings_.rebalance);
      return rebalance(step);
  }
}

template <class Replica>
void Ranges<Replica>::rebalance(Step& step) {
  broadcast_report(step, range_ids());
  drop_stale_copies(step);
  for (const RangeId range : copies_.numbers()) {
    const Replica& copy = *copies_.find(range);
    const AnyServer& server = copy.server();
    if (server.is_leader() && copy.shape().frozen) request_merge(step, range);
    // After a change, Multi-Paxos may be unable to elect a leader until its new members have a
    // copy.
    if (!server.is_leader() && (server.runs_raft() || server.leader() != core::kNobody)) continue;
    for (const core::NodeId node :
         server.runs_raft() ? server.as_raft()->log().config().all_voters() : server.members())
      if (node != id_ && directory_.has_reported_since(node, step.now - 2 * settings_.rebalance) &&
          !directory_.has_copy(node, range))
        step.send(node, detail::make_invite(range, server));
  }
  const auto orders = plan_range_orders(directory_, settings_, step.now, id_, step.locations);
  zone_choices_.clear();
  for (const RangeOrder& order : orders)
    if (order.does == RangeOrder::Op::move)
      zone_choices_.push_back(zone_choice(order, directory_, settings_, step.now, step.locations));
  for (const RangeOrder& order : orders) execute_order(step, order);
}

// All nodes visit the ranges in the same order with nearly the same data, so they agree on which
// leaderships to transfer.
template <class Replica>
void Ranges<Replica>::rebalance_leaders(Step& step) {
  std::map<core::NodeId, std::size_t> leads;
  for (const core::NodeId peer : peers_) leads[peer] = 0;
  std::map<RangeId, core::NodeId> leaders;
  for (const auto& shard : directory_.table().shards) {
    const auto leader = leader_of(shard.id);
    leaders[shard.id] = leader && leader->epoch >= shard.epoch ? leader->owner : shard.owner;
  }
  for (const auto& [range, leader] : leaders) ++leads[leader];
  std::set<core::NodeId> ready{id_};  // Nodes that are caught up enough to lead.
  for (const core::NodeId peer : peers_)
    for (const RangeId range : led_)
      if (copies_.find(range)->server().can_transfer_to(step, peer)) ready.insert(peer);
  for (const auto& [range, leader] : leaders) {
    const Replica* const copy = copies_.find(range);
    if (copy == nullptr) continue;
    core::NodeId to = leader;
    for (const core::NodeId node : copy->server().members())
      if (ready.count(node) > 0 && leads[node] + 1 < leads[leader] && leads[node] < leads[to])
        to = node;
    if (to == leader || (leader == id_ && !copy->server().can_transfer_to(step, to))) continue;
    --leads[leader];
    ++leads[to];
    if (leader == id_) run_admin_command(step, range, "transfer " + names_.of(to));
  }
}

// --- Orders.

template <class Replica>
std::string Ranges<Replica>::run_admin_command(Step& step, RangeId range,
                                               const std::string& command_line) {
  std::string refused;
  with_replica(step, range,
               [&](Replica& replica) { refused = replica.on_admin_command(step, command_line); });
  return refused;
}

template <class Replica>
void Ranges<Replica>::propose_reshape(Step& step, RangeId range, const core::Packed& command) {
  with_replica(step, range, [&](Replica& replica) { replica.propose_range_change(step, command); });
}

// Ids are unique across nodes: each node uses its own residue modulo the number of nodes.
template <class Replica>
RangeId Ranges<Replica>::next_range_id(Step& step) {
  const RangeId nodes = peers_.size();
  const auto place = std::find(peers_.begin(), peers_.end(), id_) - peers_.begin();
  const RangeId least = std::max(directory_.next_unused_id(), records_.numbered + 1);
  const ReserveRangeId write{(least + nodes - 1) / nodes * nodes + static_cast<RangeId>(place)};
  step.persist(write);
  records_.apply(write);
  return write.range;
}

template <class Replica>
void Ranges<Replica>::execute_order(Step& step, const RangeOrder& order) {
  const Replica* const copy = copies_.find(order.range);
  if (copy == nullptr || !copy->server().is_leader() || copy->shape().frozen) return;
  switch (order.does) {
    case RangeOrder::Op::split:
    case RangeOrder::Op::split_load: {
      std::string at = order.at;
      if (at.empty() && order.does == RangeOrder::Op::split) at = copy->median_point();
      else if (const auto load = loads_.find(order.range); at.empty() && load != loads_.end())
        at = load->second.split_point(first_.order);
      if (!copy->shape().can_split(at)) return;
      return propose_reshape(step, order.range,
                             Split{.right = next_range_id(step),
                                   .at = at,
                                   .keeps_keys = settings_.flaws.split_keeps_keys,
                                   .forgets_sessions = settings_.flaws.split_forgets_sessions});
    }
    case RangeOrder::Op::merge:
      if (copy->shape().span.from.empty()) return;
      if (settings_.flaws.merge_without_freeze) return request_merge(step, order.range);
      return propose_reshape(step, order.range, Freeze{});
    case RangeOrder::Op::move:
      return move_copy(step, order);
  }
}

template <class Replica>
void Ranges<Replica>::move_copy(Step& step, const RangeOrder& order) {
  const AnyServer& server = copies_.find(order.range)->server();
  std::vector<core::NodeId> nodes = server.members();
  const auto from = std::find(nodes.begin(), nodes.end(), order.from);
  const bool is_peer = std::ranges::contains(peers_, order.to);
  if (from == nodes.end() || !is_peer || std::ranges::contains(nodes, order.to)) return;
  *from = order.to;
  std::string command_line = "change";
  for (const core::NodeId node : nodes) command_line += " " + names_.of(node);
  step.send(order.to, detail::make_invite(order.range, server));
  if (run_admin_command(step, order.range, command_line).empty()) step.count(metrics::kMoves);
}

// Resends until the neighbor confirms that it has absorbed the range.
template <class Replica>
void Ranges<Replica>::request_merge(Step& step, RangeId range) {
  const Replica& copy = *copies_.find(range);
  const partitioning::Shard* const left = directory_.range_ending_at(copy.shape().span.from);
  if (left == nullptr) return;
  const auto leader = leader_of(left->id);
  const core::NodeId to = leader ? leader->owner : left->owner;
  const MergeRange m{.range = range, .from = copy.shape().span.from, .state = copy.state()};
  if (to == id_) on_message(step, to, m);
  else step.send(to, m);
}

template <class Replica>
void Ranges<Replica>::on_message(Step& step, core::NodeId, const MergeRange& m) {
  for (const RangeId range : std::set<RangeId>(led_)) {
    const Shape shape = copies_.find(range)->shape();
    if (range == m.range || shape.frozen || shape.absorbed.count(m.range) > 0 || m.from.empty() ||
        shape.span.until != m.from)
      continue;
    return propose_reshape(step, range, Absorb{.right = m.range, .state = m.state});
  }
}

template <class Replica>
void Ranges<Replica>::on_message(Step& step, core::NodeId, const RangeOrder& m) {
  execute_order(step, m);
}

template <class Replica>
std::string Ranges<Replica>::on_admin_command(Step& step, std::string_view command_line) {
  RangeOrder order;
  if (const auto refused = detail::parse_order(command_line, names_, first_.order, order)) {
    if (!refused->empty()) return *refused;
    if (settings_.rebalance == core::Duration{})
      return "the nodes do not exchange range reports: set `rebalance`";
    const auto& shards = directory_.table().shards;
    const auto shard = std::find_if(shards.begin(), shards.end(),
                                    [&](const auto& item) { return item.id == order.range; });
    if (shard == shards.end()) return "there is no range " + std::to_string(order.range);
    const auto leader = leader_of(order.range);
    const core::NodeId to = leader ? leader->owner : shard->owner;
    if (to == id_) execute_order(step, order);
    else step.send(to, order);
    return "";
  }
  std::string why;
  bool done = false;
  for (const RangeId range : copies_.numbers()) {
    why = run_admin_command(step, range, std::string(command_line));
    done = done || why.empty();
  }
  return done ? "" : why;
}

}  // namespace consensus
