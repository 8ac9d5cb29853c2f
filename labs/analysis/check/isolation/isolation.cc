#include "labs/analysis/check/isolation/isolation.h"

#include <algorithm>
#include <set>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace isolation {
namespace {

using check::Promise;

void add_anomaly(IsolationReport& report, Phenomenon phenomenon, Cycle cycle) {
  if (cycle.empty()) return;
  Anomaly anomaly{phenomenon, {}, std::move(cycle), ""};
  for (const Dependency& d : anomaly.cycle) anomaly.transactions.push_back(d.from);
  report.anomalies.push_back(std::move(anomaly));
}

bool has_repeated_node(const Cycle& cycle) {
  std::set<std::uint32_t> passed;
  return !std::all_of(cycle.begin(), cycle.end(),
                      [&](const Dependency& d) { return passed.insert(d.from).second; });
}

bool is_rw(const Dependency& d) { return d.order == DependencyKind::rw; }
bool has_phantom(const Cycle& cycle) {
  return std::any_of(cycle.begin(), cycle.end(), [](const Dependency& d) { return d.phantom; });
}

DependencyGraph without_phantoms(const DependencyGraph& graph) {
  std::vector<Dependency> edges = graph.edges();
  std::erase_if(edges, [](const Dependency& d) { return d.phantom; });
  return {graph.size(), std::move(edges)};
}

// Of a cycle that has an rw, and ends with the edge of real time.
Phenomenon realtime_phenomenon(const Cycle& cycle) {
  if (std::count_if(cycle.begin(), cycle.end(), is_rw) == 1) return Phenomenon::realtime_read_skew;
  const auto both = [](const Dependency& a, const Dependency& b) { return is_rw(a) && is_rw(b); };
  if (std::adjacent_find(cycle.begin(), cycle.end(), both) == cycle.end())
    return Phenomenon::realtime_long_fork;
  return has_phantom(cycle) ? Phenomenon::realtime_phantom_skew : Phenomenon::realtime_write_skew;
}

void find_cycles(const Observations& observations, const DependencyGraph& graph,
                 IsolationReport& report) {
  CycleFinder cycles(graph);
  add_anomaly(report, Phenomenon::dirty_write, cycles.find_with_edge(DependencyKind::ww, kWrites));
  add_anomaly(report, Phenomenon::circular_flow, cycles.find_with_edge(DependencyKind::wr, kReads));
  auto [first_cycle, more] = cycles.find_nonadjacent_rw();
  const bool no_snapshot = !first_cycle.empty() || !more.empty();
  add_anomaly(report, Phenomenon::read_skew, std::move(first_cycle));
  add_anomaly(report, Phenomenon::long_fork, std::move(more));
  // A cycle that visits a transaction twice is two cycles, which were found earlier. So was a lost
  // update.
  const auto is_new = [&](const Cycle& cycle) {
    const bool lost_update = cycle.size() == 2 && cycle[0].key == cycle[1].key;
    return !cycle.empty() && !lost_update && (!no_snapshot || !has_repeated_node(cycle));
  };
  Cycle skew = cycles.find_adjacent_rw();
  if (has_phantom(skew)) {
    const DependencyGraph items = without_phantoms(graph);
    if (Cycle other = CycleFinder(items).find_adjacent_rw(); is_new(other)) skew = std::move(other);
  }
  if (is_new(skew))
    add_anomaly(report, has_phantom(skew) ? Phenomenon::phantom_skew : Phenomenon::write_skew,
                skew);

  std::vector<std::uint64_t> calls, ends;
  for (const Transaction& t : observations.transactions()) {
    calls.push_back(t.call);
    ends.push_back(t.committed() ? t.end : check::Operation::kNever);
  }
  add_anomaly(report, Phenomenon::realtime_dirty_write,
              cycles.find_realtime_cycle(kWrites, calls, ends));
  add_anomaly(report, Phenomenon::realtime_circular_flow,
              cycles.find_realtime_cycle(kReads, calls, ends));
  const Cycle late = cycles.find_realtime_cycle(kAll, calls, ends);
  if (std::any_of(late.begin(), late.end(), is_rw))
    add_anomaly(report, realtime_phenomenon(late), late);
}

std::string transaction_name(std::size_t i) { return "T" + std::to_string(i + 1); }

std::string format_dependency(const Dependency& d, const std::string& from, const std::string& to,
                              const std::string& key) {
  switch (d.order) {
    case DependencyKind::ww:
      return to + " wrote " + key + " after " + from;
    case DependencyKind::wr:
      return to + " read what " + from + " wrote to " + key;
    case DependencyKind::rw:
      if (d.phantom) return from + " scanned and did not find " + key + ", which " + to + " added";
      return from + " did not see what " + to + " wrote to " + key;
    case DependencyKind::realtime:
      return from + " had ended before " + to + " began";
  }
  return "";
}

std::string transaction_label(const Anomaly& anomaly, std::uint32_t transaction) {
  const auto it = std::find(anomaly.transactions.begin(), anomaly.transactions.end(), transaction);
  return transaction_name(static_cast<std::size_t>(it - anomaly.transactions.begin()));
}

constexpr std::size_t kSteps = 160;  // Characters shown per transaction.

std::string format_steps(const check::Operation& o) {
  return core::abbreviate(o.outcome == core::Outcome::ok && o.result ? *o.result : o.value, kSteps);
}

std::string escape_dot(const std::string& text) {
  std::string out;
  for (const char c : text)
    out += c == '"' || c == '\\' ? std::string("\\") + c : std::string(1, c);
  return out;
}

}  // namespace

