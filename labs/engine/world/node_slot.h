// What a world keeps for each of its nodes: the node itself, its clock and disk, its timers, the
// input that waits for it, and the effects that are not released yet.
#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "labs/engine/record/event.h"
#include "labs/engine/world/any_node.h"
#include "labs/engine/world/byzantine_node.h"
#include "labs/engine/world/disk.h"
#include "labs/engine/world/node_clock.h"
#include "labs/engine/world/regions/traffic_meter.h"

namespace world {

enum class RunState : std::uint8_t { down, up, paused };

// A timer that is reset repeatedly, like an election timer, keeps its one queue entry. If that
// entry comes up too early, it is rescheduled.
struct ArmedTimer {
  std::uint32_t kind;  // An index into World::labels_.
  std::uint64_t key;
  core::Time due{};  // When it fires,
  // and when its queue entry comes up, which is never later. kNoEntry: it has none.
  core::Time planned{};
  std::uint64_t generation = 0;  // That entry's generation; older entries are ignored.
  bool operator<(const ArmedTimer& o) const { return kind != o.kind ? kind < o.kind : key < o.key; }
};

inline constexpr core::Time kNoEntry = core::Time::max();

struct TimerExpiry {
  core::NodeId node;
  std::uint32_t kind;
  std::uint64_t key;
  std::uint64_t generation;
};

struct InboxItem {  // An inbox item: a packet, or a timer that fired.
  bool is_timer;
  std::uint32_t packet;
  TimerExpiry timer;
};

struct MetricValue {  // A metric of one node, or of its part.
  const core::Metric* metric;
  record::NameId part;
  record::NameId name;
  double value;
  bool said;
};

struct PendingEffects {
  core::Effects effects;
  std::uint64_t cause;  // The event that began the step.
};

struct NodeSlot {
  const Kind* kind = nullptr;
  std::size_t group = 0, place = 0;  // Which group or shard of a group, and which of its nodes.
  core::Roster roster;
  SettingValues settings;  // The group's, plus later changes.
  ClonePtr<AnyNode> node;  // Null when it is down.
  RunState condition = RunState::down;
  bool busy = false;  // In the middle of a durable write or of a slow step.
  // Counts starts and crashes; entries scheduled in an earlier life are ignored.
  std::uint32_t life = 0;
  core::Duration slow{};  // The time that each step takes.
  NodeClock clock;
  core::Rng rng;
  core::UniqueNumbers numbers;
  Disk disk;
  ByzantineState liar;
  std::vector<ArmedTimer> timers;  // Sorted.
  std::deque<InboxItem> inbox;
  // Effects of steps that are not released yet, in order ...
  std::vector<PendingEffects> pending;
  std::size_t in_sync = 0;        // ... of which this many belong to the write in progress.
  bool finish_on_resume = false;  // The write ended while the node was paused.
  std::vector<MetricValue> tallies;
  TrafficMeter traffic;
  core::Bytes shown;                                  // Its last displayed state,
  std::map<record::NameId, core::Bytes> shown_parts;  // and that of each part.
  // The role's string constant: equal pointers mean equal roles.
  const char* role_word = nullptr;
  record::NameId role = 0;
  std::uint64_t epoch = 0;
};

}  // namespace world
