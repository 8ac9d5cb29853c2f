#include "mechanisms/serving/gateway/proxy.h"

#include "mechanisms/core/check.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/shadow_writes.h"

namespace serving {

core::Contract ProxySettings::contract(const core::GroupContext& group) const {
  const RouteTable routes(routing, group.connections);
  core::Contract result = routes.contract(group);
  offer_interchangeable_nodes(result.offer, group);
  access.add_to_contract(result, group);
  const auto& connections = group.connections;
  if (layer == BalancingLayer::connections && !connections.empty())
    result.ignored_settings.insert(
        {connections[0].group,
         {.names = {"retry", "budget", "hedge"},
          .reason = "with layer = connections a proxy cannot repeat a request"}});
  const bool inspects = routes.has_given_routes() || !group.identity_providers.empty() ||
                        (connections.size() > 1 && !routing.one_pool) ||
                        (!connections.empty() &&
                         (!connections[0].libraries.empty() || connections[0].offer.shards > 1));
  if (result.error.empty() && layer == BalancingLayer::connections && inspects)
    result.error =
        "with layer = connections it cannot read requests, so it needs one pool of services or "
        "caches, and no routes, shards or tokens";
  return result;
}

Proxy::Proxy(const core::Roster& roster, const Settings& settings, Durable)
    : names_(roster.names),
      settings_(settings),
      queue_(settings.requests, SpanReporter(roster)),
      upstreams_(roster, {.one_pool = settings.routing.one_pool, .flaws = settings.routing.flaws}),
      routes_(settings.routing, roster.upstream),
      guard_(roster, settings.access) {
  for (const UpstreamClient& upstream : upstreams_)
    for (const auto id : upstream.targets())
      backend_states_[id].drained = upstream.pool().is_drained(id);
}

void Proxy::start(Step& step) {
  queue_.start(step);
  upstreams_.start(step);
  guard_.start(step, {.needs_own_token = false});
}

void Proxy::on_settings(Step& step, const Settings& settings) {
  const bool other_layer = settings.layer != settings_.layer;
  if (settings.routing.route != settings_.routing.route) {
    routes_ = RouteTable(settings.routing, upstreams_.connections());
    policies_.reset();
    mirror_.clear_comparisons();
  }
  settings_ = settings;
  queue_.set(step, settings_.requests);
  guard_.set(settings_.access);
  upstreams_.set_flaws(step, settings_.routing.flaws);
  if (other_layer)
    for (const auto& [id, state] : backend_states_) close_connections_to(step, id);
  drain_upstream_results(step);
}

void Proxy::on_message(Step& step, core::NodeId from, const Request& m) {
  queue_.on_request(step, from, m);
}

void Proxy::on_message(Step& step, core::NodeId from, const Probe& m) {
  // One endpoint that is down must not take the others with it.
  bool any_reachable = false;
  for (UpstreamClient& upstream : upstreams_)
    any_reachable = upstream.reachable(step.now) || any_reachable;
  queue_.on_probe(step, from, m, any_reachable);
}

void Proxy::on_message(Step& step, core::NodeId from, const Instances& m) {
  upstreams_.on_message(step, from, m);
  close_connections_to(step, from);
}

void Proxy::on_timer(Step& step, core::Timer<QueueTimer> timer) {
  switch (timer.kind) {
    case QueueTimer::served:
      if (admit(step, timer.key)) forward_request(step, timer.key);
      break;
    case QueueTimer::turn:
      queue_.on_delay_elapsed(step, timer.key);
      break;
    case QueueTimer::measure:
      report_metrics(step);
      break;
  }
  drain_upstream_results(step);
}

void Proxy::on_timer(Step& step, UpstreamClient::Timer timer) {
  upstreams_.on_timer(step, timer);
  drain_upstream_results(step);
}

// What counts is the endpoint that the route leads to, not the one that the caller has named.
bool Proxy::admit(Step& step, Ticket ticket) {
  if (!guard_.is_on()) return true;
  Request request = queue_.find(ticket)->request;
  const PlannedRoute* const route = routes_.find(request);
  if (route == nullptr) return true;  // It goes nowhere.
  if (!route->endpoint.empty()) request.endpoint = route->endpoint;
  const bool is_admitted =
      guard_.admit(step, queue_, ticket, request, routes_.access_for(*route, request));
  if (queue_.find(ticket) == nullptr) policies_.count_refusal(*route);
  return is_admitted;
}

void Proxy::on_message(Step& step, core::NodeId from, const interfaces::TokenChecked& m) {
  const RequestQueue::OpenRequest* const open_request = queue_.find(m.id);
  const PlannedRoute* const route = open_request ? routes_.find(open_request->request) : nullptr;
  if (guard_.on_checked(step, queue_, from, m)) forward_request(step, m.id);
  else if (route != nullptr) policies_.count_refusal(*route);
  drain_upstream_results(step);
}

// Called when the proxy's own work is done.
void Proxy::forward_request(Step& step, Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  RequestQueue::OpenRequest open_request = *queue_.find(ticket);
  Request& request = open_request.request;
  const PlannedRoute* const route = routes_.find(request);
  if (route == nullptr)
    return queue_.answer(step, ticket, unsupported_reply("no connection serves this request"));
  if (!route->endpoint.empty()) request.endpoint = route->endpoint;
  if (try_skip_shadow_write(step, queue_, ticket, upstreams_.connections()[route->connection]))
    return;
  if (auto reply = policies_.admit(step, settings_.policies, *route, ticket, request))
    return queue_.answer(step, ticket, std::move(*reply));
  UpstreamClient& upstream = upstreams_[route->connection];
  const core::NodeId over = settings_.layer == BalancingLayer::connections
                                ? backend_for_connection(step, open_request)
                                : core::kNobody;
  upstream.call(step, ticket, request, open_request.until, over);
  mirror_.send_copy(step, upstreams_, *route, ticket, request);
  if (upstream.pool().balancer().eligible_count() == 0) step.count(balancing::kNoneHealthy);
  queue_.release_worker(step, ticket);
}

core::NodeId Proxy::backend_for_connection(Step& step,
                                           const RequestQueue::OpenRequest& open_request) {
  expire_connections(step);
  const balancing::ConnectionTable::Key key{open_request.from, open_request.request.connection};
  if (const auto backend = connections_.find(key)) return *backend;
  const core::NodeId backend = upstreams_[0].open_connection(step, open_request.request);
  if (backend == core::kNobody) return backend;
  connections_.open(step.now, key, backend);
  step.count(kConnectionsTotal);
  return backend;
}

void Proxy::expire_connections(Step& step) {
  if (settings_.connection_lifetime <= core::Duration{}) return;
  for (const auto backend : connections_.expire(step.now, settings_.connection_lifetime))
    upstreams_[0].close_connection(step.now, backend);
}

void Proxy::drain_upstream_results(Step& step) {
  while (auto result = upstreams_.take_result()) {
    mirror_.on_result(step, *result);
    if ((result->tag & Mirror::kTagBit) != 0) continue;
    policies_.on_reply(step.now, result->tag, result->reply);
    const RequestQueue::OpenRequest* const open_request = queue_.find(result->tag);
    CHECK(open_request != nullptr);
    // On a timeout the client closes the connection and opens another. It may already lead to a
    // different backend. A backend that leaves service closes it too.
    if ((result->reply.status == Status::timed_out || upstreams_[0].is_on_standby(result->from)) &&
        connections_.close({open_request->from, open_request->request.connection}, result->from))
      upstreams_[0].close_connection(step.now, result->from);
    queue_.answer(step, result->tag, std::move(result->reply));
  }
  log_backend_changes(step);
}

void Proxy::close_connections_to(Step& step, core::NodeId backend) {
  for (std::size_t left = connections_.close_all(backend); left > 0; --left)
    upstreams_[0].close_connection(step.now, backend);
}

// --- Display state and logging.

void Proxy::report_metrics(Step& step) {
  queue_.report_metrics(step);
  for (UpstreamClient& upstream : upstreams_) upstream.advance(step);
  expire_connections(step);
  shown_ = {.waiting = static_cast<std::uint32_t>(queue_.workers().waiting_count()),
            .open = static_cast<std::uint32_t>(queue_.open_count()),
            .connections = static_cast<std::uint32_t>(connections_.size()),
            .work = queue_.worker_stats(),
            .breakers = {},
            .unfit = {},
            .calls = {}};
  bool panics = false;
  std::size_t ejected = 0, active = 0;
  for (const UpstreamClient& upstream : upstreams_) {
    const balancing::Pool& pool = upstream.pool();
    panics = panics || pool.in_panic_mode();
    ejected += pool.outlier_detector().ejected_count();
    active += upstream.open_count();
    for (const auto id : upstream.targets()) {
      if (pool.is_available(id)) ++shown_.fit;
      else if (!upstream.is_on_standby(id))
        shown_.unfit.push_back({id, pool.is_up(id) ? core::Belief::suspected : core::Belief::dead});
    }
  }
  step.gauge(balancing::kPanic, panics);
  step.gauge(balancing::kEjected, static_cast<double>(ejected));
  step.gauge(balancing::kActiveRequests, static_cast<double>(active));
  if (settings_.layer == BalancingLayer::connections)
    step.gauge(kConnections, static_cast<double>(connections_.size()));
  queue_.add_limits_to_picture(shown_.calls.gates);
  upstreams_.add_to_insides(step.now, shown_.breakers, shown_.calls);
  report_routes(step);
}

void Proxy::report_routes(Step& step) {
  std::uint64_t opened = 0;
  for (const UpstreamClient& upstream : upstreams_)
    opened += upstream.keepalive_pool().opened_count();
  if (opened > connections_opened_)
    step.count(balancing::kConnectionsOpened, static_cast<double>(opened - connections_opened_));
  connections_opened_ = opened;
  if (settings_.policies.max_open > 0)
    shown_.calls.gates.push_back({.inside = static_cast<std::uint32_t>(policies_.open_count()),
                                  .room = settings_.policies.max_open});
  if (routes_.has_given_routes()) shown_.routes = policies_.counts(routes_);
  shown_.shadows = mirror_.comparisons();
}

// Logs backends that went down, came up, were ejected, were restored or finished draining.
void Proxy::log_backend_changes(Step& step) {
  std::uint64_t ejections = 0, revisions = 0;
  for (const UpstreamClient& upstream : upstreams_) {
    ejections += upstream.pool().outlier_detector().total_ejections();
    revisions += upstream.pool().revision();
  }
  if (std::exchange(logged_revisions_, revisions) == revisions) return;
  if (ejections > ejections_)
    step.count(balancing::kEjections, static_cast<double>(ejections - ejections_));
  ejections_ = ejections;
  for (const UpstreamClient& upstream : upstreams_)
    for (const auto id : upstream.targets()) log_backend_change(step, upstream.pool(), id);
}

void Proxy::log_backend_change(Step& step, const balancing::Pool& pool, core::NodeId backend) {
  const BackendState now{pool.is_up(backend), pool.outlier_detector().is_ejected(backend),
                         pool.is_drained(backend)};
  const BackendState before = std::exchange(backend_states_[backend], now);
  if (now == before) return;
  const std::string who = names_.display_name(backend);
  if (now.up != before.up) {
    step.count(balancing::kHealthChanges);
    step.log(who + (now.up ? " is up again" : " is down: it missed its health checks"));
    if (!now.up) close_connections_to(step, backend);
  }
  if (now.ejected != before.ejected)
    step.log(who + (now.ejected ? " is ejected: too many of its requests failed"
                                : " may come back: its ejection is over"));
  if (now.drained && !before.drained) step.log(who + " is drained: it has no requests left");
}

std::string Proxy::on_admin_command(Step& step, std::string_view line) {
  const std::string why = upstreams_.on_admin_command(step, line);
  log_backend_changes(step);
  return why;
}

std::string Proxy::Invariants::after(std::span<const Proxy* const> all, std::size_t stepped) {
  const std::string violation = PathInvariants::after(all, stepped);
  return violation.empty() && all[stepped] != nullptr ? all[stepped]->policies_.violation()
                                                      : violation;
}

}  // namespace serving
