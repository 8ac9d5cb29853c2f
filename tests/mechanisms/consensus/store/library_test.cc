// The client library of a replicated store: Raft paper, section 8; thesis, sections 6.2 and 6.3.
#include "mechanisms/consensus/store/library.h"

#include <set>

#include "mechanisms/consensus/store/store.h"
#include "tests/mechanisms/traffic/library_desk.h"

namespace consensus {
namespace {

using interfaces::CallStatus;

struct Desk : clients::LibraryDesk<Library, ClientRequest> {
  using LibraryDesk::LibraryDesk;
  void reply(core::NodeId from, Command to, Status status, core::NodeId leader = core::kNobody,
             std::optional<std::string> value = {}) {
    receive(from, ClientReply{to.session, to.serial, {status, std::move(value)}, leader});
  }
  // Each server names the next one. Returns how many were asked.
  int redirect_in_circles() {
    int asked = 0;
    for (; has_asked() && asked < 100; ++asked)
      reply(target, request.command, Status::not_leader, target % 3 + 1);
    return asked;
  }
};

TEST(ConsensusLibrary, TriesAgainWithTheSameSerialAtAnotherServer) {
  Desk d;
  d.call("put k v");
  const Command first = d.request.command;
  EXPECT_EQ(first.serial, 1u);
  std::set<core::NodeId> targets{d.target};
  for (int i = 0; i < 2; ++i) {
    d.time_out();
    EXPECT_EQ(d.request.command, first);
    targets.insert(d.target);
  }
  EXPECT_EQ(targets, (std::set<core::NodeId>{1, 2, 3}));
}

TEST(ConsensusLibrary, AsksTheServerThatIsNamedAsLeaderOrElseTheNext) {
  Desk d;
  d.call("put k v");
  const Command first = d.request.command;
  const core::NodeId named = (d.target + 1) % 3 + 1;
  d.reply(d.target, first, Status::not_leader, named);
  EXPECT_EQ(d.target, named);
  d.reply(named, first, Status::not_leader);
  EXPECT_EQ(d.target, named % 3 + 1);
  EXPECT_EQ(d.request.command, first);
}

TEST(ConsensusLibrary, RemembersWhichServerAnswered) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Desk d({}, seed);
    d.call("put k v");
    d.reply(2, d.request.command, Status::ok);
    ASSERT_EQ(d.result().value().status, CallStatus::ok);
    d.call("put k w");
    EXPECT_EQ(d.target, 2u);
  }
}

TEST(ConsensusLibrary, EachOperationAndEachTimeoutGetsOnePassThroughAllServers) {
  Desk d;
  d.call("put k v");
  const Command first = d.request.command;
  EXPECT_EQ(d.redirect_in_circles(), 4);
  EXPECT_FALSE(d.result());
  d.time_out();
  EXPECT_EQ(d.redirect_in_circles(), 4);
  d.reply(1, first, Status::ok);
  d.call("put k w");
  ASSERT_EQ(d.request.command.session, first.session);
  EXPECT_EQ(d.redirect_in_circles(), 4);
}

TEST(ConsensusLibrary, ARedirectFromAServerThatItNoLongerAsksIsIgnored) {
  Desk d;
  d.call("put k v");
  const core::NodeId before = d.target;
  d.time_out();
  d.reply(before, d.request.command, Status::not_leader, before);
  EXPECT_FALSE(d.has_asked());
}

// That server may have accepted the write before it stepped down, and the write may still be
// committed.
TEST(ConsensusLibrary, NeverReportsAWriteAsFailedBecauseAServerDoesNotLead) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Desk d({}, seed);
    core::Rng rng(seed);
    d.call("put k v");
    const Command first = d.request.command;
    for (int i = 0; i < 50; ++i) {
      if (d.has_asked() && rng.chance(0.7))
        d.reply(d.target, first, Status::not_leader, static_cast<core::NodeId>(rng.below(4)));
      else d.time_out();
      ASSERT_FALSE(d.result());
      ASSERT_EQ(d.request.command, first);
    }
    d.give_up();
    EXPECT_EQ(d.result().value().status, CallStatus::unknown);
  }
}

TEST(ConsensusLibrary, AfterAnUnknownOutcomeItNeverUsesThatSessionAgain) {
  for (const bool expired : {false, true}) {
    Desk d;
    d.call("put k v");
    const Command first = d.request.command;
    expired ? d.reply(1, first, Status::expired) : d.give_up();
    EXPECT_EQ(d.result().value().status, CallStatus::unknown);
    d.call("put k w");
    EXPECT_NE(d.request.command.session, first.session);
    EXPECT_EQ(d.request.command.serial, 1u);
    d.reply(1, first, Status::ok);
    EXPECT_FALSE(d.result()) << "the late answer to what was given up ends nothing";
  }
}

TEST(ConsensusLibrary, PassesOnWhyTheStoreRejectedAnOperation) {
  for (const auto& [status, expected] : {std::pair{Status::mismatch, CallStatus::mismatch},
                                         std::pair{Status::absent, CallStatus::absent}}) {
    Desk d;
    d.call("cas k a b");
    EXPECT_EQ(d.request.command.expected, "a");
    d.reply(1, d.request.command, status);
    EXPECT_EQ(d.result().value().status, expected);
  }
}

TEST(ConsensusLibrary, NumbersTheOperationsOfASessionConsecutively) {
  Desk d;
  d.call("put k v");
  const Command first = d.request.command;
  d.reply(1, first, Status::ok);
  d.call("get k");
  const Command second = d.request.command;
  EXPECT_EQ(second.session, first.session);
  EXPECT_EQ(second.serial, 2u);
  d.reply(1, first, Status::ok, 1, "late");
  EXPECT_FALSE(d.result()) << "an answer to an earlier operation is none to this one";
  d.reply(1, second, Status::ok, 1, "v");
  EXPECT_EQ(d.result().value().value, "v");
}

TEST(ConsensusLibrary, ConcurrentCallsHaveTheirOwnSessions) {
  Desk d;
  std::set<std::uint64_t> sessions;
  for (int i = 0; i < 5; ++i) {
    d.call("put k v");
    EXPECT_TRUE(sessions.insert(d.request.command.session).second);
  }
}

TEST(ConsensusLibrary, AsksOneServerOnlyIfItIsToldTo) {
  Desk d({.library = {.only_server = 3}});
  d.call("put k v");
  EXPECT_EQ(d.target, 3u);
  d.reply(3, d.request.command, Status::not_leader, 1);
  EXPECT_FALSE(d.has_asked());
  d.time_out();
  EXPECT_TRUE(d.has_asked());
  EXPECT_EQ(d.target, 3u);
}

// Reads that bypass the log never reach the store, which must still recognize a session's first
// write.
TEST(ConsensusLibrary, ASessionThatHasOnlyReadSoFarCanStillWrite) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Desk d({}, seed);
    core::Rng rng(seed);
    Store store;
    d.call("get k");
    std::uint64_t writes = 0;
    for (int i = 0; i < 200; ++i) {
      const Command command = d.request.command;
      const bool get = command.function == Function::get;
      const Result result = get ? store.read(command.key) : store.apply(command, false);
      writes += get ? 0 : 1;
      ASSERT_EQ(result.status, Status::ok) << i;
      d.reply(1, command, result.status);
      d.call(rng.chance(0.5) ? "get k" : "put k v");
    }
    EXPECT_EQ(store.applied_count(), writes);
  }
}

}  // namespace
}  // namespace consensus
