// The invariants of a node's request queue and upstream clients, checked after each of its steps.
// Behavior across nodes is checked through the users' history instead.
//
// For a request queue (request_queue.h)
//   1. Every request in service has a worker, and there are no more of them than workers. None
//      waits while a worker is free.
//   2. The queue never exceeds its capacity.
//   3. The adaptive limit counts exactly the requests it admitted that are unanswered, and at most
//      `max_limit`.
// For an upstream (upstream_client.h)
//   4. Every attempt belongs to an open call that refers back to it.
//   5. The pool's open count for a target equals its open attempts plus connections.
//   6. Ejections stay within their limit.
//   7. A half-open breaker admits no more than its probes, and evaluates no more calls than it
//      admitted.
//   8. The bulkhead counts exactly the calls it admitted, and never exceeds its capacity.
//   9. No call is retried unless the budget allowed it.
// A lowered bound applies only to later arrivals. Checks that sum over all open calls run only
// periodically: a count that is wrong stays wrong.
#pragma once
#include <array>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/serving/request_queue.h"
#include "mechanisms/serving/upstream_client.h"

namespace serving {

// Open connections to each target of an upstream.
using OpenConnections = std::map<core::NodeId, std::uint32_t>;

// Whether to sum over that many items after this step. The cost per step does not grow with them.
inline bool should_check_totals(std::size_t items, std::size_t& steps) {
  if (++steps < 4 * items) return false;
  steps = 0;
  return true;
}

class QueueInvariants {
 public:
  std::string after(const RequestQueue& requests);

 private:
  std::size_t busy_ = 0, waiting_ = 0, limited_ = 0;  // After the previous step.
  std::size_t steps_ = 0;
};

class UpstreamInvariants {
 public:
  // `connections`: those of the upstream's node.
  template <class Node>
  std::string after(const UpstreamClient& upstream, const Node& node) {
    if (std::string why = check_bounds(upstream);
        !why.empty() ||
        !should_check_totals(upstream.open_count() + upstream.targets().size(), steps_))
      return why;
    return check_totals(upstream, node.connections());
  }

 private:
  std::string check_bounds(const UpstreamClient& upstream);
  std::string check_totals(const UpstreamClient& upstream,
                           const OpenConnections& connections) const;
  std::string check_breakers(const UpstreamClient& upstream);

  std::map<core::NodeId, std::uint32_t> probes_;  // After the previous step.
  std::size_t inside_ = 0, ejected_ = 0;
  std::size_t steps_ = 0;
};

// For nodes that expose request_queue(), which may be null, upstreams() and connections().
template <class Node>
class PathInvariants {
 public:
  std::string after(std::span<const Node* const> all, std::size_t stepped) {
    before_.resize(all.size());
    NodeCheckers& before = before_[stepped];
    const Node* const node = all[stepped];
    if (node == nullptr) {
      before = {};
      return {};
    }
    std::string why;
    if (node->request_queue() != nullptr) why = before.requests.after(*node->request_queue());
    std::size_t index = 0;
    for (const UpstreamClient& upstream : node->upstreams()) {
      if (index == before.upstreams.size()) before.upstreams.emplace_back();
      if (why.empty()) why = before.upstreams[index].after(upstream, *node);
      ++index;
    }
    return why;
  }

 private:
  struct NodeCheckers {
    QueueInvariants requests;
    std::vector<UpstreamInvariants> upstreams;
  };
  std::vector<NodeCheckers> before_;
};

}  // namespace serving
