// Adds a connection's calls to the run's history: see interfaces/audit.h.
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/upstream_client.h"

namespace serving {

std::string UpstreamClient::audited_key(const Request& request) const {
  return interfaces::audited_key(callee_.name,
                                 request.function == Function::send
                                     ? request.endpoint + "/" + std::to_string(request.trace_id())
                                     : request.key);
}

// The parts of a scan or of a salted key are left out.
void UpstreamClient::audit_call(Step& step, Call& call) const {
  Request& request = call.request;
  const bool has_one_key = request.function < Function::txn || request.function == Function::send;
  if (!is_audited() || !has_one_key || call.gathering != 0 || call.stamp != 0) return;
  call.audit_id = static_cast<std::uint64_t>(callee_.caller) << 40 | step.numbers->take();
  step.report_child_operation(request.trace_id(), call.audit_id);
  core::Invocation invocation{.id = call.audit_id,
                              .process = call.audit_id,
                              .function = request.function,
                              .key = audited_key(request),
                              .value = request.value,
                              .expected = request.expected};
  if (const std::string* const value = callee_.initial_data.find(request.key))
    invocation.initial[invocation.key] = *value;
  step.invoke(invocation);
}

void UpstreamClient::audit_result(Step& step, const Call& call, const Reply& reply) {
  if (call.audit_id == 0) return;
  core::Completion completion = to_completion(call.request.function, reply);
  completion.id = call.audit_id;
  step.complete(completion);
}

bool UpstreamClient::read_back(Step& step, std::string_view key) {
  const std::string prefix = interfaces::audited_key(callee_.name, "");
  if (!is_audited() || !key.starts_with(prefix)) return false;
  Request request;
  request.operation = static_cast<std::uint64_t>(callee_.caller) << 40 | step.numbers->take();
  request.function = Function::get;
  request.key = key.substr(prefix.size());
  Call read{0,       std::move(request), {}, core::kNobody, resilience::Backoff(settings_.retry),
            step.now};
  read.is_awaited = false;
  begin(step, std::move(read));
  return true;
}

}  // namespace serving
