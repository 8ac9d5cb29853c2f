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
  void on_answer(core::NodeId node, double count, double ms_each, Totals& totals) const {
    totals[column(node, kAnswers)] += count;
    totals[column(node, kAnswerMs)] += count * bounded_count(ms_each);
  }
  void on_disk_wait(core::NodeId node, double ms, Totals& totals) const {
    ++totals[column(node, kDiskWaits)];
    totals[column(node, kDiskMs)] += bounded_count(ms);
  }
  void on_shed(core::NodeId node, double count, Totals& totals) const {
    totals[column(node, kShed)] += count;
  }
  // The value of the sample is the percentage of that resource that is busy from now on. A peer says that
  // it is about the link to that node.
  void set_utilization(const record::Event& sample, core::Resource resource, core::Time now,
                       const Members& members, Totals& totals);
  void on_crash(core::NodeId node, core::Time now, Totals& totals);
  // Adds the time that the nodes have been busy since they last reported.
  void on_tick(core::Time tick, Totals& totals);

  Usage usage(core::Time now, const Totals& totals) const;
  std::vector<NodeLoad> loads(core::Time from, core::Time until, core::Time now,
                              const Members& members, const Totals& totals) const;

 private:
  enum Column : std::size_t {
    kCalls,
    kRetries,
    kAnswers,
    kAnswerMs,
    kShed,
    kDiskWaits,
    kDiskMs,
    kColumns
  };
  // A node can have several of one resource, such as an inbox for each subscription.
  struct Meter {
    record::NameId metric = 0;
    core::Resource resource{};
    std::optional<GroupId> link_to{};  // One metric has a meter for each group that it has named.
    std::size_t column = 0;            // Of its busy seconds.
    double share = 0;                  // As last reported.
  };
  struct Node {
    std::vector<Meter> meters{};
    core::Time counted{};  // Its busy time is in the totals until then.
  };

  std::size_t column(std::size_t node, Column which) const {
    return first_column_ + node * kColumns + which;
  }
  void count_busy_time(std::size_t node, core::Time until, Totals& totals);

  // For one stretch: how busy each meter of that node has been.
  static void set_fullest(NodeLoad& load, GroupId group, const std::vector<Meter>& meters,
                          const Members& members);

  std::vector<Node> nodes_;  // By ID.
  std::size_t first_column_;
  double zone_bytes_ = 0, region_bytes_ = 0, user_bytes_ = 0;
};

}  // namespace outcome
