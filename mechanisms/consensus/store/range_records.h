// Messages between nodes about individual ranges, and the durable records that a node keeps for its ranges besides their logs.
#pragma once
#include <map>

#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/step.h"

namespace consensus {

// From a range's leader: the receiver is a member of this range.
struct Invite {
  RangeId range{};
  std::vector<core::NodeId> paxos{};  // The members of a Multi-Paxos group. Empty with Raft, whose log names them.
  FIELDS(Invite, range, paxos)
};
// To the leader of the left neighbour: the full contents of the frozen range that begins at this point.
struct TakeOver {
  RangeId range{};
  std::string from;
  core::Bytes state;
  FIELDS(TakeOver, range, from, state)
};

// This node has had a copy of the range since a split created it, or since it was invited.
struct KeepRange {
  RangeId range{};
  FIELDS(KeepRange, range)
};
// The node has dropped its copy. If invited again, it must not vote in any term it has seen, since it may already have voted.
struct DropRange {
  RangeId range{};
  std::uint64_t term{};
  FIELDS(DropRange, range, term)
};
// The node has assigned this id to a range.
struct NumberRange {
  RangeId range{};
  FIELDS(NumberRange, range)
};

struct RangeRecords {
  struct Record {
    bool kept = false;
    std::uint64_t term = 0;
    friend bool operator==(const Record&, const Record&) = default;
  };
  std::map<RangeId, Record> ranges;  // Initial ranges that the node still has need no record.
  RangeId numbered = 0;

  using Writes = core::Types<KeepRange, DropRange, NumberRange>;
  void apply(const KeepRange& write) { ranges[write.range].kept = true; }
  void apply(const DropRange& write) { ranges[write.range] = {false, write.term}; }
  void apply(const NumberRange& write) { numbered = write.range; }
  void image(core::Step& step) const {
    for (const auto& [range, record] : ranges) {
      if (!record.kept || record.term != 0) step.persist(DropRange{range, record.term});
      if (record.kept) step.persist(KeepRange{range});
    }
    if (numbered != 0) step.persist(NumberRange{numbered});
  }
  bool dropped(RangeId range) const {
    const auto it = ranges.find(range);
    return it != ranges.end() && !it->second.kept;
  }
  friend bool operator==(const RangeRecords&, const RangeRecords&) = default;
};

}  // namespace consensus
