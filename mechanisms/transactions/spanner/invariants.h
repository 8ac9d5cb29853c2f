// What the nodes promise together (spanner.h), checked after their steps.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {

// Atomicity: a transaction that one range has committed is aborted by none.
// The sum of all accounts, over all ranges at one timestamp, equals what the transactions up to
// then have added. Transfers do not change it.
class Invariants {
 public:
  std::string after(std::span<const Spanner* const> nodes, std::size_t stepped);

 private:
  std::string check_sum(std::span<const Spanner* const> nodes);

  std::size_t until_sum_ = 0;  // Steps until the accounts are added up again.
  static constexpr std::size_t kWatched = 20'000;
  std::map<TransactionId, bool> outcomes_;  // Of the latest transactions, up to kWatched.
  // By node: the number of decisions seen for each range.
  std::vector<std::map<RangeId, std::uint64_t>> decisions_checked_;
};

}  // namespace spanner
