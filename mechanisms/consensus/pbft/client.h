// A PBFT client (pbft.h). It signs its requests, and accepts a result once f + 1 replicas return
// it, since at least one of them is honest. The rest is the generic store client:
// mechanisms/traffic/clients/client.h.
#pragma once
#include <map>
#include <vector>

#include "mechanisms/consensus/pbft/messages.h"
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace pbft {

struct ClientFlaws {
  bool trust_first{};
  FIELDS(ClientFlaws, trust_first)
  static constexpr std::array kDeclared{
      core::Setting{"trust_first", "", "", "", "Accepts the first reply from any replica."}};
};
struct ClientSettings {
  clients::LoadSettings load;
  clients::OperationMix changes;
  ClientFlaws flaws;
  FIELDS(ClientSettings, load, changes, flaws)
  static constexpr std::array<core::Setting, 0> kDeclared{};
  core::LoadModel load_model(std::size_t) const { return {.source = load.source_model()}; }
};

class ClientProtocol : public clients::ProtocolBase {
 public:
  using Settings = ClientSettings;
  using Request = pbft::Request;
  using Reply = pbft::Reply;
  struct SessionState {
    std::uint64_t serial = 0;                 // Of the last operation.
    std::map<core::NodeId, Reply> answers{};  // Replies to the outstanding operation.
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using Session = clients::Session<SessionState>;
  struct Insides {
    std::uint64_t open{}, answered{}, unknown{};
    core::NodeId primary{};
    FIELDS(Insides, open, answered, unknown, primary)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.unknown);
    }
  };
  static constexpr auto& kAdminCommands = clients::kEveryOperation;
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kUnknown,
                                       &clients::kRetries, &clients::kLatency};

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), signer_(roster.self), replicas_(roster.servers()) {}
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step&, const Session&) const { return primary(); }
  // The primary may be down or Byzantine, so all replicas must learn of the request and watch its
  // progress.
  std::vector<core::NodeId> extra_targets(const Session& session, core::NodeId target) const;
  Request request(const Session& session) const;
  bool matches_reply(const Reply& m, const Session& session) const {
    return m.session == session.process && m.serial == session.own.serial;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const Reply& m,
                                  Session& session);
  Insides insides(const clients::OperationCounts& counts) const {
    return {counts.open, counts.answered, counts.unknown, primary()};
  }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  core::NodeId primary() const { return replicas_[view_ % replicas_.size()]; }

  core::NodeId id_;
  Signer signer_;
  std::vector<core::NodeId> replicas_;
  View view_ = 0;  // The view in the last accepted replies.
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
};

}  // namespace pbft
