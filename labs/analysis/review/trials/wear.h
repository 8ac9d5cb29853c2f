// What a system becomes after more writes than a soak can afford. Its data depends only on the writes, so
// a run that leaves out most reads gets there sooner: keys are deleted, values grow, and counters drift. Slow timers are started several times.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Large values under new keys make a store rewrite its disk again and again, which takes time without
// events. This is as many events a second as would take that time.
double cost_of_new_data(const world::System& system);
// How long the usual load may run for the price of so many events.
core::Duration time_for_new_data(const Design& design, double events);

// Goes on from the end of a soak, and measures that state. Nullopt if it would be much the same.
std::optional<LoadResult> measure_worn(Experiment& experiment, const Design& design,
                                       const LoadResult& soak);

// The steady state under the usual load, once something has changed the data since that soak.
LoadResult measure_again(Experiment& experiment, const Design& design, const LoadResult& soak);

// Empty unless requests take ever more work or time in these successive windows of a soak.
std::string gap_in_work(const std::vector<LoadResult>& windows);

// A node takes no step while it waits for its disk. A pause that grows with the data, such as that for
// a checkpoint, passes any limit in time. It shows here long before it shows in the users' latency.
class DiskPauses final : public record::Listener {
 public:
  DiskPauses(core::Time from, core::Duration window) : from_(from), window_(window) {}

  // Empty unless some node's longest pause has grown steadily through that many windows.
  std::string gap(const world::System& system, std::size_t windows) const;

 private:
  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView) override;

  core::Time from_;
  core::Duration window_;
  std::optional<record::NameId> disk_;
  std::map<core::NodeId, std::vector<double>> longest_ms_;  // In each window.
};

// Without an index, each find reads every row. Empty unless such a table has far more of them after a week than
// after a run of that length.
std::string gap_in_table_scans(const Design& design, const ActionCounts& actions,
                               core::Duration length);

// A group may save up its writes until they have a size that the design has raised, and then stall for all of
// them. Empty unless that is long enough to matter, and comes later than a run of that length but within a week.
std::string gap_in_saved_up_writes(const Design& design, const ActionCounts& actions,
                                   core::Duration length);

}  // namespace review
