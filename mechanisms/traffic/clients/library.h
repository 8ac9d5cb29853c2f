// The client library of all key-value stores (interfaces/call.h). It serves each call with a
// session from a bounded pool, follows redirects, and retries until the call's timeout. It records
// no history: that is taken at the users.
//
// An attempt outlives a call whose caller has given up. Nothing more is sent for it, but its late
// reply or its timeout still tells the library where to send the next call. Otherwise callers whose
// deadline is shorter than an attempt would ask a dead leader forever.
//
// The store-specific parts are in library_protocol.h.
#pragma once
#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "mechanisms/traffic/clients/library_protocol.h"

namespace clients {

enum class LibraryTimer : std::uint8_t {
  attempt,   // Per session: a server has not answered.
  deadline,  // Per call: its caller no longer waits.
};
constexpr auto names(LibraryTimer) {
  return std::array<std::string_view, 2>{"attempt", "deadline"};
}

struct LibraryInsides {
  std::uint64_t open{}, waiting{};
  FIELDS(LibraryInsides, open, waiting)
};

template <class Protocol>
class Library {
 public:
  using Messages = core::Types<interfaces::Call, typename Protocol::Reply>;
  using Timers = core::Types<LibraryTimer>;
  using Durable = core::NoDurableState;
  using Settings = typename Protocol::Options;
  using Insides = LibraryInsides;
  using Step = core::Step;
  static constexpr auto kMetrics =
      core::concat_metrics(Protocol::kMetrics, std::array{&kSessionWait});
  static constexpr std::size_t kMaxWaiting = 10000;
  static constexpr std::size_t kMaxOrphans = 64;

  Library(const core::Roster& roster, const Settings& settings, Durable)
      : self_(roster.self),
        protocol_(roster),
        servers_(roster.servers()),
        settings_(settings.library) {
    protocol_.configure(settings);
  }

  void start(Step&) {}

  void on_settings(Step& step, const Settings& settings) {
    settings_ = settings.library;
    protocol_.configure(settings);
    start_waiting_calls(step);
  }

  void on_message(Step& step, core::NodeId, const interfaces::Call& m) {
    std::string refusal = Protocol::kOperations.contains(m.function)
                              ? protocol_.refusal(m)
                              : "has no `" + std::string(core::name_of(m.function)) + "`";
    if (!refusal.empty())
      return answer(step, m, {.status = CallStatus::unsupported, .reason = std::move(refusal)});
    if (waiting_.size() >= kMaxWaiting) return answer(step, m, no_session_result());
    step.set_timer(LibraryTimer::deadline, ++last_call_, m.timeout);
    if (open_calls() < settings_.max_sessions) start_call(step, last_call_, m);
    else waiting_.emplace(last_call_, WaitingCall{m, step.now});
  }

  void on_message(Step& step, core::NodeId from, const typename Protocol::Reply& m) {
    if (protocol_.can_serve(m)) protocol_.silent_servers.on_reply(from);
    else protocol_.silent_servers.on_timeout(from);
    const auto slot = std::ranges::find_if(slots_, [&](const Slot& candidate) {
      const Session& session = candidate.session;
      return (session.open || candidate.is_orphan || kSendsItself) &&
             protocol_.matches_reply(m, session);
    });
    if (slot == slots_.end()) return;
    Session& session = slot->session;
    // A server that has just come back may be far behind, so the answer to a probe is not used.
    if (from != session.target && std::ranges::count(slot->probed, from) > 0) return;
    const ReplyAction action = protocol_.on_receive(step, from, m, session);
    if (slot->is_orphan) {
      if (action.next != ReplyAction::Next::wait) release_slot(step, *slot, /*discard=*/true);
      return;
    }
    if (action.next == ReplyAction::Next::elsewhere) follow_redirect(step, session, from, action);
    if (action.next != ReplyAction::Next::end) return;
    std::optional<CallResult> result = protocol_.end_operation(step, session, m, action.result);
    if (!result) return begin_operation(step, session);
    const bool expired = action.result.outcome == core::Outcome::unknown;
    if (expired) discard_idle_sessions(step);
    end_call(step, *slot, std::move(*result));
    release_slot(step, *slot, /*discard=*/expired);
  }

