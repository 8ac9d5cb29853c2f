// Routing requests. moving.cc changes where they go.
#include "mechanisms/partitioning/cells/router.h"

#include <algorithm>

#include "mechanisms/serving/shadow_writes.h"

namespace cells {
namespace {

// Each cell gets its own pool, breakers and budgets, so that none suffers for another.
core::Roster with_connection_per_cell(core::Roster roster) {
  for (const core::Connection& all : std::exchange(roster.upstream, {}))
    for (std::size_t i = 0; i < all.cells; ++i) {
      core::Connection& cell = roster.upstream.emplace_back(all);
      if (all.cells > 1) cell.group += " in cell " + std::to_string(i + 1);
      cell.nodes = core::equal_share(all.nodes, i, all.cells);
      cell.libraries = core::equal_share(all.libraries, i, all.cells);
    }
  return roster;
}

}  // namespace

serving::RequestQueue::Settings RouterSettings::default_queue() {
  serving::RequestQueue::Settings queue;
  queue.work.workers = 4;
  queue.work.time = core::Distribution::exponential(std::chrono::microseconds(50));
  return queue;
}

core::Contract RouterSettings::contract(const core::GroupContext& group) const {
  using core::Function;
  core::Contract result = serving::RoutingSettings{}.forwarding_contract(group);
  serving::offer_interchangeable_nodes(result.offer, group);
  // These may touch several users.
  result.offer.operations = result.offer.operations - core::kQueryOperations -
                            core::Operations{Function::txn, Function::scan};
  if (group.connections.size() > 1)
    result.error =
        "it needs exactly one connection, to the group with `cells` that takes the requests";
  else if (!group.connections.empty() && result.offer.operations.empty())
    result.error = "`" + group.connections[0].group +
                   "` serves no requests for a single key. Put a service in front of it";
  else if (group.identity_providers.size() > 1)
    result.error = "it can use only one authorization server. Remove the other connections";
  return result;
}

Router::Router(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      identity_(roster.identity),
      peers_(roster.peers),
      names_(roster.names),
      settings_(settings),
      queue_(settings.requests),
      cells_(with_connection_per_cell(roster), {}),
      map_(std::move(durable)) {
  for (const core::Connection& cell : cells_.connections())
    regions_.push_back(roster.locations.of(cell.nodes.front()).region);
}

void Router::start(Step& step) {
  queue_.start(step);
  cells_.start(step);
  if (is_first() && identity_ != core::kNobody)
    step.send(identity_, interfaces::StartChecking{.needs_own_token = true});
  // It may have crashed during a move.
  if (is_first() && map_.version > 0) end_move(step, map_.may_write);
}

void Router::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  queue_.set(step, settings.requests);
}

void Router::on_connection_setting(Step& step, std::size_t, std::string_view setting,
                                   std::string_view value) {
  for (Cell cell = 0; cell < regions_.size(); ++cell) cells_.set(step, cell, setting, value);
  drain_results(step);
}

void Router::on_timer(Step& step, core::Timer<serving::QueueTimer> timer) {
  switch (timer.kind) {
    case serving::QueueTimer::served:
      if (queue_.try_answer_probe(step, timer.key)) break;
      queue_.release_worker(step, timer.key);
      route(step, timer.key);
      break;
    case serving::QueueTimer::turn:
      queue_.on_delay_elapsed(step, timer.key);
      break;
    case serving::QueueTimer::measure:
      report_metrics(step);
      break;
  }
  drain_results(step);
}

void Router::on_timer(Step& step, serving::UpstreamClient::Timer timer) {
  cells_.on_timer(step, timer);
  drain_results(step);
}

std::vector<Cell> Router::allowed_cells(const std::string& key) const {
  const core::Region home = core::home_region(key);
  std::vector<Cell> allowed;
  for (Cell cell = 0; cell < regions_.size(); ++cell)
    if (home == core::Region::none || home == regions_[cell] || settings_.flaws.ignore_home_region)
      allowed.push_back(cell);
  return allowed;
}

std::optional<Cell> Router::serving_cell(const std::string& key) const {
  const std::vector<Cell> allowed = allowed_cells(key);
  if (allowed.empty() || (map_.frozen == key && !settings_.flaws.move_without_freeze))
    return std::nullopt;
  return map_.cell_of(key, allowed);
}

void Router::route(Step& step, serving::Ticket ticket) {
  const serving::RequestQueue::OpenRequest& open = *queue_.find(ticket);
  const std::string& key = open.request.key;
  if (const std::optional<Cell> cell = serving_cell(key)) {
    if (try_skip_shadow_write(step, queue_, ticket, cells_.connections()[*cell])) return;
    open_keys_.insert(key);
    return cells_[*cell].call(step, ticket, open.request, open.until);
  }
  if (map_.frozen == key && held_.size() < kMaxHeld) return held_.push_back(ticket);
  const std::string reason =
      map_.frozen == key
          ? "the user is being moved"
          : "there is no cell in " + std::string(core::name_of(core::home_region(key)));
  queue_.answer(step, ticket, make_reply(serving::Status::unavailable, reason));
}

void Router::drain_results(Step& step) {
  do {
    while (auto result = cells_.take_result()) {
      if (result->tag == kMoveTag) {
        on_move_result(step, result->reply);
        continue;
      }
      open_keys_.erase(open_keys_.find(queue_.find(result->tag)->request.key));
      result->reply.version = 0;  // Those of different cells cannot be compared.
      queue_.answer(step, result->tag, std::move(result->reply));
    }
  } while (try_begin_copy(step));
}

void Router::report_metrics(Step& step) {
  constexpr std::size_t kShown = 8;
  queue_.report_metrics(step);
  for (serving::UpstreamClient& cell : cells_) cell.advance(step);
  shown_ = {.work = queue_.worker_stats(), .breakers = {}, .moved = {}};
  serving::UpstreamInsides calls;
  cells_.add_to_insides(step.now, shown_.breakers, calls);
  for (const auto& [key, cell] : map_.moved)
    if (shown_.moved.size() < kShown) shown_.moved[key] = "in cell " + std::to_string(cell + 1);
  if (map_.frozen) shown_.moved[*map_.frozen] = "moving";
}

std::string Router::Invariants::after(std::span<const Router* const> all, std::size_t stepped) {
  const Router* const router = all[stepped];
  for (const Router* const other : all) {
    if (router == nullptr || other == nullptr || other->map_.version == router->map_.version)
      continue;
    for (const auto& [key, cell] : router->map_.moved)
      if (router->serving_cell(key) && other->serving_cell(key).value_or(cell) != cell)
        return "A user is in one cell: " + router->names_.of(router->id_) + " and " +
               router->names_.of(other->id_) + " send " + key + " to different ones";
  }
  return path_.after(all, stepped);
}

}  // namespace cells
