#include "labs/gateways/maelstrom/maelstrom_store.h"

#include <algorithm>

namespace gateways {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMaxOpen = 128;        // Client requests that this node has accepted.
constexpr core::Duration kAskAgain = 200ms;  // Retry after this long without a reply,
// or after this long when redirected to another leader.
constexpr core::Duration kAskAnother = 20ms;
constexpr core::Duration kGiveUp = 2500ms;  // Maelstrom's own clients wait for 5 s.
// Not JSON, so no client can name them.
constexpr const char *kCounterKey = "counter", *kIdsKey = "ids";

}  // namespace

// Session numbers start from a value that no other node, and no other start of this one, uses.
template <consensus::Agreement Protocol>
MaelstromStore<Protocol>::MaelstromStore(const MaelstromCluster& cluster,
                                         const typename Server::Settings& settings,
                                         std::uint64_t chance)
    : host_(cluster, chance),
      server_(host_.roster(), settings, {}),
      next_session_((host_.rng().next() | 1) << consensus::kSessionBits),
      sessions_(kMaxOpen) {}

// --- The server's side.

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::drain_replies(core::Time now, MaelstromOutput& out) {
  for (const auto& reply : server_.drain_replies()) on_reply(now, reply, out);
}

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::start(core::Time now, MaelstromOutput& out) {
  host_.step(now, out, [&](core::Step& s) { server_.start(s); });
}

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::deliver(core::Time now, const MaelstromHost::PeerMessage& m,
                                       MaelstromOutput& out) try {
  if (m.type == consensus::ClientReply::kTypeName)
    return on_reply(now, core::decode<consensus::ClientReply>(m.bytes), out);
  host_.deliver(server_, now, m, out);
  drain_replies(now, out);
} catch (const core::Malformed& bad) {
  throw MaelstromRefusal(MaelstromError::malformed, bad.what());
}

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::on_message(core::Time now, const MaelstromMessage& message,
                                          MaelstromOutput& out) {
  if (message.type == kMaelstromPeer) {
    deliver(now, host_.peer_message_from_json(message), out);
  } else if (message.type == "read" || message.type == "write" || message.type == "cas" ||
             message.type == "add" || message.type == "generate" ||
             MaelstromTransaction::handles(message.type)) {
    begin(now, message, out);
  } else {
    throw_not_supported(message);
  }
}

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::on_tick(core::Time now, MaelstromOutput& out) {
  host_.fire_due_timers(server_, now, out);
  drain_replies(now, out);
  for (Session& session : sessions_) {
    if (!session.open) continue;
    if (session.open->give_up <= now) time_out_request(session, out);
    else if (session.open->again <= now) send_to_leader(now, session, out);
  }
}

template <consensus::Agreement Protocol>
core::Time MaelstromStore<Protocol>::next_deadline() const {
  core::Time next = host_.next_deadline();
  for (const Session& session : sessions_)
    if (session.open) next = std::min({next, session.open->again, session.open->give_up});
  return next;
}

// --- The client's side.

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::begin(core::Time now, const MaelstromMessage& message,
                                     MaelstromOutput& out) {
  Request request;
  request.from = message;
  if (MaelstromTransaction::handles(message.type)) request.transaction.emplace(message);
  const bool counts =
      message.type == "add" || (message.type == "read" && !message.body.contains("key"));
  request.key = counts                       ? kCounterKey
                : message.type == "generate" ? kIdsKey
                : request.transaction        ? ""
                                             : field_as_text(message, "key");
  core::Function function = core::Function::get;
  if (request.transaction) {
    function = core::Function::txn;
    request.value = request.transaction->start();
  } else if (message.type == "write") {
    function = core::Function::put;
    request.value = field_as_text(message, "value");
  } else if (message.type == "add" || message.type == "generate") {
    function = core::Function::add;
    request.value = counts ? field_as_text(message, "delta") : "1";
  } else if (message.type == "cas") {
    function = core::Function::cas;
    request.expected = field_as_text(message, "from");
    request.value = field_as_text(message, "to");
    request.creates = message.body.value("create_if_not_exists", Json(false)) == Json(true);
  }
  request.from.body.erase("value");
  request.from.body.erase("from");
  request.from.body.erase("to");
  request.give_up = now + kGiveUp;
  const auto free =
      std::find_if(sessions_.begin(), sessions_.end(), [](const Session& s) { return !s.open; });
  if (free == sessions_.end())
    throw MaelstromRefusal(MaelstromError::unavailable, "128 requests are already outstanding");
  free->open = std::move(request);
  begin_attempt(*free, function);
  send_to_leader(now, *free, out);
}

