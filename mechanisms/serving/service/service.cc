// The node's inputs, and what starts a handler. running.cc takes it from there.
#include "mechanisms/serving/service/service.h"

#include <algorithm>

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/service/action_facts.h"

namespace serving {

// Periods count from the clock's zero, so that all nodes agree on {tick} as far as their clocks do.
static void schedule_period(Step& step, core::Duration period) {
  const core::Duration elapsed = (step.now.time_since_epoch() % period + period) % period;
  step.set_timer(Service::TimerKind::period, static_cast<std::uint64_t>(period.count()),
                 period - elapsed);
}

static bool is_poison(const Request& request, double share) {
  return share > 0 &&
         static_cast<double>(core::fingerprint(0, request.value) >> 11) * 0x1p-53 < share;
}

Service::Service(const core::Roster& roster, const Settings& settings, Durable durable)
    : swim_(roster, std::move(durable.swim)),
      id_(roster.self),
      group_(roster.group),
      shard_(roster.shard),
      release_agent_(durable.installed),
      release_controller_(roster, std::move(durable.release)),
      given_settings_(settings),
      settings_(settings.in_version(durable.installed.version)),
      queue_(settings_.requests, SpanReporter(roster)),
      upstreams_(roster, {.has_cache_metrics = true, .flaws = settings_.flaws}),
      outbox_({std::move(durable.entries)}),
      deduplicator_(settings_.remember),
      invalidations_(settings_.track),
      scaler_(roster, settings.scaling),
      guard_(roster, settings_.access) {
  make_plans(settings_.on, roster.upstream, plans_);
}

void Service::start(Step& step) {
  queue_.start(step);
  upstreams_.start(step);
  outbox_.start(step);
  scaler_.start(step);
  guard_.start(step, {.needs_own_token = !upstreams_.empty()});
  release_controller_.set(step, settings_.versioning.version, settings_.versioning.release);
  for (const auto& [name, plan] : plans_)
    if (plan->trigger.type == handlers::Trigger::Type::timer)
      schedule_period(step, plan->trigger.period);
  update_subscriptions(step);
  drain_results(step);
}

void Service::on_settings(Step& step, const Settings& given) {
  given_settings_ = given;
  const Settings settings = given.in_version(release_agent_.version().running);
  release_controller_.set(step, settings.versioning.version, settings.versioning.release);
  if (settings.remember != settings_.remember) deduplicator_ = WriteDeduplicator(settings.remember);
  if (settings.on != settings_.on) make_plans(settings.on, upstreams_.connections(), plans_);
  settings_ = settings;
  queue_.set(step, settings_.requests);
  guard_.set(settings_.access);
  invalidations_.set(step, settings_.track);
  upstreams_.set_flaws(step, settings_.flaws);
  scaler_.set(step, settings_.scaling, work_so_far(step.now));
  update_subscriptions(step);
  drain_results(step);
}

void Service::on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                                    std::string_view value) {
  upstreams_.set(step, connection, setting, value);
  drain_results(step);
}

Scaler::Work Service::work_so_far(core::Time now) const {
  Scaler::Work work{.busy_time = queue_.workers().busy_time(now),
                    .message_time = message_time_,
                    .workers = queue_.settings().work.workers};
  for (const auto& [id, delivery] : deliveries_) work.message_time += now - delivery.since;
  return work;
}

std::uint64_t Service::new_operation(Step& step) const {
  return static_cast<std::uint64_t>(id_) << 40 | step.numbers->take();
}

// --- Calls, messages and timers all wait in the same queue.

void Service::update_subscriptions(Step& step) {
  if (std::exchange(is_subscribed_, is_serving()) == is_serving()) return;
  for (const auto& [name, plan] : plans_) {
    const handlers::Trigger& trigger = plan->trigger;
    if (trigger.type != handlers::Trigger::Type::message) continue;
    const auto is_source = [&](const core::Connection& connection) {
      return connection.subscribes && connection.source_name() == trigger.group;
    };
    for (const core::NodeId library :
         std::ranges::find_if(upstreams_.connections(), is_source)->libraries)
      if (is_subscribed_)
        step.send(library, interfaces::Subscribe{.topic = trigger.topic, .group = group_});
      else step.send(library, interfaces::Unsubscribe{});
  }
}

void Service::on_message(Step& step, core::NodeId from, const Request& m) {
  if (!is_serving()) {
    release_agent_.on_turned_away(from, m.id);
    return queue_.turn_away(step, from, m);
  }
  queue_.on_request(step, from, m);
  drain_results(step);  // It may have displaced a message from the queue.
}

