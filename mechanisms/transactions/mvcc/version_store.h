// Keys with every version that may still be read (Bernstein and Goodman, Multiversion Concurrency
// Control, 1983). Snapshot reads never wait for writers.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/local_store/initial_data.h"
#include "mechanisms/transactions/index/b_plus_tree.h"

namespace transactions {

// Counts commits, from 1. 0: the initial state.
using Timestamp = std::uint64_t;

struct Version {
  Timestamp at{};
  std::string value;
  std::uint64_t writer{};  // The client transaction that wrote it; 0: none.
  FIELDS(Version, at, value, writer)
};

class VersionStore {
 public:
  // Its keys have this version before any other. They are not among keys().
  void set_initial_data(const storage::InitialData& initial);
  // The newest version at or before this timestamp; null if there is none.
  const Version* read(const std::string& key, Timestamp at) const;
  const Version* newest(const std::string& key) const { return read(key, ~Timestamp{0}); }
  void write(const std::string& key, Version version);
  // Drops versions that are invisible to reads as of `oldest` or later.
  void collect_garbage(Timestamp oldest);

  std::size_t version_count() const { return versions_; }
  // Each with its versions, oldest first.
  const std::map<std::string, std::vector<Version>>& keys() const { return keys_; }
  friend bool operator==(const VersionStore&, const VersionStore&) = default;

 private:
  std::map<std::string, std::vector<Version>> keys_;
  std::set<std::string> overwritten_;  // The keys with several versions. No other can have garbage.
  std::size_t versions_ = 0;
  storage::InitialData initial_data_;
  Version initial_version_;
};

// With an index for scans, and with what a database shows of its versions.
class IndexedVersionStore : VersionStore {
 public:
  using VersionStore::collect_garbage, VersionStore::keys, VersionStore::newest, VersionStore::read,
      VersionStore::set_initial_data, VersionStore::version_count;
  void write(const std::string& key, Version version);

  // The keys that were written last, each with its newest versions in a row: `90 <- 95 <- 100`.
  std::vector<core::KeyState> version_chains() const;
  const BPlusTree& index() const { return index_; }
  bool operator==(const IndexedVersionStore&) const = default;

 private:
  BPlusTree index_;
  std::vector<std::string> recent_;  // The few keys that were written last.
};

}  // namespace transactions
