// Single-decree Paxos, with a separate node for each role, as in Leslie Lamport, Paxos Made Simple
// (2001), which section numbers in comments refer to. Proposers connect to acceptors, and acceptors
// to learners. Decrees are numbered so that one run can decide many; they are independent of each
// other. ../paxos/ turns the same algorithm into a log.
//
// Guarantees (section 2.1)
//   1. Only one value is chosen for a decree.
//   2. Learners learn only the chosen value.
#pragma once
#include <map>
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

// Counts acceptances. A value is chosen when a majority has accepted the same proposal.
class AcceptanceTally {
 public:
  bool record_acceptance(const Accepted& accepted, core::NodeId acceptor);

 private:
  std::map<std::pair<Decree, Ballot>, std::set<core::NodeId>> acceptors_;
};

// `values` holds the first value seen for each decree. Returns a description of the conflict with
// this one, or an empty string.
std::string check_agreement(std::map<Decree, std::string>& values, Decree decree,
                            const std::string& value);

class Proposer {
 public:
  enum class TimerKind : std::uint8_t { retry, next_decree };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"retry", "next_decree"};
  }
  friend constexpr TimerKind retry_timer(TimerKind) { return TimerKind::retry; }
  using Messages = core::Types<Promise, Accepted, Rejected>;
  using Requests = core::Types<Prepare, Accept>;
  using Timers = core::Types<TimerKind>;
  // Its next round: a ballot is never used twice (section 2.5).
  using Durable = clients::DurableCounter;
  using Settings = ProposerSettings;
  using Insides = synod::Insides;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"propose DECREE VALUE", "Try to get this value chosen."}};
  static constexpr std::array kMetrics{&kBallots, &kRejections};

  Proposer(const core::Roster& roster, const Settings& settings, Durable durable)
      : roster_(roster),
        acceptors_(roster.servers()),
        settings_(settings),
        next_round_(durable.next) {}
  void start(Step& step) { on_settings(step, settings_); }
  void on_message(Step& step, core::NodeId from, const Promise& m);
  void on_message(Step& step, core::NodeId from, const Accepted& m);
  void on_message(Step& step, core::NodeId from, const Rejected& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const { return {decree_, proposal_.ballot.round, proposal_}; }
  core::RoleInfo role_info() const {
    return {phase_ == Phase::idle      ? "proposer"
            : phase_ == Phase::prepare ? "preparing"
                                       : "proposing",
            0};
  }

 private:
  enum class Phase : std::uint8_t { idle, prepare, accept };
  void start_prepare_phase(Step& step);

  core::Roster roster_;
  std::vector<core::NodeId> acceptors_;
  Settings settings_;
  std::uint64_t next_round_;
  Phase phase_ = Phase::idle;
  Decree decree_ = 0;
  Proposal proposal_;
  Ballot highest_;                   // The highest ballot among the proposals reported in promises.
  std::set<core::NodeId> answered_;  // Acceptors that have replied in this phase.
};

// An acceptor's durable state for one decree.
struct AcceptorState {
  Decree decree{};
  Ballot promised{};
  Proposal accepted{};
  FIELDS(AcceptorState, decree, promised, accepted)
};

class Acceptor {
 public:
  struct Durable {
    std::map<Decree, AcceptorState> ledgers;
    using Writes = core::Types<AcceptorState>;
    void apply(const AcceptorState& ledger) { ledgers[ledger.decree] = ledger; }
    void write_snapshot(Step& step) const {
      for (const auto& [decree, ledger] : ledgers) step.persist(ledger);
    }
  };
  class Invariants {
   public:
    std::string after(std::span<const Acceptor* const> acceptors, std::size_t stepped);

   private:
    AcceptanceTally tally_;
    std::map<Decree, std::string> chosen_;
  };
  using Messages = core::Types<Prepare, Accept>;
  using Requests = core::Types<Accepted>;
  static constexpr bool kUpstreamIsOptional = true;  // A value can be chosen without learners.
  using Timers = core::Types<>;
  using Settings = AcceptorSettings;
  using Insides = synod::Insides;

  Acceptor(const core::Roster& roster, const Settings& settings, Durable durable)
      : roster_(roster), settings_(settings), ledgers_(std::move(durable.ledgers)) {}
  void start(Step&) { last_ = ledgers_.empty() ? AcceptorState{} : ledgers_.rbegin()->second; }
  void on_message(Step& step, core::NodeId from, const Prepare& m);
  void on_message(Step& step, core::NodeId from, const Accept& m);
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return {last_.decree, last_.promised.round, last_.accepted}; }
  core::RoleInfo role_info() const { return {"acceptor", 0}; }

 private:
  void save(Step& step, const AcceptorState& ledger);

  core::Roster roster_;
  Settings settings_;
  std::map<Decree, AcceptorState> ledgers_;
  AcceptorState last_;  // The one that changed last.
};

// A learner that missed the acceptances learns the value when a proposer proposes again (section
// 2.3).
class Learner {
 public:
  struct Settings {
    FIELDS(Settings)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  class Invariants {
   public:
    std::string after(std::span<const Learner* const> learners, std::size_t stepped);

   private:
    std::map<Decree, std::string> learned_;
  };
  using Messages = core::Types<Accepted>;
  using StartupMessages = core::Types<Accepted>;
  using Timers = core::Types<>;
  using Durable = core::NoDurableState;
  using Insides = synod::Insides;
  static constexpr std::array kMetrics{&kLearned};

  Learner(const core::Roster&, const Settings&, Durable) {}
  void start(Step&) {}
  void on_message(Step& step, core::NodeId from, const Accepted& m);
  void on_settings(Step&, const Settings&) {}
  Insides insides() const { return last_; }
  core::RoleInfo role_info() const { return {"learner", 0}; }

 private:
  AcceptanceTally tally_;
  std::set<Decree> learned_;
  Insides last_;
};

}  // namespace synod
