#include "mechanisms/replication/multi_leader/library.h"

namespace multi_leader {

void LibraryProtocol::begin(core::Step& step, Session& session) {
  if (session.process == 0)
    session.process =
        static_cast<std::uint64_t>(self_) << clients::kSessionBits | step.numbers->take();
  session.operation = clients::make_operation_id(session.process, ++session.own.serial);

  using enum SessionGuarantee;
  const auto wants = [&](SessionGuarantee one) {
    return settings_.session == one || settings_.session == all;
  };
  const UserState& user = users_[session.call.user];
  const bool writes = may_write(session);
  session.own.after = {};
  if (wants(writes ? monotonic_writes : read_your_writes)) session.own.after.join(user.written);
  if (wants(writes ? writes_follow_reads : monotonic_reads)) session.own.after.join(user.read);
}

// Another node could not tell a retried write from a new one, and an add would count twice.
core::NodeId LibraryProtocol::pinned_server(const Session& session, core::NodeId only_server) {
  return may_write(session) && session.target != core::kNobody ? session.target : only_server;
}

core::NodeId LibraryProtocol::target(core::Step& step, const Session& session) const {
  std::vector<core::NodeId> nodes = silent_servers.remove_from(nodes_);
  if (settings_.roam) return nodes[step.rng->below(nodes.size())];
  nodes = step.locations.nearest(step.here, nodes);
  return nodes[session.call.user % nodes.size()];
}

Request LibraryProtocol::request(const Session& session) {
  const clients::KvOperation& wants = session.wants;
  return {.session = session.process,
          .serial = session.own.serial,
          .command = {.function = wants.function, .key = wants.key, .value = wants.value},
          .after = session.own.after};
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step&, core::NodeId, const Reply& m,
                                                 Session&) {
  const bool expired = m.result.status == Status::expired;
  return clients::ReplyAction::end(expired ? core::Outcome::unknown : core::Outcome::ok);
}

interfaces::CallResult LibraryProtocol::end_operation(core::Step&, Session& session, const Reply& m,
                                                      const core::Completion&) {
  UserState& user = users_[session.call.user];
  (may_write(session) ? user.written : user.read).join(m.applied);
  interfaces::CallResult result = clients::to_call_result(session.call.function, m.result);
  result.siblings = m.result.siblings;
  result.position = m.result.position;
  return result;
}

}  // namespace multi_leader
