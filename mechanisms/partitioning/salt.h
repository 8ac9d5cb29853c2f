// A celebrity key gets more requests than one shard can serve, and a single key cannot be split.
// Salting turns it into several keys that can live in different shards: a write goes to one of
// them, and a read queries all and combines the results. (DynamoDB calls this write sharding; HBase
// calls it salting.) It helps write-heavy keys but makes reads expensive. In a store ordered by
// key, the salted keys are still adjacent, but there is now somewhere to split.
//
// Only values that can be combined can be salted:
//   newest   Registers: the last write wins. Each write carries its writer's timestamp, because
//            sequence numbers from different shards are not comparable. A writer with a slow clock
//            loses (happened-before is not preserved), and a long-delayed write may overwrite a
//            newer one with the same salt.
//   all      Append-only collections, such as counters and sets: a read returns all parts, not in
//            time order.
//
// As in those stores, all readers and writers must share the setting that lists the salted keys. A
// writer that salted keys on its own would hide its writes from other readers. Use a shard's
// `hottest_key` to find candidates. Reads include the unsalted key, so earlier writes are not lost.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/partitioning/store.h"

namespace partitioning {

// How the parts of a salted key are combined.
enum class CombineMode : std::uint8_t { newest, all };
constexpr auto names(CombineMode) { return std::array<std::string_view, 2>{"newest", "all"}; }

struct SaltSettings {
  std::string keys;
  std::uint32_t salts = 8;
  CombineMode combine = CombineMode::newest;
  FIELDS(SaltSettings, keys, salts, combine)
  static constexpr auto kDeclared = std::array{
      core::Setting{"keys", "", "", "",
                    "Hot keys to spread over several salted keys, such as `k12,k40`."},
      core::Setting{"salts", "1", "256", "keys",
                    "Number of salted keys per hot key. Lowering it makes data in the dropped ones "
                    "unreachable."},
      core::Setting{
          "combine", "", "", "",
          "How a read combines the parts: take the newest value, or concatenate all of them."}};
  bool applies_to(std::string_view key) const;
};

// The `salt`th salted form of a key. If the key has a hash tag, the salt goes inside it; otherwise
// the key would not move.
std::string salted_key(std::string_view key, std::uint32_t salt);
// A write goes to any one of the salted keys.
inline std::string salted_for_write(std::string_view key, std::uint32_t salts, core::Rng& rng) {
  return salted_key(key, static_cast<std::uint32_t>(rng.below(salts)));
}
// A read must query all of them.
std::vector<std::string> salted_for_read(std::string_view key, std::uint32_t salts);

// A salted register's value with its write timestamp. No value means a delete.
struct TimestampedValue {
  std::uint64_t stamp{};
  std::optional<std::string> value{};
  FIELDS(TimestampedValue, stamp, value)
};
std::string encode_timestamped(const TimestampedValue& value);
// A value without a timestamp is older than any with one.
TimestampedValue decode_timestamped(std::string_view text);

// Combines the parts that a read returned. No value means the key is absent.
TimestampedValue combine_parts(const std::vector<Row>& parts, CombineMode how);

}  // namespace partitioning
