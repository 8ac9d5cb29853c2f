// The program in a source tree where some families are not built yet.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

// The libraries of the real build, without `consensus` and `streams`.
class BuildOnDemand : public testing::Test {
 protected:
  BuildOnDemand() {
    namespace fs = std::filesystem;
    fs::create_directories(folder_ / "lib/families");
    fs::create_symlink(build_path("lib/libfaultline.so"), folder_ / "lib/libfaultline.so");
    for (const auto& entry : fs::directory_iterator(build_path("lib/families"))) {
      const std::string name = entry.path().filename();
      if (name != "consensus.so" && name != "streams.so")
        fs::create_symlink(entry.path(), folder_ / ("lib/families/" + name));
    }
    how_.environment = {"LD_LIBRARY_PATH=" + folder_ / "lib"};
  }

  void use_builder(const std::string& script) {
    const std::string command =
        folder_.file("build", "#!/bin/sh\ncd \"${0%/*}\"\necho $1 >>log\n" + script + "\n", true);
    how_.environment.push_back("FAULTLINE_BUILD=" + command);
  }
  void use_working_builder() {
    use_builder("echo compiling\nln -s '" + build_path("lib/families") + "'/$1.so lib/families/");
  }
  program::Ran run(const program::Words& words) const { return program::faultline(words, how_); }
  std::string builds() const { return program::text_of(folder_ / "log"); }

  program::Folder folder_;
  program::How how_;
};

TEST_F(BuildOnDemand, ListingBuildsNothing) {
  use_working_builder();
  EXPECT_EQ(run({"labs"}).out, program::faultline({"labs"}).out);
  const std::vector<program::Words> commands{{"labs", "--map"},
                                             {"explain"},
                                             {"--help"},
                                             {"__manual"},
                                             {"__complete", "run", "raft-elections", "--set", ""},
                                             {"__complete", "fuzz", "raft", "--flaw", ""}};
  for (const program::Words& words : commands) EXPECT_EQ(run(words).code, 0) << words.front();
  EXPECT_EQ(builds(), "");
}

TEST_F(BuildOnDemand, RunBuildsOnlyWhatItsLabNeeds) {
  use_working_builder();
  const program::Ran ran = run({"run", "raft-elections"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(builds(), "consensus\n");
  EXPECT_TRUE(program::has(ran.err, "Building the `consensus` mechanisms")) << ran.err;
  EXPECT_FALSE(program::has(ran.out, "compiling"));
}

TEST_F(BuildOnDemand, AReferencePageBuildsWhatItsExperimentsNeed) {
  use_working_builder();
  const program::Ran ran = run({"explain", "stream-processing"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(builds(), "streams\n");
}

TEST_F(BuildOnDemand, AdviceBuildsWhatItsCandidatesNeed) {
  use_working_builder();
  const program::Ran ran = run(
      {"advise", "--load", "20/s", "--consistency", "linearizable", "--assume", "search_runs=2"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(builds(), "consensus\n");
}

TEST_F(BuildOnDemand, AFailedBuildIsExplainedAndNotRepeated) {
  use_builder("echo 'The disk is full.' >&2\nexit 1");
  const program::Ran ran = run({"run", "raft-elections"});
  EXPECT_NE(ran.code, 0);
  EXPECT_TRUE(program::has(ran.err, "The disk is full.")) << ran.err;
  EXPECT_TRUE(program::has(ran.err, "the `consensus` mechanisms could not be built")) << ran.err;
  EXPECT_EQ(builds(), "consensus\n");
}

TEST_F(BuildOnDemand, WithoutABuilderTheErrorSaysWhatToDo) {
  const program::Ran ran = run({"run", "raft-elections"});
  EXPECT_NE(ran.code, 0);
  EXPECT_TRUE(program::has(ran.err, "start Faultline with app/run")) << ran.err;
}

TEST_F(BuildOnDemand, ARunFileNeedsTheFamiliesOfItsNodes) {
  const std::string path = folder_ / "a.run";
  ASSERT_EQ(program::faultline({"run", "raft-elections", "--record", path}).code, 0);
  EXPECT_TRUE(program::has(run({"show", path}).err, "`consensus` is not built"));
  use_working_builder();
  EXPECT_EQ(run({"show", path}).code, 0);
  EXPECT_EQ(builds(), "consensus\n");
}

TEST_F(BuildOnDemand, TheGalleryAndTheCanvasAreDrawnWithoutTheMissingFamilies) {
  const program::Words shot{"shot", "--size", "640x400", "--out", folder_ / "a.png", "--force"};
  program::Words canvas = shot;
  canvas.insert(canvas.end(), {"--panel", "new"});
  EXPECT_EQ(run(canvas).code, 0);
  use_working_builder();
  EXPECT_EQ(run(shot).code, 0);
  EXPECT_EQ(builds(), "");
}

}  // namespace
