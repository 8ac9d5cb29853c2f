// A rule file for Prometheus: the alerts that nodes evaluate at the end of the range, and those of
// the playbooks for each metric in the run. They work on the metrics as prometheus.cc exports them.
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/guide/lab_state.h"
#include "labs/guide/playbook.h"
#include "labs/output/exports/metrics_writer.h"
#include "labs/output/exports/writers.h"
#include "labs/text/strings.h"
#include "mechanisms/core/picture.h"

namespace exports {
namespace {

// Prometheus has no outcome of a run, but it has the users' counters.
constexpr std::string_view kSuccessInPromql =
    "100 - 100 * rate(user_errors_total[15s]) / rate(user_requests_total[15s])";

// Prometheus alerts on each series, so `max` and `min` need no translation.
std::string promql_of(const guide::Condition& condition) {
  using Term = guide::Condition::Term;
  constexpr std::array kOperators{" == ", " != ", " < ", " <= ", " > ", " >= "};
  const std::string& metric = condition.left.what;
  const MetricFamily family = metric_family(metric, catalog::find_metric(metric));
  std::string term = family.name;
  if (metric == guide::kSuccess) term = kSuccessInPromql;
  else if (family.kind == core::Metric::Kind::counter)
    term = "sum(increase(" + term + "_total[1m]))";
  else if (family.kind == core::Metric::Kind::timing)
    term = std::string("histogram_quantile(") +
           (condition.left.term == Term::p99 ? "0.99" : "0.5") + ", rate(" + term + "_bucket[1m]))";
  else if (condition.left.term == Term::sum) term = "sum(" + term + ")";
  return term + kOperators[static_cast<std::size_t>(condition.op)] +
         core::text(condition.right.value / (1 / family.scale));
}

core::AlertingRule rule_of(const guide::PlaybookEntry& entry) {
  std::string name;
  for (const std::string& word : core::split_words(entry.alert.goal))
    name += strings::capitalize(word);
  std::erase_if(name, [](unsigned char c) { return std::isalnum(c) == 0; });
  return {.name = name,
          .expression = promql_of(entry.alert),
          .hold = entry.alert.hold,
          .severity = entry.severity,
          .summary = entry.alert.goal + ". " + entry.steps};
}

std::string yaml_string(std::string text) {
  std::erase_if(text, [](unsigned char c) { return c < ' '; });
  return std::string("'") + strings::replace_all(std::move(text), "'", "''") + "'";
}

std::string rule_yaml(const core::AlertingRule& rule) {
  return "      - alert: " + rule.name + "\n        expr: " + yaml_string(rule.expression) +
         "\n        for: " + std::to_string(rule.hold / std::chrono::milliseconds(1)) + "ms" +
         "\n        labels: {severity: " + rule.severity + "}" +
         "\n        annotations: {summary: " + yaml_string(rule.summary) + "}\n";
}

}  // namespace

void write_alerting_rules(ExportContext& e) {
  std::map<core::NodeId, core::Bytes> insides;
  std::set<record::NameId> sampled;
  e.for_each_event([&](std::string&, const record::Event& event, core::BytesView body) {
    if (event.kind == record::EventKind::show) insides[event.node].assign(body.begin(), body.end());
    if (event.kind == record::EventKind::metric) sampled.insert(event.type);
  });
  std::set<std::string> metrics;
  for (const record::NameId id : sampled) metrics.insert(e.run.name(id));
  std::map<std::string, std::set<std::string>> groups;  // The nodes of a group have the same rules.
  for (const record::NodeInfo& node : e.run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind == nullptr) continue;
    for (const core::Metric* metric : kind->metrics) metrics.emplace(metric->name);
    for (const core::AlertingRule& rule : kind->picture(insides[node.id], false).rules)
      groups[node.group].insert(rule_yaml(rule));
  }
  if (metrics.contains("user_requests_total")) metrics.emplace(guide::kSuccess);
  for (const guide::PlaybookEntry& entry : guide::playbooks())
    if (metrics.contains(entry.alert.left.what))
      groups[entry.family + " playbook"].insert(rule_yaml(rule_of(entry)));
  e.out.write(groups.empty() ? "groups: []\n" : "groups:\n");
  for (const auto& [name, rules] : groups)
    e.out.write("  - name: " + yaml_string(name) + "\n    rules:\n" + strings::join(rules, ""));
}

}  // namespace exports
