// The client library: which node it asks, the token it carries, and how it retries.
#include "mechanisms/replication/single_leader/library.h"

#include <set>

#include "tests/mechanisms/traffic/library_desk.h"

namespace single_leader {
namespace {

using namespace std::chrono_literals;

struct Desk : clients::LibraryDesk<Library, Request> {
  explicit Desk(ReadPreference from = ReadPreference::primary, SessionMode mode = SessionMode::none)
      : LibraryDesk({.library = {}, .read_from = from, .session = mode}) {}
  void answer(Status status, Position at, core::NodeId primary) {
    receive(target,
            Reply{request.command.session, request.command.serial, {status, {}}, at, primary});
  }
};

TEST(ReplicaLibrary, FindsThePrimaryAndStaysWithIt) {
  Desk d;
  d.call("put k a");
  const core::NodeId primary = d.target == 2 ? 3 : 2;
  d.answer(Status::not_primary, {}, primary);
  EXPECT_EQ(d.target, primary);
  d.answer(Status::ok, {3, 17}, primary);
  EXPECT_EQ(d.result().value().position, "3.17");
  d.call("put k b");
  EXPECT_EQ(d.target, primary);
}

TEST(ReplicaLibrary, TriesAgainWithTheSameNumberAtAnotherNodeAndThenDropsTheSession) {
  Desk d;
  d.call("put k a");
  const Command first = d.request.command;
  const core::NodeId asked = d.target;
  d.time_out();
  EXPECT_EQ(d.request.command, first);
  EXPECT_NE(d.target, asked);
  EXPECT_EQ(d.counted(clients::kRetries), 1);
  d.give_up();
  EXPECT_EQ(d.result().value().status, interfaces::CallStatus::unknown);
  d.call("put k b");
  EXPECT_NE(d.request.command.session, first.session);
  EXPECT_EQ(d.request.command.write, 1u);
}

TEST(ReplicaLibrary, ATokenIsTheHighestPositionThatItsUserHasSeen) {
  Desk d(ReadPreference::replicas, SessionMode::token);
  d.call("put k a");
  EXPECT_EQ(d.request.token, Position{}) << "writes need none";
  d.answer(Status::ok, {1, 5}, 1);
  d.call("get k");
  EXPECT_EQ(d.request.token, (Position{1, 5}));
  EXPECT_TRUE(d.request.anywhere);
  EXPECT_NE(d.target, 1u) << "reads go to replicas";
  d.answer(Status::behind, {1, 2}, 1);
  EXPECT_EQ(d.target, 1u) << "a replica that is behind redirects it";
  d.answer(Status::ok, {1, 9}, 1);
  d.call("get k");
  EXPECT_EQ(d.request.token, (Position{1, 9}));
  d.call("get k", 2);
  EXPECT_EQ(d.request.token, Position{}) << "another user has seen nothing";
}

TEST(ReplicaLibrary, CountsReadsThatMissTheirUsersWriteAndReadsThatGoBack) {
  Desk d(ReadPreference::replicas);
  d.call("put k a");
  d.answer(Status::ok, {1, 5}, 1);
  const auto read_at = [&](Index index) {
    d.call("get k");
    EXPECT_EQ(d.request.token, Position{}) << "it asks for nothing";
    d.answer(Status::ok, {1, index}, 1);
    return std::pair{d.counted(kOldReads), d.counted(kBackwards)};
  };
  EXPECT_EQ(read_at(4), std::pair(1.0, 0.0));
  EXPECT_EQ(read_at(9), std::pair(0.0, 0.0));
  EXPECT_EQ(read_at(8), std::pair(0.0, 1.0));
}

TEST(ReplicaLibrary, AStickyUserReadsAtOneReplicaUntilThatIsSilent) {
  Desk d(ReadPreference::any, SessionMode::sticky);
  std::set<core::NodeId> asked;
  for (int i = 0; i < 20; ++i) {
    d.call("get k");
    asked.insert(d.target);
    d.answer(Status::ok, {1, 1}, 1);
  }
  EXPECT_EQ(asked.size(), 1u);
  d.call("get k");
  d.time_out();
  EXPECT_NE(d.target, *asked.begin());
}

TEST(ReplicaLibrary, AStickyUserIsPinnedToThePrimaryForAWhileAfterAWrite) {
  Desk d(ReadPreference::replicas, SessionMode::sticky);
  d.call("put k a");
  d.answer(Status::ok, {1, 5}, 2);
  d.wait(900ms);
  d.call("get k");
  EXPECT_EQ(d.target, 2u);
  EXPECT_FALSE(d.request.anywhere);
  d.answer(Status::ok, {1, 5}, 2);
  d.wait(200ms);
  d.call("get k");
  EXPECT_NE(d.target, 2u);
}

}  // namespace
}  // namespace single_leader
