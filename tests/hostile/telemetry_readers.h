// The parsers of searches, objectives, alert rules, trace contexts, playbooks and derived metrics.
#pragma once
#include "labs/engine/catalog/labs.h"
#include "labs/guide/playbook.h"
#include "labs/output/exports/derived_metrics.h"
#include "mechanisms/observability/collector/settings.h"
#include "tests/hostile/readers.h"

namespace hostile {

inline std::string read_log_query(const std::string& text) {
  observability::Query query;
  const std::string error = observability::parse_query(text, query);
  if (error.empty()) observability::search({{.service = "orders", .node = "O1"}}, query);
  return error;
}

inline std::string read_objectives(const std::string& text) {
  std::vector<observability::Objective> objectives;
  return observability::parse_objectives(text, objectives);
}

inline std::string read_burn_rules(const std::string& text) {
  std::vector<observability::BurnRule> rules;
  const std::string error = observability::parse_burn_rules(text, rules);
  for (const auto& rule : rules) observability::alerting_rule({}, rule);
  return error;
}

inline std::string read_traceparent(const std::string& text) {
  return interfaces::parse_traceparent(text) ? "" : "it is not a trace context";
}

template <auto parse>
std::string read_course_file(const std::string& text) {
  try {
    parse(text);
    return "";
  } catch (const guide::BadLab& bad) {
    return bad.what();
  }
}

inline std::vector<Reader> telemetry_readers() {
  using Corpus = std::vector<std::string>;
  return {{"log_query",
           [] {
             return Corpus{"level=error node!=P1 latency>5ms late by status", "trace=3f"};
           },
           read_log_query},
          {"objectives", [] { return Corpus{"* 99.9%, orders.checkout 0.99 within 250ms"}; },
           read_objectives},
          {"burn_rules",
           [] {
             return Corpus{std::string(observability::kWorkbookRules), "page at 2x over 1s for 2m"};
           },
           read_burn_rules},
          {"traceparent",
           [] { return Corpus{"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}; },
           read_traceparent},
          {"playbooks", [] { return Corpus{std::string(catalog::playbooks_toml())}; },
           read_course_file<guide::parse_playbooks>},
          {"derived_metrics", [] { return Corpus{std::string(catalog::derived_metrics_toml())}; },
           read_course_file<exports::parse_derived_metrics>}};
}

}  // namespace hostile
