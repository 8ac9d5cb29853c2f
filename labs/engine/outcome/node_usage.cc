#include "labs/engine/outcome/node_usage.h"

#include <algorithm>
#include <array>
#include <cmath>

namespace outcome {
namespace {

double in_seconds(core::Duration length) { return core::to_ms(length) / 1000; }

// Both of its ends give it the same name.
std::string name_link(GroupId one, GroupId other, const Members& members) {
  const std::string first = '`' + members.group_name(std::min(one, other)) + '`';
  if (one == other) return "link between the nodes of " + first;
  return "link between " + first + " and `" + members.group_name(std::max(one, other)) + '`';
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

void NodeUsage::set_utilization(const record::Event& sample, core::Resource resource,
                                core::Time now, const Members& members, Totals& totals) {
  // A node reports more than 1 just after it has lost workers, and a damaged file reports anything.
  constexpr double kMaxShare = 1000;
  constexpr std::size_t kMaxMeters = 64;
  count_busy_time(sample.node, now, totals);
  std::vector<Meter>& meters = nodes_[sample.node].meters;
  std::optional<GroupId> link_to;
  if (resource == core::Resource::network && members.has(sample.peer))
    link_to = members.nodes[sample.peer].group;
  for (Meter& meter : meters)
    if (meter.metric == sample.type) meter.share = 0;
  auto meter = std::ranges::find_if(meters, [&](const Meter& known) {
    return known.metric == sample.type && known.link_to == link_to;
  });
  if (meter == meters.end()) {
    if (meters.size() == kMaxMeters) return;
    meter = meters.insert(meter, {sample.type, resource, link_to, totals.add_columns(1)});
  }
  meter->share = sample.value >= 0 ? std::min(sample.value / 100, kMaxShare) : 0;
}

void NodeUsage::on_crash(core::NodeId node, core::Time now, Totals& totals) {
  count_busy_time(node, now, totals);
  for (Meter& meter : nodes_[node].meters) meter.share = 0;
}

void NodeUsage::on_tick(core::Time tick, Totals& totals) {
  for (std::size_t id = 1; id < nodes_.size(); ++id) count_busy_time(id, tick, totals);
}

void NodeUsage::count_busy_time(std::size_t node, core::Time until, Totals& totals) {
  const core::Time since = std::exchange(nodes_[node].counted, until);
  for (const Meter& meter : nodes_[node].meters)
    totals[meter.column] += meter.share * in_seconds(until - since);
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
    const auto gain_of = [&](Column which) {
      return after[column(id, which)] - before[column(id, which)];
    };
    load.answer_ms = gain_of(kAnswerMs);
    if (gain_of(kDiskWaits) >= 1 && until > from) {
      load.disk_wait_share = std::min(1.0, gain_of(kDiskMs) / core::to_ms(until - from));
      load.disk_wait_ms = gain_of(kDiskMs) / gain_of(kDiskWaits);
    }
    std::vector<Meter> meters = nodes_[id].meters;
    for (Meter& meter : meters) {
      // What it has last reported says nothing about an earlier moment.
      if (until < totals.last_tick()) meter.share = 0;
      if (counted > from)
        meter.share = (complete[meter.column] - before[meter.column]) / in_seconds(counted - from);
    }
    set_fullest(load, member.group, meters, members);
  }
  return result;
}

// Workers wait for the machine, so they are full whenever it is. The messages of an inbox wait for both.
void NodeUsage::set_fullest(NodeLoad& load, GroupId group, const std::vector<Meter>& meters,
                            const Members& members) {
  using enum core::Resource;
  constexpr double kWorthShowing = 0.1, kAsFull = 0.95;
  // The meters of the network take turns, so their shares add up.
  const auto share = [&](core::Resource resource) {
    double total = 0;
    for (const Meter& meter : meters)
      if (meter.resource == resource)
        total = resource == network ? total + meter.share : std::max(total, meter.share);
    return std::clamp(total, 0.0, 1.0);
  };
  const core::Resource machine = std::ranges::max(std::array{cpu, disk, network}, {}, share);
  const double most = std::max({share(machine), share(workers), share(inbox)});
  load.cpu_share = share(cpu);
  load.fullest_share = most;
  if (std::ranges::contains(meters, workers, &Meter::resource) || most >= kWorthShowing)
    load.utilization = most;
  if (share(machine) > kAsFull * most) load.fullest = machine;
  else if (share(workers) < kAsFull * most) load.fullest = inbox;
  if (load.fullest != network) return;
  const Meter fullest = std::ranges::max(
      meters, {}, [](const Meter& meter) { return meter.resource == network ? meter.share : -1; });
  if (fullest.link_to) load.link = name_link(group, *fullest.link_to, members);
}

}  // namespace outcome
