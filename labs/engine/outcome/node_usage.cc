#include "labs/engine/outcome/node_usage.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/world/any_node.h"
#include "mechanisms/core/picture.h"

namespace outcome {
namespace {

double in_seconds(core::Duration length) { return core::to_ms(length) / 1000; }

bool reports_utilization(const world::Kind& kind) {
  return std::ranges::count(kind.metrics, core::Metric::Meaning::utilization,
                            &core::Metric::meaning) > 0;
}

}  // namespace

Usage Usage::since(const Usage& earlier) const {
  Usage period{.length = length - earlier.length,
               .zone_bytes = zone_bytes - earlier.zone_bytes,
               .region_bytes = region_bytes - earlier.region_bytes,
               .user_bytes = user_bytes - earlier.user_bytes};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const Node &now = nodes[i], &then = earlier.nodes[i];
    period.nodes.push_back({.busy_seconds = now.busy_seconds - then.busy_seconds,
                            .calls = now.calls - then.calls,
                            .retries = now.retries - then.retries,
                            .answers = now.answers - then.answers,
                            .answer_ms = now.answer_ms - then.answer_ms});
  }
  return period;
}

double Usage::utilization(core::NodeId node) const {
  return std::min(1.0, nodes[node].busy_seconds / in_seconds(length));
}

NodeUsage::NodeUsage(const Members& members, const std::vector<core::Duration>& step_times,
                     Totals& totals)
    : nodes_(members.nodes.size()), first_column_(totals.add_columns(nodes_.size() * kColumns)) {
  for (std::size_t id = 1; id < nodes_.size(); ++id) {
    Node& node = nodes_[id];
    if (id <= step_times.size()) node.step_seconds = in_seconds(step_times[id - 1]);
    node.has_limit = node.step_seconds > 0;
    const world::Kind* const kind = members.nodes[id].kind;
    if (kind != nullptr && !kind->descriptor.workers.count.empty() && !reports_utilization(*kind))
      node.pictured = kind;
  }
}

void NodeUsage::on_step(core::NodeId node, Totals& totals) const {
  totals[column(node, kBusySeconds)] += nodes_[node].step_seconds;
}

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

void NodeUsage::on_state_shown(core::NodeId node, core::BytesView state, core::Time now,
                               Totals& totals) {
  const world::Kind* const kind = nodes_[node].pictured;
  if (kind == nullptr) return;
  if (const auto workers = kind->picture(state, false).workers; workers && workers->count > 0)
    set_utilization(node, static_cast<double>(workers->busy) / workers->count, now, totals);
}

void NodeUsage::on_answer(core::NodeId node, double ms, double count, Totals& totals) const {
  if (!std::isfinite(ms)) return;
  totals[column(node, kAnswers)] += count;
  totals[column(node, kAnswerMs)] += count * ms;
}

void NodeUsage::set_utilization(core::NodeId node, double share, core::Time now, Totals& totals) {
  // A node reports more than 1 just after it has lost workers, and a damaged file reports anything.
  constexpr double kMaxShare = 1000;
  count_busy_time(node, now, totals);
  nodes_[node].utilization = share >= 0 ? std::min(share, kMaxShare) : 0;
  nodes_[node].has_limit = true;
}

void NodeUsage::on_crash(core::NodeId node, core::Time now, Totals& totals) {
  count_busy_time(node, now, totals);
  nodes_[node].utilization = 0;
}

void NodeUsage::on_tick(core::Time tick, Totals& totals) {
  for (std::size_t id = 1; id < nodes_.size(); ++id) count_busy_time(id, tick, totals);
}

void NodeUsage::count_busy_time(std::size_t node, core::Time until, Totals& totals) {
  const core::Time since = std::exchange(nodes_[node].counted, until);
  totals[column(node, kBusySeconds)] += nodes_[node].utilization * in_seconds(until - since);
}

Usage NodeUsage::usage(core::Time now, const Totals& totals) const {
  Usage total{.length = now - core::kStart,
              .zone_bytes = zone_bytes_,
              .region_bytes = region_bytes_,
              .user_bytes = user_bytes_};
  for (std::size_t id = 0; id < nodes_.size(); ++id) {
    const double uncounted = nodes_[id].utilization * in_seconds(now - nodes_[id].counted);
    total.nodes.push_back({.busy_seconds = totals[column(id, kBusySeconds)] + uncounted,
                           .calls = totals[column(id, kCalls)],
                           .retries = totals[column(id, kRetries)],
                           .answers = totals[column(id, kAnswers)],
                           .answer_ms = totals[column(id, kAnswerMs)]});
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
    if (!nodes_[id].has_limit) continue;
    const double busy = complete[column(id, kBusySeconds)] - before[column(id, kBusySeconds)];
    const double share =
        counted > from ? busy / in_seconds(counted - from) : nodes_[id].utilization;
    load.utilization = std::clamp(share, 0.0, 1.0);
  }
  return result;
}

}  // namespace outcome
