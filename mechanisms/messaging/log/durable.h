// The state of a log replica that survives a crash.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/log/segmented_log.h"

namespace messaging {

struct SaveRecords {
  bool new_segment{};
  std::vector<EpochStart> epochs;
  std::vector<Record> records;
  FIELDS(SaveRecords, new_segment, epochs, records)
};
// Removes the records at and after this offset.
struct DeleteLogSuffix {
  Offset end{};
  FIELDS(DeleteLogSuffix, end)
};
// Removes the records before this offset, or the whole log.
struct DeleteLogPrefix {
  Offset start{};
  bool anew{};
  FIELDS(DeleteLogPrefix, start, anew)
};
// A compacted, repaired or additional segment.
struct SaveSegment {
  Offset base{}, end{};
  core::Bytes data;
  FIELDS(SaveSegment, base, end, data)
};
struct SaveWatermark {
  Epoch epoch{};  // From now on, this replica rejects earlier epochs.
  Offset watermark{};
  FIELDS(SaveWatermark, epoch, watermark)
};

struct LogDurable {
  SegmentedLog log;
  SaveWatermark marks;

  using Writes =
      core::Types<SaveRecords, DeleteLogSuffix, DeleteLogPrefix, SaveSegment, SaveWatermark>;
  void apply(const SaveRecords& save) {
    if (save.new_segment) log.roll();
    for (const auto& epoch : save.epochs) log.begin(epoch);
    for (const auto& record : save.records) log.append(record);
  }
  void apply(const DeleteLogSuffix& save) { log.truncate(save.end); }
  void apply(const DeleteLogPrefix& save) {
    save.anew ? log.restart(save.start) : log.drop_before(save.start);
  }
  void apply(const SaveSegment& save) { log.put(Segment(save.base, save.end, save.data)); }
  void apply(const SaveWatermark& save) { marks = save; }
  void write_snapshot(core::Step& step) const {
    step.persist(marks);
    step.persist(DeleteLogPrefix{.start = log.start(), .anew = true});
    step.persist(SaveRecords{.new_segment = false, .epochs = log.epochs(), .records = {}});
    for (const auto& segment : log.segments())
      step.persist(
          SaveSegment{.base = segment.base(), .end = segment.end(), .data = segment.data()});
  }
  friend bool operator==(const LogDurable&, const LogDurable&) = default;
};

}  // namespace messaging
