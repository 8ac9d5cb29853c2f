// How busy each node is, and what crosses the network.
#pragma once
#include <vector>

#include "labs/engine/outcome/members.h"
#include "labs/engine/outcome/totals.h"

namespace outcome {

class NodeUsage {
 public:
  NodeUsage(const Members& members, const std::vector<core::Duration>& step_times, Totals& totals);

  // The events are of valid nodes.
  void on_step(core::NodeId node, Totals& totals) const;
  void on_send(const record::Event& event, std::size_t bytes, const Members& members,
               Totals& totals);
  void on_state_shown(core::NodeId node, core::BytesView state, core::Time now, Totals& totals);
  void on_answer(core::NodeId node, double ms, double count, Totals& totals) const;
  void on_shed(core::NodeId node, double count, Totals& totals) const {
    totals[column(node, kShed)] += count;
  }
  // `share` is that of its workers that are busy from now on.
  void set_utilization(core::NodeId node, double share, core::Time now, Totals& totals);
  void on_crash(core::NodeId node, core::Time now, Totals& totals);
  // Adds the time that the nodes have been busy since they last reported.
  void on_tick(core::Time tick, Totals& totals);

  Usage usage(core::Time now, const Totals& totals) const;
  std::vector<NodeLoad> loads(core::Time from, core::Time until, core::Time now,
                              const Members& members, const Totals& totals) const;

 private:
  enum Column : std::size_t {
    kBusySeconds,
    kCalls,
    kRetries,
    kAnswers,
    kAnswerMs,
    kShed,
    kColumns
  };
  struct Node {
    double step_seconds = 0;
    const world::Kind* pictured = nullptr;  // If only its picture tells how busy its workers are.
    bool has_limit = false;
    double utilization = 0;  // As last reported.
    core::Time counted{};    // Its busy time is in the totals until then.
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
