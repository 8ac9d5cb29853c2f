// What load generators share: the commands that issue operations, and a source of unique values.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/interfaces/store/kv_operation.h"
#include "mechanisms/traffic/workload/workload.h"

namespace clients {

// --- In words.

inline constexpr core::AdminCommand kGet{"get K", "Read a key."}, kPut{"put K V", "Write a key."},
    kAppend{"append K V", "Append to a key's value."},
    kCas{"cas K FROM TO", "Replace a value if it is FROM."}, kDelete{"delete K", "Remove a key."},
    kCreate{"create K V", "Write a key that has no value."},
    kAdd{"add K NUMBER", "Add to a counter and return the sum."},
    kInsert{"insert K WORD", "Insert a word into a set."},
    kTxn{"txn get K .. put K V ..", "Read and write several keys atomically."};
constexpr auto operation_commands_with(const auto&... more) {
  return std::array{kGet, kPut, kAppend, kCas, kDelete, kCreate, kAdd, kInsert, kTxn, more...};
}
// Parses one of these commands; returns whether the words matched.
bool parse_operation(const std::vector<std::string>& words, KvOperation& into);
// `expected one of: get K, put K V`
std::string format_expected_commands(std::span<const core::AdminCommand> forms);

// --- Automatic load.

inline constexpr core::Setting kValueBytes{
    "value_bytes", "0", "4GB", "bytes",
    "The size of a value. Beyond 64 KiB, it costs the same but is not held."};

// How long until the next operation of an open loop.
core::Duration next_arrival_delay(core::Rng& rng, double rate);

// A durable counter, for numbers that a protocol must not use again after a crash.
struct ReserveNumbers {
  std::uint64_t next{};
  FIELDS(ReserveNumbers, next)
};
struct DurableCounter {
  std::uint64_t next = 1;
  using Writes = core::Types<ReserveNumbers>;
  void apply(const ReserveNumbers& write) { next = write.next; }
  void write_snapshot(core::Step& step) const { step.persist(ReserveNumbers{next}); }
  friend bool operator==(const DurableCounter&, const DurableCounter&) = default;
};

// Generates values that are unique within the run, so that a checker can map each value to its
// write. `life` must increase with each restart, because the counter here starts over.
class OperationGenerator {
 public:
  explicit OperationGenerator(core::NodeId id) : id_(id) {}

  static std::string draw_key(core::Rng& rng, std::uint32_t keys) {
    return "k" + std::to_string(rng.below(keys));
  }
  std::string value(std::uint64_t life, std::uint32_t bytes);
  KvOperation draw_transaction(core::Rng& rng, workload::KeyGenerator& keys, double reads,
                               std::uint64_t life, std::uint32_t bytes);
  // With these shares, renames `key` to a counter or a set. Returns the function that updates it:
  // add, insert, or else put.
  static core::Function draw_data_type(core::Rng& rng, double counters, double sets,
                                       std::string& key);
  // The operation with the arguments that its function needs.
  KvOperation make_operation(core::Rng& rng, core::Function function, std::string key,
                             std::uint64_t life, std::uint32_t bytes);
  friend bool operator==(const OperationGenerator&, const OperationGenerator&) = default;

 private:
  core::NodeId id_;
  std::uint64_t values_ = 0;
};

}  // namespace clients
