// A thin router in front of cells: complete copies of a system that share nothing, so that a
// failure reaches only the users of one. See Reducing the Scope of Impact with Cell-Based
// Architecture (AWS, 2023). A request's key names its user. A key such as `eu-west-1/anna` goes only
// to cells in that region, which is geographic sharding.
//
// The first router moves a user (moving.cc): all routers freeze the key and drain its requests; it
// reads the value from the old cell and writes it to the new one, switches, and deletes the old.
//
// Guarantees
//   1. No two routers send one key to different cells.
//   2. If the cells are linearizable, so is each key across its moves. This assumes that no write
//      takes effect more than kQuarantine after it has timed out.
//   3. A move that fails leaves the user in the old cell.
#pragma once
#include <set>

#include "mechanisms/interfaces/identity.h"
#include "mechanisms/partitioning/cells/cell_map.h"
#include "mechanisms/serving/invariants.h"
#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/upstreams.h"

namespace cells {

inline constexpr core::Metric kMoves{"cell_moves_total", core::Metric::Kind::counter, "users",
                                     "Users that were moved to another cell."};

// Known bugs, each read at exactly one `if`.
struct Flaws {
  bool move_without_freeze{};
  bool ignore_home_region{};
  FIELDS(Flaws, move_without_freeze, ignore_home_region)
  static constexpr std::array kDeclared{
      core::Setting{"move_without_freeze", "", "", "",
                    "The old cell keeps serving a user while their data is copied."},
      core::Setting{"ignore_home_region", "", "", "",
                    "Hashes every key over all cells, wherever they are."}};
};

struct RouterSettings {
  serving::RequestQueue::Settings requests = default_queue();
  core::Duration move_timeout = std::chrono::seconds(3);
  Flaws flaws;
  FIELDS(RouterSettings, requests, move_timeout, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"move_timeout", "1ms", "1h", "", "A move that takes longer is given up."}};
  core::Contract contract(const core::GroupContext& group) const;

 private:
  static serving::RequestQueue::Settings default_queue();
};

class Router {
 public:
  enum class TimerKind : std::uint8_t {
    resend,      // Some router has not confirmed the map.
    move,        // The routers have not drained the key in time.
    quarantine,  // The writes of a failed move can no longer arrive.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"resend", "move", "quarantine"};
  }
  struct Insides {
    core::WorkerStats work;
    std::vector<core::BreakerView> breakers;
    std::map<std::string, std::string> moved;  // A few of them, with where they are.
    FIELDS(Insides, work, breakers, moved)
    friend core::Picture picture(const Insides& shown) {
      core::Picture drawn{.workers = shown.work, .switches = shown.breakers};
      for (const auto& [key, where] : shown.moved) drawn.values.push_back({key, where});
      return drawn;
    }
  };
  class Invariants {
   public:
    std::string after(std::span<const Router* const> all, std::size_t stepped);

   private:
    serving::PathInvariants<Router> path_;
  };
  using Messages =
      serving::WithUpstreamMessages<serving::Request, serving::Probe, serving::Invalidate, CellMap,
                                    CellMapApplied, interfaces::OwnToken>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Requests = core::Types<serving::Request>;
  using Timers = core::Types<TimerKind, serving::QueueTimer, serving::UpstreamTimer>;
  using Durable = CellMap;
  using Settings = RouterSettings;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{core::AdminCommand{
      "move KEY CELL", "Move a user and their data to the cell with this number."}};
  static constexpr auto kMetrics = core::concat_metrics(
      serving::kQueueMetrics, metrics_of(serving::kUpstream), std::array{&kMoves});

  Router(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const serving::Request& m) {
    queue_.on_request(step, from, m);
  }
  // A cell that is down must not take the router with it.
  void on_message(Step& step, core::NodeId from, const serving::Probe& m) {
    queue_.on_probe(step, from, m, true);
  }
  void on_message(Step& step, core::NodeId from, const serving::UpstreamMessage auto& m) {
    cells_.on_message(step, from, m);
    drain_results(step);
  }
  void on_message(Step&, core::NodeId, const serving::Invalidate&) {}
  void on_message(Step& step, core::NodeId from, const CellMap& m);
  void on_message(Step& step, core::NodeId from, const CellMapApplied& m);
  void on_message(Step&, core::NodeId from, const interfaces::OwnToken& m) {
    if (from == identity_) own_token_ = m.authorization;
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<serving::QueueTimer> timer);
  void on_timer(Step& step, serving::UpstreamClient::Timer timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t, std::string_view setting,
                             std::string_view value);
  std::string on_admin_command(Step& step, std::string_view line);
  const Insides& insides() const { return shown_; }
  core::RoleInfo role_info() const { return {"router", 0}; }

  // For serving::PathInvariants.
  const serving::RequestQueue* request_queue() const { return &queue_; }
  const serving::Upstreams& upstreams() const { return cells_; }
  serving::OpenConnections connections() const { return {}; }

 private:
  static constexpr core::Duration kQuarantine = std::chrono::seconds(30);
  static constexpr core::Duration kResend = std::chrono::milliseconds(100);
  static constexpr std::size_t kMaxHeld = 1000;
  static constexpr serving::UpstreamClient::Tag kMoveTag =
      ~std::uint64_t{0};  // Others are tickets.

  struct Move {
    enum class Phase { draining, reading, writing, deleting };
    std::string key;
    Cell from{}, to{};
    core::Time deadline{};
    Phase phase = Phase::draining;
  };

  // router.cc
  std::vector<Cell> allowed_cells(const std::string& key) const;
  std::optional<Cell> serving_cell(const std::string& key) const;  // None while it is frozen.
  void route(Step& step, serving::Ticket ticket);
  void drain_results(Step& step);
  void report_metrics(Step& step);

  // moving.cc
  bool is_first() const { return id_ == peers_.front(); }
  bool is_drained() const { return !map_.frozen || !open_keys_.contains(*map_.frozen); }
  std::string move_error(const std::string& key, Cell to) const;
  void publish_map(Step& step);
  void apply_map(Step& step);
  void send_map(Step& step);
  bool try_begin_copy(Step& step);
  void call_for_move(Step& step, Move::Phase phase, core::Function function,
                     std::string value = "");
  void on_move_result(Step& step, const serving::Reply& reply);
  void end_move(Step& step, bool may_write);

  core::NodeId id_;
  core::NodeId identity_;  // The identity provider's library, if any.
  std::vector<core::NodeId> peers_;
  core::NodeNames names_;
  Settings settings_;
  serving::RequestQueue queue_;
  serving::Upstreams cells_;           // A connection for each.
  std::vector<core::Region> regions_;  // By cell.
  CellMap map_;
  std::multiset<std::string> open_keys_;  // Of the requests that a cell has not answered yet.
  std::vector<serving::Ticket> held_;     // Requests for the frozen key.
  // Only in the first router.
  std::optional<Move> move_;
  std::string own_token_;               // For moves, never for the requests of others.
  std::set<core::NodeId> unconfirmed_;  // The routers that have not applied the map.
  Insides shown_;
};

}  // namespace cells
