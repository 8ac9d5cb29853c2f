// Sessions that this client node maintains for external programs (guest.h).
#include "mechanisms/coordination/client.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace coordination {

std::uint64_t Client::on_guest(Step& step, const std::string& bytes) {
  GuestCall call;
  try {
    core::decode_into(call, {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()});
  } catch (const core::Malformed&) { return 0; }
  if (guests_.find(call.guest) == nullptr) {
    if (call.intent != GuestIntent::open || call.guest == 0) return 0;
    guests_.add(step, call.guest, Guest(servers_, kGuestTimers + call.guest));
  }
  begin_writes(step, call);
  SessionSettings settings = protocol_.settings.session();
  settings.session_timeout = call.timeout;
  const bool begins = call.intent == GuestIntent::open && call.session == 0;
  const SessionId fresh = begins ? protocol_.new_session(step) : 0;
  guests_.find(call.guest)->call(step, call, settings, fresh);
  // Open operations stay open in the history: a later guest may reuse the number.
  if (call.intent == GuestIntent::leave) writes_.erase(call.guest), guests_.remove(step, call.guest);
  else guests_.act(step, call.guest, [](Guest&) {});  // Its insides have changed.
  return call.number == 0 ? 1 : call.number;
}

// The servers address the client node, not one of its parts.
void Client::hear_guest(Step& step, core::NodeId from, const SessionReply& m) {
  for (const std::uint64_t number : guests_.numbers()) {
    Guest& guest = *guests_.find(number);
    if (guest.session().session() != m.line.session) continue;
    guest.hear(step, from, m);
    end_writes(step, number);
    guests_.act(step, number, [](Guest&) {});
    return;
  }
}

// Guests' writes go into the history so that other clients' reads can be checked. Each write is a separate process, because one
// request can make several. Sequential nodes are omitted: their names are not known in advance.
void Client::begin_writes(Step& step, const GuestCall& call) {
  if (call.intent != GuestIntent::ask) return;
  const auto invoke = [&](core::Function function, const Change& change) {
    const std::uint64_t process = protocol_.new_session(step);
    const std::uint64_t operation = clients::operation_of(process, 1);
    step.invoke({operation, process, function, change.path.substr(1), change.data, ""});
    return operation;
  };
  for (const Change& change : call.changes) {
    const bool writes = change.verb == Verb::create || change.verb == Verb::set || change.verb == Verb::remove;
    if (!writes || change.sequential || !is_path(change.path) || change.path == "/") continue;
    const core::Function function = change.verb == Verb::create ? core::Function::create
                                    : change.verb == Verb::set  ? core::Function::put
                                                                : core::Function::del;
    writes_[call.guest].push_back(invoke(function, change));
    // It is deleted with its session, at an unknown time.
    if (change.ephemeral) invoke(core::Function::del, {Verb::remove, change.path});
  }
}

void Client::end_writes(Step& step, std::uint64_t guest) {
  const Guest::Insides shown = guests_.find(guest)->insides();
  if (guests_.find(guest)->waits()) return;
  const auto open = writes_.extract(guest);
  if (!open) return;
  const core::Outcome outcome = shown.session == 0                  ? core::Outcome::unknown
                                : shown.answer.status == Status::ok ? core::Outcome::ok
                                                                    : core::Outcome::failed;
  for (const std::uint64_t operation : open.mapped()) step.complete({operation, outcome, {}});
}

}  // namespace coordination
