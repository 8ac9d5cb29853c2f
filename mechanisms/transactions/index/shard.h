// One shard of a table with a secondary index. Rows are sharded by key, and a find asks for them by
// value (Kleppmann, Designing Data-Intensive Applications, 2017, chapter 6). settings.h lists the
// kinds of index and what each costs.
//
// With a global index a write takes two phases. The row's shard locks the old and the new entry,
// commits the row, and then sets the entries. A find waits for locked entries. Only a row's shard
// ever locks its entries, so no vote can fail, and a restart rolls forward.
//
// Guarantees
//   1. Gets and puts are linearizable.
//   2. An entry of the global index that is not locked agrees with its row. With global-async, and
//      while a new global index is being filled, it may disagree until the row's shard has emptied
//      its outbox.
//
// writes.cc maintains rows and index, finds.cc searches them.
#pragma once
#include <set>
#include <span>

#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/transactions/index/b_plus_tree.h"
#include "mechanisms/transactions/index/durable.h"
#include "mechanisms/transactions/index/settings.h"

namespace indexes {

enum class TimerKind : std::uint8_t {
  outbox,  // Send what the global index has not acknowledged.
  search,  // The oldest search has read all that it needs.
};
constexpr auto names(TimerKind) { return std::array<std::string_view, 2>{"outbox", "search"}; }

class Shard {
 public:
  using Messages = core::Types<Query, Search, SearchReply, SetEntry, SetEntryAck>;
  using Timers = core::Types<TimerKind>;
  using Durable = indexes::Durable;
  using Settings = indexes::Settings;
  using Step = core::Step;
  struct Insides {
    std::uint64_t rows{}, entries{}, searches{};
    core::Tree index;
    FIELDS(Insides, rows, entries, searches, index)
    friend core::Picture picture(const Insides& shown) { return {.tree = shown.index}; }
  };
  struct Invariants {
    static std::string after(std::span<const Shard* const> nodes, std::size_t stepped);
  };
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"damage", "Corrupt the index: its tree loses every other entry."},
      core::AdminCommand{"verify", "Compare the index tree with the data that it is built from."},
      core::AdminCommand{"reindex", "Rebuild the index tree."}};
  static constexpr std::array kMetrics{&metrics::kRead, &metrics::kWritten, &metrics::kBacklog,
                                       &metrics::kCorrupt};

  Shard(const core::Roster& roster, const Settings& settings, Durable durable)
      : roster_(roster), settings_(settings), data_(std::move(durable)) {}
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Query& m);
  void on_message(Step& step, core::NodeId from, const Search& m);
  void on_message(Step& step, core::NodeId from, const SearchReply& m);
  void on_message(Step& step, core::NodeId from, const SetEntry& m);
  void on_message(Step& step, core::NodeId from, const SetEntryAck& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const {
    return {data_.rows.size(), tree_.size(), searches_.size(), tree_.picture()};
  }
  core::RoleInfo role_info() const { return {"shard", 0}; }
  void list_rows(storage::Listing& rows) const;

 private:
  struct PendingFind {
    core::NodeId client;
    Query query;
    bool blocked = false;  // By a locked entry.
    std::set<core::NodeId> awaited{};
    std::vector<std::string> keys{};
  };
  struct QueuedSearch {
    core::NodeId from;
    SearchReply reply;
    core::Duration takes;
  };

  bool has_global_index() const { return settings_.index >= IndexType::global; }

  void handle_put(Step& step, core::NodeId client, const Query& query);
  void commit_if_locked(Step& step, const std::string& key);
  void commit(Step& step, const Query& query);
  void reconcile_global_index(Step& step, SaveChanges update);
  void save(Step& step, SaveChanges update);
  void send_outbox(Step& step);
  std::vector<Entry> affected_entries(const Query& write) const;

  void start_find(Step& step, PendingFind& find);
  void search(Step& step, core::NodeId from, const Search& asked, bool in_tree);
  bool is_initial_value(const std::string& value) const;
  std::vector<std::string> initial_keys(const std::string& from, const std::string& until,
                                        std::size_t limit) const;
  std::vector<std::string> tree_keys() const;
  void rebuild_tree();

  core::Roster roster_;
  Settings settings_;
  Durable data_;
  transactions::BPlusTree tree_;                 // The local index, or its share of the global one.
  std::map<std::string, core::NodeId> writers_;  // By key: the client that waits for its write.
  std::map<std::uint64_t, PendingFind> finds_;   // By operation.
  std::vector<QueuedSearch> searches_;           // It does one at a time.
  bool outbox_armed_ = false;
  std::vector<Entry> changed_;  // For the invariant: the entries that the last change concerned.
};

}  // namespace indexes
