// Consistency promises: histories whose verdicts are known from the papers, and the explanations
// and witnesses for violations.
#include "labs/analysis/check/promise.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <span>

#include "labs/analysis/check/witness.h"
#include "tests/labs/analysis/check/promises.h"
#include "tests/labs/analysis/check/told_history.h"

namespace {

using namespace promises;
using check::History;
using check::Model;
using check::Promise;
using Answer = check::Verdict::Answer;

check::Verdict judged(const std::string& text, Promise promise) {
  return check::check_promise(told::history(text), promise, Model::kv);
}

struct Known {
  const char* name;
  const char* history;
  std::vector<Promise> broken;  // All others but `convergent` are kept.
};

class KnownHistory : public testing::TestWithParam<Known> {};

TEST_P(KnownHistory, KeepsAndBreaksWhatItIsKnownFor) {
  for (const Promise promise : {kLin, kSeq, kCausal, kMemory, kWeak, kRyw, kMr, kMw, kWfr}) {
    const auto& broken = GetParam().broken;
    const bool expected = std::find(broken.begin(), broken.end(), promise) == broken.end();
    const auto verdict = judged(GetParam().history, promise);
    EXPECT_EQ(verdict.answer, expected ? Answer::kept : Answer::broken)
        << core::text(promise) << ": " << verdict.reason;
    EXPECT_EQ(verdict.reason.empty(), expected) << verdict.reason;
  }
}

const Known kBouajjani[] = {
    // Figure 3 of Bouajjani and others, 2017; y and z start empty.
    {"Figure3a_CausalMemoryButNotConvergent",
     "1 w x 1; 2 w x 2; 1 r x 2; 2 r x 1",
     {kLin, kSeq, kCausal, kRyw}},
    {"Figure3b_ConvergentButNotCausalMemory",
     "1 w z 1; 1 w x 1; 1 w y 1; 2 w x 2; 2 r z -; 2 r y 1; 2 r x 2",
     {kLin, kSeq, kMemory}},
    {"Figure3c_OnlyWeakCausal",
     "1 w x 1; 2 w x 2; 2 r x 1; 2 r x 2",
     {kLin, kSeq, kCausal, kMemory}},
    {"Figure3d_CausalButNotSequential",
     "1 w x 1; 1 r y -; 1 w y 1; 1 r x 1; 2 w x 2; 2 r y -; 2 w y 2; 2 r x 2",
     {kLin, kSeq}},
    {"Figure3e_NotEvenWeakCausal",
     "1 w x 1; 1 w y 1; 2 r y 1; 2 w x 2; 3 r x 2; 3 r x 1",
     {kLin, kSeq, kCausal, kMemory, kWeak}},
    {"WriteCOInitRead",
     "1 w x 1; 1 w y 1; 2 r y 1; 2 r x -",
     {kLin, kSeq, kCausal, kMemory, kWeak}},
    {"CyclicCO", "1 r x 1; 1 w y 1; 2 r y 1; 2 w x 1", {kLin, kSeq, kCausal, kMemory, kWeak}}};

const Known kPapers[] = {
    // Lamport 1979: each process sets its own flag and reads the other's; they cannot both see
    // nothing.
    {"LamportBothEnterTheCriticalSection", "1 w a 1; 2 w b 1; 1 r b -; 2 r a -", {kLin, kSeq}},
    {"LamportOneSeesTheOther", "1 w a 1; 1 r b -; 2 w b 1; 2 r a 1", {}},
    {"SequentialIsNotOfRealTime", "1 w x 1; 2 r x -; 2 r x 1", {kLin}},
    // Terry and others 1994, section 3: the password that was just changed.
    {"TerryThePasswordJustChangedIsRefused",
     "1 w password old; 1 w password new; 1 r password old",
     {kLin, kSeq, kCausal, kMemory, kWeak, kRyw}},
    // An appointment is visible, and is gone on the next read.
    {"TerryTheAppointmentIsGoneAgain",
     "1 w monday noon; 2 r monday noon; 2 r monday -",
     {kLin, kSeq, kCausal, kMemory, kWeak, kMr}},
    // The editor saves twice, and the first copy wins.
    {"TerryTheOlderCopyWins", "1 w file v1 @1.2; 1 w file v2 @1.1", {kMw}},
    // A reply is put before what it replies to.
    {"TerryTheReplyIsBeforeThePost",
     "1 w board post @1.5; 2 r board post @1.5; 2 w board reply @1.4",
     {kWfr}},
    {"TerryTheReplyIsSeenWithoutThePost",
     "1 w post p; 2 r post p; 2 w reply r; 3 r reply r; 3 r post -",
     {kLin, kSeq, kCausal, kMemory, kWeak}}};

const Known kOrders[] = {
    {"NobodyKnowsWhichCameFirst", "1 w x a; 2 w x b; 3 r x b; 3 r x a", {kLin}},
    {"TheVersionsTellWhichCameFirst",
     "1 w x a @1.1; 2 w x b @1.2; 3 r x b @1.2; 3 r x a @1.1",
     {kLin, kMr}},
    {"AVersionIsComparedNumberByNumber",
     "1 w x a @1.9; 2 w x b @1.10; 1 r x b @1.10; 3 r x b @1.10",
     {}},
    {"AnotherEpochIsLaterWhateverThePosition",
     "1 w x a @1.9; 2 w x b @2.1; 1 r x b; 3 r x a; 3 r x b",
     {kLin}},
    {"WhatAFailoverLostIsNotRead", "1 w x a @1.9; 2 w x b @1.8; 1 r x b @1.8", {kRyw}},
    {"ALaterWriteOfOthersHidesMine", "1 w x a; 2 w x b; 1 r x b", {}},
    {"TwoReadersDisagreeForEver",
     "1 w x a; 2 w x b; 3 r x a; 3 r x b; 4 r x b; 4 r x a",
     {kLin, kSeq, kCausal, kMr}},
    {"BackAndForth",
     "1 w x a; 2 w x b; 3 r x a; 3 r x b; 3 r x a",
     {kLin, kSeq, kCausal, kMemory, kMr}},
    {"ThreeInACircle",
     "1 w x a; 2 w x b; 3 w x c; 1 r x b; 2 r x c; 3 r x a",
     {kLin, kSeq, kCausal, kRyw}},
    {"AWriteThatNobodyAnsweredMayBeDone", "1 w? x a; 2 r x -; 2 r x a", {}},
    {"AWriteThatNobodyAnsweredIsDoneOnce",
     "1 w? x a; 2 w x b; 2 r x a; 2 r x b; 2 r x a",
     {kLin, kSeq, kCausal, kMemory, kMr}},
    {"WhatACasComparedWithItRead",
     "1 w x a; 2 cas x a b; 3 r x b; 3 r x a",
     {kLin, kSeq, kCausal, kMemory, kWeak, kMr}},
    {"TwoMadeWhatOnlyOneCanMake", "1 new x a; 2 new x b", {kLin, kSeq}},
    {"WhoFoundItThereDidNotMakeIt", "1 new x a; 2 new! x b; 2 r x a", {}},
    {"WhoFoundItThereThoughNobodyMadeIt", "1 r x -; 2 new! x b; 1 w x c", {kLin}},
    {"AKeyThatOneHasWrittenCannotBeMade",
     "1 w x a; 1 new x b; 2 r x b",
     {kLin, kSeq, kCausal, kMemory, kWeak, kRyw}},
    {"OneCopyNeverHoldsTwo", "1 w x a; 2 w x b; 3 r x a|b", {kLin, kSeq}},
    {"ItsOwnTwoWritesAreSiblings",
     "1 w x a; 1 w x b; 2 r x a|b",
     {kLin, kSeq, kCausal, kMemory, kWeak, kMw}},
    {"WhatItHadReadIsASibling",
     "1 w x a; 2 r x a; 2 w x b; 3 r x a|b",
     {kLin, kSeq, kCausal, kMemory, kWeak, kWfr}},
    {"MyWriteIsOneOfTheSiblings", "1 w x a; 2 w x b; 1 r x a|b; 3 r x a|b", {kLin, kSeq}}};

INSTANTIATE_TEST_SUITE_P(Bouajjani, KnownHistory, testing::ValuesIn(kBouajjani),
                         [](const auto& known) { return std::string(known.param.name); });
INSTANTIATE_TEST_SUITE_P(Papers, KnownHistory, testing::ValuesIn(kPapers),
                         [](const auto& known) { return std::string(known.param.name); });
INSTANTIATE_TEST_SUITE_P(Orders, KnownHistory, testing::ValuesIn(kOrders),
                         [](const auto& known) { return std::string(known.param.name); });

// --- Unknown verdicts

TEST(Promises, AReadOfAnUnwrittenValueIsNotCausalAndSaysNothingAboutSessions) {
  for (const char* text : {"1 r x 1", "1 r x 1; 2 w! x 1"}) {
    for (const Promise promise : {kLin, kSeq, kCausal, kMemory, kWeak})
      EXPECT_EQ(judged(text, promise).answer, Answer::broken) << text;
    for (const Promise promise : {kRyw, kMr, kMw, kWfr})
      EXPECT_EQ(judged(text, promise).answer, Answer::unknown) << text;
  }
  EXPECT_EQ(judged("1 r x 1", kCausal).reason,
            "process 1 read x -> \"1\": that value was never written");
}

TEST(Promises, AnAmbiguousWriterGivesUnknownWithAReason) {
  // Two processes wrote the same value. The history is not linearizable, so that cannot decide it.
  const std::string text = "1 w x a; 2 w x a; 1 w y b; 3 r y b; 3 r y -; 3 r x a";
  for (const Promise promise : {kRyw, kMw, kWfr}) {
    const auto verdict = judged(text, promise);
    EXPECT_EQ(verdict.answer, Answer::unknown) << core::text(promise);
    EXPECT_NE(verdict.reason.find("the same value was written more than once"), std::string::npos)
        << verdict.reason;
  }
  EXPECT_EQ(judged(text, kMr).answer, Answer::broken) << "what is clear is enough";
}

TEST(Promises, AnAppendedTextRevealsItsWritersAndTheirOrder) {
  const auto answer = [](const std::string& text, Promise promise) {
    return judged(text, promise).answer;
  };
  EXPECT_EQ(answer("1 app x a; 2 app x b; 3 r x ab; 3 r x a", kMr), Answer::broken);
  EXPECT_EQ(answer("1 app x a; 2 app x b; 3 r x a; 3 r x ab", kMr), Answer::kept);
  EXPECT_EQ(answer("1 app x a; 2 app x b; 1 r x b; 1 r x ba", kRyw), Answer::broken)
      << "its own is not there, and nothing was replaced";
  EXPECT_EQ(answer("1 app x a; 2 w x c; 2 app x b; 1 r x cb", kRyw), Answer::kept)
      << "c may have come after it";
  EXPECT_EQ(answer("1 app x a; 1 app x b; 2 r x ba", kMw), Answer::broken);
  EXPECT_EQ(answer("1 w x c; 1 app x a; 2 r x ca; 2 app x b; 3 r x b", kWfr), Answer::broken)
      << "b was there when nothing else was";
  EXPECT_EQ(
      answer("1 w x c; 1 app x a; 2 w x d; 2 app x b; 3 r x c; 3 r x db; 4 r x d; 4 r x ca", kMr),
      Answer::broken)
      << "of two runs the one is before the other";
}

TEST(Promises, AnAmbiguousAppendedTextRevealsNothing) {
  const auto why = [](const std::string& text, Promise promise) {
    const auto verdict = judged(text, promise);
    EXPECT_EQ(verdict.answer, Answer::unknown) << text;
    return verdict.reason;
  };
  // None of these is linearizable, which would imply every other promise.
  EXPECT_NE(why("1 app x a; 2 app x aa; 3 r x aaa; 3 w y 1; 4 r y -", kMr)
                .find("several sequences of appends"),
            std::string::npos);
  EXPECT_NE(why("1 app x a; 2 app x b; 3 r x ab; 4 r x ba", kMr).find("in a different order"),
            std::string::npos);
  EXPECT_NE(why("1 app x a @2.1; 2 app x b @1.2; 1 w x c @2.2; 3 r x ab @1.2; 1 r x ab", kRyw)
                .find("or their versions, show"),
            std::string::npos);
  EXPECT_NE(why("1 app x a; 2 r x a; 2 app x b; 2 del x; 2 r x b", kMr).find("the key was deleted"),
            std::string::npos);
  EXPECT_NE(why("1 app x a; 2 app x b; 3 r x bab", kMr).find("several sequences of appends"),
            std::string::npos)
      << "b is there twice";
  EXPECT_NE(why("1 app x a; 2 r x c", kRyw).find("that value was never written"),
            std::string::npos);
  // Causality is not fully checked for appended values.
  EXPECT_NE(why("1 app x a; 2 app x b; 3 r x b; 3 r x ba", kCausal)
                .find("includes every write that it should"),
            std::string::npos);
  EXPECT_EQ(judged("1 app x a; 1 r x a; 1 app x b; 2 r x ab; 2 r x -", kCausal).answer,
            Answer::broken)
      << "but what is clear is enough";
}

TEST(Promises, AVersionIdentifiesTheWriterOfARepeatedValue) {
  EXPECT_EQ(
      judged("1 w x a @1.1; 2 w x b @1.2; 3 w x a @1.3; 4 r x b @1.2; 4 r x a @1.3", kMr).answer,
      Answer::kept);
  EXPECT_EQ(
      judged("1 w x a @1.1; 2 w x b @1.2; 3 w x a @1.3; 4 r x b @1.2; 4 r x a @1.1", kMr).answer,
      Answer::broken);
}

TEST(Promises, ALinearizableHistoryPassesEvenWithAnAmbiguousWriter) {
  for (const Promise promise : {kSeq, kCausal, kMemory, kWeak, kRyw, kMr, kMw, kWfr})
    EXPECT_EQ(judged("1 w x a; 2 w x a; 3 r x a; 3 del x; 3 r x -", promise).answer, Answer::kept)
        << core::text(promise);
}

// --- Limits

// Writes with ambiguous writers, followed by a violation that no order explains (Lamport's two
// processes that both see nothing). That is certain only after every order of the earlier
// operations has been tried.
History hard() {
  std::string text;
  for (int i = 0; i < 12; ++i)
    for (int process = 1; process <= 8; ++process)
      text += std::to_string(process) + " w x " + std::to_string((process + i) % 3) + "; ";
  for (int i = 0; i < 20; ++i) text += "9 r x " + std::to_string(i % 3) + "; ";
  for (int process = 1; process <= 8; ++process)
    text += std::to_string(process) + " w x " + std::to_string(process % 3) + "; ";
  return told::history(text + "1 w a 1; 2 w b 1; 1 r b -; 2 r a -");
}

TEST(Promises, BeyondTheLimitsTheAnswerIsUnknownAndSaysWhy) {
  std::string text;
  for (int i = 0; i < 200; ++i) text += std::to_string(i) + " w k" + std::to_string(i) + " v; ";
  const History many = told::history(text + "1 r k0 -; 1 r k0 v");
  check::SearchLimits limits;
  limits.bytes = 1000;
  const auto memory = check::check_promise(many, kCausal, Model::kv, limits);
  EXPECT_EQ(memory.answer, Answer::unknown);
  EXPECT_NE(memory.reason.find("MiB"), std::string::npos) << memory.reason;
  limits = {};
  limits.configurations = 1000;
  const auto ways = check::check_promise(hard(), kSeq, Model::kv, limits);
  EXPECT_EQ(ways.answer, Answer::unknown);
  EXPECT_NE(ways.reason.find("more than 1000 configurations to explore"), std::string::npos)
      << ways.reason;
}

TEST(Promises, ASearchStopsAtItsTimeLimit) {
  check::SearchLimits limits;
  limits.time = std::chrono::milliseconds(300);
  const auto verdict = check::check_promise(hard(), kSeq, Model::kv, limits);
  EXPECT_EQ(verdict.answer, Answer::unknown);
  EXPECT_NE(verdict.reason.find("time limit reached"), std::string::npos) << verdict.reason;
}

// --- Durability

TEST(Durability, ReadsAfterTheMarkSeeWhatWasAcknowledgedBeforeIt) {
  const auto answer = [](const std::string& text) { return judged(text, Promise::durable).answer; };
  EXPECT_EQ(answer("1 w x a; 1 w x b; quiet; 2 r x b"), Answer::kept);
  EXPECT_EQ(answer("1 w x a; 1 w x b; quiet; 2 r x a"), Answer::broken);
  EXPECT_EQ(answer("1 w x a; quiet; 2 r x -"), Answer::broken);
  EXPECT_EQ(answer("1 w x a; 1 w x b; 2 r x a; quiet"), Answer::kept) << "stale, but not lost";
  EXPECT_EQ(answer("1 w x a; quiet; 1 w x b; 2 r x a"), Answer::kept) << "likewise";
  EXPECT_EQ(answer("1 w x a; 1 w? x b; quiet; 2 r x a"), Answer::kept) << "never acknowledged";
  EXPECT_EQ(answer("1 w? x a; 2 w x b; quiet; 2 r x a"), Answer::kept) << "it may have come late";
  EXPECT_EQ(answer("1 w x a; 2 r x -"), Answer::unknown);
}

TEST(Durability, CoversCountersSetsAndTransactions) {
  using core::Function, core::Outcome;
  using Writes = std::vector<std::tuple<Function, std::string, Outcome>>;
  const auto answer = [](const Writes& writes, const std::string& found) {
    check::History history;
    std::uint64_t id = 1;
    for (const auto& [function, value, outcome] : writes) {
      history.begin({id, id, function, "x", value, ""});
      history.end({id++, outcome});
    }
    history.mark_quiescent();
    history.begin({id, id, Function::get, "x", "", ""});
    history.end({id, Outcome::ok, found});
    return check::check_promise(history, Promise::durable, Model::kv).answer;
  };
  const Writes account{{Function::put, "100", Outcome::ok},
                       {Function::add, "7", Outcome::ok},
                       {Function::txn, R"([[:w "x" {:by 3 :adds -5}]])", Outcome::ok},
                       {Function::add, "1", Outcome::unknown}};
  for (const char* sum : {"102", "103"}) EXPECT_EQ(answer(account, sum), Answer::kept);
  for (const char* sum : {"95", "107"}) EXPECT_EQ(answer(account, sum), Answer::broken);
  const Writes set{{Function::insert, "1", Outcome::ok}, {Function::insert, "12", Outcome::ok}};
  EXPECT_EQ(answer(set, "1 12"), Answer::kept);
  EXPECT_EQ(answer(set, "12"), Answer::broken);
}

// --- Publication

TEST(Publication, ARowThatWasWrittenNeedsItsMessage) {
  using core::Function, core::Outcome;
  struct Call {
    Function function;
    Outcome outcome;
    std::optional<std::string> result{};
  };
  const auto answer = [](std::initializer_list<Call> before, std::initializer_list<Call> after) {
    check::History history;
    std::uint64_t id = 0;
    const auto add = [&](const Call& call) {
      ++id;
      const bool is_put = call.function == Function::put;
      history.begin({id, id, call.function, call.function == Function::send ? "message" : "row",
                     is_put ? "v" : "", is_put ? "message" : ""});
      history.end({id, call.outcome, call.result});
    };
    std::ranges::for_each(before, add);
    history.mark_quiescent();
    std::ranges::for_each(after, add);
    return check::check_promise(history, Promise::published, Model::kv).answer;
  };
  const Call put{Function::put, Outcome::ok}, unsure{Function::put, Outcome::unknown};
  const Call sent{Function::send, Outcome::ok}, unsent{Function::send, Outcome::unknown};
  EXPECT_EQ(answer({put, sent}, {}), Answer::kept);
  EXPECT_EQ(answer({put}, {}), Answer::broken);
  EXPECT_EQ(answer({put, unsent}, {}), Answer::broken);
  EXPECT_EQ(answer({put, unsent}, {unsent}), Answer::kept) << "it is still trying";
  EXPECT_EQ(answer({{Function::put, Outcome::failed}}, {}), Answer::kept);
  EXPECT_EQ(answer({unsure}, {{Function::get, Outcome::ok}}), Answer::kept);
  EXPECT_EQ(answer({unsure}, {{Function::get, Outcome::ok, "v"}}), Answer::broken);
  EXPECT_EQ(answer({}, {put}), Answer::kept) << "there was no time for its message";
}

// --- Convergence

TEST(Convergence, AfterTheMarkAllReadersMustAgree) {
  const auto answer = [](const std::string& text) {
    return judged(text, Promise::convergent).answer;
  };
  EXPECT_EQ(answer("1 w x a; 2 w x b; quiet; 1 r x b; 2 r x b"), Answer::kept);
  EXPECT_EQ(answer("1 w x a; 2 w x b; quiet; 1 r x a; 2 r x b"), Answer::broken);
  EXPECT_EQ(answer("1 w x a; 2 w x b; quiet; 1 r x a|b; 2 r x b|a"), Answer::kept)
      << "siblings have no order";
  EXPECT_EQ(answer("1 w x a; 2 w x b; quiet; 1 r x a|b; 2 r x b"), Answer::broken);
  EXPECT_EQ(answer("1 w x a; 2 w x b; 1 r x a; quiet; 1 r x b; 2 r x b"), Answer::kept)
      << "before the mark they may differ";
  EXPECT_EQ(answer("1 w x a; quiet; 1 r x -; 1 r x a; 2 r x a"), Answer::kept)
      << "the last read counts";
  EXPECT_EQ(answer("1 w? x a; 2 w x b; quiet; 1 r x a; 3 r x b"), Answer::broken)
      << "after the mark nothing is still to be done";
}

TEST(Convergence, WithoutAMarkDifferencesMayStillBeInFlight) {
  const auto verdict = judged("1 w x a; 1 r x a; 2 r x -", Promise::convergent);
  EXPECT_EQ(verdict.answer, Answer::unknown);
  EXPECT_NE(verdict.reason.find("without a `quiet` mark"), std::string::npos) << verdict.reason;
  EXPECT_EQ(judged("1 w x a; 1 r x a; 2 r x a", Promise::convergent).answer, Answer::kept);
  EXPECT_EQ(judged("1 w x a; quiet; 2 w x b; 1 r x a; 2 r x b", Promise::convergent).answer,
            Answer::unknown)
      << "who writes after the mark makes it void";
  EXPECT_EQ(judged("1 w x a; 1 r x a", Promise::convergent).answer, Answer::unknown)
      << "one reader is no proof";
  EXPECT_EQ(judged("1 w? x a; 1 r x -; 2 r x a", Promise::convergent).answer, Answer::unknown)
      << "it may be done in between";
}

TEST(Convergence, AmongManyUsersTheLaterReadsDecideWithoutAMark) {
  const auto answer = [](const std::string& mark, int stale_reader) {
    std::string text = "1 w x a" + mark;
    for (int user = 2; user < 32; ++user)
      text += "; " + std::to_string(user) + (user == stale_reader ? " r x -" : " r x a");
    return judged(text, Promise::convergent).answer;
  };
  EXPECT_EQ(answer("", 3), Answer::kept);
  EXPECT_EQ(answer("", 25), Answer::unknown);
  EXPECT_EQ(answer("; quiet", 3), Answer::broken);
}

// --- Witnesses

bool breaks(const History& history, Promise promise) {
  return check::check_promise(history, promise, Model::kv).answer == Answer::broken;
}

History without(const check::Subhistory& part, std::size_t i) {
  std::vector<bool> kept(part.operations.size(), true);
  kept[i] = false;
  return check::make_subhistory(part.history, Model::kv, kept).history;
}

TEST(Witness, IsMinimalAndAViolationByItself) {
  for (const std::span<const Known> table :
       {std::span<const Known>(kBouajjani), std::span<const Known>(kPapers),
        std::span<const Known>(kOrders)})
    for (const Known& row : table)
      for (const Promise promise : row.broken) {
        const History history = told::history(row.history);
        const auto verdict = check::check_promise(history, promise, Model::kv);
        std::vector<bool> kept(history.operations().size());
        for (const std::size_t i : verdict.relevant) kept[i] = true;
        const check::Subhistory part = check::make_subhistory(history, Model::kv, kept);
        ASSERT_EQ(part.operations, verdict.relevant) << row.name;
        EXPECT_TRUE(breaks(part.history, promise)) << row.name << " " << core::text(promise);
        for (std::size_t i = 0; i < part.operations.size(); ++i)
          EXPECT_FALSE(breaks(without(part, i), promise))
              << row.name << " " << core::text(promise) << " can spare "
              << check::format_operation(part.history.operations()[i]);
        EXPECT_NE(std::find(verdict.relevant.begin(), verdict.relevant.end(), verdict.operation),
                  verdict.relevant.end());
      }
}

TEST(Witness, IsExplainedSoThatAStudentUnderstandsIt) {
  const std::string noise = "5 w z 1; 6 w z 2; 7 r z 2; 5 w z 3; 7 r z 3; ";
  EXPECT_EQ(
      judged(noise + "3 w k1 a; 3 r k1 -", kRyw).reason,
      "process 3 wrote k1 = \"a\", then read k1 -> nothing: a process does not see its own write");
  EXPECT_EQ(judged(noise + "3 w k1 a; 4 r k1 a; 4 r k1 -", kMr).reason,
            "process 3 wrote k1 = \"a\"; process 4 read k1 -> \"a\", then read k1 -> nothing: a "
            "process's reads go back in time");
  EXPECT_EQ(judged(noise + "3 w k1 a @1.4; 3 w k1 b @1.3", kMw).reason,
            "process 3 wrote k1 = \"a\" (version 1.4), then wrote k1 = \"b\" (version 1.3): a "
            "process's writes take effect out "
            "of order");
  EXPECT_EQ(judged(noise + "1 w x 1; 1 w y 1; 2 r y 1; 2 r x -", kCausal).reason,
            "process 1 wrote x = \"1\", then wrote y = \"1\"; process 2 read y -> \"1\", then read "
            "x -> nothing: it read "
            "nothing, although a write causally precedes it");
  EXPECT_EQ(judged(noise + "1 w a 1; 2 w b 1; 1 r b -; 2 r a -", kSeq).reason,
            "process 1 wrote a = \"1\", then read b -> nothing; process 2 wrote b = \"1\", then "
            "read a -> nothing: no order of "
            "these operations explains all results and preserves each process's order");
}

TEST(Witness, ASubsetDependsOnNothingThatWasOmitted) {
  const History whole = told::history("1 w x a; 1 w x b; 2 r x a; 2 del x; 3 r x -; 3 cas x a c");
  const auto part = [&](std::vector<std::size_t> operations) {
    std::vector<bool> kept(6);
    for (const std::size_t i : operations) kept[i] = true;
    return check::make_subhistory(whole, Model::kv, kept).operations;
  };
  EXPECT_EQ(part({0, 2}), (std::vector<std::size_t>{0, 2}));
  EXPECT_EQ(part({1, 2}), (std::vector<std::size_t>{1})) << "who wrote what was read is gone";
  EXPECT_EQ(part({0, 4}), (std::vector<std::size_t>{0})) << "who deleted it is gone";
  EXPECT_EQ(part({2, 3}), (std::vector<std::size_t>{})) << "what there was to delete is gone";
  std::vector<bool> kept{false, true, false, false, false, true};
  const auto cas = check::make_subhistory(whole, Model::kv, kept);
  EXPECT_EQ(check::format_operation(cas.history.operations().at(1)), "put x \"c\" by process 3")
      << "with what it compared is gone: it only writes";
}

// --- Names

TEST(Promises, HaveTheirConventionalNames) {
  Promise promise{};
  for (const char* name :
       {"linearizable", "sequential", "causal", "causal-memory", "weak-causal", "read-your-writes",
        "monotonic-reads", "monotonic-writes", "writes-follow-reads", "convergent"}) {
    EXPECT_TRUE(core::parse(name, promise)) << name;
    EXPECT_EQ(core::text(promise), name);
    EXPECT_EQ(check::format_answer(promise, Answer::kept), name);
    EXPECT_EQ(check::format_answer(promise, Answer::broken), std::string("not ") + name);
  }
}

TEST(Counterexample, BlamesTheOffendingReadAndNotALaterOneThatNeverEnded) {
  History history;
  history.begin({1, 1, core::Function::put, "x", "a", ""});
  history.begin({2, 2, core::Function::put, "x", "b", ""});
  history.end({.id = 1, .outcome = core::Outcome::ok});
  history.end({.id = 2, .outcome = core::Outcome::ok});
  history.begin({3, 1, core::Function::get, "x", "", ""});
  history.end({.id = 3, .outcome = core::Outcome::ok, .value = "a", .siblings = {"b"}});
  history.begin({4, 2, core::Function::get, "x", "", ""});
  for (const Promise promise : {Promise::linearizable, Promise::sequential})
    for (const bool smallest : {false, true})
      EXPECT_EQ(check::check_promise(history, promise, Model::kv, {.smallest = smallest}).operation,
                2u);
}

}  // namespace
