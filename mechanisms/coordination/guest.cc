#include "mechanisms/coordination/guest.h"

namespace coordination {

void Guest::call(core::Step& step, const GuestCall& call, const SessionSettings& settings, SessionId fresh) {
  if (call.intent != GuestIntent::taken) {
    open_ = call.number;
    intent_ = call.intent;
  }
  switch (call.intent) {
    case GuestIntent::open:
      if (call.session == 0) session_.open(step, settings, fresh);
      else session_.adopt(step, settings, call.session, call.secret, call.seen);
      shown_.session = session_.session(), shown_.secret = session_.secret(), shown_.timeout = settings.session_timeout;
      return;
    case GuestIntent::ping:
      lease_ = session_.lease();
      return session_.keep_alive(step);
    case GuestIntent::ask:
      if (call.changes.empty()) session_.ask(step, call.read);
      else session_.ask(step, call.changes);
      return;
    case GuestIntent::close:
      session_.close(step);
      shown_.session = 0;
      return answer({});
    case GuestIntent::leave:
      return session_.leave(step);
    case GuestIntent::taken:
      return shown_.answer.found.reset();
  }
}

void Guest::hear(core::Step& step, core::NodeId from, const SessionReply& m) {
  const auto said = session_.hear(step, from, m);
  // Keep all events from this message: the gateway handles each one.
  auto& last = shown_.last_events;
  if (last.size() > kEvents) last.erase(last.begin(), last.end() - kEvents);
  for (Happened& one : session_.take_events()) {
    ++shown_.events;
    last.push_back(std::move(one));
  }
  if (session_.session() == 0) {
    shown_.session = 0;
    return answer(said.value_or(SessionReply{}));
  }
  if (open_ == 0) return;
  const auto& lease = session_.lease();
  if (intent_ == GuestIntent::ask && said) answer(*said);
  if (intent_ == GuestIntent::open && session_.connected()) answer(m);
  if (intent_ == GuestIntent::ping && lease && (!lease_ || lease_->number < lease->number)) answer(m);
}

void Guest::answer(const SessionReply& with) {
  if (open_ == 0) return;
  shown_.answered = std::exchange(open_, 0);
  shown_.answer = with;
  shown_.answer.events.clear();
}

core::RoleInfo Guest::role_info() const {
  if (session_.session() == 0) return {"ended", 0};
  return {session_.connected() ? "connected" : "connecting", 0};
}

}  // namespace coordination
