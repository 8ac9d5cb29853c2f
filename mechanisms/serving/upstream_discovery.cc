// A caller that is connected to a registry instead of to servers. The registry answers its first
// request with the list of instances. From then on the caller balances over those, and asks again
// when the list expires. If no registry answers, it keeps what it has.
#include <algorithm>

#include "mechanisms/serving/upstream_client.h"

namespace serving {
namespace {

bool contains_node(const std::vector<core::NodeId>& nodes, core::NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

}  // namespace

bool UpstreamClient::is_registry(core::NodeId node) const {
  return contains_node(registries_, node);
}

void UpstreamClient::on_instances(Step& step, core::NodeId from, const Instances& instances) {
  const auto& connected = registries_.empty() ? targets_ : registries_;
  if (!contains_node(connected, from) || step.now < cached_until_) return;
  for (const core::NodeId node : instances.healthy)
    if (node == core::kNobody || contains_node(connected, node))
      throw core::Malformed("invalid service instance");
  if (registries_.empty()) listed_ = registries_ = std::exchange(targets_, {});
  const std::size_t known = targets_.size();
  for (const core::NodeId gone : listed_)
    if (!contains_node(instances.healthy, gone))
      pool_.set_state(step.now, gone, balancing::AdminState::maint);
  for (const core::NodeId node : instances.healthy) {
    if (!contains_node(targets_, node)) {
      targets_.push_back(node);
      pool_.join(step.now, {node});
    } else if (!contains_node(listed_, node)) {
      pool_.set_state(step.now, node, balancing::AdminState::ready);
    }
  }
  listed_ = instances.healthy;
  if (targets_.size() > known) {
    configure_breakers();
    schedule_probes(step);
  }
  cached_until_ = step.now + settings_.min_ttl;
  const core::Duration ttl = std::clamp<core::Duration>(instances.ttl, std::chrono::milliseconds(1),
                                                        std::chrono::hours(24));
  step.set_timer(UpstreamTimer::lookup, make_id(0), std::max(ttl, settings_.min_ttl));
}

void UpstreamClient::query_registry(Step& step) {
  if (registries_.empty()) return;
  cached_until_ = core::Time::min();
  step.send(registries_.front(), Lookup{});
  std::rotate(registries_.begin(), registries_.begin() + 1, registries_.end());
  step.set_timer(UpstreamTimer::lookup, make_id(0), settings_.timeout);
}

}  // namespace serving
