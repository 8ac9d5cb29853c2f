// The client library of a leaderless cluster: the context it sends back, how it merges, and how it
// reports unanswered operations.
#include "mechanisms/replication/leaderless/library.h"

#include "tests/mechanisms/traffic/library_desk.h"

namespace leaderless {
namespace {

using namespace std::chrono_literals;
using interfaces::CallStatus;

struct Desk : clients::LibraryDesk<Library, Request> {
  explicit Desk(SiblingMerge merge = SiblingMerge::all, bool read_first = false)
      : LibraryDesk({.library = {}, .merge = merge, .read_first = read_first}) {}
  void answer(const Versions& versions, Status status = Status::ok) {
    receive(target, Reply{request.id, status, "", versions});
  }
};

Versions siblings() {
  Versions versions;
  versions.write(1, {}, {"milk bread", false, core::Time(1s), {}});
  versions.write(2, {}, {"milk eggs", false, core::Time(2s), {}});
  return versions;
}

TEST(LeaderlessLibrary, AWriteFirstReadsItsKeyAndGoesToTheNodeThatAnswered) {
  Desk d(SiblingMerge::all, true);
  d.call("put cart x");
  EXPECT_EQ(d.request.function, Function::get);
  const core::NodeId alive = d.target;
  d.answer(siblings());
  EXPECT_EQ(d.request.context, siblings().context());
  EXPECT_EQ(d.request.value, "x");
  EXPECT_EQ(d.target, alive);
}

TEST(LeaderlessLibrary, AvoidsACoordinatorThatHasFoundNoQuorum) {
  Desk d;
  d.call("get cart");
  const core::NodeId alone = d.target;
  d.answer({}, Status::unavailable);
  for (int i = 0; i < 20; ++i) {
    d.call("put cart x");
    EXPECT_NE(d.target, alone);
    d.answer({});
  }
}

TEST(LeaderlessLibrary, OrCarriesTheContextOfItsUsersLastReadOfThatKey) {
  Desk d;
  d.call("get cart");
  d.answer(siblings());
  d.call("put cart x");
  EXPECT_EQ(d.request.context, siblings().context());
  d.call("put other x");
  EXPECT_EQ(d.request.context, clocks::VectorClock{}) << "it has read nothing of this one";
  d.call("put cart x", 2);
  EXPECT_EQ(d.request.context, clocks::VectorClock{}) << "nor has another user";
}

TEST(LeaderlessLibrary, ReturnsSiblingsOrMergesThemAsSetsOrTakesTheNewest) {
  using Words = std::vector<std::string>;
  for (const auto& [merge, value, others] :
       {std::tuple{SiblingMerge::all, "milk eggs", Words{"milk bread"}},
        std::tuple{SiblingMerge::set, "bread eggs milk", Words{}},
        std::tuple{SiblingMerge::newest, "milk eggs", Words{}}}) {
    Desk d(merge);
    d.call("get cart");
    d.answer(siblings());
    EXPECT_EQ(d.result().value().value, value);
    EXPECT_EQ(d.result().value().siblings, others);
    EXPECT_EQ(d.counted(kSiblingReads), 1);
  }
}

TEST(LeaderlessLibrary, APutToASetAddsToWhatWasRead) {
  Desk d(SiblingMerge::set, true);
  d.call("put cart tea");
  d.answer(siblings());
  EXPECT_EQ(d.request.value, "bread eggs milk tea");
}

TEST(LeaderlessLibrary, ADeletedValueIsAbsent) {
  Desk d;
  d.call("get k");
  Versions versions;
  versions.write(1, {}, {"", true, {}, {}});
  d.answer(versions);
  EXPECT_EQ(d.result().value().status, CallStatus::absent);
}

TEST(LeaderlessLibrary, AReadIsRetriedElsewhereAndAWriteIsNot) {
  Desk d;
  d.call("get k");
  const core::NodeId first = d.target;
  d.time_out();
  EXPECT_NE(d.target, first);
  d.answer({});
  d.call("put k v");
  d.time_out();
  EXPECT_FALSE(d.has_asked());
}

TEST(LeaderlessLibrary, OnlyAWriteThatMayStillApplyIsUnknown) {
  for (const auto& [words, status, expected] :
       {std::tuple{"put k v", Status::unavailable, CallStatus::unknown},
        std::tuple{"put k v", Status::refused, CallStatus::unavailable},
        std::tuple{"delete k", Status::refused, CallStatus::unavailable},
        std::tuple{"get k", Status::unavailable, CallStatus::unavailable}}) {
    Desk d;
    d.call(words);
    d.answer({}, status);
    EXPECT_EQ(d.result().value().status, expected) << words;
  }
}

TEST(LeaderlessLibrary, CountsWhetherAUserSeesWhatItHasJustWritten) {
  for (const bool stale : {false, true}) {
    Desk d;
    d.call("put k v");
    d.answer(siblings());
    d.call("get k");
    d.answer(stale ? Versions{} : siblings());
    EXPECT_EQ(d.counted(kProbes), 1);
    EXPECT_EQ(d.counted(kStale), stale ? 1 : 0);
  }
}

}  // namespace
}  // namespace leaderless
