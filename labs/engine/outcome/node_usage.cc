#include "labs/engine/outcome/node_usage.h"

#include <algorithm>
#include <cmath>

namespace outcome {
namespace {

double in_seconds(core::Duration length) { return core::to_ms(length) / 1000; }

// Workers wait for the machine, so they are full whenever it is.
void set_fullest(NodeLoad& load, const std::array<double, core::kResourceCount>& shares,
                 bool has_workers) {
  constexpr double kWorthShowing = 0.1, kAsFull = 0.95;
  const auto machine = std::max_element(shares.begin() + 1, shares.end());
  load.cpu_share = shares[static_cast<std::size_t>(core::Resource::cpu)];
  if (!has_workers && *machine < kWorthShowing) return;
  load.utilization = std::max(shares.front(), *machine);
  if (*machine > kAsFull * shares.front())
    load.fullest = static_cast<core::Resource>(machine - shares.begin());
}

}  // namespace

Usage Usage::since(const Usage& earlier) const {
  Usage period{.length = length - earlier.length,
               .zone_bytes = zone_bytes - earlier.zone_bytes,
               .region_bytes = region_bytes - earlier.region_bytes,
               .user_bytes = user_bytes - earlier.user_bytes};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const Node &now = nodes[i], &then = earlier.nodes[i];
    period.nodes.push_back(
        {.calls = now.calls - then.calls, .retries = now.retries - then.retries});
  }
  return period;
}

NodeUsage::NodeUsage(const Members& members, Totals& totals)
    : nodes_(members.nodes.size()), first_column_(totals.add_columns(nodes_.size() * kColumns)) {}

void NodeUsage::on_send(const record::Event& event, std::size_t bytes, const Members& members,
                        Totals& totals) {
  constexpr std::size_t kHeaders = 52;  // Of IP and TCP.
  if (event.value == static_cast<double>(core::TrafficClass::ordinary))
    ++totals[column(event.peer, kCalls)];
  if (event.value == static_cast<double>(core::TrafficClass::again))
    ++totals[column(event.peer, kRetries)];
  const Members::Node &from = members.nodes[event.node], &to = members.nodes[event.peer];
  const auto size = static_cast<double>(bytes + kHeaders);
  if (from.generates_load) return;  // What comes in is free.
  if (to.generates_load) user_bytes_ += size;
  else if (from.location.region != to.location.region) region_bytes_ += size;
  else if (from.location.zone != to.location.zone) zone_bytes_ += size;
}

void NodeUsage::set_utilization(core::NodeId node, core::Resource resource, double share,
                                core::Time now, Totals& totals) {
  // A node reports more than 1 just after it has lost workers, and a damaged file reports anything.
  constexpr double kMaxShare = 1000;
  count_busy_time(node, now, totals);
  nodes_[node].shares[static_cast<std::size_t>(resource)] =
      share >= 0 ? std::min(share, kMaxShare) : 0;
  if (resource == core::Resource::workers) nodes_[node].has_workers = true;
}

void NodeUsage::on_crash(core::NodeId node, core::Time now, Totals& totals) {
  count_busy_time(node, now, totals);
  nodes_[node].shares = {};
}

void NodeUsage::on_tick(core::Time tick, Totals& totals) {
  for (std::size_t id = 1; id < nodes_.size(); ++id) count_busy_time(id, tick, totals);
}

void NodeUsage::count_busy_time(std::size_t node, core::Time until, Totals& totals) {
  const core::Time since = std::exchange(nodes_[node].counted, until);
  for (std::size_t r = 0; r < core::kResourceCount; ++r)
    totals[column(node, kBusySeconds) + r] += nodes_[node].shares[r] * in_seconds(until - since);
}

Usage NodeUsage::usage(core::Time now, const Totals& totals) const {
  Usage total{.length = now - core::kStart,
              .zone_bytes = zone_bytes_,
              .region_bytes = region_bytes_,
              .user_bytes = user_bytes_};
  for (std::size_t id = 0; id < nodes_.size(); ++id) {
    total.nodes.push_back(
        {.calls = totals[column(id, kCalls)], .retries = totals[column(id, kRetries)]});
  }
  return total;
}

std::vector<NodeLoad> NodeUsage::loads(core::Time from, core::Time until, core::Time now,
                                       const Members& members, const Totals& totals) const {
  // The busy time is complete only up to the last tick.
  const core::Time counted = std::min(until, totals.last_tick());
  const Totals::Reading before = totals.read(from, now), after = totals.read(until, now),
                        complete = totals.read(counted, now);
  std::vector<NodeLoad> result;
  for (std::size_t id = 1; id < nodes_.size(); ++id) {
    const Members::Node& member = members.nodes[id];
    NodeLoad& load = result.emplace_back(
        NodeLoad{.name = member.name,
                 .group = members.group_name(member.group),
                 .has_library = member.kind != nullptr && member.kind->library != nullptr,
                 .answered = after.count_since(before, column(id, kAnswers)),
                 .shed = after.count_since(before, column(id, kShed))});
    load.calls = after.count_since(before, column(id, kCalls)) +
                 after.count_since(before, column(id, kRetries));
    // What it has last reported says nothing about an earlier moment.
    auto shares = until < totals.last_tick() ? Node{}.shares : nodes_[id].shares;
    for (std::size_t r = 0; r < shares.size(); ++r) {
      const std::size_t busy = column(id, kBusySeconds) + r;
      if (counted > from) shares[r] = (complete[busy] - before[busy]) / in_seconds(counted - from);
      shares[r] = std::clamp(shares[r], 0.0, 1.0);
    }
    set_fullest(load, shares, nodes_[id].has_workers);
  }
  return result;
}

}  // namespace outcome
