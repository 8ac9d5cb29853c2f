// What load generators have in common. It runs sessions with at most one outstanding operation
// each, retries after timeouts, and records invocations and completions for the history checkers.
//
// The store-specific parts are in protocol.h.
#pragma once
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"
#include "mechanisms/traffic/clients/protocol.h"

namespace clients {

template <class Protocol>
class Client {
 public:
  using TimerKind = clients::TimerKind;
  using Durable = core::NoDurableState;
  using Insides = typename Protocol::Insides;
  using Messages = core::Types<typename Protocol::Reply>;
  using Requests = core::Types<typename Protocol::Request>;
  using Timers = core::Types<TimerKind>;
  using Settings = typename Protocol::Settings;
  using Step = core::Step;
  static constexpr auto& kAdminCommands = Protocol::kAdminCommands;
  static constexpr auto& kMetrics = Protocol::kMetrics;

  Client(const core::Roster& roster, const Settings& settings, Durable)
      : protocol_(roster, settings), servers_(roster.servers()), source_(roster.self) {
    CHECK(Protocol::kIsCrowd || !servers_.empty());
    sessions_.resize(load_settings().sessions);
  }

  void start(Step& step) { on_settings(step, protocol_.settings); }

  void on_settings(Step& step, const Settings& settings) {
    protocol_.settings = settings;
    load_began_ = step.now;
    // Sessions with an outstanding operation stay until it ends.
    if (sessions_.size() < load_settings().sessions) sessions_.resize(load_settings().sessions);
    spare_.clear();
    for (std::size_t slot = load_settings().sessions; slot < sessions_.size(); ++slot)
      if (!sessions_[slot].open) spare_.insert(slot);
    step.cancel_timer(TimerKind::arrival);
    if (!closed_loop())
      for (Session& session : sessions_) session.resting = false;
    if (!load_settings().active) return;
    if (load_settings().rate > 0) return schedule_arrival(step);
    for (std::size_t slot = 0; slot < load_settings().sessions; ++slot) {
      if (sessions_[slot].open) continue;
      if (!Protocol::kIsCrowd) schedule_next_operation(step, slot);
      else if (!sessions_[slot].resting) start_think_timer(step, slot, {});
    }
  }

  void on_timer(Step& step, core::Timer<TimerKind> timer) {
    const auto slot = static_cast<std::size_t>(timer.key);
    switch (timer.kind) {
      case TimerKind::arrival:
        return on_arrival(step);
      case TimerKind::think:
        sessions_[slot].resting = false;
        if (load_settings().active && slot < load_settings().sessions && !sessions_[slot].open &&
            (load_settings().rate <= 0 || protocol_.follow_up_delay(sessions_[slot])))
          begin(step, slot, draw(step, slot));
        return;
      case TimerKind::attempt:
        if (!sessions_[slot].open || !protocol_.can_retry(sessions_[slot])) return;
        step.count(kRetries);
        sessions_[slot].hops = 0;
        return send(step, slot, core::TrafficClass::again);
      case TimerKind::give_up:
        if (sessions_[slot].open) end(step, slot, {0, protocol_.give_up_outcome(sessions_[slot])});
        return;
    }
  }

  void on_message(Step& step, core::NodeId from, const typename Protocol::Reply& m) {
    for (std::size_t slot = 0; slot < sessions_.size(); ++slot) {
      Session& session = sessions_[slot];
      if (!session.open || !protocol_.matches_reply(m, session)) continue;
      ReplyAction heard = protocol_.on_receive(step, from, m, session);
      if (heard.next == ReplyAction::Next::end) return end(step, slot, std::move(heard.result));
      if (heard.next == ReplyAction::Next::wait || load_settings().only_server != 0 ||
          from != session.target)
        return;
      // The suggested node may not know yet, or may not be a server. After one pass over all
      // servers, wait for the timeout.
      if (++session.hops > servers_.size()) return;
      const bool named = heard.ask != from &&
                         std::find(servers_.begin(), servers_.end(), heard.ask) != servers_.end();
      return send_request(step, slot, named ? heard.ask : protocol_.target(step, session));
    }
  }

  std::string on_admin_command(Step& step, std::string_view line) {
    const auto words = core::split_words(line);
    KvOperation wants;
    if (const auto refused = protocol_.parse_command(words, wants)) {
      if (refused->empty())
        begin(step, allocate_extra_session(), std::move(wants), Protocol::kOwnWordsAreRecorded);
      return *refused;
    }
    if (!parse_operation(words, wants) || !protocol_.supports(wants))
      return format_expected_commands(kAdminCommands);
    on_operation(step, std::move(wants));
    return "";
  }
  std::uint64_t on_operation(Step& step, KvOperation wants) {
    if (!core::is_store_function(wants.function)) return 0;
    if (!protocol_.supports(wants) || !protocol_.can_start_session(step, counts_)) return 0;
    const std::size_t slot = allocate_extra_session();
    begin(step, slot, std::move(wants));
    return sessions_[slot].operation;
  }

  Insides insides() const { return protocol_.insides(counts_); }
  core::RoleInfo role_info() const { return {"client", 0}; }
  friend bool operator==(const Client&, const Client&) = default;

 protected:
  using Session = clients::Session<typename Protocol::SessionState>;

  void begin(Step& step, std::size_t slot, KvOperation wants, bool recorded = true) {
    Session& session = sessions_[slot];
    session.slot = slot;
    session.wants = std::move(wants);
    session.open = true;
    session.resting = false;
    session.recorded = recorded && Protocol::is_recorded(session.wants);
    session.hops = 0;
    session.began = step.now;
    session.target = core::kNobody;
    protocol_.begin(step, session);
    ++counts_.open;
    const KvOperation& o = session.wants;
    if (session.recorded)
      step.invoke({session.operation, session.process, o.function, o.key,
                   Protocol::recorded_value(session), o.expected});
    if (has_deadline()) step.set_timer(TimerKind::give_up, slot, load_settings().give_up);
    send(step, slot);
  }

