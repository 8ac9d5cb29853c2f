// The guarantees of the order services and the ledger.
#include "mechanisms/messaging/events/ledger.h"
#include "mechanisms/messaging/events/order_service.h"

namespace events {

std::string OrderService::Invariants::after(std::span<const OrderService* const> nodes,
                                            std::size_t stepped) {
  const OrderService* const reader = nodes[stepped];
  if (reader == nullptr) return "";
  if (std::string broken = check_duplicates(*reader); !broken.empty()) return broken;
  for (const OrderService* writer : nodes)
    if (writer != nullptr)
      if (std::string broken = check_gaps(*reader, *writer); !broken.empty()) return broken;
  return "";
}

std::string OrderService::Invariants::check_duplicates(const OrderService& reader) {
  const OrderDatabase& data = reader.data_;
  const std::uint64_t checked = std::exchange(unique_[reader.roster_.self], data.changes);
  for (std::uint64_t i = std::max(checked, data.first_recent_change()); i < data.changes; ++i)
    if (const OrderChange& made = data.change_at(i); data.inbox.at(made.cause).at(made.order) != i)
      return "An event takes effect once: `" + made.order + " " + core::text(made.cause) +
             "` was handled twice";
  return "";
}

// An outbox publishes in order, so an event is lost if the reader has handled the next one without
// it.
std::string OrderService::Invariants::check_gaps(const OrderService& reader,
                                                 const OrderService& writer) {
  std::uint64_t& checked = checked_[{reader.roster_.self, writer.roster_.self}];
  const OrderChange* missing = nullptr;
  for (std::uint64_t i = std::max(checked, writer.data_.first_recent_change());
       i < writer.data_.changes; ++i) {
    const OrderChange& made = writer.data_.change_at(i);
    if (made.outbox && reader.reaction_to(made.result) != nullptr) {
      const bool handled = reader.data_.was_handled(made.order, made.result);
      if (missing != nullptr)
        return handled ? "No event is lost: `" + missing->order + " " +
                             core::text(missing->result) + "` never arrived"
                       : "";
      if (!handled) missing = &made;
    }
    if (missing == nullptr) checked = i + 1;
  }
  return "";
}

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
