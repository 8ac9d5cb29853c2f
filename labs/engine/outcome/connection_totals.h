// The calls between groups, from the samples that callers take of their connections.
#pragma once
#include <deque>
#include <map>
#include <utility>

#include "labs/engine/outcome/members.h"
#include "labs/engine/outcome/totals.h"
#include "mechanisms/core/metric.h"

namespace outcome {

class ConnectionTotals {
 public:
  // The event is a metric with a valid node and peer.
  void on_sample(const record::Event& event, const core::Metric& metric, double samples,
                 const Members& members, core::Time now, Totals& totals);
  void on_crash(core::NodeId node, core::Time now, Totals& totals);
  void on_tick(core::Time tick) { leg_totals_.save(tick); }

  // Those with calls or an open breaker.
  std::vector<Connection> between(const Totals::Reading& before, const Totals::Reading& after,
                                  const Members& members) const;
  void add_legs(core::Time from, core::Time until, core::Time now, const Members& members,
                std::vector<Connection>& connections) const;
  // A breaker is a state, which a screen must show as it is at this very moment, and not at a tick.
  void set_breakers_as_of(core::Time at, std::vector<Connection>& connections,
                          const Members& members) const;
  // When one last opened or closed, up to that time.
  core::Time last_breaker_change(core::Time at) const;
  std::size_t memory_usage() const { return leg_totals_.memory_usage(); }

 private:
  enum Column : std::size_t {
    kAnswered,
    kFailed,
    kRetried,
    kOpenBreakers,
    kAnswerMs,
    kFailureMs,
    kHeldBack,
    kHeldMs,
    kColumns
  };
  static constexpr std::size_t kLegColumns = kRetried + 1;
  struct BreakerChange {
    core::Time at{};
    std::size_t column = 0;
    bool is_open = false;  // At any caller.
  };

  void count_call(const record::Event& event, Column column, double calls, std::size_t first,
                  Totals& totals);
  void count_open_breakers(std::size_t column, int more, core::Time now, Totals& totals);

  std::map<std::pair<GroupId, GroupId>, std::size_t> first_columns_;  // By caller and callee.
  std::map<std::size_t, std::string_view>
      awaited_;  // By first column: what a call has last waited for.
  // By node and metric: the column in which that open breaker is counted.
  std::map<std::pair<core::NodeId, record::NameId>, std::size_t> open_breakers_;
  std::deque<BreakerChange> breaker_changes_;  // The latest.
  // There are far more legs than connections. In totals of their own, they make no other figure rougher.
  Totals leg_totals_;
  std::map<std::pair<core::NodeId, core::NodeId>, std::size_t> first_leg_columns_;
};

}  // namespace outcome
