// Checks client histories in the background. Each frame copies a few operations from the recording,
// and a separate thread checks them, because a search can take minutes and a frame must take under
// five milliseconds.
#pragma once
#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "app/library/background_task.h"
#include "labs/analysis/check/isolation/anomaly_graph.h"
#include "labs/analysis/check/promise.h"
#include "labs/engine/record/recording.h"

namespace window {

// A recorded invocation or completion of a client operation, or the quiet marker.
struct OperationEvent {
  enum class Kind : std::uint8_t { begins, ends, quiet } what{};
  core::Invocation invocation;  // For an invocation.
  core::Completion completion;  // For a completion.
  std::size_t row = 0;
  core::Time at{};
};

// A recording's client operations so far. Full blocks are immutable, so copying the log for another
// thread only copies pointers.
class OperationLog {
 public:
  static constexpr std::size_t kBlock = 1024;
  using Block = std::vector<OperationEvent>;
  struct Snapshot {
    std::vector<std::shared_ptr<const Block>> blocks;
    std::size_t size = 0;
    std::string missing;  // What the recording is missing; if set, nothing can be checked.
  };

  // Reads at most `budget` rows, up to `until`. Returns true once all have been read.
  bool read_recording(const record::Recording& run, std::size_t until, std::size_t budget);
  void clear_state() { *this = {}; }
  std::size_t size() const { return size_; }
  std::size_t rows_read() const { return rows_; }
  // Whether the operations send and poll messages; nothing before the first one.
  std::optional<bool> is_messaging_workload() const { return messages_; }
  Snapshot take_snapshot() const;

 private:
  void add(OperationEvent event);
  std::vector<std::shared_ptr<const Block>> full_;
  std::shared_ptr<Block> last_;
  std::size_t size_ = 0, rows_ = 0;
  std::uint64_t last_id_ = 0;  // ID of the last event read.
  std::string missing_;
  std::optional<bool> messages_;
};

// The part of a history to check, with each operation's position in the recording.
struct HistoryExcerpt {
  struct RowRange {
    std::size_t begin_row = static_cast<std::size_t>(-1), end_row = static_cast<std::size_t>(-1);
    core::Time at{}, end{};
  };
  check::History history;
  std::vector<RowRange> places;  // One per operation; synthetic initial ones have no rows.
  std::size_t operations = 0;    // Without those.
  std::size_t left_out = 0;      // Earlier ones.
  std::string trouble;           // Set if the recording holds no valid history.
};
// The `last` most recent operations, or all (0). For linearizability, which depends on real-time
// order, earlier history is summarized per key by the last point at which its value was certain: an
// operation with no concurrent access to the key. A violation in the excerpt is therefore a
// violation of the whole history, but one that involves omitted operations is missed. For the other
// promises, operations that depend on omitted ones are omitted too.
HistoryExcerpt make_excerpt(const OperationLog::Snapshot& log, std::size_t last,
                            check::Promise promise);

// A check's result, formatted for display.
struct CheckResult {
  struct Operation {
    std::string words;
    std::uint64_t process = 0;  // As named in the text.
    HistoryExcerpt::RowRange place;
    bool offends = false;  // The operation that cannot be ordered.
  };
  check::Promise promise{};
  check::Verdict::Answer answer{};
  std::string reason;
  std::vector<Operation> operations;  // The operations that the reason refers to.
  isolation::AnomalyGraph graph;      // For transactions: their dependencies.
  std::size_t judged = 0, left_out = 0;
  std::size_t entries = 0;  // Size of the log that was checked.
  core::Time until{};       // Time of the last entry checked.
  double seconds = 0;
};
CheckResult check_guarantee(const OperationLog::Snapshot& log, std::size_t last,
                            check::Promise promise, const std::atomic<bool>& stop);

// Checks the promises one after another.
using CheckTask = library::BackgroundTask<std::vector<CheckResult>>;
std::unique_ptr<CheckTask> start_checks(OperationLog::Snapshot log, std::size_t last,
                                        std::vector<check::Promise> promises);

}  // namespace window
