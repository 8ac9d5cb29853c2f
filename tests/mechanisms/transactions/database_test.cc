// Databases that commit together, message by message and crash by crash (Gray 1978; Mohan, Lindsay
// and Obermarck 1986).
#include "mechanisms/transactions/database/database.h"

#include <gtest/gtest.h>

#include "mechanisms/transactions/database/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace {

using namespace std::chrono_literals;
using namespace transactions;

// a1, a3, .. are in the first of two databases, and a2, a4, .. in the second.
class Databases : public small_world::Group<Database, DatabaseInvariants> {
 public:
  static constexpr core::NodeId kClient = 100;

  explicit Databases(std::size_t count, const Settings& settings = {})
      : Group(count, with_short_timeouts(settings)) {
    outside = [this](const auto& packet) {
      if (!packet.template is<TransactionReply>()) return;
      const auto reply = core::decode<TransactionReply>(packet.bytes);
      if (reply.ending == TransactionStatus::restarted) lives_[packet.from] = reply.life;
      replies_[reply.session] = reply;
    };
    if (settings.decisions == DecisionStorage::replicated) run_for(1s);  // Wait for a leader.
    for (const core::NodeId id : ids) ask(id, 1000 + id, 1, "get a1");
    run_for(10ms);
  }
  ~Databases() override { EXPECT_TRUE(violation_expected || broken().empty()) << broken(); }

  bool violation_expected = false;

  void ask(core::NodeId to, std::uint64_t session, std::uint64_t serial, const std::string& words) {
    post(
        packet(kClient, to, TransactionRequest{session, serial, lives_[to], parse_accesses(words)}),
        1ms);
  }
  // Retries until it gets a response.
  TransactionReply run(core::NodeId to, const std::string& words) {
    return run_again(to, ++sessions_, words);
  }
  TransactionReply run_again(core::NodeId to, std::uint64_t session, const std::string& words) {
    for (int i = 0; i < 100; ++i) {
      ask(to, session, 1, words);
      run_for(20ms);
      if (answered(session)) return replies_.at(session);
    }
    return {};
  }
  bool answered(std::uint64_t session) const {
    const auto it = replies_.find(session);
    return it != replies_.end() && it->second.ending != TransactionStatus::restarted;
  }
  const TransactionReply& reply(std::uint64_t session) const { return replies_.at(session); }
  std::string value(const std::string& key) {
    const Version* const version = node(database_for_key(key, ids)).data().store().newest(key);
    return version == nullptr ? "nothing" : version->value;
  }

 private:
  static Settings with_short_timeouts(Settings settings) {
    settings.attempt_timeout = 200ms;
    settings.resend = 20ms;
    return settings;
  }

  std::map<std::uint64_t, TransactionReply> replies_;
  std::map<core::NodeId, std::uint64_t> lives_;
  std::uint64_t sessions_ = 0;
};

Settings locking() {
  Settings settings;
  settings.control = ConcurrencyControl::locking;
  return settings;
}

TEST(Database, MakesAllChangesOrNone) {
  Databases one(1);
  EXPECT_EQ(one.run(1, "get a1 add a1 -30 add a2 30").ending, TransactionStatus::committed);
  EXPECT_EQ(one.value("a1") + " " + one.value("a2"), "70 130");
  const auto refused = one.run(1, "add a1 -30 get a1 require 100 add a2 30");
  EXPECT_EQ(refused.ending, TransactionStatus::aborted);
  EXPECT_EQ(refused.why, "the application asked for at least 100");
  EXPECT_EQ(one.value("a1") + " " + one.value("a2"), "70 130");
}

TEST(Database, ARetriedTransactionIsNotAppliedAgain) {
  Databases one(1);
  for (int i = 0; i < 5; ++i) {
    one.ask(1, 77, 1, "add a1 5 append l x");
    if (i == 3) {
      one.crash(1);
      one.restart(1);
    }
    one.run_for(20ms);
  }
  EXPECT_EQ(one.value("a1"), "105");
  EXPECT_EQ(one.reply(77).ending, TransactionStatus::committed) << "also after a crash";
}

