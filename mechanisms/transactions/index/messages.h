// Messages between the shards of an indexed table and their clients.
#pragma once
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/step.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace indexes {

// A row lives on the shard of its key; an entry of a global index on the shard of its value.
inline core::NodeId shard_of(const std::string& word, const std::vector<core::NodeId>& shards) {
  return shards[core::fingerprint(0, word) % shards.size()];
}

enum class QueryType : std::uint8_t {
  get,  // The value of a key.
  put,
  find,  // The keys of all rows that have a value.
  scan,  // The rows from the key up to the value.
};
constexpr auto names(QueryType) {
  return std::array<std::string_view, 4>{"get", "put", "find", "scan"};
}

struct Query {
  std::uint64_t session{}, serial{};
  QueryType statement{};
  std::string key, value;
  storage::Outbox outbox{};
  FIELDS(Query, session, serial, statement, key, value, outbox)
  std::uint64_t operation_id() const { return clients::make_operation_id(session, serial); }
  core::CallIds call() const {
    return {.operation = operation_id(),
            .number = operation_id(),
            .name = std::string(core::name_of(statement)),
            .key = key};
  }
};
// A find goes to the shard of its value, which has all its entries if the index is global.
inline core::NodeId home_shard(const Query& m, const std::vector<core::NodeId>& shards) {
  return shard_of(m.statement == QueryType::find ? m.value : m.key, shards);
}
struct QueryReply {
  std::uint64_t operation{};
  std::vector<std::string> found{};
  // The write's session is forgotten, so it was not done now, but it may have been before.
  bool expired{};
  static constexpr bool kReply = true;
  FIELDS(QueryReply, operation, found, expired)
  core::CallIds call() const { return {0, operation, true}; }
};

// Scatter and gather: which of your rows have this value?
struct Search {
  std::uint64_t operation{};
  std::string value;
  std::optional<std::string> from{};  // Instead: which are from this key up to `value`?
  FIELDS(Search, operation, value, from)
};
struct SearchReply {
  std::uint64_t operation{};
  std::vector<std::string> keys;  // For a scan, all rows in one text: clients::format_rows().
  static constexpr bool kReply = true;
  FIELDS(SearchReply, operation, keys)
};

// An index has an entry for each row, sorted by value.
struct Entry {
  std::string value, key;
  FIELDS(Entry, value, key)
  friend auto operator<=>(const Entry&, const Entry&) = default;
  std::string text() const { return value + "/" + key; }
};
enum class EntryState : std::uint8_t { absent, present, locked };
constexpr auto names(EntryState) {
  return std::array<std::string_view, 3>{"absent", "present", "locked"};
}

// From a row's shard to that of its entry in the global index, until it is acknowledged.
struct SetEntry {
  Entry entry;
  EntryState state{};
  std::uint64_t version{};  // The greatest wins, in whatever order they arrive.
  bool deferred{};          // It is not part of the transaction that changed the row.
  FIELDS(SetEntry, entry, state, version, deferred)
};
struct SetEntryAck {
  Entry entry;
  std::uint64_t version{};
  static constexpr bool kReply = true;
  FIELDS(SetEntryAck, entry, version)
};

}  // namespace indexes
