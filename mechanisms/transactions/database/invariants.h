// The invariants of a group of databases (database.h), checked after every step of any of them.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/transactions/database/database.h"

namespace transactions {

class DatabaseInvariants {
 public:
  // `all` is in group order, with null for a database that is down. Describes the invariant that
  // the step of `all[stepped]` violated, or returns an empty string.
  std::string after(std::span<const Database* const> nodes, std::size_t stepped);

 private:
  std::map<TransactionId, bool> outcomes_;  // For distributed transactions.
  std::vector<Timestamp> committed_;        // By database, the last commit that was seen there.
};

}  // namespace transactions
