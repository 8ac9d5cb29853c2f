// What all key-value clients share, regardless of the replication protocol: the workload and its
// timing, the admin commands that issue operations, and a generator of unique values.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/load_model.h"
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
inline constexpr auto kEveryOperation = operation_commands_with();
// Parses one of these commands; returns whether the words matched.
bool parse_operation(const std::vector<std::string>& words, KvOperation& into);
// `expected one of: get K, put K V`
std::string format_expected_commands(std::span<const core::AdminCommand> forms);

// --- Automatic load. These settings mean the same for every kind of client.

inline constexpr core::Setting kActive{"active", "", "", "",
                                       "Whether the client issues operations automatically."},
    kSessions{"sessions", "1", "10000", "sessions",
              "How many operations can be outstanding at once."},
    kRate{"rate", "0", "1000000", "/s",
          "Operations per second, at random times; an operation is skipped if no session is free. "
          "0: each session starts its "
          "next operation when the last one ends."},
    kThink{"think", "0", "1h", "", "How long a session waits between operations."},
    kKeys{"keys", "1", "1000000", "keys", "Number of keys."},
    kReads{"reads", "0", "1", "", "Share of gets."},
    kAppends{"appends", "0", "1", "", "Share of appends among the rest."},
    kCasShare{"cas", "0", "1", "", "Share of compare-and-swaps among the rest."},
    kDeletes{"deletes", "0", "1", "", "Share of deletes among the rest."},
    kValueBytes{"value_bytes", "0", "64KiB", "bytes", "Values are padded to this size."};

// The load settings shared by the clients of all replicated stores.
struct LoadSettings {
  static constexpr bool kFlattenSettings = true;
  bool active = true;
  std::uint32_t sessions = 1;
  double rate = 0;
  core::Duration think{};
  std::uint32_t keys = 10;
  double reads = 0.5;
  double deletes = 0;
  std::uint32_t value_bytes = 0;
  core::Duration timeout = std::chrono::milliseconds(200);
  core::Duration give_up = std::chrono::seconds(5);
  std::uint32_t only_server = 0;
  double key_skew = 0;
  std::string hot_keys;
  double hot_share = 0.5;
  workload::ArrivalSettings arrive;  // With a rate: bursts and ramps.
  FIELDS(LoadSettings, active, sessions, rate, think, keys, reads, deletes, value_bytes, timeout,
         give_up, only_server, key_skew, hot_keys, hot_share, arrive)
  static constexpr auto kDeclared = std::array{
      kActive,
      kSessions,
      kRate,
      kThink,
      kKeys,
      kReads,
      kDeletes,
      kValueBytes,
      core::Setting{"timeout", "1ms", "1h", "",
                    "How long the client waits for a response before it tries another server."},
      core::Setting{"give_up", "1ms", "1h", "",
                    "How long the client keeps trying before it reports the outcome as unknown."},
      core::Setting{"only_server", "0", "65535", "",
                    "Send requests only to this server, even if it cannot serve them; 0: find the "
                    "right server."},
      core::Setting{
          "key_skew", "0", "3", "",
          "Zipf exponent. 0: all keys are equally popular; 1: k1 is half as popular as k0."},
      core::Setting{"hot_keys", "", "", "",
                    "A key (`k7`) or a range of keys (`k2..k5`) that gets extra operations."},
      core::Setting{"hot_share", "0", "1", "", "Share of operations that go to the hot keys."}};
  workload::KeySettings key_settings() const {
    return {keys, key_skew, false, hot_keys, hot_share, ""};
  }
  std::string conflict() const { return key_settings().conflict(); }
  core::LoadModel::Source source_model() const {
    return {.active = active,
            .peak_rate = arrive.peak_rate(rate),
            .sessions = sessions,
            .think = rate > 0 ? core::Duration{} : think,
            .read_share = reads,
            .keys = {.count = keys}};
  }
};

// Extra operations for stores that apply commands in sequence, on identical replicas.
struct OperationMix {
  static constexpr bool kFlattenSettings = true;
  double appends = 0;
  double cas = 0;
  double counters = 0;
  double sets = 0;
  double transactions = 0;
  FIELDS(OperationMix, appends, cas, counters, sets, transactions)
  static constexpr auto kDeclared = std::array{kAppends, kCasShare, workload::kCounters,
                                               workload::kSets, workload::kTransactions};
};

enum class TimerKind : std::uint8_t {
  arrival,  // With a rate: the next operation begins.
  think,    // Per session: its think time is over.
  attempt,  // Per session: an attempt has timed out.
  give_up,  // Per session: give up, with the outcome unknown.
};
constexpr auto names(TimerKind) {
  return std::array<std::string_view, 4>{"arrival", "think", "attempt", "give_up"};
}

// How long until the next operation of an open loop.
core::Duration next_arrival_delay(core::Rng& rng, double rate);
// The same with the load's bursts and ramp, which count from `began`.
core::Duration next_arrival_delay(core::Step& step, const LoadSettings& load, core::Time began);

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
  // With the load's skew and hot keys.
  std::string draw_key(core::Rng& rng, const LoadSettings& load);
  std::string value(std::uint64_t life, std::uint32_t bytes);
  KvOperation draw(core::Rng& rng, const LoadSettings& load, const OperationMix& changes,
                   std::uint64_t life);

  // The steps of draw(), for a client with a mix of its own.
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
  workload::KeyGenerator& key_generator_for(const LoadSettings& load);
  std::string make_unique_value(std::uint64_t life, std::uint64_t number,
                                std::uint32_t bytes) const;

  core::NodeId id_;
  std::uint64_t values_ = 0;
  std::optional<workload::KeyGenerator> keys_;
};

}  // namespace clients
