// Reads one partition of the input, filters and maps its events, and routes them to the workers by
// key. job.h has the overview.
//
// An event is late if it is behind the watermark of its own partition. Flink decides that at the
// window, where it depends on how the partitions happen to interleave. Deciding it here means that
// a replay drops exactly the same events.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/streams/processing/channel.h"
#include "mechanisms/streams/processing/messages.h"
#include "mechanisms/streams/processing/metrics.h"

namespace streams {

class PartitionReader {
 public:
  // Begins the attempt that this fetch belongs to.
  void rewind(core::Step& step, const FetchEvents& m);
  void stop() { outboxes_.clear(); }
  bool has_task(std::size_t index) const { return index < outboxes_.size(); }
  // For a task that it has. The log ends at the offset `end`.
  Events serve(core::Step& step, const FetchEvents& m, const EventLog& log, std::uint64_t end);
  void report_metrics(core::Step& step, std::uint64_t end) const;

  std::uint64_t offset() const { return position_.offset; }
  std::uint64_t barrier_offset() const { return barrier_offset_; }

 private:
  bool is_backpressured() const;
  void read_batch(core::Step& step, const EventLog& log, std::uint64_t end);
  void inject_barrier(const EventLog& log);

  TaskAssignment task_;
  // By task. Empty after a crash, until the next attempt.
  std::vector<Outbox<EventBatch>> outboxes_;
  SourcePosition position_;
  std::uint64_t checkpoint_ = 0, barrier_offset_ = 0;  // For the last barrier.
};

}  // namespace streams
