// A fork has the same past as its parent, event by event, and its own future.
#include <gtest/gtest.h>

#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "tests/labs/engine/session/sessions.h"
#include "tests/support/sanitized.h"
#include "tests/support/wait.h"

namespace session {
namespace {

// The first row up to this moment in which two recordings differ, if any.
std::string first_difference(const record::Recording& a, const record::Recording& b,
                             core::Time until) {
  const std::size_t rows = a.first_at_or_after(until + 1ns);
  if (b.first_at_or_after(until + 1ns) != rows)
    return "not as many events: " + std::to_string(rows);
  for (std::size_t row = 0; row < rows; ++row) {
    const record::Row x = a.at(row), y = b.at(row);
    const bool same = x.event == y.event && a.name(x.event.type) == b.name(y.event.type) &&
                      std::equal(x.body.begin(), x.body.end(), y.body.begin(), y.body.end());
    if (!same) return format_event_line(a, x.event) + " | " + format_event_line(b, y.event);
  }
  return "";
}

struct Fork : testing::Test {
  // A run with a few commands, at 10 seconds.
  std::unique_ptr<Session> parent = std::make_unique<Session>(origin());
  Fork() {
    give(2s, "crash leader");
    give(4s, "restart all");
    give(5s, "flap 1 2 | 3 4 5 every 300ms for 2s");
    give(8s, "skew 2 +180ms");
    to(*parent, 10s);
  }
  void to(Session& session, core::Duration moment) {
    session.run_until(at(moment));
    EXPECT_EQ(settled(session).now, at(moment));
  }
  void give(core::Duration moment, const char* line) {
    to(*parent, moment);
    parent->submit(world::parse_command(line));
    EXPECT_TRUE(settled(*parent).refused.empty());
  }
};

TEST_F(Fork, HasTheSamePastAndIsPausedAtItsMoment) {
  for (const auto moment : {0ms, 1ms, 1999ms, 2000ms, 5750ms, 9000ms, 10000ms}) {
    const auto fork = parent->fork(at(moment));
    const Status status = settled(*fork);
    EXPECT_EQ(status.now, at(moment));
    EXPECT_EQ(status.trouble, "");
    EXPECT_EQ(status.rebuilding, 1);
    EXPECT_EQ(fork->forked_at(), at(moment));
    EXPECT_EQ(status.own_commands, commands_of(parent->recording(), at(moment)).size());
    EXPECT_EQ(first_difference(parent->recording(), fork->recording(), at(moment)), "");
  }
}

TEST_F(Fork, HasTheSameFutureWithoutOtherCommandsAndAnotherWithThem) {
  const auto same = parent->fork(at(6s)), other = parent->fork(at(6s));
  to(*same, 8s);
  same->submit(world::parse_command("skew 2 +180ms"));
  to(*same, 10s);
  EXPECT_EQ(same->recording().digest(), parent->recording().digest());
  settled(*other);
  other->submit(world::parse_command("crash 1"));
  to(*other, 10s);
  EXPECT_EQ(first_difference(parent->recording(), other->recording(), at(6s) - 1ns), "");
  EXPECT_NE(other->recording().digest(), parent->recording().digest());
  EXPECT_EQ(settled(*parent).now, at(10s)) << "the parent stays as it is";
}

TEST_F(Fork, WithOneCommandFewerUndoesTheLast) {
  const Status before = settled(*parent);
  ASSERT_EQ(before.own_commands, 4u);
  const auto fork = parent->fork(at(10s), {}, before.own_commands - 1);
  const Status status = settled(*fork);
  EXPECT_EQ(status.now, at(10s));
  EXPECT_EQ(status.own_commands, 3u);
  EXPECT_EQ(status.trouble, "");
  EXPECT_EQ(first_difference(parent->recording(), fork->recording(), at(8s) - 1ns), "");
  EXPECT_NE(fork->recording().digest(), parent->recording().digest());
  const auto given = commands_of(fork->recording());
  ASSERT_EQ(given.size(), 3u);
  EXPECT_EQ(world::command_text(given[2].command).rfind("flap", 0), 0u);
}

TEST_F(Fork, OfAForkWhoseParentIsGone) {
  auto fork = parent->fork(at(9s));
  settled(*fork);
  const auto past = parent->recording().digest();
  fork->submit(world::parse_command("crash 3"));
  settled(*fork);
  auto second = fork->fork(at(9s));
  fork.reset();
  auto third = parent->fork(at(10s));
  parent.reset();
  EXPECT_EQ(settled(*second).own_commands, 5u);
  EXPECT_EQ(settled(*third).trouble, "");
  EXPECT_EQ(third->recording().digest(), past);
}

TEST_F(Fork, CannotBeAheadOfItsParent) {
  const auto fork = parent->fork(core::Time::max());
  EXPECT_EQ(settled(*fork).now, at(10s));
  EXPECT_EQ(fork->forked_at(), at(10s));
}

TEST_F(Fork, RequestsWaitUntilItsPastIsRebuilt) {
  const auto fork = parent->fork(at(9s));
  fork->run_until(at(11s));
  fork->submit(world::MarkCommand{"here"});
  EXPECT_EQ(settled(*fork).now, at(11s));
  EXPECT_EQ(first_difference(parent->recording(), fork->recording(), at(9s) - 1ns), "");
  const auto given = commands_of(fork->recording());
  EXPECT_GE(given.back().at, at(9s));
}

TEST_F(Fork, IsRecordedToItsOwnFileAndALoadedRunIsForkedAsWell) {
  const record::Folder folder;
  {
    const auto fork = parent->fork(at(10s), folder / "fork.run");
    settled(*fork);
  }
  Session loaded(record::open_run(folder / "fork.run"));
  EXPECT_EQ(loaded.recording().digest(), parent->recording().digest());
  EXPECT_EQ(loaded.config().lab.name, "raft-elections");
  // Its thread counts the commands in one pass over the file.
  ASSERT_TRUE(eventually([&] { return loaded.status().own_commands > 0; }));
  const Status status = loaded.status();
  EXPECT_FALSE(status.live);
  EXPECT_FALSE(status.working);
  EXPECT_EQ(status.now, loaded.recording().end());
  EXPECT_EQ(status.own_commands, 4u);
  loaded.step(Session::StepUnit::event);
  loaded.run_until(at(30s));
  EXPECT_EQ(quiet(loaded).now, status.now) << "nothing happens in it any more";
  const auto fork = loaded.fork(at(9s));
  EXPECT_EQ(settled(*fork).trouble, "");
  EXPECT_EQ(first_difference(parent->recording(), fork->recording(), at(9s)), "");
}

TEST_F(Fork, ReportsARunThatCanNoLongerBeReproduced) {
  record::RunHeader header = parent->recording().header();
  header.seed += 1;
  auto altered = std::make_shared<record::Recording>(header);
  parent->recording().replay_to(*altered);
  Session loaded(altered);
  const auto fork = loaded.fork(at(9s));
  EXPECT_NE(settled(*fork).trouble.find("the replay diverged"), std::string::npos)
      << settled(*fork).trouble;
}

TEST_F(Fork, IsRejectedWithAReasonIfTheLabCannotBeRead) {
  record::RunHeader header = parent->recording().header();
  header.lab_text = "# Nothing\n";
  Session loaded(std::make_shared<record::Recording>(header));
  EXPECT_EQ(loaded.config().lab.text, "# Nothing\n");
  EXPECT_THROW(loaded.fork(at(0s)), world::BadCommand);
  header = parent->recording().header();
  header.settings = {"raft.nonsense=1"};
  EXPECT_THROW(Session(std::make_shared<record::Recording>(header)).fork(at(0s)),
               world::BadCommand);
  header.world = "loopback";
  EXPECT_THROW(Session(std::make_shared<record::Recording>(header)).fork(at(0s)),
               world::BadCommand);
}

TEST_F(Fork, EndsPromptlyInTheMiddleOfItsPast) {
  to(*parent, kSanitized ? 30s : 300s);
  const auto fork = parent->fork(at(300s));
  const Status status = fork->status();
  EXPECT_TRUE(status.working);
  EXPECT_LT(status.rebuilding, 1);
  EXPECT_THROW(fork->fork(at(1s)), world::BadCommand) << "it has no past yet";
  // This fork is destroyed at once, and only its recording remains.
  const auto abandoned = parent->fork(at(300s))->shared_recording();
  EXPECT_LT(abandoned->size(), parent->recording().size());
}

}  // namespace
}  // namespace session
