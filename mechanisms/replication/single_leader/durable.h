// A replica's durable state: the latest epoch it has seen, whether it is that epoch's primary, its
// log, and a snapshot of its data.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/membership/swim_agent.h"
#include "mechanisms/replication/single_leader/log.h"

namespace single_leader {

// From now on, this node rejects all earlier epochs.
struct SaveEpoch {
  Epoch epoch{};
  bool leads{};  // This node is the primary of the epoch.
  FIELDS(SaveEpoch, epoch, leads)
};
// Replaces the log from `first` on with these entries.
struct SaveEntries {
  Index first{};
  std::vector<Entry> entries;
  Index acknowledged{};  // On a primary: the last entry acknowledged to a client.
  FIELDS(SaveEntries, first, entries, acknowledged)
};
// The data as of `index`. The log starts after `base`.
struct SaveSnapshot {
  Index index{};
  Index base{};
  std::uint64_t base_bytes{};
  std::vector<EpochStart> history;  // Of the log up to `index`.
  core::Bytes store;                // An encoded Store.
  bool by_hand{};                   // The data was changed outside the log.
  bool replaces{};  // It came from the primary, and replaces the entire previous log.
  FIELDS(SaveSnapshot, index, base, base_bytes, history, store, by_hand, replaces)
};

struct Durable {
  SaveEpoch epoch;
  SaveSnapshot snapshot;       // index 0 and no store: none.
  std::vector<Entry> entries;  // The entries after the snapshot's base.
  Index acknowledged = 0;
  membership::SwimAgent::DurableMembers swim{};
  static constexpr std::tuple kParts{&Durable::swim};

  using Writes = core::Types<SaveEpoch, SaveEntries, SaveSnapshot>;
  void apply(const SaveEpoch& record) { epoch = record; }
  void apply(const SaveEntries& save) {
    CHECK(save.first > snapshot.base && save.first <= snapshot.base + entries.size() + 1);
    entries.resize(save.first - snapshot.base - 1);
    entries.insert(entries.end(), save.entries.begin(), save.entries.end());
    acknowledged = save.acknowledged;
  }
  void apply(const SaveSnapshot& newer) {
    if (newer.replaces) {
      entries.clear();
      acknowledged = 0;
    } else {
      CHECK(newer.base >= snapshot.base && newer.base - snapshot.base <= entries.size());
      entries.erase(entries.begin(),
                    entries.begin() + static_cast<std::ptrdiff_t>(newer.base - snapshot.base));
    }
    snapshot = newer;
    snapshot.replaces = false;
  }
  void write_snapshot(core::Step& step) const {
    step.persist(epoch);
    if (!snapshot.store.empty()) {
      SaveSnapshot whole = snapshot;
      whole.replaces = true;
      step.persist(whole);
    }
    if (!entries.empty() || acknowledged > 0)
      step.persist(SaveEntries{
          .first = snapshot.base + 1, .entries = entries, .acknowledged = acknowledged});
  }
};

}  // namespace single_leader
