// What an UpstreamClient shows and measures.
#include <algorithm>

#include "mechanisms/serving/upstream_client.h"

namespace serving {

resilience::BreakerState UpstreamClient::breaker_state() const {
  auto most = resilience::BreakerState::closed;
  for (const auto& [target, breaker] : breakers_) most = std::max(most, breaker.state());
  return most;
}

// A library is drawn as the middle node of its shard.
core::NodeId UpstreamClient::shown_node(core::NodeId target) const {
  if (!uses_library()) return target;
  const std::size_t size = callee_.nodes.size() / callee_.libraries.size();
  return callee_.nodes[(target - callee_.libraries.front()) * size + size / 2];
}

void UpstreamClient::add_to_insides(core::Time now, std::vector<core::BreakerView>& breakers,
                                    UpstreamInsides& all) {
  if (targets_.empty()) return;
  // A guard for all targets is drawn on the path to the middle one.
  const core::NodeId middle = shown_node(targets_[targets_.size() / 2]);
  for (auto& [of, breaker] : breakers_) {
    const bool each = of != core::kNobody;
    const auto recent = breaker.recent_counts(now);
    all.results.push_back({each ? shown_node(of) : middle, !each, recent.calls, recent.failed,
                           recent.slow,
                           static_cast<std::uint32_t>(breaker.settings().failure_rate)});
    if (breaker.state() != resilience::BreakerState::closed)
      breakers.push_back({each ? shown_node(of) : middle, breaker.state(), !each});
  }
  if (settings_.use_bulkhead)
    all.gates.push_back({middle, bulkhead_.calls_in_fullest_compartment(), bulkhead_.capacity(),
                         static_cast<std::uint32_t>(bulkhead_.waiting_count()), false});
  if (settings_.route == RoutingMode::table) {
    all.owners = partitioning::ownership_of(table_);
    return;
  }
  const bool modulo = settings_.balance.policy == balancing::Policy::modulo;
  if (!modulo && settings_.balance.policy != balancing::Policy::bounded_hash) return;
  all.owners.points = modulo ? 0 : settings_.balance.virtual_nodes;
  for (const auto target : targets_)
    if (pool_.balancer().has(target) && (!modulo || pool_.balancer().is_eligible(target)))
      all.owners.nodes.push_back(target);
}

// A node of the callee: the target if it is one, and otherwise the nearest.
core::NodeId UpstreamClient::sampled_peer(const Step& step, core::NodeId target) const {
  // A pool of several groups has no one connection that its samples would be about.
  if (callee_.caller == core::kNobody || callee_.nodes.empty()) return core::kNobody;
  if (target != core::kNobody && uses_library()) return shown_node(target);
  if (std::ranges::contains(callee_.nodes, target)) return target;
  if (step.locations.empty()) return callee_.nodes.front();
  return *std::ranges::min_element(callee_.nodes, {}, [&](core::NodeId node) {
    return core::round_trip(step.here, step.locations.of(node));
  });
}

void UpstreamClient::sample(Step& step, const core::Metric& metric, double value,
                            core::NodeId target) const {
  const bool needs_peer = metric.meaning != core::Metric::Meaning::none;
  const core::NodeId peer = needs_peer ? sampled_peer(step, target) : core::kNobody;
  step.as(callee_.metrics_part, [&] { step.sample_connection(metric, peer, value); });
}

void UpstreamClient::report_metrics(Step& step) const {
  if (settings_.breakers != BreakerScope::off)
    sample(step, metrics_->breaker, static_cast<double>(breaker_state()));
  if (!settings_.health_checks && !settings_.outlier_detection) return;
  sample(step, metrics_->healthy, static_cast<double>(pool_.available_count()));
}

}  // namespace serving
