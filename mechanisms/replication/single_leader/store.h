// The state that the log is applied to: keys and values, the sessions that deduplicate retries, and
// a checksum per key range. The same entries in the same order produce the same store everywhere.
#pragma once
#include <map>
#include <string>

#include "mechanisms/core/codec.h"
#include "mechanisms/interfaces/store/rows.h"
#include "mechanisms/replication/single_leader/types.h"
#include "mechanisms/traffic/clients/session_table.h"

namespace single_leader {

struct CachedReply {
  Result result;
  Index index = 0;  // The index at which the write was first applied.
  FIELDS(CachedReply, result, index)
};

class Store {
 public:
  Store() = default;
  explicit Store(storage::InitialData initial) : data_(std::move(initial)) {}

  // Applies the entry at `index`. For a command, returns its result, or the cached result if it was
  // applied before.
  CachedReply apply(Index index, const Entry& entry);
  Result read(const std::string& key) const;
  Result query(const Command& command) const;  // A get or a scan.

  const RangeChecksums& range_checksums() const { return sums_; }
  std::uint64_t digest() const;  // Covers all data and sessions.
  static std::uint32_t range_of(const std::string& key);
  RepairEntry contents_of_range(std::uint32_t range) const;
  const clients::Rows& rows() const { return data_; }
  // Only what has been written.
  const clients::KeyValues& data() const { return data_.written(); }
  std::size_t key_count() const { return data().size(); }

  // Changes this replica's data directly, bypassing the log.
  void edit_manually(const std::string& key, const std::string& value) { put(key, value); }

  FIELDS(Store, data_, sessions_, sums_, done_)

 private:
  CachedReply apply_once(Index index, const Command& command);
  Result execute(const Command& command);
  void put(const std::string& key, const std::string& value);
  void erase(const std::string& key);
  std::uint64_t checksum_of(const std::string& key) const;
  void replace_range(const RepairEntry& repair);

  clients::Rows data_;
  clients::SessionTable<CachedReply> sessions_;
  RangeChecksums sums_{};
  std::uint64_t done_ = 0;  // A fingerprint of the applied writes.
};

}  // namespace single_leader