TEST(Database, ARequestFromBeforeARestartCanNoLongerBegin) {
  Databases one(1);
  one.ask(1, 77, 1, "add a1 5");
  one.crash(1);
  one.restart(1);
  one.run_for(50ms);
  EXPECT_EQ(one.reply(77).ending, TransactionStatus::restarted);
  EXPECT_EQ(one.value("a1"), "100");
}

// Whichever node crashes, and whenever: money is conserved, and every response stays true.
// Invariants are checked after every step.
TEST(Database, ATransferOverTwoSurvivesACrashOfEitherAtEveryMoment) {
  Settings presumed = locking(), recorded = locking(), replicated = locking();
  recorded.presumed_abort = false;
  replicated.decisions = DecisionStorage::replicated;
  for (const Settings& settings : {presumed, recorded, replicated}) {
    int committed_at_once = 0;
    for (const core::NodeId crashed : {1, 2})
      for (core::Duration when = 0ms; when < 20ms; when += 500us) {
        Databases all(settings.decisions == DecisionStorage::replicated ? 3 : 2, settings);
        all.ask(1, 77, 1, "add a1 -30 add a2 30");
        all.run_for(when);
        all.crash(crashed);
        all.run_for(50ms);
        const bool told = all.answered(77) && all.reply(77).ending == TransactionStatus::committed;
        all.restart(crashed);
        all.run_for(2s);
        const bool done = all.value("a1") == "70";
        EXPECT_EQ(all.value("a2"), done ? "130" : "100") << crashed << " at " << core::text(when);
        EXPECT_TRUE(done || !told) << "it was told that the transfer is committed";
        committed_at_once += told;
        EXPECT_EQ(all.run(1, "add a1 1 add a2 1").ending, TransactionStatus::committed)
            << "no lock is left";
      }
    EXPECT_GT(committed_at_once, 10);
  }
}

// If the coordinator dies after the votes, everything blocks: a participant that voted yes may
// neither commit nor abort.
TEST(Database, TwoPhaseCommitBlocksWhileItsCoordinatorIsDead) {
  Databases two(2, locking());
  two.ask(1, 77, 1, "add a1 -30 add a2 30");
  while (two.sampled(2, metrics::kInDoubt) == 0) two.run_for(100us);
  two.crash(1);
  two.ask(2, 78, 1, "add a2 1");
  two.run_for(10s);
  EXPECT_EQ(two.sampled(2, metrics::kInDoubt), 1);
  EXPECT_EQ(two.reply(78).ending, TransactionStatus::aborted)
      << "it waits for the lock until its attempt times out, ten times";
  EXPECT_EQ(two.run(2, "add a4 1").ending, TransactionStatus::committed) << "other keys are free";
  two.restart(1);
  two.run_for(1s);
  EXPECT_EQ(two.sampled(2, metrics::kInDoubt), 0);
  EXPECT_EQ(two.run(2, "add a2 1").ending, TransactionStatus::committed);
}

// The same crash, but a majority knows the decision or makes it.
TEST(Database, WithReplicatedDecisionsTheOthersContinue) {
  Settings settings = locking();
  settings.decisions = DecisionStorage::replicated;
  Databases three(3, settings);
  three.ask(1, 77, 1, "add a1 -30 add a2 30");
  while (three.sampled(2, metrics::kInDoubt) == 0) three.run_for(100us);
  three.crash(1);
  three.run_for(2s);
  EXPECT_EQ(three.sampled(2, metrics::kInDoubt), 0);
  EXPECT_EQ(three.run(2, "add a2 1 add a3 1").ending, TransactionStatus::committed);
  EXPECT_EQ(three.value("a2"), "101") << "nobody had proposed to commit, so it was aborted";
  three.restart(1);
  three.run_for(1s);
  EXPECT_EQ(three.value("a1"), "100");
}

