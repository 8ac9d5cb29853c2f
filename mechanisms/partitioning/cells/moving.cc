// Moving a user from one cell to another, through the store interface of both.
#include <algorithm>

#include "mechanisms/partitioning/cells/router.h"
#include "mechanisms/serving/operations.h"

namespace cells {

using core::Function;

std::string Router::move_error(const std::string& key, Cell to) const {
  const std::vector<Cell> allowed = allowed_cells(key);
  if (!is_first()) return "only " + names_.of(peers_.front()) + " moves users";
  if (!cells_.connections().front().offer.operations.contains(Function::del))
    return "the cells cannot hand over a user's data. Give their service `on.read` and `on.write`";
  if (std::ranges::count(allowed, to) == 0)
    return key + " may not leave " + std::string(core::title_of(core::home_region(key)));
  if (map_.cell_of(key, allowed) == to) return key + " is already in that cell";
  if (move_) return move_->key + " is being moved. Try again in a moment";
  // A late put or delete would overwrite what the user has written since.
  if (map_.may_write)
    return "a write of the last move may still arrive. Wait " + core::text(kQuarantine);
  if (map_.moved.size() >= CellMap::kMaxMoved && !map_.moved.contains(key))
    return "too many users have been moved";
  return "";
}

std::string Router::on_admin_command(Step& step, std::string_view line) {
  const auto words = core::split_words(line);
  std::uint32_t number = 0;
  if (words.size() != 3 || words[0] != "move" || !core::parse(words[2], number) || number < 1 ||
      number > regions_.size())
    return "expected move KEY CELL, with a cell from 1 to " + std::to_string(regions_.size());
  const std::string& key = words[1];
  if (std::string error = move_error(key, number - 1); !error.empty()) return error;
  move_ = Move{.key = key,
               .from = map_.cell_of(key, allowed_cells(key)),
               .to = number - 1,
               .deadline = step.now + settings_.move_timeout};
  step.set_timer(TimerKind::move, settings_.move_timeout);
  map_.frozen = key;
  map_.may_write = true;
  publish_map(step);
  drain_results(step);
  return "";
}

// --- Agreeing on the map.

void Router::publish_map(Step& step) {
  ++map_.version;
  apply_map(step);
  unconfirmed_ = {peers_.begin() + 1, peers_.end()};
  send_map(step);
}

void Router::apply_map(Step& step) {
  step.persist(map_);
  for (const serving::Ticket ticket : std::exchange(held_, {})) route(step, ticket);
}

void Router::send_map(Step& step) {
  for (const core::NodeId peer : unconfirmed_) step.send(peer, map_);
  if (!unconfirmed_.empty()) step.set_timer(TimerKind::resend, kResend);
}

void Router::on_message(Step& step, core::NodeId from, const CellMap& m) {
  if (from != peers_.front() || is_first()) return;
  for (const auto& [key, cell] : m.moved)
    if (cell >= regions_.size()) throw core::Malformed("there is no such cell");
  if (m.version > map_.version) {
    map_ = m;
    apply_map(step);
    drain_results(step);
  }
  if (is_drained()) step.send(from, CellMapApplied{.version = map_.version});
}

void Router::on_message(Step& step, core::NodeId from, const CellMapApplied& m) {
  if (m.version == map_.version) unconfirmed_.erase(from);
  drain_results(step);
}

void Router::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::resend) return send_map(step);
  if (timer.kind == TimerKind::move)
    step.refuse("gives up a move: not every router has drained the user's requests");
  end_move(step, false);
  drain_results(step);
}

// --- Copying.

bool Router::try_begin_copy(Step& step) {
  if (!move_ || move_->phase != Move::Phase::draining || !unconfirmed_.empty() || !is_drained())
    return false;
  step.cancel_timer(TimerKind::move);  // From here on, the calls keep the deadline.
  call_for_move(step, Move::Phase::reading, Function::get);
  return true;
}

void Router::call_for_move(Step& step, Move::Phase phase, Function function, std::string value) {
  move_->phase = phase;
  serving::Request request;
  request.operation = static_cast<std::uint64_t>(id_) << 40 | step.numbers->take();
  request.function = function;
  request.key = move_->key;
  request.value = std::move(value);
  serving::add_token(request, own_token_);
  cells_[phase == Move::Phase::writing ? move_->to : move_->from].call(step, kMoveTag, request,
                                                                       move_->deadline);
}

void Router::on_move_result(Step& step, const serving::Reply& reply) {
  using Phase = Move::Phase;
  const Move move = *move_;
  if (!is_answered(reply.status) || !reply.siblings.empty()) {
    const bool needs_token = is_denied(reply.status) && identity_ == core::kNobody;
    step.refuse(
        (move.phase == Phase::deleting ? "cannot delete the old copy of " : "cannot move ") +
        move.key + ": " + (reply.siblings.empty() ? reply.reason : "it has several values") +
        (needs_token ? ". Connect the router to the authorization server" : ""));
    return end_move(step,
                    move.phase != Phase::reading && reply.status == serving::Status::timed_out);
  }
  if (move.phase == Phase::deleting) return end_move(step, false);
  // The delete removes what an earlier move may have left behind.
  if (move.phase == Phase::reading)
    return call_for_move(step, Phase::writing,
                         reply.status == serving::Status::ok ? Function::put : Function::del,
                         reply.value);
  map_.moved[move.key] = move.to;
  map_.frozen.reset();
  publish_map(step);
  step.count(kMoves);
  step.log("has moved " + move.key + " from cell " + std::to_string(move.from + 1) + " to cell " +
           std::to_string(move.to + 1));
  call_for_move(step, Phase::deleting, Function::del);
}

void Router::end_move(Step& step, bool may_write) {
  move_.reset();
  map_.frozen.reset();
  map_.may_write = may_write;
  if (may_write) step.set_timer(TimerKind::quarantine, kQuarantine);
  publish_map(step);
}

}  // namespace cells
