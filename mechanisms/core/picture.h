// The picture vocabulary: the few elements from which a node builds the picture of its insides. The
// stage draws them small and the inspector large, and neither knows which mechanism they come from.
//
//   inline core::Picture picture(const Insides& shown) { return {.workers = shown.work}; }
//   inline core::Ring ring(const Insides& shown) { return partitioning::make_ring_picture(shown.owners); }
//
// These functions are declared next to a node's Insides (step.h) and found there. The second is
// slower and used only for the large picture. Add a new element only when two mechanisms need it.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/production_views.h"
#include "mechanisms/core/time.h"

namespace core {

// A worker pool and its queue.
struct WorkerStats {
  std::uint32_t busy{}, count{};
  std::uint32_t queued{}, room{};
  FIELDS(WorkerStats, busy, count, queued, room)
};

// The tail of a log. Entries up to `commit` are final.
struct LogTail {
  std::uint64_t last{}, commit{};
  std::vector<std::uint64_t> epochs{};  // Of the last entries; empty if the log has no epochs.
  std::vector<std::string> texts{};     // Their contents, such as `k3=7`: one each, or none.
};

// One value of a key: write `number` from node `by`. With kNobody, writes are only numbered.
struct KeyValue {
  std::string text;
  NodeId by{};
  std::uint64_t number{};
  FIELDS(KeyValue, text, by, number)
};
// A key's stored state. Multiple values are siblings from concurrent writes. `writes` grows with
// each known write, so that replicas can be compared.
struct KeyState {
  std::string key;
  std::uint64_t writes{};
  std::vector<KeyValue> values;
  FIELDS(KeyState, key, writes, values)
};
struct KeysSummary {
  std::uint64_t count{};
  std::vector<KeyState> newest{};  // The most recently changed keys.
  std::string hottest{};           // The most requested key.
};

// The owner of one part of the key space. Parts are in key order; on a ring they wrap around.
struct KeySpaceShare {
  static constexpr std::uint32_t kWhole = 1'000'000;
  NodeId owner{};
  std::uint32_t until{};  // Where it ends, out of kWhole.
  FIELDS(KeySpaceShare, owner, until)
};
struct Ring {
  struct Key {
    std::string name;
    std::uint32_t at{};
    std::vector<NodeId> owners;
  };
  std::vector<KeySpaceShare> shares{};
  std::vector<Key> keys{};  // The positions of some sample keys.
  bool scattered = false;   // Hash modulo the node count: if one leaves, nearly all keys move.
};

// Ordered from light to dark in a strip.
enum class BreakerViewState : std::uint8_t { closed, half_open, open };
constexpr auto names(BreakerViewState) {
  return std::array<std::string_view, 3>{"closed", "half_open", "open"};
}
// A breaker on the path to another node, or to all nodes like it.
struct BreakerView {
  NodeId to{};
  BreakerViewState state{};
  bool all{};
  FIELDS(BreakerView, to, state, all)
};

// The recent calls that the breaker evaluates. It opens when `limit` percent of them have failed.
struct BreakerCallStats {
  NodeId to{};
  bool all{};
  std::uint32_t calls{}, failed{}, slow{}, limit{};
  FIELDS(BreakerCallStats, to, all, calls, failed, slow, limit)
};

// A bound on concurrent calls to a node (a bulkhead) or, with kNobody, on the requests admitted
// here (a limit).
struct AdmissionLimit {
  NodeId to{};
  std::uint32_t inside{}, room{};
  std::uint32_t kept_out{};  // Recently rejected, or waiting.
  bool a_second{};           // `room` is a rate.
  FIELDS(AdmissionLimit, to, inside, room, kept_out, a_second)
};

// A node's view of another node.
enum class Belief : std::uint8_t { alive, suspected, dead };
constexpr auto names(Belief) {
  return std::array<std::string_view, 3>{"alive", "suspected", "dead"};
}
struct PeerView {
  NodeId node{};
  Belief belief{};
  FIELDS(PeerView, node, belief)
};

// A node's clock correction and its remaining error bound.
struct ClockCorrection {
  Duration correction{}, error{};
  Duration wait{};  // How long its last commit waited for that error to pass.
};

// The top left corner of a search tree, level by level from the root. A node with n keys has n + 1
// children in the next level.
struct Tree {
  using Node = std::vector<std::string>;
  std::uint64_t keys{};
  std::vector<std::vector<Node>> levels{};
  FIELDS(Tree, keys, levels)
};

// A row of a lock table. Each holder or waiter is a name and a mode, such as `T12 X`, or
// empty for the node itself.
struct LockRow {
  std::string key;  // Empty: the lock on all keys.
  std::vector<std::string> held, waiting;
  FIELDS(LockRow, key, held, waiting)
};
// An edge of the wait-for graph.
struct WaitEdge {
  std::string waiter, blocker;
  FIELDS(WaitEdge, waiter, blocker)
};

// An overview of a log of any length, with each reader's position.
struct ReaderCursor {
  std::string reader;
  std::uint64_t at{};
  FIELDS(ReaderCursor, reader, at)
};
struct LogOverview {
  std::string name;
  std::uint64_t start{}, readable{}, end{};
  std::vector<ReaderCursor> cursors{};
  FIELDS(LogOverview, name, start, readable, end, cursors)
};

// Event-time windows. Those that end before the watermark are closed.
struct TimeWindow {
  Duration from{}, until{};
  std::uint64_t events{};
  FIELDS(TimeWindow, from, until, events)
};
struct TimeWindows {
  std::vector<TimeWindow> newest{};
  Duration watermark{};
  FIELDS(TimeWindows, newest, watermark)
};

// A measured value with its error bar, next to the true value.
struct ErrorBar {
  double value{}, error{}, truth{};
  std::string unit;
};

// A filter or a sketch: what it has found, and its relative error beside the one that theory predicts.
struct Accuracy {
  std::string name;
  std::string result, result_caption;
  double measured{}, expected{};
  std::string formula;
};

// Files that belong together, such as one level of a tree.
struct FileView {
  enum class State : std::uint8_t { saved, in_memory, recovered, damaged };
  std::string name;
  std::string contents{};  // `120 keys`
  State state{};
};
struct FileGroup {
  std::string name;
  std::string note{};
  std::vector<FileView> files{};
};

// `1 key`, `120 keys`
inline std::string counted(std::uint64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

// What a key holds now, such as an account's balance.
struct StoredValue {
  std::string key, text;
};

// A node's copy of a text that people type into. The node takes the commands `type "TEXT"`,
// `erase COUNT` (backwards), and `cursor` with a position in bytes, `left` or `right`.
struct TextRun {
  std::string text{};
  NodeId author{};
  bool unshared{};  // No other node is known to have it.
  FIELDS(TextRun, text, author, unshared)
};
struct Document {
  std::vector<TextRun> runs{};
  std::uint64_t cursor{};
  std::string merge_setting{};  // The setting that chooses how copies are merged, if any.
};

// A node's part in a transaction over several nodes.
enum class CommitStage : std::uint8_t { running, in_doubt, precommitted, committed, aborted };
constexpr auto names(CommitStage) {
  return std::array<std::string_view, 5>{"running", "in_doubt", "precommitted", "committed",
                                         "aborted"};
}
struct CommitState {
  std::uint64_t id{};  // Later transactions have higher ones.
  NodeId coordinator{};
  CommitStage stage{};
  FIELDS(CommitState, id, coordinator, stage)
};

// A node's copy of a range, shard or partition.
enum class CopyRole : std::uint8_t { leader, owner, follower, leaderless, lagging, arriving };
constexpr auto names(CopyRole) {
  return std::array<std::string_view, 6>{"leader",     "owner",   "follower",
                                         "leaderless", "lagging", "arriving"};
}
struct ShardCopy {
  static constexpr std::size_t kMaxShown = 48;  // By one node.
  std::uint64_t id{};
  CopyRole role{};
  std::string first_key{};  // If keys are kept in order.
  std::uint32_t load{};     // Requests per second, if they are counted.
  FIELDS(ShardCopy, id, role, first_key, load)
};
struct ShardCopies {
  std::string noun{};  // `range`
  std::vector<ShardCopy> copies{};
};

struct Picture {
  std::optional<WorkerStats> workers{};
  std::optional<LogTail> log{};
  std::vector<BreakerView> switches{};  // Only those that are not closed.
  std::vector<PeerView> members{};      // Only those not considered alive.
  std::optional<ClockCorrection> clock{};
  std::optional<KeysSummary> keys{};
  std::optional<Ring> ring{};  // Only in the large picture.
  std::vector<BreakerCallStats> results{};
  std::vector<AdmissionLimit> gates{};
  std::optional<Tree> tree{};
  std::vector<LockRow> locks{};
  std::vector<WaitEdge> waits{};
  std::vector<LogOverview> strips{};
  std::optional<TimeWindows> windows{};
  std::optional<ErrorBar> estimate{};
  std::vector<Accuracy> accuracy{};
  std::vector<FileGroup> files{};
  std::vector<StoredValue> values{};
  std::optional<Document> document{};
  std::vector<CommitState> commits{};  // The open ones, and the latest that have ended.
  ShardCopies placement{};
  std::optional<SearchResult> search{};
  std::vector<RequestView> trace{};  // Each span is followed by its children.
  std::vector<ObjectiveView> objectives{};
  std::vector<AlertingRule> rules{};
  std::optional<SoftwareVersion> version{};
  std::vector<Comparison> comparisons{};
  std::vector<RouteCounts> routes{};
};

}  // namespace core
