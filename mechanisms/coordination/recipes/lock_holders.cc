#include "mechanisms/coordination/recipes/lock_holders.h"

#include <algorithm>
#include <utility>

namespace coordination {
namespace {

using interfaces::CallResult;
using interfaces::CallStatus;

std::string lock_path(const interfaces::Call& call) {
  return "/" + std::string(kLocksNode) + "/" + node_name_of_lock(call.key);
}

// No lock can have this name.
std::string waits_path() { return "/" + std::string(kLocksNode) + "/" + std::string(kLocksNode); }

std::vector<Change> removal_of(std::string path) {
  return {{.verb = ChangeType::remove, .path = std::move(path)}};
}

}  // namespace

void LockHolders::configure(const LockSettings& settings, const SessionSettings& sessions,
                            std::size_t max_holders) {
  settings_ = settings;
  sessions_ = sessions;
  max_holders_ = max_holders;
  for (Holder& holder : holders_) holder.session.set_reply_timeout(sessions.timeout);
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
  if (holder->stage != Stage::idle) return;
  holder->asked = step.now;
  queue_up(step, *holder);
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
  if (timer.kind == LockTimer::lease) {
    if (holder.stage != Stage::holding || !settings_.check_lease) return;
    // Its clock may have been set back.
    if (assumes_lock(holder, step.now))
      return step.set_timer(LockTimer::lease, holder.index, lease_end(holder) - step.now);
    return lose_lock(step, holder, "its session may have ended");
  }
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

void LockHolders::open_session(Step& step, Holder& holder) {
  if (holder.session.session_id() == 0)
    holder.session.open(step, sessions_,
                        static_cast<SessionId>(self_) << kSessionBits | step.numbers->take());
}

// The waits form a wait-for graph. Those of a caller with several locks make a path, so each starts
// at the lock that it got last.
void LockHolders::queue_up(Step& step, Holder& holder) {
  holder.node.clear();
  holder.wait.clear();
  open_session(step, holder);
  const Holder* last = nullptr;
  for (const Holder& other : holders_)
    if (other.stage == Stage::holding && other.call.value == holder.call.value &&
        (last == nullptr || other.token > last->token))
      last = &other;
  if (last == nullptr || !settings_.detect_deadlocks) return create_node(step, holder);
  submit(step, holder, Stage::announcing,
         std::vector<Change>{
             {.verb = ChangeType::put, .path = waits_path()},
             {.verb = ChangeType::create,
              .path = waits_path() + "/" + wait_edge_name(last->call.key, holder.call.key),
              .ephemeral = true,
              .sequential = true}});
}

void LockHolders::check_for_deadlock(Step& step, Holder& holder, const SessionReply& m) {
  if (!closes_cycle(base_name(holder.wait), m.found.value_or(ReadResult{}).children))
    return create_node(step, holder);
  step.log("backs off: waiting for " + holder.call.key + " would be a deadlock");
  step.count(kDeadlocks);
  answer(step, holder, {.status = CallStatus::aborted, .reason = "would be in a deadlock"});
  leave_queue(step, holder);
}

void LockHolders::create_node(Step& step, Holder& holder) {
  const std::string_view prefix = settings_.recipe == Recipe::read_lock ? kReader : kWriter;
  const std::string lock = lock_path(holder.call);
  submit(step, holder, Stage::creating,
         std::vector<Change>{{.verb = ChangeType::put, .path = lock},
                             {.verb = ChangeType::create,
                              .path = lock + "/" + std::string(prefix),
                              .data = holder.call.value,
                              .ephemeral = true,
                              .sequential = true}});
}

// A waiter that watches the whole queue rereads it on every change, so each departure from a queue
// of n causes n reads: the herd effect. A semaphore or a barrier has no single node to wait for.
void LockHolders::list_queue(Step& step, Holder& holder) {
  holder.watches_queue = settings_.watch_all || settings_.recipe == Recipe::semaphore ||
                         settings_.recipe == Recipe::barrier;
  submit(step, holder, Stage::listing,
         Read{.path = lock_path(holder.call), .list = true, .watch = holder.watches_queue});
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
  if (holder->stage == Stage::holding && settings_.check_lease && holder->session.lease())
    step.set_timer(LockTimer::lease, holder->index, lease_end(*holder) - step.now);
}

void LockHolders::on_answer(Step& step, Holder& holder, const SessionReply& m) {
  if (holder.stage == Stage::cleaning) return become_idle(step, holder);
  if (holder.stage == Stage::removing) {
    answer(step, holder, {});
    return submit(step, holder, Stage::cleaning, removal_of(lock_path(holder.call)));
  }
  if (holder.stage == Stage::announcing || holder.stage == Stage::creating) {
    if (m.status != Status::ok || m.done.empty()) {
      if (holder.wants_lock)
        answer(step, holder,
               {.status = CallStatus::unavailable,
                .reason = "refuses the lock: " + std::string(core::name_of(m.status))});
      return holder.wait.empty() ? become_idle(step, holder) : leave_queue(step, holder);
    }
    (holder.stage == Stage::creating ? holder.node : holder.wait) = m.done.back().path;
    holder.token = m.done.back().stat.created;
  }
  if (holder.stage == Stage::watching && m.status != Status::ok) holder.has_dead_watch = true;
  if (!holder.wants_lock) return leave_queue(step, holder);
  if (holder.stage == Stage::announcing)
    return submit(step, holder, Stage::checking, Read{.path = waits_path(), .list = true});
  if (holder.stage == Stage::checking) return check_for_deadlock(step, holder, m);
  if (holder.stage == Stage::listing) return on_queue_listed(step, holder, m);
  if (holder.stage == Stage::watching && m.status == Status::ok) holder.stage = Stage::waiting;
  else list_queue(step, holder);
}

void LockHolders::on_queue_listed(Step& step, Holder& holder, const SessionReply& m) {
  const ReadResult queue = m.found.value_or(ReadResult{});
  const QueueStatus turn = queue_status(std::string(base_name(holder.node)), queue.children,
                                        queue.stat.came, settings_.recipe, settings_.permits);
  if (!turn.there) return on_node_lost(step, holder);
  if (!turn.go && holder.watches_queue) {
    holder.stage = Stage::waiting;
    return;
  }
  if (!turn.go && turn.wait_for.empty())
    return list_queue(step, holder);  // The recipe has changed.
  if (!turn.go)
    return submit(step, holder, Stage::watching,
                  Read{.path = lock_path(holder.call) + "/" + turn.wait_for, .watch = true});
  holder.stage = Stage::holding;
  step.count(kAcquired);
  step.timing(kWait, core::to_ms(step.now - holder.asked));
  answer(step, holder, {.value = std::to_string(holder.token)});
}

core::Time LockHolders::lease_end(const Holder& holder) const {
  const auto& lease = holder.session.lease();
  if (!lease) return core::Time::min();  // A skewed clock may read earlier than the start.
  if (settings_.flaws.trust_service_clock) return lease->ends;
  // Its own clock may run slow while the service's runs fast.
  const double share = (1 - settings_.max_drift) / (1 + settings_.max_drift);
  return lease->sent + core::Duration(static_cast<core::Duration::rep>(
                           static_cast<double>(lease->length.count()) * share));
}

bool LockHolders::assumes_lock(const Holder& holder, core::Time now) const {
  return holder.stage == Stage::holding && now < lease_end(holder);
}

// It does not know who holds the lock now. A new session is independent of whatever this one left
// behind.
void LockHolders::lose_lock(Step& step, Holder& holder, const std::string& why) {
  step.log("loses the lock " + holder.call.key + ": " + why);
  step.count(kLost);
  if (settings_.check_lease)
    step.send(self_, interfaces::LockLost{.key = holder.call.key, .holder = holder.call.value});
  holder.session.close(step);
  become_idle(step, holder);
}

// A caller that is still waiting queues up again.
void LockHolders::on_node_lost(Step& step, Holder& holder) {
  if (holder.wants_lock && holder.unanswered) return queue_up(step, holder);
  if (holder.stage == Stage::holding) return lose_lock(step, holder, "its session has ended");
  become_idle(step, holder);
}

// If a call is in flight, on_answer() comes back here.
void LockHolders::leave_queue(Step& step, Holder& holder) {
  holder.wants_lock = false;
  if (holder.session.busy()) return;
  std::vector<Change> removals;
  for (const std::string& path : {holder.node, holder.wait})
    if (!path.empty()) removals.push_back({.verb = ChangeType::remove, .path = path});
  submit(step, holder, Stage::removing, std::move(removals));
}

void LockHolders::become_idle(Step& step, Holder& holder) {
  answer(step, holder, {});  // A release has nothing left to do.
  if (std::exchange(holder.has_dead_watch, false)) holder.session.close(step);
  step.cancel_timer(LockTimer::lease, holder.index);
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

// --- The guarantee.

std::string LockHolders::Invariants::after(std::span<const LockHolders* const> nodes,
                                           const LockHolders& stepped,
                                           const core::GroundTruth& truth) {
  if (!clocks_are_steady(nodes, truth)) return "";
  const auto believes = [&](const LockHolders& node, const Holder& holder) {
    return node.settings_.recipe == Recipe::lock && node.settings_.check_lease &&
           node.assumes_lock(holder, truth.clock(node.self_));
  };
  for (const Holder& holder : stepped.holders_) {
    if (!believes(stepped, holder)) continue;
    for (const LockHolders* node : nodes)
      for (const Holder& other : node->holders_)
        if (&other != &holder && other.call.key == holder.call.key && believes(*node, other))
          return stepped.names_.display_name(stepped.self_) + " and " +
                 stepped.names_.display_name(node->self_) + " both have the lock " +
                 holder.call.key;
  }
  return "";
}

bool LockHolders::Invariants::clocks_are_steady(std::span<const LockHolders* const> nodes,
                                                const core::GroundTruth& truth) {
  core::Duration longest{};
  for (const LockHolders* node : nodes) {
    clocks_.look_at(truth, node->self_, node->settings_.max_drift);
    for (const core::NodeId service : node->servers_)
      clocks_.look_at(truth, service, node->settings_.max_drift);
    longest = std::max(longest, node->sessions_.session_timeout);
  }
  return clocks_.can_be_trusted(truth, longest);
}

}  // namespace coordination
