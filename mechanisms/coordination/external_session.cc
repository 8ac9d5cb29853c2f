#include "mechanisms/coordination/external_session.h"

namespace coordination {

void ExternalSession::call(core::Step& step, const ExternalCall& call,
                           const SessionSettings& settings, SessionId fresh) {
  if (call.intent != ExternalCallType::taken) {
    open_ = call.number;
    intent_ = call.intent;
  }
  switch (call.intent) {
    case ExternalCallType::open:
      if (call.session == 0) session_.open(step, settings, fresh);
      else session_.resume_session(step, settings, call.session, call.secret, call.seen);
      shown_.session = session_.session_id();
      shown_.secret = session_.secret();
      shown_.timeout = settings.session_timeout;
      return;
    case ExternalCallType::ping:
      lease_ = session_.lease();
      return session_.keep_alive(step);
    case ExternalCallType::ask:
      if (call.changes.empty()) session_.submit(step, call.read);
      else session_.submit(step, call.changes);
      return;
    case ExternalCallType::close:
      session_.close(step);
      shown_.session = 0;
      return record_answer({});
    case ExternalCallType::leave:
      return session_.detach(step);
    case ExternalCallType::taken:
      return shown_.answer.found.reset();
  }
}

void ExternalSession::on_receive(core::Step& step, core::NodeId from, const SessionReply& m) {
  const auto result = session_.on_receive(step, from, m);
  // Keep all events from this message: the gateway handles each one.
  auto& last = shown_.last_events;
  if (last.size() > kEvents) last.erase(last.begin(), last.end() - kEvents);
  for (NodeEvent& node_event : session_.take_events()) {
    ++shown_.events;
    last.push_back(std::move(node_event));
  }
  if (session_.session_id() == 0) {
    shown_.session = 0;
    return record_answer(result.value_or(SessionReply{}));
  }
  if (open_ == 0) return;
  const auto& lease = session_.lease();
  if (intent_ == ExternalCallType::ask && result) record_answer(*result);
  if (intent_ == ExternalCallType::open && session_.connected()) record_answer(m);
  if (intent_ == ExternalCallType::ping && lease && (!lease_ || lease_->number < lease->number))
    record_answer(m);
}

void ExternalSession::record_answer(const SessionReply& with) {
  if (open_ == 0) return;
  shown_.answered = std::exchange(open_, 0);
  shown_.answer = with;
  shown_.answer.events.clear();
}

core::RoleInfo ExternalSession::role_info() const {
  if (session_.session_id() == 0) return {"ended", 0};
  return {session_.connected() ? "connected" : "connecting", 0};
}

}  // namespace coordination
