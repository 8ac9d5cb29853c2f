// The builders of libraries, with a script in place of app/build.
#include "app/library/library_builder.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <memory>

#include "tests/support/program.h"
#include "tests/support/wait.h"

namespace {

class BackgroundBuilderTest : public testing::Test {
 protected:
  using State = library::BuildStatus::State;

  // The script runs in the folder, and logs the library's name first.
  void start(const std::string& script, const std::vector<std::string>& libraries) {
    const std::string command =
        folder_.file("build", "#!/bin/sh\ncd \"${0%/*}\"\necho $1 >>log\n" + script + "\n", true);
    builder_ = std::make_unique<library::BackgroundBuilder>(command, libraries);
  }
  bool reaches(const std::string& name, State state) const {
    return eventually([&] { return builder_->status(name).state == state; });
  }

  static constexpr const char* kWaitForGo = "until [ -e go ]; do sleep 0.01; done";
  program::Folder folder_;
  std::unique_ptr<library::BackgroundBuilder> builder_;
};

TEST_F(BackgroundBuilderTest, BuildsInOrderAtTheLowestPriority) {
  start("nice >priority", {"a", "b", "c"});
  ASSERT_TRUE(reaches("c", State::built));
  EXPECT_EQ(program::text_of(folder_ / "log"), "a\nb\nc\n");
  EXPECT_EQ(program::text_of(folder_ / "priority"), "19\n");
  EXPECT_EQ(builder_->built_count(), 3u);
  EXPECT_EQ(builder_->prioritize("a"), "");
}

TEST_F(BackgroundBuilderTest, TheLatestRequestIsBuiltNext) {
  start(kWaitForGo, {"a", "b", "c", "d"});
  ASSERT_TRUE(reaches("a", State::building));
  EXPECT_EQ(builder_->prioritize("c"), "the `c` mechanisms are waiting to be built");
  builder_->prioritize("d");
  folder_.file("go", "");
  ASSERT_TRUE(reaches("b", State::built));
  EXPECT_EQ(program::text_of(folder_ / "log"), "a\nd\nc\nb\n");
}

TEST_F(BackgroundBuilderTest, ReportsProgress) {
  start(std::string("echo '40 %  building, about 1:10 left' >&2\n") + kWaitForGo, {"a"});
  ASSERT_TRUE(eventually([&] { return builder_->status("a").percent == 40; }));
  EXPECT_EQ(builder_->prioritize("a"), "the `a` mechanisms are still being built (40 %)");
}

TEST_F(BackgroundBuilderTest, KeepsTheErrorAndRetriesOnlyWhenAsked) {
  start(
      "[ $1 = b ] || [ -e go ] || { printf '10 %%  building\\na.cc: error\\nThe disk is full.\\n' "
      ">&2; exit 1; }",
      {"a", "b"});
  ASSERT_TRUE(reaches("b", State::built));
  EXPECT_EQ(builder_->status("a").error, "a.cc: error\nThe disk is full.");
  EXPECT_EQ(builder_->prioritize("a"), "the `a` mechanisms could not be built: The disk is full.");
  folder_.file("go", "");
  builder_->retry("a");
  ASSERT_TRUE(reaches("a", State::built));
  EXPECT_EQ(program::text_of(folder_ / "log"), "a\nb\na\n");
}

TEST_F(BackgroundBuilderTest, AMissingCommandIsAFailure) {
  builder_ = std::make_unique<library::BackgroundBuilder>(folder_ / "absent",
                                                          std::vector<std::string>{"a"});
  ASSERT_TRUE(reaches("a", State::failed));
  EXPECT_TRUE(program::has(builder_->status("a").error, "absent"));
}

TEST_F(BackgroundBuilderTest, DestructionStopsTheWholeProcessGroup) {
  start("(trap 'touch stopped; exit' TERM; sleep 60 & : >started; wait) &\nwait", {"a", "b"});
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(folder_ / "started"); }));
  builder_.reset();
  EXPECT_TRUE(eventually([&] { return std::filesystem::exists(folder_ / "stopped"); }));
  EXPECT_EQ(program::text_of(folder_ / "log"), "a\n");
}

}  // namespace
