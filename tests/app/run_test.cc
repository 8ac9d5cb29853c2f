// `faultline run`: its output, and when it exits with 0.
#include <gtest/gtest.h>
#include <signal.h>

#include <algorithm>
#include <filesystem>
#include <regex>

#include "tests/support/paths.h"
#include "tests/support/program.h"
#include "tests/support/real_time.h"

namespace {

using program::faultline;
using program::Folder;
using program::has;
using program::Ran;

const std::string kElections = "raft-elections";

// A small lab with one step.
std::string lab_text(const std::string& title, const std::string& until,
                     const std::string& commands = "") {
  return "# " + title +
         "\n\n```lab\nlimit = \"2s\"\n```\n\n```system\n[link]\ndelay = \"4ms\"\n\n[[group]]\nname "
         "= "
         "\"servers\"\n"
         "kind = \"raft\"\ncount = 3\n\n[[group]]\nname = \"clients\"\nkind = \"users\"\nto = "
         "[\"servers\"]\nsettings = { rate = 0, sessions = 1, keys.count = 10, mix.reads = 0.5, "
         "deadline = \"5s\" }\n```\n\n## " +
         title + "\n\n" + (commands.empty() ? "" : "```do\n" + commands + "```\n\n") +
         "```until\n" + until + "\n```\n";
}

TEST(Run, PassesWhenEveryConditionWasMet) {
  const Ran ran = faultline({"run", kElections, "--seed", "3"});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_EQ(ran.err, "");
  EXPECT_TRUE(std::regex_search(
      ran.out, std::regex("^faultline [0-9.]+ \\S+  lab raft-elections  simulated  seed 3\n")))
      << ran.out;
  EXPECT_TRUE(program::lines_of(ran.out).back().starts_with("passed the goals of ")) << ran.out;
  EXPECT_FALSE(has(ran.out, "not "));
}

TEST(Run, AlignsTheNumbersWithTheirHeadings) {
  const auto lines = program::lines_of(faultline({"run", kElections}).out);
  const auto heading = std::find_if(lines.begin(), lines.end(),
                                    [](const auto& line) { return has(line, "declined"); });
  ASSERT_NE(heading, lines.end());
  EXPECT_EQ(heading->find("p99") + 3, std::next(heading)->size());
}

TEST(Run, SaysWhichConditionFailedAndHowToReproduceIt) {
  const Ran ran = faultline({"run", kElections, "--set", "raft.voters=1", "--seed", "5"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.out, "not done   22")) << ran.out;
  EXPECT_TRUE(std::regex_search(ran.out, std::regex(R"(\[ \]  count\(leader\) == 1 +now 0)")))
      << ran.out;
  EXPECT_TRUE(has(ran.out, "not begun            Bring it back")) << ran.out;
  EXPECT_TRUE(has(ran.out, "not passed: `Crash the leader` is not done\n")) << ran.out;
  EXPECT_TRUE(has(ran.out, "\nagain: faultline run raft-elections --seed 5 --set raft.voters=1\n"))
      << ran.out;
}

TEST(Run, ItsLastLineIsTheCommandThatReproducesTheRun) {
  const Folder folder;
  const std::string script = folder.file("two words.txt", "wait 1s\ncrash 1 2 3\n");
  const Ran first = faultline({"run", kElections, "--set", "raft.voters=1", "--script", script,
                               "--for", "4s", "--watch-only"});
  ASSERT_EQ(first.code, 1) << first.out;
  const std::string command =
      program::lines_of(first.out).back().substr(std::string("again: faultline ").size());
  const Ran again = program::run({"sh", "-c", faultline_path() + " " + command});
  EXPECT_EQ(again.out, first.out);
  EXPECT_EQ(again.code, first.code);
}

TEST(Run, ABrokenInvariantIsReportedWithSeedLabAndVersion) {
  const Ran ran = faultline({"run", source_path("tests/app/broken-promise.md")});
  EXPECT_EQ(ran.code, 1) << ran.out;
  EXPECT_TRUE(std::regex_search(
      ran.out, std::regex("^faultline [0-9.]+ \\S+  lab broken-promise  simulated  seed [0-9]+\n")))
      << ran.out;
  EXPECT_TRUE(has(ran.out, "\nviolation: ")) << ran.out;
  EXPECT_TRUE(has(ran.out, "\nnot passed: an invariant was violated: ")) << ran.out;
  EXPECT_TRUE(has(ran.out, "broken-promise.md --seed ")) << ran.out;
}

TEST(Run, RaisesAnAlertIfASubscriberWasTooFarBehind) {
  const auto output_with = [](const std::string& limit) {
    const Folder folder;
    const std::string design = folder.file(
        "mail.md",
        "# Mail\n\n```requirements\nload = '20/s'\nrules = 'mail is at most " + limit + R"( behind'
```

```system
group = [
  { name = "users", kind = "users", to = ["jobs"], settings.rate = 20 },
  { name = "jobs", kind = "queue", to = ["mail"] },
  { name = "mail", kind = "service", count = 1, settings = { workers = 1, time = "100ms" } }]
```
)");
    return faultline({"run", design, "--for", "6s"}).out;
  };
  EXPECT_TRUE(has(output_with("1 s"), "alert: The rule \"mail is at most 1 s behind\" is broken."));
  EXPECT_FALSE(has(output_with("20 s"), "alert"));
}

TEST(Run, RunsUntilTheRequestedTime) {
  const Ran ran = faultline({"run", kElections, "--for", "6500ms"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_TRUE(has(ran.out, "\n6.500 s  ")) << ran.out;
}

TEST(Run, EndsAtTheRequestedTimeEvenIfAStepIsNotDone) {
  const Ran ran = faultline({"run", "commit-wait", "--for", "1s", "--watch-only"});
  EXPECT_TRUE(has(ran.out, "\n1.000 s  ")) << ran.out;
  EXPECT_TRUE(has(ran.out, "not done")) << ran.out;
}

TEST(Run, TheSameSeedIsTheSameRunAndAnotherSeedIsAnother) {
  const auto out = [](const char* seed) {
    return faultline({"run", kElections, "--seed", seed}).out;
  };
  const std::string four = out("4"), five = out("5");
  EXPECT_EQ(four, out("4"));
  EXPECT_NE(four.substr(four.find('\n')), five.substr(five.find('\n')));
}

TEST(Run, AScriptReplacesTheLabsCommands) {
  const Folder folder;
  const Ran ran =
      faultline({"run", kElections, "--script",
                 folder.file("s.txt", "# all\nwait 3s\ncrash leader\nwait 2s\nrestart all\n")});
  EXPECT_EQ(ran.code, 1) << ran.out;
  EXPECT_TRUE(has(ran.out, "[ ]  count(down) == 1")) << ran.out;
}

TEST(Run, AnEmptyScriptGivesNoCommands) {
  const Folder folder;
  const Ran ran = faultline({"run", kElections, "--script", folder.file("s.txt", "# nothing\n")});
  EXPECT_EQ(ran.code, 1) << ran.out;
  EXPECT_TRUE(has(ran.out, "not done   22")) << ran.out;
}

TEST(Run, AWrongCommandInAScriptSaysTheLineAndWhatWasExpected) {
  const Folder folder;
  const auto refused = [&](const std::string& text) {
    const Ran ran = faultline({"run", kElections, "--script", folder.file("s.txt", text)});
    EXPECT_EQ(ran.code, 64);
    EXPECT_EQ(program::lines_of(ran.err).size(), 1u) << ran.err;
    return ran.err;
  };
  EXPECT_TRUE(has(refused("wait 1s\n\ncrsh leader\n"),
                  "s.txt, line 3: unknown command `crsh`, did you mean `crash`?"));
  EXPECT_TRUE(
      has(refused("skew leader 5\n"),
          "line 1: `skew leader 5`: expected a duration such as 20ms, not `5`; usage: skew"));
  EXPECT_TRUE(has(refused("at 2s crash 1\nat 1s crash 2\n"), "line 2: "));
}

TEST(Run, AScriptThatCannotBeReadIsRefused) {
  const Folder folder;
  for (const auto& path : {folder / "nowhere", folder.path()}) {
    const Ran ran = faultline({"run", kElections, "--script", path});
    EXPECT_EQ(ran.code, 64) << path;
    EXPECT_TRUE(has(ran.err, "cannot read the script " + path)) << ran.err;
  }
}

TEST(Run, ACommandThatCannotBeDoneIsShownAsRefused) {
  const Folder folder;
  const Ran ran = faultline(
      {"run", folder.file("a.md", lab_text("Nobody", "count(leader) == 1", "crash S99\n"))});
  EXPECT_EQ(ran.code, 1) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.out, "refused: `S99` currently matches no node")) << ran.out;
}

TEST(Run, ADamagedLabFileSaysItsNameAndLine) {
  const Folder folder;
  const std::string path = folder.file("bad.md", lab_text("Bad", "count(leader) = 1"));
  const Ran ran = faultline({"run", path});
  EXPECT_EQ(ran.code, 64);
  EXPECT_EQ(program::lines_of(ran.err).size(), 1u) << ran.err;
  EXPECT_TRUE(has(ran.err, path + ", line ")) << ran.err;
}

// Real time has nine decimals, which are too many to read.
TEST(Run, WorksOverRealSocketsAndRoundsTimes) {
  const Ran ran = faultline({"run", kElections, "--world", "loopback"});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.out, "  loopback  seed ")) << ran.out;
  const auto lines = program::lines_of(ran.out);
  const std::regex numbers(R"(\s*\d+\.\d{3} s( +[\d,]+){4})"),
      answers(R"(reads( +[\d,]+){3}( +(\d\.\d\d|\d\d\.\d|\d{3}) m?s){2}(  .*)?)");
  for (const std::regex& row : {numbers, answers})
    EXPECT_TRUE(std::any_of(lines.begin(), lines.end(), [&](const auto& line) {
      return std::regex_match(line, row);
    })) << ran.out;
}

TEST(Run, ALabOverRealSocketsPassesAlthoughTheProcessIsStoppedAgainAndAgain) {
  // Each stop is longer than any election timeout, and one step of the lab allows no election.
  const std::string script = R"(
    "$0" run raft-elections --world loopback & run=$!
    while sleep 0.7 && kill -STOP $run; do sleep 0.4; kill -CONT $run; done >&- 2>&- &
    wait $run; code=$?; kill $!; exit $code)";
  const Ran ran = program::run({"sh", "-c", script, faultline_path()});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.out, "This machine stalled for ")) << ran.out;
}

TEST(Run, KeepsTheRequestedSpeed) {
  // The lab takes 3.76 s of simulated time.
  EXPECT_TRUE(takes_at_least(std::chrono::milliseconds(400), [] {
    EXPECT_EQ(faultline({"run", kElections, "--speed", "8"}).code, 0);
  }));
  // At normal speed, this run would be killed before its end.
  program::How how;
  how.time = std::chrono::minutes(2);
  EXPECT_TRUE(faultline({"run", kElections, "--for", "150s", "--speed", "500"}, how).in_time);
}

TEST(Run, CtrlCIsTheNormalEndOfARunWithAGateway) {
  const Folder folder;
  program::How how;
  how.output_file = folder / "output";
  how.signal = SIGINT;
  how.when = [&] { return has(program::text_of(folder / "output"), " open at "); };
  EXPECT_EQ(
      faultline({"run", "raft-log-replication", "--world", "loopback", "--gateway", "resp"}, how)
          .code,
      0);
  EXPECT_FALSE(has(program::text_of(folder / "output"), "not passed"));
}

TEST(Run, CtrlCShowsHowFarItGot) {
  const Folder folder;
  const std::string path = folder / "a.run";
  program::How how;
  how.signal = SIGINT;
  how.when = program::larger_than(path + "-wal", 50'000);
  const Ran ran =
      faultline({"run", kElections, "--for", "100h", "--speed", "4", "--record", path}, how);
  EXPECT_EQ(ran.code, 130);
  EXPECT_TRUE(has(ran.out, "not passed: it was stopped\n")) << ran.out;
  EXPECT_TRUE(has(ran.out, "recorded in ")) << ran.out;
  EXPECT_FALSE(std::filesystem::exists(path + "-wal"));
  EXPECT_EQ(faultline({"show", path}).code, 0);
}

}  // namespace
