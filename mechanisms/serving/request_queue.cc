#include "mechanisms/serving/request_queue.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace serving {

void RequestQueue::start(Step& step) {
  measured_ = step.now;
  step.set_timer(QueueTimer::measure, kMeasured);
}

void RequestQueue::set(Step& step, const Settings& settings) {
  if (settings.limits != settings_.limits || settings.limit != settings_.limit)
    limiter_ = resilience::KeyedLimiter(settings.limits, settings.limit);
  if (settings.adapt != settings_.adapt || settings.adaptive_limit != settings_.adaptive_limit) {
    adaptive_ = resilience::ConcurrencyLimit(settings.adapt);
    for (const Ticket ticket : open_.ids()) open_.at(ticket).counted = false;
  }
  settings_ = settings;
  workers_.set(settings.work);
  for (bool more = true; more;) {
    const WorkerPool::DispatchResult result = workers_.begin_next(step.now);
    dispatch_next(step, result);
    more = result.begins.has_value();
  }
}

const RequestQueue::OpenRequest* RequestQueue::find(Ticket ticket) const {
  const auto it = open_.find(ticket);
  return it == nullptr ? nullptr : &it->second;
}

void RequestQueue::on_request(Step& step, core::NodeId from, const Request& request) {
  // ID 0 means that no reply is expected, and it may be sent many times.
  if (request.id != 0 && copies_.is_duplicate(from, request.id)) return;
  step.count(kRequests);
  const Ticket ticket = ++last_;
  std::optional<core::Time> until;
  if (request.patience > core::Duration{}) until = step.now + request.patience;
  OpenRequest& open_request = open_.insert(ticket, {from, request, step.now, until})->second;
  spans_.begin(step, ticket, open_request.request, from == core::kNobody);
  if (settings_.rate_limit) {
    const std::uint64_t evicted = limiter_.evicted_count();
    const auto verdict = limiter_.try_acquire(step.now, {request.user, request.connection});
    if (limiter_.evicted_count() > evicted) step.count(resilience::kRateLimitEvicted);
    if (!verdict.allowed) {
      step.count(resilience::kRateLimited);
      ++limited_;
      return refuse(step, ticket, Status::limited, verdict.retry_after);
    }
    if (verdict.delay > core::Duration{}) {
      step.timing(resilience::kRateLimitDelay, core::to_ms(verdict.delay));
      return step.set_timer(QueueTimer::turn, ticket, verdict.delay);
    }
  }
  admit(step, ticket);
}

// A copy of a request that it has accepted must not send the caller elsewhere.
void RequestQueue::turn_away(Step& step, core::NodeId from, const Request& request) {
  if (request.id == 0 || copies_.is_duplicate(from, request.id)) return;
  Reply reply = make_reply(Status::standby);
  reply.id = request.id;
  step.send(from, reply);
}

void RequestQueue::send_reply(Step& step, core::NodeId to, Reply&& reply) {
  if (to == core::kNobody) own_replies_.push_back(std::move(reply));
  else step.send(to, reply);
}

void RequestQueue::admit(Step& step, Ticket ticket) {
  OpenRequest& open_request = open_.at(ticket);
  if (settings_.adaptive_limit) {
    open_request.counted = adaptive_.begin();
    if (!open_request.counted) {
      step.count(resilience::kConcurrencyRejected);
      return refuse(step, ticket, Status::overloaded);
    }
  }
  enqueue(step, ticket);
}

void RequestQueue::enqueue(Step& step, Ticket ticket) {
  const OpenRequest& open_request = open_.at(ticket);
  const WorkerPool::SubmitResult arrival =
      workers_.submit(step.now, ticket, open_request.until, open_request.request.criticality);
  if (arrival.begins) return begin(step, ticket, {});
  if (arrival.shed) {
    step.count(resilience::kShed);
    refuse(step, *arrival.shed, Status::overloaded);
  }
}

// --- Health checks.

void RequestQueue::on_probe(Step& step, core::NodeId from, const Probe& probe, bool reachable) {
  if (settings_.health != HealthCheckDepth::queued)
    return send_probe_reply(step, from, probe.id,
                            settings_.health == HealthCheckDepth::shallow || reachable);
  const Ticket ticket = ++last_;
  Request request;
  request.id = probe.id;
  open_.insert(ticket, {from, request, step.now, std::nullopt, false, false, true});
  enqueue(step, ticket);
}

bool RequestQueue::try_answer_probe(Step& step, Ticket ticket) {
  const auto it = open_.find(ticket);
  CHECK(it != nullptr);
  if (!it->second.probe) return false;
  send_probe_reply(step, it->second.from, it->second.request.id, true);
  open_.remove(ticket);
  dispatch_next(step, workers_.release(step.now));
  return true;
}

