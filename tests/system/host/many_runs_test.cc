// Sweeps and searches, started with the mouse.
#include <cstdlib>

#include "tests/app/window/whole.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace window {
namespace {

class ManyRuns : public testing::Test {
 protected:
  void SetUp() override {
    whole.want(OpenLab{"raft-elections", {}, false, {}});
    ASSERT_TRUE(whole.until([&] { return whole.shell().player() != nullptr; }));
    whole.click("button:What if");
    whole.click("button:Many runs \u2026");
    fill("Seeds", "1..2");
  }
  void TearDown() override {
    ::setenv("PATH", path.c_str(), 1);
    ::unsetenv("FAULTLINE_REMOTE");
  }
  void fill(const std::string& field, const std::string& value) {
    whole.click("field:" + field);
    whole.key({kCtrl, kA});
    whole.type(value);
  }
  void pick(const std::string& button, const std::string& setting) {
    whole.click("button:" + button + " a setting \u2026");
    fill("find a setting", setting);
    whole.click("setting:servers." + setting);
  }
  bool comes_to_say(const std::string& words) {
    return whole.until([&] { return program::has(whole.all(), words); });
  }

  const std::string path = std::getenv("PATH");
  const program::Folder programs;
  Whole whole;
};

TEST_F(ManyRuns, ASweepRefusesAWrongValueAndThenOpensItsResults) {
  pick("Vary", "heartbeat");
  fill("servers.heartbeat", "20ms, soon");
  whole.click("button:Start the runs");
  EXPECT_TRUE(comes_to_say("`soon`")) << whole.all();
  fill("servers.heartbeat", "20ms, 40ms");
  whole.click("button:Start the runs");
  EXPECT_TRUE(comes_to_say("4 runs is complete")) << whole.all();
  whole.click("button:Show the results");
  EXPECT_TRUE(comes_to_say("40ms")) << whole.all();
}

TEST_F(ManyRuns, ASearchOpensTheBugThatItFinds) {
  whole.click("choice:Search for bugs");
  pick("Change", "flaw.forget_log");
  whole.click("button:Start the runs");
  whole.click("button:Show the bug");
  EXPECT_TRUE(whole.until([&] { return whole.view().lab.family == "found"; }));
  EXPECT_FALSE(session::commands_of(whole.view().run).empty());
}

// This sbatch never starts its first array, and runs the next at once. cluster_test.cc has the real one.
TEST_F(ManyRuns, OnSlurmItIsCancelledAndResumed) {
  programs.file("scancel", "#!/bin/sh\n", true);
  programs.file("sbatch", R"(#!/bin/sh
    while [ $# -gt 1 ]; do [ "$1" != --chdir ] || cd "$2"; shift; done
    [ -e 2.jobs ] || exec sleep 30
    SLURM_ARRAY_TASK_ID=1 sh -c "$1")",
                true);
  ::setenv("PATH", (programs.path() + ":" + path).c_str(), 1);
  ::setenv("FAULTLINE_REMOTE", std::string(faultline_path()).c_str(), 1);
  whole.click("choice:Slurm");
  whole.click("button:Start the runs");
  EXPECT_TRUE(comes_to_say("submitting 2 runs")) << whole.all();
  whole.click("button:Cancel");
  whole.click("button:Resume");
  EXPECT_TRUE(comes_to_say("2 runs is complete")) << whole.all();
}

}  // namespace
}  // namespace window
