// A Raft server's durable state: its term, vote and log (figure 2), and its snapshot.
#pragma once
#include "mechanisms/consensus/raft/log.h"
#include "mechanisms/core/step.h"

namespace raft {

struct SaveVote {
  Term term{};
  core::NodeId voted_for{};
  FIELDS(SaveVote, term, voted_for)
};
// Replaces the log from `first` on with these entries.
struct SaveEntries {
  Index first{};
  std::vector<Entry> entries;
  FIELDS(SaveEntries, first, entries)
};
struct SaveSnapshot {
  Index index{};
  Term term{};
  Configuration config;
  core::Bytes state;  // The owner's state after all commands up to the index.
  FIELDS(SaveSnapshot, index, term, config, state)
};

struct Durable {
  Term term = 0;
  core::NodeId voted_for = core::kNobody;
  SaveSnapshot snapshot;       // index 0: none.
  std::vector<Entry> entries;  // The entries after the snapshot.

  using Writes = core::Types<SaveVote, SaveEntries, SaveSnapshot>;
  void apply(const SaveVote& vote) {
    term = vote.term;
    voted_for = vote.voted_for;
  }
  void apply(const SaveEntries& save) {
    CHECK(save.first > snapshot.index && save.first <= snapshot.index + entries.size() + 1);
    entries.resize(save.first - snapshot.index - 1);
    entries.insert(entries.end(), save.entries.begin(), save.entries.end());
  }
  void apply(const SaveSnapshot& newer) {
    if (newer.index <= snapshot.index) return;
    const std::uint64_t replaced = newer.index - snapshot.index;
    const bool follows = replaced <= entries.size() && entries[replaced - 1].term == newer.term;
    if (follows)
      entries.erase(entries.begin(), entries.begin() + static_cast<std::ptrdiff_t>(replaced));
    else entries.clear();
    snapshot = newer;
  }
  void write_snapshot(core::Step& step) const {
    step.persist(SaveVote{.term = term, .voted_for = voted_for});
    if (snapshot.index > 0) step.persist(snapshot);
    if (!entries.empty())
      step.persist(SaveEntries{.first = snapshot.index + 1, .entries = entries});
  }
};

}  // namespace raft
