#include "labs/engine/outcome/connection_totals.h"

#include <algorithm>
#include <cmath>

namespace outcome {

void ConnectionTotals::on_sample(const record::Event& event, const core::Metric& metric,
                                 double samples, const Members& members, core::Time now,
                                 Totals& totals) {
  using Meaning = core::Metric::Meaning;
  constexpr std::size_t kMaxConnections = 1024, kMaxOpenBreakers = 65536;
  constexpr double kOpen = 2;
  const Meaning meaning = metric.meaning;
  const std::pair ends(members.nodes[event.node].group, members.nodes[event.peer].group);
  auto found = first_columns_.find(ends);
  if (found == first_columns_.end()) {
    if (first_columns_.size() == kMaxConnections) return;
    found = first_columns_.emplace(ends, totals.add_columns(kColumns)).first;
  }
  const std::size_t first = found->second;
  if (meaning == Meaning::answered_call) count_call(event, kAnswered, samples, first, totals);
  if (meaning == Meaning::failed_call) count_call(event, kFailed, samples, first, totals);
  if (meaning == Meaning::retry) count_call(event, kRetried, samples, first, totals);
  if (meaning == Meaning::call_time && std::isfinite(event.value))
    totals[first + kAnswerMs] += samples * event.value;
  if (meaning == Meaning::failure_time && std::isfinite(event.value))
    totals[first + kFailureMs] += samples * event.value;
  if (meaning == Meaning::pool_wait && std::isfinite(event.value)) {
    totals[first + kHeldBack] += samples;
    totals[first + kHeldMs] += samples * event.value;
    awaited_[first] = metric.awaited;
  }
  if (meaning != Meaning::breaker_state) return;
  if (const auto was_open = open_breakers_.extract({event.node, event.type}))
    count_open_breakers(was_open.mapped(), -1, now, totals);
  if (event.value != kOpen || open_breakers_.size() == kMaxOpenBreakers) return;
  open_breakers_[{event.node, event.type}] = first + kOpenBreakers;
  count_open_breakers(first + kOpenBreakers, 1, now, totals);
}

void ConnectionTotals::count_call(const record::Event& event, Column column, double calls,
                                  std::size_t first, Totals& totals) {
  constexpr std::size_t kMaxLegs = 4096;
  totals[first + column] += calls;
  const std::pair ends(event.node, event.peer);
  auto leg = first_leg_columns_.find(ends);
  if (leg == first_leg_columns_.end()) {
    if (first_leg_columns_.size() == kMaxLegs) return;
    leg = first_leg_columns_.emplace(ends, leg_totals_.add_columns(kLegColumns)).first;
  }
  leg_totals_[leg->second + column] += calls;
}

void ConnectionTotals::count_open_breakers(std::size_t column, int more, core::Time now,
                                           Totals& totals) {
  constexpr std::size_t kMaxChanges = 8192;
  const bool was_open = totals[column] > 0;
  totals[column] += more;
  if (was_open == (totals[column] > 0)) return;
  if (breaker_changes_.size() == kMaxChanges) breaker_changes_.pop_front();
  breaker_changes_.push_back({.at = now, .column = column, .is_open = !was_open});
}

core::Time ConnectionTotals::last_breaker_change(core::Time at) const {
  const auto next = std::ranges::upper_bound(breaker_changes_, at, {}, &BreakerChange::at);
  return next == breaker_changes_.begin() ? core::kStart : next[-1].at;
}

void ConnectionTotals::set_breakers_as_of(core::Time at, std::vector<Connection>& connections,
                                          const Members& members) const {
  std::map<std::size_t, bool> changed;  // Since the last tick, by column.
  auto change =
      std::ranges::lower_bound(breaker_changes_, floor_to(at, kTick), {}, &BreakerChange::at);
  for (; change != breaker_changes_.end() && change->at <= at; ++change)
    changed[change->column] = change->is_open;
  for (const auto& [ends, first] : first_columns_) {
    const auto state = changed.find(first + kOpenBreakers);
    if (state == changed.end()) continue;
    for (Connection& connection : connections)
      if (connection.caller == members.group_name(ends.first) &&
          connection.callee == members.group_name(ends.second))
        connection.is_breaker_open = state->second;
  }
}

void ConnectionTotals::on_crash(core::NodeId node, core::Time now, Totals& totals) {
  auto breaker = open_breakers_.lower_bound({node, 0});
  while (breaker != open_breakers_.end() && breaker->first.first == node) {
    count_open_breakers(breaker->second, -1, now, totals);
    breaker = open_breakers_.erase(breaker);
  }
}

std::vector<Connection> ConnectionTotals::between(const Totals::Reading& before,
                                                  const Totals::Reading& after,
                                                  const Members& members) const {
  std::vector<Connection> connections;
  for (const auto& [ends, first] : first_columns_) {
    const std::uint64_t failed = after.count_since(before, first + kFailed);
    Connection connection{.caller = members.group_name(ends.first),
                          .callee = members.group_name(ends.second),
                          .calls = after.count_since(before, first + kAnswered) + failed,
                          .failed = failed,
                          .retries = after.count_since(before, first + kRetried),
                          .is_breaker_open = after.count(first + kOpenBreakers) > 0,
                          .answer_ms = after[first + kAnswerMs] - before[first + kAnswerMs],
                          .failure_ms = after[first + kFailureMs] - before[first + kFailureMs],
                          .held_back = after.count_since(before, first + kHeldBack),
                          .held_ms = after[first + kHeldMs] - before[first + kHeldMs]};
    if (connection.held_back > 0) connection.awaited = awaited_.at(first);
    if (connection.calls + connection.retries > 0 || connection.is_breaker_open)
      connections.push_back(connection);
  }
  return connections;
}

void ConnectionTotals::add_legs(core::Time from, core::Time until, core::Time now,
                                const Members& members,
                                std::vector<Connection>& connections) const {
  const Totals::Reading before = leg_totals_.read(from, now), after = leg_totals_.read(until, now);
  std::map<std::pair<std::string_view, std::string_view>, Connection*> by_groups;
  for (Connection& connection : connections)
    by_groups[{connection.caller, connection.callee}] = &connection;
  for (const auto& [ends, first] : first_leg_columns_) {
    const std::uint64_t failed = after.count_since(before, first + kFailed);
    const Leg leg{.caller = ends.first,
                  .callee = ends.second,
                  .calls = after.count_since(before, first + kAnswered) + failed,
                  .failed = failed,
                  .retries = after.count_since(before, first + kRetried)};
    if (leg.calls + leg.retries == 0) continue;
    const auto connection = by_groups.find({members.group_name(members.nodes[leg.caller].group),
                                            members.group_name(members.nodes[leg.callee].group)});
    if (connection != by_groups.end()) connection->second->legs.push_back(leg);
  }
}

}  // namespace outcome
