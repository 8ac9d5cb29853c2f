#include "mechanisms/coordination/library.h"

namespace coordination {

using interfaces::CallResult;
using interfaces::CallStatus;

// --- The protocol.

void LibraryProtocol::configure(const Options& options) {
  settings.load.timeout = options.library.attempt_timeout;
  settings.load.only_server = options.library.only_server;
  settings.session_timeout = options.session_timeout;
}

// With a slash, writing one key would create another: its parent.
std::string LibraryProtocol::refusal(const interfaces::Call& call) {
  const std::vector<std::string> keys = call.function == core::Function::txn
                                            ? clients::keys_of(clients::parse_accesses(call.value))
                                            : std::vector{call.key};
  for (const std::string& key : keys)
    if (key.empty() || key == kLocksNode || key.find('/') != std::string::npos ||
        !is_valid_path(path_of(key)))
      return "needs a plain node name as a key, without `/` and other than `" +
             std::string(kLocksNode) + "`";
  return "";
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step& step, core::NodeId from,
                                                 const SessionReply& m, Session& session) {
  const SessionClient& connection = *session.own.connection;
  const std::uint64_t call_before = connection.call_number();
  if (auto completion = Base::on_receive(step, from, m, session))
    return {.next = clients::ReplyAction::Next::end, .result = std::move(*completion)};
  if (connection.busy() && connection.call_number() != call_before)
    step.report_child_operation(session.call.trace, connection.call_number());
  return {};
}

CallResult LibraryProtocol::end_operation(core::Step&, Session& session, const SessionReply& m,
                                          const core::Completion& completion) {
  switch (m.status) {
    case Status::ok:
      break;
    case Status::no_node:
      return {.status = CallStatus::absent};
    case Status::exists:
    case Status::bad_version:
      return {.status = CallStatus::mismatch};
    case Status::expired:
    case Status::denied:
      return clients::expired_session_result();
    case Status::no_space:
      return {.status = CallStatus::unavailable, .reason = "is out of space"};
    default:
      return {.status = CallStatus::unsupported,
              .reason = "refuses the request: " + std::string(core::name_of(m.status))};
  }
  if (completion.outcome != core::Outcome::ok) return {.status = CallStatus::mismatch};
  CallResult result{.value = completion.value.value_or("")};
  if (m.found) result.version = m.found->stat.modified;
  else if (!m.done.empty() && session.call.function != core::Function::txn)
    result.version = m.done.back().stat.modified;
  return result;
}

// --- The library.

Library::Library(const core::Roster& roster, const Settings& settings, Durable durable)
    : Base(roster, settings, durable), locks_(roster) {
  locks_.configure(protocol_.settings.session_settings(), settings.library.max_sessions);
}

void Library::on_settings(Step& step, const Settings& settings) {
  Base::on_settings(step, settings);
  locks_.configure(protocol_.settings.session_settings(), settings.library.max_sessions);
  for (Slot& slot : slots_)
    if (auto& connection = slot.session.own.connection)
      connection->set_reply_timeout(settings.library.attempt_timeout);
}

void Library::on_message(Step& step, core::NodeId from, const interfaces::Call& m) {
  if (m.function == core::Function::release) return locks_.release(step, m);
  if (m.function == core::Function::acquire && LibraryProtocol::refusal(m).empty())
    return locks_.acquire(step, m);
  Base::on_message(step, from, m);
}

void Library::on_message(Step& step, core::NodeId from, const SessionReply& m) {
  Base::on_message(step, from, m);
  locks_.on_reply(step, from, m);
}

void Library::on_timer(Step& step, core::Timer<SessionTimer> timer) {
  if (timer.key >= LockHolders::kFirstTimerKey) return locks_.on_timer(step, timer);
  Session& session = slots_[timer.key].session;
  if (!session.own.connection) return;
  if (!session.open && step.now - session.began >= kMaxIdleTime)
    session.own.connection->close(step);
  else session.own.connection->on_timer(step, timer.kind);
}

}  // namespace coordination
