#include "mechanisms/transactions/saga/service.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/transactions/database/database.h"

namespace saga {

using transactions::Op;
using transactions::TransactionReply;
using transactions::TransactionStatus;

static bool is_sound(const SagaProgress& p) {
  return p.seen.size() <= p.accesses.size() && p.tried <= p.accesses.size() && p.left <= p.tried;
}

Service::Service(const core::Roster& roster, const Settings& settings, Durable durable)
    : roster_(roster), settings_(settings), state_(std::move(durable)) {
  for (std::uint32_t i = 1; i <= settings.accounts; ++i)
    if (is_account("a" + std::to_string(i))) first_sum_ += settings.balance;
  always_locked_ = settings.semantic_locks && overdrawn_account().empty();
  // Locks were off before the restart: a saga has used money that may still be taken back.
  for (const auto& [id, steps] : state_.steps)
    for (const auto& [place, entry] : steps)
      if (!settings.flaws.early_unlock && entry.change != 0 && !entry.undone &&
          state_.accounts[entry.seen.access.key].by.saga != id)
        always_locked_ = false;
}

void Service::start(Step& step) {
  save(step, SaveStartCount{state_.life + 1});
  last_news_ = state_.life << 32;
  for (const auto& [id, saga] : state_.led) {
    if (saga.stage == CoordinationStage::ended) closing_[id] = other_participants(saga.progress);
    step.set_timer(TimerKind::go_on, id, core::Duration(0));
    step.set_timer(TimerKind::patience, id, settings_.step_timeout);
  }
  drain_local_messages(step);
}

void Service::on_settings(Step& step, const Settings& settings) {
  // The initial accounts were fixed when the service was created.
  const auto accounts = settings_.accounts, balance = settings_.balance;
  settings_ = settings;
  settings_.accounts = accounts;
  settings_.balance = balance;
  always_locked_ = always_locked_ && settings.semantic_locks;
  drain_local_messages(step);
}

void Service::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::go_on) advance_saga(step, timer.key);
  CoordinatedSaga* const saga =
      timer.kind == TimerKind::patience ? find_coordinated_saga(timer.key) : nullptr;
  if (saga != nullptr && !saga->progress.back) {
    begin_compensation(step, *saga,
                       "step " + std::to_string(saga->progress.seen.size() + 1) + " took too long");
  } else if (saga != nullptr && settings_.flaws.give_up_compensating && saga->progress.left > 0) {
    --saga->progress.left;
    advance_saga(step, timer.key);
  }
  drain_local_messages(step);
}

template <class M>
void Service::handle_message(Step& step, core::NodeId from, const M& message) {
  handle(step, from, message);
  drain_local_messages(step);
}
void Service::on_message(Step& step, core::NodeId from, const transactions::TransactionRequest& m) {
  handle_message(step, from, m);
}
void Service::on_message(Step& step, core::NodeId from, const StepReply& m) {
  handle_message(step, from, m);
}
void Service::on_message(Step& step, core::NodeId from, const Compensated& m) {
  handle_message(step, from, m);
}
void Service::on_message(Step& step, core::NodeId from, const Closed& m) {
  handle_message(step, from, m);
}
void Service::on_message(Step& step, core::NodeId from, const HandOver& m) {
  handle_message(step, from, m);
}
void Service::on_message(Step& step, core::NodeId from, const TakenOver& m) {
  handle_message(step, from, m);
}
void Service::on_message(Step& step, core::NodeId from, const DoStep& m) {
  handle_message(step, from, m);
}
void Service::on_message(Step& step, core::NodeId from, const Compensate& m) {
  handle_message(step, from, m);
}
void Service::on_message(Step& step, core::NodeId from, const Close& m) {
  handle_message(step, from, m);
}

// Handles its messages to itself, and reports its state.
void Service::drain_local_messages(Step& step) {
  while (!local_messages_.empty()) {
    const auto messages = std::exchange(local_messages_, {});
    for (const core::Packed& packed : messages)
      Messages::find(packed.type(), [&]<class M>(std::type_identity<M>) {
        handle(step, roster_.self, *packed.as<M>());
      });
  }
  std::size_t open = 0;
  for (const auto& [id, steps] : state_.steps) open += steps.size();
  step.gauge(metrics::kOpen, static_cast<double>(open));
  step.gauge(metrics::kAccounts, static_cast<double>(accounts_sum()));
}

void Service::record_event(SagaEvent::EventType type, SagaId id, std::uint32_t place,
                           std::int64_t change) {
  constexpr std::size_t kKept = 1000;
  notifications_.push_back({type, ++last_news_, id, place, change});
  if (notifications_.size() > kKept) notifications_.pop_front();
}

