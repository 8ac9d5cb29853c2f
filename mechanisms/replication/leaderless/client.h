// A client of a leaderless cluster. A session remembers the context it last read for each key, sends it with its next write, and
// merges siblings by a configurable rule (Dynamo, section 4.4: client-side reconciliation). The rest is the generic store client:
// mechanisms/traffic/clients/client.h.
//
// Reads are retried after a timeout. Writes are not: a write applied twice would get two dots and become its own sibling.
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
enum class Merge : std::uint8_t {
  all,     // Returns them all. Its next write replaces them.
  set,     // Values are sets of words; it writes the union of all siblings plus one word (the shopping cart of section 4.4).
  newest,  // Takes the one with the latest stamp.
};
constexpr auto names(Merge) { return std::array<std::string_view, 3>{"all", "set", "newest"}; }

struct ClientSettings {
  clients::Load load = patient();
  std::uint32_t n = 0, r = 0, w = 0;
  Merge merge = Merge::all;
  bool probe = false;
  core::Duration probe_wait{};
  std::uint32_t only_reads = 0;
  FIELDS(ClientSettings, load, n, r, w, merge, probe, probe_wait, only_reads)
  static constexpr auto kDeclared = std::array{
      core::Setting{"n", "0", "100", "nodes", "N for this client's requests; 0: use the nodes' setting."},
      core::Setting{"r", "0", "100", "nodes", "R for this client's requests; 0: use the nodes' setting."},
      core::Setting{"w", "0", "100", "nodes", "W for this client's requests; 0: use the nodes' setting."},
      core::Setting{"merge", "", "", "", "How the client resolves siblings."},
      core::Setting{"probe", "", "", "", "After each write, read the same key and count whether the write is visible."},
      core::Setting{"probe_wait", "0", "1h", "", "Delay between a write's acknowledgement and its probe read."},
      core::Setting{"only_reads", "0", "65535", "", "Send reads only to this node; 0: same as `only`."}};
  std::string conflict() const {
    if (n > 0 && w > n) return "W = " + core::text(w) + " acknowledgements can never come from N = " + core::text(n) + " nodes";
    if (n > 0 && r > n) return "R = " + core::text(r) + " answers can never come from N = " + core::text(n) + " nodes";
    return "";
  }
  core::LoadModel load_model(std::size_t) const { return {.source = load.source()}; }

 private:
  static clients::Load patient() {
    clients::Load load;
    load.timeout = std::chrono::milliseconds(500), load.give_up = std::chrono::seconds(2);
    return load;
  }
};

class ClientProtocol : public clients::PlainProtocol {
 public:
  using Settings = ClientSettings;
  using Request = leaderless::Request;
  using Reply = leaderless::Reply;
  struct Own {
    bool probes = false;                   // The current or next read is a probe for the last write.
    clocks::VectorClock written;           // What a probe is expected to see.
    std::map<std::string, Versions> read;  // The versions it last read or wrote, per key.
    friend bool operator==(const Own&, const Own&) = default;
  };
  using Session = clients::Session<Own>;
  struct Insides {
    std::uint64_t open{}, answered{}, failed{}, unknown{}, siblings{};  // siblings: reads that returned any.
    FIELDS(Insides, open, answered, failed, unknown, siblings)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.failed + shown.unknown);
    }
  };
  static constexpr std::array kAdminCommands{clients::kGet, clients::kPut, clients::kDelete};
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kUnknown, &clients::kFailed, &clients::kRetries,
                                       &kSiblingReads,        &kProbes,           &kStale,           &kReadLatency,
                                       &kWriteLatency,        &kStaleShare};
  // Keeps a client that is refused immediately from retrying in a tight loop.
  static constexpr core::Duration kLeastRest = std::chrono::microseconds(1);
  static constexpr bool kFailureIsAnswer = false;

  ClientProtocol(const core::Roster& roster, const Settings& s) : settings(s), id_(roster.self), servers_(roster.servers()) {}
  clients::KvOperation draw(const Settings&, core::Step& step, clients::Source& source, const Session& session,
                            std::uint64_t life) const;
  bool knows(const clients::KvOperation& wants) const;
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step& step, const Session& session) const;
  Request request(const Session& session) const;
  bool answers(const Reply& m, const Session& session) const { return m.id == session.operation; }
  clients::Heard hear(core::Step& step, core::NodeId from, const Reply& m, Session& session);
  bool asks_again(const Session& session) const { return session.wants.function == core::Function::get; }
  core::Outcome given_up(Session& session) const;
  void answered(core::Step& step, Session& session);
  std::optional<core::Duration> follows_up(const Session& session) const {
    return session.own.probes ? std::optional(settings.probe_wait) : std::nullopt;
  }
  Insides insides(const clients::Counts& c) const { return {c.open, c.answered, c.failed, c.unknown, sibling_reads_}; }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  core::Completion merged(const Versions& versions) const;

  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  std::uint64_t stale_ = 0;  // The last 64 probes, a bit each.
  std::uint64_t sibling_reads_ = 0;
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
};

}  // namespace leaderless