  void on_timer(Step& step, core::Timer<LibraryTimer> timer) {
    if (timer.kind == LibraryTimer::deadline) return give_up(step, timer.key);
    Slot& slot = slots_[timer.key];
    Session& session = slot.session;
    if (!std::exchange(slot.is_attempt_running, false)) return;
    protocol_.silent_servers.on_timeout(session.target);
    protocol_.on_timeout(session);
    if (slot.is_orphan) return release_slot(step, slot, /*discard=*/true);
    if (!protocol_.can_retry(session)) return;
    step.count(kRetries);
    session.hops = 0;
    send(step, session, core::TrafficClass::again);
  }

  Insides insides() const { return {.open = open_calls(), .waiting = waiting_.size()}; }
  core::RoleInfo role_info() const { return {"client", 0}; }

 protected:
  using Session = typename Protocol::Session;
  struct Slot {
    Session session{};
    std::uint64_t call = 0;  // The number of the call that it serves; 0: none.
    bool is_attempt_running = false;
    bool is_orphan = false;              // Its call has ended, but not its last attempt.
    std::vector<core::NodeId> probed{};  // The silent servers that got a copy of its operation.
  };

  core::NodeId self_;
  Protocol protocol_;
  std::vector<Slot> slots_;

 private:
  struct WaitingCall {
    interfaces::Call call;
    core::Time since;
  };

  static constexpr bool kSendsItself = requires { &Protocol::send; };

  static CallResult no_session_result() {
    return {.status = CallStatus::unavailable,
            .reason = "is not called: all sessions of its client library are busy"};
  }
  std::size_t open_calls() const { return slots_.size() - idle_.size() - orphans_; }

  core::NodeId pinned_server(const Session& session) const {
    const core::NodeId pinned = protocol_.pinned_server(session, settings_.only_server);
    return std::ranges::count(servers_, pinned) > 0 ? pinned : core::kNobody;
  }

  const interfaces::Call& end_wait(Step& step, const WaitingCall& waiting) const {
    step.sample_connection(kSessionWait, servers_.front(), core::to_ms(step.now - waiting.since));
    return waiting.call;
  }

  void start_waiting_calls(Step& step) {
    while (!waiting_.empty() && open_calls() < settings_.max_sessions) {
      const auto oldest = waiting_.extract(waiting_.begin());
      start_call(step, oldest.key(), end_wait(step, oldest.mapped()));
    }
  }

  void start_call(Step& step, std::uint64_t number, const interfaces::Call& call) {
    if (idle_.empty()) {
      idle_.push_back(slots_.size());
      slots_.emplace_back();
    }
    Slot& slot = slots_[idle_.back()];
    slot.call = number;
    slot.session.slot = idle_.back();
    slot.session.call = call;
    slot.session.open = true;
    idle_.pop_back();
    protocol_.start_call(slot.session);
    begin_operation(step, slot.session);
  }

  void begin_operation(Step& step, Session& session) {
    session.hops = 0;
    session.began = step.now;
    session.target = core::kNobody;
    protocol_.begin(step, session);
    step.report_child_operation(session.call.trace, session.operation);
    send(step, session, core::TrafficClass::ordinary);
    if constexpr (!kSendsItself) probe_silent_servers(step, slots_[session.slot]);
  }

  void probe_silent_servers(Step& step, Slot& slot) {
    slot.probed.clear();
    if (!protocol_.can_probe(slot.session) || pinned_server(slot.session) != core::kNobody) return;
    slot.probed = protocol_.silent_servers.take_due_probes(step.now);
    std::erase(slot.probed, slot.session.target);
    for (const core::NodeId server : slot.probed)
      step.send(server, protocol_.request(slot.session));
  }

