// The changes that one node of a store has committed, in its order, for those who read its feed. Like a
// replication slot in PostgreSQL, the log keeps an entry until every reader has saved it.
//
// Guarantees
//   1. A change that is in the store after a crash is also in the log, or will be applied again.
//   2. A change that the protocol applies again after a restart is logged only once.
//   3. A reader that is far behind, or has lost its place, still gets the latest value of every key.
//
// The log stays small while a reader is away: beyond kMaxEntries, it keeps only each key's latest.
// The messages of an outbox are never given up, so only the disk limits those.
#pragma once
#include <map>

#include "mechanisms/core/local_store/feed_messages.h"
#include "mechanisms/core/step.h"

namespace storage {

inline constexpr core::Metric kFeedBacklog{
    "storage_feed_backlog", core::Metric::Kind::gauge, "changes",
    "Changes that some reader of the feed has not saved yet.", core::BetterDirection::lower};

struct AppendChanges {
  std::vector<FeedEntry> entries{};
  std::uint64_t trimmed{};
  FIELDS(AppendChanges, entries, trimmed)
};

struct SavedChangeLog {
  static constexpr std::uint64_t kMaxEntries = 10'000, kMaxDeletedKeys = 10'000;

  std::uint64_t log{};  // As in FeedCursor. 0: the disk is new.
  std::uint64_t last{};
  std::uint64_t trimmed{};  // The entries up to this number are gone.
  std::map<std::uint64_t, FeedEntry> entries{};
  std::map<std::string, FeedEntry> latest{};            // By key, even if it was trimmed.
  std::map<std::uint64_t, std::string> deleted_keys{};  // Those among them, by entry.
  std::uint64_t compact_above = kMaxEntries;
  FIELDS(SavedChangeLog, log, last, trimmed, entries, latest, deleted_keys, compact_above)

  void append(const FeedEntry& entry);
  void trim(std::uint64_t number);
  void apply(const AppendChanges& write);
};

enum class FeedTimer : std::uint8_t { answer_readers };
constexpr auto names(FeedTimer) { return std::array<std::string_view, 1>{"answer_readers"}; }

class ChangeLog {
 public:
  ChangeLog(std::size_t reader_count, SavedChangeLog saved)
      : reader_count_(reader_count), state_(std::move(saved)) {}

  bool has_readers() const { return reader_count_ > 0; }
  void start(core::Step& step);
  void add(core::Step& step, Change change);
  // Adds what is not on disk yet to the writes of this step.
  bool has_unsaved_entries() const { return !unsaved_.empty(); }
  void save(core::Step& step);

  void on_read(core::Step& step, core::NodeId from, const ReadChanges& m);
  void answer_readers(core::Step& step);

 private:
  struct Reader {
    std::optional<ReadChanges> request{};  // Not answered yet.
    std::uint64_t saved = 0;
    core::Duration
        ahead{};  // Its clock is at least this far ahead, which its entries' times make up for.
    bool has_copy = false;  // It has lost its place, and all keys were appended for it.
  };

  bool is_news(const Change& change) const;
  void append(core::Step& step, Change change);
  bool is_in_log(const FeedCursor& cursor) const;
  ChangeBatch next_batch(const ReadChanges& request) const;
  void schedule_answers(core::Step& step);

  std::size_t reader_count_;
  SavedChangeLog state_;
  std::vector<FeedEntry> unsaved_;          // The last entries of `state_`.
  std::map<core::NodeId, Reader> readers_;  // Those that have asked since the node started.
  bool is_timer_set_ = false;
};

}  // namespace storage
