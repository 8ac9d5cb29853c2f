// Each anomaly in the smallest history that has it, beside one that does not. The verdicts are
// those that the papers and Elle's own tests give (Adya 1999, chapter 4; Kingsbury and Alvaro 2020,
// sections 4 and 6).
#include "labs/analysis/check/isolation/isolation.h"

#include <gtest/gtest.h>

#include <map>

#include "labs/analysis/check/read_history.h"
#include "mechanisms/core/text.h"

namespace {

using check::History;
using check::Promise;
using isolation::Phenomenon;
using Answer = check::Verdict::Answer;

std::string event(int process, const char* type, const std::string& steps) {
  return "{:process " + std::to_string(process) + ", :type :" + type + ", :f :txn, :value [" +
         steps + "]}\n";
}

// Transactions that are all concurrent.
History together(const std::vector<std::string>& all, const std::vector<const char*>& ends = {}) {
  std::string text;
  for (std::size_t i = 0; i < all.size(); ++i) text += event(static_cast<int>(i), "invoke", all[i]);
  for (std::size_t i = 0; i < all.size(); ++i)
    text += event(static_cast<int>(i), i < ends.size() ? ends[i] : "ok", all[i]);
  return check::read_history(text);
}

// Transactions that run one after another.
History in_turn(const std::vector<std::string>& all) {
  std::string text;
  for (const auto& item : all) text += event(0, "invoke", item) + event(0, "ok", item);
  return check::read_history(text);
}

std::vector<Phenomenon> phenomena(const History& history) {
  std::vector<Phenomenon> all;
  for (const auto& anomaly : isolation::check_isolation(history).anomalies)
    all.push_back(anomaly.phenomenon);
  return all;
}

// The strongest level that it satisfies; empty if not even read uncommitted.
std::string level(const History& history) {
  for (const Promise promise : check::promises_kept_by("isolation"))
    if (check::check_promise(history, promise, check::Model::list_append).answer == Answer::kept)
      return core::text(promise);
  return "";
}

using All = std::vector<Phenomenon>;

TEST(Isolation, TransactionsThatOneOrderExplainsAreSerializable) {
  EXPECT_EQ(level(in_turn({"[:append :x 1]", "[:r :x [1]] [:append :x 2]", "[:r :x [1 2]]"})),
            "strict-serializable");
  EXPECT_EQ(
      level(together({"[:append :x 1]", "[:r :x nil] [:append :y 1]", "[:r :x nil] [:r :y [1]]"})),
      "strict-serializable");
  EXPECT_EQ(level(in_turn({"[:w :x 1]", "[:r :x 1] [:w :x 2]", "[:r :x 2]"})),
            "strict-serializable");
}

TEST(Isolation, G0TwoTransactionsWriteTwoKeysInOppositeOrders) {
  const History h = together({"[:append :x 1] [:append :y 1]", "[:append :x 2] [:append :y 2]",
                              "[:r :x [1 2]] [:r :y [2 1]]"});
  EXPECT_EQ(phenomena(h), All{Phenomenon::dirty_write});
  EXPECT_EQ(level(h), "");
}

TEST(Isolation, G1aAbortedRead) {
  const History h = together({"[:append :x 1]", "[:r :x [1]]"}, {"fail", "ok"});
  EXPECT_EQ(phenomena(h), All{Phenomenon::aborted_read});
  EXPECT_EQ(level(h), "read-uncommitted");
  EXPECT_EQ(level(together({"[:append :x 1]", "[:r :x [1]]"}, {"info", "ok"})),
            "strict-serializable")
      << "it may have committed";
  EXPECT_EQ(level(together({"[:w :x 1]", "[:r :x 1]"}, {"fail", "ok"})), "read-uncommitted");
}

TEST(Isolation, G1bIntermediateRead) {
  const History h = together({"[:append :x 1] [:append :x 2]", "[:r :x [1]]"});
  EXPECT_EQ(phenomena(h).front(), Phenomenon::intermediate_read);
  EXPECT_EQ(level(h), "read-uncommitted");
  EXPECT_EQ(level(together({"[:append :x 1] [:r :x [1]] [:append :x 2]"})), "strict-serializable")
      << "its own";
  EXPECT_EQ(level(together({"[:w :x 1] [:w :x 2]", "[:r :x 1]"})), "read-uncommitted");
}

TEST(Isolation, G1cCircularInformationFlow) {
  const History h =
      together({"[:append :x 1] [:r :y [1]]", "[:append :x 2] [:append :y 1]", "[:r :x [1 2]]"});
  EXPECT_EQ(phenomena(h), All{Phenomenon::circular_flow});
  EXPECT_EQ(level(h), "read-uncommitted");
  EXPECT_EQ(level(together({"[:w :x 1] [:r :y 1]", "[:w :y 1] [:r :x 1]"})), "read-uncommitted");
}

TEST(Isolation, LostUpdateBothReadTheSameValueAndOverwriteIt) {
  const History h = together({"[:w :x 1]", "[:r :x 1] [:w :x 2]", "[:r :x 1] [:w :x 3]"});
  EXPECT_EQ(phenomena(h), All{Phenomenon::lost_update});
  EXPECT_EQ(level(h), "read-committed");
}

TEST(Isolation, GSingleItSeesHalfOfAnotherTransaction) {
  const History h =
      together({"[:append :x 1] [:append :y 1]", "[:append :x 2] [:r :y nil]", "[:r :x [1 2]]"});
  EXPECT_EQ(phenomena(h), All{Phenomenon::read_skew});
  EXPECT_EQ(level(h), "read-committed");
  EXPECT_EQ(level(together({"[:w :x 1] [:w :y 1]", "[:r :x nil] [:r :y 1]"})), "read-committed");
}

TEST(Isolation, LongForkTwoReadersSeeTwoWritesInOppositeOrders) {
  const History h = together(
      {"[:append :x 1]", "[:append :y 1]", "[:r :x [1]] [:r :y nil]", "[:r :x nil] [:r :y [1]]"});
  EXPECT_EQ(phenomena(h), All{Phenomenon::long_fork});
  EXPECT_EQ(level(h), "read-committed");
}

TEST(Isolation, G2WriteSkewIsAllThatSnapshotIsolationPermits) {
  const History h = together({"[:r :x nil] [:append :y 1]", "[:r :y nil] [:append :x 1]"});
  EXPECT_EQ(phenomena(h), All{Phenomenon::write_skew});
  EXPECT_EQ(level(h), "snapshot-isolation");
}

TEST(Isolation, G2IsWriteSkewThatNeedsAKeyWhichAScanDidNotFind) {
  const std::string one = "[:scan :x []] [:w :x1 1]", other = "[:scan :x []] [:w :x2 1]";
  const History h = together({one, other});
  EXPECT_EQ(phenomena(h), All{Phenomenon::phantom_skew});
  EXPECT_EQ(level(h), "snapshot-isolation");
  const std::string reason =
      check::check_promise(h, Promise::serializable, check::Model::rw_register).reason;
  EXPECT_TRUE(reason.starts_with(
      "write skew with phantoms (G2): T1 scanned and did not find `x2`, which T2 added"))
      << reason;
  EXPECT_EQ(level(together({one, "[:scan :x [:x1]] [:r :x1 1] [:w :x2 1]"})), "strict-serializable")
      << "it found the key";
  EXPECT_EQ(level(together({one, "[:scan :y []] [:w :x2 1]"})), "strict-serializable")
      << "another range";
  EXPECT_EQ(phenomena(together({one + " [:r :x2 nil]", other})), All{Phenomenon::phantom_skew})
      << "one phantom is enough";
  EXPECT_EQ(phenomena(together({one + " [:r :x2 nil]", "[:r :x1 nil] " + other})),
            All{Phenomenon::write_skew});
  EXPECT_EQ(phenomena(together({one, other, "[:r :a nil] [:w :b 1]", "[:r :b nil] [:w :a 1]"})),
            All{Phenomenon::write_skew})
      << "G2-item is not hidden by a G2";
}

TEST(Isolation, AScanThatIsRepeatedFindsNoPhantom) {
  EXPECT_EQ(
      phenomena(together({"[:scan :x []] [:scan :x [:x1]] [:r :x1 1]", "[:w :x1 1]"})).front(),
      Phenomenon::not_repeatable);
  EXPECT_EQ(phenomena(together({"[:scan :x []] [:w :x1 1] [:scan :x [:x1]] [:r :x1 1]"})), All{})
      << "its own";
}

// Fekete, O'Neil and O'Neil, A Read-Only Transaction Anomaly Under Snapshot Isolation, 2004.
TEST(Isolation, AReaderCanMakeTwoOthersUnserializable) {
  const std::vector<std::string> writers{"[:r :savings nil] [:r :checking nil] [:w :checking -11]",
                                         "[:r :savings nil] [:w :savings 20]"};
  EXPECT_EQ(level(together(writers)), "strict-serializable");
  EXPECT_EQ(level(together({writers[0], writers[1], "[:r :savings 20] [:r :checking nil]"})),
            "snapshot-isolation");
}

TEST(Isolation, ATransactionThatReadsAKeyAgainFindsTheSame) {
  EXPECT_EQ(phenomena(together({"[:append :x 1]", "[:r :x nil] [:r :x [1]]"})).front(),
            Phenomenon::not_repeatable);
  EXPECT_EQ(phenomena(together({"[:w :x 1] [:r :x nil]"})), All{Phenomenon::internal});
  EXPECT_EQ(
      phenomena(together({"[:append :x 1]", "[:r :x nil] [:append :x 2] [:r :x [1 2]]"})).front(),
      Phenomenon::not_repeatable);
  EXPECT_EQ(phenomena(together(
                {"[:append :x 1]", "[:r :x [1]] [:append :x 2] [:append :x 3] [:r :x [1 2 3]]"})),
            All{});
}

TEST(Isolation, ReadsThatNoOrderOfAListExplains) {
  EXPECT_EQ(
      phenomena(together({"[:append :x 1]", "[:append :x 2]", "[:r :x [1]]", "[:r :x [2 1]]"}))
          .front(),
      Phenomenon::incompatible_order);
  EXPECT_EQ(phenomena(together({"[:append :x 1]", "[:r :x [1 1]]"})).front(),
            Phenomenon::duplicate_elements);
  EXPECT_EQ(phenomena(together({"[:append :x 1]", "[:r :x [7]]"})).front(),
            Phenomenon::unwritten_read);
}

TEST(Isolation, ATransactionCannotReadItsOwnFuture) {
  for (const char* steps : {"[:r :x [1]] [:append :x 1]", "[:r :x 1] [:w :x 1]",
                            "[:append :x 1] [:r :x [2 1]] [:append :x 2]"}) {
    EXPECT_EQ(phenomena(together({steps})).back(), Phenomenon::future_read) << steps;
    EXPECT_EQ(
        check::check_promise(together({steps}), Promise::read_committed, check::Model::list_append)
            .answer,
        Answer::broken);
  }
}

TEST(Isolation, AReadAfterItsOwnWriteStillDependsOnOthers) {
  const History intermediate =
      together({"[:append :x 2] [:append :x 3]", "[:append :x 1] [:r :x [2 1]]"});
  EXPECT_EQ(std::ranges::count(phenomena(intermediate), Phenomenon::intermediate_read), 1);
  EXPECT_EQ(level(together({"[:append :x 2] [:append :x 3]", "[:append :x 1] [:r :x [1 2]]"})),
            "read-uncommitted");
  EXPECT_EQ(phenomena(together(
                {"[:append :x 1] [:r :y [1]]", "[:append :y 1] [:append :x 2] [:r :x [1 2]]"})),
            All{Phenomenon::circular_flow});
}

TEST(Isolation, TheAppendsOfATransactionKeepTheirOrder) {
  for (const char* read : {"[:r :x [2 1]]", "[:r :x [2]]"})
    EXPECT_EQ(phenomena(together({"[:append :x 1] [:append :x 2]", read})).front(),
              Phenomenon::incompatible_order)
        << read;
}

TEST(Isolation, WithoutACommitNothingIsDecided) {
  const History h = together({"[:append :x 1]", "[:r :x nil]"}, {"fail", "fail"});
  EXPECT_EQ(check::check_promise(h, Promise::serializable, check::Model::list_append).answer,
            Answer::unknown);
}

TEST(Isolation, EllesFilesNeedNoFunctionProcessOrInvocation) {
  const auto level_of = [](const char* text) { return level(check::read_history(text)); };
  EXPECT_EQ(level_of("{:type :invoke :value [[:append 1 1]]} {:type :ok :value [[:append 1 1]]}"
                     "{:type :invoke :value [[:r 1 nil]]} {:type :ok :value [[:r 1 nil]]}"),
            "serializable");
  EXPECT_EQ(level_of("{:process 0 :type :ok :value [[:append 1 1]]} {:process 0 :type :ok :value "
                     "[[:r 1 nil]]}"),
            "strict-serializable")
      << "without invocations, nothing is known about real time";
  EXPECT_EQ(level_of("{:type :fail :value [[:append 1 1]]} {:type :ok :value [[:r 1 [1]]]}"),
            "read-uncommitted");
  EXPECT_EQ(level_of("{:type :ok :value [[:r [0 :a] nil] [:w [0 :b] 1]]} {:type :ok :value [[:r [0 "
                     ":b] nil] [:w [0 :a] 1]]}"),
            "snapshot-isolation")
      << "keys may be vectors";
}

TEST(Isolation, RealTimeOnlyMattersToStrictSerializability) {
  const History stale =
      in_turn({"[:append :x 1]", "[:append :x 2]", "[:r :x [1]]", "[:r :x [1 2]]"});
  EXPECT_EQ(phenomena(stale), All{Phenomenon::realtime_read_skew});
  EXPECT_EQ(level(stale), "serializable");
  EXPECT_EQ(phenomena(in_turn({"[:append :x 1]", "[:append :x 2]", "[:r :x [2 1]]"})).front(),
            Phenomenon::realtime_dirty_write);
  EXPECT_EQ(phenomena(in_turn({"[:r :x [1]]", "[:append :x 1]"})),
            All{Phenomenon::realtime_circular_flow});
}

// The first ends before the last begins. Those between them are concurrent with everything.
History first_before_last(const std::vector<std::string>& all) {
  const int last = static_cast<int>(all.size()) - 1;
  std::string text;
  for (int i = 0; i < last; ++i) text += event(i, "invoke", all[i]);
  text += event(0, "ok", all[0]) + event(last, "invoke", all[last]);
  for (int i = 1; i <= last; ++i) text += event(i, "ok", all[i]);
  return check::read_history(text);
}

TEST(Isolation, EachCycleWithSeveralRwHasARealTimeVariant) {
  const std::map<Phenomenon, std::vector<std::string>> cases{
      {Phenomenon::realtime_write_skew, {"[:w :y1 1]", "[:r :y1 nil] [:w :x 1]", "[:r :x nil]"}},
      {Phenomenon::realtime_phantom_skew, {"[:w :y1 1]", "[:scan :y []] [:w :x 1]", "[:r :x nil]"}},
      {Phenomenon::realtime_long_fork,
       {"[:w :y 1]", "[:w :x 1]", "[:r :x 1] [:r :y nil]", "[:r :x nil]"}}};
  for (const auto& [phenomenon, all] : cases) {
    EXPECT_EQ(phenomena(first_before_last(all)), All{phenomenon}) << core::name_of(phenomenon);
    EXPECT_EQ(level(first_before_last(all)), "serializable") << core::name_of(phenomenon);
    EXPECT_EQ(level(together(all)), "strict-serializable") << core::name_of(phenomenon);
  }
}

// The example from section 6, figure 3 of the paper: T2 did not see what T1 saw.
TEST(Isolation, TheExampleOfThePaper) {
  const History h =
      together({"[:append 253 1] [:append 253 3] [:append 253 4] [:append 255 2] [:append 255 3] "
                "[:append 255 4] [:append 255 5] "
                "[:append 256 1] [:append 256 2]",
                "[:append 255 8] [:r 253 [1 3 4]]",
                "[:append 256 4] [:r 255 [2 3 4 5 8]] [:r 256 [1 2 4]] [:r 253 [1 3 4]]",
                "[:append 250 10] [:r 253 [1 3 4]] [:r 255 [2 3 4 5]] [:append 256 3]"});
  EXPECT_EQ(phenomena(h), All{Phenomenon::read_skew});
}

TEST(Isolation, TheWitnessIsSmallAndSaysWhatIsWrong) {
  std::vector<std::string> all;
  for (int i = 1; i <= 50; ++i) all.push_back("[:append :z " + std::to_string(i) + "]");
  all.push_back("[:r :x nil] [:append :y 1]");
  all.push_back("[:r :y nil] [:append :x 1]");
  const History h = together(all);
  const auto verdict = check::check_promise(h, Promise::serializable, check::Model::list_append);
  EXPECT_EQ(verdict.relevant, (std::vector<std::size_t>{50, 51}));
  EXPECT_EQ(verdict.reason,
            "write skew (G2-item): T1 did not see what T2 wrote to `x`, T2 did not see what T1 "
            "wrote to `y`. T1 is [[:r :x nil] "
            "[:append :y 1]] "
            "by process 50 (line 51), T2 is [[:r :y nil] [:append :x 1]] by process 51 (line 52)");
  const std::string dot = isolation::to_graphviz(h, isolation::check_isolation(h));
  EXPECT_NE(dot.find("a0_50 -> a0_51 [label=\"rw `x`\"]"), std::string::npos) << dot;
}

TEST(Isolation, ReportsWhatCannotBeChecked) {
  EXPECT_THROW(isolation::check_isolation(
                   check::read_history("{:process 0, :type :invoke, :f :read, :value nil}")),
               check::BadHistory);
  EXPECT_THROW(isolation::check_isolation(together({"[:append :x 1]", "[:append :x 1]"})),
               check::BadHistory)
      << "whose is it?";
  EXPECT_THROW(isolation::check_isolation(together({"[:append :x 1]", "[:w :x 1]"})),
               check::BadHistory);
  const auto twice = check::check_promise(together({"[:w :x 1]", "[:w :x 1]", "[:r :x 1]"}),
                                          Promise::serializable, check::Model::rw_register);
  EXPECT_EQ(twice.answer, Answer::unknown);
  EXPECT_EQ(
      check::check_promise(together({"[:append :x 1]"}), Promise::causal, check::Model::list_append)
          .answer,
      Answer::unknown);
}

}  // namespace