// R*, table 1: the forced log writes of each variant, for a transaction that aborts after the votes
// were requested.
double records_of_an_abort(bool presumed) {
  Settings settings = locking();
  settings.presumed_abort = presumed;
  settings.attempts = 1;
  Databases two(2, settings);
  two.ask(1, 77, 1, "add a1 -30 add a2 word");
  two.ask(1, 78, 1, "put a2 word");
  two.run_for(100ms);
  const double before = two.sampled(1, metrics::kLogWrites);
  two.ask(1, 79, 1, "add a1 -30 add a2 30");  // a2 is not a number, so its database votes no.
  two.run_for(1s);
  EXPECT_EQ(two.reply(79).ending, TransactionStatus::aborted);
  EXPECT_EQ(two.value("a1"), "100");
  return two.sampled(1, metrics::kLogWrites) - before;
}

TEST(Database, PresumedAbortKeepsNoRecordOfAborts) {
  EXPECT_LT(records_of_an_abort(true) + 2, records_of_an_abort(false));
}

TEST(Database, ADeadlockOverTwoDatabasesIsAvoidedByAgeOrFoundByAProbe) {
  for (const DeadlockPolicy way :
       {DeadlockPolicy::wound_wait, DeadlockPolicy::wait_die, DeadlockPolicy::detect}) {
    Settings settings = locking();
    settings.deadlocks = way;
    Databases two(2, settings);
    two.ask(1, 77, 1, "add a1 1 add a2 1");
    two.ask(2, 78, 1, "add a2 1 add a1 1");
    two.run_for(150ms);  // Less than their timeout.
    EXPECT_EQ(two.sampled(1, metrics::kDeadlocks) + two.sampled(2, metrics::kDeadlocks),
              way == DeadlockPolicy::detect ? 1 : 0);
    EXPECT_TRUE(two.answered(77) && two.answered(78)) << core::text(way);
    EXPECT_EQ(two.value("a1") + " " + two.value("a2"), "102 102");
  }
}

// The application's transfer writes the value that it read earlier, plus or minus an amount.
TEST(Database, MoneyIsLostUnderReadCommittedButNotUnderSnapshots) {
  Settings settings;
  settings.isolation = Isolation::read_committed;
  Databases one(1, settings);
  const auto two_at_once = [&](std::uint64_t session) {
    one.ask(1, session, 1, "get a1 get a2 change a1 -10 change a2 10");
    one.ask(1, session + 1, 1, "get a1 get a3 change a1 -10 change a3 10");
    one.run_for(300ms);
    EXPECT_TRUE(one.answered(session) && one.answered(session + 1));
  };
  two_at_once(70);
  EXPECT_EQ(one.value("a1"), "90") << "one of the two updates is lost";
  EXPECT_EQ(one.node(1).accounts_sum(), 1010);
  settings.isolation = Isolation::snapshot;
  one.step(1, [&](Database& node, auto& step) { node.on_settings(step, settings); });
  two_at_once(90);
  EXPECT_EQ(one.value("a1"), "70");
  one.crash(1);
  one.restart(1);
  EXPECT_EQ(one.node(1).accounts_sum(), 1010);
}

// As in PostgreSQL: the second writer waits for the first, and aborts when the first commits.
TEST(Database, TheFirstWriterWinsWhenConflictsAreDetectedOnWrite) {
  Settings settings;
  settings.isolation = Isolation::snapshot;
  settings.write_conflicts = WriteConflictCheck::at_write;
  settings.attempts = 1;
  Databases one(1, settings);
  one.ask(1, 70, 1, "get a1 put a1 1 at 50ms");
  one.ask(1, 71, 1, "at 1ms get a2 put a1 2");  // Would be the first to commit.
  one.run_for(20ms);
  EXPECT_EQ(one.sampled(1, metrics::kWaiting), 1);
  one.run_for(100ms);
  EXPECT_EQ(one.reply(70).ending, TransactionStatus::committed);
  EXPECT_EQ(one.reply(71).why, "another transaction has changed a1 since this one began");
  EXPECT_EQ(one.run(1, "put a1 3 rollback").why, "the application has rolled back");
  EXPECT_EQ(one.value("a1"), "1");
}

