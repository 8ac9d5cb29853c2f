// Single-decree Paxos, as in Leslie Lamport, Paxos Made Simple (2001), which section numbers in
// comments refer to. Each process can play every role (section 2.5). Its acceptors are the group that
// it is connected to, or else its own, and each proposer is its own distinguished learner (section
// 2.3). Decrees are numbered so that one run can decide many; they are independent of each other.
// ../paxos/ turns the same algorithm into a log.
//
// Guarantees (section 2.1)
//   1. Only one value is chosen for a decree.
//   2. Learners learn only the chosen value.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <span>

#include "mechanisms/consensus/synod/messages.h"
#include "mechanisms/consensus/synod/settings.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/traffic/clients/clients.h"

namespace synod {

using core::Step;

// The state of the decree that the node handled last.
struct Insides {
  Decree decree{};
  std::uint64_t round{};  // The round it has started or promised.
  Proposal proposal{};    // The proposal it has made, accepted or learned.
  FIELDS(Insides, decree, round, proposal)
};
core::Picture picture(const Insides& shown);

// An acceptor's durable state for one decree.
struct AcceptorState {
  Decree decree{};
  Ballot promised{};
  Proposal accepted{};
  FIELDS(AcceptorState, decree, promised, accepted)
};

class Process {
 public:
  enum class TimerKind : std::uint8_t { retry, next_decree };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"retry", "next_decree"};
  }
  friend constexpr TimerKind retry_timer(TimerKind) { return TimerKind::retry; }
  struct Durable : clients::DurableCounter {  // Its next round: no ballot is used twice.
    std::map<Decree, AcceptorState> ledgers;
    using Writes = core::Types<clients::ReserveNumbers, AcceptorState>;
    using DurableCounter::apply;
    void apply(const AcceptorState& ledger) { ledgers[ledger.decree] = ledger; }
    void write_snapshot(Step& step) const {
      DurableCounter::write_snapshot(step);
      for (const auto& [decree, ledger] : ledgers) step.persist(ledger);
    }
  };
  class Invariants {
   public:
    std::string after(std::span<const Process* const> processes, std::size_t stepped);

   private:
    std::string check_agreement(Decree decree, const std::string& value);

    std::map<std::pair<Decree, Ballot>, std::set<core::NodeId>> acceptances_;
    std::map<Decree, std::string> values_;  // The first that was chosen or learned.
  };
  using Messages = core::Types<Prepare, Promise, Accept, Accepted, Rejected>;
  using Requests = core::Types<Prepare, Accept>;
  static constexpr bool kUpstreamIsOptional = true;
  using Timers = core::Types<TimerKind>;
  using Settings = synod::Settings;
  using Insides = synod::Insides;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"propose DECREE VALUE", "Try to get this value chosen."}};
  static constexpr std::array kMetrics{&kBallots, &kRejections, &kLearned};

  Process(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step) { on_settings(step, settings_); }
  void on_message(Step& step, core::NodeId from, const Prepare& m);
  void on_message(Step& step, core::NodeId from, const Promise& m);
  void on_message(Step& step, core::NodeId from, const Accept& m);
  void on_message(Step& step, core::NodeId from, const Accepted& m);
  void on_message(Step& step, core::NodeId from, const Rejected& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const;
  core::RoleInfo role_info() const;

 private:
  enum class Phase : std::uint8_t { idle, prepare, accept };
  bool is_acceptor() const { return roster_.upstream.empty(); }
  void start_prepare_phase(Step& step);
  void save(Step& step, const AcceptorState& ledger);

  core::Roster roster_;
  Settings settings_;

  // As a proposer and learner.
  std::vector<core::NodeId> acceptors_;
  std::uint64_t next_round_;
  Phase phase_ = Phase::idle;
  Decree decree_ = 0;
  Proposal proposal_;
  Ballot highest_;                   // The highest ballot among the proposals reported in promises.
  std::set<core::NodeId> answered_;  // Acceptors that have replied in this phase.
  std::optional<std::pair<Decree, std::string>> learned_;  // The last.

  // As an acceptor.
  std::map<Decree, AcceptorState> ledgers_;
  AcceptorState last_;  // The one that changed last.
};

}  // namespace synod
