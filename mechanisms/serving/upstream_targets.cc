// How an UpstreamClient learns which targets there are and which of them are fit, and connects to them.
#include <algorithm>

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/text.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/upstream_client.h"
#include "mechanisms/traffic/clients/clients.h"

namespace serving {
namespace {

bool contains_node(const std::vector<core::NodeId>& nodes, core::NodeId node) {
  return std::ranges::contains(nodes, node);
}

}  // namespace

void UpstreamClient::request_table(Step& step) {
  if (!targets_.empty()) step.send(targets_[step.rng->below(targets_.size())], AskTable{});
}

std::string UpstreamClient::run_admin_command(Step& step, std::string_view line,
                                              const core::NodeNames& names,
                                              std::span<UpstreamClient* const> upstreams) {
  const auto words = core::split_words(line);
  if (words.size() == 2 && words[0] == interfaces::kReadBack) {
    for (UpstreamClient* const upstream : upstreams)
      if (upstream->read_back(step, words[1])) return "";
    return "`" + words[1] + "` is not GROUP/KEY of a connection that has `audit` on";
  }
  const bool weighing = words.size() == 3 && words[0] == "weigh";
  if (!weighing &&
      !(words.size() == 2 && (words[0] == "drain" || words[0] == "maint" || words[0] == "ready")))
    return clients::format_expected_commands(kAdminCommands);
  const core::NodeId target = names.find(words[1]);
  std::string why = "`" + words[1] + "` is not an upstream of this node";
  for (UpstreamClient* const upstream : upstreams)
    if (std::ranges::contains(upstream->targets_, target))
      why = upstream->run_admin_command(step, words[0], target, weighing ? words[2] : "");
  return why;
}

std::string UpstreamClient::run_admin_command(Step& step, std::string_view verb,
                                              core::NodeId target, std::string_view text) {
  double weight = 0;
  balancing::AdminState state{};
  if (core::parse(verb, state)) {
    pool_.set_state(step.now, target, state);
    standby_.erase(target);
  } else {
    if (!core::parse(text, weight) || !(weight >= 0.001 && weight <= 1000))
      return "the weight must be a number from 0.001 to 1000";
    pool_.set_weight(step.now, target, weight);
  }
  report_metrics(step);
  return "";
}

void UpstreamClient::schedule_probes(Step& step) {
  probes_.clear();
  for (std::size_t i = 0; i < targets_.size(); ++i) {
    const std::uint64_t key = make_id(targets_[i]);
    step.cancel_timer(UpstreamTimer::probe, key);
    // Stagger the checks.
    if (settings_.health_checks || standby_.contains(targets_[i]))
      step.set_timer(
          UpstreamTimer::probe, key,
          settings_.health.interval * static_cast<int>(i) / static_cast<int>(targets_.size()));
  }
}

void UpstreamClient::probe(Step& step, core::NodeId target) {
  const bool is_awaited = standby_.contains(target);
  if (!settings_.health_checks && !is_awaited) return;
  step.set_timer(UpstreamTimer::probe, make_id(target), settings_.health.interval);
  if (pool_.state(target) == balancing::AdminState::maint && !is_awaited) return;
  const std::uint64_t id = next_id();
  probes_[id] = target;
  step.send(target, Probe{id});
  step.set_timer(UpstreamTimer::silence, id, settings_.health.timeout);
}

void UpstreamClient::on_probe_reply(Step& step, core::NodeId from, const ProbeReply& reply) {
  if (!reply.standby) set_standby(step, from, false);  // It may announce its return unasked.
  const auto it = probes_.find(reply.id);
  if (it == probes_.end() || it->second != from) return;
  probes_.erase(it);
  step.cancel_timer(UpstreamTimer::silence, reply.id);
  set_standby(step, from, reply.standby);
  if (settings_.health_checks && !reply.standby) pool_.on_check(step.now, from, reply.healthy);
  report_metrics(step);
}

void UpstreamClient::set_standby(Step& step, core::NodeId target, bool standby) {
  using balancing::AdminState;
  if (!standby && standby_.erase(target) > 0) pool_.set_state(step.now, target, AdminState::ready);
  if (!standby || pool_.state(target) != AdminState::ready) return;
  standby_.insert(target);
  pool_.set_state(step.now, target, AdminState::maint);
  step.set_timer(UpstreamTimer::probe, make_id(target), settings_.health.interval);
}

// The request was not looked at, so asking another node is no retry.
void UpstreamClient::on_standby(Step& step, Calls::Entry* call, core::NodeId from) {
  if (!standby_.contains(from)) query_registry(step);  // Another may have taken its place.
  set_standby(step, from, true);
  if (call->second.over == core::kNobody && ++call->second.moves <= targets_.size())
    return start_attempt(step, call);
  on_attempt_failed(step, call, failure(Status::unavailable, "has taken a node out of service"),
                    from);
}

void UpstreamClient::advance(Step& step) {
  pool_.advance(step.now);
  for (auto& [target, breaker] : breakers_) breaker.advance(step.now);
  report_metrics(step);
}

bool UpstreamClient::reachable(core::Time now) {
  // Let open breakers turn half open here. A node that is considered unhealthy gets no requests, so
  // nothing else would notice that its upstreams have recovered.
  for (auto& [target, breaker] : breakers_) breaker.advance(now);
  pool_.advance(now);
  return std::any_of(targets_.begin(), targets_.end(), [&](core::NodeId target) {
    const auto* breaker = breaker_of(target);
    return pool_.is_available(target) &&
           (breaker == nullptr || breaker->state() != resilience::BreakerState::open);
  });
}

void UpstreamClient::exclude_all_but(const std::vector<core::NodeId>& allowed,
                                     std::vector<core::NodeId>& but) const {
  for (const core::NodeId target : targets_)
    if (!contains_node(allowed, target)) but.push_back(target);
}

// Behind a sidecar, that is the only target, and it chooses the shard.
void UpstreamClient::exclude_other_shards(const Request& request,
                                          std::vector<core::NodeId>& but) const {
  if (callee_.shards == 1 || targets_.size() < callee_.shards) return;
  const std::size_t shard = request.shard != 0 ? (request.shard - 1) % callee_.shards
                                               : storage::shard_of_key(request.key, callee_.shards);
  const std::vector<core::NodeId> nodes = core::equal_share(targets_, shard, callee_.shards);
  const auto is_open = [&](core::NodeId node) {
    return pool_.is_available(node) && !contains_node(but, node);
  };
  if (std::ranges::none_of(nodes, is_open)) but.clear();  // A retry has nowhere else to go.
  exclude_all_but(nodes, but);
}

// Calls stay in the nearest region that has a healthy target, as with Envoy's priority levels.
void UpstreamClient::exclude_distant_regions(const Step& step,
                                             std::vector<core::NodeId>& but) const {
  std::vector<core::NodeId> healthy = targets_;
  std::erase_if(healthy,
                [&](core::NodeId id) { return !pool_.is_available(id) || contains_node(but, id); });
  if (!healthy.empty()) exclude_all_but(step.locations.nearest(step.here, healthy), but);
}

bool UpstreamClient::only_reads(const Request& request) const {
  if (request.function != Function::call) return !is_write(request.function);
  return std::ranges::count(callee_.read_only_endpoints, request.endpoint) > 0;
}

core::NodeId UpstreamClient::library_of(std::string_view key) const {
  return callee_.libraries[storage::shard_of_key(key, callee_.libraries.size())];
}

bool UpstreamClient::spans_shards(const Request& request) const {
  const std::size_t shards = std::max(callee_.shards, callee_.libraries.size());
  return shards > 1 && std::ranges::any_of(keys_of(request), [&](const std::string& key) {
           return storage::shard_of_key(key, shards) != storage::shard_of_key(request.key, shards);
         });
}

// --- Connections.

void UpstreamClient::connect(Step& step, std::uint64_t id, core::NodeId target) {
  step.set_timer(UpstreamTimer::connect, id,
                 settings_.connect.time + core::round_trip(step.here, step.locations.of(target)));
}

void UpstreamClient::on_connected(Step& step, std::uint64_t id) {
  const auto it = attempts_.find(id);
  if (it == nullptr) return;
  const Attempt& attempt = it->second;
  Request request = calls_.at(attempt.call).request;
  request.id = id;
  if (request.patience > core::Duration{})
    request.patience = std::max(request.patience - (step.now - attempt.began), core::Duration(1));
  step.send(attempt.target, request);
}

// --- Discovery. A registry answers its caller's first request with the list of instances. From
// then on the caller balances over those, and asks again when the list expires. If no registry
// answers, it keeps what it has.

bool UpstreamClient::is_registry(core::NodeId node) const {
  return contains_node(registries_, node);
}

void UpstreamClient::on_instances(Step& step, core::NodeId from, const Instances& instances) {
  const auto& connected = registries_.empty() ? targets_ : registries_;
  if (!contains_node(connected, from) || (step.now < cached_until_ && !instances.is_route)) return;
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