  // To `suggested`, or else to the server that the protocol chooses.
  void send(Step& step, Session& session, [[maybe_unused]] core::TrafficClass traffic,
            [[maybe_unused]] core::NodeId suggested = core::kNobody) {
    if constexpr (kSendsItself) {
      protocol_.send(step, session);
    } else {
      core::NodeId target = suggested != core::kNobody ? suggested : pinned_server(session);
      if (target == core::kNobody) target = protocol_.target(step, session);
      const std::vector<core::NodeId> others = protocol_.extra_targets(session, target);
      session.target = target;
      const auto send_to = [&](core::NodeId to) {
        step.send(to, protocol_.request(session));
        step.sends.back().traffic = traffic;
      };
      send_to(target);
      std::ranges::for_each(others, send_to);
      step.set_timer(LibraryTimer::attempt, session.slot, settings_.attempt_timeout);
      slots_[session.slot].is_attempt_running = true;
    }
  }

  // During an election the servers name each other. After one pass, wait for the attempt's timer.
  void follow_redirect(Step& step, Session& session, core::NodeId from, const ReplyAction& action) {
    if (pinned_server(session) != core::kNobody) return;
    if (from != session.target || ++session.hops > servers_.size()) return;
    const bool named = action.ask != from && std::ranges::count(servers_, action.ask) > 0;
    send(step, session, core::TrafficClass::ordinary, named ? action.ask : core::kNobody);
  }

  void give_up(Step& step, std::uint64_t call) {
    if (const auto unsent = waiting_.extract(call))
      return answer(step, end_wait(step, unsent.mapped()), no_session_result());
    const auto slot = std::ranges::find(slots_, call, &Slot::call);
    if (slot == slots_.end()) return;
    const CallStatus status =
        protocol_.may_write(slot->session) ? CallStatus::unknown : CallStatus::unavailable;
    end_call(step, *slot, {.status = status, .reason = "does not answer in time"});
    if (!slot->is_attempt_running || orphans_ >= kMaxOrphans)
      return release_slot(step, *slot, /*discard=*/true);
    slot->is_orphan = true;
    ++orphans_;
    start_waiting_calls(step);
  }

  void end_call(Step& step, Slot& slot, CallResult result) {
    answer(step, slot.session.call, std::move(result));
    step.cancel_timer(LibraryTimer::deadline, std::exchange(slot.call, 0));
    slot.session.open = false;
  }

  // `discard`: its last operation may still take effect, so the session must not start another.
  void release_slot(Step& step, Slot& slot, bool discard) {
    Session& session = slot.session;
    session.call = {};
    if (std::exchange(slot.is_attempt_running, false))
      step.cancel_timer(LibraryTimer::attempt, session.slot);
    if (std::exchange(slot.is_orphan, false)) --orphans_;
    idle_.push_back(session.slot);
    if (discard) discard_session(step, session);
    start_waiting_calls(step);
  }

  // A store forgets the sessions that were idle longest, so if it has forgotten the one that was
  // used last, each of the others would fail a call too.
  void discard_idle_sessions(Step& step) {
    for (const std::size_t slot : idle_) discard_session(step, slots_[slot].session);
  }
  void discard_session(Step& step, Session& session) {
    if (session.process != 0) protocol_.abandon(step, session);
    session = Session{};
  }

  void answer(Step& step, const interfaces::Call& call, CallResult result) const {
    result.id = call.id;
    step.send(self_, result);
  }

  std::vector<core::NodeId> servers_;
  LibrarySettings settings_;
  std::vector<std::size_t> idle_;  // Of slots_. The last is reused first, so few stay in use.
  std::map<std::uint64_t, WaitingCall> waiting_;  // For a session, by their number.
  std::uint64_t last_call_ = 0;
  std::size_t orphans_ = 0;  // Among slots_. They do not count toward `max_sessions`.
};

}  // namespace clients
