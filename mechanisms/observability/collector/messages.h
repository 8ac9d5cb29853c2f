// Between agents and collectors. Each signal travels in its usual way: spans are sent once, log lines
// until they are confirmed, and counters when the collector asks for them.
#pragma once
#include "mechanisms/observability/logs/log_store.h"
#include "mechanisms/observability/slo/counters.h"
#include "mechanisms/observability/tracing/sampler.h"

namespace observability {

inline constexpr std::chrono::milliseconds kReportPeriod{500};

// Also sent without spans: it is how a collector discovers the node.
struct TraceReport {
  std::uint64_t id{};  // To detect duplicates.
  std::string service{};
  std::vector<Stratum> strata{};
  std::vector<interfaces::Span> spans{};
  FIELDS(TraceReport, id, service, strata, spans)
};
// As in Jaeger's remote sampling.
struct SamplingPolicy {
  Policy policy{};
  double log_share{};
  static constexpr bool kReply = true;
  FIELDS(SamplingPolicy, policy, log_share)
};

struct LogBatch {
  std::string service{};
  Position first{};
  std::vector<interfaces::Span> lines{};
  FIELDS(LogBatch, service, first, lines)
};
struct LogsStored {
  Position next{};
  static constexpr bool kReply = true;
  FIELDS(LogsStored, next)
};

struct Scrape {
  FIELDS(Scrape)
};
struct ScrapeReply {
  Position position{};                                  // Orders the replies of one node.
  std::map<std::string, EndpointCounters> endpoints{};  // By `GROUP.ENDPOINT`.
  static constexpr bool kReply = true;
  FIELDS(ScrapeReply, position, endpoints)
};

}  // namespace observability
