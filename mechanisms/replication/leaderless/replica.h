// Leaderless replication: every key is stored on N nodes, and any node accepts any request. A write
// succeeds when W of them have it, and a read when R of them have responded. The others catch up
// later.
//
// Based on DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store (SOSP 2007), which
// section numbers in comments refer to. Read messages.h first, then coordinate.cc (4.4, 4.5, 5),
// handoff.cc (4.6: suspicion, hints), entropy.cc (4.7), membership.cc (4.8: ring membership) and
// offers.cc (4.9: how keys move, and when they are dropped).
//
// Guarantees, provided that disks do not lose synced writes:
//   1. With strict quorums and R + W > N, a read sees every write acknowledged before it began, if
//      their coordinators had the same view of the ring. Views may differ while a node joins or
//      leaves. With local quorums, the same holds among the coordinators of one region.
//   2. With siblings, no write replaces a value that its client had not read, and no node drops a
//      value that was not replaced.
//   3. A hint is discarded only when its target node has it, or when it expires.
//   4. While nodes are up, connected and undisturbed, anti-entropy makes all replicas of a key
//      converge.
//   5. A node drops a key only when all N current replicas have its versions, so joining and
//      leaving lose no data.
//   6. A tombstone is removed only after `tombstone_grace`, and when no replica of the key has
//      anything older (Cassandra's gc_grace_seconds). A node that was off the ring for longer may
//      still resurrect deleted data.
//   7. A key's replicas are in as many zones as the ring allows.
//
// Without R + W > N, with a sloppy quorum, or with last write wins, an acknowledged write may be
// missed or lost for good. That is the price of their lower latency and higher availability.
//
// invariants.h checks all but 4 after every step. Tests cover 4, since a cluster may never be
// undisturbed for long enough.
//
// Not implemented: clock truncation (section 4.4), which is unnecessary because dots grow with
// nodes, not clients; an agreed order of ring changes (concurrent joins or leaves may briefly break
// quorum overlap); removal of a permanently dead node (restart it and let it leave).
#pragma once
#include <array>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/core/step.h"
#include "mechanisms/replication/leaderless/durable.h"
#include "mechanisms/replication/leaderless/in_flight.h"
#include "mechanisms/replication/leaderless/metrics.h"
#include "mechanisms/replication/leaderless/settings.h"

