// Summarizes a node's health from its metrics and insides: its throughput and its worst problem.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/panels/topology/paint/drawing.h"
#include "labs/engine/world/any_node.h"

namespace window {

// The outcome counts requests by group, so it describes a client only if that is the whole group.
// Otherwise null.
const outcome::Requests* own_requests(const RunView& view, const GroupLayout& group);
// "92 %". It is "100 %" only if nothing has failed.
std::string success_text(const outcome::Requests& requests);

// The text in the box of these clients: throughput and latency.
std::string client_summary(const RunView& view, const NameCache& names, const GroupLayout& group,
                           const Ids& nodes, const world::Kind& kind);

// `doubted`: the other nodes that suspect it or consider it dead.
struct NodeProblem {
  std::string words;   // "refuses 210/s: queue full"; empty if healthy.
  bool grave = false;  // It makes requests fail.
  bool mild = false;   // Shown only if nothing else is wrong.
  std::string kind{};  // The text without numbers, for grouping nodes: "refuses: queue full".
  core::Time since{};  // kStart: unknown.
};
NodeProblem worst_problem(const RunView& view, const NameCache& names, const record::NodeInfo& node,
                          const core::Picture& picture, const Ids& doubted);
NodeProblem failed_requests_problem(const outcome::Requests& requests);
// For a client whose requests go unanswered. `shown`: its insides as text.
NodeProblem unanswered_requests_problem(const RunView& view, const NameCache& names,
                                        const record::NodeInfo& node, std::string_view shown);

}  // namespace window
