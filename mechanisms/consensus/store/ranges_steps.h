// The handlers of Ranges (ranges.h). They are templates because a range can hold any kind of state.
#pragma once
#include <algorithm>

#include "mechanisms/consensus/store/ranges.h"
#include "mechanisms/core/local_store/orders.h"

namespace consensus {
namespace detail {

// The store's initial table: ranges of equal size, assigned to nodes round-robin.
partitioning::Table initial_table(const RangeSettings& settings,
                                  const std::vector<core::NodeId>& nodes);
std::vector<core::NodeId> nodes_of(const partitioning::Shard& shard);
// Parses an order for the leader, such as `split 7 k3`. Returns the reason if it is invalid, or
// nullopt if it is not an order.
std::optional<std::string> parse_order(std::string_view line, const core::NodeNames& names,
                                       partitioning::KeyOrder order, RangeOrder& into);
// The log of a range that was split off `parent`. It keeps the vote or promise of `invited`, an
// empty copy that came first.
AnyServer::Durable make_split_log(const NewRange& made, const AnyServer& parent,
                                  const AnyServer* invited);
Invite make_invite(RangeId range, const AnyServer& server);
// The empty log with which this node joins a range.
AnyServer::Durable make_invited_log(const Invite& invite, core::NodeId node,
                                    const RangeRecords& records);

}  // namespace detail

template <class Replica>
Ranges<Replica>::Ranges(const core::Roster& roster, const RangeSettings& settings,
                        const typename Replica::Settings& of_replica, Durable durable)
    : id_(roster.self),
      peers_(roster.peers),
      names_(roster.names),
      initial_data_(roster.initial_data),
      settings_(settings),
      of_replica_(of_replica),
      first_(spread_over_zones(detail::initial_table(settings, roster.peers), roster.peers,
                               roster.locations)),
      records_(durable),
      directory_(first_, roster.peers) {
  const auto put = [&](RangeId range) {
    copies_.add_recovered(range, make_replica(range, durable.copies.take(range)));
  };
  for (const auto& shard : first_.shards) {
    const auto nodes = detail::nodes_of(shard);
    if (std::ranges::contains(nodes, roster.self) && records_.ranges.count(shard.id) == 0)
      put(shard.id);
  }
  for (const auto& [range, record] : records_.ranges)
    if (record.kept) put(range);
}

template <class Replica>
const partitioning::Shard* Ranges<Replica>::initial_shard(RangeId range) const {
  const auto it = std::find_if(first_.shards.begin(), first_.shards.end(),
                               [&](const auto& shard) { return shard.id == range; });
  return it == first_.shards.end() ? nullptr : &*it;
}

template <class Replica>
Replica Ranges<Replica>::make_replica(RangeId range, typename Replica::Durable durable) const {
  const partitioning::Shard* const shard = initial_shard(range);
  const Shape shape =
      shard == nullptr ? Shape::unknown() : Shape{first_.order, shard->range, 1, false, {}};
  std::optional<raft::Configuration> founders;
  if (shard == nullptr || records_.ranges.count(range) > 0) founders.emplace();
  else if (settings_.copies != 0)
    founders.emplace(raft::Configuration{.voters = detail::nodes_of(*shard), .next = {}});
  const core::Roster roster{
      .self = id_, .peers = peers_, .upstream = {}, .names = names_, .initial_data = initial_data_};
  return Replica(roster, of_replica_, std::move(durable), shape, founders);
}

template <class Replica>
void Ranges<Replica>::start(Step& step) {
  directory_.start(step.now);
  copies_.start(step);
  step.gauge(metrics::kRangesLed, 0);
  step.gauge(metrics::kRangeCopies, static_cast<double>(copies_.numbers().size()));
  for (const RangeId range : copies_.numbers()) process_range_changes(step, range);
  arm_timers(step);
}

template <class Replica>
void Ranges<Replica>::arm_timers(Step& step) {
  if (settings_.rebalance_leaders > core::Duration{})
    step.set_timer(RangeTimer::return_leads, settings_.rebalance_leaders);
  else step.cancel_timer(RangeTimer::return_leads);
  if (settings_.rebalance > core::Duration{})
    step.set_timer(RangeTimer::rebalance, settings_.rebalance);
  else step.cancel_timer(RangeTimer::rebalance);
}

template <class Replica>
void Ranges<Replica>::on_settings(Step& step, const RangeSettings& settings,
                                  const typename Replica::Settings& of_replica) {
  const auto ranges = settings_.ranges, copies = settings_.copies;
  settings_ = settings;
  of_replica_ = of_replica;
  settings_.ranges = ranges;
  settings_.copies = copies;
  for (const RangeId range : copies_.numbers())
    copies_.with_part(step, range,
                      [&](Replica& replica) { replica.on_settings(step, of_replica_); });
  arm_timers(step);
}

// --- Adding and dropping copies.

template <class Replica>
void Ranges<Replica>::add_replica(Step& step, RangeId range, AnyServer::Durable log) {
  step.persist(SaveRangeKept{range});
  records_.apply(SaveRangeKept{range});
  typename Replica::Durable durable = Replica::durable_from_log(std::move(log));
  step.as(core::part_name(Copies::kWord, range), [&] { core::write_snapshot(durable, step); });
  copies_.add(step, range, make_replica(range, std::move(durable)));
  summarize(range, *copies_.find(range));
  step.gauge(metrics::kRangeCopies, static_cast<double>(copies_.numbers().size()));
}

template <class Replica>
void Ranges<Replica>::on_message(Step& step, core::NodeId from, const Invite& m) {
  const auto is_peer = [&](core::NodeId node) { return std::ranges::contains(peers_, node); };
  if (!is_peer(from) || !std::all_of(m.paxos.begin(), m.paxos.end(), is_peer)) return;
  if (copies_.find(m.range) != nullptr || directory_.was_merged(m.range)) return;
  add_replica(step, m.range, detail::make_invited_log(m, id_, records_));
}

// A split has created a range, whose log starts with the same entries everywhere. The old range's
// leader starts an election immediately, to avoid waiting for a timeout. The other nodes may not
// know about the split yet, so they are invited.
template <class Replica>
void Ranges<Replica>::add_split_range(Step& step, RangeId from, const NewRange& made) {
  if (!std::ranges::contains(made.nodes, id_)) return;
  if (records_.was_dropped(made.id)) return;  // The range has since moved away.
  const Replica* const invited = copies_.find(made.id);
  if (invited != nullptr && invited->server().last() > 0) return;
  add_replica(step, made.id,
              detail::make_split_log(made, copies_.find(from)->server(),
                                     invited ? &invited->server() : nullptr));
  if (!copies_.find(from)->server().is_leader()) return;
  for (const core::NodeId node : made.nodes)
    if (node != id_) step.send(node, detail::make_invite(made.id, copies_.find(made.id)->server()));
  run_admin_command(step, made.id, "campaign");
}

template <class Replica>
void Ranges<Replica>::drop_replica(Step& step, RangeId range) {
  const SaveRangeDropped write{.range = range, .term = copies_.find(range)->server().term()};
  step.persist(write);
  records_.apply(write);
  copies_.remove(step, range);
  storage::reload(step);
  // A leader drops its range only after a merge.
  if (led_.erase(range) > 0) step.count(metrics::kMerges);
  touched_.insert(range);
  loads_.erase(range);
  seen_.erase(range);
  summary_.erase(range);
  step.gauge(metrics::kRangesLed, static_cast<double>(led_.size()));
  step.gauge(metrics::kRangeCopies, static_cast<double>(copies_.numbers().size()));
}

// Drops ranges that were merged or have moved to other nodes. If a leader still contacts this copy,
// the copy is still needed.
template <class Replica>
void Ranges<Replica>::drop_stale_copies(Step& step) {
  for (const RangeId range : copies_.numbers()) {
    const Replica& copy = *copies_.find(range);
    const bool knows = copy.shape().version > 0;
    if (knows ? directory_.was_merged(range, copy.shape().span.from, copy.shape().version)
              : directory_.was_merged(range)) {
      drop_replica(step, range);
      continue;
    }
    const auto it = directory_.ranges().find(range);
    const AnyServer& server = copy.server();
    if (it == directory_.ranges().end() || server.is_leader()) continue;
    const auto& nodes = it->second.report.nodes;
    const bool silent =
        step.now > server.last_leader_contact() +
                       std::max(2 * settings_.rebalance, core::Duration(std::chrono::seconds(1)));
    if (silent && it->second.report.config >= server.membership_index() &&
        !std::ranges::contains(nodes, id_))
      drop_replica(step, range);
  }
}

// --- Reacting to a copy's step.

template <class Replica>
void Ranges<Replica>::process_range_changes(Step& step, RangeId range) {
  touched_.insert(range);
  Replica& copy = *copies_.find(range);
  for (const NewRange& made : copy.take_new_ranges()) {
    if (copy.server().is_leader()) step.count(metrics::kSplits);
    add_split_range(step, range, made);
  }
  LastSeen& seen = seen_[range];
  if (const bool leads = copy.server().is_leader(); std::exchange(seen.leads, leads) != leads) {
    if (leads) led_.insert(range);
    else led_.erase(range);
    loads_.erase(range);
    step.gauge(metrics::kRangesLed, static_cast<double>(led_.size()));
  }
  if (std::exchange(seen.version, copy.shape().version + copy.shape().frozen) !=
      copy.shape().version + copy.shape().frozen)
    on_shape_changed(step, range);
  // Nodes without a copy cannot know the range's new leader, but clients may ask them for it.
  const AnyServer& server = copy.server();
  if (server.is_established_leader() &&
      std::exchange(seen.announced, server.term()) != server.term())
    broadcast_report(step, {range});
  summarize(range, copy);
}

template <class Replica>
void Ranges<Replica>::on_shape_changed(Step& step, RangeId range) {
  ++changes_;
  const Replica& copy = *copies_.find(range);
  if (copy.shape().version > 1)
    if (const auto shard = leader_of(range)) directory_.update_route(*shard);
  if (!copy.server().is_leader()) return;
  loads_.erase(range);
  if (copy.shape().frozen) request_merge(step, range);
  else if (copy.shape().version > 1) broadcast_report(step, range_ids());
}

template <class Replica>
std::optional<partitioning::Shard> Ranges<Replica>::leader_of(RangeId range) const {
  const Replica* const copy = copies_.find(range);
  if (copy == nullptr) return std::nullopt;
  return consensus::leader_of(range, copy->shape(), copy->server());
}

template <class Replica>
void Ranges<Replica>::summarize(RangeId range, const Replica& copy) {
  using enum core::CopyRole;
  const AnyServer& server = copy.server();
  CopySummary::Entry entry{.range = range,
                           .role = server.is_leader() ? leader : follower,
                           .leader = server.leader(),
                           .epoch = {copy.shape().version, server.term() + 1},
                           .keys = copy.key_count()};
  if (entry.leader == core::kNobody) entry.role = leaderless;
  if (copy.shape().version == 0) entry.role = arriving;
  if (const auto load = entry.role == leader ? loads_.find(range) : loads_.end();
      load != loads_.end())
    entry.load = static_cast<std::uint32_t>(load->second.rate());
  summary_.update(entry);
}

template <class Replica>
void Ranges<Replica>::count_load(Step& step, const std::string& key, bool reads) {
  if (settings_.rebalance == core::Duration{}) return;
  const std::string point = partitioning::point_of(first_.order, key);
  const RangeId range = directory_.table().find(point)->id;
  if (led_.count(range) == 0) return;
  const auto sample = loads_.try_emplace(range, 2 * settings_.rebalance).first;
  sample->second.record_request(step.now, point, *step.rng, reads);
  summarize(range, *copies_.find(range));
}

}  // namespace consensus
