// The claims of the Fugue paper, and real editing sessions.
#include <gtest/gtest.h>

#include "mechanisms/core/codec.h"
#include "tests/mechanisms/editing/traces.h"

namespace editing {
namespace {

struct Typist {
  core::NodeId id;
  bool rga = false;
  Fugue replica{};
  std::vector<Fugue::Operation> sent{};

  void type(std::size_t position, char letter) {
    const CharId next{id, static_cast<std::uint32_t>(sent.size())};
    sent.push_back(replica.prepare({position, 0, {next, {letter}}}));
    sent.back().newest_first = rga;
    replica.apply(sent.back());
  }
  std::string hear(const Typist& other) {
    for (const Fugue::Operation& operation : other.sent) replica.apply(operation);
    return replica.text().str();
  }
};

std::string merge_two_words(bool backwards, bool rga) {
  Typist first{1, rga}, second{2, rga};
  for (std::size_t i = 0; i < 3; ++i) {
    first.type(backwards ? 0 : i, "abc"[backwards ? 2 - i : i]);
    second.type(backwards ? 0 : i, "xyz"[backwards ? 2 - i : i]);
  }
  EXPECT_EQ(first.hear(second), second.hear(first));
  return first.replica.text().str();
}

TEST(FugueText, WordsTypedAtOnePlaceStayWhole) {
  EXPECT_EQ(merge_two_words(/*backwards=*/false, /*rga=*/false), "abcxyz");
  EXPECT_EQ(merge_two_words(/*backwards=*/true, /*rga=*/false), "abcxyz");
}

TEST(FugueText, RgaInterleavesWordsThatAreTypedBackwards) {
  EXPECT_EQ(merge_two_words(/*backwards=*/false, /*rga=*/true), "xyzabc");
  EXPECT_EQ(merge_two_words(/*backwards=*/true, /*rga=*/true), "xaybzc");
}

// Yjs gives `axb`.
TEST(FugueText, AWordThatTwoPeopleTypeBackwardsStaysWhole) {
  Typist first{1}, second{2}, third{3};
  third.type(0, 'b');
  first.hear(third);
  first.type(0, 'a');
  second.type(0, 'x');
  second.hear(third);
  EXPECT_EQ(first.hear(second), "xab");
  EXPECT_EQ(second.hear(first), "xab");
}

TEST(FugueText, CollectionLeavesOneTombstoneForEachGap) {
  Typist typist{1};
  for (const char letter : std::string("gfedcba")) typist.type(0, letter);
  const Fugue::Operation erase = typist.replica.prepare({.position = 1, .erased = 5});
  typist.replica.apply(erase);
  EXPECT_EQ(typist.replica.tombstones(), 5u);
  typist.replica.collect(erase.erased);
  EXPECT_EQ(typist.replica.tombstones(), 1u);
  EXPECT_EQ(typist.replica.text().str(), "ag");
}

TEST(FugueText, ATruncatedSavedFormIsRefused) {
  Typist typist{1};
  for (const char letter : std::string("cba")) typist.type(0, letter);
  const core::Bytes saved = typist.replica.save();
  for (std::size_t size = 0; size < saved.size(); ++size)
    EXPECT_THROW(Fugue::load(core::BytesView(saved).first(size)), core::Malformed);
}

TEST(FugueText, ReplaysRealEditingSessions) {
  for (const char* name : kTraceNames) {
    const std::optional<Trace> trace = read_trace(name);
    if (!trace) GTEST_SKIP() << "no " << trace_path(name);
    EXPECT_TRUE(Fugue::load(replay(*trace).save()).text().str() == trace->result) << name;
  }
}

}  // namespace
}  // namespace editing
