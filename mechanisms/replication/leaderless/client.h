// A client of a leaderless cluster. A session remembers the context it last read for each key,
// sends it with its next write, and merges siblings by a configurable rule (Dynamo, section 4.4:
// client-side reconciliation). The rest is the generic store client:
// mechanisms/traffic/clients/client.h.
//
// Reads are retried after a timeout. Writes are not: a write applied twice would get two dots and
// become its own sibling.
#pragma once
#include <array>
#include <map>
#include <string>
#include <vector>

#include "mechanisms/replication/leaderless/messages.h"
#include "mechanisms/replication/leaderless/metrics.h"
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace leaderless {

// How a client resolves siblings.
enum class SiblingMerge : std::uint8_t {
  all,  // Returns them all. Its next write replaces them.
  // Values are sets of words; it writes the union of all siblings plus one word (the shopping cart
  // of section 4.4).
  set,
  newest,  // Takes the one with the latest stamp.
};
constexpr auto names(SiblingMerge) {
  return std::array<std::string_view, 3>{"all", "set", "newest"};
}

struct ClientSettings {
  clients::LoadSettings load = default_load();
  std::uint32_t n = 0, r = 0, w = 0;
  SiblingMerge merge = SiblingMerge::all;
  bool probe = false;
  core::Duration probe_wait{};
  std::uint32_t read_server = 0;
  FIELDS(ClientSettings, load, n, r, w, merge, probe, probe_wait, read_server)
  static constexpr auto kDeclared = std::array{
      core::Setting{"n", "0", "100", "nodes",
                    "N for this client's requests; 0: use the nodes' setting."},
      core::Setting{"r", "0", "100", "nodes",
                    "R for this client's requests; 0: use the nodes' setting."},
      core::Setting{"w", "0", "100", "nodes",
                    "W for this client's requests; 0: use the nodes' setting."},
      core::Setting{"merge", "", "", "", "How the client resolves siblings."},
      core::Setting{"probe", "", "", "",
                    "After each write, read the same key and count whether the write is visible."},
      core::Setting{"probe_wait", "0", "1h", "",
                    "Delay between a write's acknowledgement and its probe read."},
      core::Setting{"read_server", "0", "65535", "",
                    "Send reads only to this node; 0: same as `only_server`."}};
  std::string conflict() const {
    if (n > 0 && w > n)
      return "W = " + core::text(w) + " acknowledgements can never come from N = " + core::text(n) +
             " nodes";
    if (n > 0 && r > n)
      return "R = " + core::text(r) + " answers can never come from N = " + core::text(n) +
             " nodes";
    return "";
  }
  core::LoadModel load_model(std::size_t) const { return {.source = load.source_model()}; }

 private:
  static clients::LoadSettings default_load() {
    clients::LoadSettings load;
    load.timeout = std::chrono::milliseconds(500);
    load.give_up = std::chrono::seconds(2);
    return load;
  }
};

class ClientProtocol : public clients::ProtocolBase {
 public:
  using Settings = ClientSettings;
  using Request = leaderless::Request;
  using Reply = leaderless::Reply;
  struct SessionState {
    bool probes = false;          // The current or next read is a probe for the last write.
    clocks::VectorClock written;  // What a probe is expected to see.
    std::map<std::string, Versions> read;  // The versions it last read or wrote, per key.
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using Session = clients::Session<SessionState>;
  struct Insides {
    // siblings: reads that returned any.
    std::uint64_t open{}, answered{}, failed{}, unknown{}, siblings{};
    FIELDS(Insides, open, answered, failed, unknown, siblings)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.failed + shown.unknown);
    }
  };
  static constexpr std::array kAdminCommands{clients::kGet, clients::kPut, clients::kDelete};
  static constexpr std::array kMetrics{
      &clients::kOperations, &clients::kUnknown, &clients::kFailed, &clients::kRetries,
      &kSiblingReads,        &kProbes,           &kStale,           &kReadLatency,
      &kWriteLatency,        &kStaleShare};
  // Keeps a client that is refused immediately from retrying in a tight loop.
  static constexpr core::Duration kMinRest = std::chrono::microseconds(1);
  static constexpr bool kFailureIsAnswer = false;

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), servers_(roster.servers()) {}
  clients::KvOperation draw(const Settings&, core::Step& step, clients::OperationGenerator& source,
                            const Session& session, std::uint64_t life) const;
  bool supports(const clients::KvOperation& wants) const;
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step& step, const Session& session) const;
  Request request(const Session& session) const;
  bool matches_reply(const Reply& m, const Session& session) const {
    return m.id == session.operation;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const Reply& m,
                                  Session& session);
  bool can_retry(const Session& session) const {
    return session.wants.function == core::Function::get;
  }
  core::Outcome give_up_outcome(Session& session) const;
  void on_answered(core::Step& step, Session& session);
  std::optional<core::Duration> follow_up_delay(const Session& session) const {
    return session.own.probes ? std::optional(settings.probe_wait) : std::nullopt;
  }
  Insides insides(const clients::OperationCounts& c) const {
    return {c.open, c.answered, c.failed, c.unknown, sibling_reads_};
  }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  core::Completion merge_siblings(const Versions& versions) const;

  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  std::uint64_t stale_ = 0;  // The last 64 probes, a bit each.
  std::uint64_t sibling_reads_ = 0;
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
};

}  // namespace leaderless
