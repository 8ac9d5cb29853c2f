// Clients of an indexed table. After each write, a session looks up its row by value, like a page
// that lists what was just saved. The rest is the generic client:
// mechanisms/traffic/clients/client.h.
#pragma once
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/leader_cache.h"
#include "mechanisms/traffic/clients/outcomes.h"
#include "mechanisms/transactions/index/messages.h"
#include "mechanisms/transactions/index/settings.h"

namespace indexes {

struct ClientSettings {
  clients::LoadSettings load;
  std::uint32_t values = 20;
  FIELDS(ClientSettings, load, values)
  static constexpr std::array kDeclared{core::Setting{
      "values", "1", "100000", "values", "They write the values v1, v2, .. up to this one."}};
  core::LoadModel load_model(std::size_t) const { return {.source = load.source_model()}; }
};

class ClientProtocol : public clients::ProtocolBase {
 public:
  using Settings = ClientSettings;
  using Request = Query;
  using Reply = QueryReply;
  struct SessionState {
    std::uint64_t serial = 0;
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using Session = clients::Session<SessionState>;
  struct Insides {
    std::uint64_t open{}, answered{}, unknown{};
    FIELDS(Insides, open, answered, unknown)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.unknown);
    }
  };
  static constexpr std::array kAdminCommands{
      clients::kGet, clients::kPut,
      core::AdminCommand{"find V", "Find the rows that have this value."}};
  static constexpr std::array kMetrics{
      &metrics::kFindTime, &metrics::kWriteTime, &metrics::kMissed, &clients::kOperations,
      &clients::kUnknown,  &clients::kRetries,   &clients::kLatency};

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), shards_(roster.servers()), leaders_(roster) {}
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step&, const Session& s) const {
    return leaders_.leader_of(home_node(s));
  }
  bool can_retry(const Session& session) {
    leaders_.on_timeout(home_node(session), session.target, shards_);
    return true;
  }
  Query request(const Session& session) const;
  bool matches_reply(const QueryReply& m, const Session& session) const {
    return m.operation == session.operation;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const QueryReply& m,
                                  Session& session);
  std::optional<core::Duration> follow_up_delay(const Session& session) const;
  clients::KvOperation draw(const Settings& now, core::Step& step, clients::OperationGenerator&,
                            const Session& session, std::uint64_t);
  std::optional<std::string> parse_command(const std::vector<std::string>& tokens,
                                           clients::KvOperation& into) const;
  bool supports(const clients::KvOperation& wants) const;
  static bool is_recorded(const clients::KvOperation& wants) { return !is_find(wants); }
  Insides insides(const clients::OperationCounts& counts) const {
    return {counts.open, counts.answered, counts.unknown};
  }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  // A find is a get by value. Its key, if it has one, is the row that it should return.
  static bool is_find(const clients::KvOperation& wants) {
    return wants.function == core::Function::get && !wants.value.empty();
  }

  core::NodeId home_node(const Session& session) const {
    return home_shard(request(session), shards_);
  }

  core::NodeId id_;
  std::vector<core::NodeId> shards_;
  clients::LeaderCache leaders_;
  std::uint64_t writes_ = 0;
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
};

}  // namespace indexes
