// What a store holds before the run begins: the load generator's keys k0, k1, .., all with one value.
// Every copy of a world would have to hold them, so they are computed instead. A store keeps only
// what has happened to them since, and must therefore never forget that one was deleted.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/fields.h"

namespace storage {

inline constexpr std::uint64_t kMaxInitialKeys = 1'000'000'000'000;

// Of a store with `shards`, counted from 0.
std::size_t shard_of_key(std::string_view key, std::size_t shards);

struct InitialData {
  using Filter = std::function<bool(const std::string& key)>;

  std::uint64_t keys{};  // In all shards together.
  std::string value{};
  std::uint32_t shard{}, shards = 1;  // Whose share of them this is.
  FIELDS(InitialData, keys, value, shard, shards)

  bool contains(std::string_view key) const { return keys > 0 && is_own_key(key); }
  // Null if it has no such key.
  const std::string* find(std::string_view key) const { return contains(key) ? &value : nullptr; }
  // The first `limit` keys in [from, until) that are `wanted`, in the order of strings.
  std::vector<std::string> keys_between(const std::string& from, const std::string& until,
                                        std::size_t limit, const Filter& wanted) const;

 private:
  bool is_own_key(std::string_view key) const;
};

}  // namespace storage
