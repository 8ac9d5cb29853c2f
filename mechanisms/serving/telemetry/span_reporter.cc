#include "mechanisms/serving/telemetry/span_reporter.h"

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/fingerprint.h"

namespace serving {

using interfaces::kTraceHeader;

// IDs are hashes, since drawing random numbers would change the run that is being observed.
void SpanReporter::begin(const Step& step, std::uint64_t ticket, Request& request, bool is_own) {
  const bool is_timer = is_own && request.function == Function::call;
  if (collectors_.empty() || is_timer) return;
  interfaces::Span& span = open_[ticket];
  const auto now = static_cast<std::uint64_t>(step.now.time_since_epoch().count());
  span.id = core::fingerprint(core::fingerprint(self_, now), ticket);
  span.start = step.now;
  span.key = core::abbreviate(request.key);
  span.endpoint = core::abbreviate(request.endpoint);
  if (span.endpoint.empty()) span.endpoint = core::name_of(request.function);
  if (const auto context = interfaces::parse_traceparent(request.header(kTraceHeader))) {
    span.trace = context->trace;
    span.parent = context->span;
  } else {
    // A user's request and the messages that it causes carry one ID, which joins them in a trace.
    const bool has_user_id = request.trace_id() != 0 && (is_own || request.trace == 0);
    span.trace = core::fingerprint(0, has_user_id ? request.trace_id() : span.id);
  }
  request.headers[kTraceHeader] =
      interfaces::format_traceparent({.trace = span.trace, .span = span.id});
}

void SpanReporter::end(Step& step, std::uint64_t ticket, const Reply& reply) {
  auto entry = open_.extract(ticket);
  if (!entry) return;
  interfaces::Span& span = entry.mapped();
  span.latency = step.now - span.start;
  span.status = core::name_of(reply.status);
  span.failed = !is_answered(reply.status) && reply.status != Status::unauthenticated &&
                reply.status != Status::forbidden;
  span.reason = core::abbreviate(reply.reason, 120);
  for (const core::NodeId collector : collectors_) step.send(collector, span);
}

void propagate_context(const Request& served, Request& call) {
  if (const std::string_view context = served.header(kTraceHeader); !context.empty())
    call.headers[kTraceHeader] = context;
}

void drop_context(Request& call) {
  call.headers.erase(kTraceHeader);
  call.trace = call.trace_id();  // Even if it is only forwarded, it is no longer the user's own.
}

}  // namespace serving
