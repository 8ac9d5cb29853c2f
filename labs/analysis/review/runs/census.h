// Counts the keys that nodes gain and keep. Growth is otherwise computed from the handlers (inflows.h),
// which trusts deletes to work and keys to spread evenly, and does not know what other kinds write.
#pragma once
#include "labs/analysis/review/runs/inflows.h"
#include "labs/engine/record/event.h"

namespace review {

class Census final : public record::Listener {
 public:
  // Of the keys that are first written in that time. A later delete still counts.
  Census(core::Time from, core::Time until) : from_(from), until_(until) {}
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override;

  // Without the keys of which there can only be so many, and less what may be chance.
  double kept_bytes(core::NodeId node, const world::Group& group, const Inflows& known) const;

  // With more keys or larger rows, where the run has shown that the handlers were misjudged.
  Inflows corrected(const world::System& system, const Inflows& computed) const;
  // How many times as many keys that node has as the average of these, less what may be chance.
  double imbalance(core::NodeId node, const world::Nodes& peers) const;
  struct FullQuota {
    double seconds = 0;  // From an empty counter.
    std::string clause;
  };
  // A counter with a limit that it would reach within that many seconds, at the rate that it has gained.
  std::optional<FullQuota> find_full_quota(const world::System& system, const Inflows& inflows,
                                           double horizon, double load_factor = 1) const;

  // A value that nothing clears, and that is extended so often that it is too large within a week. It
  // is a clause, or else empty.
  std::string find_overgrown_value(const world::System& system, const Inflows& inflows) const;

 private:
  struct Row {
    core::Time written{};
    double bytes = 0;
    int versions = 0;                     // Until `until`.
    double writes = 0;                    // Between `from` and `until`.
    double first_number = 0, number = 0;  // If it is a counter: at `from`, and by `until`.
  };
  // Of a counter, from its first write until it is deleted or set to 0.
  struct Cycle {
    double number = 0, seconds = 0;
  };
  std::map<std::string_view, Row> rows_of(const world::System& system, const Inflow& inflow) const;
  void end_cycle(const std::string& key, const Row& row, core::Time at);
  // In how many seconds one of those would have reached the limit under that much more load. Nullopt: not within that horizon.
  std::optional<double> time_to_fill_cycle(const Inflow& inflow, double horizon,
                                           double load_factor) const;
  // Of all counters that such a write may have reached: how much the fastest has gained.
  double largest_gain(core::NodeId node, const DataUse& write) const;

  core::Time from_, until_;
  std::map<core::NodeId, std::map<std::string, Row>> rows_;
  std::map<std::string, Cycle> cycles_;  // The first of each key.
};

}  // namespace review
