// Tells the world what a handler's actions have done, as far as that can go wrong without any error:
// see core/design/action_fact.h. `task` is an index into the run's current step.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/serving/service/handler_run.h"

namespace serving {

void report_step(core::Step& step, const HandlerRun& run);  // It has just begun.
void report_fallback(core::Step& step, const HandlerRun& run, std::size_t task);
void report_end(core::Step& step, const HandlerRun& run);
void report_call(core::Step& step, const HandlerRun& run, std::size_t task, const Request& call);
// Before the run gets the reply.
void report_reply(core::Step& step, const HandlerRun& run, std::size_t task, const Reply& reply);
void report_undo(core::Step& step, const HandlerRun& run);

}  // namespace serving