CoordinatedSaga* Service::find_coordinated_saga(SagaId id) {
  const auto it = state_.led.find(id);
  return it == state_.led.end() || it->second.stage != CoordinationStage::leading ? nullptr
                                                                                  : &it->second;
}

void Service::handle(Step& step, core::NodeId from, const transactions::TransactionRequest& m) {
  const SagaId id = clients::make_operation_id(m.session, m.serial);
  if (const auto* const last = state_.answered.find(m.session);
      last != nullptr && last->serial >= m.serial) {
    if (last->serial == m.serial) reply_to_client(step, from, m.session);
    return;
  }
  if (state_.led.contains(id) || has_ended(id)) return;  // Already in progress.
  if (state_.answered.may_be_evicted(m.session))
    return step.send(from, TransactionReply{.session = m.session,
                                            .serial = m.serial,
                                            .ending = TransactionStatus::expired,
                                            .seen = {},
                                            .why = "",
                                            .life = 0});
  const bool can = !m.accesses.empty() &&
                   std::all_of(m.accesses.begin(), m.accesses.end(), [](const Access& access) {
                     return access.does == Op::get || access.does == Op::add ||
                            access.does == Op::require || access.does == Op::rollback;
                   });
  if (!can) {
    const std::string why = "the steps of a saga are get, add, require and rollback";
    return step.send(from, TransactionReply{.session = m.session,
                                            .serial = m.serial,
                                            .ending = TransactionStatus::aborted,
                                            .seen = {},
                                            .why = why,
                                            .life = 0});
  }
  SagaProgress progress;
  progress.id = id;
  progress.client = from;
  progress.first = roster_.self;
  progress.accesses = m.accesses;
  progress.writer = m.writer;
  progress.ticket = new_ticket(step.now);
  save(step, CoordinatedSaga{.progress = progress, .stage = CoordinationStage::leading});
  step.set_timer(TimerKind::patience, id, settings_.step_timeout);
  advance_saga(step, id);
}

core::NodeId Service::service_for_step(const SagaProgress& p, std::size_t step) const {
  return transactions::database_for_key(p.accesses[step].key, roster_.peers);
}

// The last one that may have been done.
std::uint32_t Service::next_step_to_undo(const SagaProgress& p) const {
  return settings_.flaws.compensate_forward ? p.tried - p.left : p.left - 1;
}

std::set<core::NodeId> Service::other_participants(const SagaProgress& p) const {
  std::set<core::NodeId> participants;
  for (std::size_t i = 0; i < p.accesses.size(); ++i)
    if (!p.accesses[i].is_application_step()) participants.insert(service_for_step(p, i));
  participants.erase(roster_.self);
  return participants;
}

// Takes the next step, or repeats an unanswered request.
void Service::advance_saga(Step& step, SagaId id) {
  const auto it = state_.led.find(id);
  // A replicated service may have its state from a lying node's snapshot.
  if (it == state_.led.end() || !is_sound(it->second.progress)) return;
  CoordinatedSaga& saga = it->second;
  if (saga.stage == CoordinationStage::handed) return;
  if (saga.stage == CoordinationStage::ended) {
    const auto& others = closing_[id];
    for (const core::NodeId other : others)
      step.send(other, Close{.id = id, .ticket = saga.progress.ticket});
    if (others.empty()) {
      closing_.erase(id);
      return save(step, DeleteSaga{id});
    }
    return step.set_timer(TimerKind::go_on, id, settings_.resend);
  }
  saga.progress.back ? compensate_next_step(step, saga) : run_next_step(step, saga);
}

void Service::run_next_step(Step& step, CoordinatedSaga& saga) {
  SagaProgress& p = saga.progress;
  while (p.seen.size() < p.accesses.size() && p.accesses[p.seen.size()].is_application_step()) {
    const Access access = p.accesses[p.seen.size()];
    if (access.does == Op::rollback)
      return begin_compensation(step, saga, "the application has rolled back");
    if (!meets_requirement(p, access))
      return begin_compensation(step, saga, "the application asked for at least " + access.value);
    p.seen.push_back({access, false, "", 0, {}});
  }
  const bool done = p.seen.size() == p.accesses.size();
  const core::NodeId to = done ? p.first : service_for_step(p, p.seen.size());
  if (try_hand_over(step, saga, to)) return;
  if (done) return end(step, saga);
  step.set_timer(TimerKind::go_on, p.id, settings_.resend);
  send_to(step, to,
          DoStep{.id = p.id,
                 .place = static_cast<std::uint32_t>(p.seen.size()),
                 .access = p.accesses[p.seen.size()],
                 .ticket = p.ticket,
                 .writer = p.writer});
}

