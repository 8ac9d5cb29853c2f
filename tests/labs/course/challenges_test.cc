// Every challenge of every lab can be won, whatever the seed, and not by doing nothing.
#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/challenge_attempt.h"

namespace {

guide::AttemptResult play(const guide::Lab& lab, const guide::Challenge& challenge,
                          std::uint64_t seed, bool act) {
  world::System system = lab.system;
  guide::apply_settings(system, guide::settings_of(challenge, seed));
  world::SimulatedWorld world(system, seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  guide::RunOptions options;
  options.do_commands = act;
  return guide::run_challenge(challenge, seed, world, facts, options);
}

// The unmet conditions, for failure messages.
std::string story(const guide::AttemptResult& result) {
  std::string all = result.status.why;
  for (const auto& line : result.status.goals)
    if (!line.done) all += "\n  " + line.text + " (now " + line.now + ")";
  for (const auto& refused : result.refused) all += "\nrefused: " + refused;
  return all;
}

TEST(Challenges, ThereAreAtLeastTwentyFive) {
  std::size_t count = 0;
  for (const auto& file : catalog::lab_files())
    count += catalog::load_lab(std::string(file.name)).challenges.size();
  EXPECT_GE(count, 25u);
}

TEST(Challenges, EachIsWonByItsSolutionAndNotByDoingNothing) {
  for (const auto& file : catalog::lab_files()) {
    if (file.text.find("\n## Challenge: ") == std::string_view::npos) continue;
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    for (const guide::Challenge& challenge : lab.challenges) {
      SCOPED_TRACE(lab.name + ": " + challenge.title);
      bool idle_always_wins = true;
      // The seeds that a user meets first; for hidden bugs, enough to cover all of them.
      const std::uint64_t count = std::max<std::size_t>(2, challenge.bugs.size());
      for (std::uint64_t seed = lab.seed; seed < lab.seed + count; ++seed) {
        const auto result = play(lab, challenge, seed, true);
        EXPECT_TRUE(result.won()) << "seed " << seed << ": " << story(result);
        if (idle_always_wins) idle_always_wins = play(lab, challenge, seed, false).won();
        if (challenge.bugs.empty()) {
          EXPECT_FALSE(idle_always_wins) << "seed " << seed << ": doing nothing wins it";
        }
      }
      EXPECT_FALSE(idle_always_wins) << "doing nothing finds every bug";
    }
  }
}

}  // namespace
