// The client library of a leaderless cluster. A write carries the context of a read, and replaces
// what that has seen; writes that have not seen each other become siblings, which a get returns or
// merges (Dynamo, section 4.4: client-side reconciliation). If its request has not read the key, a
// write by default does so first, as Voldemort's client does.
//
// Reads are retried after a timeout. Writes are not: a write applied twice would get two dots and
// become its own sibling.
#pragma once
#include "mechanisms/replication/leaderless/descriptors.h"
#include "mechanisms/replication/leaderless/messages.h"
#include "mechanisms/replication/leaderless/metrics.h"
#include "mechanisms/traffic/clients/library.h"
#include "mechanisms/traffic/clients/recent_map.h"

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

struct LibrarySettings {
  clients::LibrarySettings library;
  std::uint32_t n = 0, r = 0, w = 0;
  SiblingMerge merge = SiblingMerge::all;
  bool read_first = true;
  std::uint32_t read_server = 0;
  FIELDS(LibrarySettings, library, n, r, w, merge, read_first, read_server)
  static constexpr std::array kDeclared{
      core::Setting{"n", "0", "100", "nodes",
                    "How many replicas are asked; 0: use the nodes' setting."},
      core::Setting{"r", "0", "100", "nodes",
                    "How many replicas must answer a read; 0: use the nodes' setting."},
      core::Setting{"w", "0", "100", "nodes",
                    "How many replicas must have a write; 0: use the nodes' setting."},
      core::Setting{"merge", "", "", "",
                    "What a get returns for siblings: all, the union of their words (which a put "
                    "then adds to), or the newest."},
      core::Setting{
          "read_first", "", "", "",
          "A write first reads its key. Off: it replaces only what its user has last seen."},
      core::Setting{"read_server", "0", "65535", "",
                    "Send reads only to the node with this number; 0: as `only_server` says."}};
  std::string conflict() const {
    if (n > 0 && w > n)
      return "W = " + core::text(w) + " acknowledgements can never come from N = " + core::text(n) +
             " nodes";
    if (n > 0 && r > n)
      return "R = " + core::text(r) + " answers can never come from N = " + core::text(n) +
             " nodes";
    return "";
  }
  std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
    auto ignored = library.ignored_on(connection);
    return ignored.empty() ? clients::ignored_unless_server("read_server", read_server, connection)
                           : ignored;
  }
};

struct ClientSession {
  clocks::VectorClock context{};             // Of the pending write.
  core::NodeId coordinator = core::kNobody;  // The node that answered this call's read.
};

class LibraryProtocol : public clients::LibraryProtocol<ClientSession> {
  using Base = clients::LibraryProtocol<ClientSession>;

 public:
  using Options = LibrarySettings;
  using Reply = leaderless::Reply;
  static constexpr core::Operations kOperations = descriptors::kDynamo.operations;
  static constexpr std::array kMetrics{&clients::kRetries, &kSiblingReads, &kProbes,    &kStale,
                                       &kReadLatency,      &kWriteLatency, &kStaleShare};

  explicit LibraryProtocol(const core::Roster& roster)
      : id_(roster.self), servers_(roster.servers()) {}
  void configure(const Options& options) { settings_ = options; }
  void start_call(Session& session);
  void begin(core::Step& step, Session& session) const;
  core::NodeId pinned_server(const Session& session, core::NodeId only_server) const;
  core::NodeId target(core::Step& step, const Session& session) const;
  Request request(const Session& session) const;
  bool matches_reply(const Reply& m, const Session& session) const {
    return m.id == session.operation;
  }
  static clients::ReplyAction on_receive(core::Step&, core::NodeId from, const Reply&,
                                         Session& session);
  // A coordinator without a quorum may have lost its peers, while others still have theirs.
  static bool can_serve(const Reply& m) { return m.status != Status::unavailable; }
  static bool can_probe(const Session& session) { return !may_write(session); }
  static bool can_retry(const Session& session) { return !may_write(session); }
  std::optional<interfaces::CallResult> end_operation(core::Step& step, Session& session,
                                                      const Reply& m, const core::Completion&);

 private:
  struct LastWrite {
    std::string key;
    clocks::VectorClock context;
  };

  void start_write(Session& session, const Versions& seen) const;
  interfaces::CallResult merge_siblings(const Versions& versions) const;
  void check_read_back(core::Step& step, const interfaces::Call& call, const Versions& found);

  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  Options settings_;
  clients::RecentMap<std::pair<std::uint64_t, std::string>, Versions> seen_;  // By user and key.
  clients::RecentMap<std::uint64_t, LastWrite> last_writes_;  // By user, until its next read.
  std::uint64_t stale_ = 0;  // A bit for each of the last 64 reads of a user's own write.
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace leaderless
