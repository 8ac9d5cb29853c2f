// What a database shows of itself (database.h).
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/interfaces/store/access.h"

namespace transactions {

struct KeyInsides {
  std::string key, value;
  std::uint64_t versions{};
  FIELDS(KeyInsides, key, value, versions)
};
struct StepInsides {
  std::string step;
  std::vector<Row> found;
  FIELDS(StepInsides, step, found)
};
struct TransactionInsides {
  std::string name, client;        // `T12`, `C1`
  std::vector<StepInsides> steps;  // That are done.
  std::vector<std::string> waits_for;
  FIELDS(TransactionInsides, name, client, steps, waits_for)
};
struct Insides {
  core::WorkerStats work;  // Transactions that run here, and those of them that wait.
  std::uint64_t in_doubt{}, versions{};
  std::int64_t accounts_sum{};
  std::vector<core::LockRow> locks;
  std::vector<KeyInsides> keys;                  // The first in their order.
  std::vector<TransactionInsides> transactions;  // The oldest that this database coordinates.
  std::vector<core::WaitEdge> waits;
  core::Tree index;                    // Of its keys.
  std::vector<core::KeyState> chains;  // With control=mvcc: the versions of some keys,
  std::vector<core::LogOverview>
      snapshots;  // and as of which commits the oldest transactions read.
  std::vector<core::CommitState> commits;
  FIELDS(Insides, work, in_doubt, versions, accounts_sum, locks, keys, transactions, waits, index,
         chains, snapshots, commits)
};
inline core::Picture picture(const Insides& shown) {
  core::Picture result{.workers = shown.work,
                       .tree = shown.index,
                       .locks = shown.locks,
                       .waits = shown.waits,
                       .strips = shown.snapshots,
                       .commits = shown.commits};
  for (const KeyInsides& row : shown.keys) result.values.push_back({row.key, row.value});
  if (!shown.chains.empty()) result.keys = core::KeysSummary{shown.index.keys, shown.chains};
  return result;
}

}  // namespace transactions
