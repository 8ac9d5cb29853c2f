// The job polls its workers, and they fetch from the sources. Events, watermarks and barriers come
// back in batches, in order.
#pragma once
#include "mechanisms/streams/processing/query.h"

namespace streams {

// One attempt to run the job. Every recovery and every rescaling starts a new one, with a higher
// epoch.
struct AttemptEpoch {
  std::uint64_t epoch{};
  FIELDS(AttemptEpoch, epoch)
};

// How far a source has read.
struct SourcePosition {
  std::uint64_t offset{};
  Millis watermark{};
  FIELDS(SourcePosition, offset, watermark)
};

// Separates the events that belong to a checkpoint from those after it.
struct Barrier {
  SourcePosition position;
  EventLog input;  // Since the previous barrier. Only the invariant reads it.
  FIELDS(Barrier, position, input)
};

// One worker's share of an attempt.
struct TaskAssignment {
  static constexpr std::uint32_t kMaxTasks = 64, kMaxBuffer = 100'000;
  Query query;
  std::uint32_t index{}, count{}, buffer{};
  bool reads_topics{};  // The job itself is one more source, the last.
  FIELDS(TaskAssignment, query, index, count, buffer, reads_topics)
  bool valid() const {
    return query.valid() && index < count && count <= kMaxTasks && buffer <= kMaxBuffer;
  }
};

struct Snapshot {
  std::vector<Barrier> barriers;  // One for each source. Empty before the first checkpoint.
  WindowState state;
  FIELDS(Snapshot, barriers, state)
  SourcePosition position(std::size_t source) const {
    return source < barriers.size() ? barriers[source].position : SourcePosition{};
  }
};

struct EventBatch {
  Millis watermark{};  // No later batch holds an older event.
  std::optional<Barrier> barrier{};
  std::vector<Event> events{};
  FIELDS(EventBatch, watermark, barrier, events)
  std::size_t credit_cost() const { return std::max<std::size_t>(1, events.size()); }
};

struct RowBatch {
  std::vector<ResultRow> rows{};
  std::optional<Snapshot> snapshot{};  // The barrier, on its way from a worker to the sink.
  FIELDS(RowBatch, rows, snapshot)
  std::size_t credit_cost() const { return rows.size(); }
};

struct FetchEvents {
  std::uint64_t epoch{}, next{}, credit{};
  std::uint64_t checkpoint{};  // The newest that the job has asked for in this attempt; 0: none.
  TaskAssignment task;
  SourcePosition start;
  FIELDS(FetchEvents, epoch, next, credit, checkpoint, task, start)
};
struct Events {
  std::uint64_t epoch{}, first{};
  std::vector<EventBatch> batches;
  FIELDS(Events, epoch, first, batches)
};

struct PollResults {
  std::uint64_t epoch{}, next{}, checkpoint{};
  // The worker has replied in this epoch. Sent until then. A spare worker gets neither.
  bool deployed{};
  std::optional<TaskAssignment> task{};
  Snapshot restore{};
  FIELDS(PollResults, epoch, next, checkpoint, deployed, task, restore)
};
struct WindowResults {
  std::uint64_t epoch{}, first{};
  std::vector<RowBatch> batches;
  FIELDS(WindowResults, epoch, first, batches)
};

// The sender cannot continue this attempt or any earlier one: it has lost its state, or has joined
// a newer attempt.
struct AttemptFailed {
  std::uint64_t epoch{};
  FIELDS(AttemptFailed, epoch)
};

}  // namespace streams
