// What the attacker gets from links and disks, and what its invariants say.
#include "tests/labs/systems/system_run.h"

namespace systems::attacker_tests {
namespace {

std::string shop(const std::string& users = "secret_values = true") {
  return group("users", "users", 1,
               "to = [\"web\"]\nsettings = { rate = 50, mix.reads = 0.5, " + users + " }") +
         group("web", "service", 1, R"(to = ["db"])") + group("db", "raft", 3);
}

std::string verdict(const std::string& system, const std::string& command) {
  SystemRun run(system);
  run.run_for(1500ms);
  run.apply(command);
  run.run_for(1500ms);
  EXPECT_GT(run.stats.counter_total("attacker_captures_total"), 0) << command;
  return run.stats.violation().substr(0, run.stats.violation().find(':'));
}

TEST_IN_BOTH_WORLDS(Attacker, FindsASecretWhereverItWasCopied) {
  for (const char* command :
       {"attack users listen", "attack db <-> db listen", "steal follower disk"}) {
    EXPECT_EQ(verdict(shop(), command), "No secret leaks") << command;
    EXPECT_EQ(verdict(shop("secret_values = false"), command), "") << command;
  }
}

TEST_IN_BOTH_WORLDS(Attacker, IsServedOnlyWithoutTls) {
  for (const char* command :
       {"attack users -> web replay", "attack users -> web alter", "attack web -> db alter"}) {
    EXPECT_EQ(verdict(shop("secret_values = false"), command), "No forged request is served")
        << command;
    EXPECT_EQ(verdict(shop() + group("authority", "ca", 1), command), "") << command;
  }
}

TEST(Attacker, ReadsWhatTlsDoesNotCover) {
  const std::string edge_only = shop() + group("authority", "ca", 1, R"(to = ["users", "web"])");
  EXPECT_EQ(verdict(edge_only, "attack users listen"), "");
  EXPECT_EQ(verdict(edge_only, "attack web <-> db listen"), "No secret leaks");
  EXPECT_EQ(verdict(shop() + group("authority", "ca", 1), "steal D1 disk"), "No secret leaks");
}

TEST(Attacker, ChangesNothingByListening) {
  SystemRun watched(shop()), alone(shop());
  watched.apply("attack all listen");
  watched.run_for(2s);
  alone.run_for(2s);
  EXPECT_EQ(watched.stats.all_delivered, alone.stats.all_delivered);
}

TEST(Attacker, HasCommandsThatSurviveTheirText) {
  for (const char* line : {"attack U1 -> W1 replay", "attack all off", "steal D1 D2 disk"})
    EXPECT_EQ(world::command_text(world::parse_command(line)), line);
  for (const char* line : {"attack U1 W1", "steal disk", "steal"})
    EXPECT_THROW(world::parse_command(line), world::BadCommand) << line;
}

}  // namespace
}  // namespace systems::attacker_tests
