// Clients of an indexed table. After each write, a session looks up its row by value, like a page that lists what was just saved.
// The rest is the generic client: mechanisms/traffic/clients/client.h.
#pragma once
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/leader_cache.h"
#include "mechanisms/traffic/clients/outcomes.h"
#include "mechanisms/transactions/index/messages.h"
#include "mechanisms/transactions/index/settings.h"

namespace indexes {

struct ClientSettings {
  clients::Load load;
  std::uint32_t values = 20;
  FIELDS(ClientSettings, load, values)
  static constexpr std::array kDeclared{
      core::Setting{"values", "1", "100000", "values", "They write the values v1, v2, .. up to this one."}};
  core::LoadModel load_model(std::size_t) const { return {.source = load.source()}; }
};

class ClientProtocol : public clients::PlainProtocol {
 public:
  using Settings = ClientSettings;
  using Request = Query;
  using Reply = QueryReply;
  struct Own {
    std::uint64_t serial = 0;
    friend bool operator==(const Own&, const Own&) = default;
  };
  using Session = clients::Session<Own>;
  struct Insides {
    std::uint64_t open{}, answered{}, unknown{};
    FIELDS(Insides, open, answered, unknown)
    friend core::Picture picture(const Insides& shown) { return clients::outcomes_picture(shown.answered, shown.unknown); }
  };
  static constexpr std::array kAdminCommands{clients::kGet, clients::kPut,
                                             core::AdminCommand{"find V", "Find the rows that have this value."}};
  static constexpr std::array kMetrics{&metrics::kFindTime, &metrics::kWriteTime, &metrics::kMissed, &clients::kOperations,
                                       &clients::kUnknown,  &clients::kRetries,   &clients::kLatency};

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), shards_(roster.servers()), leaders_(roster) {}
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step&, const Session& s) const { return leaders_.of(home(s)); }
  bool asks_again(const Session& session) {
    leaders_.timed_out(home(session), session.target, shards_);
    return true;
  }
  Query request(const Session& session) const;
  bool answers(const QueryReply& m, const Session& session) const { return m.operation == session.operation; }
  clients::Heard hear(core::Step& step, core::NodeId from, const QueryReply& m, Session& session);
  std::optional<core::Duration> follows_up(const Session& session) const;
  clients::KvOperation draw(const Settings& now, core::Step& step, clients::Source&, const Session& session, std::uint64_t);
  std::optional<std::string> read(const std::vector<std::string>& words, clients::KvOperation& into) const;
  bool knows(const clients::KvOperation& wants) const;
  static bool is_recorded(const clients::KvOperation& wants) { return !is_find(wants); }
  Insides insides(const clients::Counts& counts) const { return {counts.open, counts.answered, counts.unknown}; }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  // A find is a get by value. Its key, if it has one, is the row that it should return.
  static bool is_find(const clients::KvOperation& wants) { return wants.function == core::Function::get && !wants.value.empty(); }

  core::NodeId home(const Session& session) const { return home_of(request(session), shards_); }

  core::NodeId id_;
  std::vector<core::NodeId> shards_;
  clients::LeaderCache leaders_;
  std::uint64_t writes_ = 0;
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
};

}  // namespace indexes
