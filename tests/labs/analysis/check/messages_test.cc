// The promises to producers and consumers, each with one history that keeps it and one that breaks
// it.
#include "labs/analysis/check/messages/messages.h"

#include <gtest/gtest.h>

#include "labs/analysis/check/read_history.h"
#include "mechanisms/core/text.h"

namespace {

using Answer = check::Verdict::Answer;
using check::Promise;

// `1 send p a b @4`, `1 send! p a` (failed), `1 send? p a` (unknown), `2 poll p 4=a 5=b`,
// `2 poll/G p 4=a`, `quiet`. Operations are separated by `;`.
check::History history(const std::string& text) {
  check::History all;
  std::uint64_t id = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find(';', at), text.size());
    auto words = core::split_words(text.substr(at, end - at));
    at = end + 1;
    if (words.at(0) == "quiet") {
      all.mark_quiescent();
      continue;
    }
    core::Completion told{++id, core::Outcome::ok};
    if (words.back()[0] == '@') {
      told.version = words.back().substr(1);
      words.pop_back();
    }
    std::string rest;
    for (std::size_t i = 3; i < words.size(); ++i) rest += (i == 3 ? "" : " ") + words[i];
    const bool polls = words[1].starts_with("poll");
    if (words[1] == "send!") told.outcome = core::Outcome::failed;
    if (words[1] == "send?") told.outcome = core::Outcome::unknown;
    if (polls) told.value = rest;
    all.begin({id, std::stoull(words[0]), polls ? core::Function::poll : core::Function::send,
               words[2], polls ? words[1].substr(std::min<std::size_t>(5, words[1].size())) : rest,
               ""});
    all.end(told);
  }
  return all;
}
check::Verdict judged_as_messages(const std::string& text, Promise promise) {
  return check::check_promise(history(text), promise, check::Model::kv);
}
Answer answer(const std::string& text, Promise promise) {
  return judged_as_messages(text, promise).answer;
}

TEST(Messages, AreLostWhenAGroupSkipsThem) {
  const auto verdict =
      judged_as_messages("1 send p a b c @0; 2 poll p 0=a; 2 poll p 2=c", Promise::lossless);
  EXPECT_EQ(verdict.answer, Answer::broken);
  EXPECT_EQ(verdict.reason,
            "lost-write: process 1 sent \"b\" to p, acknowledged at offset 1; the consumers got "
            "the message at offset 2, but "
            "never this one");
  EXPECT_EQ(verdict.relevant, (std::vector<std::size_t>{0, 2}));
  EXPECT_EQ(answer("1 send p a b c @0; 2 poll p 0=a 1=b", Promise::lossless), Answer::kept)
      << "c may still come";
  EXPECT_EQ(answer("1 send p a b @0; 2 poll p 1=b", Promise::lossless), Answer::kept)
      << "it began there";
  EXPECT_EQ(
      answer("1 send p a @0; 1 send? p b; 1 send p c @1; 2 poll p 0=a 1=c", Promise::lossless),
      Answer::kept)
      << "nobody was promised b";
  EXPECT_EQ(
      answer("1 send p a @0; 1 send p b @1; 2 poll/x p 0=a 1=b; 3 poll/y p 0=a; 3 poll/y p 2=c",
             Promise::lossless),
      Answer::broken)
      << "one group's polls do not help another";
  EXPECT_EQ(answer("1 send p a @0; 1 send p b @1", Promise::lossless), Answer::unknown)
      << "nobody polls";
}

TEST(Messages, WithoutAcknowledgementsAreLostWhenALaterOneFromTheirProducerArrived) {
  EXPECT_EQ(answer("1 send p a; 1 send p b; 1 send p c; 2 poll p 0=a 1=c", Promise::lossless),
            Answer::broken);
  EXPECT_EQ(answer("1 send p a; 3 send p b; 1 send p c; 2 poll p 0=a 1=c", Promise::lossless),
            Answer::kept)
      << "b may be late";
}

TEST(Messages, AreDuplicatedInTheLogOrByTheGroup) {
  EXPECT_NE(judged_as_messages("1 send p a @0; 2 poll p 0=a; 3 poll p 0=a", Promise::duplicate_free)
                .reason.find("both times from offset 0"),
            std::string::npos);
  EXPECT_NE(judged_as_messages("1 send p a @1; 2 poll p 0=a 1=a", Promise::duplicate_free)
                .reason.find("from offsets 0 and 1"),
            std::string::npos);
  EXPECT_EQ(answer("1 send p a @0; 2 poll/x p 0=a; 3 poll/y p 0=a", Promise::duplicate_free),
            Answer::kept)
      << "every group gets every message";
}

TEST(Messages, AreReorderedWhenOffsetsGoBackOrChange) {
  const auto reason = [](const std::string& text) {
    const std::string all = judged_as_messages(text, Promise::ordered).reason;
    return all.substr(0, all.find(':'));
  };
  EXPECT_EQ(reason("1 send p a @0; 2 send p b @0; 3 poll p 0=a"), "inconsistent-offsets");
  EXPECT_EQ(reason("1 send p a @0; 3 poll p 0=b"), "inconsistent-offsets");
  EXPECT_EQ(reason("3 poll p 1=b; 3 poll p 0=a"), "nonmonotonic-poll");
  EXPECT_EQ(reason("1 send p a @5; 1 send p b @4; 3 poll p 4=b"), "nonmonotonic-send");
  EXPECT_EQ(reason("1 send p a @0; 2 send p b @1; 3 poll p 0=a 1=b; 4 poll p 0=a; 3 poll q 0=c"),
            "");
}

