// One key's history across the cluster: which replica held which value when, what clients did with
// it, and which reads were stale. Read from the facts that nodes report
// (mechanisms/core/key_fact.h).
#pragma once
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "labs/engine/record/recording.h"
#include "mechanisms/core/key_fact.h"
#include "mechanisms/core/operation.h"

namespace requests {

struct ReplicaValue {
  core::Time since{};
  std::string value;    // Siblings are separated by ` | `. Empty: the node has no copy.
  std::size_t row = 0;  // Of the fact.
  // Indices into accesses(): the client write behind each sibling, where it is known.
  std::vector<std::size_t> writes{};
  // A log entry is only a proposal until the node knows that it is committed, and may be discarded
  // instead. Other writes count at once. Time::max(): it has not happened.
  core::Time committed = since, discarded = core::Time::max();
};
struct KeyAccess {
  core::NodeId client{};
  core::Time at{}, end = core::Time::max();  // Time::max(): it has not ended.
  core::Function function{};
  std::string value;  // What was written, or what was read.
  core::Outcome outcome = core::Outcome::unknown;
  std::size_t row = 0;  // Where it began.
  // For a read: how long a newer value had been acknowledged when it began; 0: not stale. Computed
  // only for keys that see nothing but puts and reads.
  core::Duration stale{};
  // Of a write: 1 for the first write of the key, 2 for the next, and so on.
  std::size_t version = 0;
};

// Grows as the run does.
class KeyHistory {
 public:
  explicit KeyHistory(std::string key) : key_(std::move(key)) {}

  // Reads up to the given number of further rows; false: there are more.
  bool scan_more_rows(const record::Recording& run, std::size_t rows,
                      std::size_t at_most = 200'000);
  const std::string& key() const { return key_; }
  // By node, in order; each value lasts until the next one is committed.
  const std::map<core::NodeId, std::vector<ReplicaValue>>& replica_values() const {
    return copies_;
  }
  const std::vector<KeyAccess>& accesses() const { return uses_; }  // In start order.

 private:
  // A log entry that is neither committed nor discarded yet.
  struct Proposal {
    record::NameId part = 0;  // The part of the node whose log it is in.
    std::uint64_t index = 0;
    std::size_t value = 0;  // Its place among the node's values.
  };

  void on_fact(std::size_t row, const record::Event& e, const core::KeyFact& fact);
  bool resolve_proposals(const record::Event& e, const core::KeyFact& fact);
  std::string_view current_value(core::NodeId node) const;
  std::vector<std::size_t> writes_of_value(const std::string& value) const;
  void begin(std::size_t row, const record::Event& e, core::BytesView body);
  void end(const record::Event& e, core::BytesView body);
  core::Duration staleness(const KeyAccess& read) const;

  std::string key_;
  std::map<core::NodeId, std::vector<ReplicaValue>> copies_;
  std::map<core::NodeId, std::vector<Proposal>> proposals_;  // Only nodes that have some.
  std::vector<KeyAccess> uses_;
  std::unordered_map<std::uint64_t, std::size_t> open_;       // Uses, by operation.
  std::unordered_map<std::string, std::size_t> last_put_of_;  // Uses, by value.
  std::vector<std::size_t> acknowledged_;                     // Puts, by when they ended.
  std::size_t versions_ = 0;
  bool only_put_ = true;
  std::size_t read_ = 0;
};

}  // namespace requests
