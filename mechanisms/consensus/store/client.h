// A client of a replicated store (server.h). It finds the leader, and retries with the same serial
// number after a timeout (Raft paper, section 8). The rest is the generic store client:
// mechanisms/traffic/clients/client.h.
#pragma once
#include <vector>

#include "mechanisms/consensus/store/requests.h"
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace consensus {

struct ClientSettings {
  clients::LoadSettings load;
  clients::OperationMix changes;
  FIELDS(ClientSettings, load, changes)
  static constexpr std::array<core::Setting, 0> kDeclared{};
  core::LoadModel load_model(std::size_t) const { return {.source = load.source_model()}; }
};

class ClientProtocol : public clients::ProtocolBase {
 public:
  using Settings = ClientSettings;
  using Request = ClientRequest;
  using Reply = ClientReply;
  struct SessionState {
    std::uint64_t serial = 0;  // Of the last operation.
    // The servers know this session: it has started an operation other than a get.
    bool wrote = false;
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using Session = clients::Session<SessionState>;
  struct Insides {
    std::uint64_t open{}, answered{}, unknown{};
    core::NodeId leader{};
    FIELDS(Insides, open, answered, unknown, leader)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.unknown);
    }
  };
  static constexpr auto& kAdminCommands = clients::kEveryOperation;
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kUnknown,
                                       &clients::kRetries, &clients::kLatency};

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), servers_(roster.servers()) {}
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step& step, const Session& session) const;
  ClientRequest request(const Session& session) const;
  bool matches_reply(const ClientReply& m, const Session& session) const {
    return m.session == session.process && m.serial == session.own.serial;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const ClientReply& m,
                                  Session& session);
  bool can_retry(const Session&) {
    leader_ = core::kNobody;
    return true;
  }
  Insides insides(const clients::OperationCounts& counts) const {
    return {counts.open, counts.answered, counts.unknown, leader_};
  }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  core::NodeId leader_ = core::kNobody;  // The server that replied last.
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
};

}  // namespace consensus
