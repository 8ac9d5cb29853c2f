// The monitor: health-checks every node and, when the primary stops responding, promotes the
// replica with the most complete log. A minimal version of what MySQL's orchestrator, repmgr and
// Patroni do.
//
// A failover has three phases. Fence: all nodes are told about a new epoch; a node that grants it
// stops accepting entries from the old primary and reports the end of its log. Wait: until `quorum`
// nodes have granted, and until the old primary's lease has expired unless it granted too. Promote:
// the granting node with the most complete log. This is phase 1 of Paxos: with quorum + acks >= n,
// every acknowledged write is in one of the compared logs.
//
// A switchover is a planned failover that loses nothing in any mode: the primary is fenced first,
// and steps down only when its successor has its whole log (handover.cc). Until then, the
// switchover can be cancelled.
//
// A monitor that is partitioned from a live primary cannot distinguish it from a dead one. It can
// ask the replicas whether they still hear the primary (`ask_replicas`) and wait for the lease to
// expire, but it cannot be both certain and fast.
//
// Several monitors elect a leader by Raft, as orchestrator's do. All of them watch, and only the
// leader fails over, so one that is cut off from the others does no harm. They never start the same
// epoch. However, only the monitor that granted a lease knows about it, so use a single monitor with
// leases.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/core/contract.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/membership/swim_agent.h"
#include "mechanisms/replication/single_leader/messages.h"
#include "mechanisms/replication/single_leader/metrics.h"

namespace single_leader {

struct MonitorFlaws {
  bool promote_any{};
  bool unchecked_switchover{};
  FIELDS(MonitorFlaws, promote_any, unchecked_switchover)
  static constexpr auto kDeclared = std::array{
      core::Setting{
          "unchecked_switchover", "", "", "",
          "A switchover promotes the named node immediately, without consulting any node."},
      core::Setting{"promote_any", "", "", "",
                    "Promotes the first replica that responds, instead of the one with the most "
                    "complete log."}};
};

struct MonitorSettings {
  bool active = true;
  core::Duration interval = std::chrono::milliseconds(100);
  std::uint32_t threshold = 3;
  std::uint32_t quorum = 0;
  core::Duration lease{};
  bool ask_replicas = false;
  core::Duration switchover_timeout = std::chrono::seconds(2);
  core::Span election_timeout = raft::Settings{}.election_timeout;
  // Phi replaces `threshold`, and SWIM adds to it.
  membership::FailureDetector::Settings detection;
  MonitorFlaws flaws;
  FIELDS(MonitorSettings, active, interval, threshold, quorum, lease, ask_replicas,
         switchover_timeout, election_timeout, detection, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"active", "", "", "",
                    "Whether the monitor fails over automatically; off: it only watches."},
      core::Setting{"interval", "1ms", "1h", "",
                    "How often the monitor sends a health check to every node.", "500ms"},
      core::Setting{"threshold", "1", "1000", "checks",
                    "The primary is considered dead after this many consecutive missed checks."},
      core::Setting{"quorum", "0", "100", "nodes",
                    "How many nodes must have left the old epoch before one is promoted; 0: any "
                    "that respond are enough."},
      core::Setting{"lease", "0", "1h", "",
                    "How long a primary may keep serving after its last response; must match the "
                    "primary's own lease."},
      core::Setting{"ask_replicas", "", "", "",
                    "Do not fail over while replicas can still reach the primary."},
      core::Setting{"switchover_timeout", "1ms", "1h", "",
                    "How long a switchover may block writes while the new primary catches up, "
                    "before it is cancelled."},
      core::Setting{
          "election_timeout", "1ms", "1h", "",
          "With several monitors: one that hears from no leader for a random time in this "
          "range stands for election.",
          "1s..2s"}};
  core::Contract contract(const core::GroupContext& group) const;
  raft::Settings election_settings() const {
    raft::Settings settings;
    settings.election_timeout = election_timeout;
    settings.heartbeat = election_timeout.low / 3;
    return settings;
  }
};

class Monitor {
  using Election = core::Parts<raft::Server, "election">;
  membership::SwimAgent swim_;
  Election election_;  // One, unless it is the only monitor. Its log holds no commands.

