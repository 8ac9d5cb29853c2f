// The words of picture.h for running a service: logs, traces, objectives, releases and routes.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"

namespace core {

// One node's part in a request: a line of a log, or a span of a trace.
struct RequestView {
  std::string node{}, endpoint{}, key{}, status{}, reason{}, trace{};
  bool failed{};
  Time start{};
  Duration latency{};
  std::uint32_t depth{};  // In a trace: the number of its ancestors.
  FIELDS(RequestView, node, endpoint, key, status, reason, trace, failed, start, latency, depth)
};
// The answer to a search: the newest matches, or else how many have each value of a field.
struct SearchResult {
  std::uint64_t searched{}, matches{};
  std::vector<RequestView> newest{};
  std::vector<std::pair<std::string, std::uint64_t>> counts{};  // The largest first.
  FIELDS(SearchResult, searched, matches, newest, counts)
};

// A service level objective, and how it stands.
struct ObjectiveView {
  std::string endpoint{}, target{};
  std::optional<double> good{};  // The share of the period's requests, if there were any.
  double burn_rate{}, budget_left{};
  std::string alert{};  // The worst severity that is firing, if any.
  FIELDS(ObjectiveView, endpoint, target, good, burn_rate, budget_left, alert)
};
// An alert that a node evaluates, for export. The expression is PromQL over its metrics.
struct AlertingRule {
  std::string name, expression;
  Duration hold{};
  std::string severity{}, summary{};
};

// The version of its software that a node runs. Versions count from 1.
struct SoftwareVersion {
  std::uint32_t running{};
  std::uint32_t spare{};     // Also started, but gets no requests. 0: none.
  std::uint32_t starting{};  // Beside the running one or, if they are equal, in its place.
  FIELDS(SoftwareVersion, running, spare, starting)
};

// How something on trial, such as a canary or a shadow, does beside what it is to replace.
struct Comparison {
  std::string name{};
  std::string baseline{}, candidate{};
  std::uint64_t samples{};
  std::optional<bool> passes{};  // Empty: undecided.
  FIELDS(Comparison, name, baseline, candidate, samples, passes)
};

// What has become of the requests that took one route.
struct RouteCounts {
  std::string name{}, target{};
  std::uint64_t forwarded{}, cached{}, refused{};
  FIELDS(RouteCounts, name, target, forwarded, cached, refused)
};

}  // namespace core
