#include "mechanisms/serving/proxy.h"

#include "mechanisms/core/check.h"

namespace serving {

Proxy::Proxy(const core::Roster& roster, const Settings& settings, Durable)
    : names_(roster.names),
      settings_(settings),
      queue_(settings.requests),
      upstream_(0, kUpstream, roster.servers(), upstream_settings(settings)) {
  for (const auto id : upstream_.targets())
    backend_states_.push_back({id, true, false, upstream_.pool().is_drained(id)});
}

// A proxy that sees only connections cannot repeat a request.
UpstreamClient::Settings Proxy::upstream_settings(const Settings& settings) {
  UpstreamClient::Settings calls = settings.call;
  if (settings.layer == BalancingLayer::connections) {
    calls.retry.attempts = 1;
    calls.hedge.on = false;
  }
  return calls;
}

void Proxy::start(Step& step) {
  queue_.start(step);
  upstream_.start(step);
}

void Proxy::on_settings(Step& step, const Settings& settings) {
  const bool other_layer = settings.layer != settings_.layer;
  settings_ = settings;
  queue_.set(step, settings_.requests);
  upstream_.set(step, upstream_settings(settings_));
  if (other_layer)
    for (const auto id : upstream_.targets())
      for (std::size_t left = connections_.close_all(id); left > 0; --left)
        upstream_.close_connection(step.now, id);
  drain_upstream_results(step);
}

void Proxy::on_message(Step& step, core::NodeId from, const Request& m) {
  queue_.on_request(step, from, m);
}

void Proxy::on_message(Step& step, core::NodeId from, const Reply& m) {
  upstream_.on_reply(step, from, m);
  drain_upstream_results(step);
}

void Proxy::on_message(Step& step, core::NodeId from, const Probe& m) {
  queue_.on_probe(step, from, m, upstream_.reachable(step.now));
}

void Proxy::on_message(Step& step, core::NodeId from, const ProbeReply& m) {
  upstream_.on_probe_reply(step, from, m);
  log_backend_changes(step);
}

void Proxy::on_message(Step& step, core::NodeId from, const Instances& m) {
  upstream_.on_instances(step, from, m);
  for (std::size_t left = connections_.close_all(from); left > 0; --left)
    upstream_.close_connection(step.now, from);
  const auto& targets = upstream_.targets();
  backend_states_.resize(targets.size());
  for (std::size_t i = 0; i < targets.size(); ++i)
    if (backend_states_[i].id != targets[i]) backend_states_[i] = {targets[i]};
}

void Proxy::on_timer(Step& step, core::Timer<QueueTimer> timer) {
  switch (timer.kind) {
    case QueueTimer::served:
      forward_request(step, timer.key);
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
  upstream_.on_timer(step, timer);
  drain_upstream_results(step);
}

// Called when the proxy's own work is done.
void Proxy::forward_request(Step& step, Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  const RequestQueue::OpenRequest open_request = *queue_.find(ticket);
  const core::NodeId over = settings_.layer == BalancingLayer::connections
                                ? backend_for_connection(step, open_request)
                                : core::kNobody;
  upstream_.call(step, ticket, open_request.request, open_request.until, over);
  if (upstream_.pool().balancer().eligible_count() == 0) step.count(balancing::kNoneHealthy);
  queue_.release_worker(step, ticket);
}

core::NodeId Proxy::backend_for_connection(Step& step,
                                           const RequestQueue::OpenRequest& open_request) {
  expire_connections(step);
  const balancing::ConnectionTable::Key key{open_request.from, open_request.request.connection};
  if (const auto backend = connections_.find(key)) return *backend;
  const core::NodeId backend = upstream_.open_connection(step, open_request.request);
  if (backend == core::kNobody) return backend;
  connections_.open(step.now, key, backend);
  step.count(kConnectionsTotal);
  return backend;
}

void Proxy::expire_connections(Step& step) {
  if (settings_.connection_lifetime <= core::Duration{}) return;
  for (const auto backend : connections_.expire(step.now, settings_.connection_lifetime))
    upstream_.close_connection(step.now, backend);
}

void Proxy::drain_upstream_results(Step& step) {
  while (auto result = upstream_.take_result()) {
    const RequestQueue::OpenRequest* const open_request = queue_.find(result->tag);
    CHECK(open_request != nullptr);
    // On a timeout the client closes the connection and opens another. It may already lead to a
    // different backend.
    if (result->reply.status == Status::timed_out &&
        connections_.close({open_request->from, open_request->request.connection}, result->from))
      upstream_.close_connection(step.now, result->from);
    queue_.answer(step, result->tag, std::move(result->reply));
  }
  log_backend_changes(step);
}

// --- Display state and logging.

void Proxy::report_metrics(Step& step) {
  queue_.report_metrics(step);
  upstream_.advance(step);
  expire_connections(step);
  const balancing::Pool& pool = upstream_.pool();
  std::uint32_t fit = 0;
  for (const auto id : upstream_.targets()) fit += pool.is_available(id);
  step.gauge(balancing::kPanic, pool.in_panic_mode());
  step.gauge(balancing::kEjected, static_cast<double>(pool.outlier_detector().ejected_count()));
  step.gauge(balancing::kActiveRequests, static_cast<double>(upstream_.open_count()));
  if (settings_.layer == BalancingLayer::connections)
    step.gauge(kConnections, static_cast<double>(connections_.size()));
  shown_ = {static_cast<std::uint32_t>(queue_.workers().waiting_count()),
            static_cast<std::uint32_t>(queue_.open_count()),
            fit,
            static_cast<std::uint32_t>(connections_.size()),
            queue_.worker_stats(),
            {},
            {},
            {}};
  queue_.add_limits_to_picture(shown_.calls.gates);
  upstream_.add_to_insides(step.now, shown_.breakers, shown_.calls);
  for (const auto id : upstream_.targets())
    if (!pool.is_available(id))
      shown_.unfit.push_back({id, pool.is_up(id) ? core::Belief::suspected : core::Belief::dead});
}

// Logs backends that went down, came up, were ejected, were restored or finished draining.
void Proxy::log_backend_changes(Step& step) {
  const balancing::Pool& pool = upstream_.pool();
  if (pool.outlier_detector().total_ejections() > ejections_)
    step.count(balancing::kEjections,
               static_cast<double>(pool.outlier_detector().total_ejections() - ejections_));
  ejections_ = pool.outlier_detector().total_ejections();
  for (BackendState& seen : backend_states_) {
    const BackendState now{seen.id, pool.is_up(seen.id),
                           pool.outlier_detector().is_ejected(seen.id), pool.is_drained(seen.id)};
    if (now == seen) continue;
    const std::string who = names_.display_name(seen.id);
    if (now.up != seen.up) {
      step.count(balancing::kHealthChanges);
      step.log(who + (now.up ? " is up again" : " is down: it missed its health checks"));
      if (!now.up)
        for (std::size_t left = connections_.close_all(seen.id); left > 0; --left)
          upstream_.close_connection(step.now, seen.id);
    }
    if (now.ejected != seen.ejected)
      step.log(who + (now.ejected ? " is ejected: too many of its requests failed"
                                  : " may come back: its ejection is over"));
    if (now.drained && !seen.drained) step.log(who + " is drained: it has no requests left");
    seen = now;
  }
}

std::string Proxy::on_admin_command(Step& step, std::string_view line) {
  UpstreamClient* const upstream = &upstream_;
  const std::string why = UpstreamClient::run_admin_command(step, line, names_, {&upstream, 1});
  log_backend_changes(step);
  return why;
}

}  // namespace serving