 public:
  static constexpr std::tuple kParts{&Monitor::swim_, &Monitor::election_};
  enum class TimerKind : std::uint8_t {
    check,  // Health-check every node, or resend the fence.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"check"}; }
  struct SavePrimary {
    Epoch epoch{};
    // The node it promoted in this epoch; 0: none yet, or the primary predates the monitor.
    core::NodeId chosen{};
    std::uint32_t consulted{};  // How many nodes had granted the fence by then,
    Epoch ended{};              // and the latest epoch that any of them had led.
    FIELDS(SavePrimary, epoch, chosen, consulted, ended)
  };
  struct Durable {
    SavePrimary watched;
    membership::SwimAgent::DurableMembers swim{};
    core::DurableParts<raft::Server, "election"> election{};
    static constexpr std::tuple kParts{&Durable::swim, &Durable::election};
    using Writes = core::Types<SavePrimary>;
    void apply(const SavePrimary& write) { watched = write; }
    void write_snapshot(core::Step& step) const { step.persist(watched); }
  };
  struct Insides {
    Epoch epoch{};
    core::NodeId primary{};
    std::uint32_t missed{};                 // Consecutive checks that the primary has missed.
    std::map<core::NodeId, Position> logs;  // The end of each node's log, as last reported.
    // During a failover: the nodes that have left the old epoch.
    std::vector<core::NodeId> granted;
    core::NodeId successor{};  // During a switchover: the next primary.
    FIELDS(Insides, epoch, primary, missed, logs, granted, successor)
    friend core::Picture picture(const Insides& shown) {
      core::Picture result;
      if (shown.missed > 0 && shown.primary != core::kNobody)
        result.members.push_back({shown.primary, core::Belief::suspected});
      return result;
    }
  };
  using Messages = core::Types<HealthReply, FenceReply>;
  using Requests = core::Types<Health, Fence, Promote>;
  using Timers = core::Types<TimerKind>;
  using Settings = MonitorSettings;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"failover", "Replace the primary now, even if it is responding."},
      core::AdminCommand{
          "switchover NODE",
          "Make this node the primary as soon as it has the current primary's whole log."}};
  static constexpr auto kMetrics =
      core::concat_metrics(std::array{&kChecksFailed, &kHeldBack, &kFailovers, &kSwitchovers,
                                      &kFailoverTime, &kMayBeLost},
                           raft::Server::kMetrics);

  Monitor(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const HealthReply& m);
  void on_message(Step& step, core::NodeId from, const FenceReply& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_part(Step&, membership::SwimAgent&, std::uint64_t) {}
  void on_part(Step&, Election& part, std::uint64_t) { part.find(0)->drain_notifications(); }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const;
  friend bool operator==(const Monitor&, const Monitor&) = default;

 private:
  struct ReplicaStatus {
    Position last;
    core::Time heard{};       // By the monitor's clock; valid if `ever`.
    core::Time their_time{};  // When it sent that reply, by its own clock.
    bool ever = false;
    bool hears_primary = false;
    bool answered = false;  // Since the last check.
    friend bool operator==(const ReplicaStatus&, const ReplicaStatus&) = default;
  };
  struct Failover {
    core::Time began{};   // When the old primary missed its first check.
    core::Time fenced{};  // When enough nodes had granted; valid if `enough`.
    bool enough = false;
    std::uint32_t rounds = 0;  // Checks since it began.
    std::map<core::NodeId, Position> granted;
    std::vector<core::NodeId> order;  // The order in which they granted.
    Epoch ended = 0;                  // The latest epoch that any of them led; 0: none.
    // Promoted unless another node has a more complete log.
    core::NodeId successor = core::kNobody;
    friend bool operator==(const Failover&, const Failover&) = default;
  };

  // The primary has been asked to step down.
  struct Switchover {
    core::NodeId to = core::kNobody;
    Epoch epoch = 0;  // The epoch that replaces it.
    core::Time began{}, ends{};
    friend bool operator==(const Switchover&, const Switchover&) = default;
  };

  bool is_in_charge() const { return monitors_.size() < 2 || election_.find(0)->is_leader(); }
  void run_check_round(Step& step);
  void reset_detector(core::Time now);
  bool primary_is_dead(core::Time now) const;
  void send_health_checks(Step& step);
  void begin_failover(Step& step, const std::string& why);
  void fence_all(Step& step);
  void maybe_promote(Step& step);
  void promote(Step& step, core::NodeId chosen, std::uint32_t consulted, Epoch ended);
  std::string begin_switchover(Step& step, std::string_view name);
  void request_step_down(Step& step);
  void on_step_down_reply(Step& step, core::NodeId from, const FenceReply& m);
  core::NodeId most_advanced_replica() const;
  bool replicas_reach_primary(core::Time now) const;
  void set_primary(Step& step, Epoch epoch, core::NodeId primary);

  std::vector<core::NodeId> nodes_;     // The replicas,
  core::NodeNames names_;               // and their names.
  std::vector<core::NodeId> monitors_;  // Including this one.
  std::uint64_t stride_, rest_;         // Which epochs this monitor owns: see next_epoch().
  Settings settings_;

  // Durable.
  Epoch epoch_ = 0;
  core::NodeId chosen_ = core::kNobody;
  std::uint32_t consulted_ = 0;
  Epoch ended_ = 0;

  core::NodeId primary_ = core::kNobody;
  std::uint32_t missed_ = 0;
  core::Time first_missed_{};
  membership::FailureDetector detector_;  // Watches the primary.
  bool logged_deferral_ = false;          // Already logged that replicas still hear the primary.
  std::map<core::NodeId, ReplicaStatus> replica_status_;
  std::optional<Failover> failover_;
  std::optional<Switchover> switchover_;
  // When the old primary was first missed; set until the new one confirms.
  std::optional<core::Time> awaited_;
};

}  // namespace single_leader
