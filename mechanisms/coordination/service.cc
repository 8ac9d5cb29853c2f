#include "mechanisms/coordination/service.h"

#include <algorithm>

#include "mechanisms/coordination/metrics.h"

namespace coordination {

// --- Changes go to the leader and come back through the log.

void Service::propose(Step& step, Command command) {
  if (is_leader()) return accept_proposal(step, std::move(command));
  // If there is no leader, the client retries.
  if (leader_ != core::kNobody) step.send(leader_, Propose{std::move(command)});
}

void Service::on_message(Step& step, core::NodeId from, const Propose& m) {
  const bool of_client = m.command.action <= CommandType::close;
  const bool of_server = std::ranges::contains(servers_, from);
  if (is_leader() && of_client && of_server) accept_proposal(step, m.command);
}

void Service::accept_proposal(Step& step, Command command) {
  if (expiring_.count(command.session) > 0) return;
  if (command.action <= CommandType::close) touch_session(command.session, step.now);
  if (command.action == CommandType::open)
    command.timeout = std::clamp(command.timeout, settings_.min_timeout, settings_.max_timeout);
  command.at = step.now;
  command.quota = settings_.quota;
  command.history = settings_.history;
  agreement_requests_.proposals.push_back(std::move(command));
}

std::string Service::propose_locally(Step& step, CommandType action) {
  if (!is_leader()) return "only the leader accepts this command";
  accept_proposal(step, {action});
  return "";
}

void Service::apply(Step& step, Index index, const core::Packed& packed) {
  const auto command = unpack_command(packed);
  if (!command) return step.refuse("entry " + std::to_string(index) + " is not a command");
  const bool alarm = state_.has_space_alarm();
  const auto applied =
      state_.apply(index, *command, settings_.flaws.repeat_calls, settings_.flaws.keep_ephemerals);
  if (state_.has_space_alarm() && !alarm) step.log("out of space: only deletes are allowed now");
  commit_keys(step, state_.tree(), applied.happened, index, storage::Origin::ordered,
              command->changes.empty() ? storage::Outbox{} : command->changes.back().outbox);
  const SessionId session = command->session;
  notify_watchers(step, applied.happened, command->action == CommandType::change ? session : 0);
  const auto it = connections_.find(session);
  if (command->action == CommandType::open) {
    if (is_leader() && applied.result.status == Status::ok) {
      last_contact_[session] = step.now;
      schedule_expiry(step);
    }
    if (applied.result.status != Status::ok) disconnect_session(step, session);
    else if (it != connections_.end() && std::exchange(it->second.opening, false))
      reply(step, it->second, {{session, it->second.number, 0, 0, 0}, Status::ok});
  } else if (command->action == CommandType::revoke) {
    expiring_.erase(session);
    if (is_leader()) schedule_expiry(step);
  } else if (command->action == CommandType::close || command->action == CommandType::expire) {
    last_contact_.erase(session);
    expiring_.erase(session);
    if (command->action == CommandType::expire && is_leader()) step.count(metrics::kExpired);
    disconnect_session(step, session);
  } else if (it != connections_.end()) {
    Connection& c = it->second;
    const bool waits = c.changing && c.changing->call == command->call;
    if (waits)
      reply(step, c,
            {*std::exchange(c.changing, {}), applied.result.status, 0, {}, applied.result.done});
    else if (!c.events.empty()) reply(step, c, {{session, c.number, 0, 0, 0}, Status::ok});
  }
  answer_waiting(step);
}

void Service::restore_snapshot(Step& step, const core::Bytes& bytes) {
  const State before = std::move(state_);
  try {
    state_ = core::decode<State>(bytes);
  } catch (const core::Malformed&) {
    state_ = {};
    step.refuse("the snapshot cannot be read: starts with an empty tree");
  }
  // Watchers on this server are told what changed, as if they had moved from another server.
  std::vector<NodeEvent> happened;
  for (const auto& [path, node] : before.tree().nodes())
    for (const WatchType aspect : {WatchType::data, WatchType::children})
      for (const NodeEvent& node_event :
           missed_events(state_.tree(), {aspect, path, true}, before.index()))
        happened.push_back(node_event);
  for (const auto& [path, node] : state_.tree().nodes())
    if (before.tree().find(path) == nullptr) happened.push_back({EventType::created, path});
  commit_keys(step, state_.tree(), happened, state_.index(), storage::Origin::copied);
  storage::reload(step);  // No event tells of an initial key that was deleted.
  notify_watchers(step, happened, 0);
  std::vector<SessionId> ended;
  for (const auto& [session, connection] : connections_)
    if (!connection.opening && state_.find(session) == nullptr) ended.push_back(session);
  for (const SessionId session : ended) disconnect_session(step, session);
  answer_waiting(step);
}

// --- One request to the leader serves all waiting clients.

void Service::confirm_with_leader(Step& step) {
  if (round_ == 0) first_round_ = round_ = step.rng->next() >> 2;
  being_confirmed_.merge(to_confirm_);
  to_confirm_.clear();
  // Do not report answered clients as heard again, or a dead client's session would never expire
  // when the leader is far away.
  std::erase_if(being_confirmed_, [&](SessionId session) { return waiting_.count(session) == 0; });
  if (being_confirmed_.empty()) return step.cancel_timer(TimerKind::leader);
  if (++round_ % 64 == 0) drop_idle_connections(step);
  step.set_timer(TimerKind::leader, settings_.leader_retry);
  const Confirm question{.round = round_,
                         .sessions = {being_confirmed_.begin(), being_confirmed_.end()}};
  if (is_leader()) on_message(step, id_, question);
  else if (leader_ != core::kNobody) step.send(leader_, question);
}

void Service::on_message(Step& step, core::NodeId from, const Confirm& m) {
  if (!is_leader() || !std::ranges::contains(servers_, from)) return;
  ConfirmRequest asked{from, m.round, {}};
  for (const SessionId session : m.sessions)
    if (expiring_.count(session) == 0) {
      touch_session(session, step.now);
      asked.sessions.push_back(session);
    }
  reads_[++last_read_] = std::move(asked);
  agreement_requests_.reads.push_back(last_read_);
}

// It was the leader when the request arrived or later, so no other server had expired a session or
// started timing it.
void Service::on_read_ready(Step& step, std::uint64_t read) {
  const auto asked = reads_.extract(read);
  if (!asked) return;
  std::erase_if(asked.mapped().sessions, [&](SessionId id) { return state_.is_revoked(id); });
  const Confirmed answer{
      .round = asked.mapped().round, .index = state_.index(), .sessions = asked.mapped().sessions};
  if (asked.mapped().by == id_) on_message(step, id_, answer);
  else step.send(asked.mapped().by, answer);
}

void Service::on_message(Step& step, core::NodeId, const Confirmed& m) {
  if (m.round <= first_round_ || m.round > round_) return;
  for (const SessionId session : m.sessions) {
    const auto it = connections_.find(session);
    if (it == connections_.end()) continue;
    for (PendingRequest& request : it->second.waiting)
      if (request.round != 0 && request.round <= m.round) {
        request.round = 0;
        request.after = std::max(request.after, m.index);
      }
  }
  if (m.round == round_) {
    being_confirmed_.clear();
    confirm_with_leader(step);
  }
  answer_waiting(step);
}

// --- The leader tracks the timeouts of all sessions.

void Service::on_leader_changed(Step& step, core::NodeId leader) {
  if (leader == leader_) return;
  leader_ = leader;
  last_contact_.clear();
  expiring_.clear();
  reads_.clear();
  step.cancel_timer(TimerKind::session);
  if (is_leader()) {
    // It is unknown when the previous leader last heard from them.
    for (const auto& [session, entry] : state_.sessions()) last_contact_[session] = step.now;
    schedule_expiry(step);
  }
  if (leader_ != core::kNobody && !being_confirmed_.empty()) confirm_with_leader(step);
}

void Service::touch_session(SessionId session, core::Time now) {
  if (state_.is_revoked(session)) return;
  if (const auto it = last_contact_.find(session); it != last_contact_.end())
    it->second = std::max(it->second, now);
}

void Service::schedule_expiry(Step& step) {
  std::optional<core::Time> next;
  for (const auto& [session, contact_time] : last_contact_)
    if (const Session* const item = state_.find(session);
        item != nullptr && expiring_.count(session) == 0)
      next = std::min(next.value_or(contact_time + item->timeout), contact_time + item->timeout);
  if (next) step.set_timer(TimerKind::session, std::max(*next - step.now, core::Duration(1)));
}

// In two commands, because Paxos may choose a deposed leader's proposal long after another leader has
// renewed the session. A late `revoke` still lets that lease run out.
void Service::expire_silent_sessions(Step& step) {
  for (const auto& [session, contact_time] : last_contact_) {
    const Session* const entry = state_.find(session);
    if (entry == nullptr || step.now < contact_time + entry->timeout ||
        expiring_.count(session) > 0)
      continue;
    accept_proposal(step, {entry->is_revoked ? CommandType::expire : CommandType::revoke, session});
    expiring_.insert(session);
  }
  schedule_expiry(step);
}

// Otherwise the session could neither be used nor expire.
void Service::on_proposal_rejected(Step& step, const Command& command) {
  const bool ends_session =
      command.action == CommandType::revoke || command.action == CommandType::expire;
  if (ends_session && expiring_.erase(command.session) > 0) schedule_expiry(step);
}

void Service::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::session && is_leader()) expire_silent_sessions(step);
  if (timer.kind == TimerKind::leader) confirm_with_leader(step);
}

void Service::on_settings(Step&, const ServiceSettings& settings) { settings_ = settings; }

}  // namespace coordination
