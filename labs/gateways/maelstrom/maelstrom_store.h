// The key-value store on Raft or Multi-Paxos as a Maelstrom node, for the workloads `lin-kv`,
// `g-counter`, `pn-counter`, `unique-ids` and those of maelstrom_transaction.h. A killed process
// loses its vote and its log, so it must not be restarted.
//
// Any node accepts any client's request. It numbers the request as Raft's clients do (section 8 of
// the paper), with a session and a serial number that stays the same across retries, so that it is
// applied once. The request goes to the leader, if this node's server knows one, and is retried
// until answered. After a timeout the client is told that it failed, if it was never sent, and
// otherwise that the outcome is unknown.
#pragma once
#include <optional>
#include <vector>

#include "labs/gateways/maelstrom/maelstrom_host.h"
#include "labs/gateways/maelstrom/maelstrom_transaction.h"
#include "mechanisms/consensus/paxos/paxos.h"
#include "mechanisms/consensus/raft/raft.h"
#include "mechanisms/consensus/store/server.h"

namespace gateways {

template <consensus::Agreement Protocol>
class MaelstromStore final : public MaelstromWorkload {
 public:
  using Server = consensus::StoreServer<Protocol>;

  MaelstromStore(const MaelstromCluster& cluster, const typename Server::Settings& settings,
                 std::uint64_t chance);
  void start(core::Time now, MaelstromOutput& out) override;
  void on_message(core::Time now, const MaelstromMessage& message, MaelstromOutput& out) override;
  void on_tick(core::Time now, MaelstromOutput& out) override;
  core::Time next_deadline() const override;

 private:
  struct Request {
    MaelstromMessage from;  // The client's.
    // The current attempt; `key` and the rest are as the client sent them.
    core::Function function{};
    std::string key, value, expected;
    std::optional<MaelstromTransaction> transaction;
    bool creates = false;  // A cas that creates the key if it is missing.
    bool sent = false;     // It was sent to a leader, so it may have been applied.
    core::Time again{};    // When to retry,
    core::Time give_up{};  // and when to give up.
  };
  // A session has at most one request open.
  struct Session {
    std::uint64_t number = 0;  // 0: assigned on first use.
    std::uint64_t serial = 0;  // Of its last request.
    bool wrote = false;  // The store knows this session: it has started something other than a get.
    std::optional<Request> open;
  };

  // The server's side.
  void deliver(core::Time now, const MaelstromHost::PeerMessage& m, MaelstromOutput& out);
  void drain_replies(core::Time now, MaelstromOutput& out);

  // The client's side.
  void begin(core::Time now, const MaelstromMessage& message, MaelstromOutput& out);
  void begin_attempt(Session& session, core::Function function);
  void send_to_leader(core::Time now, Session& session, MaelstromOutput& out);
  void on_reply(core::Time now, const consensus::ClientReply& reply, MaelstromOutput& out);
  void reply_to_client(core::Time now, Session& session, const consensus::Result& result,
                       MaelstromOutput& out);
  void continue_transaction(core::Time now, Session& session, const consensus::Result& result,
                            MaelstromOutput& out);
  void end(Session& session) { session.open.reset(); }
  void time_out_request(Session& session, MaelstromOutput& out);

  MaelstromHost host_;
  Server server_;
  std::uint64_t next_session_;
  std::vector<Session> sessions_;
};

}  // namespace gateways
