// What a job stores: a consistent cut through its sources, workers and sink.
#pragma once
#include "mechanisms/core/rng.h"
#include "mechanisms/streams/processing/key_sketches.h"
#include "mechanisms/streams/processing/messages.h"
#include "mechanisms/streams/processing/windows.h"

namespace streams {

// What the sink has published. It keeps totals and the newest windows, so it stays small however
// long the job runs.
struct OutputSummary {
  std::uint64_t rows{}, count{}, sum{};
  std::uint64_t checksum{};  // Over all rows, in any order.
  core::TimeWindows windows;
  std::optional<KeySketches> sketches{};
  FIELDS(OutputSummary, rows, count, sum, checksum, windows, sketches)

  void add(const ResultRow& row) {
    ++rows;
    count += row.count;
    sum += row.sum;
    std::uint64_t hash = 0;
    for (const auto part : std::array<std::uint64_t, 5>{row.window.key, row.window.from,
                                                        row.window.until, row.count, row.sum})
      hash = core::Rng(hash ^ part).next();
    checksum += hash;
    add_window_to_picture(windows, row.window, row.count);
    windows.watermark = std::max<core::Duration>(windows.watermark, row.window.until * 1ms);
  }
};

// One record, so that offsets, state and output commit atomically.
struct Checkpoint {
  std::uint64_t number{}, tasks{};
  Query query;  // What ran since the previous checkpoint.
  Snapshot snapshot;
  OutputSummary output;
  FIELDS(Checkpoint, number, tasks, query, snapshot, output)

  // Open windows cannot be converted to another type.
  WindowState window_state_for(const Query& next) const {
    return next.window == query.window ? snapshot.state : WindowState{};
  }
};

}  // namespace streams
