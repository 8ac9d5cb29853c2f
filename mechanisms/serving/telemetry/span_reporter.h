// Instruments a request queue: it gives each request a span, and reports that to the node's
// collectors when the request ends. A node without a line to a collector pays nothing.
#pragma once
#include "mechanisms/interfaces/telemetry/span.h"
#include "mechanisms/serving/messages.h"

namespace serving {

class SpanReporter {
 public:
  SpanReporter() = default;
  explicit SpanReporter(const core::Roster& roster)
      : self_(roster.self), collectors_(roster.collectors) {}

  // Puts the new span into the request's context, so that calls made from it become its children.
  // `is_own`: a message of a topic, or a timer.
  void begin(const Step& step, std::uint64_t ticket, Request& request, bool is_own);
  void end(Step& step, std::uint64_t ticket, const Reply& reply);
  friend bool operator==(const SpanReporter&, const SpanReporter&) = default;

 private:
  core::NodeId self_{};
  std::vector<core::NodeId> collectors_;
  std::map<std::uint64_t, interfaces::Span> open_;  // By ticket.
};

// For a call that is made in order to serve a request.
void propagate_context(const Request& served, Request& call);
void drop_context(Request& call);

}  // namespace serving
