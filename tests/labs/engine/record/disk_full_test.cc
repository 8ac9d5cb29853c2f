// A full or missing disk: the run continues and reports it, and the data stored earlier stays
// readable.
#include <gtest/gtest.h>

#include <filesystem>

#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/support/trials.h"

namespace record {
namespace {

namespace fs = std::filesystem;

TEST(DiskFull, TheRunGoesOnSaysSoAndTheFileHoldsWhatCameBefore) {
  Folder folder;
  Recording recording(made_header());
  RunStore store(recording, folder / "a.run");
  tell_names(recording);
  tell(recording, 0, 5000);
  while (store.stored_rows() < 5000) std::this_thread::yield();
  store.inject_sql_for_test("PRAGMA max_page_count = 120");
  tell(recording, 5000, 300'000);
  store.finish();
  EXPECT_NE(store.error_message().find("full"), std::string::npos) << store.error_message();
  EXPECT_NE(store.error_message().find("a.run"), std::string::npos) << store.error_message();
  EXPECT_EQ(differs_from_made(recording, 300'000), "") << "the run in memory is whole";
  const auto opened = open_run(folder / "a.run");
  EXPECT_EQ(opened->size(), store.stored_rows());
  EXPECT_GE(opened->size(), 5000u);
  EXPECT_LT(opened->size(), 300'000u);
  EXPECT_EQ(differs_from_made(*opened, opened->size()), "");
  EXPECT_FALSE(fs::exists(folder / "a.run-wal")) << "what was stored is one file, also now";
}

TEST(DiskFull, TheFileIsValidWhicheverPageFails) {
  for (int pages = 12; pages < 40; pages += trials<int>(5, 1)) {
    Folder folder;
    Recording recording(made_header());
    RunStore store(recording, folder / "a.run");
    store.inject_sql_for_test(("PRAGMA max_page_count = " + std::to_string(pages)).c_str());
    tell_names(recording);
    for (std::uint64_t i = 0; i < 60'000; i += 200) tell(recording, i, i + 200);
    store.finish();
    EXPECT_NE(store.error_message(), "");
    EXPECT_EQ(recording.size(), 60'000u);
    const auto opened = open_run(folder / "a.run");
    EXPECT_EQ(opened->size(), store.stored_rows());
    EXPECT_EQ(differs_from_made(*opened, opened->size()), "");
  }
}

TEST(DiskFull, WhatWasDroppedFromMemoryIsStillReadFromTheFile) {
  Folder folder;
  Recording recording(made_header(), 2 << 20);
  RunStore store(recording, folder / "a.run");
  tell_names(recording);
  tell(recording, 0, 10 * kChunkRows);
  while (store.stored_rows() < 10 * kChunkRows) std::this_thread::yield();
  store.inject_sql_for_test("PRAGMA max_page_count = 10");
  tell(recording, 10 * kChunkRows, 20 * kChunkRows);
  store.finish();
  EXPECT_NE(store.error_message(), "");
  EXPECT_GE(recording.size(), 10 * kChunkRows);
  EXPECT_EQ(differs_from_made(recording, recording.size()), "");
}

TEST(DiskFull, TheMemoryStaysWithinItsBudgetAndTheRecordingSaysWhereItEnds) {
  Folder folder;
  constexpr std::size_t kBudget = 8 << 20;
  Recording recording(made_header(), kBudget);
  RunStore store(recording, folder / "a.run");
  tell_names(recording);
  store.inject_sql_for_test("PRAGMA max_page_count = 20");
  tell(recording, 0, 1'000'000);
  store.finish();
  EXPECT_NE(store.error_message(), "");
  EXPECT_LE(recording.memory_usage(), kBudget);
  ASSERT_EQ(recording.gaps().size(), 1u);
  EXPECT_EQ(recording.gaps()[0].first, recording.size() + 1);
  EXPECT_EQ(recording.gaps()[0].events, 1'000'000 - recording.size());
  EXPECT_EQ(recording.lost_event_count(), 1'000'000 - recording.size());
  EXPECT_GT(recording.size(), 10'000u);
  EXPECT_LT(recording.size(), 1'000'000u);
  EXPECT_EQ(differs_from_made(recording, recording.size()), "");
}

TEST(DiskFull, AWriteErrorFromTheSystemIsHandledTheSame) {
  Folder folder;
  Recording recording(made_header());
  {
    RunStore store(recording, folder / "a.run");
    tell_names(recording);
    tell(recording, 0, 5000);
    while (store.stored_rows() < 5000) std::this_thread::yield();
    {
      const FilesEndAt limit(1'000'001);  // In the middle of a page.
      tell(recording, 5000, 300'000);
      store.finish();
    }
    EXPECT_NE(store.error_message(), "");
    EXPECT_GE(store.stored_rows(), 5000u);
    EXPECT_LT(store.stored_rows(), 300'000u);
    EXPECT_EQ(differs_from_made(recording, 300'000), "");
  }
  const auto opened = open_run(folder / "a.run");
  EXPECT_GE(opened->size(), 5000u);
  EXPECT_EQ(differs_from_made(*opened, opened->size()), "");
}

TEST(DiskFull, AFileThatCannotBeStartedLeavesNothingBehind) {
  Folder folder;
  Recording recording(made_header());
  {
    const FilesEndAt limit(100);
    EXPECT_THROW(RunStore(recording, folder / "a.run"), StoreError);
  }
  EXPECT_TRUE(fs::is_empty(folder.path()));
}

}  // namespace
}  // namespace record
