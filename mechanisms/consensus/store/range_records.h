// Messages between nodes about individual ranges, and the durable records that a node keeps for its
// ranges besides their logs.
#pragma once
#include <map>

#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/step.h"

namespace consensus {

// From a range's leader: the receiver is a member of this range.
struct Invite {
  RangeId range{};
  // The members of a Multi-Paxos group. Empty with Raft, whose log names them.
  std::vector<core::NodeId> paxos{};
  FIELDS(Invite, range, paxos)
};
// To the leader of the left neighbor: the full contents of the frozen range that begins at this
// point.
struct MergeRange {
  RangeId range{};
  std::string from;
  core::Bytes state;
  FIELDS(MergeRange, range, from, state)
};

// This node has had a copy of the range since a split created it, or since it was invited.
struct SaveRangeKept {
  RangeId range{};
  FIELDS(SaveRangeKept, range)
};
// The node has dropped its copy. If invited again, it must not vote in any term it has seen, since
// it may already have voted.
struct SaveRangeDropped {
  RangeId range{};
  std::uint64_t term{};
  FIELDS(SaveRangeDropped, range, term)
};
// The node has assigned this id to a range.
struct ReserveRangeId {
  RangeId range{};
  FIELDS(ReserveRangeId, range)
};

struct RangeRecords {
  struct Record {
    bool kept = false;
    std::uint64_t term = 0;
    friend bool operator==(const Record&, const Record&) = default;
  };
  std::map<RangeId, Record> ranges;  // Initial ranges that the node still has need no record.
  RangeId numbered = 0;

  using Writes = core::Types<SaveRangeKept, SaveRangeDropped, ReserveRangeId>;
  void apply(const SaveRangeKept& write) { ranges[write.range].kept = true; }
  void apply(const SaveRangeDropped& write) { ranges[write.range] = {false, write.term}; }
  void apply(const ReserveRangeId& write) { numbered = write.range; }
  void write_snapshot(core::Step& step) const {
    for (const auto& [range, record] : ranges) {
      if (!record.kept || record.term != 0)
        step.persist(SaveRangeDropped{.range = range, .term = record.term});
      if (record.kept) step.persist(SaveRangeKept{range});
    }
    if (numbered != 0) step.persist(ReserveRangeId{numbered});
  }
  bool was_dropped(RangeId range) const {
    const auto it = ranges.find(range);
    return it != ranges.end() && !it->second.kept;
  }
  friend bool operator==(const RangeRecords&, const RangeRecords&) = default;
};

}  // namespace consensus
