// One request as one node saw it. A log line and a span have the same fields, as in Stripe's
// canonical log lines (Leach, 2019). They differ in how they are sampled, shipped and stored.
#pragma once
#include <deque>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/interfaces/telemetry/span.h"

namespace observability {

struct Record {
  std::string service{}, node{};
  interfaces::Span span{};
  FIELDS(Record, service, node, span)

  core::RequestView view() const {
    return {.node = node,
            .endpoint = span.endpoint,
            .key = span.key,
            .status = span.status,
            .reason = span.reason,
            .trace = interfaces::hex_id(span.trace).substr(0, 8),
            .failed = span.failed,
            .start = span.start,
            .latency = span.latency};
  }
};

struct Retention {
  core::Duration time = std::chrono::minutes(10);
  std::uint32_t records = 5000;
  FIELDS(Retention, time, records)
  static constexpr std::array kDeclared{
      core::Setting{"time", "1s", "720h", "", "How long log lines and spans are kept."},
      core::Setting{"records", "10", "100000", "records",
                    "How many log lines are kept at most, and how many spans."}};

  // How many must go from the front.
  std::size_t expired(const std::deque<Record>& stored, core::Time now) const {
    std::size_t count = stored.size() > records ? stored.size() - records : 0;
    while (count < stored.size() && stored[count].span.start < now - time) ++count;
    return count;
  }
};

}  // namespace observability
