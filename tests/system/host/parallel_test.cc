// A sweep that GNU parallel distributes over several processes.
#include <gtest/gtest.h>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

using program::faultline, program::Folder, program::has, program::How, program::Ran,
    program::text_of, program::Words;

constexpr const char* kTimeouts = "raft.election_timeout=150ms..155ms,150ms..300ms";

TEST(SweepCommand, GnuParallelGivesTheSameFilesAsOneProcess) {
  const Folder folder;
  const Words whole{"sweep",   "raft-elections", "--seeds",        "1..10",  "--set",
                    kTimeouts, "--record",       folder / "whole", "--keep", "none"};
  ASSERT_EQ(faultline(whole).code, 0);
  How how;
  how.environment = {std::string("FAULTLINE=") + faultline_path()};
  const Words script{source_path("assets/sweep-parallel.sh"),
                     folder / "spread",
                     "3",
                     "raft-elections",
                     "--seeds",
                     "1..10",
                     "--set",
                     kTimeouts,
                     "--keep",
                     "none"};
  const Ran ran = program::run(script, how);
  ASSERT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.out, "150ms..155ms")) << ran.out;
  EXPECT_EQ(text_of(folder / "spread/whole/results.jsonl"),
            text_of(folder / "whole/results.jsonl"));
  EXPECT_EQ(text_of(folder / "spread/whole/sweep.json"), text_of(folder / "whole/sweep.json"));
  // A heading, and three jobs.
  EXPECT_EQ(program::lines_of(text_of(folder / "spread/joblog")).size(), 4u);
  // If the sweep is invalid, each shard says why, and so does the script.
  Words wrong = script;
  wrong[1] = folder / "wrong";
  wrong[7] = "raft.hartbeat=9ms,10ms";
  const Ran refused = program::run(wrong, how);
  EXPECT_NE(refused.code, 0);
  EXPECT_TRUE(has(refused.err, "did you mean `heartbeat`?")) << refused.err;
}

}  // namespace
