// Sessions that the client library maintains for external programs (external_session.h).
#include "mechanisms/coordination/library.h"
#include "mechanisms/interfaces/native_request.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace coordination {

std::uint64_t Library::on_operation(Step& step, const clients::KvOperation& operation) {
  const ExternalCall call = interfaces::unwrap_request<ExternalCall>(operation).value();
  if (guests_.find(call.guest) == nullptr) {
    if (call.intent != ExternalCallType::open || call.guest == 0) return 0;
    guests_.add(step, call.guest, ExternalSession(protocol_.servers(), kGuestTimers + call.guest));
  }
  record_write_invocations(step, call);
  SessionSettings settings = protocol_.options().session_settings();
  settings.session_timeout = call.timeout;
  const bool begins = call.intent == ExternalCallType::open && call.session == 0;
  const SessionId fresh = begins ? protocol_.new_session(step) : 0;
  ExternalSession& guest = *guests_.find(call.guest);
  guests_by_session_.erase({guest.session().session_id(), call.guest});
  guest.call(step, call, settings, fresh);
  // Open operations stay open in the history: a later guest may reuse the number.
  if (call.intent == ExternalCallType::leave) {
    writes_.erase(call.guest);
    guests_.remove(step, call.guest);
  } else {
    guests_by_session_.emplace(guest.session().session_id(), call.guest);
    guests_.with_part(step, call.guest, [](ExternalSession&) {});  // Its insides have changed.
  }
  return call.number == 0 ? 1 : call.number;
}

// The servers address the client node, not one of its parts.
void Library::on_guest_reply(Step& step, core::NodeId from, const SessionReply& m) {
  const auto entry = guests_by_session_.lower_bound({m.line.session, 0});
  if (entry == guests_by_session_.end() || entry->first != m.line.session) return;
  const std::uint64_t number = entry->second;
  ExternalSession& guest = *guests_.find(number);
  guests_by_session_.erase(entry);
  guest.on_receive(step, from, m);
  guests_by_session_.emplace(guest.session().session_id(), number);
  record_write_completions(step, number);
  guests_.with_part(step, number, [](ExternalSession&) {});
}

// Guests' writes go into the history so that other clients' reads can be checked. Each write is a
// separate process, because one request can make several. Sequential nodes are omitted: their names
// are not known in advance.
void Library::record_write_invocations(Step& step, const ExternalCall& call) {
  if (call.intent != ExternalCallType::ask) return;
  const auto invoke = [&](core::Function function, const Change& change) {
    const std::uint64_t process = protocol_.new_session(step);
    const std::uint64_t operation = clients::make_operation_id(process, 1);
    step.invoke({operation, process, function, change.path.substr(1), change.data, ""});
    return operation;
  };
  for (const Change& change : call.changes) {
    const bool writes = change.verb == ChangeType::create || change.verb == ChangeType::set ||
                        change.verb == ChangeType::remove;
    if (!writes || change.sequential || !is_valid_path(change.path) || change.path == "/") continue;
    const core::Function function = change.verb == ChangeType::create ? core::Function::create
                                    : change.verb == ChangeType::set  ? core::Function::put
                                                                      : core::Function::del;
    writes_[call.guest].push_back(invoke(function, change));
    // It is deleted with its session, at an unknown time.
    if (change.ephemeral) invoke(core::Function::del, {ChangeType::remove, change.path});
  }
}

void Library::record_write_completions(Step& step, std::uint64_t guest) {
  const ExternalSession::Insides shown = guests_.find(guest)->insides();
  if (guests_.find(guest)->is_waiting()) return;
  const auto open = writes_.extract(guest);
  if (!open) return;
  const core::Outcome outcome = shown.session == 0                  ? core::Outcome::unknown
                                : shown.answer.status == Status::ok ? core::Outcome::ok
                                                                    : core::Outcome::failed;
  for (const std::uint64_t operation : open.mapped())
    step.complete(
        {.id = operation, .outcome = outcome, .declined = outcome == core::Outcome::failed});
}

}  // namespace coordination
