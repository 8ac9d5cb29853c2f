// Mailboxes, supervision and migration.
#include "tests/labs/scenarios/scenario.h"

namespace {

std::string actor_counts(const Scenario& system, const std::string& host) {
  const core::Picture shown = system.picture(host);
  std::string all;
  for (const core::KeyState& actor : shown.keys->newest)
    all += (all.empty() ? "" : " ") + actor.key + "=" + actor.values[0].text;
  return all;
}

TEST(Actors, RunInParallelButEachTakesOneLetterAtATimeFromABoundedMailbox) {
  Scenario system({"hosts actor-host 1 actors=2 rate=0 threads=8 mailbox=2"});
  system.run("send H1 send a1; send H1 send a1; send H1 send a1; send H1 send a2; wait 15ms");
  EXPECT_EQ(actor_counts(system, "H1"), "a1=1 a2=1");
  EXPECT_TRUE(system.shows("gained(actor_dead_letters_total) == 1"));
  EXPECT_EQ(actor_counts(system.run("wait 1s"), "H1"), "a1=2 a2=1");
}

TEST(Actors, ARestartKeepsTheMailboxAndResetsThoseThatTheStrategyNames) {
  for (const auto& [setting, counts] :
       {std::pair{"supervisor.strategy=one-for-one", "a1=1 a2=1 a3=1"},
        {"supervisor.strategy=rest-for-one", "a1=1 a2=1 a3=0"},
        {"supervisor.strategy=one-for-all", "a1=0 a2=1 a3=0"},
        {"persistent=on", "a1=1 a2=2 a3=1"}}) {
    Scenario system({std::string("hosts actor-host 1 actors=3 rate=0 ") + setting});
    system.run(
        "send H1 send a1; send H1 send a2; send H1 send a3; wait 1s; send H1 poison a2; send H1 "
        "send a2; wait 1s");
    EXPECT_EQ(actor_counts(system, "H1"), counts) << setting;
  }
}

TEST(Actors, ASupervisorGivesUpOnlyWhenCrashesComeTooFast) {
  Scenario system({"hosts actor-host 1 rate=0 supervisor.max_restarts=1"});
  EXPECT_TRUE(
      system.run("send H1 poison a1; wait 2s; send H1 poison a1; wait 100ms").shows("H1 is host"));
  EXPECT_TRUE(system.run("send H1 poison a1; wait 100ms; send H1 send a2; wait 1s")
                  .shows("H1 is stopped; gained(actor_dead_letters_total) == 1"));
  EXPECT_TRUE(system.run("send H1 revive; send H1 send a2; wait 1s")
                  .shows("gained(actor_processed_total) == 1"));
}

TEST(Actors, AMoveSurvivesACrashWithStateMailboxAndLettersSentMeanwhile) {
  Scenario system({"hosts actor-host 3 actors=1 rate=0 persistent=on"});
  system.run(
      "send H1 send a1; send H1 send a1; wait 15ms; isolate H2; send H1 move a1 H2; wait 50ms; "
      "crash H1; restart H1");
  system.run("send H3 send a1; wait 50ms; heal; wait 1s; crash all; restart all; wait 1s");
  EXPECT_EQ(actor_counts(system, "H1"), "");
  EXPECT_EQ(actor_counts(system, "H2"), "a1=3");
}

TEST(Actors, AnswerCallersThroughAnyHostAlsoAfterAMove) {
  Scenario s({"hosts actor-host 3 rate=0 actors=1", "clients users 1 >hosts active=off"});
  LastCompletion last;
  s.world.add_listener(&last);
  const auto count = [&] {
    s.run("send C1 call ask k; wait 100ms");
    return last.result.value;
  };
  EXPECT_EQ(count(), "1");
  s.run("send H1 move a1 H2; wait 100ms");
  for (const char* expected : {"2", "3", "4"}) EXPECT_EQ(count(), expected);
}

}  // namespace