  void end(Step& step, std::size_t slot, core::Completion result) {
    const bool answer =
        result.outcome == core::Outcome::failed && Protocol::kFailureIsAnswer && !result.value;
    const core::Outcome counted = answer ? core::Outcome::ok : result.outcome;
    complete(step, slot, std::move(result), counted);
    continue_session(step, slot);
  }

  // The first half of end(). `result` goes into the history, and `counted` into the counts and
  // metrics.
  void complete(Step& step, std::size_t slot, core::Completion result, core::Outcome counted) {
    Session& session = sessions_[slot];
    const bool unknown = result.outcome == core::Outcome::unknown;
    result.id = session.operation;
    if (session.recorded) step.complete(std::move(result));
    if (!kSendsItself) step.cancel_timer(TimerKind::attempt, slot);
    if (has_deadline()) step.cancel_timer(TimerKind::give_up, slot);
    session.open = false;
    --counts_.open;
    ++(counted == core::Outcome::ok       ? counts_.answered
       : counted == core::Outcome::failed ? counts_.failed
                                          : counts_.unknown);
    protocol_.count(step, counted);
    if (counted == core::Outcome::ok) protocol_.on_answered(step, session);
    if (!unknown) return;
    // The operation may still take effect at any time, so this session must not start another.
    protocol_.abandon(step, session);
    session = Session{.began = session.began};
  }

  void continue_session(Step& step, std::size_t slot) {
    if (slot >= load_settings().sessions) spare_.insert(slot);
    if (const auto after = protocol_.follow_up_delay(sessions_[slot]))
      return start_think_timer(step, slot, *after);
    // From outside, so it may be large.
    if (slot >= load_settings().sessions) std::string().swap(sessions_[slot].wants.value);
    if (closed_loop() && slot < load_settings().sessions) schedule_next_operation(step, slot);
  }

  Protocol protocol_;
  std::vector<core::NodeId> servers_;
  OperationGenerator source_;
  std::vector<Session> sessions_;

 private:
  static constexpr bool kSendsItself = requires { &Protocol::send; };

  const LoadSettings& load_settings() const { return protocol_.load_settings(protocol_.settings); }
  bool closed_loop() const { return load_settings().active && load_settings().rate <= 0; }
  bool has_deadline() const { return load_settings().give_up > core::Duration{}; }
  KvOperation draw(Step& step, std::size_t slot) {
    return protocol_.draw(protocol_.settings, step, source_, sessions_[slot], step.numbers->next());
  }

  void schedule_arrival(Step& step) {
    step.set_timer(TimerKind::arrival,
                   Protocol::kIsCrowd ? workload::Arrivals(load_settings().arrive,
                                                           load_settings().rate, load_began_)
                                            .next_delay(*step.rng, step.now)
                                      : next_arrival_delay(step, load_settings(), load_began_));
  }
  void on_arrival(Step& step) {
    if (!load_settings().active || load_settings().rate <= 0) return;
    schedule_arrival(step);
    const auto begin_in = [&](std::size_t slot) { begin(step, slot, draw(step, slot)); };
    if (Protocol::kIsCrowd)
      return protocol_.can_start_session(step, counts_) ? begin_in(allocate_extra_session())
                                                        : void();
    for (std::size_t slot = 0; slot < load_settings().sessions; ++slot)
      if (!sessions_[slot].open && !protocol_.follow_up_delay(sessions_[slot]))
        return begin_in(slot);
  }

  // A session in addition to those that run automatically.
  std::size_t allocate_extra_session() {
    if (!spare_.empty()) return spare_.extract(spare_.begin()).value();
    sessions_.emplace_back();
    return sessions_.size() - 1;
  }

  void send(Step& step, std::size_t slot,
            [[maybe_unused]] core::TrafficClass traffic = core::TrafficClass::ordinary) {
    if constexpr (kSendsItself) protocol_.send(step, sessions_[slot]);
    else send_request(step, slot, protocol_.target(step, sessions_[slot]), traffic);
  }
  void send_request(Step& step, std::size_t slot, core::NodeId target,
                    core::TrafficClass traffic = core::TrafficClass::ordinary) {
    const std::vector<core::NodeId> others = protocol_.extra_targets(sessions_[slot], target);
    sessions_[slot].target = target;
    const auto send_to = [&](core::NodeId to) {
      step.send(to, protocol_.request(sessions_[slot]));
      step.sends.back().traffic = traffic;
    };
    send_to(target);
    for (const auto other : others) send_to(other);
    step.set_timer(TimerKind::attempt, slot, load_settings().timeout);
  }

  void start_think_timer(Step& step, std::size_t slot, core::Duration time) {
    sessions_[slot].resting = true;
    step.set_timer(TimerKind::think, slot, time);
  }
  void schedule_next_operation(Step& step, std::size_t slot) {
    const bool least = !Protocol::kIsCrowd || sessions_[slot].began == step.now;
    const core::Duration time =
        std::max(load_settings().think, least ? Protocol::kMinRest : core::Duration{});
    if (Protocol::kIsCrowd || time > core::Duration{}) return start_think_timer(step, slot, time);
    begin(step, slot, draw(step, slot));
  }

  std::set<std::size_t> spare_;  // The free sessions beyond those of the load.
  OperationCounts counts_;
  core::Time load_began_{};
};

}  // namespace clients