TEST(Messages, ArePhantomsWhenNeverSent) {
  EXPECT_EQ(answer("1 send p a @0; 2 poll p 0=a 1=x", Promise::phantom_free), Answer::broken);
  EXPECT_EQ(answer("1 send! p a; 2 poll p 0=a", Promise::phantom_free), Answer::broken);
  EXPECT_EQ(answer("1 send? p a; 2 poll p 0=a", Promise::phantom_free), Answer::kept);
  EXPECT_EQ(answer("1 send! p a; 1 send p a @0; 2 poll p 0=a", Promise::phantom_free),
            Answer::kept);
}

TEST(Messages, AreStaleWhenStillMissingAfterQuiet) {
  EXPECT_EQ(answer("1 send p a b @0; 2 poll p 0=a", Promise::caught_up), Answer::unknown);
  EXPECT_EQ(answer("1 send p a b @0; 2 poll p 0=a; quiet", Promise::caught_up), Answer::broken);
  EXPECT_EQ(answer("1 send p a b @0; 2 poll p 0=a; quiet; 2 poll p 1=b; 1 send p c @2",
                   Promise::caught_up),
            Answer::kept);
}

TEST(Messages, HaveDifferentPromisesFromReadsAndWrites) {
  EXPECT_EQ(answer("1 send p a @0; 2 poll p 0=a", Promise::linearizable), Answer::unknown);
  EXPECT_EQ(check::applicable_promises(history("1 send p a @0")),
            check::promises_kept_by("messages"));
  EXPECT_EQ(check::promises_kept_by("all").size(), 10u);
}

TEST(Messages, FromJepsensKafkaWorkloadAreParsed) {
  const std::string sent =
      "{:process 0, :type :invoke, :f :send, :value [[:send 1 10] [:send 2 20]]}\n"
      "{:process 0, :type :ok, :f :send, :value [[:send 1 [5 10]] [:send 2 [nil 20]]]}\n"
      "{:process 3, :type :invoke, :f :send, :value [[:send 1 11]]}\n"  // Never ends.
      "{:process 1, :type :invoke, :f :subscribe, :value [1 2]}\n"
      "{:process 1, :type :ok, :f :subscribe, :value [1 2]}\n"
      "{:process 1, :type :invoke, :f :txn, :value [[:poll]]}\n";
  const auto answer_to = [&](const std::string& polled, Promise promise) {
    return check::check_promise(
               check::read_history(sent + "{:process 1, :type :ok, :f :txn, :value [[:poll {1 [" +
                                   polled + "]}]]}"),
               promise, check::Model::kv)
        .answer;
  };
  EXPECT_EQ(answer_to("[5 10] [6 11]", Promise::phantom_free), Answer::kept);
  EXPECT_EQ(answer_to("[5 10] [6 12]", Promise::phantom_free), Answer::broken);
  EXPECT_EQ(answer_to("[4 11] [6 12]", Promise::lossless), Answer::broken);
  for (const char* bad : {"5", "[5]", "[5 \"a b\"]", "[5 [1]]", "[x 1]"})
    EXPECT_THROW(answer_to(bad, Promise::lossless), check::BadHistory) << bad;
}

TEST(Messages, AGroupMustCatchUpOnlyWithTheTopicsThatItReads) {
  const std::string both = "1 send p a @0; 2 poll/G p 0=a; 3 send out/p b @0; 4 poll/H out/p 0=b; ";
  EXPECT_EQ(answer(both + "quiet", Promise::caught_up), Answer::kept);
  EXPECT_EQ(answer(both + "3 send out/q c @0; quiet", Promise::caught_up), Answer::broken);
}

TEST(Messages, ATransactionMayReadAnOffsetAgainAndAQueueMaySkipOne) {
  const auto polled = [](const std::string& records, const std::string& mode, Promise promise) {
    const std::string text =
        "{:process 0, :type :invoke, :f :send, :value [[:send 1 11]]}\n"
        "{:process 0, :type :ok, :f :send, :value [[:send 1 [6 11]]]}\n"
        "{:process 1, :type :invoke, :f :poll, :value [[:poll]]}\n"
        "{:process 1, :type :ok, :f :poll, :value [[:poll {1 [" +
        records + "]}]], :mode \"" + mode + "\"}";
    return check::check_promise(check::read_history(text), promise, check::Model::kv).answer;
  };
  EXPECT_EQ(polled("[6 11] [6 11]", "", Promise::duplicate_free), Answer::broken);
  EXPECT_EQ(polled("[6 11] [6 11]", "transactional", Promise::duplicate_free), Answer::kept);
  EXPECT_EQ(polled("[6 11] [7 11]", "transactional", Promise::duplicate_free), Answer::broken);
  EXPECT_EQ(polled("[5 10] [7 12]", "", Promise::lossless), Answer::broken);
  EXPECT_EQ(polled("[5 10] [7 12]", "unordered", Promise::lossless), Answer::unknown);
}

}  // namespace
