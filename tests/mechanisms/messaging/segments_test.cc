// The on-disk log: offsets and bytes, the index between them, and what checksums detect.
#include <gtest/gtest.h>

#include "mechanisms/messaging/log/durable.h"
#include "mechanisms/messaging/log/segmented_log.h"
#include "tests/mechanisms/said.h"

namespace {

using namespace messaging;

Record record(Offset offset, const std::string& key = "", const std::string& value = "v",
              std::uint32_t more = 0) {
  return {offset, core::Time{}, 0, 0, key, value, more};
}
std::vector<Offset> offsets(const std::vector<Record>& records) {
  std::vector<Offset> all;
  for (const auto& record : records) all.push_back(record.offset);
  return all;
}
std::vector<Offset> read(const SegmentedLog& log, Offset from, Offset until = 1000,
                         std::size_t bytes = 1 << 20) {
  std::optional<Offset> damaged;
  return offsets(log.read(from, until, bytes, damaged));
}

// Three segments: 0..2, 3..5, 6..7.
SegmentedLog three() {
  SegmentedLog log;
  for (Offset i = 0; i < 8; ++i) {
    if (i % 3 == 0) log.roll();
    log.append(record(i));
  }
  return log;
}

TEST(Segments, AreReadFromAnyOffsetAcrossTheirEnds) {
  const SegmentedLog log = three();
  ASSERT_EQ(log.segments().size(), 3u);
  EXPECT_EQ(read(log, 2, 7), (std::vector<Offset>{2, 3, 4, 5, 6}));
  EXPECT_EQ(read(log, 8), std::vector<Offset>{});
}

TEST(Segments, AnIndexPointsIntoLongOnes) {
  Segment segment(0);
  for (Offset i = 0; i < 1000; ++i) segment.append(record(i, "", std::string(100, 'x')));
  EXPECT_GT(segment.index_points(), 20u);
  EXPECT_LT(segment.index_points(), 40u) << "it is sparse";
  Offset first = 0;
  segment.read(777, [&](const Record& r) {
    first = r.offset;
    return false;
  });
  EXPECT_EQ(first, 777u);
}

TEST(Segments, ABatchIsReadWholeOrNotAtAll) {
  SegmentedLog log;
  for (Offset i = 0; i < 6; ++i)
    log.append(record(i, "", "value", static_cast<std::uint32_t>(2 - i % 3)));
  EXPECT_EQ(read(log, 0, 1000, 1), (std::vector<Offset>{0, 1, 2}));
}

TEST(Segments, ADamagedRecordIsDetectedAndEndsReadsFromItsSegment) {
  SegmentedLog log = three();
  ASSERT_NE(log.corrupt(4), nullptr);
  std::optional<Offset> damaged;
  EXPECT_EQ(offsets(log.read(1, 1000, 1 << 20, damaged)), (std::vector<Offset>{1, 2, 3}));
  EXPECT_EQ(damaged, 3u) << "the base of the segment";
  EXPECT_EQ(read(log, 6), (std::vector<Offset>{6, 7})) << "others are as they were";
  EXPECT_EQ(log.corrupt(99), nullptr);
}

TEST(Segments, TruncatingRemovesRecordsAndEpochs) {
  SegmentedLog log = three();
  log.begin({1, 0});
  log.begin({2, 4});
  log.begin({3, 7});
  log.truncate(5);
  EXPECT_EQ(log.end(), 5u);
  EXPECT_EQ(log.last_epoch(), 2u);
  EXPECT_EQ(read(log, 0), (std::vector<Offset>{0, 1, 2, 3, 4}));
}

TEST(Segments, TheEndOfAnEpochIsWhereTheNextBegins) {
  SegmentedLog log = three();
  log.begin({1, 0});
  log.begin({4, 5});
  EXPECT_EQ(log.end_of_epoch(1), (EpochStart{1, 5}));
  EXPECT_EQ(log.end_of_epoch(3), (EpochStart{1, 5})) << "it has never heard of 3";
  EXPECT_EQ(log.end_of_epoch(9), (EpochStart{4, 8}));
}

TEST(Segments, ARestartFindsTheSameLog) {
  LogDurable disk;
  disk.apply(SaveRecords{false, {{1, 0}}, {record(0), record(1)}});
  disk.apply(SaveRecords{true, {}, {record(2), record(3)}});
  disk.apply(SaveRecords{true, {{2, 4}}, {record(4)}});
  disk.apply(DeleteLogPrefix{2, false});
  disk.apply(SaveWatermark{2, 3});
  EXPECT_EQ(disk.log.start(), 2u);
  EXPECT_EQ(said::reread(disk), disk);
}

}  // namespace
