// Clients of a replicated store. They write to the primary, read from the primary or from replicas,
// and report the log position that served them. To get session guarantees (Terry et al., 1994), a
// session either sends a token, the highest position it has seen, or relies on always reading from
// the same replica. The rest is the generic store client: mechanisms/traffic/clients/client.h.
#pragma once
#include <array>
#include <string>
#include <vector>

#include "mechanisms/replication/single_leader/messages.h"
#include "mechanisms/replication/single_leader/metrics.h"
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace single_leader {

enum class ReadPreference : std::uint8_t { primary, replicas, any };
constexpr auto names(ReadPreference) {
  return std::array<std::string_view, 3>{"primary", "replicas", "any"};
}

enum class Session : std::uint8_t {
  none,    // Each read goes to any replica.
  token,   // Each read carries the highest position that the session has seen.
  sticky,  // A session reads from one replica, but from the primary for `pin` after its own write.
};
constexpr auto names(Session) { return std::array<std::string_view, 3>{"none", "token", "sticky"}; }

struct ClientSettings {
  clients::LoadSettings load;
  clients::OperationMix changes;
  ReadPreference read_from = ReadPreference::primary;
  Session session = Session::none;
  core::Duration pin{};
  FIELDS(ClientSettings, load, changes, read_from, session, pin)
  static constexpr auto kDeclared = std::array{
      core::Setting{"read_from", "", "", "",
                    "Whether gets go to the primary, to replicas, or to any node."},
      core::Setting{
          "session", "", "", "",
          "How a session ensures that it reads its own writes and never goes back in time."},
      core::Setting{"pin", "0", "1h", "",
                    "With sticky sessions: reads go to the primary for this long after a write."}};
  core::LoadModel load_model(std::size_t) const { return {.source = load.source_model()}; }
};

class ClientProtocol : public clients::ProtocolBase {
 public:
  using Settings = ClientSettings;
  using Request = single_leader::Request;
  using Reply = single_leader::Reply;
  struct SessionState {
    std::uint64_t serial = 0, writes = 0;  // Counts of all its operations, and of its writes.
    bool anywhere = false;                 // A replica may serve the pending operation.
    core::NodeId home = core::kNobody;     // Sticky: the replica it reads from.
    core::Time wrote_at{};   // When its last write was acknowledged; valid if `written` is set.
    Position written, read;  // The highest positions returned to it,
    Position told;           // and the last.
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using ClientSession = clients::Session<SessionState>;
  struct Insides {
    std::uint64_t open{}, answered{}, unknown{};
    core::NodeId primary{};
    Position seen;  // The highest position that any of its sessions has seen.
    FIELDS(Insides, open, answered, unknown, primary, seen)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.unknown);
    }
  };
  static constexpr auto kAdminCommands = clients::operation_commands_with(core::AdminCommand{
      "transaction COUNT BYTES",
      "Write COUNT keys of BYTES each in one log entry; not part of the history."});
  static constexpr std::array kMetrics{
      &clients::kOperations, &clients::kUnknown, &clients::kRetries,
      &clients::kLatency,    &kWriteLatency,     &kOldReads,
      &kBackwards,           &kOldShare,         &kBackwardsShare};

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), nodes_(roster.servers()) {}
  void begin(core::Step& step, ClientSession& session) const;
  core::NodeId target(core::Step& step, const ClientSession& session) const;
  Request request(const ClientSession& session) const;
  bool matches_reply(const Reply& m, const ClientSession& session) const {
    return m.session == session.process && m.serial == session.own.serial;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const Reply& m,
                                  ClientSession& session);
  bool can_retry(ClientSession& session);
  void on_answered(core::Step& step, ClientSession& session);
  std::optional<std::string> parse_command(const std::vector<std::string>& tokens,
                                           clients::KvOperation& wants) const;
  Insides insides(const clients::OperationCounts& counts) const {
    return {counts.open, counts.answered, counts.unknown, primary_, highest_position_};
  }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  core::NodeId random_replica(core::Step& step) const;
  void check_read(core::Step& step, SessionState& session);

  core::NodeId id_;
  std::vector<core::NodeId> nodes_;
  core::NodeId primary_ = core::kNobody;      // As far as known.
  Position highest_position_;                 // The highest position returned to any session.
  std::uint64_t missed_ = 0, went_back_ = 0;  // A bit for each of the last 64 gets.
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
};

}  // namespace single_leader
