// The life of an order as a chain of events, and the database in which each service records its part.
#pragma once
#include <deque>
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
  using Event = std::pair<std::string, Stage>;
  std::vector<OrderChange> changes;
  std::map<Event, std::size_t> inbox;  // The events that were handled, and by which change.
  std::deque<OrderChange> outbox;
  std::map<std::string, core::Time> open;  // Orders that are not closed, and when they were placed.
  messaging::Offset next = 0;
  std::uint64_t trimmed = 0, starts = 0;

  bool handled(const std::string& order, Stage cause) const { return inbox.contains({order, cause}); }

  using Writes = core::Types<OrderChange, TrimOutbox, CountStart>;
  void apply(const OrderChange& change) {
    inbox.emplace(Event{change.order, change.cause}, changes.size());
    changes.push_back(change);
    next = std::max(next, change.next);
    if (change.outbox) outbox.push_back(change);
    if (change.result == Stage::placed) open[change.order] = change.at;
    if (change.result == Stage::closed) open.erase(change.order);
  }
  void apply(const TrimOutbox& trim) {
    for (std::uint64_t i = 0; i < trim.rows && !outbox.empty(); ++i, ++trimmed) outbox.pop_front();
  }
  void apply(const CountStart& count) { starts = count.starts; }
  void image(core::Step& step) const {
    for (const OrderChange& change : changes) step.persist(change);
    step.persist(TrimOutbox{trimmed});
    step.persist(CountStart{starts});
  }
};

}  // namespace events
