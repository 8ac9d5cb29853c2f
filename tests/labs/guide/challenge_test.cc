// Challenges: how they are parsed, what their rules reject, and when an attempt is won or lost.
#include "labs/guide/challenge.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/challenge_attempt.h"
#include "tests/labs/guide/told.h"

namespace {

using told::Told;
using namespace std::chrono_literals;
using TryState = guide::AttemptStatus::State;

const std::string kPlainLab =
    "# Title\n\n```system\n[[group]]\nname = \"servers\"\nkind = \"raft\"\ncount = 3\n```\n\n## "
    "Step\n\nWait.\n\n"
    "```until\ncount(leader) == 1\n```\n\n";

guide::Lab read_challenge(const std::string& challenge) {
  return guide::read_lab("test", kPlainLab + challenge, catalog::kind_resolver());
}

std::string challenge_refusal(const std::string& challenge) {
  try {
    read_challenge(challenge);
  } catch (const guide::BadLab& bad) {
    return bad.what();
  }
  return "it was read";
}

const std::string kDown =
    "## Challenge: Two down\n\nWithout a leader.\n\n"
    "```challenge\ntime = \"10s\"\ncommands = 2\nforbidden = [\"set\"]\nscore = \"shortest "
    "time\"\n```\n\n"
    "```until\ncount(down) == 2 for 1s\n```\n\n```never\ncount(down) == 3\n```\n\n"
    "```do\nwait 1s\ncrash S1\ncrash S2\n```\n\n```hint\nTwo of three.\n```\n";

guide::AttemptResult play_it(const guide::Challenge& challenge, const guide::Lab& lab,
                             const std::string& script, std::uint64_t seed = 1) {
  world::System system = lab.system;
  guide::apply_settings(system, guide::settings_of(challenge, seed));
  world::SimulatedWorld world(system, seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  guide::RunOptions options;
  if (script == "nothing") options.do_commands = false;
  else if (!script.empty()) options.script = world::parse_script(script);
  return guide::run_challenge(challenge, seed, world, facts, options);
}

TEST(Challenge, IsReadWithItsRules) {
  const guide::Lab lab = read_challenge(kDown);
  ASSERT_EQ(lab.steps.size(), 1u);
  ASSERT_EQ(lab.challenges.size(), 1u);
  const guide::Challenge& challenge = lab.challenges[0];
  EXPECT_EQ(challenge.title, "Two down");
  EXPECT_EQ(challenge.prose, "Without a leader.");
  EXPECT_EQ(challenge.time, 10s);
  EXPECT_EQ(challenge.commands, 2u);
  EXPECT_EQ(challenge.score.text, "shortest time");
  EXPECT_EQ(challenge.until.size(), 1u);
  EXPECT_EQ(challenge.never.size(), 1u);
  EXPECT_EQ(challenge.solution.size(), 2u);
  EXPECT_EQ(challenge.hint, "Two of three.\n");
}

TEST(Challenge, ABadOneIsRefusedWithItsLine) {
  const auto says = [](const std::string& challenge, const std::string& words) {
    const std::string why = challenge_refusal(challenge);
    EXPECT_TRUE(why.starts_with("line ")) << why;
    EXPECT_NE(why.find(words), std::string::npos) << why;
  };
  const std::string head = "## Challenge: A\n\n", until = "```until\ncount(leader) == 0\n```\n",
                    act = "```do\ncrash S1\n```\n";
  says(head + until, "needs a do block");
  says(head + act, "needs either an until or a bugs block");
  says(head + until + act + "```ask\nWhat?\n```\n", "has no `ask` block");
  says(head + until + act + "```challenge\ntimes = \"3s\"\n```\n", "did you mean `time`?");
  says(head + until + act + "```challenge\nallowed = [\"crahs\"]\n```\n", "did you mean `crash`?");
  says(head + until + act + "```challenge\nscore = \"luck\"\n```\n", "fewest commands");
  says(head + until + act + "```challenge\nsettings = [\"raft.nothing=1\"]\n```\n",
       "in the challenge `A`");
  says(head + until + "```do\ncrash S1\ncrash S2\n```\n```challenge\ncommands = 1\n```\n",
       "more commands than it allows");
  says(head + until + act + "## Step\n", "steps must come before challenges");
  says(head + until + act + head + until + act, "needs a title");
  says(head + act + "```bugs\nWhich?\n[raft.flaw.forget_vote=on] One\n    Why.\n```\n",
       "at least two bugs");
}

TEST(Challenge, ItsSolutionWinsAndDoingNothingDoesNot) {
  const guide::Lab lab = read_challenge(kDown);
  const auto solved = play_it(lab.challenges[0], lab, "");
  EXPECT_TRUE(solved.won()) << solved.status.why;
  EXPECT_EQ(solved.status.commands, 2u);
  ASSERT_TRUE(solved.status.score.has_value());
  EXPECT_NEAR(*solved.status.score, 2.0, 0.05) << "it held for a second from 1 s on";
  const auto idle = play_it(lab.challenges[0], lab, "nothing");
  EXPECT_EQ(idle.status.state, TryState::lost);
  EXPECT_EQ(idle.status.ended.time_since_epoch(), 10s);
}

TEST(Challenge, AForbiddenConditionEndsTheAttempt) {
  const guide::Lab lab = read_challenge(kDown);
  const auto result = play_it(lab.challenges[0], lab, "crash S1\ncrash all\nwait 1s\nrestart all");
  EXPECT_EQ(result.status.state, TryState::lost);
  EXPECT_EQ(result.status.why, "Failure condition met: count(down) == 3");
  EXPECT_LT(result.status.ended.time_since_epoch(), 1s);
}

TEST(Challenge, ACompositeCannotBypassTheRules) {
  guide::Lab lab = read_challenge(kDown);
  lab.challenges[0].forbidden = {"partition"};
  const auto result =
      play_it(lab.challenges[0], lab, "flap 1 | 2 3 every 500ms for 5s\nbridge\nswizzle-clog");
  EXPECT_EQ(result.refused.size(), 2u);
  EXPECT_EQ(result.status.commands, 1u);
}

TEST(Challenge, ItsRulesRejectForbiddenAndExcessCommands) {
  const guide::Lab lab = read_challenge(kDown);
  const auto result =
      play_it(lab.challenges[0], lab, "set raft.pre_vote=off\ncrash S1\nrestart S1\ncrash S2");
  ASSERT_EQ(result.refused.size(), 2u);
  EXPECT_NE(result.refused[0].find("does not allow `set raft.pre_vote=off`"), std::string::npos)
      << result.refused[0];
  EXPECT_NE(result.refused[1].find("allows 2 commands"), std::string::npos) << result.refused[1];
  EXPECT_EQ(result.status.commands, 2u) << "what was refused does not count";
}

const std::string kHunt =
    "## Challenge: Which\n\n```challenge\ntime = \"5s\"\n```\n\n```bugs\nWhich bug is it?\n"
    "[raft.flaw.forget_log=on] It forgets its log\n    see max(consensus_log_entries) == 0\n    It "
    "is empty.\n"
    "[raft.flaw.forget_vote=on] It forgets its vote\n    It votes twice.\n```\n\n"
    "```do\nwait 2s\ncrash all\nrestart all\n```\n";

TEST(Challenge, TheSeedPicksAHiddenBugAndEveryBugOccurs) {
  const guide::Lab lab = read_challenge(kHunt);
  const guide::Challenge& hunt = lab.challenges[0];
  EXPECT_NE(guide::bug_for_seed(hunt, 2), guide::bug_for_seed(hunt, 3))
      << "two tries of one round have different bugs";
  for (std::uint64_t seed = 2; seed <= 3; ++seed) {
    const std::size_t bug = guide::bug_for_seed(hunt, seed);
    EXPECT_EQ(guide::settings_of(hunt, seed), std::vector<std::string>{hunt.bugs[bug].setting});
    const auto result = play_it(hunt, lab, "", seed);
    EXPECT_TRUE(result.won()) << result.status.why;
    EXPECT_EQ(result.status.answer, bug);
  }
}

TEST(Challenge, ABugIsNamedOnceAndCannotBeSwitchedOff) {
  const guide::Lab lab = read_challenge(kHunt);
  const guide::Challenge& hunt = lab.challenges[0];
  Told told;
  guide::ChallengeAttempt attempt(hunt, 2, told.facts);
  const world::SimulatedWorld world(lab.system, 2);
  const std::size_t right = guide::bug_for_seed(hunt, 2);
  EXPECT_NE(attempt.why_forbidden(world::parse_command("set raft.flaw.forget_log=off"), world, 0),
            "");
  EXPECT_EQ(attempt.why_forbidden(world::parse_command("crash S1"), world, 0), "");
  attempt.guess_bug(1 - right, told.facts);
  EXPECT_EQ(attempt.status().state, TryState::lost);
  attempt.guess_bug(right, told.facts);
  EXPECT_EQ(attempt.status().state, TryState::lost) << "the first answer counts";
}

TEST(Challenge, AScoreMayBeAMeasuredValue) {
  std::string text = kDown;
  text.replace(text.find("shortest time"), 13, "most epoch of leader");
  const guide::Lab lab = read_challenge(text);
  EXPECT_TRUE(lab.challenges[0].score.beats(3, 2));
  const auto result = play_it(lab.challenges[0], lab, "wait 2s\ncrash S1\nwait 3s\ncrash S2");
  EXPECT_NE(result.status.state, TryState::open);
  EXPECT_EQ(guide::score_text(lab.challenges[0].score, 2), "2");
}

}  // namespace
