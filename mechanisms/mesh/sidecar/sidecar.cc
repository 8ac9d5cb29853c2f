#include "mechanisms/mesh/sidecar/sidecar.h"

#include "mechanisms/serving/gateway/mirror.h"
#include "mechanisms/serving/operations.h"

namespace mesh {
namespace {

constexpr core::Duration kInboundTimeout = std::chrono::seconds(15);  // Envoy's default.
constexpr std::size_t kMaxProbes = 1024;

core::Roster outbound_only(core::Roster roster) {
  roster.upstream.pop_back();
  return roster;
}

}  // namespace

Sidecar::Sidecar(const core::Roster& roster, const Settings& settings, Durable)
    : service_(roster.upstream.back().nodes.front()),
      queue_(settings.requests),
      upstreams_(outbound_only(roster), {.flaws = settings.flaws}) {}

void Sidecar::start(Step& step) {
  queue_.start(step);
  upstreams_.start(step);
}

void Sidecar::on_message(Step& step, core::NodeId from, const serving::Request& m) {
  if (from == service_ && serving::is_shadow(m)) forward_shadow(step, m);
  else queue_.on_request(step, from, m);
}

void Sidecar::forward_request(Step& step, serving::Ticket ticket) {
  serving::RequestQueue::OpenRequest open = *queue_.find(ticket);
  queue_.release_worker(step, ticket);
  if (open.from != service_) {
    open.request.id = step.numbers->take();
    inbound_[open.request.id] = ticket;
    return step.send(service_, open.request);
  }
  serving::UpstreamClient* const upstream = upstream_for(open.request);
  if (upstream == nullptr)
    return queue_.answer(step, ticket, serving::unsupported_reply("the mesh has no such route"));
  upstream->call(step, ticket, open.request, open.until);
}

void Sidecar::forward_shadow(Step& step, const serving::Request& request) {
  serving::UpstreamClient* const upstream = upstream_for(request);
  if (upstream == nullptr || shadows_.size() >= serving::Mirror::kMaxOpen) {
    serving::Reply refusal = serving::make_reply(serving::Status::unavailable);
    refusal.id = request.id;
    return step.send(service_, refusal);
  }
  std::optional<core::Time> until;
  if (request.patience > core::Duration{}) until = step.now + request.patience;
  const serving::UpstreamClient::Tag tag = step.numbers->take() | serving::Mirror::kTagBit;
  shadows_[tag] = request.id;
  upstream->call(step, tag, request, until);
  drain_results(step);
}

// Null if there is none.
serving::UpstreamClient* Sidecar::upstream_for(const serving::Request& request) {
  const auto& all = upstreams_.connections();
  const auto route = std::ranges::find(all, serving::UpstreamClient::number_in(request.id),
                                       &core::Connection::port);
  return route == all.end() ? nullptr : &upstreams_[static_cast<std::size_t>(route - all.begin())];
}

void Sidecar::on_message(Step& step, core::NodeId from, const serving::Reply& m) {
  if (from != service_) {
    upstreams_.on_message(step, from, m);
  } else if (const auto relayed = inbound_.extract(m.id)) {
    const serving::RequestQueue::OpenRequest& open = *queue_.find(relayed.mapped());
    if (m.status == serving::Status::standby) turned_away_[open.from] = open.request.id;
    queue_.answer(step, relayed.mapped(), m);
  }
  drain_results(step);
}

// A healthy sidecar must not hide a dead service.
void Sidecar::on_message(Step& step, core::NodeId from, const serving::Probe& m) {
  if (from == service_) return step.send(from, serving::ProbeReply{.id = m.id, .healthy = true});
  if (probes_.size() == kMaxProbes) probes_.erase(probes_.begin());
  serving::Probe probe = m;
  probe.id = step.numbers->take();
  probes_[probe.id] = {.from = from, .id = m.id};
  step.send(service_, probe);
}

void Sidecar::on_message(Step& step, core::NodeId from, const serving::ProbeReply& m) {
  if (from != service_) {
    upstreams_.on_message(step, from, m);
  } else if (const auto relayed = probes_.extract(m.id)) {
    serving::ProbeReply reply = m;
    reply.id = relayed.mapped().id;
    step.send(relayed.mapped().from, reply);
    if (m.standby) turned_away_[relayed.mapped().from] = reply.id;
  } else if (!m.standby) {  // Its node announces that it is back.
    for (const auto& [caller, id] : std::exchange(turned_away_, {}))
      step.send(caller, serving::ProbeReply{.id = id, .healthy = m.healthy});
  }
  drain_results(step);
}

void Sidecar::expire_inbound(Step& step) {
  while (!inbound_.empty()) {
    const serving::Ticket ticket = inbound_.begin()->second;
    const serving::RequestQueue::OpenRequest& open = *queue_.find(ticket);
    if (step.now < std::min(open.until.value_or(core::Time::max()), open.came + kInboundTimeout))
      return;
    inbound_.erase(inbound_.begin());
    queue_.answer(step, ticket, serving::make_reply(serving::Status::timed_out));
  }
}

void Sidecar::drain_results(Step& step) {
  while (auto result = upstreams_.take_result()) {
    if (const auto shadow = shadows_.extract(result->tag)) {
      result->reply.id = shadow.mapped();
      step.send(service_, result->reply);
    } else {
      queue_.answer(step, result->tag, std::move(result->reply));
    }
  }
}

void Sidecar::on_timer(Step& step, core::Timer<serving::QueueTimer> timer) {
  switch (timer.kind) {
    case serving::QueueTimer::served:
      forward_request(step, timer.key);
      break;
    case serving::QueueTimer::turn:
      queue_.on_delay_elapsed(step, timer.key);
      break;
    case serving::QueueTimer::measure:
      expire_inbound(step);
      queue_.report_metrics(step);
      shown_ = {.work = queue_.worker_stats()};
      upstreams_.add_to_insides(step.now, shown_.breakers, shown_.calls);
      break;
  }
  drain_results(step);
}

void Sidecar::on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer) {
  upstreams_.on_timer(step, timer);
  drain_results(step);
}

void Sidecar::on_settings(Step& step, const Settings& settings) {
  queue_.set(step, settings.requests);
  upstreams_.set_flaws(step, settings.flaws);
  drain_results(step);
}

void Sidecar::on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                                    std::string_view value) {
  upstreams_.set(step, connection, setting, value);
  drain_results(step);
}

}  // namespace mesh
