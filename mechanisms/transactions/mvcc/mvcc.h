// Multiversion concurrency control. The guarantees of each level:
//
//   read_uncommitted A read sees the latest write, committed or not.
//   read_committed   A read sees the latest committed write.
//   snapshot         All reads see what was committed when the transaction began. If two concurrent
//                    transactions write the same key, the first to commit wins and the other aborts
//                    (Berenson and others, A Critique of ANSI SQL Isolation Levels, 1995, section
//                    4.2).
//   serializable     The same, and no pivot: if T1 missed T2's write, T2 missed T3's, and T3
//                    committed first, there may be no serial order for the three, so T2 or T1
//                    aborts (Cahill, Röhm and Fekete, Serializable Isolation for Snapshot
//                    Databases, 2008).
//
// Writes are buffered until the commit. Under read_committed, a change such as `add` then applies
// to the current value, like an SQL UPDATE. A value that the application computed from an earlier
// read is written as is.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/settings.h"
#include "mechanisms/transactions/mvcc/version_store.h"

namespace transactions {

enum class Isolation : std::uint8_t { read_uncommitted, read_committed, snapshot, serializable };
constexpr auto names(Isolation) {
  return std::array<std::string_view, 4>{"read-uncommitted", "read-committed", "snapshot",
                                         "serializable"};
}

struct MvccFlaws {
  bool last_writer_wins{}, ignore_pivots{}, collect_read_versions{};
  FIELDS(MvccFlaws, last_writer_wins, ignore_pivots, collect_read_versions)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"last_writer_wins", "", "", "",
                    "Overwrites what others have committed since the snapshot."},
      core::Setting{"ignore_pivots", "", "", "",
                    "Serializable transactions are not checked for writes that they missed."},
      core::Setting{"collect_read_versions", "", "", "",
                    "Garbage collection ignores transactions that still read old versions."}};
};

struct Change {
  enum class Op : std::uint8_t { put, append, add };
  Op does{};
  std::string value;
  friend bool operator==(const Change&, const Change&) = default;
};
// A key's value after these changes. Empty if an operand is not a number, or is too large.
std::optional<std::string> apply_changes(std::optional<std::string> before,
                                         const std::vector<Change>& changes);

class Mvcc {
 public:
  using Id = std::uint64_t;  // A transaction id.
  struct ReadResult {
    std::optional<std::string> value;
    std::uint64_t writer = 0;  // The writer of this version; 0: none.
    bool own = false;          // The transaction has changed it itself.
    std::uint64_t dirty = 0;   // An uncommitted transaction that has changed it; 0: none.
  };
  using Writes = std::map<std::string, std::string>;

  explicit Mvcc(Isolation isolation = Isolation::serializable, const MvccFlaws& flaws = {})
      : isolation_(isolation), flaws_(flaws) {}

  void set(Isolation isolation, const MvccFlaws& flaws) {
    isolation_ = isolation;
    flaws_ = flaws;
  }
  void begin(Id id);
  bool is_active(Id id) const { return active_.count(id) > 0; }
  ReadResult read(Id id, const std::string& key);
  // All keys in [from, until), of the initial ones only those given. Serializable transactions also
  // detect keys inserted later.
  std::vector<std::pair<std::string, ReadResult>> scan(
      Id id, const std::string& from, const std::string& until,
      const std::vector<std::string>& initial_keys = {});
  // The same, without side effects.
  ReadResult peek(Id id, const std::string& key) const;
  void write(Id id, const std::string& key, Change change);
  // Another transaction has committed a write to this key since the snapshot.
  bool has_write_conflict(Id id, const std::string& key) const;
  // Why it must abort; empty if it may commit now.
  std::string conflict(Id id) const;
  // The values that its changes would produce now.
  Writes writes(Id id) const;
  void commit(Id id, std::uint64_t writer);
  void abort(Id id);
  // Applies writes that were decided elsewhere: during recovery, or by a distributed commit.
  void install(const Writes& writes, std::uint64_t writer);
  void put_version(const std::string& key, Version version);
  void set_initial_data(const storage::InitialData& initial) { store_.set_initial_data(initial); }
  // Drops versions that no snapshot needs.
  void collect_garbage();

  const IndexedVersionStore& store() const { return store_; }
  Timestamp last_commit_timestamp() const { return last_; }
  // As of which commit each running transaction reads; none below snapshot isolation.
  std::map<Id, Timestamp> snapshots() const;
  std::size_t active_count() const { return active_.size(); }
  friend bool operator==(const Mvcc&, const Mvcc&) = default;

 private:
  struct Transaction {
    Timestamp snapshot = 0;
    // From a counter of all begins and ends. `ended` is 0 while it runs.
    std::uint64_t began = 0, ended = 0;
    std::set<std::string> reads;
    std::set<std::pair<std::string, std::string>> scans;  // From, until.
    bool has_read(const std::string& key) const;
    std::map<std::string, std::vector<Change>> changes;
    std::set<Id> missed, missed_by;  // Whose writes it did not see; who did not see its writes.
    bool missed_earlier = false;     // One of `missed` had committed before it did.
    bool doomed = false;             // It missed a write of a pivot that has committed.
    friend bool operator==(const Transaction&, const Transaction&) = default;
  };
  bool has_snapshots() const { return isolation_ >= Isolation::snapshot; }
  bool are_concurrent(const Transaction& t, const Transaction& other) const;
  static void add_rw_conflict(Id reader_id, Transaction& reader, Id writer_id, Transaction& writer);
  bool is_pivot(const Transaction& t) const;
  void prune_finished();
  Timestamp oldest_snapshot() const;

  Isolation isolation_;
  MvccFlaws flaws_;
  IndexedVersionStore store_;
  Timestamp last_ = 0;
  std::uint64_t moments_ = 0;
  std::map<Id, Transaction> active_;
  // Committed, but kept while concurrent transactions may still miss their writes.
  std::map<Id, Transaction> finished_;
};

}  // namespace transactions
