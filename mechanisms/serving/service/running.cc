// Carries out the steps of a handler, and ends it.
#include "mechanisms/interfaces/store/perform.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/service/action_facts.h"
#include "mechanisms/serving/service/service.h"

namespace serving {

// Until it has to wait, or has ended.
void Service::advance(Step& step, Ticket ticket) {
  HandlerRun& run = runs_.at(ticket).run;
  while (!run.is_waiting()) {
    if (!run.has_next_step()) {
      report_end(step, run);
      return finish_handler(step, ticket);
    }
    const std::vector<HandlerRun::Task>& tasks = run.begin_next_step();
    report_step(step, run);
    for (std::size_t i = 0; i < tasks.size(); ++i) begin_task(step, ticket, i, tasks[i]);
  }
  if (!settings_.hold_workers && !run.needs_worker()) queue_.release_worker(step, ticket);
}

void Service::begin_task(Step& step, Ticket ticket, std::size_t index,
                         const HandlerRun::Task& task) {
  OpenRun& open = runs_.at(ticket);
  const PlannedAction& action = *task.action;
  if (action.source.is_work()) {
    const std::uint64_t key = ticket * HandlerRun::kMaxItems + index;
    const core::Duration time = action.time.draw(*step.rng);
    if (action.source.needs_core()) return step.work(TimerKind::work, key, time);
    return step.set_timer(TimerKind::work, key, time);
  }
  if (action.uses_outbox())
    return finish_task(step, ticket, index, {});  // The step before has put it there.
  Request request = open.run.request_for(action.call, task.item);
  request.shard = task.shard;
  // A store would answer that a condition does not hold, which counts as served.
  if (action.call.function == Function::add && !clients::add_counters("0", request.value))
    return finish_task(
        step, ticket, index,
        make_reply(Status::failed, "`" + handlers::format_action(action.source) +
                                       "` needs a whole number to add, as in `add {key} 1`"));
  if (is_shadow(queue_.find(ticket)->request) && has_effect(action.call, request)) {
    if (is_dry_run(ticket)) return finish_task(step, ticket, index, {});
    shadow_write_ = request.key;
  }
  // Stores recognize a repeated write by this number, so no two writes may share it.
  if (!action.call.forwards) request.operation = new_operation(step);
  if (!action.call.connection)
    return finish_task(step, ticket, index, execute_in_memory(step, request));
  if (request.function == Function::call) report_call(step, open.run, index, request);
  add_outbox(step, open.run, request);
  if (settings_.propagate_trace) propagate_context(queue_.find(ticket)->request, request);
  else drop_context(request);
  add_token(request, guard_.own_token());
  expect_message(open.run, action, request);
  ActionCalls::Job job{.ticket = ticket,
                       .task = index,
                       .request = std::move(request),
                       .connection = *action.call.connection,
                       .cache = action.cache,
                       .until = queue_.find(ticket)->until};
  // A partial answer is of no use once the caller has given up.
  if (action.source.scatters && action.source.fallback && job.until)
    *job.until -= (*job.until - step.now) / 5;
  if (is_dry_run(ticket)) job.cache.reset();  // A miss would take a lease, and fill the cache.
  if (action.call.function == Function::acquire) {
    open.awaited_lock = job.request.key;
    set_lock_state(open, LockState::waiting);
  }
  if (action.source.fenced) core::parse(open.run.fencing_token(), job.fencing_token.emplace());
  calls_.begin(call_context(step), std::move(job));
}

// The messages of the next step travel with this update.
void Service::add_outbox(Step& step, const HandlerRun& run, Request& update) const {
  for (const PlannedAction* action : run.next_outbox_actions()) {
    Request message = run.request_for(action->call);
    if (!settings_.propagate_trace) drop_context(message);
    update.outbox.push_back({.id = new_operation(step),
                             .trace = message.trace,
                             .broker = action->source.group,
                             .topic = std::move(message.endpoint),
                             .key = std::move(message.key),
                             .value = std::move(message.value)});
  }
}

// Tells an audit which message belongs to this row: see interfaces/audit.h.
void Service::expect_message(const HandlerRun& run, const PlannedAction& action, Request& write) {
  if (!upstreams_[*action.call.connection].is_audited() || action.source.fenced ||
      (write.function != Function::put && write.function != Function::create))
    return;
  write.expected.clear();
  const PlannedAction* const message = run.next_message();
  if (message == nullptr) return;
  const UpstreamClient& topic = upstreams_[*message->call.connection];
  if (topic.settings().audit == interfaces::Audit::on ||
      (topic.is_audited() && message->uses_outbox()))
    write.expected = topic.audited_key(run.request_for(message->call));
}

void Service::finish_task(Step& step, Ticket ticket, std::size_t index, Reply reply) {
  OpenRun& open = runs_.at(ticket);
  if (!is_answered(reply.status) && open.run.task(index).action->source.fallback) {
    step.count(kFallbacks);
    report_fallback(step, open.run, index);
  }
  if (open.run.task(index).action->call.function == Function::acquire)
    set_lock_state(open, reply.status == Status::ok ? LockState::holding : LockState::none);
  open.run.on_reply(index, std::move(reply));
}

void Service::set_lock_state(OpenRun& open, LockState state) {
  lock_waiters_ += (state == LockState::waiting) - (open.lock == LockState::waiting);
  lock_holders_ += (state == LockState::holding) - (open.lock == LockState::holding);
  open.lock = state;
}

// The handler stops working at once. Calls that have left cannot be taken back.
void Service::on_message(Step& step, core::NodeId, const interfaces::LockLost& m) {
  const auto entry = std::ranges::find_if(
      runs_, [&](const auto& candidate) { return candidate.second.run.holder() == m.holder; });
  if (entry == runs_.end()) return;
  const Ticket ticket = entry->first;
  HandlerRun& run = entry->second.run;
  set_lock_state(entry->second, LockState::none);
  run.stop(make_reply(Status::failed, "`" + group_ + "` has lost the lock " + m.key));
  for (std::size_t i = 0; i < run.task_count(); ++i) {
    if (!run.task(i).action->source.is_work() || run.task(i).reply) continue;
    step.cancel_timer(TimerKind::work, ticket * HandlerRun::kMaxItems + i);
    finish_task(step, ticket, i, {});
  }
  advance(step, ticket);
  drain_results(step);
}

void Service::finish_handler(Step& step, Ticket ticket) {
  const auto entry = runs_.extract(ticket);
  const HandlerRun& run = entry.mapped().run;
  set_lock_state(entry.mapped(), LockState::none);
  if (is_dry_run(ticket)) return answer(step, ticket, run.final_reply());
  for (HandlerRun::FollowUp& undo : run.compensations()) {
    const std::string& group = upstreams_.connections()[undo.connection].group;
    if (outbox_.is_full()) {
      step.refuse("the outbox is full: an action at `" + group + "` is not undone");
      continue;
    }
    step.count(kCompensations);
    report_undo(step, run);
    if (!settings_.propagate_trace) drop_context(undo.request);
    undo.request.operation = new_operation(step);
    outbox_.add(step, {.group = group, .request = std::move(undo.request)});
  }
  for (const HandlerRun::FollowUp& release : run.lock_releases())
    calls_.begin(call_context(step),
                 {.request = release.request, .connection = release.connection});
  const Reply reply = run.final_reply();
  announce_changes(step, *queue_.find(ticket), reply);
  answer(step, ticket, reply);
}

// Others may hold the old value, and the caller now has the new one.
void Service::announce_changes(Step& step, const RequestQueue::OpenRequest& open,
                               const Reply& reply) {
  const Request& request = open.request;
  if (to_outcome(reply.status) != core::Outcome::failed && !had_no_effect(request, reply))
    for (const std::string& key : written_keys(request))
      invalidations_.on_key_changed(step, key, reply.version,
                                    is_answered(reply.status) ? open.from : core::kNobody);
  if (core::is_store_function(request.function) && is_answered(reply.status) &&
      open.from != core::kNobody)
    invalidations_.add_reader(step, request.key, open.from);
}

Reply Service::execute_in_memory(Step& step, const Request& request) {
  if (!settings_.idempotent || !is_write(request.function)) return memory_.execute(step, request);
  if (const auto before = deduplicator_.begin_write(step, request)) return *before;
  const Reply reply = memory_.execute(step, request);
  deduplicator_.finish_write(step, request, reply);
  return reply;
}

}  // namespace serving
