// Sweeps and searches on a real Slurm, and through GNU parallel and a real sshd, against those of one process.
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <future>

#include "tests/support/free_port.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"
#include "tests/support/wait.h"

namespace {

using program::faultline, program::has, program::Ran, program::text_of, program::Words;

// In the first cell, no leader can be elected, so its runs fail and are recorded.
const Words kSweep{"sweep", "raft-elections", "--seeds", "1..4", "--set", "link.delay=400ms,1ms"};
const Words kSearch{"fuzz", "raft", "--seeds", "1..8"};

class OtherMachines : public testing::Test {
 protected:
  // In a folder of that name, so that the paths that it prints are the same.
  Ran run(Words command, const std::string& where) {
    if (command == kSweep) command.insert(command.end(), {"--record", "sweep"});
    command.insert(command.end(), {"--on", where, "--jobs", "2"});
    how.folder = folder / (where == "local" ? "local" : "remote");
    std::filesystem::create_directory(how.folder);
    return faultline(command, how);
  }

  // The first job gives one result and a torn line, and then hangs.
  void make_one_job_hang() {
    const std::string script =
        "#!/bin/sh\ncd " + folder.path() + "; program=" + faultline_path() + R"(
      mkdir once 2>/dev/null || exec $program "$@"
      $program "$@" | head -n 1
      printf '3 12'
      printf %s $$ >pid; mv pid hanging
      exec sleep 150)";
    how.environment.push_back("FAULTLINE_REMOTE=" + folder.file("job", script, true));
  }
  bool has_job_hung() const { return std::filesystem::exists(folder / "hanging"); }
  bool is_job_alive() const {
    return !text_of("/proc/" + text_of(folder / "hanging") + "/cmdline").empty();
  }

  void expect_sweep_survives_killed_job(const std::string& where) {
    const Ran local = run(kSweep, "local");
    make_one_job_hang();
    auto running = std::async(std::launch::async, [&] { return run(kSweep, where); });
    while (!has_job_hung() &&
           running.wait_for(std::chrono::milliseconds(10)) != std::future_status::ready) {}
    ASSERT_TRUE(has_job_hung()) << running.get().err;
    ASSERT_EQ(::kill(std::stoi(text_of(folder / "hanging")), SIGKILL), 0);
    const Ran remote = running.get();
    ASSERT_EQ(remote.code, 0) << remote.err;
    EXPECT_EQ(remote.out, local.out);
    for (const std::string file : {"/sweep/results.jsonl", "/sweep/sweep.json"})
      EXPECT_EQ(text_of(folder / "remote" + file), text_of(folder / "local" + file));
    EXPECT_TRUE(std::filesystem::exists(folder / "remote/sweep/runs/1-4.run"));
    EXPECT_FALSE(std::filesystem::exists(folder / "remote/sweep/faultline-jobs"));
  }

  void expect_search_cancels_and_resumes(const std::string& where) {
    make_one_job_hang();
    how.signal = SIGINT;
    how.when = [&] {
      return has_job_hung() && program::run({"grep", "-rq", "digest", folder / "remote"}).code == 0;
    };
    const Ran cancelled = run(kSearch, where);
    ASSERT_EQ(cancelled.code, 130) << cancelled.err;
    EXPECT_TRUE(has(cancelled.err, "submitting 8 runs in 2 jobs")) << cancelled.err;
    EXPECT_TRUE(eventually([&] { return !is_job_alive(); }));
    how.signal = 0;
    const Ran resumed = run(kSearch, where);
    EXPECT_FALSE(has(resumed.err, "8 runs")) << resumed.err;
    EXPECT_EQ(resumed.code, 0) << resumed.err;
    EXPECT_EQ(resumed.out, run(kSearch, "local").out);
  }

  const program::Folder folder;
  program::How how;
};

class OnSlurm : public OtherMachines {
 protected:
  void SetUp() override {
    if (program::run({"unshare", "--uts", "true"}).code != 0)
      GTEST_SKIP() << "Slurm's daemons need root";
    program::How serving = how;
    serving.signal = SIGTERM;
    serving.when = [this] { return is_over_.load(); };
    const Words command{source_path("tests/system/host/slurm.sh"), folder.path(), free_port(),
                        free_port()};
    daemons_ = std::async(std::launch::async, program::run, command, serving);
    how.environment = {"SLURM_CONF=" + folder / "slurm.conf"};
    is_over_ = !eventually([&] { return has(program::run({"sinfo"}, how).out, " idle "); });
    ASSERT_FALSE(is_over_) << daemons_.get().err;
  }
  // A job that outlives the daemons would look for them for minutes.
  void TearDown() override {
    if (daemons_.valid()) {
      EXPECT_TRUE(eventually([&] {
        return program::run({"squeue", "--noheader"}, how).out.empty();
      }));
    }
    is_over_ = true;
  }

