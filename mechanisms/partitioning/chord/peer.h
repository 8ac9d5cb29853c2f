// A peer of a Chord ring (Stoica et al., 2001), with copies on its successors as in CFS (Dabek et al.,
// 2001). Any peer takes any request, does its work, and looks up the key's owner.
//
// A peer starts with the successors that the list of its group implies, since a ring must begin with
// more than one member (Zave, Reasoning About Identifier Spaces, 2017). It learns everything else.
//
// Guarantees
//   1. Each list of successors is in ring order, and goes around at most once (Zave).
//   2. Once faults end, every lookup finds the key's owner, in about (log2 n) / 2 hops.
//
// While the ring changes, a read may be stale, and of two writes the one with the later clock wins.
#pragma once
#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/partitioning/chord/messages.h"
#include "mechanisms/serving/request_queue.h"

namespace chord {

inline constexpr core::Metric kHops{"chord_lookup_hops", core::Metric::Kind::timing, "hops",
                                    "Peers that were asked before a key's owner was known.",
                                    core::BetterDirection::lower};
inline constexpr core::Metric kKnownPeers{"chord_known_peers", core::Metric::Kind::gauge, "peers",
                                          "Other peers in its routing table."};
inline constexpr core::Metric kItems{"chord_items", core::Metric::Kind::gauge, "keys",
                                     "Keys that it owns or has a copy of."};

// Known bugs, each read at exactly one `if`.
struct Flaws {
  bool adopt_any_successor{}, wrap_successors{};
  FIELDS(Flaws, adopt_any_successor, wrap_successors)
  static constexpr std::array kDeclared{
      core::Setting{"adopt_any_successor", "", "", "",
                    "It follows its successor's predecessor, even one that lies behind itself."},
      core::Setting{"wrap_successors", "", "", "",
                    "In a small ring, its list of successors goes around past itself."}};
};

struct Settings {
  bool fingers = true;
  std::uint32_t copies = 3;
  core::Duration stabilize = std::chrono::milliseconds(250);
  core::Duration timeout = std::chrono::milliseconds(200);
  serving::RequestQueue::Settings requests;
  Flaws flaws;
  FIELDS(Settings, fingers, copies, stabilize, timeout, requests, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"fingers", "", "", "",
                    "Keep shortcuts across the ring. Otherwise lookups walk it."},
      core::Setting{"copies", "1", "7", "peers",
                    "How many hold each key: its owner, and successors."},
      core::Setting{"stabilize", "10ms", "1m", "",
                    "How often it checks its successor, and one finger."},
      core::Setting{"timeout", "10ms", "1m", "", "A peer that is silent this long is passed over.",
                    "1s"}};
};

struct Insides {
  core::NodeId predecessor{};
  std::vector<core::NodeId> successors{}, fingers{};
  std::uint64_t items{};
  std::string last_key{};
  std::vector<std::string> last_route{};  // Whom it asked for that key. The owner is last.
  FIELDS(Insides, predecessor, successors, fingers, items, last_key, last_route)
};
core::Picture picture(const Insides& shown);

class Peer {
 public:
  enum class TimerKind : std::uint8_t {
    stabilize,
    successor,    // It has not answered.
    predecessor,  // It has not called for some rounds.
    hop,          // Per lookup: the peer that was asked has not answered.
    repair,       // It compares its copies.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 5>{"stabilize", "successor", "predecessor", "hop",
                                           "repair"};
  }
  struct Durable {
    std::map<std::string, Item> items;
    using Writes = core::Types<Item, DropItem>;
    void apply(const Item& item) { items[item.key] = item; }
    void apply(const DropItem& write) { items.erase(write.key); }
    void write_snapshot(core::Step& step) const {
      for (const auto& [key, item] : items) step.persist(item);
    }
  };
  using Messages = core::Types<serving::Request, serving::Probe, FindSuccessor, NextHop, AccessItem,
                               ItemReply, Stabilize, Neighbors, ArcDigest, FetchArc, CopyItems>;
  using Timers = core::Types<TimerKind, serving::QueueTimer>;
  using Settings = chord::Settings;
  using Insides = chord::Insides;
  using Step = core::Step;
  static constexpr bool kForwards = true;
  static constexpr auto kMetrics =
      core::concat_metrics(std::array{&kHops, &kKnownPeers, &kItems}, serving::kQueueMetrics);
  struct Invariants {
    std::string after(std::span<const Peer* const> all, std::size_t stepped);
  };

  Peer(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const serving::Request& m) {
    queue_.on_request(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const serving::Probe& m) {
    queue_.on_probe(step, from, m, true);
  }
  void on_message(Step& step, core::NodeId from, const FindSuccessor& m);
  void on_message(Step& step, core::NodeId from, const NextHop& m);
  void on_message(Step& step, core::NodeId from, const AccessItem& m);
  void on_message(Step& step, core::NodeId from, const ItemReply& m);
  void on_message(Step& step, core::NodeId from, const Stabilize& m);
  void on_message(Step& step, core::NodeId from, const Neighbors& m);
  void on_message(Step& step, core::NodeId from, const ArcDigest& m);
  void on_message(Step& step, core::NodeId from, const FetchArc& m) { send_arc(step, from, m.arc); }
  void on_message(Step& step, core::NodeId from, const CopyItems& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<serving::QueueTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  Insides insides() const { return shown_; }
  core::RoleInfo role_info() const { return {"peer", 0}; }
  void list_rows(storage::Listing& rows) const;

 private:
  static constexpr std::size_t kSuccessors = 6;

  // For an item, or else for a finger. Finger 0 is its successor.
  struct Lookup {
    Point point{};
    int finger = 0;
    std::optional<AccessItem> access{};
    std::optional<serving::Ticket> ticket{};  // Of the request that waits for it.
    std::vector<core::NodeId> route{};        // The last has yet to answer.
    std::set<core::NodeId> silent{};
  };

  // peer.cc: the ring.
  void stabilize(Step& step);
  void ask_successor(Step& step);
  void fix_next_finger(Step& step);
  void on_finger_found(int bit, core::NodeId owner);
  void add_successor(core::NodeId peer);
  bool is_other_peer(core::NodeId peer) const;
  void report_metrics(Step& step);

  // lookups.cc
  void serve(Step& step, serving::Ticket ticket);
  void begin_lookup(Step& step, Lookup lookup, core::NodeId first = core::kNobody);
  void follow(Step& step, std::uint64_t id, Hop hop);
  void on_hop_timeout(Step& step, std::uint64_t id);
  bool awaits(std::uint64_t id, core::NodeId from) const;
  Lookup end_lookup(Step& step, std::uint64_t id);
  void give_up(Step& step, std::uint64_t id);

  // copies.cc
  ItemReply access_item(Step& step, const AccessItem& m);
  void merge(Step& step, const Item& item);
  void drop(Step& step, const std::string& key);
  std::span<const core::NodeId> replicas() const;
  void repair(Step& step);
  void shed_items(Step& step);
  std::uint64_t digest_of(Arc arc, core::Time before) const;
  void send_arc(Step& step, core::NodeId to, Arc arc) const;

  core::Roster roster_;
  Settings settings_;
  serving::RequestQueue queue_;
  RoutingTable table_;
  core::NodeId asked_successor_{};  // It has yet to answer.
  int next_finger_ = kBits - 1;
  std::map<std::uint64_t, Lookup> lookups_;
  Durable disk_;
  std::uint64_t repairs_ = 0;
  std::map<core::NodeId, Arc> kept_arcs_;  // By owner, since it last shed items.
  Insides shown_;
};

}  // namespace chord
