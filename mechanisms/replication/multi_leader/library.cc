#include "mechanisms/replication/multi_leader/library.h"

namespace multi_leader {
namespace {

using Counters = interfaces::SessionToken::Counters;
enum Meaning : std::uint8_t { kReadVector, kWriteVector, kOwnWrite };

VersionVector to_vector(const Counters& counters, Meaning meaning) {
  VersionVector vector;
  for (const auto& [id, count] : counters)
    if (id.meaning == meaning) vector.counts[{.node = id.replica, .life = id.life}] = count;
  return vector;
}

Counters to_counters(const VersionVector& vector, Meaning meaning) {
  Counters counters;
  for (const auto& [replica, count] : vector.counts)
    counters[{.meaning = meaning, .replica = replica.node, .life = replica.life}] = count;
  return counters;
}

}  // namespace

void LibraryProtocol::begin(core::Step& step, Session& session) {
  if (session.process == 0)
    session.process =
        static_cast<std::uint64_t>(self_) << clients::kSessionBits | step.numbers->take();
  session.operation = clients::make_operation_id(session.process, ++session.own.serial);

  using enum SessionGuarantee;
  const auto wants = [&](SessionGuarantee one) {
    return settings_.session == one || settings_.session == all;
  };
  const Counters& seen = session.call.session.position_in(nodes_.front());
  const bool writes = may_write(session);
  session.own.after = {};
  if (wants(writes ? monotonic_writes : read_your_writes))
    session.own.after.join(to_vector(seen, kWriteVector));
  if (wants(writes ? writes_follow_reads : monotonic_reads))
    session.own.after.join(to_vector(seen, kReadVector));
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

Request LibraryProtocol::request(const Session& session) const {
  const clients::KvOperation& wants = session.wants;
  Command command{.function = wants.function,
                  .key = wants.key,
                  .value = wants.value,
                  .outbox = session.call.outbox};
  const Counters* const context = session.call.session.context_of(wants.key, nodes_.front());
  if (context != nullptr &&
      (wants.function == core::Function::put || wants.function == core::Function::del)) {
    command.context = to_vector(*context, kReadVector);
    for (const auto& [replica, number] : to_vector(*context, kOwnWrite).counts)
      command.own_writes.push_back({.replica = replica, .number = number});
  }
  return {.session = session.process,
          .serial = session.own.serial,
          .command = std::move(command),
          .after = session.own.after};
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step&, core::NodeId, const Reply& m,
                                                 Session&) {
  const bool expired = m.result.status == Status::expired;
  return clients::ReplyAction::end(expired ? core::Outcome::unknown : core::Outcome::ok);
}

interfaces::CallResult LibraryProtocol::end_operation(core::Step&, Session& session, const Reply& m,
                                                      const core::Completion&) {
  interfaces::CallResult result = clients::to_call_result(session.call.function, m.result);
  result.siblings = m.result.siblings;
  result.position = m.result.position;
  result.session.positions[nodes_.front()] =
      to_counters(m.applied, may_write(session) ? kWriteVector : kReadVector);
  if (session.call.function == core::Function::get)
    result.session.contexts[session.call.key] = result.session.positions;
  if (const auto& dot = m.result.dot)
    result.session.contexts[session.call.key][nodes_.front()] =
        to_counters({.counts = {{dot->replica, dot->number}}}, kOwnWrite);
  return result;
}

}  // namespace multi_leader