IsolationReport check_isolation(const check::History& history) {
  const Observations observations(history);
  Dependencies found = infer_dependencies(observations);
  IsolationReport report;
  report.anomalies = std::move(found.anomalies);
  for (const Transaction& t : observations.transactions()) report.operations.push_back(t.operation);
  for (const auto& key : observations.keys())
    report.keys.push_back(check::quote_for_error(key.name));
  for (const auto& key : observations.keys())
    for (const auto& [text, value] : key.values)
      if (observations.write_infos()[value].twice && report.unclear.empty())
        report.unclear = "several transactions wrote the same value to " +
                         check::quote_for_error(key.name) +
                         ", so it is unclear which of them a read saw";
  if (observations.scans_omitted() && report.unclear.empty())
    report.unclear = "the scans cover too many keys to check all of them";
  if (std::ranges::none_of(observations.transactions(), &Transaction::committed))
    report.unclear = "no transaction committed, so there is nothing to check";
  const DependencyGraph graph(static_cast<std::uint32_t>(observations.transactions().size()),
                              std::move(found.edges));
  find_cycles(observations, graph, report);
  std::stable_sort(report.anomalies.begin(), report.anomalies.end(),
                   [](const Anomaly& a, const Anomaly& b) { return a.phenomenon < b.phenomenon; });
  return report;
}

Promise weakest_excluding_level(Phenomenon phenomenon) {
  if (phenomenon <= Phenomenon::dirty_write) return Promise::read_uncommitted;
  if (phenomenon <= Phenomenon::circular_flow) return Promise::read_committed;
  if (phenomenon <= Phenomenon::long_fork) return Promise::snapshot_isolation;
  if (phenomenon <= Phenomenon::phantom_skew) return Promise::serializable;
  return Promise::strict_serializable;
}

const Anomaly* worst_violation(const IsolationReport& report, Promise level) {
  // Stronger promises have lower numbers, and exclude what weaker ones do.
  const auto it = std::find_if(
      report.anomalies.begin(), report.anomalies.end(),
      [&](const Anomaly& anomaly) { return weakest_excluding_level(anomaly.phenomenon) >= level; });
  return it == report.anomalies.end() ? nullptr : &*it;
}

std::string format_anomaly(const check::History& history, const IsolationReport& report,
                           const Anomaly& anomaly) {
  std::string text(core::name_of(anomaly.phenomenon));
  for (std::size_t i = 0; i < anomaly.cycle.size(); ++i) {
    const Dependency& d = anomaly.cycle[i];
    const std::string key = d.order == DependencyKind::realtime ? "" : report.keys[d.key];
    text += (i == 0 ? ": " : ", ") + format_dependency(d, transaction_label(anomaly, d.from),
                                                       transaction_label(anomaly, d.to), key);
  }
  if (anomaly.cycle.empty()) {
    text += ": T1 " + anomaly.why;
    if (anomaly.transactions.size() > 1) text += ", which T2 had written";
  }
  for (std::size_t i = 0; i < anomaly.transactions.size(); ++i) {
    const check::Operation& o = history.operations()[report.operations[anomaly.transactions[i]]];
    text += (i == 0 ? ". " : ", ") + transaction_name(i) + " is " + format_steps(o) +
            " by process " + std::to_string(o.process);
    if (o.outcome != core::Outcome::ok)
      text += o.outcome == core::Outcome::failed ? " (failed)" : " (unknown)";
    if (o.line > 0) text += " (line " + std::to_string(o.line) + ")";
  }
  return text;
}

check::Verdict verdict_for_level(const check::History& history, const IsolationReport& report,
                                 Promise level) {
  check::Verdict verdict;
  const Anomaly* const anomaly = worst_violation(report, level);
  if (anomaly == nullptr) {
    if (!report.unclear.empty()) {
      verdict.answer = check::Verdict::Answer::unknown;
      verdict.reason = report.unclear;
    }
    return verdict;
  }
  verdict.answer = check::Verdict::Answer::broken;
  verdict.reason = format_anomaly(history, report, *anomaly);
  for (const std::uint32_t t : anomaly->transactions) {
    const check::Operation& o = history.operations()[report.operations[t]];
    verdict.relevant.push_back(report.operations[t]);
    verdict.prefix = std::max(verdict.prefix, o.end == check::Operation::kNever ? o.call : o.end);
  }
  std::sort(verdict.relevant.begin(), verdict.relevant.end());
  verdict.operation = verdict.relevant.back();
  return verdict;
}

std::string to_graphviz(const check::History& history, const IsolationReport& report) {
  std::string dot = "digraph anomalies {\n  node [shape=box, fontname=\"Inter\"];\n";
  for (std::size_t i = 0; i < report.anomalies.size(); ++i) {
    const Anomaly& anomaly = report.anomalies[i];
    const std::string before = "a" + std::to_string(i) + "_";
    dot += "  subgraph cluster_" + std::to_string(i) + " {\n    label=\"" +
           std::string(core::name_of(anomaly.phenomenon)) + "\";\n";
    for (const std::uint32_t t : anomaly.transactions) {
      const check::Operation& o = history.operations()[report.operations[t]];
      dot += "    " + before + std::to_string(t) + " [label=\"" + transaction_label(anomaly, t) +
             ": " + escape_dot(format_steps(o)) + "\"];\n";
    }
    for (const Dependency& d : anomaly.cycle) {
      constexpr std::string_view kWords[] = {"ww ", "wr ", "rw ", "ended before"};
      const std::string key = d.order == DependencyKind::realtime ? "" : report.keys[d.key];
      dot += "    " + before + std::to_string(d.from) + " -> " + before + std::to_string(d.to) +
             " [label=\"" + std::string(kWords[static_cast<std::size_t>(d.order)]) +
             escape_dot(key) + "\"];\n";
    }
    dot += "  }\n";
  }
  return dot + "}\n";
}

}  // namespace isolation
