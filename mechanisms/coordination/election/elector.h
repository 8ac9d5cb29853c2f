// Nodes that elect the highest live node, with one of two classic algorithms:
//
//   bully   A node that loses its leader asks all higher nodes whether they are alive. If none
//           answers, it leads (Garcia-Molina: Elections in a Distributed Computing System, 1982).
//           Up to n^2 messages.
//   ring    Each node forwards the highest number it has seen around a ring. The node whose number
//           returns leads (Chang and Roberts: An Improved Algorithm for Decentralized
//           Extrema-Finding in Circular Configurations of Processes, 1979). n ln n messages on
//           average.
//
// elector.cc has the shared code; bully.cc and ring.cc have the two algorithms.
//
// Guarantees
//   1. Unless it is sticky, no node follows a lower node.
//   2. Once messages arrive on time again, all nodes eventually follow one leader.
//
// Neither guarantees a single leader at a time. A partitioned group has two, and a slow leader may
// be replaced without knowing it. That guarantee needs a majority: see lease_elector.h and
// consensus/raft/.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/coordination/election/messages.h"
#include "mechanisms/coordination/election/metrics.h"
#include "mechanisms/coordination/election/settings.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/membership/swim_agent.h"

namespace election {

class Elector {
  membership::SwimAgent swim_;

 public:
  static constexpr std::tuple kParts{&Elector::swim_};
  enum class TimerKind : std::uint8_t {
    heartbeat,  // The leader sends a heartbeat.
    silence,    // The leader's heartbeat is overdue.
    begin,      // Hold an election now.
    // Bully: no higher node has answered. Ring (keyed by message number): the next node has not
    // acknowledged.
    unanswered,
    again,  // The election result is overdue.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 5>{"heartbeat", "silence", "begin", "unanswered", "again"};
  }
  struct Insides {
    core::NodeId leader{};
    bool electing{};
    std::string leader_name{};  // Empty: it knows of none.
    FIELDS(Insides, leader, electing, leader_name)
    friend core::Picture picture(const Insides& shown) {
      core::LockRow lead{"leader", {}, {}};
      if (!shown.leader_name.empty()) lead.held.push_back(shown.leader_name);
      if (shown.electing) lead.waiting.emplace_back("election");
      return {.locks = {lead}};
    }
  };
  // Guarantee 1.
  struct Invariants {
    std::string after(std::span<const Elector* const> electors, std::size_t stepped) const;
  };
  using Messages = core::Types<Heartbeat, LeaderCheck, NotLeading, Challenge, Answer, Victory,
                               Candidate, Elected, RingAck>;
  using Timers = core::Types<TimerKind>;
  using Durable = membership::SwimAgent::Durable;
  using Settings = election::Settings;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{core::AdminCommand{"elect", "Start an election now."}};
  static constexpr std::array kMetrics{&kStarted, &kWon, &kMessages, &kDuration};
  static constexpr std::string_view kLeadingRole = "leader";

  Elector(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Heartbeat& m);
  void on_message(Step& step, core::NodeId from, const LeaderCheck& m);
  void on_message(Step& step, core::NodeId from, const NotLeading& m);
  void on_message(Step& step, core::NodeId from, const Challenge& m);
  void on_message(Step& step, core::NodeId from, const Answer& m);
  void on_message(Step& step, core::NodeId from, const Victory& m);
  void on_message(Step& step, core::NodeId from, const Candidate& m);
  void on_message(Step& step, core::NodeId from, const Elected& m);
  void on_message(Step& step, core::NodeId from, const RingAck& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_part(Step&, membership::SwimAgent&, std::uint64_t) {}
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const {
    return {leader_, electing_, leader_ == core::kNobody ? "" : names_.of(leader_)};
  }
  core::RoleInfo role_info() const;

  core::NodeId id() const { return id_; }
  core::NodeId leader() const { return leader_; }  // kNobody if it knows of none.
  const Settings& settings() const { return settings_; }
  friend bool operator==(const Elector&, const Elector&) = default;

 private:
  // A ring message, kept until the next node acknowledges it.
  struct PendingRingMessage {
    core::NodeId about = core::kNobody;  // The candidate, or the leader.
    std::uint64_t round = 0;
    bool elected = false;
    std::size_t place = 1;  // How many places after this node it was sent to.
    friend bool operator==(const PendingRingMessage&, const PendingRingMessage&) = default;
  };

  // elector.cc
  bool is_member(core::NodeId id) const;
  void on_leader_timeout(Step& step);
  void on_leader_lost(Step& step);
  void start_election(Step& step);
  void become_leader(Step& step);
  void become_follower(Step& step, core::NodeId leader);
  void on_leader_contact(Step& step);
  void finish_election(Step& step, core::NodeId leader);
  template <class M>
  void send(Step& step, core::NodeId to, const M& message) {
    step.count(kMessages);
    step.send(to, message);
  }

  // bully.cc
  void challenge_higher_nodes(Step& step);

  // ring.cc
  void build_ring();
  void begin_round(Step& step, core::NodeId about, bool elected);
  void forward_on_ring(Step& step, const PendingRingMessage& message);
  bool is_new_round(std::uint64_t round);

  core::NodeId id_;
  core::NodeNames names_;
  std::vector<core::NodeId> members_;  // By rank, including this node.
  std::vector<core::NodeId> ring_;     // The same nodes in ring order, starting from this one.
  Settings settings_;
  core::NodeId leader_ = core::kNobody;
  core::NodeId watched_ = core::kNobody;  // The last leader that it followed,
  membership::FailureDetector detector_;  // and the detector that watches that node.
  bool electing_ = false;
  std::optional<core::Time> missed_;  // When it lost its leader.
  std::map<std::uint64_t, PendingRingMessage> pending_messages_;
  std::vector<std::uint64_t> rounds_;  // The rounds it has forwarded, oldest first.
  std::uint64_t next_number_ = 1;
};

}  // namespace election
