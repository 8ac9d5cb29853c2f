// A group member that monitors which of the others are alive. A setting selects the failure
// detector:
//
//   heartbeat   All-to-all heartbeats. A node that is silent for longer than a timeout is
//               considered dead.
//   phi         The same, with a timeout that adapts to the network (phi_detector.h).
//   swim        SWIM (Das, Gupta, Motivala: SWIM: Scalable Weakly-consistent Infection-style
//               Process Group Membership Protocol, 2002): each node pings one other per interval,
//               asks helpers before suspecting it, and piggybacks updates. Lifeguard's three
//               extensions (Dadgar, Phillips, Currey: Lifeguard, 2017) are settings.
//
// member.cc has the shared code, heartbeats.cc the first two detectors, probing.cc SWIM's section
// 3.1, suspicion.cc section 4.2.
//
// Guarantees
//   1. Completeness   All nodes that can reach each other eventually consider a stopped node dead.
//   2. Accuracy       Never certain: a slow or isolated node is indistinguishable from a dead one.
//                     But once the network has healed, all nodes consider each other alive again.
//   3. No node knows of a later incarnation of a member than the member itself. With SWIM, beliefs
//      only move forward: to a later incarnation, or within one incarnation from alive to suspected
//      to dead.
//   4. SWIM's load per node is independent of the group size; the load of heartbeats grows with it.
//
// Not implemented: joining and leaving (the lab's system defines the members, and a restart is a
// join).
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/step.h"
#include "mechanisms/membership/failure_detector.h"
#include "mechanisms/membership/messages.h"
#include "mechanisms/membership/metrics.h"
#include "mechanisms/membership/settings.h"
#include "mechanisms/membership/update_queue.h"

namespace membership {

class Invariants;  // invariants.h

class Member {
 public:
  enum class TimerKind : std::uint8_t {
    interval,   // Time for the next heartbeats or the next probe.
    silence,    // A heartbeat is overdue. Keyed by node.
    probe,      // The ping was not answered: ask helpers.
    relay,      // An indirect ping got no reply. Keyed by request.
    suspicion,  // A suspicion was not refuted. Keyed by node.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 5>{"interval", "silence", "probe", "relay", "suspicion"};
  }
  struct SaveStartCount {
    std::uint32_t number{};
    FIELDS(SaveStartCount, number)
  };
  struct Durable {
    std::uint32_t lives = 0;  // How often it has started.
    using Writes = core::Types<SaveStartCount>;
    void apply(const SaveStartCount& write) { lives = write.number; }
    void write_snapshot(core::Step& step) const { step.persist(SaveStartCount{lives}); }
    friend bool operator==(const Durable&, const Durable&) = default;
  };
  struct Insides {
    std::uint32_t alive{};
    std::vector<core::PeerView> others;  // Those that it does not consider alive.
    std::uint32_t health{};
    std::uint32_t life{}, refutations{};  // Its incarnation.
    FIELDS(Insides, alive, others, health, life, refutations)
  };
  static constexpr bool kAuxiliary = true;
  using Messages = core::Types<Heartbeat, Ping, PingRequest, Ack, Nack>;
  using Timers = core::Types<TimerKind>;
  using Settings = membership::Settings;
  using Step = core::Step;
  using Invariants = membership::Invariants;
  static constexpr std::array kMetrics{&kAlive, &kDeaths,     &kFalseAlarms, &kSilence, &kSent,
                                       &kPhi,   &kSuspicions, &kRefutations, &kHealth};

  // What it knows of another member.
  struct PeerState {
    Belief belief = Belief::alive;
    // Assumed at first, so that startup causes no updates.
    Incarnation incarnation = first_incarnation(1);
    // Without SWIM:
    std::uint64_t heartbeats = 0;   // Heartbeats counted as signs of life,
    std::uint64_t last_number = 0;  // the number of the last one,
    Incarnation last_life = 0;      // and the incarnation that sent it.
    friend bool operator==(const PeerState&, const PeerState&) = default;
  };
  struct Peer : PeerState {
    core::Time heard{};  // Its last message that came here, or when the watch began.
    FailureDetector detector;
    // While it is suspected:
    core::Time suspected{};
    std::set<core::NodeId> accusers;
    friend bool operator==(const Peer&, const Peer&) = default;
  };

