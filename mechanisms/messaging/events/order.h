// The life of an order as a chain of events, and the database in which each service records its
// part.
#pragma once
#include <map>

#include "mechanisms/core/step.h"
#include "mechanisms/messaging/log/messages.h"
#include "mechanisms/traffic/clients/clients.h"

namespace events {

enum class ServiceKind : std::uint8_t { orders, payment, stock, shipping, email };
constexpr auto names(ServiceKind) {
  return std::array<std::string_view, 5>{"orders", "payment", "stock", "shipping", "email"};
}
enum class OrderStage : std::uint8_t {
  requested,
  placed,
  paid,
  declined,
  reserved,
  sold_out,
  refunded,
  shipped,
  notified,
  closed
};
constexpr auto names(OrderStage) {
  return std::array<std::string_view, 10>{"requested", "placed",   "paid",     "declined",
                                          "reserved",  "sold_out", "refunded", "shipped",
                                          "notified",  "closed"};
}

// No service calls another, and none knows the whole process: each reacts to events with an event
// of its own.
struct ReactionRule {
  OrderStage cause;
  ServiceKind service;
  OrderStage success, failure;
};
inline constexpr std::array kReactions{
    ReactionRule{OrderStage::placed, ServiceKind::payment, OrderStage::paid, OrderStage::declined},
    ReactionRule{OrderStage::paid, ServiceKind::stock, OrderStage::reserved, OrderStage::sold_out},
    ReactionRule{OrderStage::sold_out, ServiceKind::payment, OrderStage::refunded,
                 OrderStage::refunded},
    ReactionRule{OrderStage::reserved, ServiceKind::shipping, OrderStage::shipped,
                 OrderStage::shipped},
    ReactionRule{OrderStage::shipped, ServiceKind::email, OrderStage::notified,
                 OrderStage::notified},
    ReactionRule{OrderStage::declined, ServiceKind::email, OrderStage::notified,
                 OrderStage::notified},
    ReactionRule{OrderStage::refunded, ServiceKind::email, OrderStage::notified,
                 OrderStage::notified},
    ReactionRule{OrderStage::notified, ServiceKind::orders, OrderStage::closed,
                 OrderStage::closed}};

// One local transaction: the business change, the inbox row, the read position and the outbox row.
struct OrderChange {
  std::string order;
  OrderStage cause{}, result{};
  core::Time at{};
  messaging::Offset next{};
  bool outbox{};
  FIELDS(OrderChange, order, cause, result, at, next, outbox)
};
// Deletes the oldest rows of the outbox.
struct TrimOutbox {
  std::uint64_t rows{};
  FIELDS(TrimOutbox, rows)
};
// Order names begin with the number of the start, so that none is used twice.
struct SaveStartCount {
  std::uint64_t starts{};
  FIELDS(SaveStartCount, starts)
};

struct OrderDatabase {
  // The inbox keeps at least this many events of each stage. One service publishes a stage, and
  // repeats only its last batch.
  static constexpr std::size_t kInboxRows = 1000;
  static constexpr std::size_t kRecentChanges = kInboxRows / 4;

  // By order: the number of the change that handled the event.
  using Inbox = std::map<std::string, std::uint64_t>;
  std::vector<OrderChange> recent;
  std::uint64_t changes = 0;  // Including those that are no longer recent.
  std::map<OrderStage, Inbox> inbox;
  std::vector<OrderChange> outbox;
  std::map<std::string, core::Time> open;  // Orders that are not closed, and when they were placed.
  messaging::Offset next = 0;
  std::uint64_t starts = 0;
  FIELDS(OrderDatabase, recent, changes, inbox, outbox, open, next, starts)

  std::uint64_t first_recent_change() const { return changes - recent.size(); }
  const OrderChange& change_at(std::uint64_t number) const {
    return recent[number - first_recent_change()];
  }
  bool was_handled(const std::string& order, OrderStage cause) const {
    return inbox.contains(cause) && inbox.at(cause).contains(order);
  }

  using Writes = core::Types<OrderChange, TrimOutbox, SaveStartCount, OrderDatabase>;
  void apply(const OrderChange& made);
  void apply(const TrimOutbox& trim);
  void apply(const SaveStartCount& count) { starts = count.starts; }
  void apply(const OrderDatabase& snapshot) { *this = snapshot; }
  void write_snapshot(core::Step& step) const { step.persist(*this); }
};

}  // namespace events
