#include "labs/analysis/check/isolation/anomaly_graph.h"

#include <algorithm>
#include <set>

#include "labs/analysis/check/edn.h"
#include "labs/analysis/check/isolation/transactions.h"
#include "mechanisms/core/abbreviate.h"

namespace isolation {
namespace {

std::string format_value(const check::Edn& value) {
  if (value.kind == check::Edn::Kind::nil) return "nothing";
  if (value.kind != check::Edn::Kind::map)
    return value.kind == check::Edn::Kind::list ? check::text(value) : value.text;
  const check::Edn* const is = value.find("is");
  return is != nullptr ? is->text : "";
}

// Only its steps on these keys; if there are none, on all keys.
std::vector<std::string> steps_on_keys(const check::Operation& o,
                                       const std::set<std::string>& keys) {
  constexpr std::size_t kLetters = 34;
  std::vector<std::string> steps;
  const bool has_result = o.outcome == core::Outcome::ok && o.result;
  check::EdnReader in(has_result ? *o.result : o.value, o.line);
  for (const check::Edn& step : in.read_value().items) {
    if (is_scan(step)) {
      if (has_result)
        steps.push_back(core::abbreviate("scanned " + step.items[1].text + "*", kLetters));
      continue;
    }
    if (step.items.size() != 3 ||
        (!keys.empty() && keys.count(check::quote_for_error(step.items[1].text)) == 0))
      continue;
    Access::Op does{};
    const bool reads = parse_access_op(step.items[0].text, does) && does == Access::Op::read;
    if (reads && !has_result) continue;
    const std::string value = format_value(step.items[2]);
    steps.push_back(core::abbreviate(
        (reads ? "read " : "wrote ") + step.items[1].text + (value.empty() ? "" : " = ") + value,
        kLetters));
  }
  return steps;
}

std::string edge_label(DependencyKind order, std::string key) {
  std::erase(key, '`');
  switch (order) {
    case DependencyKind::ww:
      return "wrote " + key + " before";
    case DependencyKind::wr:
      return "wrote " + key + ", read by";
    case DependencyKind::rw:
      return "did not see " + key + " of";
    case DependencyKind::realtime:
      return "ended before";
  }
  return "";
}

}  // namespace

AnomalyGraph build_anomaly_graph(const check::History& history, const IsolationReport& report,
                                 const Anomaly& anomaly) {
  AnomalyGraph graph;
  graph.title = core::name_of(anomaly.phenomenon);
  graph.why = anomaly.why;
  std::set<std::string> keys;
  for (const Dependency& d : anomaly.cycle)
    if (d.order != DependencyKind::realtime) keys.insert(report.keys[d.key]);
  const auto place = [&](std::uint32_t transaction) {
    const auto& transactions = anomaly.transactions;
    return static_cast<std::size_t>(
        std::find(transactions.begin(), transactions.end(), transaction) - transactions.begin());
  };
  for (const std::uint32_t t : anomaly.transactions) {
    const std::size_t operation = report.operations[t];
    graph.nodes.push_back({"T" + std::to_string(graph.nodes.size() + 1), operation,
                           steps_on_keys(history.operations()[operation], keys)});
  }
  for (const Dependency& d : anomaly.cycle)
    graph.edges.push_back(
        {place(d.from), place(d.to), d.order,
         edge_label(d.order, d.order == DependencyKind::realtime ? "" : report.keys[d.key])});
  return graph;
}

}  // namespace isolation
