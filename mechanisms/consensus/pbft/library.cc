#include "mechanisms/consensus/pbft/library.h"

#include <algorithm>

namespace pbft {

void LibraryProtocol::begin(core::Step& step, Session& session) const {
  if (session.process == 0) {
    session.process =
        static_cast<std::uint64_t>(id_) << consensus::kSessionBits | step.numbers->take();
    session.own.serial = 0;
  }
  ++session.own.serial;
  session.own.answers.clear();
  session.operation = clients::make_operation_id(session.process, session.own.serial);
}

std::vector<core::NodeId> LibraryProtocol::extra_targets(const Session& session,
                                                         core::NodeId target) const {
  std::vector<core::NodeId> others;
  if (session.target == core::kNobody && !silent_servers.contains(target)) return others;
  for (const auto id : replicas_)
    if (id != target) others.push_back(id);
  return others;
}

Request LibraryProtocol::request(const Session& session) const {
  const auto& o = session.wants;
  const consensus::Command command{.session = session.process,
                                   .serial = session.own.serial,
                                   .function = o.function,
                                   .key = o.key,
                                   .value = o.value,
                                   .expected = o.expected,
                                   .max_sessions = 0,
                                   .outbox = session.call.outbox};
  return {command, signer_.sign(command)};
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step&, core::NodeId from, const Reply& m,
                                                 Session& session) {
  if (!std::ranges::contains(replicas_, from)) return {};
  session.own.answers[from] = m;
  std::size_t equal = 0;
  View view = m.view;
  for (const auto& [replica, other] : session.own.answers)
    if (other.result == m.result) {
      ++equal;
      view = std::min(view, other.view);
    }
  if (equal <= (replicas_.size() - 1) / 3 && !flaws_.trust_first) return {};
  view_ = view;
  switch (m.result.status) {
    case consensus::Status::ok:
    case consensus::Status::mismatch:
    case consensus::Status::absent:
      return clients::ReplyAction::end(core::Outcome::ok);
    case consensus::Status::expired:
    case consensus::Status::not_leader:
    case consensus::Status::elsewhere:
      break;
  }
  return clients::ReplyAction::end(core::Outcome::unknown);
}

}  // namespace pbft
