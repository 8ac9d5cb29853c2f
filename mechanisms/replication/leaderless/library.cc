#include "mechanisms/replication/leaderless/library.h"

namespace leaderless {

using interfaces::CallResult;
using interfaces::CallStatus;

void LibraryProtocol::configure(const Options& options) {
  settings.r = options.r;
  settings.w = options.w;
  settings.merge = options.merge;
}

void LibraryProtocol::start_call(Session& session) {
  session.own.read.clear();
  session.wants = {
      .function = core::Function::get, .key = session.call.key, .value = "", .expected = ""};
}

// A write cannot be retried, so it goes to a node that has just proved to be alive.
core::NodeId LibraryProtocol::target(core::Step& step, const Session& session) const {
  return may_write(session) ? session.coordinator : Base::target(step, session);
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step& step, core::NodeId from,
                                                 const Reply& m, Session& session) {
  session.coordinator = from;
  return Base::on_receive(step, from, m, session);
}

std::optional<CallResult> LibraryProtocol::end_operation(core::Step&, Session& session,
                                                         const Reply& m,
                                                         const core::Completion& completion) {
  if (m.status == Status::refused)
    return CallResult{.status = CallStatus::unavailable, .reason = "refuses requests: " + m.why};
  if (m.status == Status::unavailable)
    return CallResult{.status = may_write(session) ? CallStatus::unknown : CallStatus::unavailable,
                      .reason = "has too few replicas that answer"};
  if (may_write(session)) return CallResult{};
  const core::Function function = session.call.function;
  if (!completion.value && function != core::Function::put)
    return CallResult{.status = CallStatus::absent};
  if (function == core::Function::get)
    return CallResult{.value = *completion.value, .siblings = completion.siblings};
  Base::start_call(session);
  return std::nullopt;
}

}  // namespace leaderless
