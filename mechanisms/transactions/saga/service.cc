#include "mechanisms/transactions/saga/service.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/transactions/database/database.h"

namespace saga {

using transactions::Does;
using transactions::Ending;
using transactions::TransactionReply;

Service::Service(const core::Roster& roster, const Settings& settings, Durable durable)
    : roster_(roster), settings_(settings), state_(std::move(durable)) {
  for (std::uint32_t i = 1; i <= settings.accounts; ++i)
    if (is_account("a" + std::to_string(i))) first_sum_ += settings.balance;
  always_locked_ = settings.semantic_locks && below_zero().empty();
  // Locks were off before the restart: a saga has used money that may still be taken back.
  for (const auto& [id, steps] : state_.steps)
    for (const auto& [place, one] : steps)
      if (!settings.flaws.early_unlock && one.change != 0 && !one.undone && state_.accounts[one.seen.access.key].by != id)
        always_locked_ = false;
}

void Service::start(Step& step) {
  save(step, Started{state_.life + 1});
  last_news_ = state_.life << 32;
  for (const auto& [id, saga] : state_.led) {
    if (saga.stage == Stage::ended) closing_[id] = others_of(saga.progress);
    step.set_timer(Alarm::go_on, id, core::Duration(0));
    step.set_timer(Alarm::patience, id, settings_.patience);
  }
  settle(step);
}

void Service::on_settings(Step& step, const Settings& settings) {
  // The initial accounts were fixed when the service was created.
  const auto accounts = settings_.accounts, balance = settings_.balance;
  settings_ = settings;
  settings_.accounts = accounts, settings_.balance = balance;
  always_locked_ = always_locked_ && settings.semantic_locks;
  settle(step);
}

void Service::on_timer(Step& step, core::Timer<Alarm> timer) {
  if (timer.kind == Alarm::go_on) go_on(step, timer.key);
  Led* const saga = timer.kind == Alarm::patience ? leading(timer.key) : nullptr;
  if (saga != nullptr && !saga->progress.back) {
    turn_back(step, *saga, "step " + std::to_string(saga->progress.seen.size() + 1) + " took too long");
  } else if (saga != nullptr && settings_.flaws.give_up_compensating && saga->progress.left > 0) {
    --saga->progress.left;
    go_on(step, timer.key);
  }
  settle(step);
}

template <class M>
void Service::hear(Step& step, core::NodeId from, const M& message) {
  take(step, from, message);
  settle(step);
}
void Service::on_message(Step& step, core::NodeId from, const transactions::TransactionRequest& m) { hear(step, from, m); }
void Service::on_message(Step& step, core::NodeId from, const StepReply& m) { hear(step, from, m); }
void Service::on_message(Step& step, core::NodeId from, const Compensated& m) { hear(step, from, m); }
void Service::on_message(Step& step, core::NodeId from, const Closed& m) { hear(step, from, m); }
void Service::on_message(Step& step, core::NodeId from, const HandOver& m) { hear(step, from, m); }
void Service::on_message(Step& step, core::NodeId from, const TakenOver& m) { hear(step, from, m); }
void Service::on_message(Step& step, core::NodeId from, const DoStep& m) { hear(step, from, m); }
void Service::on_message(Step& step, core::NodeId from, const Compensate& m) { hear(step, from, m); }
void Service::on_message(Step& step, core::NodeId from, const Close& m) { hear(step, from, m); }

// Handles its messages to itself, and reports its state.
void Service::settle(Step& step) {
  while (!own_.empty()) {
    const auto told = std::exchange(own_, {});
    for (const core::Packed& one : told)
      Messages::find(one.type(), [&]<class M>(std::type_identity<M>) { take(step, roster_.self, *one.as<M>()); });
  }
  std::size_t open = 0;
  for (const auto& [id, steps] : state_.steps) open += steps.size();
  step.gauge(metrics::kOpen, static_cast<double>(open));
  step.gauge(metrics::kAccounts, static_cast<double>(accounts_sum()));
}

void Service::publish_news(News::What what, Id id, std::uint32_t place, std::int64_t change) {
  constexpr std::size_t kKept = 1000;
  news_.push_back({what, ++last_news_, id, place, change});
  if (news_.size() > kKept) news_.pop_front();
}

Led* Service::leading(Id id) {
  const auto it = state_.led.find(id);
  return it == state_.led.end() || it->second.stage != Stage::leading ? nullptr : &it->second;
}

void Service::take(Step& step, core::NodeId from, const transactions::TransactionRequest& m) {
  const Id id = clients::operation_of(m.session, m.serial);
  if (const auto* const last = state_.answered.find(m.session); last != nullptr && last->serial >= m.serial) {
    if (last->serial == m.serial) answer(step, from, m.session);
    return;
  }
  if (state_.led.contains(id) || has_ended(id)) return;  // Already in progress.
  if (state_.answered.may_have_forgotten(m.session))
    return step.send(from, TransactionReply{m.session, m.serial, Ending::expired, {}, "", 0});
  const bool can = !m.accesses.empty() && std::all_of(m.accesses.begin(), m.accesses.end(), [](const Access& one) {
    return one.does == Does::get || one.does == Does::add || one.does == Does::require || one.does == Does::rollback;
  });
  if (!can) {
    const std::string why = "the steps of a saga are get, add, require and rollback";
    return step.send(from, TransactionReply{m.session, m.serial, Ending::aborted, {}, why, 0});
  }
  Progress progress;
  progress.id = id, progress.client = from, progress.first = roster_.self, progress.accesses = m.accesses;
  progress.ticket = new_ticket(step.now);
  save(step, Led{progress, Stage::leading});
  step.set_timer(Alarm::patience, id, settings_.patience);
  go_on(step, id);
}

core::NodeId Service::place_of_step(const Progress& p, std::size_t step) const {
  return transactions::place_of(p.accesses[step].key, roster_.peers);
}

// The last one that may have been done.
std::uint32_t Service::undone_next(const Progress& p) const {
  return settings_.flaws.first_to_last ? p.tried - p.left : p.left - 1;
}

std::set<core::NodeId> Service::others_of(const Progress& p) const {
  std::set<core::NodeId> all;
  for (std::size_t i = 0; i < p.accesses.size(); ++i)
    if (!p.accesses[i].of_application()) all.insert(place_of_step(p, i));
  all.erase(roster_.self);
  return all;
}

// Takes the next step, or repeats an unanswered request.
void Service::go_on(Step& step, Id id) {
  const auto it = state_.led.find(id);
  if (it == state_.led.end()) return;
  Led& saga = it->second;
  if (saga.stage == Stage::handed) return;
  if (saga.stage == Stage::ended) {
    const auto& others = closing_[id];
    for (const core::NodeId other : others) step.send(other, Close{id, saga.progress.ticket});
    if (others.empty()) {
      closing_.erase(id);
      return save(step, Forgotten{id});
    }
    return step.set_timer(Alarm::go_on, id, settings_.ask_again);
  }
  saga.progress.back ? backward(step, saga) : forward(step, saga);
}

void Service::forward(Step& step, Led& saga) {
  Progress& p = saga.progress;
  while (p.seen.size() < p.accesses.size() && p.accesses[p.seen.size()].of_application()) {
    const Access own = p.accesses[p.seen.size()];
    if (own.does == Does::rollback) return turn_back(step, saga, "the application has rolled back");
    if (!holds(p, own)) return turn_back(step, saga, "the application asked for at least " + own.value);
    p.seen.push_back({own, false, "", 0, {}});
  }
  const bool done = p.seen.size() == p.accesses.size();
  const core::NodeId to = done ? p.first : place_of_step(p, p.seen.size());
  if (passes_on(step, saga, to)) return;
  if (done) return end(step, saga);
  step.set_timer(Alarm::go_on, p.id, settings_.ask_again);
  tell(step, to, DoStep{p.id, static_cast<std::uint32_t>(p.seen.size()), p.accesses[p.seen.size()], p.ticket});
}

bool Service::holds(const Progress& p, const Access& requirement) const {
  std::int64_t sum = 0;
  for (const Seen& one : p.seen)
    if (one.access.does == Does::get && one.there) __builtin_add_overflow(sum, transactions::number(one.value), &sum);
  return sum >= transactions::number(requirement.value);
}

void Service::backward(Step& step, Led& saga) {
  Progress& p = saga.progress;
  while (p.left > 0 && p.accesses[undone_next(p)].does != Does::add) --p.left;  // There is nothing to undo.
  const core::NodeId to = p.left == 0 ? p.first : place_of_step(p, undone_next(p));
  if (passes_on(step, saga, to)) return;
  if (p.left == 0) return end(step, saga);
  step.set_timer(Alarm::go_on, p.id, settings_.ask_again);
  tell(step, to, Compensate{p.id, undone_next(p), p.ticket});
}

// With choreography, the service that runs the next step leads the saga.
bool Service::passes_on(Step& step, Led& saga, core::NodeId to) {
  Progress& p = saga.progress;
  if (to == roster_.self) return false;
  if (saga.stage != Stage::handing) {
    // A saga that has been handed over returns to its first service, even if the setting has changed.
    if (settings_.way == Way::orchestrated && p.first == roster_.self) return false;
    ++p.handovers;
    const Led handing{p, Stage::handing};
    save(step, handing);
  }
  step.cancel_timer(Alarm::patience, p.id);
  step.set_timer(Alarm::go_on, p.id, settings_.ask_again);
  step.send(to, HandOver{p});
  return true;
}

void Service::take(Step& step, core::NodeId from, const HandOver& m) {
  const Progress& p = m.progress;
  const bool sound = p.seen.size() <= p.accesses.size() && p.tried <= p.accesses.size() && p.left <= p.tried;
  const auto it = state_.led.find(p.id);
  const bool known = over(p.id, p.ticket) || (it != state_.led.end() && it->second.progress.handovers >= p.handovers);
  // A lying node may name a service or client that does not exist. Sending there would crash this node after every restart.
  const bool to_peer = std::find(roster_.peers.begin(), roster_.peers.end(), p.first) != roster_.peers.end();
  const bool asked_here = it != state_.led.end() && it->second.progress.client == p.client;
  if (!sound || !to_peer || (p.first == roster_.self && !asked_here && !known)) return;
  step.send(from, TakenOver{p.id, p.handovers});
  if (known) return;
  save(step, Led{p, Stage::leading});
  step.set_timer(Alarm::patience, p.id, settings_.patience);
  go_on(step, p.id);
}

void Service::take(Step& step, core::NodeId, const TakenOver& m) {
  const auto it = state_.led.find(m.id);
  if (it == state_.led.end() || it->second.stage != Stage::handing || it->second.progress.handovers != m.handovers) return;
  const Led handed{it->second.progress, Stage::handed};
  save(step, handed);
  step.cancel_timer(Alarm::go_on, m.id);
}

void Service::take(Step& step, core::NodeId, const StepReply& m) {
  Led* const saga = leading(m.id);
  if (saga == nullptr || saga->progress.back || m.place != saga->progress.seen.size()) return;  // Duplicate or late.
  if (m.place >= saga->progress.accesses.size() || m.seen.access != saga->progress.accesses[m.place]) return;
  if (m.answer == Answer::refused) return turn_back(step, *saga, m.why);
  if (m.answer == Answer::locked)
    return step.set_timer(Alarm::go_on, m.id,
                          step.rng->between(std::chrono::milliseconds(1), settings_.pause + std::chrono::milliseconds(2)));
  saga->progress.seen.push_back(m.seen);
  step.set_timer(Alarm::go_on, m.id, settings_.pause);
  step.set_timer(Alarm::patience, m.id, settings_.pause + settings_.patience);
}

// An unanswered step may still have been done.
void Service::turn_back(Step& step, Led& saga, const std::string& why) {
  Progress& p = saga.progress;
  step.log(name_of(p.id) + " compensates: " + why);
  p.back = true, p.why = why;
  p.tried = p.left = static_cast<std::uint32_t>(std::min(p.seen.size() + 1, p.accesses.size()));
  const Led turned = saga;
  save(step, turned);
  step.set_timer(Alarm::patience, p.id, settings_.patience);
  go_on(step, p.id);
}

void Service::take(Step& step, core::NodeId, const Compensated& m) {
  Led* const saga = leading(m.id);
  if (saga == nullptr || !saga->progress.back || saga->progress.left == 0 || m.place != undone_next(saga->progress)) return;
  --saga->progress.left;
  step.set_timer(Alarm::go_on, m.id, settings_.pause);
  step.set_timer(Alarm::patience, m.id, settings_.pause + settings_.patience);
}

void Service::end(Step& step, Led& saga) {
  const Progress p = saga.progress;
  step.cancel_timer(Alarm::patience, p.id);
  step.count(p.back ? metrics::kCompensated : metrics::kCompleted);
  publish_news(p.back ? News::What::compensated : News::What::completed, p.id);
  save(step, Answered{session_of(p.id), serial_of(p.id), !p.back, p.back ? std::vector<Seen>{} : p.seen, p.why});
  save(step, Led{p, Stage::ended});
  save(step, Over{p.id, p.ticket});
  answer(step, p.client, session_of(p.id));
  closing_[p.id] = others_of(p);
  go_on(step, p.id);
}

void Service::answer(Step& step, core::NodeId client, std::uint64_t session) const {
  const Answered& last = state_.answered.find(session)->reply;
  step.send(client,
            TransactionReply{session, last.serial, last.committed ? Ending::committed : Ending::aborted, last.seen, last.why, 0});
}

void Service::take(Step& step, core::NodeId from, const Closed& m) {
  const auto it = closing_.find(m.id);
  if (it == closing_.end() || it->second.erase(from) == 0 || !it->second.empty()) return;
  step.cancel_timer(Alarm::go_on, m.id);
  go_on(step, m.id);
}

std::string Service::name_of(Id id) const {
  return roster_.names.of(static_cast<core::NodeId>(clients::client_of(session_of(id)))) + "'s saga " +
         std::to_string(serial_of(id));
}

core::Picture picture(const Insides& shown) {
  constexpr std::size_t kSagas = 3;
  core::Picture all{.workers = shown.work};
  for (const SagaInsides& saga : shown.leads)
    if (all.strips.size() < kSagas)
      all.strips.push_back({(saga.turned_back.empty() ? "" : "undo ") + saga.name, 0, saga.done, saga.of, {}});
  for (const AccountInsides& account : shown.accounts)
    if (!account.locked_by.empty()) all.locks.push_back({account.key, {account.locked_by}, {}});
  return all;
}

Insides Service::insides() const {
  constexpr std::size_t kShown = 12;
  Insides shown;
  for (const auto& [id, saga] : state_.led) {
    if (saga.stage != Stage::leading) continue;
    ++shown.work.busy;
    const Progress& p = saga.progress;
    if (shown.leads.size() < kShown)
      shown.leads.push_back({name_of(id), p.back ? p.left : p.seen.size(), p.accesses.size(), p.why});
  }
  shown.work.count = std::max<std::uint32_t>(shown.work.busy, 1), shown.work.room = 10;
  shown.accounts_sum = accounts_sum();
  for (std::uint32_t i = 1; i <= settings_.accounts && shown.accounts.size() < kShown; ++i) {
    const std::string key = "a" + std::to_string(i);
    if (!is_account(key)) continue;
    const Id by = locked_by(key, 0);
    shown.accounts.push_back({key, balance(key), by == 0 ? "" : name_of(by)});
  }
  return shown;
}

}  // namespace saga
