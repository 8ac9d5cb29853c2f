#include "mechanisms/consensus/store/library.h"

namespace consensus {

void LibraryProtocol::begin(core::Step& step, Session& session) const {
  // The store first sees a session with its first write, and treats it as evicted unless that has
  // serial number 1. Gets use up serial numbers but may never reach the store, so the first write
  // after them starts a new session.
  const bool writes = !core::is_lookup(session.wants.function);
  if (session.process == 0 || (writes && !session.own.wrote)) {
    session.process = static_cast<std::uint64_t>(id_) << kSessionBits | step.numbers->take();
    session.own.serial = 0;
  }
  session.own.wrote = session.own.wrote || writes;
  ++session.own.serial;
  session.operation = clients::make_operation_id(session.process, session.own.serial);
}

core::NodeId LibraryProtocol::target(core::Step& step, const Session& session) const {
  if (session.target == core::kNobody && leader_ != core::kNobody) return leader_;
  return clients::next_server(servers_, session.target, *step.rng);
}

ClientRequest LibraryProtocol::request(const Session& session) const {
  const auto& o = session.wants;
  return {{session.process, session.own.serial, o.function, o.key, o.value, o.expected, 0,
           session.call.outbox}};
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step&, core::NodeId from,
                                                 const ClientReply& m, Session&) {
  switch (m.result.status) {
    case Status::ok:
    case Status::mismatch:
    case Status::absent:
      leader_ = from;
      return clients::ReplyAction::end(core::Outcome::ok);
    case Status::expired:
      return clients::ReplyAction::end(core::Outcome::unknown);
    case Status::not_leader:
    case Status::elsewhere:
      break;
  }
  if (leader_ == from) leader_ = core::kNobody;
  return {clients::ReplyAction::Next::elsewhere, m.leader, {}};
}

}  // namespace consensus
