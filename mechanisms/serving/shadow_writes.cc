#include "mechanisms/serving/shadow_writes.h"

namespace serving {

bool writes_despite_mark(const Request& request, const core::Connection& callee) {
  return request.function == Function::call ? !callee.libraries.empty()
                                            : is_write(request.function);
}

bool try_skip_shadow_write(Step& step, RequestQueue& queue, Ticket ticket,
                           const core::Connection& callee) {
  const Request& request = queue.find(ticket)->request;
  if (!is_shadow(request) || !writes_despite_mark(request, callee)) return false;
  queue.answer(step, ticket, make_reply(Status::ok));
  return true;
}

}  // namespace serving