bool Service::meets_requirement(const SagaProgress& p, const Access& requirement) const {
  std::int64_t sum = 0;
  for (const AccessResult& access_result : p.seen)
    if (access_result.access.does == Op::get && access_result.there)
      __builtin_add_overflow(sum, transactions::parse_balance(access_result.value), &sum);
  return sum >= transactions::parse_balance(requirement.value);
}

void Service::compensate_next_step(Step& step, CoordinatedSaga& saga) {
  SagaProgress& p = saga.progress;
  // There is nothing to undo.
  while (p.left > 0 && p.accesses[next_step_to_undo(p)].does != Op::add) --p.left;
  const core::NodeId to = p.left == 0 ? p.first : service_for_step(p, next_step_to_undo(p));
  if (try_hand_over(step, saga, to)) return;
  if (p.left == 0) return end(step, saga);
  step.set_timer(TimerKind::go_on, p.id, settings_.resend);
  send_to(step, to, Compensate{.id = p.id, .place = next_step_to_undo(p), .ticket = p.ticket});
}

// With choreography, the service that runs the next step leads the saga.
bool Service::try_hand_over(Step& step, CoordinatedSaga& saga, core::NodeId to) {
  SagaProgress& p = saga.progress;
  if (to == roster_.self) return false;
  if (saga.stage != CoordinationStage::handing) {
    // A saga that has been handed over returns to its first service, even if the setting has
    // changed.
    if (settings_.style == CoordinationStyle::orchestrated && p.first == roster_.self) return false;
    ++p.handovers;
    const CoordinatedSaga handing{.progress = p, .stage = CoordinationStage::handing};
    save(step, handing);
  }
  step.cancel_timer(TimerKind::patience, p.id);
  step.set_timer(TimerKind::go_on, p.id, settings_.resend);
  step.send(to, HandOver{p});
  return true;
}

void Service::handle(Step& step, core::NodeId from, const HandOver& m) {
  const SagaProgress& p = m.progress;
  const auto it = state_.led.find(p.id);
  const bool duplicate = is_late_message(p.id, p.ticket) ||
                         (it != state_.led.end() && it->second.progress.handovers >= p.handovers);
  // A lying node may name a service or client that does not exist. Sending there would crash this
  // node after every restart.
  const bool to_peer = std::ranges::contains(roster_.peers, p.first);
  const bool asked_here = it != state_.led.end() && it->second.progress.client == p.client;
  if (!is_sound(p) || !to_peer || (p.first == roster_.self && !asked_here && !duplicate)) return;
  step.send(from, TakenOver{.id = p.id, .handovers = p.handovers});
  if (duplicate) return;
  save(step, CoordinatedSaga{.progress = p, .stage = CoordinationStage::leading});
  step.set_timer(TimerKind::patience, p.id, settings_.step_timeout);
  advance_saga(step, p.id);
}

void Service::handle(Step& step, core::NodeId, const TakenOver& m) {
  const auto it = state_.led.find(m.id);
  if (it == state_.led.end() || it->second.stage != CoordinationStage::handing ||
      it->second.progress.handovers != m.handovers)
    return;
  const CoordinatedSaga handed{.progress = it->second.progress, .stage = CoordinationStage::handed};
  save(step, handed);
  step.cancel_timer(TimerKind::go_on, m.id);
}

void Service::handle(Step& step, core::NodeId, const StepReply& m) {
  CoordinatedSaga* const saga = find_coordinated_saga(m.id);
  // Duplicate or late.
  if (saga == nullptr || saga->progress.back || m.place != saga->progress.seen.size()) return;
  if (m.place >= saga->progress.accesses.size() ||
      m.seen.access != saga->progress.accesses[m.place])
    return;
  if (m.answer == StepStatus::refused) return begin_compensation(step, *saga, m.why);
  if (m.answer == StepStatus::locked)
    return step.set_timer(TimerKind::go_on, m.id,
                          step.rng->between(std::chrono::milliseconds(1),
                                            settings_.pause + std::chrono::milliseconds(2)));
  saga->progress.seen.push_back(m.seen);
  step.set_timer(TimerKind::go_on, m.id, settings_.pause);
  step.set_timer(TimerKind::patience, m.id, settings_.pause + settings_.step_timeout);
}

