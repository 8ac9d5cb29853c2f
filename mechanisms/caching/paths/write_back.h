// Write-back: a write is acknowledged as soon as it is cached and flushed to the store later,
// coalescing writes to the same key. This is fast, but a crash loses acknowledged writes that were
// not flushed; unflushed_stats() reports how many. Modeled on page caches (Linux's dirty_expire and
// dirty_background thresholds).
//
// Guarantees
//   1. A key is dirty from its first unflushed write until its last write is flushed. Its newest
//      value is kept here meanwhile, so eviction from the cache in front loses nothing.
//   2. A key waits at most `flush_after`, however often it is rewritten, or until `flush_count`
//      keys are waiting.
//   3. A key's flushes stay in order: only one is in flight at a time, and one with an unknown
//      outcome is resent unchanged, with the same number, until the outcome is known. If the store
//      deduplicates by number, it cannot undo a later flush.
//   4. At most `dirty_limit` keys are dirty; writes to other keys are rejected until a flush
//      completes.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace caching {

struct WriteBackFlaws {
  bool forget_rewrite = false;
  bool age_from_last_write = false;
  FIELDS(WriteBackFlaws, forget_rewrite, age_from_last_write)
  static constexpr auto kDeclared = std::array{
      core::Setting{
          "forget_rewrite", "", "", "",
          "A flush marks its key clean even if the key was written again during the flush."},
      core::Setting{"age_from_last_write", "", "", "",
                    "Every write resets its key's flush timer, so a frequently written key is "
                    "never flushed."}};
};

struct WriteBackSettings {
  static constexpr bool kFlattenSettings = true;
  core::Duration flush_after = std::chrono::seconds(1);
  std::uint64_t flush_count = 100;
  std::uint64_t batch = 100;
  std::uint64_t dirty_limit = 10'000;
  WriteBackFlaws flaws;
  FIELDS(WriteBackSettings, flush_after, flush_count, batch, dirty_limit, flaws)
  static constexpr auto kDeclared =
      std::array{core::as_deferral(core::Setting{
                     "flush_after", "0s", "1h", "",
                     "How long a written value waits before it is flushed to the store."}),
                 core::Setting{"flush_count", "1", "1000000", "keys",
                               "Flush early when this many keys are waiting."},
                 core::Setting{"batch", "1", "1000000", "keys", "Maximum keys per flush."},
                 core::as_reserve(core::Setting{
                     "dirty_limit", "1", "10000000", "keys",
                     "Maximum dirty keys; at the limit, writes to other keys are rejected."})};
  std::string conflict() const {
    return flush_count > dirty_limit
               ? "`flush_count` above `dirty_limit` is never reached: writes are refused first"
               : "";
  }
};

class WriteBack {
 public:
  using Settings = WriteBackSettings;
  struct Value {
    std::string value;
    std::uint64_t version = 0;
    bool deleted = false;  // The key must be deleted from the store too.
    FIELDS(Value, value, version, deleted)
  };
  struct Flush {
    std::string key;
    Value value;
    std::uint64_t number = 0;  // Unchanged when resent.
    FIELDS(Flush, key, value, number)
  };
  // What a crash would lose now.
  struct UnflushedStats {
    std::uint64_t keys = 0, writes = 0;
    core::Duration oldest{};  // Age of the oldest unflushed write.
    FIELDS(UnflushedStats, keys, writes, oldest)
  };
  struct Counts {
    std::uint64_t writes = 0, coalesced = 0, flushed = 0, failed = 0, refused = 0;
    std::uint64_t begun = 0;   // Flushes.
    std::uint64_t stored = 0;  // Writes covered by the flushed values.
    FIELDS(Counts, writes, coalesced, flushed, failed, refused, begun, stored)
  };

  explicit WriteBack(const Settings& settings) : settings_(settings) {}

  // Returns false if there are too many dirty keys.
  bool write(const std::string& key, Value value, core::Time now);
  // A dirty key's newest value; nullptr if it is not dirty.
  const Value* find(const std::string& key) const;
  // The flushes that are due, oldest first. Each must be followed by on_flushed(),
  // on_flush_failed() or on_flush_unknown().
  std::vector<Flush> take_due_flushes(core::Time now, core::Rng& rng);
  // When take_due_flushes() will return something, possibly in the past. Empty: not before the next
  // write or on_flushed().
  std::optional<core::Time> next_due() const;
  void on_flushed(const std::string& key);
  // Not stored: the key is requeued with its original age.
  void on_flush_failed(const std::string& key);
  void on_flush_unknown(const std::string& key);  // The outcome is unknown.
  // The cache in front evicted the key, so it is flushed next.
  void on_evicted(const std::string& key);
  void reconfigure(const Settings& settings) { settings_ = settings; }

  UnflushedStats unflushed_stats(core::Time now) const;
  // Calls visit(key, newest value, time of its first waiting write if any, number of writes at
  // risk).
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (const auto& [key, dirty] : dirty_) {
      const std::uint64_t flying = dirty.flying ? dirty.flying->writes : 0;
      const std::optional<core::Time> since =
          dirty.waiting ? std::optional(dirty.waiting->since) : std::nullopt;
      visit(key, (dirty.waiting ? dirty.waiting : dirty.flying)->value, since,
            flying + (dirty.waiting ? dirty.waiting->writes : 0));
    }
  }
  std::uint64_t dirty_count() const { return dirty_.size(); }
  const Counts& counts() const { return counts_; }
  friend bool operator==(const WriteBack&, const WriteBack&) = default;

 private:
  struct Write {
    Value value;
    core::Time since;          // Time of its first write.
    std::uint64_t writes = 0;  // Number of coalesced writes.
    std::int64_t place = 0;    // Position in queue_ while waiting.
    bool hurried = false;
    std::uint64_t number = 0;  // The flush's number, once in flight.
    FIELDS(Write, value, since, writes, place, hurried, number)
  };
  struct DirtyEntry {
    std::optional<Write> waiting, flying;  // At least one is set. flying: being flushed.
    friend bool operator==(const DirtyEntry&, const DirtyEntry&) = default;
  };
  void enqueue(const std::string& key, Write& write, std::int64_t place);

  Settings settings_;
  std::map<std::string, DirtyEntry> dirty_;
  std::map<std::int64_t, std::string> queue_;  // Keys with a waiting write, oldest first.
  std::int64_t first_ = 0, last_ = 0;          // The range of positions assigned so far.
  std::set<std::string> unsure_;               // Keys whose flush must be resent.
  Counts counts_;
};

}  // namespace caching
