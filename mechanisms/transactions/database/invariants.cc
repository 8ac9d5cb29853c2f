#include "mechanisms/transactions/database/invariants.h"

namespace transactions {

std::string DatabaseInvariants::after(std::span<const Database* const> nodes, std::size_t stepped) {
  committed_.resize(nodes.size());
  const Database* const database = nodes[stepped];
  if (database == nullptr) return "";
  const std::string name = database->roster().names.display_name(database->roster().self);
  if (database->last_commit_timestamp() < committed_[stepped])
    return "Durability: " + name + " has forgotten commits " +
           std::to_string(database->last_commit_timestamp() + 1) + " to " +
           std::to_string(committed_[stepped]);
  committed_[stepped] = database->last_commit_timestamp();
  for (const auto& [id, commit] : database->last_step_outcomes())
    if (const auto [it, fresh] = outcomes_.emplace(id, commit); it->second != commit)
      return "Atomicity: " + name + " has " + (commit ? "committed" : "aborted") +
             " a transaction that another database has " + (commit ? "aborted" : "committed");
  if (database->preserves_total() && database->accounts_sum() != database->expected_sum())
    return "The sum of all accounts changes only by what transactions add: at " + name + " it is " +
           std::to_string(database->accounts_sum()) + " and should be " +
           std::to_string(database->expected_sum());
  return "";
}

}  // namespace transactions
