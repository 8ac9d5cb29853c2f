#include "mechanisms/serving/service/action_facts.h"

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/interfaces/store/access.h"

namespace serving {
namespace {

using FactType = core::ActionFact::Type;

// Each delivery of a message is a new operation, so a message is known by its contents.
std::uint64_t origin_of(const HandlerRun& run) {
  const Request& request = run.request();
  if (!run.handles_message() || request.trace == 0) return request.operation;
  return core::fingerprint(
      core::fingerprint(core::fingerprint(request.trace, request.endpoint), request.key),
      request.value);
}

core::ActionFact make_fact(FactType type, const HandlerRun& run, const HandlerRun::Task& task) {
  return {.type = type,
          .trace = run.request().trace_id(),
          .origin = origin_of(run),
          .action =
              core::fingerprint(std::uint64_t{task.action->number} << 32 | task.shard, task.item)};
}

// Of a transaction: the first that it writes.
std::string affected_key(const Request& request) {
  if (request.function == Function::statements)
    for (const transactions::Access& access : transactions::parse_accesses(request.value))
      if (access.writes()) return access.key;
  return request.key;
}

std::string handler_of(const HandlerRun& run) {
  const Request& request = run.request();
  if (!request.endpoint.empty()) return request.endpoint;
  return std::string(is_write(request.function) ? handlers::kWrite : handlers::kRead);
}

}  // namespace

void report_step(core::Step& step, const HandlerRun& run) {
  for (const PlannedAction& action : run.current_step()) {
    if (action.number > 1 && !action.source.varies()) continue;
    core::ActionFact fact{
        .type = FactType::reached, .action = action.number, .handler = handler_of(run)};
    for (std::size_t i = 0; i < run.task_count(); ++i) fact.count += run.task(i).action == &action;
    step.report_action(std::move(fact));
  }
}

void report_fallback(core::Step& step, const HandlerRun& run, std::size_t task) {
  step.report_action({.type = FactType::fell_back,
                      .action = run.task(task).action->number,
                      .handler = handler_of(run)});
}

void report_end(core::Step& step, const HandlerRun& run) {
  if (run.was_stopped_in_step())
    step.report_action({.type = FactType::stopped,
                        .action = run.current_step().back().number,
                        .handler = handler_of(run)});
  // The end of a handler counts as an action after its last one.
  if (run.has_finished())
    step.report_action({.type = FactType::reached,
                        .action = run.current_step().back().number + 1u,
                        .handler = handler_of(run)});
}

void report_call(core::Step& step, const HandlerRun& run, std::size_t task, const Request& call) {
  core::ActionFact fact = make_fact(FactType::called, run, run.task(task));
  fact.call = call.operation;
  step.report_action(std::move(fact));
}

void report_reply(core::Step& step, const HandlerRun& run, std::size_t task, const Reply& reply) {
  const PlannedAction& action = *run.task(task).action;
  const auto report = [&](FactType type) {
    core::ActionFact fact = make_fact(type, run, run.task(task));
    fact.run = core::fingerprint(0, run.holder());
    fact.handler = handler_of(run);
    fact.store = action.source.group;
    fact.key = affected_key(run.request_for(action.call, run.task(task).item));
    if (type == FactType::read) fact.value = reply.value;
    step.report_action(std::move(fact));
  };
  if (!reply.siblings.empty()) report(FactType::merged);
  if (action.is_basis && is_answered(reply.status)) report(FactType::read);
  if (reply.status != Status::ok) return;
  if (action.accumulates) report(FactType::accumulated);
  if (action.rewrites) report(FactType::rewritten);
  if (action.precedes_message) report(FactType::unpublished);
  if (action.call.function == Function::send && !action.uses_outbox())
    step.report_action(make_fact(FactType::published, run, run.task(task)));
}

void report_undo(core::Step& step, const HandlerRun& run) {
  step.report_action({.type = FactType::undone, .trace = run.request().trace_id()});
}

}  // namespace serving
