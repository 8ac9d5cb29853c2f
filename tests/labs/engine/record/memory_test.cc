// A run of any length stays within its memory budget, and every row of it can still be read.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <fstream>

#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/record/spill.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/support/sanitized.h"
#include "tests/support/trials.h"

namespace record {
namespace {

namespace fs = std::filesystem;
constexpr std::size_t kMiB = std::size_t{1} << 20;
// Allowed beyond the budget: the growing chunk, chunks waiting for the disk, and one chunk that was
// read back.
constexpr std::size_t kLeeway = 8 * kMiB;

// Peak resident memory of this process in bytes, or 0 if the system does not report it.
std::size_t peak_memory() {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("VmHWM:")) return std::stoull(line.substr(6)) * 1024;
  return 0;
}

// Records the run in steps, and returns the peak memory that the recording reported.
std::size_t tell_and_weigh(Recording& recording, std::uint64_t rows) {
  std::size_t most = 0;
  for (std::uint64_t i = 0; i < rows; i += 10'000) {
    tell(recording, i, std::min(rows, i + 10'000));
    most = std::max(most, recording.memory_usage());
  }
  return most;
}

TEST(Memory, ALongRunWithAFileStaysWithinItsBudgetAndIsReadBackWhole) {
  const auto rows = trials<std::uint64_t>(kSanitized ? 300'000 : 3'000'000, 50'000'000);
  const std::size_t budget = (kSanitized ? 8 : 64) * kMiB;
  Folder folder;
  Recording recording(made_header(), budget);
  const std::size_t before = peak_memory();
  {
    RunStore store(recording, folder / "a.run");
    tell_names(recording);
    EXPECT_LT(tell_and_weigh(recording, rows), budget + kLeeway);
    store.finish();
    EXPECT_EQ(store.error_message(), "");
  }
  EXPECT_EQ(differs_from_made(recording, rows), "");
  EXPECT_LT(recording.memory_usage(), budget + kLeeway) << "what was read back counts, too";
  const auto opened = open_run(folder / "a.run");
  EXPECT_EQ(differs_from_made(*opened, rows), "");
  if (!kSanitized) {
    EXPECT_LT(peak_memory() - before, 3 * budget) << "also the process as a whole stays small";
  }
  RecordProperty("peak_mib", std::to_string(peak_memory() / kMiB));
}

TEST(Memory, ARunThatIsOnlyWrittenStaysFarBelowItsBudget) {
  Folder folder;
  Recording recording(made_header());
  RunStore store(recording, folder / "a.run", {.write_only = true});
  tell_names(recording);
  EXPECT_LT(tell_and_weigh(recording, 50 * kChunkRows), 30 * kMiB);
  store.finish();
  EXPECT_EQ(differs_from_made(recording, 50 * kChunkRows), "");
}

TEST(Memory, ALoadedRunKeepsLittleOfWhatWasReadBack) {
  Folder folder;
  {
    Recording recording(made_header());
    RunStore store(recording, folder / "a.run");
    const std::string large(4000, 'x');
    for (std::uint64_t i = 0; i < 5 * kChunkRows; ++i) {
      MadeEvent made = made_event(i);
      made.event.type = 0;
      recording.on_event(made.event, bytes_of(large));
    }
  }
  const auto opened = open_run(folder / "a.run");
  EXPECT_LT(opened->memory_usage(), kMiB) << "nothing is read before somebody asks";
  opened->visit(0, opened->size(),
                [](const Event&, core::BytesView body) { ASSERT_EQ(body.size(), 4000u); });
  EXPECT_LT(opened->memory_usage(), 200 * kMiB) << "a quarter of the budget, and one chunk";
}

TEST(Memory, WithoutAFileAShortRunCreatesNone) {
  Folder folder;
  const TemporaryFilesIn here(folder.path());
  Recording recording(made_header(), 16 * kMiB);
  const Spill spill(recording);
  tell(recording, 0, 3 * kChunkRows);
  EXPECT_FALSE(spill.has_started());
  EXPECT_TRUE(fs::is_empty(folder.path()));
}

TEST(Memory, WithoutAFileALongRunSpillsIntoAnUnnamedTemporaryOne) {
  Folder folder;
  const TemporaryFilesIn here(folder.path());
  constexpr std::uint64_t kRows = 60 * kChunkRows;
  Recording recording(made_header(), 8 * kMiB);
  std::uint64_t digest = 0;
  {
    const Spill spill(recording);
    tell_names(recording);
    EXPECT_LT(tell_and_weigh(recording, kRows), 8 * kMiB + kLeeway);
    EXPECT_TRUE(spill.has_started());
    EXPECT_EQ(spill.error_message(), "");
    EXPECT_TRUE(fs::is_empty(folder.path())) << "a name would outlive a killed process";
    EXPECT_EQ(differs_from_made(recording, kRows), "");
    digest = recording.digest();
  }
  EXPECT_EQ(recording.digest(), digest) << "the run can be read after it ended";
  Recording whole(made_header());
  tell_names(whole);
  tell(whole, 0, kRows);
  EXPECT_EQ(digest, whole.digest());
  EXPECT_TRUE(fs::is_empty(folder.path()));
}

// Anything it stored would be discarded immediately.
TEST(Memory, ATemporaryStoreThatEndsDoesNotStoreTheRestFirst) {
  Folder folder;
  Recording recording(made_header());
  tell(recording, 0, 30 * kChunkRows);
  // The store asks for the free space before each chunk, so this keeps it far behind.
  const auto slow_disk = [](const std::string& path) {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    return MadeDisk().space()(path);
  };
  RunStore store(recording, folder / "a.run", {.temporary = true, .space = slow_disk});
  store.finish();
  EXPECT_EQ(store.error_message(), "");
  EXPECT_LT(store.stored_rows(), recording.size());
}

TEST(Memory, TheLastRowsCanBeReadAfterASpillEnds) {
  Folder folder;
  const TemporaryFilesIn here(folder.path());
  Recording recording(made_header(), 40 * kMiB);
  auto spill = std::make_unique<Spill>(recording);
  std::uint64_t rows = 0;
  for (; !spill->has_started(); rows += 100) tell(recording, rows, rows + 100);
  ASSERT_GT(rows, 20 * kChunkRows);
  spill.reset();
  EXPECT_EQ(recording.size(), rows);
  EXPECT_EQ(recording.at(rows - 1).event, made_event(rows - 1).event);
}

TEST(Memory, WhenNoTemporaryFileCanBeMadeTheRunGoesOnAndSaysSo) {
  Folder folder;
  const TemporaryFilesIn here(folder.path());
  Recording recording(made_header(), kMiB);
  const Spill spill(recording);
  {
    const FilesEndAt limit(0);
    tell(recording, 0, 6 * kChunkRows);
  }
  EXPECT_TRUE(spill.has_started());
  EXPECT_NE(spill.error_message(), "");
  EXPECT_EQ(differs_from_made(recording, 6 * kChunkRows), "");
}

}  // namespace
}  // namespace record
