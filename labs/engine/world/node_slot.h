// What a world keeps for each of its nodes: the node itself, its machine, clock and disk, its timers, the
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
#include "labs/engine/world/machine/machine.h"
#include "labs/engine/world/node_clock.h"
#include "labs/engine/world/regions/traffic_meter.h"
#include "mechanisms/core/containers/hash_table.h"

namespace world {

enum class RunState : std::uint8_t { down, up, paused };

struct TimerId {
  std::uint32_t kind = ~0u;  // An index into World::labels_.
  std::uint64_t key = 0;
  friend auto operator<=>(const TimerId&, const TimerId&) = default;
};

inline constexpr core::Time kNoEntry = core::Time::max();

// A timer that is reset repeatedly, like an election timer, keeps its one queue entry. If that
// entry comes up too early, it is rescheduled.
struct ArmedTimer {
  TimerId id;
  core::Time due{};               // When it fires,
  core::Time planned = kNoEntry;  // and when its queue entry comes up, which is never later.
  std::uint64_t generation = 0;   // That entry's generation; older entries are ignored.
  core::Duration work{};          // The CPU time that it stands for, if it is work.
  static std::size_t hash(const TimerId& of) { return core::Rng(of.key * 1021 + of.kind).next(); }
};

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
  core::Time ready;  // Since when it could have been handled.
};

// What a step is about: since when it could have been taken, and how many messages it receives.
struct StepInput {
  core::Time ready;
  std::size_t messages = 0;
};

// Where something of a part is in a list.
struct IndexByPart {
  std::pair<record::NameId, std::uint64_t> id{};
  std::uint32_t index = 0;
  static std::size_t hash(const decltype(id)& of) {
    return core::Rng(of.second * 1021 + of.first).next();
  }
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
  core::Time computed;  // When its core is done with it.
};

// See mechanisms/interfaces/transport.h.
struct HostedTransport {
  const Kind* kind = nullptr;
  ClonePtr<AnyNode> node;  // Null if there is none, or its node is down.
  ClonePtr<InvariantChecker> checker;

  bool handles(core::TypeId message) const;
};

// What every step reads comes first, so that it takes few cache lines.
struct NodeSlot {
  ClonePtr<AnyNode> node;  // Null when it is down.
  RunState condition = RunState::down;
  bool busy = false;                 // In the middle of a durable write or of a slow step.
  bool awaits_core = false;          // It will be woken when one is free for its inbox.
  bool is_checked = false;           // Its group's invariant checker sees it.
  core::Duration slow{};             // The time that each step takes.
  std::size_t group = 0, place = 0;  // Which group or shard of a group, and which of its nodes.
  NodeClock clock;
  Machine machine;
  core::Rng rng;
  core::UniqueNumbers numbers;
  // The role's string constant: equal pointers mean equal roles.
  const char* role_word = nullptr;
  record::NameId role = 0;
  std::uint64_t epoch = 0;
  core::Bytes shown;  // Its last displayed state.
  // Effects of steps that are not released yet, in order ...
  std::vector<PendingEffects> pending;
  std::size_t in_sync = 0;  // ... of which this many belong to the write in progress.
  HostedTransport transport;
  ByzantineState liar;
  std::deque<InboxItem> inbox;
  core::HashTable<ArmedTimer> timers;
  std::vector<MetricValue> tallies;
  core::HashTable<IndexByPart> tally_indexes;  // A cache, by part and the metric's address.

  const Kind* kind = nullptr;
  core::Roster roster;
  SettingValues settings;  // The group's, plus later changes.
  // Counts starts and crashes; entries scheduled in an earlier life are ignored.
  std::uint32_t life = 0;
  Disk disk;
  bool finish_on_resume = false;  // The write ended while the node was paused.
  bool has_violated = false;      // It has reported a violation. Only its first is recorded.
  TrafficMeter traffic;
  std::map<record::NameId, core::Bytes> shown_parts;  // The last displayed state of each part.
};

}  // namespace world