void Service::on_message(Step& step, core::NodeId from, const interfaces::Delivery& m) {
  for (const core::Connection& connection : upstreams_.connections()) {
    if (std::ranges::count(connection.libraries, from) == 0) continue;
    Request request;
    request.id = request.operation = new_operation(step);
    request.trace = m.trace;
    request.function = Function::put;
    request.endpoint = connection.source_name() + "." + m.topic;
    request.key = m.key;
    request.value = m.value;
    request.session = own_session_;
    if (m.trace != 0) step.report_child_operation(m.trace, m.trace);  // The trace goes on here.
    deliveries_[request.id] = {.library = from, .id = m.id, .since = step.now};
    queue_.on_request(step, core::kNobody, request);
  }
  drain_results(step);
}

// A handler that is still running skips its turn.
void Service::start_periodic_handlers(Step& step, core::Duration period,
                                      std::optional<core::Time> as_of) {
  for (const auto& [name, plan] : plans_) {
    if (plan->trigger.period != period || !is_serving() || timer_runs_.contains(name)) continue;
    Request request;
    request.id = request.operation = new_operation(step);
    request.function = Function::call;
    request.endpoint = request.key = name;
    request.value = std::to_string(id_);
    request.session = own_session_;
    timer_runs_[name] = {.id = request.id, .as_of = as_of};
    queue_.on_request(step, core::kNobody, request);
  }
}

std::string Service::on_admin_command(Step& step, std::string_view line) {
  const std::vector<std::string> words = core::split_words(line);
  if (words.size() < 2 || words.size() > 3 || words[0] != "run")
    return upstreams_.on_admin_command(step, line);
  const auto plan = plans_.find(words[1]);
  if (plan == plans_.end() || plan->second->trigger.type != handlers::Trigger::Type::timer)
    return "this service has no timer `" + words[1] + "`";
  const core::Duration period = plan->second->trigger.period;
  std::optional<core::Time> as_of;
  if (std::int64_t tick = 0; words.size() == 3) {
    if (!core::parse(words[2], tick) || tick < 0 || tick > core::Duration::max() / period)
      return "`" + words[2] + "` is no tick; give the number of a period, such as 7";
    as_of = core::Time(tick * period);
  }
  start_periodic_handlers(step, period, as_of);
  drain_results(step);
  return "";
}

// The guard itself answers the requests that it refuses. They count against a canary too.
void Service::begin_if_admitted(Step& step, Ticket ticket, const auto& ask_guard) {
  const RequestQueue::OpenRequest* const open = queue_.find(ticket);
  if (open == nullptr) return;
  const core::Duration latency = step.now - open->came;
  if (ask_guard()) begin_handler(step, ticket);
  else if (queue_.find(ticket) == nullptr) release_agent_.on_answer(latency, Status::forbidden);
}

void Service::on_message(Step& step, core::NodeId from, const interfaces::TokenChecked& m) {
  begin_if_admitted(step, m.id, [&] { return guard_.on_checked(step, queue_, from, m); });
  drain_results(step);
}

// A worker has done the service's own work.
void Service::begin_handler(Step& step, Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  const RequestQueue::OpenRequest& open = *queue_.find(ticket);
  const Request& request = open.request;
  if (step.rng->chance(settings_.errors) || is_poison(request, settings_.poison))
    return answer(step, ticket, make_reply(Status::failed));
  const bool is_own = open.from == core::kNobody;
  const bool is_named = is_own || request.function == Function::call;
  const auto plan = plans_.find(is_named                     ? std::string_view(request.endpoint)
                                : is_write(request.function) ? handlers::kWrite
                                                             : handlers::kRead);
  const bool exists =
      plan != plans_.end() &&
      (is_named ? is_own || plan->second->trigger.type == handlers::Trigger::Type::call
                : core::kStoreOperations.contains(request.function));
  if (!exists)
    return queue_.answer(step, ticket, unsupported_reply("there is no handler for this request"));
  if (request.function == Function::get) invalidations_.add_reader(step, request.key, open.from);
  const std::string holder = std::to_string(id_) + "." + std::to_string(step.numbers->next()) +
                             "." + std::to_string(ticket);
  const auto timer = timer_runs_.find(plan->first);
  const core::Time now =
      timer != timer_runs_.end() ? timer->second.as_of.value_or(step.now) : step.now;
  runs_.emplace(ticket, OpenRun{HandlerRun(plan->second, request, now, holder, shard_)});
  advance(step, ticket);
}