TEST(Database, AScanUnderLocksKeepsNewKeysOut) {
  Databases one(1, locking());
  one.ask(1, 70, 1, "scan a1 at 50ms scan a1");
  one.ask(1, 71, 1, "at 10ms put a11 7");
  one.run_for(200ms);
  ASSERT_EQ(one.reply(70).seen.size(), 3u);
  EXPECT_EQ(one.reply(70).seen[0].rows.size(), 2u) << "a1 and a10";
  EXPECT_EQ(one.reply(70).seen[2].rows.size(), 2u);
  EXPECT_EQ(one.value("a11"), "7");
  Databases two(2, locking());
  EXPECT_EQ(two.run(1, "scan a").seen.at(0).rows,
            Databases(1, locking()).run(1, "scan a").seen.at(0).rows);
}

TEST(Database, TransactionsRunningWhileTheRulesChangeAreRerun) {
  Settings settings;
  Databases one(1, settings);
  one.ask(1, 70, 1, "get a1 get a2 change a1 -10 change a2 10");
  one.ask(1, 71, 1, "get a1 get a3 change a1 -10 change a3 10");
  one.run_for(6ms);  // Both have read a1, and hold no locks.
  settings.control = ConcurrencyControl::locking;
  one.step(1, [&](Database& node, auto& step) { node.on_settings(step, settings); });
  one.run_for(1s);
  EXPECT_EQ(one.value("a1"), "80");
}

Settings three_phases() {
  Settings settings = locking();
  settings.protocol = CommitProtocol::three_phase;
  return settings;
}

// The coordinator, node 1, crashes this long after a transfer has begun, and the others get time to
// decide without it.
void crash_coordinator_of_transfer(Databases& three, core::Duration when) {
  three.ask(1, 77, 1, "add a1 -30 add a2 20 add a3 10");
  three.run_for(when);
  three.crash(1);
  three.run_for(1s);
}

// Skeen 1981: the surviving nodes can decide, whenever the coordinator dies.
TEST(Database, ThreePhaseCommitDoesNotWaitForADeadCoordinator) {
  int committed = 0, aborted = 0;
  for (core::Duration when = 0ms; when < 24ms; when += 500us) {
    Databases three(3, three_phases());
    crash_coordinator_of_transfer(three, when);
    EXPECT_EQ(three.sampled(2, metrics::kInDoubt) + three.sampled(3, metrics::kInDoubt), 0)
        << core::text(when);
    EXPECT_EQ(three.run(2, "add a2 1 add a3 1").ending, TransactionStatus::committed)
        << "no lock is left";
    const bool done = three.value("a2") == "121";
    EXPECT_EQ(three.value("a3"), done ? "111" : "101") << core::text(when);
    three.restart(1);
    three.run_for(2s);
    EXPECT_EQ(three.value("a1"), done ? "70" : "100") << core::text(when);
    // The client retries, and the transaction is not applied twice.
    if (done) three.run_again(1, 77, "add a1 -30 add a2 20 add a3 10");
    EXPECT_EQ(three.value("a1"), done ? "70" : "100") << core::text(when);
    done ? ++committed : ++aborted;
  }
  EXPECT_GT(committed, 5);
  EXPECT_GT(aborted, 5);
}

TEST(Database, WithThreePhasesAForgottenCommitIsNotReportedAsAnAbort) {
  for (core::Duration when = 0ms; when < 24ms; when += 500us) {
    Databases three(3, three_phases());
    crash_coordinator_of_transfer(three, when);
    if (three.value("a2") != "120") continue;
    // The earliest crash after which the others commit, so the coordinator has not recorded a
    // decision.
    for (std::size_t i = 0; i < Durable::kRemembered; ++i)
      ASSERT_EQ(three.run(2, "add a2 1 add a3 -1").ending, TransactionStatus::committed);
    three.restart(1);
    three.run_for(2s);
    EXPECT_EQ(three.sampled(1, metrics::kInDoubt), 1);
    return;
  }
  FAIL() << "the others never committed without their coordinator";
}

