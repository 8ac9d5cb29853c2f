// An anomaly as a small graph: the transactions involved, what each did to the relevant keys, and
// their dependencies.
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/check/isolation/isolation.h"

namespace isolation {

struct AnomalyGraph {
  struct Node {
    std::string name;                // `T1`, by its place in the anomaly.
    std::size_t operation = 0;       // Its index in the history.
    std::vector<std::string> steps;  // `x = 10` was read, `x := 11` written.
  };
  struct Edge {
    std::size_t from = 0, to = 0;
    DependencyKind order{};
    std::string words;  // The text between the two names: `did not see x of`.
  };
  std::string title;
  std::vector<Node> nodes;
  std::vector<Edge> edges;  // Empty: a single read shows it, and `why` explains.
  std::string why;
};

AnomalyGraph build_anomaly_graph(const check::History& history, const IsolationReport& report,
                                 const Anomaly& anomaly);

}  // namespace isolation
