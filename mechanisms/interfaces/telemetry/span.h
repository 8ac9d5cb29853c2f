// What a node tells a collector's client library (call.h) about each request that it has served, and
// the header that joins those reports into a trace (W3C Trace Context, 2021).
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"

namespace interfaces {

struct Span {
  std::uint64_t trace{}, id{};
  std::uint64_t parent{};  // 0: the request came without a context.
  core::Time start{};      // By the node's own clock.
  core::Duration latency{};
  std::string endpoint{}, key{}, status{};
  bool failed{};  // Through no fault of the caller.
  std::string reason{};
  FIELDS(Span, trace, id, parent, start, latency, endpoint, key, status, failed, reason)
};

inline constexpr char kTraceHeader[] = "traceparent";

struct TraceContext {
  std::uint64_t trace = 0;  // The low half of the header's 128 bits.
  std::uint64_t span = 0;
};
std::string format_traceparent(TraceContext context);
// Nothing if it is malformed. The standard then has the receiver start a new trace.
std::optional<TraceContext> parse_traceparent(std::string_view text);

std::string hex_id(std::uint64_t id);  // 16 digits.

}  // namespace interfaces
