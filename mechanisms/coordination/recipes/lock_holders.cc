#include "mechanisms/coordination/recipes/lock_holders.h"

#include <algorithm>
#include <utility>

#include "mechanisms/coordination/recipes/lock_queue.h"

namespace coordination {
namespace {

using interfaces::CallResult;
using interfaces::CallStatus;

std::string lock_path(const interfaces::Call& call) {
  return "/" + std::string(kLocksNode) + "/" + call.key;
}

std::vector<Change> removal_of(std::string path) {
  return {{.verb = ChangeType::remove, .path = std::move(path)}};
}

}  // namespace

void LockHolders::configure(const SessionSettings& settings, std::size_t max_holders) {
  settings_ = settings;
  max_holders_ = max_holders;
  for (Holder& holder : holders_) holder.session.set_reply_timeout(settings.timeout);
}

LockHolders::Holder* LockHolders::find_holder(const interfaces::Call& call) {
  const auto it = std::ranges::find_if(holders_, [&](const Holder& holder) {
    return holder.wants_lock && holder.call.key == call.key && holder.call.value == call.value;
  });
  return it == holders_.end() ? nullptr : &*it;
}

LockHolders::Holder* LockHolders::allocate_holder() {
  const auto idle = std::ranges::find(holders_, Stage::idle, &Holder::stage);
  const auto index = static_cast<std::size_t>(idle - holders_.begin());
  if (index >= max_holders_) return nullptr;
  if (index == holders_.size())
    holders_.push_back({.index = index, .session = {servers_, kFirstTimerKey + index}});
  return &holders_[index];
}

// A repeated acquire keeps its place in the queue, or its token.
void LockHolders::acquire(Step& step, const interfaces::Call& call) {
  Holder* holder = find_holder(call);
  if (holder == nullptr) holder = allocate_holder();
  if (holder == nullptr)
    return step.send(self_, CallResult{.id = call.id,
                                       .status = CallStatus::unavailable,
                                       .reason = "has too many callers waiting for locks"});
  holder->call = call;
  holder->wants_lock = true;
  holder->unanswered = true;
  if (holder->stage == Stage::holding)
    return answer(step, *holder, {.value = std::to_string(holder->token)});
  step.set_timer(LockTimer::deadline, holder->index, call.timeout);
  if (holder->stage == Stage::idle) create_node(step, *holder);
}

void LockHolders::release(Step& step, const interfaces::Call& call) {
  Holder* const holder = find_holder(call);
  if (holder == nullptr) return step.send(self_, CallResult{.id = call.id});
  answer(step, *holder, {.status = CallStatus::unavailable, .reason = "has not granted the lock"});
  holder->call = call;
  holder->unanswered = true;
  leave_queue(step, *holder);
}

void LockHolders::on_timer(Step& step, core::Timer<LockTimer> timer) {
  Holder& holder = holders_[timer.key];
  answer(step, holder,
         {.status = CallStatus::unavailable, .reason = "does not grant the lock in time"});
  leave_queue(step, holder);
}

void LockHolders::on_timer(Step& step, core::Timer<SessionTimer> timer) {
  Holder& holder = holders_[timer.key - kFirstTimerKey];
  if (holder.stage == Stage::idle && step.now - holder.idle_since >= kMaxIdleTime)
    holder.session.close(step);
  else holder.session.on_timer(step, timer.kind);
}

void LockHolders::submit(Step& step, Holder& holder, Stage stage, SessionClient::Call call) {
  holder.stage = stage;
  holder.session.submit(step, std::move(call));
  step.report_child_operation(holder.call.trace, holder.session.call_number());
}

void LockHolders::create_node(Step& step, Holder& holder) {
  if (holder.session.session_id() == 0)
    holder.session.open(step, settings_,
                        static_cast<SessionId>(self_) << kSessionBits | step.numbers->take());
  const std::string lock = lock_path(holder.call);
  submit(step, holder, Stage::creating,
         std::vector<Change>{{.verb = ChangeType::put, .path = lock},
                             {.verb = ChangeType::create,
                              .path = lock + "/" + std::string(kWriter),
                              .data = holder.call.value,
                              .ephemeral = true,
                              .sequential = true}});
}

void LockHolders::list_queue(Step& step, Holder& holder) {
  submit(step, holder, Stage::listing, Read{.path = lock_path(holder.call), .list = true});
}

void LockHolders::on_reply(Step& step, core::NodeId from, const SessionReply& m) {
  const auto holder = std::ranges::find_if(holders_, [&](const Holder& candidate) {
    return candidate.session.session_id() == m.line.session;
  });
  if (holder == holders_.end()) return;
  const auto reply = holder->session.on_receive(step, from, m);
  const bool changed = !holder->session.take_events().empty();
  if (reply && holder->session.session_id() == 0) return on_node_lost(step, *holder);
  if (reply) on_answer(step, *holder, *reply);
  // The change may have happened before the reply that set the watch arrived.
  if (changed && holder->stage == Stage::waiting) list_queue(step, *holder);
}

void LockHolders::on_answer(Step& step, Holder& holder, const SessionReply& m) {
  if (holder.stage == Stage::cleaning) return become_idle(step, holder);
  if (holder.stage == Stage::removing) {
    answer(step, holder, {});
    return submit(step, holder, Stage::cleaning, removal_of(lock_path(holder.call)));
  }
  if (holder.stage == Stage::creating) {
    if (m.status != Status::ok || m.done.empty()) {
      if (holder.wants_lock)
        answer(step, holder,
               {.status = CallStatus::unavailable,
                .reason = "refuses the lock: " + std::string(core::name_of(m.status))});
      return become_idle(step, holder);
    }
    holder.node = m.done.back().path;
    holder.token = m.done.back().stat.created;
  }
  if (holder.stage == Stage::watching && m.status != Status::ok) holder.has_dead_watch = true;
  if (!holder.wants_lock) return leave_queue(step, holder);
  if (holder.stage == Stage::listing) return on_queue_listed(step, holder, m);
  if (holder.stage == Stage::watching && m.status == Status::ok) holder.stage = Stage::waiting;
  else list_queue(step, holder);
}

void LockHolders::on_queue_listed(Step& step, Holder& holder, const SessionReply& m) {
  const ReadResult queue = m.found.value_or(ReadResult{});
  const QueueStatus turn = queue_status(std::string(base_name(holder.node)), queue.children,
                                        queue.stat.came, Recipe::lock, 1);
  if (!turn.there) return on_node_lost(step, holder);
  if (!turn.go)
    return submit(step, holder, Stage::watching,
                  Read{.path = lock_path(holder.call) + "/" + turn.wait_for, .watch = true});
  holder.stage = Stage::holding;
  answer(step, holder, {.value = std::to_string(holder.token)});
}

// A caller that is still waiting queues up again.
void LockHolders::on_node_lost(Step& step, Holder& holder) {
  if (holder.wants_lock && holder.unanswered) return create_node(step, holder);
  if (holder.stage == Stage::holding)
    step.log("loses the lock " + holder.call.key + ": its session has ended");
  become_idle(step, holder);
}

// If a call is in flight, on_answer() comes back here.
void LockHolders::leave_queue(Step& step, Holder& holder) {
  holder.wants_lock = false;
  if (!holder.session.busy()) submit(step, holder, Stage::removing, removal_of(holder.node));
}

void LockHolders::become_idle(Step& step, Holder& holder) {
  answer(step, holder, {});  // A release has nothing left to do.
  if (std::exchange(holder.has_dead_watch, false)) holder.session.close(step);
  holder.stage = Stage::idle;
  holder.wants_lock = false;
  holder.idle_since = step.now;
}

void LockHolders::answer(Step& step, Holder& holder, CallResult result) {
  if (!std::exchange(holder.unanswered, false)) return;
  step.cancel_timer(LockTimer::deadline, holder.index);
  result.id = holder.call.id;
  step.send(self_, result);
}

}  // namespace coordination
