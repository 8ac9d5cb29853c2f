// The life of an order as a chain of events, and the database in which each service records its part.
#pragma once
#include <map>

#include "mechanisms/core/step.h"
#include "mechanisms/messaging/log/messages.h"
#include "mechanisms/traffic/clients/clients.h"

namespace events {

enum class Service : std::uint8_t { orders, payment, stock, shipping, email };
constexpr auto names(Service) { return std::array<std::string_view, 5>{"orders", "payment", "stock", "shipping", "email"}; }
enum class Stage : std::uint8_t { requested, placed, paid, declined, reserved, sold_out, refunded, shipped, notified, closed };
constexpr auto names(Stage) {
  return std::array<std::string_view, 10>{"requested", "placed",   "paid",    "declined", "reserved",
                                          "sold_out",  "refunded", "shipped", "notified", "closed"};
}

// No service calls another, and none knows the whole process: each reacts to events with an event of its own.
struct Reaction {
  Stage cause;
  Service service;
  Stage success, failure;
};
inline constexpr std::array kReactions{Reaction{Stage::placed, Service::payment, Stage::paid, Stage::declined},
                                       Reaction{Stage::paid, Service::stock, Stage::reserved, Stage::sold_out},
                                       Reaction{Stage::sold_out, Service::payment, Stage::refunded, Stage::refunded},
                                       Reaction{Stage::reserved, Service::shipping, Stage::shipped, Stage::shipped},
                                       Reaction{Stage::shipped, Service::email, Stage::notified, Stage::notified},
                                       Reaction{Stage::declined, Service::email, Stage::notified, Stage::notified},
                                       Reaction{Stage::refunded, Service::email, Stage::notified, Stage::notified},
                                       Reaction{Stage::notified, Service::orders, Stage::closed, Stage::closed}};

// One local transaction: the business change, the inbox row, the read position and the outbox row.
struct OrderChange {
  std::string order;
  Stage cause{}, result{};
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
struct CountStart {
  std::uint64_t starts{};
  FIELDS(CountStart, starts)
};

struct OrderDatabase {
  // The inbox keeps at least this many events of each stage. One service publishes a stage, and repeats only its last batch.
  static constexpr std::size_t kInboxRows = 1000;
  static constexpr std::size_t kRecentChanges = kInboxRows / 4;

  using Inbox = std::map<std::string, std::uint64_t>;  // By order: the number of the change that handled the event.
  std::vector<OrderChange> recent;
  std::uint64_t changes = 0;  // Including those that are no longer recent.
  std::map<Stage, Inbox> inbox;
  std::vector<OrderChange> outbox;
  std::map<std::string, core::Time> open;  // Orders that are not closed, and when they were placed.
  messaging::Offset next = 0;
  std::uint64_t starts = 0;
  FIELDS(OrderDatabase, recent, changes, inbox, outbox, open, next, starts)

  std::uint64_t first_recent() const { return changes - recent.size(); }
  const OrderChange& change(std::uint64_t number) const { return recent[number - first_recent()]; }
  bool handled(const std::string& order, Stage cause) const { return inbox.contains(cause) && inbox.at(cause).contains(order); }

  using Writes = core::Types<OrderChange, TrimOutbox, CountStart, OrderDatabase>;
  void apply(const OrderChange& made);
  void apply(const TrimOutbox& trim);
  void apply(const CountStart& count) { starts = count.starts; }
  void apply(const OrderDatabase& snapshot) { *this = snapshot; }
  void image(core::Step& step) const { step.persist(*this); }
};

}  // namespace events