  Member(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Heartbeat& m);
  void on_message(Step& step, core::NodeId from, const Ping& m);
  void on_message(Step& step, core::NodeId from, const PingRequest& m);
  void on_message(Step& step, core::NodeId from, const Ack& m);
  void on_message(Step& step, core::NodeId from, const Nack& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  Insides insides() const;
  core::RoleInfo role_info() const {
    return {alive_ == peers_.size() + 1 ? "member" : "alarmed", 0};
  }

  core::NodeId id() const { return id_; }
  const Settings& settings() const { return settings_; }
  Incarnation incarnation() const { return incarnation_; }
  const std::map<core::NodeId, Peer>& peers() const { return peers_; }
  std::uint32_t local_health() const { return health_; }
  // Changes to its view of the others since it started.
  std::uint64_t view_change_count() const { return changes_; }
  friend bool operator==(const Member&, const Member&) = default;

 private:
  // The probe of this interval.
  struct Probe {
    core::NodeId target = core::kNobody;
    // As known at the time of the ping. A later incarnation is not suspected.
    Incarnation incarnation = 0;
    std::uint64_t number = 0;
    bool answered = false;
    std::uint32_t nacks_missing = 0;  // Helpers that have not replied.
    friend bool operator==(const Probe&, const Probe&) = default;
  };
  // A ping sent on behalf of another node.
  struct RelayedPing {
    core::NodeId asker = core::kNobody;
    std::uint64_t number = 0;  // The requester's number.
    friend bool operator==(const RelayedPing&, const RelayedPing&) = default;
  };

  // member.cc
  void reset_detectors(core::Time now);
  void set_belief(Step& step, core::NodeId member, Belief belief, Incarnation incarnation);
  void report_alive_count(Step& step);
  template <class M>
  void send(Step& step, core::NodeId to, const M& message) {
    step.count(kSent);
    step.send(to, message);
  }

  // heartbeats.cc
  void send_heartbeats(Step& step);
  void arm_failure_timer(Step& step, core::NodeId member, const Peer& peer);
  void on_failure_timeout(Step& step, core::NodeId member);

  // probing.cc
  void probe_next(Step& step);
  void end_probe(Step& step);
  void probe_indirectly(Step& step);
  void expire_relay(Step& step, std::uint64_t number);
  void change_health(Step& step, int by);
  core::NodeId next_target(Step& step);
  core::Duration scaled_timeout(core::Duration of) const { return of * (1 + health_); }
  void on_peer_message(Step& step, core::NodeId from, Incarnation incarnation,
                       const std::vector<Update>& updates);
  std::vector<Update> piggyback_updates(core::NodeId to);

  // suspicion.cc
  void apply_update(Step& step, const Update& update);
  void refute_suspicion(Step& step, const Update& update);
  void record_suspicion(Step& step, core::NodeId member, const Update& update);
  void arm_suspicion_timer(Step& step, core::NodeId member, const Peer& peer);
  core::Duration suspicion_timeout(const Peer& peer) const;
  double log_of_group_size() const;

  core::NodeId id_;
  core::NodeNames names_;
  Settings settings_;
  std::uint32_t life_;
  Incarnation incarnation_;
  std::map<core::NodeId, Peer> peers_;      // All others.
  std::map<core::NodeId, Belief> doubted_;  // The peers that it does not consider alive.
  std::size_t alive_;                       // Live members, including itself.
  std::uint64_t next_number_ = 1;           // For heartbeats, pings and requests.
  std::uint64_t changes_ = 0;

  // SWIM only.
  UpdateQueue updates_;
  // Ping targets, taken from the end. Each is pinged once per round (section 4.3).
  std::vector<core::NodeId> round_;
  std::optional<Probe> probe_;
  std::map<std::uint64_t, RelayedPing> relays_;
  std::uint64_t intervals_ = 0;
  std::uint32_t health_ = 0;  // Lifeguard's local health multiplier minus 1.
};

inline core::Picture picture(const Member::Insides& shown) { return {.members = shown.others}; }

}  // namespace membership
