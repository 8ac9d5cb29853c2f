// Other processes tampering with a run's files during recording: it is reported, and as much as
// possible is saved.
#include "labs/engine/record/file_guard.h"

#include <gtest/gtest.h>

#include "labs/engine/record/open_run.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/support/wait.h"

namespace record {
namespace {

namespace fs = std::filesystem;

struct Disturbed : testing::Test {
  Folder folder;
  std::string path = folder / "a.run";
  Recording recording{made_header()};
  std::unique_ptr<RunStore> store = std::make_unique<RunStore>(recording, path);
  std::string notice;

  Disturbed() {
    tell_names(recording);
    tell(recording, 0, 60'000);
    EXPECT_TRUE(eventually([&] { return store->stored_rows() == 60'000; }));
  }
  // Advances in small steps, so that the run is written in many transactions.
  void go_on() {
    for (std::uint64_t i = 60'000; i < 90'000; i += 1000) {
      tell(recording, i, i + 1000);
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
      if (const std::string said = store->take_repair_notice(); !said.empty()) notice = said;
    }
    store->finish();
    if (const std::string said = store->take_repair_notice(); !said.empty()) notice = said;
  }
};

TEST_F(Disturbed, ATruncatedLogIsDetectedAndRewritten) {
  const auto size = fs::file_size(path + "-wal");
  ASSERT_GT(size, 300'000u);
  fs::resize_file(path + "-wal", size / 3);
  go_on();
  EXPECT_EQ(store->error_message(), "");
  EXPECT_NE(notice.find("a.run-wal was truncated"), std::string::npos) << notice;
  EXPECT_EQ(differs_from_made(*open_run(path), 90'000), "");
}

TEST_F(Disturbed, ALogThatIsEmptiedJustBeforeTheEndIsNoLossEither) {
  fs::resize_file(path + "-wal", 0);
  store->finish();
  EXPECT_EQ(store->error_message(), "");
  EXPECT_NE(store->take_repair_notice().find("a.run-wal was truncated"), std::string::npos);
  EXPECT_EQ(differs_from_made(*open_run(path), 60'000), "");
}

TEST_F(Disturbed, ALogThatIsRemovedIsNoLoss) {
  fs::remove(path + "-wal");
  go_on();
  EXPECT_EQ(store->error_message(), "");
  EXPECT_NE(notice.find("a.run-wal was removed"), std::string::npos) << notice;
  EXPECT_EQ(differs_from_made(*open_run(path), 90'000), "");
}

TEST_F(Disturbed, AFileThatIsMovedIsRecordedInItsNewPlace) {
  fs::rename(path, folder / "b.run");
  go_on();
  EXPECT_EQ(store->error_message(), "");
  EXPECT_EQ(store->path(), folder / "b.run");
  EXPECT_NE(notice.find("was moved"), std::string::npos) << notice;
  EXPECT_EQ(differs_from_made(*open_run(folder / "b.run"), 90'000), "");
  for (const auto& entry : fs::directory_iterator(folder.path()))
    EXPECT_EQ(entry.path().filename(), "b.run");
}

TEST_F(Disturbed, ARemovedFileIsReportedAtOnceAndTheRunCanStillBeRead) {
  fs::remove(path);
  EXPECT_TRUE(eventually([&] { return !store->error_message().empty(); }));
  EXPECT_NE(store->error_message().find("a.run was removed while it was being recorded"),
            std::string::npos)
      << store->error_message();
  go_on();
  EXPECT_NE(store->error_message(), "") << "that does not pass";
  EXPECT_EQ(differs_from_made(recording, 90'000), "");
  EXPECT_TRUE(fs::is_empty(folder.path())) << "its log goes with it";
}

// With little memory, some of the log's data exists nowhere else.
TEST(DisturbedWithLittleMemory, DataLostWithTheLogBecomesAGap) {
  Folder folder;
  Recording recording(made_header(), 2 << 20);
  RunStore store(recording, folder / "a.run");
  tell_names(recording);
  tell(recording, 0, 150'000);
  ASSERT_TRUE(eventually([&] { return store.stored_rows() == 150'000; }));
  fs::resize_file(folder / "a.run-wal", 300'000);
  tell(recording, 150'000, 160'000);
  store.finish();
  const auto opened = open_run(folder / "a.run");
  ASSERT_EQ(opened->gaps().size(), 1u);
  EXPECT_EQ(opened->gaps()[0].cause, Gap::Cause::damage);
  EXPECT_EQ(opened->size() + opened->gaps()[0].events, 160'000u);
  EXPECT_NE(store.take_repair_notice().find("are missing"), std::string::npos);
}

}  // namespace
}  // namespace record
