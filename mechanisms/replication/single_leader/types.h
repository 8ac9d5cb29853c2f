// The basic types of single-leader replication: epochs, positions, log entries and client commands.
#pragma once
#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/time.h"
#include "mechanisms/interfaces/store/kv_operation.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace single_leader {

// One primary's term of office; 0: before the first. Postgres calls it a timeline.
using Epoch = std::uint64_t;
using Index = std::uint64_t;  // A log index, from 1; 0: before the first entry.

// A position in the log, ordered by epoch first: an earlier epoch's entries past the start of a
// later epoch are lost.
struct Position {
  Epoch epoch{};
  Index index{};
  FIELDS(Position, epoch, index)
  friend auto operator<=>(const Position& a, const Position& b) {
    return a.epoch != b.epoch ? a.epoch <=> b.epoch : a.index <=> b.index;
  }
};
inline std::string format_position(Position p) {
  return std::to_string(p.epoch) + "." + std::to_string(p.index);
}

// Epoch numbers are partitioned so that no two promoters can start the same one. With `nodes`
// replicas, the replica of rank r (from 1) uses numbers equal to r modulo nodes + 1, and monitors
// share those equal to 0.
inline Epoch next_epoch(Epoch after, std::uint64_t stride, std::uint64_t rest) {
  Epoch next = after - after % stride + rest;
  return next > after ? next : next + stride;
}

using core::Function;

// A session id is the client's id, with a per-client counter in the low bits.
using clients::kSessionBits;

// A client's request. `session` and `write` identify retries, so that a write is not applied twice.
struct Command {
  std::uint64_t session{};
  std::uint64_t serial{};  // Counts the session's operations from 1.
  std::uint64_t write{};   // Counts its writes from 1; 0: a get.
  Function function{};
  std::string key;
  std::string value;
  std::string expected;  // For a cas.
  storage::Outbox outbox{};
  FIELDS(Command, session, serial, write, function, key, value, expected, outbox)
};

// The first entry of every epoch.
struct PromotionEntry {
  core::NodeId primary{};
  // How many nodes had left the earlier epochs and reported their logs to the promoter.
  std::uint32_t consulted{};
  // The latest epoch whose primary was among them, so its acknowledged writes survive. 0: none.
  Epoch ended{};
  FIELDS(PromotionEntry, primary, consulted, ended)
};

// Checksums of the primary's data at this log position, one per key range. Each replica compares
// them when it applies the entry.
inline constexpr std::size_t kRanges = 16;
using RangeChecksums = std::array<std::uint64_t, kRanges>;
struct ChecksumEntry {
  RangeChecksums sums{};
  // The primary's data was changed outside the log, so matching it does not imply matching the log.
  bool by_hand{};
  FIELDS(ChecksumEntry, sums, by_hand)
};

// The primary's contents of one key range at this position. Applying the entry replaces the
// replica's contents.
struct RepairEntry {
  std::uint32_t range{};
  std::vector<std::pair<std::string, std::string>> data;
  std::vector<std::string> deleted{};  // Of its initial keys.
  FIELDS(RepairEntry, range, data, deleted)
};

struct Entry {
  Epoch epoch{};
  std::variant<PromotionEntry, Command, ChecksumEntry, RepairEntry> payload;
  FIELDS(Entry, epoch, payload)
};

// An entry's size in the log, and how many keys it changes.
std::uint64_t size_of(const Entry& entry);
std::uint64_t changed_key_count(const Entry& entry);
std::string format_entry(const Entry& entry);  // For display, such as `k3=7`.

// Where an epoch begins in a log. These lists show where two logs diverge: only an epoch's primary
// appends in it, so entries with the same epoch and index are identical (like a Postgres timeline
// history).
struct EpochStart {
  Epoch epoch{};
  Index first{};
  FIELDS(EpochStart, epoch, first)
};

enum class Status : std::uint8_t {
  ok,        // Success; `value` is the result.
  mismatch,  // No effect: a cas found a different value, or a create found an existing one.
  absent,    // No effect: a cas or delete found no such key.
  expired,   // The session was evicted, so it is unknown whether an earlier attempt was applied.
  // Retry at the primary. An earlier attempt of the same write may still have been applied.
  not_primary,
  no_lease,  // It was the primary, but its lease has expired, so it may no longer be.
  behind,    // This replica has not yet applied what the client has seen.
};
constexpr auto names(Status) {
  return std::array<std::string_view, 7>{"ok",          "mismatch", "absent", "expired",
                                         "not_primary", "no_lease", "behind"};
}

struct Result {
  Status status{};
  std::optional<std::string> value;
  FIELDS(Result, status, value)
};

}  // namespace single_leader