// The others decide without it, and are down when it comes back.
TEST(Database, WithThreePhasesOneThatHasRestartedDoesNotDecideAlone) {
  for (const core::NodeId first : {1, 3})
    for (core::Duration when = 4ms; when < 24ms; when += 500us) {
      Settings settings = three_phases();
      // Otherwise the coordinator finds a record that it had begun to collect votes.
      settings.presumed_abort = first != 1;
      Databases three(3, settings);
      three.ask(1, 77, 1, "add a1 -30 add a2 20 add a3 10");
      three.run_for(when);
      three.crash(first);
      three.run_for(when % 1ms == 0ms ? 500ms : 0ms);  // Or all are down before any has decided.
      const core::NodeId second = 2, third = first == 1 ? 3 : 1;
      three.crash(second);
      three.crash(third);
      three.restart(first);
      three.run_for(500ms);
      three.restart(second);
      three.restart(third);
      three.run_for(500ms);
      const std::string all = three.value("a1") + " " + three.value("a2") + " " + three.value("a3");
      EXPECT_TRUE(all == "70 120 110" || all == "100 100 100")
          << all << " after " << core::text(when);
      EXPECT_EQ(three.run(1, "add a1 1 add a2 1 add a3 1").ending, TransactionStatus::committed)
          << "no lock is left";
    }
}

TEST(Database, ThreePhaseCommitSplitsInAPartition) {
  Databases three(3, three_phases());
  three.ask(1, 77, 1, "add a1 -30 add a2 20 add a3 10");
  while (three.sampled(3, metrics::kInDoubt) == 0) three.run_for(100us);
  for (const core::NodeId other : {1, 2}) three.cut(other, core::NodeId(3));
  three.run_for(2s);
  EXPECT_EQ(three.value("a1") + " " + three.value("a2") + " " + three.value("a3"), "70 120 100");
  EXPECT_NE(three.broken().find("Atomicity"), std::string::npos) << three.broken();
  three.violation_expected = true;
}

TEST(Database, ShowsHowTheIndexOfItsKeysSplits) {
  Settings settings;
  settings.accounts = 0;
  Databases one(1, settings);
  EXPECT_EQ(one.run(1, "put a 1 put b 1 put c 1 put d 1").ending, TransactionStatus::committed);
  EXPECT_EQ(one.node(1).insides().index.levels.size(), 1u);
  EXPECT_EQ(one.run(1, "put bb 1").ending, TransactionStatus::committed);
  EXPECT_EQ(core::text(one.node(1).insides().index.levels),
            R"([[["bb"]] [["a" "b"] ["bb" "c" "d"]]])");
}

TEST(Database, ATransactionOverSeveralDatabasesRequiresLocks) {
  Databases two(2);
  const auto refused = two.run(1, "add a1 1 add a2 1");
  EXPECT_EQ(refused.ending, TransactionStatus::aborted);
  EXPECT_EQ(refused.why, "a transaction over several databases needs locks (control=locking)");
  EXPECT_EQ(two.run(1, "add a2 1").ending, TransactionStatus::aborted)
      << "it would be the only one there, and still be somewhere else";
}

TEST(Database, InvalidMessagesChangeNothing) {
  Databases two(2, locking());
  const auto post = [&](const auto& message) { two.post(two.packet(9, 1, message), 0ms); };
  const Access strange{Op::require, "", "x"};
  post(TransactionRequest{});
  post(TransactionRequest{5, 1, 1, {strange, strange}});
  post(AccessRequest{5, 5, 5, 3, strange});
  post(AccessRequest{5, 5, 5, 0, strange});
  post(AccessReply{5, 0, {strange, false, "", 0}, ""});
  post(Prepare{5, 7, {}});
  post(Vote{5, true});
  post(Decision{5, true});
  post(Acknowledge{5});
  post(Inquire{5});
  two.run_for(1s);
  EXPECT_EQ(two.run(1, "add a1 1 add a2 1").ending, TransactionStatus::committed);
  EXPECT_EQ(two.value("a1"), "101");
}

TEST(Database, AQueryDoesNotTimeOutWhileItIsComputed) {
  Settings settings;
  settings.time = 50ms;
  settings.attempt_timeout = 20ms;
  Databases one(1, settings);
  EXPECT_EQ(one.run(1, "add a1 1").ending, TransactionStatus::committed);
  EXPECT_EQ(one.value("a1"), "101");
}

}  // namespace
