// Runs that the user recorded but never named stay within a disk quota.
#include <filesystem>

#include "labs/engine/record/bookmarks.h"
#include "tests/app/library/made_library.h"

namespace library {
namespace {

using namespace std::chrono_literals;

struct UnnamedRuns : testing::Test {
  // Each is newer than those before it.
  void make(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
      made.now += 60;
      runs.push_back(made.library.new_run_path("raft-elections"));
      write_run(runs.back(), 5s, 2);
      made.library.close_run(runs.back());
      age(i);
    }
    made.list();
    ASSERT_EQ(made.library.runs().size(), count);
    one = made.library.runs()[0].bytes;
  }
  void age(std::size_t i) const {
    std::filesystem::last_write_time(runs[i],
                                     std::filesystem::file_time_type::clock::now() - 1h + i * 1min);
  }
  // Scans the folder and then prunes it, as the window does. Returns which runs are left, such as
  // 011.
  std::string left(std::uint64_t limit, const std::vector<std::string>& open = {}) {
    made.list();
    const std::size_t before = made.library.runs().size(),
                      deleted = made.library.prune_unnamed_runs(limit, open);
    std::string all;
    for (const auto& run : runs) all += std::filesystem::exists(run) ? '1' : '0';
    EXPECT_EQ(made.library.runs().size(), before - deleted);
    made.list();
    EXPECT_EQ(made.library.runs().size(), before - deleted);
    return all;
  }
  MadeLibrary made;
  std::vector<std::string> runs;
  std::uint64_t one = 0;  // Bytes per run.
};

TEST_F(UnnamedRuns, TheOldestAreDeletedUntilTheRestFits) {
  make(5);
  EXPECT_EQ(left(one * 5), "11111");
  EXPECT_EQ(left(one * 5 / 2), "00011");
  EXPECT_EQ(left(1), "00001") << "the newest stays, however large it is";
}

TEST_F(UnnamedRuns, WithoutALimitAllStay) {
  make(3);
  EXPECT_EQ(left(0), "111");
}

TEST_F(UnnamedRuns, NamedAnnotatedTaggedBookmarkedAndOpenRunsStay) {
  make(7);
  made.library.rename(runs[0], "the one with the bug");
  made.library.set_note(runs[1], "look at 3 s");
  made.library.set_tags(runs[2], {"raft"});
  record::save_bookmarks(runs[3], {{core::kStart + 1s, "here", false}});
  age(3);
  EXPECT_EQ(left(1, {runs[4]}), "1111101");
  EXPECT_EQ(bytes_of_unnamed(made.library.runs()), one * 2);
}

TEST_F(UnnamedRuns, AFileThatThePersonNamedStays) {
  make(3);
  const std::string renamed = std::filesystem::path(runs[0]).replace_filename("mine.run");
  std::filesystem::rename(runs[0], renamed);
  runs[0] = renamed;
  EXPECT_EQ(left(1), "101");
}

TEST_F(UnnamedRuns, AnotherWindowsBookmarkCountsEvenIfNewerThanTheList) {
  make(3);
  record::save_bookmarks(runs[0], {{core::kStart + 1s, "here", false}});
  made.library.prune_unnamed_runs(1, {});
  EXPECT_TRUE(std::filesystem::exists(runs[0]));
  EXPECT_FALSE(std::filesystem::exists(runs[1]));
}

TEST_F(UnnamedRuns, RecordingAndInterruptedRunsStay) {
  make(2);
  const std::string now = made.library.new_run_path("raft-elections"),
                    cut = made.in_runs("raft-elections-20261224-000000.run");
  write_run(now, 5s, 2);
  write_run(cut, 5s, 2);
  std::ofstream(cut + ".open") << "1\n";
  EXPECT_EQ(left(1), "01");
  EXPECT_TRUE(std::filesystem::exists(now));
  EXPECT_TRUE(std::filesystem::exists(cut));
}

TEST_F(UnnamedRuns, AnImportedFileStays) {
  make(2);
  const std::string hers = made.folder / "raft-elections-20250101-120000.run";
  write_run(hers, 5s, 2);
  made.library.import({hers});
  made.library.wait();
  const std::string copy = made.in_runs("raft-elections-20250101-120000.run");
  std::filesystem::last_write_time(copy, std::filesystem::file_time_type::clock::now() - 24h);
  EXPECT_EQ(left(1), "01");
  EXPECT_TRUE(std::filesystem::exists(copy));
}

// They may have had a name.
TEST_F(UnnamedRuns, RunsWhoseNamesWereLostStay) {
  make(3);
  made.library.rename(runs[0], "the one with the bug");
  std::ofstream(made.folder / "data/faultline/runs.json") << "{";
  EXPECT_EQ(left(1), "111");
  Library next(made.folders());
  MadeLibrary::list(next);
  EXPECT_EQ(next.prune_unnamed_runs(1, {}), 0u) << "nor by the next window";
}

}  // namespace
}  // namespace library
