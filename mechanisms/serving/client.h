// Lets the common key-value client (mechanisms/traffic/clients/client.h) drive whatever understands
// a serving::Request: a proxy, cache, sharded store or Raft store. It keeps no routing table: it
// asks any node and follows redirects. Connected to a registry, it uses the instances listed there.
//
// Use `users` (users.h) to study the request path itself: retry policies, breakers, hedging,
// priorities, overload.
#pragma once
#include <vector>

#include "mechanisms/serving/operations.h"
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace serving {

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
  using Request = serving::Request;
  using Reply = serving::Reply;
  struct SessionState {
    std::uint32_t attempts = 0;  // Of the open operation.
    bool unanswered = false;     // The last attempt may still be carried out.
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using Session = clients::Session<SessionState>;
  struct Insides {
    std::uint64_t open{}, answered{}, unknown{}, failed{};
    FIELDS(Insides, open, answered, unknown, failed)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.unknown + shown.failed);
    }
  };
  static constexpr auto& kAdminCommands = clients::kEveryOperation;
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kFailed, &clients::kUnknown,
                                       &clients::kRetries, &clients::kLatency};

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), servers_(roster.servers()) {}
  bool supports(const clients::KvOperation& operation) const { return is_valid_request(operation); }
  clients::KvOperation draw(const Settings& now, Step& step, clients::OperationGenerator& source,
                            const Session&, std::uint64_t life);
  void on_instances(Step& step, core::NodeId from, const Instances& m);
  void begin(Step& step, Session& session);
  core::NodeId target(Step& step, const Session& session) const;
  Request request(Session& session) const;
  bool matches_reply(const Reply& m, const Session& session) const;
  clients::ReplyAction on_receive(Step& step, core::NodeId from, const Reply& m,
                                  Session& session) const;
  // Not every store on the path recognizes a repeated write, so a write is only repeated after it
  // was rejected.
  bool can_retry(const Session& session) const {
    return session.wants.function == core::Function::get || !session.own.unanswered;
  }
  Insides insides(const clients::OperationCounts& counts) const {
    return {counts.open, counts.answered, counts.unknown, counts.failed};
  }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  std::vector<core::NodeId> instances_;  // If its servers are registries: their latest list,
  core::Time next_lookup_{};             // and when to ask for the next.
  // The same in all its values until it restarts, so that a cas can guess one.
  std::uint64_t life_ = 0;
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
  using Messages = core::Types<Reply, Instances>;
  using clients::Client<ClientProtocol>::on_message;
  void on_message(Step& step, core::NodeId from, const Instances& m) {
    protocol_.on_instances(step, from, m);
  }
};

}  // namespace serving