// The store first sees a session with its first write, and treats it as evicted unless that has
// serial number 1. Gets use up serial numbers but may never reach the store, so the first write
// after them starts a new session.
template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::begin_attempt(Session& session, core::Function function) {
  const bool writes = function != core::Function::get;
  if (session.number == 0 || (writes && !session.wrote)) {
    session.number = ++next_session_;
    session.serial = 0;
  }
  session.wrote = session.wrote || writes;
  session.open->function = function;
  ++session.serial;
}

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::send_to_leader(core::Time now, Session& session,
                                              MaelstromOutput& out) {
  Request& request = *session.open;
  const core::NodeId leader = server_.server().leader();
  request.again = now + (leader == core::kNobody ? kAskAnother : kAskAgain);
  if (leader == core::kNobody) return;
  request.sent = true;
  const consensus::Command command{session.number, session.serial, request.function,
                                   request.key,    request.value,  request.expected};
  if (leader == server_.server().id()) {
    host_.step(now, out, [&](core::Step& s) { server_.submit(s, command); });
    return drain_replies(now, out);
  }
  host_.send(leader, "", consensus::ClientRequest::kTypeName,
             core::encode(consensus::ClientRequest{command}), out);
}

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::on_reply(core::Time now, const consensus::ClientReply& reply,
                                        MaelstromOutput& out) {
  for (Session& session : sessions_) {
    if (!session.open || session.number != reply.session || session.serial != reply.serial)
      continue;
    // This node's server learns of a new leader as soon as any node does.
    if (reply.result.status == consensus::Status::not_leader)
      session.open->again = std::min(session.open->again, now + kAskAnother);
    else if (session.open->transaction) continue_transaction(now, session, reply.result, out);
    else reply_to_client(now, session, reply.result, out);
    return;
  }
}

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::reply_to_client(core::Time now, Session& session,
                                               const consensus::Result& result,
                                               MaelstromOutput& out) {
  const Request& request = *session.open;
  const bool creates = request.creates;
  const auto refuse = [&](MaelstromError code, const char* why) {
    out.reply_error(request.from, code, why);
    end(session);
  };
  const auto go_on_with = [&](core::Function function) {
    begin_attempt(session, function);
    send_to_leader(now, session, out);
  };
  switch (result.status) {
    case consensus::Status::ok: {
      if (request.function == core::Function::get && !result.value && request.key != kCounterKey)
        return refuse(MaelstromError::no_such_key, "there is no such key");
      Json body = Json::object();
      if (request.function == core::Function::get || request.key == kIdsKey)
        body[request.key == kIdsKey ? "id" : "value"] = Json::parse(result.value.value_or("0"));
      out.reply(request.from, request.from.type + "_ok", std::move(body));
      return end(session);
    }
    // A cas that may create alternates between cas and create until one of them applies.
    case consensus::Status::absent:
      if (creates) return go_on_with(core::Function::create);
      return refuse(MaelstromError::no_such_key, "there is no such key");
    case consensus::Status::mismatch:
      if (request.function == core::Function::create) return go_on_with(core::Function::cas);
      return refuse(MaelstromError::mismatch, "the key has a different value");
    case consensus::Status::expired:
    case consensus::Status::not_leader:
    case consensus::Status::elsewhere:
      return time_out_request(session, out);
  }
}

template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::continue_transaction(core::Time now, Session& session,
                                                    const consensus::Result& result,
                                                    MaelstromOutput& out) try {
  Request& request = *session.open;
  const bool conflict = result.status == consensus::Status::mismatch;
  if (!conflict && result.status != consensus::Status::ok) return time_out_request(session, out);
  const std::optional<std::string> next =
      conflict ? request.transaction->start()
               : request.transaction->resume(result.value.value_or(""));
  if (!next) {
    out.reply(request.from, request.from.type + "_ok", request.transaction->reply());
    return end(session);
  }
  request.value = *next;
  begin_attempt(session, core::Function::txn);
  send_to_leader(now, session, out);
} catch (const MaelstromRefusal& refusal) {
  out.reply_error(session.open->from, refusal.code, refusal.what());
  end(session);
}

// If a server has the request, it may still take effect at any time, so the session must not start
// another.
template <consensus::Agreement Protocol>
void MaelstromStore<Protocol>::time_out_request(Session& session, MaelstromOutput& out) {
  const Request& request = *session.open;
  const bool harmless = !request.sent || request.function == core::Function::get;
  out.reply_error(
      request.from, harmless ? MaelstromError::unavailable : MaelstromError::timeout,
      harmless ? "no response from a leader"
               : "no response from a leader: the operation may have been applied, or may still be");
  session = Session{};
}

template class MaelstromStore<raft::Server>;
template class MaelstromStore<paxos::Server>;

}  // namespace gateways
