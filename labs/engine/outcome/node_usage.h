// How busy each node is, and what crosses the network.
#pragma once
#include <vector>

#include "labs/engine/outcome/members.h"
#include "labs/engine/outcome/totals.h"

namespace outcome {

class NodeUsage {
 public:
  NodeUsage(const Members& members, Totals& totals);

  // The events are of valid nodes.
  void on_send(const record::Event& event, std::size_t bytes, const Members& members,
               Totals& totals);
  void on_answer(core::NodeId node, double count, Totals& totals) const {
    totals[column(node, kAnswers)] += count;
  }
  void on_shed(core::NodeId node, double count, Totals& totals) const {
    totals[column(node, kShed)] += count;
  }
  // `share` is how much of that resource is busy from now on.
  void set_utilization(core::NodeId node, core::Resource resource, double share, core::Time now,
                       Totals& totals);
  void on_crash(core::NodeId node, core::Time now, Totals& totals);
  // Adds the time that the nodes have been busy since they last reported.
  void on_tick(core::Time tick, Totals& totals);

  Usage usage(core::Time now, const Totals& totals) const;
  std::vector<NodeLoad> loads(core::Time from, core::Time until, core::Time now,
                              const Members& members, const Totals& totals) const;

 private:
  enum Column : std::size_t {
    kBusySeconds,  // One for each resource.
    kCalls = core::kResourceCount,
    kRetries,
    kAnswers,
    kShed,
    kColumns
  };
  struct Node {
    bool has_workers = false;
    std::array<double, core::kResourceCount> shares{};  // As last reported.
    core::Time counted{};  // Its busy time is in the totals until then.
  };

  std::size_t column(std::size_t node, Column which) const {
    return first_column_ + node * kColumns + which;
  }
  void count_busy_time(std::size_t node, core::Time until, Totals& totals);

  std::vector<Node> nodes_;  // By ID.
  std::size_t first_column_;
  double zone_bytes_ = 0, region_bytes_ = 0, user_bytes_ = 0;
};

}  // namespace outcome
