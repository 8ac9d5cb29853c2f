// A disk that fills up during recording and has room again later: storing pauses in time and
// resumes automatically. Events that could not be kept anywhere become a gap that the file and
// every reader know about.
#include "labs/engine/record/gaps.h"

#include <gtest/gtest.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <fstream>

#include "labs/engine/record/open_run.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/support/wait.h"

namespace record {
namespace {

namespace fs = std::filesystem;
constexpr std::uint64_t kMegabyte = 1'000'000;

Event command(std::uint64_t i) {
  Event event = made_event(i).event;
  event.kind = EventKind::command;
  event.type = 0;
  event.node = event.peer = core::kNobody;
  event.ref = 0;
  event.value = 0;
  return event;
}

// Checks ids and order, and that each event is the synthetic one for its id or a command.
std::string differs_between_gaps(const Recording& recording) {
  std::string difference;
  std::uint64_t last = 0;
  recording.visit(0, recording.size(), [&](const Event& event, core::BytesView body) {
    const MadeEvent made = made_event(event.id - 1);
    const bool same = event.kind == EventKind::command
                          ? event == command(event.id - 1)
                          : event == made.event && text_of(body) == made.body;
    if (difference.empty() && (!same || event.id <= last))
      difference = "event " + std::to_string(event.id);
    last = event.id;
  });
  return difference;
}

TEST(Gaps, AreMergedWhenAdjacentAndRoundTrip) {
  const auto gap = [](std::uint64_t first, std::uint64_t last, Gap::Cause cause) {
    return Gap{
        first,        last, core::Time(core::Duration(first)), core::Time(core::Duration(last)),
        last - first, cause};
  };
  Gaps gaps;
  add_gap(gaps, gap(100, 200, Gap::Cause::disk));
  add_gap(gaps, gap(1, 10, Gap::Cause::limit));
  add_gap(gaps, gap(11, 20, Gap::Cause::limit));
  ASSERT_EQ(gaps.size(), 2u);
  EXPECT_EQ(gaps[0].last, 20u);
  EXPECT_EQ(gaps[0].events, 18u);
  EXPECT_EQ(parse_gaps(serialize_gaps(gaps)), gaps);
  add_gap(gaps, gap(15, 300, Gap::Cause::limit));
  ASSERT_EQ(gaps.size(), 1u);
  EXPECT_EQ(gaps[0].first, 1u);
  for (const char* bad : {"1", "1 2 3 4 5 fire\n", "2 1 3 4 5 disk\n", "1 2 3 4 -5 disk\n",
                          "5 9 1 1 1 disk\n3 9 1 1 1 disk\n"})
    EXPECT_THROW(parse_gaps(bad), BadRun) << bad;
}

// A run with 50,000 stored events, on a disk whose free space the test controls.
struct NearlyFullDisk : testing::Test {
  explicit NearlyFullDisk(std::size_t memory = Recording::kDefaultBudget)
      : recording(made_header(), memory) {
    tell_names(recording);
    tell(recording, 0, 50'000);
    EXPECT_TRUE(eventually([&] { return store.stored_rows() == 50'000; }));
  }
  Folder folder;
  MadeDisk disk;
  Recording recording;
  RunStore store{recording, folder / "a.run", {false, 0, disk.space()}};
};
struct NearlyFullDiskAndLittleMemory : NearlyFullDisk {
  NearlyFullDiskAndLittleMemory() : NearlyFullDisk(4 << 20) {}
};

TEST_F(NearlyFullDisk, StoringPausesInTimeAndResumesWithoutLoss) {
  EXPECT_EQ(store.error_message(), "");
  disk.free = 200 * kMegabyte;
  tell(recording, 50'000, 60'000);
  ASSERT_TRUE(eventually([&] { return !store.error_message().empty(); }));
  const StoreStatus status = store.status();
  EXPECT_NE(store.error_message().find("nearly full, with 200 MB left"), std::string::npos)
      << store.error_message();
  EXPECT_EQ(status.stored_until, made_event(store.stored_rows() - 1).event.at);
  ASSERT_TRUE(eventually([&] { return store.status().unsaved == 60'000 - store.stored_rows(); }));
  EXPECT_EQ(status.lost, 0u);
  EXPECT_EQ(open_run(folder / "a.run")->size(), store.stored_rows()) << "it is whole up to there";
  EXPECT_EQ(fs::file_size(folder / "a.run-wal"), 0u) << "and one file, should the program end now";
  disk.free = 10'000 * kMegabyte;
  ASSERT_TRUE(eventually([&] { return store.error_message().empty(); }));
  tell(recording, 60'000, 70'000);
  store.finish();
  const auto opened = open_run(folder / "a.run");
  EXPECT_EQ(differs_from_made(*opened, 70'000), "");
  EXPECT_TRUE(opened->gaps().empty());
}

TEST_F(NearlyFullDiskAndLittleMemory, DroppedEventsBecomeAGapButCommandsAreKept) {
  disk.free = 0;
  tell(recording, 50'000, 50'001);
  ASSERT_TRUE(eventually([&] { return !store.error_message().empty(); }));
  tell(recording, 50'001, 400'000);
  recording.on_event(command(400'000), {});
  tell(recording, 400'001, 500'000);
  ASSERT_GT(recording.lost_event_count(), 100'000u);
  EXPECT_LT(recording.memory_usage(), std::size_t{8} << 20);
  ASSERT_TRUE(eventually([&] { return store.status().lost > 100'000; }));
  EXPECT_NE(store.error_message().find("events are lost"), std::string::npos)
      << store.error_message();
  disk.free = 10'000 * kMegabyte;
  ASSERT_TRUE(eventually([&] { return store.error_message().empty(); }));
  tell(recording, 500'000, 600'000);
  store.finish();
  const auto opened = open_run(folder / "a.run");
  ASSERT_EQ(opened->gaps().size(), 1u);
  const Gap gap = opened->gaps()[0];
  EXPECT_EQ(gap.cause, Gap::Cause::disk);
  EXPECT_EQ(gap.events, recording.lost_event_count());
  EXPECT_EQ(opened->size() + gap.events, 600'000u) << "each event is there or counted as missing";
  EXPECT_EQ(differs_between_gaps(*opened), "");
  EXPECT_EQ(opened->at(opened->size() - 1).event.id, 600'000u);
  std::size_t commands = 0;
  opened->visit(0, opened->size(), [&](const Event& event, core::BytesView) {
    commands += event.kind == EventKind::command;
  });
  EXPECT_EQ(commands, 1u);
  EXPECT_EQ(opened->digest(), recording.digest());
}

TEST_F(NearlyFullDisk, ARunThatEndsWhilePausedRecordsItsGap) {
  disk.free = 0;
  tell(recording, 50'000, 60'000);
  recording.on_event(command(60'000), {});
  store.finish();
  EXPECT_NE(store.error_message().find("a.run holds the run only up to"), std::string::npos)
      << store.error_message();
  const auto opened = open_run(folder / "a.run");
  EXPECT_EQ(opened->size(), 50'001u);
  EXPECT_EQ(opened->at(50'000).event, command(60'000));
  ASSERT_EQ(opened->gaps().size(), 1u);
  EXPECT_EQ(opened->gaps()[0].events, 10'000u);
}

// With a size limit, the file always stays below it.
TEST(FileLimit, KeepsTheNewestPartCommandsAndWhatIsAroundBookmarks) {
  Folder folder;
  constexpr std::uint64_t kLimit = RunStore::kMinLimit, kRows = 1'000'000;
  Recording recording(made_header(), 8 << 20);
  std::uintmax_t most = 0;
  {
    RunStore store(recording, folder / "a.run", {false, kLimit, disk_space});
    tell_names(recording);
    for (std::uint64_t i = 0; i < kRows; i += 5000) {
      if (i == 100'000) recording.on_event(command(i), {});
      if (i == 300'000) recording.set_bookmarks({{made_event(290'000).event.at, "here", false}});
      tell(recording, i + (i == 100'000), i + 5000);
      std::error_code error;
      most = std::max(most, fs::file_size(folder / "a.run", error) +
                                fs::file_size(folder / "a.run-wal", error));
    }
    store.finish();
    EXPECT_EQ(store.error_message(), "");
  }
  EXPECT_LE(most, kLimit);
  EXPECT_EQ(recording.size(), kRows);
  // In the live run, rows keep their numbers.
  EXPECT_EQ(recording.at(100'000).event, command(100'000));
  EXPECT_EQ(recording.at(290'000).event, made_event(290'000).event);
  EXPECT_EQ(recording.at(200'000).event.kind, EventKind::note)
      << "an empty one stands for what is gone";
  EXPECT_EQ(recording.at(kRows - 1).event, made_event(kRows - 1).event);
  std::uint64_t last = 0;
  recording.visit(0, kRows, [&](const Event& event, core::BytesView) {
    EXPECT_GT(event.id, std::exchange(last, event.id));
  });

  const auto opened = open_run(folder / "a.run");
  EXPECT_GT(opened->size(), 60'000u);
  EXPECT_LT(opened->size(), 600'000u);
  EXPECT_EQ(differs_between_gaps(*opened), "");
  ASSERT_EQ(opened->gaps().size(), 2u) << "before the bookmark, and between it and the newest part";
  EXPECT_EQ(opened->size() + opened->gaps()[0].events + opened->gaps()[1].events, kRows);
  EXPECT_EQ(opened->bookmarks()->size(), 1u);
  const auto holds = [&](std::uint64_t i) {
    const std::size_t row = opened->first_at_or_after(made_event(i).event.at);
    return row < opened->size() && opened->at(row).event.at == made_event(i).event.at;
  };
  EXPECT_TRUE(holds(290'000) && holds(285'000) && holds(kRows - 60'000));
  EXPECT_FALSE(holds(200'000));
  EXPECT_TRUE(holds(100'000)) << "a command";
}

}  // namespace
}  // namespace record
