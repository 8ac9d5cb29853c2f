// A service's work on its own accounts: a step, its compensation, and the semantic lock held in
// between.
#include "mechanisms/core/text.h"
#include "mechanisms/transactions/database/database.h"
#include "mechanisms/transactions/saga/service.h"

namespace saga {

using transactions::Op;

bool Service::is_account(const std::string& key) const {
  std::uint64_t which = 0;
  return key.size() > 1 && key[0] == 'a' && key[1] != '0' &&
         core::parse(std::string_view(key).substr(1), which) && which >= 1 &&
         which <= settings_.accounts && key == "a" + std::to_string(which) &&
         transactions::database_for_key(key, roster_.peers) == roster_.self;
}

std::int64_t Service::balance(const std::string& key) const {
  const auto it = state_.accounts.find(key);
  return (is_account(key) ? settings_.balance : 0) +
         (it == state_.accounts.end() ? 0 : it->second.change);
}

std::int64_t Service::accounts_sum() const {
  std::int64_t sum = first_sum_;
  for (const auto& [key, account] : state_.accounts) sum += account.change;
  return sum;
}

std::string Service::overdrawn_account() const {
  for (const auto& [key, account] : state_.accounts)
    if (balance(key) < 0) return key;
  return "";
}

// The number grows with the clock, so that a service that has lost its disk does not start over.
LaneTicket Service::new_ticket(core::Time now) const {
  std::set<std::uint64_t> busy;
  for (const auto& [id, saga] : state_.led) busy.insert(saga.progress.ticket.lane);
  std::uint64_t lane = std::uint64_t{roster_.self} << 32;
  while (busy.contains(lane)) ++lane;
  const auto last = state_.over.find(lane);
  const std::uint64_t next = last == state_.over.end() ? 1 : last->second + 1;
  return {
      lane,
      std::max(next, static_cast<std::uint64_t>(std::max(core::to_ms(now - core::kStart), 0.0)))};
}

bool Service::has_ended(SagaId id) const {
  const auto* const last = state_.ended.find(session_of(id));
  return last != nullptr && last->serial >= serial_of(id);
}

bool Service::is_late_message(SagaId id, const LaneTicket& ticket) const {
  const auto last = state_.over.find(ticket.lane);
  return has_ended(id) || (last != state_.over.end() && last->second >= ticket.number);
}

// The saga that has changed this account and may still undo that; 0: none.
SagaId Service::locked_by(const std::string& key, SagaId but) const {
  if (!settings_.semantic_locks || settings_.flaws.early_unlock) return 0;
  for (const auto& [id, steps] : state_.steps)
    for (const auto& [place, entry] : steps)
      if (id != but && entry.change != 0 && !entry.undone && entry.seen.access.key == key)
        return id;
  return 0;
}

void Service::handle(Step& step, core::NodeId from, const DoStep& m) {
  const bool here = transactions::database_for_key(m.access.key, roster_.peers) == roster_.self;
  if (is_late_message(m.id, m.ticket) || !here ||
      (m.access.does != Op::get && m.access.does != Op::add))
    return;
  const auto steps = state_.steps.find(m.id);
  if (steps != state_.steps.end())
    if (const auto existing = steps->second.find(m.place); existing != steps->second.end()) {
      if (!existing->second.undone)
        return send_to(step, from,
                       StepReply{.id = m.id,
                                 .place = m.place,
                                 .answer = StepStatus::done,
                                 .seen = existing->second.seen,
                                 .why = ""});
      if (!settings_.flaws.late_steps) return;
    }
  send_to(step, from, do_step(step, m));
}

StepReply Service::do_step(Step& step, const DoStep& m) {
  const std::string& key = m.access.key;
  StepReply reply{.id = m.id,
                  .place = m.place,
                  .answer = StepStatus::done,
                  .seen = {m.access, false, "", m.writer, {}},
                  .why = ""};
  if (locked_by(key, m.id) != 0) {
    reply.answer = StepStatus::locked;
    return reply;
  }
  const std::int64_t now = balance(key), change = m.access.does == Op::add
                                                      ? transactions::parse_balance(m.access.value)
                                                      : 0;
  std::int64_t then = 0;
  // Reads of an overdrawn account and deposits into it are not refused.
  if (__builtin_add_overflow(now, change, &then) || (change < 0 && then < 0)) {
    reply.answer = StepStatus::refused;
    reply.why = key + " has only " + std::to_string(now);
    return reply;
  }
  const auto account = state_.accounts.find(key);
  const Author before = account == state_.accounts.end() ? Author{} : account->second.by;
  if (m.access.does == Op::get)
    reply.seen = {m.access,
                  is_account(key) || account != state_.accounts.end(),
                  std::to_string(now),
                  before.writer,
                  {}};
  const SaveStepDone done{
      .id = m.id, .place = m.place, .seen = reply.seen, .change = change, .before = before};
  if (settings_.flaws.unlogged_steps) state_.apply(done);
  else save(step, done);
  record_event(SagaEvent::EventType::done, m.id, m.place, change);
  return reply;
}

// Idempotent: the step is undone once. A step that has not arrived yet must never run.
void Service::handle(Step& step, core::NodeId from, const Compensate& m) {
  if (!is_late_message(m.id, m.ticket)) {
    const StepState existing = state_.steps[m.id][m.place];
    if (!existing.undone) {
      save(step, SaveStepUndone{.id = m.id, .place = m.place});
      record_event(SagaEvent::EventType::undone, m.id, m.place, existing.change);
    } else if (settings_.flaws.compensate_again && existing.change != 0) {
      StoredAccount account = state_.accounts[existing.seen.access.key];
      account.change -= existing.change;
      save(step, account);
      record_event(SagaEvent::EventType::undone, m.id, m.place, existing.change);
    }
  }
  send_to(step, from, Compensated{.id = m.id, .place = m.place});
}

void Service::handle(Step& step, core::NodeId from, const Close& m) {
  if (!is_late_message(m.id, m.ticket) || state_.steps.contains(m.id))
    save(step, SaveSagaEnded{.id = m.id, .ticket = m.ticket});
  send_to(step, from, Closed{m.id});
}

}  // namespace saga
