// Reads the change feed of any store. It follows the log of each of the store's nodes
// (core/local_store/change_log.h), and passes on the first copy of each change, as Debezium does for
// Cassandra. So it needs no leader, and misses nothing while any replica of a change survives.
//
// Guarantees
//   1. Once the store is quiet, the last change that was passed on for a key has the key's value.
//   2. If the store orders its writes, each is passed on once, and those of one key in their order.
//      A reader that is very far behind, or can reach only replicas that have skipped some, gets the
//      latest alone.
//   3. The messages of an outbox are known by their IDs for at least 50,000 more. After that, the version of
//      their change tells, if the store orders its writes. That misses a message in one case: all that time, the
//      reader could reach only replicas whose snapshot had hidden the write, which left the value as it was.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/storage/feed/feed_state.h"

namespace feed {

enum class ReaderTimer : std::uint8_t { ask_again };  // Per source.
constexpr auto names(ReaderTimer) { return std::array<std::string_view, 1>{"ask_again"}; }

// For a group that reads a feed: which of its connections leads to the store, and why none may.
std::size_t find_store(std::span<const core::Connection> connections);
std::string store_error(std::span<const core::Connection> connections);

class FeedReader {
 public:
  struct News {
    std::vector<storage::FeedEntry> entries;
    storage::Outbox messages;  // Even of changes that a later one has overtaken.
    FeedProgress progress;     // For save(), once nothing can lose the entries any more.
  };

  FeedReader(const std::vector<core::NodeId>& sources, FeedState saved);

  // It reads on without a limit, or up to these cursors, or not at all if there are none.
  void read_until(core::Step& step, std::optional<Cursors> limits);
  std::optional<News> on_batch(core::Step& step, core::NodeId from, const storage::ChangeBatch& m);
  void on_timer(core::Step& step, core::Timer<ReaderTimer> timer);
  // In the order in which they were read. The owner's Durable applies the write to its FeedState.
  void save(core::Step& step, const FeedProgress& progress);
  const Cursors& saved_cursors() const { return saved_; }

 private:
  void ask(core::Step& step, core::NodeId source);
  bool must_wait(core::Step& step, core::NodeId source, const storage::ChangeBatch& batch);

  FeedState state_;  // As of what it has read, which may be ahead of the disk.
  Cursors saved_;    // One for each source.
  std::optional<Cursors> limits_ = Cursors{};
  std::map<core::NodeId, core::Time> waiting_since_;  // The sources whose next batch has a copy.
};

}  // namespace feed