// An unanswered step may still have been done.
void Service::begin_compensation(Step& step, CoordinatedSaga& saga, const std::string& why) {
  SagaProgress& p = saga.progress;
  step.log(name_of(p.id) + " compensates: " + why);
  p.back = true;
  p.why = why;
  p.tried = p.left = static_cast<std::uint32_t>(std::min(p.seen.size() + 1, p.accesses.size()));
  const CoordinatedSaga turned = saga;
  save(step, turned);
  step.set_timer(TimerKind::patience, p.id, settings_.step_timeout);
  advance_saga(step, p.id);
}

void Service::handle(Step& step, core::NodeId, const Compensated& m) {
  CoordinatedSaga* const saga = find_coordinated_saga(m.id);
  if (saga == nullptr || !saga->progress.back || saga->progress.left == 0 ||
      m.place != next_step_to_undo(saga->progress))
    return;
  --saga->progress.left;
  step.set_timer(TimerKind::go_on, m.id, settings_.pause);
  step.set_timer(TimerKind::patience, m.id, settings_.pause + settings_.step_timeout);
}

void Service::end(Step& step, CoordinatedSaga& saga) {
  const SagaProgress p = saga.progress;
  step.cancel_timer(TimerKind::patience, p.id);
  step.count(p.back ? metrics::kCompensated : metrics::kCompleted);
  record_event(p.back ? SagaEvent::EventType::compensated : SagaEvent::EventType::completed, p.id);
  save(step, StoredReply{.session = session_of(p.id),
                         .serial = serial_of(p.id),
                         .committed = !p.back,
                         .seen = p.back ? std::vector<AccessResult>{} : p.seen,
                         .why = p.why});
  save(step, CoordinatedSaga{.progress = p, .stage = CoordinationStage::ended});
  save(step, SaveSagaEnded{.id = p.id, .ticket = p.ticket});
  reply_to_client(step, p.client, session_of(p.id));
  closing_[p.id] = other_participants(p);
  advance_saga(step, p.id);
}

void Service::reply_to_client(Step& step, core::NodeId client, std::uint64_t session) const {
  const StoredReply& last = state_.answered.find(session)->reply;
  step.send(client, TransactionReply{.session = session,
                                     .serial = last.serial,
                                     .ending = last.committed ? TransactionStatus::committed
                                                              : TransactionStatus::aborted,
                                     .seen = last.seen,
                                     .why = last.why,
                                     .life = 0});
}

void Service::handle(Step& step, core::NodeId from, const Closed& m) {
  const auto it = closing_.find(m.id);
  if (it == closing_.end() || it->second.erase(from) == 0 || !it->second.empty()) return;
  step.cancel_timer(TimerKind::go_on, m.id);
  advance_saga(step, m.id);
}

std::string Service::name_of(SagaId id) const {
  return roster_.names.of(static_cast<core::NodeId>(clients::client_of(session_of(id)))) +
         "'s saga " + std::to_string(serial_of(id));
}

core::Picture picture(const Insides& shown) {
  constexpr std::size_t kSagas = 3;
  core::Picture result{.workers = shown.work};
  for (const SagaInsides& saga : shown.leads)
    if (result.strips.size() < kSagas)
      result.strips.push_back(
          {(saga.turned_back.empty() ? "" : "undo ") + saga.name, 0, saga.done, saga.of, {}});
  for (const AccountInsides& account : shown.accounts) {
    result.values.push_back({account.key, std::to_string(account.balance)});
    if (!account.locked_by.empty()) result.locks.push_back({account.key, {account.locked_by}, {}});
  }
  return result;
}

Insides Service::insides() const {
  constexpr std::size_t kShown = 12;
  Insides shown;
  for (const auto& [id, saga] : state_.led) {
    if (saga.stage != CoordinationStage::leading) continue;
    ++shown.work.busy;
    const SagaProgress& p = saga.progress;
    if (shown.leads.size() < kShown)
      shown.leads.push_back(
          {name_of(id), p.back ? p.left : p.seen.size(), p.accesses.size(), p.why});
  }
  shown.work.count = std::max<std::uint32_t>(shown.work.busy, 1);
  shown.work.room = 10;
  shown.accounts_sum = accounts_sum();
  for (std::uint32_t i = 1; i <= settings_.accounts && shown.accounts.size() < kShown; ++i) {
    const std::string key = "a" + std::to_string(i);
    if (!is_account(key)) continue;
    const SagaId by = locked_by(key, 0);
    shown.accounts.push_back({key, balance(key), by == 0 ? "" : name_of(by)});
  }
  return shown;
}

}  // namespace saga
