// Services that handle orders through events in a log. The nodes of a group take the five services
// of order.h in turn.
//
// A service has to change its database and publish an event, and no transaction spans both. With a
// transactional outbox (Richardson, Microservices Patterns, 2018, section 3.3.7) the event is
// committed with the change, and relayed to the log afterwards.
//
// Guarantees
//   1. A service acts on an event at most once, unless a copy arrives a thousand orders late.
//   2. It misses no event that went through an outbox.
#pragma once
#include <deque>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/messaging/events/log_client.h"
#include "mechanisms/messaging/events/order.h"

namespace events {

enum class PublishMode : std::uint8_t { outbox, after_commit, before_commit };
constexpr auto names(PublishMode) {
  return std::array<std::string_view, 3>{"outbox", "after-commit", "before-commit"};
}

struct OrderFlaws {
  bool skip_inbox = false;
  bool trim_on_send = false;
  FIELDS(OrderFlaws, skip_inbox, trim_on_send)
  static constexpr std::array kDeclared{
      core::Setting{"skip_inbox", "", "", "",
                    "Does not check whether it has already handled an event."},
      core::Setting{
          "trim_on_send", "", "", "",
          "Deletes outbox rows when they are sent, before the broker acknowledges them."}};
};

struct OrderSettings {
  PublishMode publish = PublishMode::outbox;
  double rate = 10;
  double failures = 0.1;
  core::Duration overdue = std::chrono::milliseconds(1000);
  OrderFlaws flaws;
  FIELDS(OrderSettings, publish, rate, failures, overdue, flaws)
  static constexpr std::array kDeclared{
      core::Setting{
          "publish", "", "", "",
          "Publish events through the outbox, or as a second write after or before the commit."},
      core::Setting{"rate", "0", "1000", "/s", "How many orders are placed."},
      core::Setting{"failures", "0", "1", "",
                    "Share of payments that are declined, and of items that are sold out."},
      core::Setting{"overdue", "1ms", "1h", "",
                    "An order that is open for longer counts as overdue."}};
};

inline constexpr core::Metric kPlaced{"orders_placed_total", core::Metric::Kind::counter, "orders",
                                      "Orders that were saved."};
inline constexpr core::Metric kClosed{"orders_closed_total", core::Metric::Kind::counter, "orders",
                                      "Orders that were shipped or cancelled.",
                                      core::BetterDirection::higher};
inline constexpr core::Metric kOverdue{"orders_overdue", core::Metric::Kind::gauge, "orders",
                                       "Orders that have been open for too long.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kPhantoms{"orders_phantom_total", core::Metric::Kind::counter,
                                        "orders", "Orders that were processed but never saved.",
                                        core::BetterDirection::lower};
inline constexpr core::Metric kOrderTime{"order_latency_ms", core::Metric::Kind::timing, "ms",
                                         "From placing an order to closing it.",
                                         core::BetterDirection::lower};
inline constexpr core::Metric kOutbox{"outbox_rows", core::Metric::Kind::gauge, "events",
                                      "Committed events that the log has not acknowledged."};
inline constexpr core::Metric kDuplicates{
    "inbox_duplicates_total", core::Metric::Kind::counter, "events",
    "Events that were skipped because they had been handled."};

class OrderService {
 public:
  enum class TimerKind : std::uint8_t { order, audit };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"order", "audit"};
  }
  struct Insides {
    std::uint64_t changes{}, unpublished{}, open{};
    std::vector<std::string> newest{};
    FIELDS(Insides, changes, unpublished, open, newest)
    friend core::Picture picture(const Insides& shown) {
      return {.log = core::LogTail{
                  shown.changes, shown.changes - std::min(shown.changes, shown.unpublished),
                  std::vector<std::uint64_t>(shown.newest.size(), 1), shown.newest}};
    }
  };
  class Invariants {
   public:
    std::string after(std::span<const OrderService* const> nodes, std::size_t stepped);

   private:
    std::string check_duplicates(const OrderService& reader);
    std::string check_gaps(const OrderService& reader, const OrderService& writer);
    // By reader: how many of its changes are known to be no repeats.
    std::map<core::NodeId, std::uint64_t> unique_;
    std::map<std::pair<core::NodeId, core::NodeId>, std::uint64_t>
        checked_;  // By reader and writer: how many of the writer's changes.
  };
  using Messages = core::Types<messaging::PollReply, messaging::ProduceReply, messaging::Leaders>;
  using Requests = LogClient::Requests;
  using Timers = core::Types<TimerKind, LogClient::TimerKind>;
  using Durable = OrderDatabase;
  using Settings = OrderSettings;
  static constexpr std::array kAdminCommands{core::AdminCommand{"order", "Place an order."}};
  static constexpr std::array kMetrics{&kClosed, &kOverdue,  &kOutbox,    &kOrderTime,
                                       &kPlaced, &kPhantoms, &kDuplicates};

  OrderService(const core::Roster& roster, const Settings& settings, Durable durable)
      : roster_(roster),
        settings_(settings),
        data_(std::move(durable)),
        log_(roster),
        unpublished_(data_.outbox.begin(), data_.outbox.end()) {}
  void start(core::Step& step);
  void on_message(core::Step& step, core::NodeId, const messaging::PollReply& m);
  void on_message(core::Step& step, core::NodeId, const messaging::ProduceReply& m);
  void on_message(core::Step& step, core::NodeId, const messaging::Leaders& m) {
    log_.on_leaders(step, m);
  }
  void on_timer(core::Step& step, core::Timer<TimerKind> timer);
  void on_timer(core::Step& step, core::Timer<LogClient::TimerKind> timer) {
    log_.retry(step, timer.kind);
  }
  void on_settings(core::Step& step, const Settings& settings);
  std::string on_admin_command(core::Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const;

 private:
  bool hosts_service(ServiceKind service) const {
    return roster_.peers[static_cast<std::size_t>(service) % roster_.peers.size()] == roster_.self;
  }
  const ReactionRule* reaction_to(OrderStage cause) const;  // Null if another service handles it.
  bool is_duplicate(const std::string& order, OrderStage cause) const;
  void schedule_order(core::Step& step) const;
  void place_order(core::Step& step);
  void handle_event(core::Step& step, const messaging::Record& event);
  void commit_and_queue_event(core::Step& step, OrderChange made);
  void commit_change(core::Step& step, const OrderChange& made);
  void relay_outbox(core::Step& step);
  void trim_outbox(core::Step& step);
  void report_overdue_orders(core::Step& step);

  core::Roster roster_;
  Settings settings_;
  Durable data_;
  LogClient log_;
  std::deque<OrderChange> unpublished_;  // Only those that are also in the outbox survive a crash.
  std::uint64_t rows_in_flight_ = 0;     // Outbox rows to delete when the broker answers.
  std::uint64_t orders_ = 0;             // Placed since the last start.
  bool overdue_ = false;
};

}  // namespace events