namespace leaderless {

class Invariants;  // invariants.h

class Replica {
 public:
  using Messages =
      core::Types<Request, Forward, Store, Stored, Fetch, Fetched, Repair, Handoff, HandedOff, Ping,
                  Pong, Compare, LeafKeys, RequestKeys, Members, Offer, Accept, HandedOver>;
  using Timers = core::Types<TimerKind>;
  using Durable = leaderless::Durable;
  using Settings = leaderless::Settings;
  using Insides = leaderless::Insides;
  using Invariants = leaderless::Invariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"repair", "Compare hash trees with all other nodes now."},
      core::AdminCommand{"handoff", "Offer hints to their target nodes now."},
      core::AdminCommand{"join", "Join the ring and take over a share of the keys."},
      core::AdminCommand{"leave", "Hand all keys over to other nodes and leave the ring."}};
  static constexpr auto kMetrics = std::array{&kCoordinatedReads,
                                              &kCoordinatedWrites,
                                              &kUnavailable,
                                              &kSuspected,
                                              &kKeys,
                                              &kSiblings,
                                              &kHints,
                                              &kHintsCreated,
                                              &kHintsDelivered,
                                              &kHintsExpired,
                                              &kReadRepairs,
                                              &kSyncRounds,
                                              &kSyncBytes,
                                              &kSyncKeys,
                                              &kOnRing,
                                              &kOffered,
                                              &kHandedOver,
                                              &kGivenUp,
                                              &kTombstones,
                                              &kCollected};

  Replica(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Request& m);
  void on_message(Step& step, core::NodeId from, const Forward& m);
  void on_message(Step& step, core::NodeId from, const Store& m);
  void on_message(Step& step, core::NodeId from, const Stored& m);
  void on_message(Step& step, core::NodeId from, const Fetch& m);
  void on_message(Step& step, core::NodeId from, const Fetched& m);
  void on_message(Step& step, core::NodeId from, const Repair& m);
  void on_message(Step& step, core::NodeId from, const Handoff& m);
  void on_message(Step& step, core::NodeId from, const HandedOff& m);
  void on_message(Step& step, core::NodeId from, const Ping& m);
  void on_message(Step& step, core::NodeId from, const Pong& m);
  void on_message(Step& step, core::NodeId from, const Compare& m);
  void on_message(Step& step, core::NodeId from, const LeafKeys& m);
  void on_message(Step& step, core::NodeId from, const RequestKeys& m);
  void on_message(Step& step, core::NodeId from, const Members& m);
  void on_message(Step& step, core::NodeId from, const Offer& m);
  void on_message(Step& step, core::NodeId from, const Accept& m);
  void on_message(Step& step, core::NodeId from, const HandedOver& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  void list_rows(storage::Listing& rows) const;
  core::RoleInfo role_info() const {
    return {member_state() == MemberState::in ? "replica" : core::name_of(member_state()), 0};
  }

  // For the invariants and the tests.
  core::NodeId id() const { return id_; }
  std::string name_of(core::NodeId id) const { return names_.of(id); }
  const Settings& settings() const { return settings_; }
  const Keys& keys() const { return keys_; }
  bool is_in_engine() const { return is_in_engine_; }
  const Hints& hints() const { return hints_; }
  const partitioning::Ring& ring() const { return ring_; }
  const core::Locations& locations() const { return locations_; }
  MemberState member_state() const { return members_.at(id_).standing; }
  bool suspects(core::NodeId peer) const { return suspicions_.count(peer) != 0; }
  std::uint64_t expired_hint_count() const { return hints_expired_; }
  // Incremented whenever keys or hints change.
  std::uint64_t change_count() const { return changes_; }
  // What the last of those changes touched, the newest last. The node is kNobody for an own key, and
  // the owner for a hint.
  using Change = std::pair<core::NodeId, std::string>;
  const std::deque<Change>& recent_changes() const { return recent_changes_; }
  // The last operation that it started, and the request of a pending operation (null once it has
  // ended).
  std::uint64_t last_operation_number() const { return operations_made_; }
  const Request* request_of(std::uint64_t operation) const {
    const auto it = open_.find(operation);
    return it == open_.end() ? nullptr : &it->second.request;
  }
  const std::optional<SentReply>& last_reply() const { return answered_; }
  const Versions* find(const std::string& key) const;
  friend bool operator==(const Replica&, const Replica&) = default;

 private:
  // The versions that each node has confirmed it has.
  using ConfirmedDigests = std::map<core::NodeId, Digest>;

  // coordinate.cc
  void coordinate(Step& step, core::NodeId client, const Request& request, bool forwarded);
  std::string validate_request(const Request& request) const;
  void update_max_replicas(Step& step, std::uint32_t n);
  bool is_duplicate(core::NodeId client, std::uint64_t request);
  bool has_recent_contact(core::Time now, core::NodeId peer) const;
  bool forward_request(Step& step, core::NodeId client, const Request& request,
                       const std::vector<core::NodeId>& preferred);
  // Whether this node coordinates for the N replicas without being one of them.
  bool is_coordinator_only(const std::vector<core::NodeId>& preferred) const {
    return settings_.coordinators == CoordinatorPolicy::any && !contains_node(preferred, id_);
  }
  void create_version(Step& step, Operation& operation);
  void add_stamped_value(core::Time now, Versions& versions, Value value);
  void choose_targets(Operation& operation);
  core::NodeId pick_fallback_node(const Operation& operation) const;
  void send_to_target(Step& step, std::uint64_t number, Operation& operation, core::NodeId target);
  bool is_local(core::NodeId node) const {
    return locations_.of(node).region == locations_.of(id_).region;
  }
  std::uint32_t local_replica_count(const Operation& operation) const;
  std::uint32_t quorum_size(const Operation& operation) const;
  bool counts_toward_quorum(core::NodeId node, const Target& target) const;
  Versions local_versions(Step& step, const std::string& key);
  void check_quorum(Step& step, std::uint64_t number);
  void reply_to_client(Step& step, std::uint64_t number, Operation& operation, Reply reply);
  void time_out(Step& step, std::uint64_t number);
  void finish_operation(Step& step, std::uint64_t number);
  void read_repair(Step& step, const Operation& operation);
  bool is_write(const Operation& operation) const {
    return operation.request.function != Function::get;
  }

  // handoff.cc
  void on_peer_contact(Step& step, core::NodeId peer);
  void suspect(Step& step, core::NodeId peer);
  void ping_peer(Step& step, core::NodeId peer);
  void on_probe_timer(Step& step, core::NodeId peer);
  void note_change(Change change);
  void store_hint(Step& step, core::NodeId owner, const std::string& key, const Versions& versions);
  void deliver_hints(Step& step, core::NodeId owner);
  void expire_hints(Step& step);

  // membership.cc
  void rebuild_rings();
  std::size_t ring_member_count() const;
  std::string join_or_leave(Step& step, bool join);
  void set_member_state(Step& step, MemberState state);
  Members membership_history() const;
  void schedule_gossip(Step& step);
  void gossip(Step& step);
  std::set<core::NodeId> transfer_sources() const;
  void maybe_finish_join_or_leave(Step& step);

  // offers.cc
  TransferPlan transfer_plan(const RingKey& place, const Versions& versions, core::Time now) const;
  std::vector<core::NodeId> unconfirmed_nodes(const RingKey& place,
                                              const ConfirmedDigests& confirmed,
                                              const TransferPlan& errand) const;
  bool try_finish_offer(Step& step, std::map<RingKey, ConfirmedDigests>::iterator offer);
  bool is_tombstone_expired(const std::string& key, const Versions& versions, core::Time now) const;
  std::set<core::NodeId> finish_ready_offers(Step& step);
  void offer_keys(Step& step);
  void send_next_offer_batch(Step& step, core::NodeId peer);
  void send_offers(Step& step, core::NodeId peer, RingKey from);
  void on_key_confirmed(Step& step, core::NodeId peer, const std::string& key, Digest digest);
  void drop_key(Step& step, const RingKey& place, bool collected);
  core::NodeId writer_id() const { return id_ | minted_.name << kNameBits; }

  // storage.cc
  void recover_from_engine(Step& step);
  void follow_engine(Step& step);
  Versions read_key(Step& step, const std::string& key);
  void save_key(Step& step, const std::string& key, const Versions& versions);
  void erase_saved_key(Step& step, const std::string& key);

  // entropy.cc
  bool merge_versions(Step& step, const std::string& key, const Versions& versions);
  void show_first_keys();
  void report_key(const std::string& key, const Versions& versions);
  void build_merkle_trees();
  MerkleTree* tree_of(partitioning::Position at);
  void start_anti_entropy(Step& step, core::NodeId peer);
  template <class M>
  void send_counted(Step& step, core::NodeId to, const M& message) {
    step.send(to, message);
    step.count(kSyncBytes, step.sends.back().message.end - step.sends.back().message.begin);
  }
  std::vector<RingKey> keys_in_arc(const partitioning::Arc& arc) const;
  void report_metrics(Step& step);
  void schedule_anti_entropy(Step& step);

  core::NodeId id_;
  std::vector<core::NodeId> peers_;  // The others.
  core::NodeNames names_;
  storage::InitialData initial_data_;
  core::Locations locations_;
  Settings settings_;
  std::uint32_t points_;

  // Durable: every change goes through Step::persist in the same step.
  Keys keys_;
  bool is_in_engine_ = false;  // Then the keys that it has saved itself are out of date.
  Hints hints_;
  std::map<core::NodeId, Member> members_;  // Of all nodes.
  WriterIdentity minted_;
  std::uint32_t widest_ = 0;

  // Volatile: lost in a crash.
  // Current ownership, and ownership once pending joins and leaves complete.
  partitioning::Ring ring_, next_;
  std::uint64_t ring_digest_ = 0, members_digest_ = 0;
  // Keys that other nodes must confirm, and all tombstones.
  std::map<RingKey, ConfirmedDigests> offers_;
  std::map<core::NodeId, OfferBatch> batches_;
  std::map<std::string, core::Time> requested_keys_;  // Offered keys that it has requested.
  std::set<core::NodeId> handed_over_;  // Nodes that have finished handing keys over to this one.
  bool named_ = true;                   // It may have written under its current name.
  // One per arc that it stores, by the arc's end.
  std::map<partitioning::Position, MerkleTree> trees_;
  std::map<std::uint64_t, Operation> open_;
  std::uint64_t operations_made_ = 0;
  std::map<core::NodeId, core::Duration> suspicions_;  // How long each suspected node is skipped.
  std::set<core::NodeId> watched_;  // Nodes that were probed and are not suspected yet.
  std::map<core::NodeId, core::Time> last_contact_;
  std::vector<PendingForward> passing_;
  std::map<core::NodeId, std::set<std::uint64_t>> requests_;  // Each client's most recent requests.
  core::Time last_stamp_{};
  std::uint64_t siblings_ = 0, tombstones_ = 0;
  std::uint64_t hints_expired_ = 0;
  std::uint64_t changes_ = 0;
  std::deque<Change> recent_changes_;
  std::optional<SentReply> answered_;
  // Cached for display, because it is read after every step.
  std::vector<core::KeyState> newest_;
  partitioning::KeyOwnership owners_;
};

}  // namespace leaderless