void RequestQueue::send_probe_reply(Step& step, core::NodeId to, std::uint64_t probe,
                                    bool healthy) const {
  const auto busy = 100 * workers_.busy_count() / settings_.work.workers;
  step.send(to,
            ProbeReply{
                .id = probe, .healthy = healthy, .busy_percent = static_cast<std::uint32_t>(busy)});
}

// --- Work.

void RequestQueue::begin(Step& step, Ticket ticket, core::Duration waited) {
  open_.at(ticket).working = true;
  step.timing(resilience::kQueueDelay, core::to_ms(waited));
  step.work(QueueTimer::served, ticket, settings_.work.time.draw(*step.rng));
}

void RequestQueue::dispatch_next(Step& step, const WorkerPool::DispatchResult& next) {
  for (const Ticket late : next.late) {
    step.count(kTooLate);
    refuse(step, late, Status::late);
  }
  for (const Ticket shed : next.shed) {
    step.count(resilience::kShed);
    refuse(step, shed, Status::overloaded);
  }
  if (next.begins) begin(step, *next.begins, next.waited);
}

void RequestQueue::refuse(Step& step, Ticket ticket, Status why, core::Duration retry_after) {
  const OpenRequest& open_request = open_.at(ticket);
  if (open_request.probe) {
    send_probe_reply(step, open_request.from, open_request.request.id, false);
    open_.remove(ticket);
    return;
  }
  ++refused_;
  if (why != Status::late) step.count(kRejected);
  release_limit(step, open_request, true);
  Reply reply;
  reply.id = open_request.request.id;
  reply.status = why;
  reply.retry_after = retry_after;
  spans_.end(step, ticket, reply);
  send_reply(step, open_request.from, std::move(reply));
  open_.remove(ticket);
}

void RequestQueue::release_limit(Step& step, const OpenRequest& open_request, bool dropped) {
  if (!open_request.counted || (dropped && settings_.flaws.leak_limit)) return;
  adaptive_.end(step.now, step.now - open_request.came, dropped);
}

RequestQueue::RequestCounts RequestQueue::count_requests() const {
  RequestCounts all;
  open_.for_each([&](Ticket, const OpenRequest& one) {
    all.working += one.working;
    all.counted += one.counted;
  });
  return all;
}

void RequestQueue::release_worker(Step& step, Ticket ticket) {
  OpenRequest& open_request = open_.at(ticket);
  if (!open_request.working) return;
  open_request.working = false;
  dispatch_next(step, workers_.release(step.now));
}

void RequestQueue::answer(Step& step, Ticket ticket, Reply reply) {
  const auto it = open_.find(ticket);
  CHECK(it != nullptr);
  const OpenRequest& open_request = it->second;
  reply.id = open_request.request.id;
  if (open_request.until && step.now >= *open_request.until) step.count(kInVain);
  if (is_answered(reply.status)) {
    step.count(kAnswered);
    step.timing(kDuration, core::to_ms(step.now - open_request.came));
  } else {
    step.count(kErrors);
  }
  const bool working = open_request.working;
  release_limit(step, open_request, false);
  spans_.end(step, ticket, reply);
  send_reply(step, open_request.from, std::move(reply));
  open_.remove(ticket);
  if (working) dispatch_next(step, workers_.release(step.now));
}

void RequestQueue::report_metrics(Step& step) {
  step.set_timer(QueueTimer::measure, kMeasured);
  const core::Duration worked = workers_.busy_time(step.now), passed = step.now - measured_;
  if (passed > core::Duration{})
    step.gauge(kUtilisation,
               100 * core::to_ms(worked - worked_) / core::to_ms(passed) / settings_.work.workers);
  worked_ = worked;
  measured_ = step.now;
  step.gauge(resilience::kQueueLength, static_cast<double>(workers_.waiting_count()));
  shown_ = {static_cast<std::uint32_t>(workers_.busy_count()), settings_.work.workers,
            static_cast<std::uint32_t>(workers_.waiting_count()), settings_.work.queue.length};
  limited_before_ = std::exchange(limited_, 0);
  step.gauge(kInFlight, static_cast<double>(open_.size()));
  if (settings_.rate_limit && settings_.limits.per != resilience::LimitScope::all)
    step.gauge(resilience::kRateLimitKeys, static_cast<double>(limiter_.size()));
  if (settings_.adaptive_limit) step.gauge(resilience::kConcurrencyLimit, adaptive_.limit());
}

void RequestQueue::add_limits_to_picture(std::vector<core::AdmissionLimit>& gates) const {
  if (settings_.rate_limit) {
    const double rate = settings_.limit.limit / (core::to_ms(settings_.limit.period) / 1000);
    gates.push_back(
        {core::kNobody, 0, static_cast<std::uint32_t>(std::min(rate, 1e9)), limited_before_, true});
  }
  if (settings_.adaptive_limit)
    gates.push_back({core::kNobody, adaptive_.in_flight(), adaptive_.limit(), 0, false});
}

}  // namespace serving
