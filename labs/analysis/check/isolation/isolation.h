// The isolation that a history of transactions had: its anomalies, each with the fewest
// transactions that show it, and the levels they rule out. The levels are promises like any other
// (labs/analysis/check/promise.h); this is their implementation.
//
// Snapshot isolation, serializable and strict serializable are as Adya (1999) and Elle define them.
// The only predicate reads are scans of a prefix (transactions.h): write skew that needs one is G2,
// and all other write skew is G2-item.
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/check/isolation/dependencies.h"
#include "labs/analysis/check/promise.h"

namespace isolation {

struct IsolationReport {
  std::vector<Anomaly> anomalies;       // Worst first.
  std::vector<std::size_t> operations;  // Each transaction's index in the history.
  std::vector<std::string> keys;
  std::string unclear;  // Why the check is incomplete; empty if it is complete.
};
// Throws BadHistory if an operation is not a transaction.
IsolationReport check_isolation(const check::History& history);

// The weakest level that does not permit it.
check::Promise weakest_excluding_level(Phenomenon phenomenon);
// The worst anomaly that this level does not permit; null if there is none.
const Anomaly* worst_violation(const IsolationReport& report, check::Promise level);
check::Verdict verdict_for_level(const check::History& history, const IsolationReport& report,
                                 check::Promise level);

// `write skew (G2-item): T1 [:r :x nil] .. did not see what T2 .. wrote to x, ..`
std::string format_anomaly(const check::History& history, const IsolationReport& report,
                           const Anomaly& anomaly);
// The transactions and how they depend on each other, for Graphviz.
std::string to_graphviz(const check::History& history, const IsolationReport& report);

}  // namespace isolation
