// The shape of a range, and the commands that change it. They go through the range's own log, so
// all its copies change at the same index.
//
//   Split   The keys from a given point on become a new range, on the same nodes.
//   Begin   The new range's first command: the state it inherits from the old one.
//   Freeze  The range stops serving, and waits for its left neighbor to take over its keys.
//   Absorb  In the neighbor's log: takes over the frozen range's state.
//
// The leftmost range never freezes, so every frozen range is eventually absorbed, however many
// merges run at once.
#pragma once
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/packed.h"
#include "mechanisms/partitioning/table.h"

namespace consensus {

using RangeId = partitioning::ShardId;

struct Split {
  RangeId right{};
  std::string at;           // A point (partitioning/point.h).
  bool keeps_keys{};        // Flaws: the old range keeps serving the keys it gave away;
  bool forgets_sessions{};  // the new range does not know which requests were already applied.
  FIELDS(Split, right, at, keeps_keys, forgets_sessions)
};
struct InitRange {
  core::Bytes state;
  FIELDS(InitRange, state)
};
struct Freeze {
  FIELDS(Freeze)
};
struct Absorb {
  RangeId right{};
  core::Bytes state;
  FIELDS(Absorb, right, state)
};
using ShapeCommands = core::Types<Split, InitRange, Freeze, Absorb>;

struct Shape {
  partitioning::KeyOrder order = partitioning::KeyOrder::hash;
  partitioning::Range span{};
  // Incremented by each split and merge: if two ranges claim a key, the higher version wins.
  std::uint64_t version = 1;
  bool frozen{};
  // Merged into this range or an ancestor, so a duplicate Absorb has no effect.
  std::set<RangeId> absorbed{};
  FIELDS(Shape, order, span, version, frozen, absorbed)

  // The shape of a copy that has not learned its bounds yet.
  static Shape unknown() { return {partitioning::KeyOrder::hash, {}, 0, true, {}}; }

  bool serves_key(const std::string& key) const;
  bool can_split(const std::string& at) const;
  bool can_absorb(RangeId right, const Shape& its) const;
  // Returns the right-hand part.
  Shape split(const std::string& at);
  void absorb(RangeId right, const Shape& its);
};

// A range created by a split. The node adds a copy if it is one of the members.
struct NewRange {
  RangeId id{};
  std::vector<core::NodeId> nodes;
  core::Bytes state;
  friend bool operator==(const NewRange&, const NewRange&) = default;
};

// Applies a reshaping command to a range's state; returns false for any other command. `nodes` are
// the range's members as far as this copy knows, or nullopt during a membership change, when a
// split must wait. Throws Malformed. A State has shape(), freeze(), split_off(const Split&) and
// absorb(RangeId, State).
template <class State>
bool apply_shape_command(State& state, const core::Packed& command,
                         const std::optional<std::vector<core::NodeId>>& nodes,
                         std::vector<NewRange>& made) {
  if (const auto split = command.as<Split>(); split && nodes && state.shape().can_split(split->at))
    made.push_back({split->right, *nodes, core::encode(state.split_off(*split))});
  if (const auto begin = command.as<InitRange>()) state = core::decode<State>(begin->state);
  if (command.as<Freeze>()) state.freeze();
  if (const auto absorb = command.as<Absorb>()) {
    State right = core::decode<State>(absorb->state);
    if (state.shape().can_absorb(absorb->right, right.shape()))
      state.absorb(absorb->right, std::move(right));
  }
  return ShapeCommands::find(command.type(), []<class C>(std::type_identity<C>) {});
}

}  // namespace consensus