 private:
  std::atomic<bool> is_over_ = false;
  std::future<Ran> daemons_;
};

// Each connection starts its own sshd, so nothing listens. The host `dead` takes none.
class OverSsh : public OtherMachines {
 protected:
  void SetUp() override {
    std::error_code ignored;
    std::filesystem::create_directory("/run/sshd", ignored);  // As root, sshd needs it.
    const std::string key = folder / "key";
    ASSERT_EQ(program::run({"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key}).code, 0);
    const std::string server = folder.file(
        "sshd_config", "HostKey " + key + "\nAuthorizedKeysFile " + key + ".pub\nStrictModes no\n");
    const std::string client = folder.file(
        "ssh_config",
        "IdentityFile " + key + "\nHostKeyAlias test\nUserKnownHostsFile " +
            folder.file("known", "test " + text_of(key + ".pub")) +
            "\nHost dead\nProxyCommand false\nHost *\nProxyCommand /usr/sbin/sshd -i -f " + server +
            "\n");
    folder.file("ssh", "#!/bin/sh\nexec /usr/bin/ssh -F " + client + " \"$@\"\n", true);
    how.environment = {"PATH=" + folder.path() + ":/usr/bin:/bin", "HOME=" + folder.path()};
  }
};

TEST_F(OnSlurm, ASweepWithAKilledJobHasTheSameBytes) { expect_sweep_survives_killed_job("slurm"); }
TEST_F(OnSlurm, ASearchIsCancelledAndResumed) { expect_search_cancels_and_resumes("slurm"); }
TEST_F(OverSsh, ASweepWithAKilledJobAndADeadHostHasTheSameBytes) {
  expect_sweep_survives_killed_job("ssh:1/dead,1/a");
}
TEST_F(OverSsh, ASearchIsCancelledAndResumed) { expect_search_cancels_and_resumes("ssh:a,b"); }

TEST_F(OverSsh, ABugIsFoundAndShrunkAsOnThisMachine) {
  const Words search{"fuzz", "path", "--seeds", "1", "--flaw", "unlimited_ejection"};
  const Ran remote = run(search, "ssh:1/a");
  EXPECT_EQ(remote.code, 1) << remote.err;
  EXPECT_TRUE(has(remote.out, "The shortest script")) << remote.out;
  EXPECT_EQ(remote.out, run(search, "local").out);
}

TEST_F(OverSsh, ARunThatCrashesIsNamedAndHoldsUpNoOther) {
  const std::string script =
      "#!/bin/sh\ncase $2 in *'[[1,'*) exit 0;; esac\nexec " + faultline_path() + " \"$@\"";
  how.environment.push_back("FAULTLINE_REMOTE=" + folder.file("job", script, true));
  const Ran ran = run({"fuzz", "raft", "--seeds", "1..4"}, "ssh:2/a");
  EXPECT_EQ(ran.code, 69);
  EXPECT_TRUE(has(ran.err, "for 1 run, first for number 1")) << ran.err;
}

TEST_F(OverSsh, WhatCannotWorkEndsWithItsReason) {
  for (const char* wrong : {"cloud", "ssh:", "ssh:a;reboot", "ssh:2/-oProxyCommand"})
    EXPECT_EQ(run(kSearch, wrong).code, 64) << wrong;
  how.environment.push_back("FAULTLINE_REMOTE=/no/such/program");
  const Ran missing = run({"fuzz", "raft", "--seeds", "1"}, "ssh:1/a");
  EXPECT_EQ(missing.code, 69);
  EXPECT_TRUE(has(missing.err, "/no/such/program")) << missing.err;
  how.environment = {"PATH=/nowhere"};
  EXPECT_TRUE(has(run(kSearch, "slurm").err, "slurm-client"));
  EXPECT_TRUE(has(faultline({"__job", R"({"program": "faultline 0"})"}).err, "this machine has"));
}

}  // namespace
