// The guarantees of the ledger.
#include "mechanisms/messaging/events/ledger.h"

namespace events {

std::string Ledger::Invariants::after(std::span<const Ledger* const> nodes, std::size_t stepped) {
  const Ledger* const node = nodes[stepped];
  if (node == nullptr) return "";
  for (const messaging::Record& record : node->fetched_) {
    if (record.offset != before_.size() - 1) continue;
    before_.push_back(before_.back());
    const auto event = AccountEvent::from_record(record);
    if (!event) continue;
    AccountRow& balance = balances_[event->account];
    if (event->version != balance.version + 1) continue;
    balance = {event->version, balance.value + event->amount};
    if (balance.value < 0)
      return "No account is overdrawn: " + event->account + " has " + std::to_string(balance.value);
    if (event->amount > 0) before_.back().deposited += event->amount;
    else before_.back().withdrawn -= event->amount;
  }
  const Projection& table = node->table_;
  if (table.next >= before_.size()) return "";
  const Sums& sums = before_[table.next];
  const std::int64_t expected =
      table.view == ViewType::balance ? sums.deposited - sums.withdrawn : sums.withdrawn;
  if (table.total() == expected) return "";
  return "A projection equals a replay of the log: at offset " + std::to_string(table.next) +
         " the total " + core::text(table.view) + " is " + std::to_string(table.total()) +
         " instead of " + std::to_string(expected);
}

}  // namespace events
