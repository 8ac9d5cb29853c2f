// How the client library numbers a transaction, where it sends it, and when it may send it again.
#include "mechanisms/serving/messages.h"
#include "mechanisms/transactions/database/database.h"
#include "mechanisms/transactions/database/library.h"

namespace transactions {

void LibraryProtocol::begin(core::Step& step, Session& session) {
  if (session.process == 0) {
    session.process =
        static_cast<std::uint64_t>(id_) << clients::kSessionBits | step.numbers->take();
    session.own.serial = 0;
  }
  ++session.own.serial;
  session.operation = clients::make_operation_id(session.process, session.own.serial);
  session.own.life = session.own.latest_life = lives_[home_node(session)];
  // Any node can run any transaction, so an outdated table only costs messages.
  constexpr core::Duration kRefresh = std::chrono::seconds(1);
  if (!options_.range_cache || (table_requested_at_ && step.now < *table_requested_at_ + kRefresh))
    return;
  table_requested_at_ = step.now;
  step.send(target(step, session), serving::AskTable{});
}

core::NodeId LibraryProtocol::home_node(const Session& session) const {
  return options_.library.only_server != 0 ? core::NodeId(options_.library.only_server)
                                           : home_shard(session.own.accesses, databases_);
}

core::NodeId LibraryProtocol::target(core::Step&, const Session& session) const {
  const auto& accesses = session.own.accesses;
  const auto first = std::find_if(accesses.begin(), accesses.end(), [](const Access& access) {
    return !access.is_application_step();
  });
  if (options_.range_cache && first != accesses.end()) {
    const partitioning::Shard* const range =
        table_.find(partitioning::point_of(table_.order, first->key));
    if (range != nullptr && std::count(databases_.begin(), databases_.end(), range->owner) > 0)
      return range->owner;
  }
  return leaders_.leader_of(home_node(session));
}

void LibraryProtocol::on_timeout(const Session& session) {
  table_ = {};
  leaders_.on_timeout(home_node(session), session.target, databases_);
}

TransactionRequest LibraryProtocol::request(const Session& session) {
  return {session.process,    session.own.serial,
          session.own.life,   session.own.accesses,
          session.call.trace, may_write(session) ? session.call.outbox : storage::Outbox{}};
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step&, core::NodeId from,
                                                 const TransactionReply& m, Session& session) {
  leaders_.on_reply(home_node(session), from);
  switch (m.ending) {
    case TransactionStatus::committed:
      return clients::ReplyAction::end(core::Outcome::ok);
    case TransactionStatus::aborted:
      // A database forgets its aborts when it restarts, so a later life may be running the
      // transaction again.
      return m.life < session.own.latest_life ? clients::ReplyAction{}
                                              : clients::ReplyAction::end(core::Outcome::failed);
    case TransactionStatus::expired:
      return clients::ReplyAction::end(core::Outcome::unknown);
    case TransactionStatus::restarted:
      break;
  }
  // Earlier attempts can no longer start, so it is safe to retry.
  lives_[home_node(session)] = session.own.life = m.life;
  session.own.latest_life = std::max(session.own.latest_life, m.life);
  session.target = from;  // The request may have been forwarded.
  return {clients::ReplyAction::Next::elsewhere, core::kNobody, {}};
}

}  // namespace transactions