void Service::on_own_reply(Step& step, const Reply& reply) {
  own_session_.join_positions(reply.session);
  const auto delivery = deliveries_.extract(reply.id);
  if (!delivery) {
    const auto run = std::ranges::find_if(
        timer_runs_, [&](const auto& entry) { return entry.second.id == reply.id; });
    if (run == timer_runs_.end()) return;
    if (reply.status == Status::ok) step.as(run->first, [&] { step.count(kTimerRuns); });
    timer_runs_.erase(run);
    return;
  }
  message_time_ += step.now - delivery.mapped().since;
  if (is_answered(reply.status)) step.count(kMessagesProcessed);
  step.send(
      delivery.mapped().library,
      interfaces::Acknowledge{.id = delivery.mapped().id, .processed = is_answered(reply.status)});
}

// Handles finished calls, which may start and finish others.
void Service::drain_results(Step& step) {
  do {
    while (const auto result = upstreams_.take_result()) {
      if ((result->tag & Outbox::kTagBit) != 0) {
        outbox_.on_result(step, *result);
      } else if (auto outcome = calls_.on_result(call_context(step), *result)) {
        report_reply(step, runs_.at(outcome->ticket).run, outcome->task, outcome->reply);
        finish_task(step, outcome->ticket, outcome->task, std::move(outcome->reply));
        advance(step, outcome->ticket);
      }
    }
  } while (outbox_.send_due(step, upstreams_, guard_.own_token()));
  for (const Reply& reply : queue_.take_own_replies()) on_own_reply(step, reply);
  release_agent_.on_refused(queue_.take_refused_count());
  show_locks();
}

// --- Timers, health and display state.

void Service::on_timer(Step& step, core::Timer<QueueTimer> timer) {
  switch (timer.kind) {
    case QueueTimer::served:
      begin_if_admitted(step, timer.key, [&] { return guard_.admit(step, queue_, timer.key); });
      break;
    case QueueTimer::turn:
      queue_.on_delay_elapsed(step, timer.key);
      break;
    case QueueTimer::measure:
      report_metrics(step);
      break;
  }
  drain_results(step);
}

void Service::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::period) {
    const core::Duration period(static_cast<core::Duration::rep>(timer.key));
    schedule_period(step, period);
    start_periodic_handlers(step, period);
  } else {
    const Ticket ticket = timer.key / HandlerRun::kMaxItems;
    finish_task(step, ticket, timer.key % HandlerRun::kMaxItems, {});
    advance(step, ticket);
  }
  drain_results(step);
}

void Service::on_timer(Step& step, core::Timer<OutboxTimer> timer) {
  outbox_.on_timer(timer);
  drain_results(step);
}

void Service::on_timer(Step& step, core::Timer<ScalerTimer> timer) {
  scaler_.on_timer(step, timer.kind, work_so_far(step.now));
  update_subscriptions(step);
}

void Service::on_timer(Step& step, UpstreamClient::Timer timer) {
  upstreams_.on_timer(step, timer);
  drain_results(step);
}

void Service::on_message(Step& step, core::NodeId from, const Probe& m) {
  if (!is_serving()) {
    release_agent_.on_turned_away(from, m.id);
    return step.send(from, ProbeReply{.id = m.id, .standby = true});
  }
  queue_.on_probe(step, from, m, upstreams_.reachable(step.now));
  drain_results(step);
}

void Service::show_locks() {
  constexpr std::size_t kLocksShown = 8;
  shown_.locks.clear();
  if (lock_holders_ + lock_waiters_ == 0) return;
  for (const auto& [ticket, open] : runs_) {
    if (shown_.locks.size() >= kLocksShown) break;
    if (open.lock == LockState::none) continue;
    for (const HandlerRun::FollowUp& release : open.run.lock_releases())
      shown_.locks.push_back({.key = release.request.key, .held = {""}, .waiting = {}});
    if (open.lock == LockState::waiting)
      shown_.locks.push_back({.key = open.awaited_lock, .held = {}, .waiting = {""}});
  }
}

core::RoleInfo Service::role_info() const {
  if (lock_holders_ > 0) return {"holder", 0};
  if (lock_waiters_ > 0) return {"waiting", 0};
  if (is_serving()) return {"service", 0};
  return {scaler_.phase() == Scaler::Phase::standby ? "standby" : "starting", 0};
}

void Service::report_metrics(Step& step) {
  queue_.report_metrics(step);
  shown_ = {.busy = static_cast<std::uint32_t>(queue_.workers().busy_count()),
            .queued = static_cast<std::uint32_t>(queue_.workers().waiting_count()),
            .open = static_cast<std::uint32_t>(queue_.open_count()),
            .work = queue_.worker_stats(),
            .breakers = {},
            .calls = {}};
  queue_.add_limits_to_picture(shown_.calls.gates);
  upstreams_.add_to_insides(step.now, shown_.breakers, shown_.calls);
  report_version(step);
}

}  // namespace serving
