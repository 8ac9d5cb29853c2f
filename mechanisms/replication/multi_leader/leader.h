// A node of a multi-leader store. It answers every request from its own copy, and sends the updates
// to the others afterwards. The copy is a CRDT (crdt/map.h), read by a merge rule (merge_rule.h).
//
// Guarantees
//   1. Nodes that have applied the same updates hold the same values: strong eventual consistency
//      (Shapiro et al., 2011). Every update reaches every node once the topology's links work.
//   2. A key never goes back to an older version, even after its tombstone was collected.
//   3. With `causal`, no update is visible before its causes. If the users also have all four
//      session guarantees (library.h), the store is causally consistent (Lloyd et al.: COPS, 2011).
//
// leader.cc serves clients, and replication.cc the other nodes.
#pragma once
#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/replication/multi_leader/durable.h"
#include "mechanisms/replication/multi_leader/metrics.h"
#include "mechanisms/replication/multi_leader/settings.h"
#include "mechanisms/replication/multi_leader/update_log.h"

namespace multi_leader {

enum class TimerKind : std::uint8_t { sync };
constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"sync"}; }

struct Insides {
  VersionVector applied{};
  std::uint64_t keys{}, tombstones{}, held_back{}, waiting{};
  std::vector<core::KeyState> newest{};
  FIELDS(Insides, applied, keys, tombstones, held_back, waiting, newest)
};
inline core::Picture picture(const Insides& shown) {
  return {.keys = core::KeysSummary{.count = shown.keys, .newest = shown.newest}};
}

class Leader {
 public:
  using Messages = core::Types<Request, Updates, Sync, Behind, State>;
  using Timers = core::Types<TimerKind>;
  using Durable = multi_leader::Durable;
  using Settings = multi_leader::Settings;
  using Insides = multi_leader::Insides;
  using Step = core::Step;
  class Invariants;
  static constexpr std::array kMetrics{&kApplied,   &kUnconfirmed, &kHeldBack,
                                       &kConflicts, &kLost,        &kSiblingReads,
                                       &kShipped,   &kTombstones,  &kSessionWaits};

  Leader(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_settings(Step& step, const Settings& settings);

  void on_message(Step& step, core::NodeId from, const Request& m);
  // For a caller in the same process, which needs no session.
  Result execute(Step& step, const Command& command);

  void on_message(Step& step, core::NodeId from, const Updates& m);
  void on_timer(Step& step, core::Timer<TimerKind>);
  void on_message(Step& step, core::NodeId from, const Sync& m);
  void on_message(Step& step, core::NodeId from, const Behind& m);
  void on_message(Step& step, core::NodeId from, const State& m);

  Insides insides() const;
  core::RoleInfo role_info() const { return {is_hub() ? "hub" : "leader", 0}; }
  void list_rows(storage::Listing& rows) const;

 private:
  const crdt::Map& map() const { return disk_.state.map; }
  const VersionVector& applied() const { return disk_.state.applied; }
  template <class Write>
  void save(Step& step, const Write& write) {
    step.persist(write);
    disk_.apply(write);
  }

  // Clients.
  void serve(Step& step, core::NodeId client, const Request& request);
  Result perform(Step& step, const Command& command, std::vector<Update>& updates);
  void serve_waiting(Step& step);
  Result scan(const Command& command) const;
  std::uint64_t next_stamp(const Step& step) const;
  // These two leave it to their callers to persist the update.
  Update originate(Step& step, const std::string& key, const crdt::Operation& operation,
                   const Command* with_context = nullptr, storage::Outbox outbox = {});
  void apply(Step& step, const Update& update);
  void on_key_changed(Step& step, const std::string& key, std::size_t versions_before);
  void report_gauges(Step& step) const;
  void commit_row(Step& step, const std::string& key, std::uint64_t stamp, core::NodeId origin,
                  const storage::Outbox& outbox) const;
  storage::Change current_row(const std::string& key) const;
  crdt::Value value_of(const std::string& key) const;
  bool awaits_collection(const std::string& key, MergeRule rule) const;

  // The other nodes.
  bool is_hub() const { return settings_.topology == Topology::star && self_ == peers_.front(); }
  bool is_peer(core::NodeId node) const { return progress_.contains(node); }
  std::vector<core::NodeId> neighbors() const;
  void push(Step& step, const std::vector<Update>& updates) const;
  std::optional<Update> take_ready();
  void apply_ready(Step& step);
  bool is_everywhere(crdt::Dot dot) const;
  bool has_all_reported_writes() const;
  void collect_tombstones(Step& step);

  core::NodeId self_;
  std::vector<core::NodeId> peers_;  // Including this node.
  core::NodeNames names_;
  storage::InitialData initial_data_;
  Settings settings_;
  Durable disk_;
  std::uint64_t boot_ = 0;  // Different after each restart.

  UpdateLog log_;
  std::map<core::NodeId, Progress> progress_;  // Of each other node, as far as known.
  std::map<crdt::Dot, Update> held_back_;      // They came before a predecessor or a cause.
  std::deque<std::pair<core::NodeId, Request>> waiting_;  // For their `after`, the oldest first.
  std::set<std::string> deleted_;    // The keys whose tombstones await collection.
  std::deque<std::string> changed_;  // The last few keys that changed, the latest first.
};

}  // namespace multi_leader
