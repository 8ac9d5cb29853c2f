// Keeps the latest spans in memory, and joins them into trees by their IDs (Sigelman and others,
// Dapper, 2010, section 2.1). It knows only what the spans say, so a lost context splits a trace.
#pragma once
#include <deque>

#include "mechanisms/observability/logs/query.h"

namespace observability {

class TraceStore {
 public:
  void add(Record span) { arriving_.push_back(std::move(span)); }
  // The trace of the newest span that matches. Each span is followed by its children.
  std::vector<core::RequestView> find_trace(const Query& query) const;
  // Call once in each period. Only then can the new spans be found: the rest of their traces was
  // still on its way from other nodes.
  void settle(const Retention& retention, core::Time now);

 private:
  std::deque<Record> settled_, arriving_;
};

}  // namespace observability
