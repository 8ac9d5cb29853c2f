// An archive gives back every moment, whichever of its snapshots are damaged.
#include "mechanisms/storage/backup/archive.h"

#include <gtest/gtest.h>

namespace backup {
namespace {

struct BackupArchive : testing::Test {
  // Six snapshots, of which 1 and 4 are full.
  BackupArchive() {
    archive.initial = {.keys = 5, .value = "initial"};
    core::Rng rng(1);
    for (int second = 0; second < 60; ++second) {
      const core::Time now = core::kStart + std::chrono::seconds(second);
      if (second % 10 == 0) archive.apply(archive.next_snapshot(now, second % 30 == 0, {}));
      LogEntry entry{.at = now, .key = "k" + std::to_string(rng.below(15))};
      if (rng.chance(0.7)) entry.value = std::to_string(second);
      archive.apply(ArchiveChanges{.entries = {entry}});
      history[now] = archive.current;
    }
  }
  void damage(std::uint64_t number) {
    archive.snapshots.at(number).rows.begin()->second = "garbage";
  }
  std::set<std::uint64_t> snapshots_used() const {
    return archive.recover(core::Time::max(), {}).sources.used;
  }

  Archive archive;
  std::map<core::Time, Changes> history;
};

TEST_F(BackupArchive, RecoversEveryMomentWhicheverSnapshotsAreDamaged) {
  const Archive intact = archive;
  for (unsigned damaged = 0; damaged < 32; ++damaged) {
    archive = intact;
    for (unsigned bit = 0; bit < 5; ++bit)
      if ((damaged >> bit & 1) != 0) damage(bit + 2);
    for (const auto& [moment, data] : history) ASSERT_EQ(archive.recover(moment, {}).data, data);
  }
}

TEST_F(BackupArchive, FallsBackToTheSnapshotBeforeADamagedOne) {
  EXPECT_EQ(snapshots_used(), (std::set<std::uint64_t>{4, 5, 6}));
  damage(5);
  EXPECT_EQ(snapshots_used(), (std::set<std::uint64_t>{4}));
  damage(4);
  EXPECT_EQ(snapshots_used(), (std::set<std::uint64_t>{1, 2, 3}));
}

TEST_F(BackupArchive, FindsAChangeThatWasArchivedAfterALaterOne) {
  const core::Time early = core::kStart + std::chrono::seconds(55);
  archive.apply(ArchiveChanges{.entries = {{.at = early, .key = "late", .value = "1"}}});
  EXPECT_EQ(archive.recover(early, {}).data.at("late"), "1");
  EXPECT_FALSE(archive.recover(early - core::Duration(1), {}).data.contains("late"));
}

TEST_F(BackupArchive, ExpiresItsLogWithItsSnapshots) {
  archive.apply(ExpireBackups{.oldest = 4});
  EXPECT_EQ(archive.log.size(), 30u);
  EXPECT_TRUE(archive.recover(core::kStart, {}).sources.used.empty());
  EXPECT_EQ(archive.recover(core::Time::max(), {}).data, archive.current);
}

}  // namespace
}  // namespace backup
