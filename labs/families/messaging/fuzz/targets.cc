#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_log, draw_queue, draw_exactly_once, draw_orders, draw_ledger, draw_feed, draw_fork_join, draw_actors,
    draw_pubsub;

namespace {

std::vector<std::string> exactly_once_flaws() {
  return {"skip_abort",       "act_before_replicated", "accept_late_writes", "serve_open_transactions",
          "ignore_rejection", "skip_to_watermark",     "ignore_committed"};
}

std::vector<std::string> log_flaws() {
  auto flaws = own_flaws_of({"broker", "consumer", "controller"}, "raft");
  for (const auto& flaw : exactly_once_flaws()) std::erase(flaws, flaw);
  return flaws;
}

}  // namespace

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "log", .draw = draw_log, .flaws = log_flaws()});
  targets.push_back({.name = "queue", .draw = draw_queue, .flaws = flaws_of({"queue"})});
  targets.push_back({.name = "exactly-once", .draw = draw_exactly_once, .flaws = exactly_once_flaws()});
  targets.push_back({.name = "orders", .draw = draw_orders, .flaws = flaws_of({"order-service"})});
  targets.push_back({.name = "ledger", .draw = draw_ledger, .flaws = flaws_of({"ledger"})});
  targets.push_back({.name = "feed", .draw = draw_feed, .flaws = flaws_of({"feed"})});
  targets.push_back({.name = "fork-join", .draw = draw_fork_join, .flaws = flaws_of({"fork-join"})});
  targets.push_back({.name = "actors", .draw = draw_actors, .flaws = flaws_of({"actor-host"})});
  targets.push_back({.name = "pubsub", .draw = draw_pubsub, .flaws = flaws_of({"topic-broker"})});
}

}  // namespace catalog
