// Adds a connection's calls to the run's history: see interfaces/audit.h.
#include "mechanisms/interfaces/store/access.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/upstream_client.h"

namespace serving {

std::string UpstreamClient::audited_key(const Request& request) const {
  if (request.function == Function::send)
    return interfaces::audited_key(callee_.name,
                                   request.endpoint + "/" + std::to_string(request.trace_id()));
  const bool has_key = request.function < Function::txn || request.function == Function::scan;
  return interfaces::audited_key(callee_.name, has_key ? request.key : "");
}

std::uint64_t UpstreamClient::audit_call(Step& step, const Request& request) const {
  constexpr core::Operations kAudited =
      core::kAtomicOperations |
      core::Operations{Function::send, Function::statements, Function::scan};
  if (!is_audited() || !kAudited.contains(request.function)) return 0;
  const std::uint64_t id = static_cast<std::uint64_t>(callee_.caller) << 40 | step.numbers->take();
  step.report_child_operation(request.trace_id(), id);
  core::Invocation invocation = to_invocation(request, callee_.initial_data);
  invocation.id = invocation.process = id;
  invocation.key = audited_key(request);
  for (const auto& [key, value] : std::exchange(invocation.initial, {}))
    invocation.initial[interfaces::audited_key(callee_.name, key)] = value;
  step.invoke(invocation);
  return id;
}

void UpstreamClient::end_audit(Step& step, std::uint64_t id, Function function,
                               const Reply& reply) {
  if (id == 0) return;
  core::Completion completion = to_completion(function, reply);
  completion.id = id;
  if (function == Function::scan) {
    std::string& keys = completion.value.emplace();
    for (const auto& [key, value] : reply.items) keys += (keys.empty() ? "" : " ") + key;
  }
  step.complete(completion);
}

void UpstreamClient::audit_result(Step& step, const Call& call, const Reply& reply) const {
  if (call.audit_id == 0) return;
  end_audit(step, call.audit_id, call.request.function, reply);
  if (call.is_awaited || !is_answered(reply.status)) return;
  step.report_action({.type = core::ActionFact::Type::read_back,
                      .store = callee_.name,
                      .key = call.request.key,
                      .value = callee_.has_only_statements
                                   ? transactions::first_value_in(reply.value)
                                   : reply.value});
}

bool UpstreamClient::read_back(Step& step, std::string_view key) {
  const std::string prefix = interfaces::audited_key(callee_.name, "");
  if (!is_audited() || !key.starts_with(prefix)) return false;
  Request request;
  request.operation = static_cast<std::uint64_t>(callee_.caller) << 40 | step.numbers->take();
  request.function = Function::get;
  request.key = key.substr(prefix.size());
  if (callee_.has_only_statements) {
    request.function = Function::statements;
    request.value = transactions::format_accesses(
        {{.does = transactions::Op::get, .key = request.key, .value = ""}});
  }
  Call read{0,       std::move(request), {}, core::kNobody, resilience::Backoff(settings_.retry),
            step.now};
  read.is_awaited = false;
  begin(step, std::move(read));
  return true;
}

}  // namespace serving
