// An index over a recording, for fast queries about a point in time or a range. It reads each row
// once as the recording grows, and answers in time proportional to the result, however long the run
// is. Used by one thread; the recording may grow on another.
#pragma once
#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/record/recording.h"
#include "labs/engine/timeline/min_max_pyramid.h"
#include "labs/engine/world/links.h"

namespace outcome {
class Account;
struct Outcome;
}  // namespace outcome

namespace timeline {

inline constexpr std::size_t kNone = static_cast<std::size_t>(-1);

// A node's state from one point until its next Spell, which begins when up, paused, role or epoch
// changes.
struct StateInterval {
  core::Time since{};
  std::size_t row = 0;
  bool up = false, paused = false;
  record::NameId role = 0;  // 0: none yet.
  double epoch = 0;
  // The row of a `show` event, whose body is the mechanism's Shown: in a Moment, the latest at that
  // time; in state_intervals(), the latest when the spell began. kNone: none since the node
  // started.
  std::size_t shown = kNone;
};

// The samples of one metric at one node: totals for a counter, every sample for a timing.
struct Series {
  core::NodeId node{};
  record::NameId name = 0;
  MinMaxPyramid samples;
  core::NodeId peer = core::kNobody;  // If it is about a connection: a node of the callee.
};

// A part of a node has taken another role or epoch.
struct PartRoleChange {
  core::Time at{};
  core::NodeId node{};
  record::NameId name = 0;  // The part and its role: `range 7 / leader`.
  double epoch = 0;
};

// A message in flight.
struct InFlightMessage {
  std::size_t send = 0, end = kNone;  // Rows; kNone: still in flight at the last known row.
  core::NodeId from{}, to{};
  record::NameId type = 0;
  core::Time left{}, ends{};  // `ends`: Time::max() while that is not known.
  bool lost = false;          // It ends, or ended, in a drop.
};

// A pending timer: when it was set and when it fires, in world time.
struct PendingTimer {
  record::NameId timer = 0;
  std::uint64_t key = 0;
  core::Time set{}, due{};
};

// The faults of a link or a node, as recorded when they changed.
struct LinkState {
  core::NodeId from{}, to{};
  core::Time since{};
  world::LinkFaults faults;
};
struct NodeFaults {
  core::Duration skew{};  // Its clock's skew at the requested time.
  std::int64_t drift_ppm = 0;
  core::Duration slow{};   // The time that each step takes.
  std::string disk;        // "", "slow 10ms", "full", ...
  std::string lie{};       // "", "forge", ...
  double cpu_divisor = 1;  // It has only one part in so many of its CPU.
};

struct NodeSnapshot {
  StateInterval spell;
  NodeFaults around;
  std::vector<PendingTimer> rings;
  std::size_t said = kNone;  // Row of its last note, refusal or crash.
  core::Location location{};
};

// Everything needed to draw one moment, except the messages.
struct ClusterSnapshot {
  core::Time at{};
  std::size_t rows = 0;             // Rows [0, rows) have happened.
  std::vector<NodeSnapshot> nodes;  // By id - 1.
  std::vector<LinkState> links;     // Only the faulty ones.
};

// A command, a failure or an alert, marked across all plots.
struct Mark {
  enum class Kind : std::uint8_t { command, crash, restart, violation, alert } kind{};
  core::Time at{};
  std::size_t row = 0;
};
constexpr auto names(Mark::Kind) {
  return std::array<std::string_view, 5>{"command", "crash", "restart", "violation", "alert"};
}

// A row's causal past and future. Happened-before (Lamport, Time, Clocks, and the Ordering of
// Events, 1978) follows each node's own events, and each send to its delivery.
struct CausalCone {
  std::size_t row = kNone;
  // By node: its rows up to and including this one; kNone: none.
  std::vector<std::size_t> past_until;
  std::vector<std::size_t> future_from;  // By node: its rows from this one on; kNone: none.
  bool in_past(core::NodeId node, std::size_t r) const {
    return node != core::kNobody && past_until[node - 1] != kNone && r <= past_until[node - 1];
  }
  bool in_future(core::NodeId node, std::size_t r) const {
    return node != core::kNobody && future_from[node - 1] != kNone && r >= future_from[node - 1];
  }
};

// The traffic on a link in a time range.
struct LinkTraffic {
  core::NodeId from{}, to{};
  std::uint64_t sent = 0, lost = 0;
  std::uint64_t again = 0, failed = 0;  // Among those sent; see core::Traffic.
  record::NameId most = 0;              // The most frequent message.
};

class Timeline {
 public:
  explicit Timeline(const record::Recording& recording);
  ~Timeline();

  // Continues indexing for about `budget`; true once it has caught up with the recording.
  bool catch_up(std::chrono::microseconds budget);
  const record::Recording& recording() const { return recording_; }
  // A unique id that, unlike an address, is never reused. For caches of its results.
  std::uint64_t unique_id() const { return identity_; }
  std::size_t rows() const;  // Known so far.
  core::Time end() const;    // The time of the last known row.

  // Rows [0, first_row_after) happened up to and including `at`.
  std::size_t first_row_after(core::Time at) const;
  std::size_t row_of(std::uint64_t event_id) const;  // kNone: not recorded.
  ClusterSnapshot snapshot_at(core::Time at) const;
  // For a node made of parts: the row of each part's last displayed state, after rows [0, rows).
  std::vector<std::size_t> part_state_rows(core::NodeId node, std::size_t rows) const;
  // The messages in flight at a time, ordered by send row, up to `at_most`.
  std::vector<InFlightMessage> in_flight_at(core::Time at, std::size_t at_most = kNone) const;
  std::size_t in_flight_count(core::Time at) const;
  // What went over the links in [from, to).
  std::vector<LinkTraffic> traffic_between(core::Time from, core::Time to) const;
  // The row of its delivery or drop; kNone: none yet, or not a send.
  std::size_t delivery_or_drop_row(std::size_t send_row) const;
  CausalCone causal_cone(std::size_t row) const;

  // The first node of its group or, if the group has shards, of its shard. Only nodes with the
  // same one compete to lead.
  core::NodeId first_peer(core::NodeId node) const;
  const std::vector<StateInterval>& state_intervals(core::NodeId node) const;
  const std::vector<PartRoleChange>& part_role_changes() const;  // In order of time.
  // In the order in which they were first seen.
  const std::vector<std::unique_ptr<Series>>& series() const;
  const Series* find(core::NodeId node, record::NameId metric) const;
  record::NameId metric_id(std::string_view metric) const;  // 0: it has no samples.
  const std::vector<Mark>& marks() const;
  // Rows of all changes of settings, in order.
  const std::vector<std::size_t>& setting_change_rows() const;
  // The number of events in each of `out.size()` equal parts of [from, to), for one node or all
  // (kNobody).
  void event_counts(core::Time from, core::Time to, core::NodeId node,
                    std::vector<std::uint32_t>& out) const;
  // A percentile of one timing, of one node or of all (kNobody), over each of `out.size()` equal
  // parts of [from, to); NaN where there is no sample. Within 1 % of the exact value.
  void percentile(record::NameId metric, core::NodeId node, double part, core::Time from,
                  core::Time to, std::vector<double>& out) const;
  // Of the rows that are known so far.
  const outcome::Account& account() const;
  // The stretch before a moment that everything on the screen describes. Valid until the next call.
  const outcome::Outcome& recent_outcome(core::Time at) const;

  std::size_t memory_usage() const;

 private:
  struct Impl;
  const record::Recording& recording_;
  const std::uint64_t identity_;
  std::unique_ptr<Impl> impl_;
};

}  // namespace timeline
