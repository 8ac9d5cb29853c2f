#include "mechanisms/core/local_store/initial_data.h"

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/text.h"

namespace storage {
namespace {

// The keys form a tree in which k1 is the parent of k10 to k19. In preorder, they are sorted.
struct KeyWalk {
  const InitialData& data;
  const std::string &from, &until;
  std::size_t limit;
  const InitialData::Filter& wanted;
  std::vector<std::string> found{};

  // False: there is nothing more to find, here or later.
  bool visit(std::uint64_t number) {
    std::string key = "k" + std::to_string(number);
    if (key >= until || found.size() >= limit) return false;
    if (key < from && !from.starts_with(key)) return true;
    if (key >= from && data.contains(key) && wanted(key)) found.push_back(std::move(key));
    return number == 0 || visit_ten(number * 10);
  }
  bool visit_ten(std::uint64_t first) {
    for (std::uint64_t number = first; number < std::min(first + 10, data.keys); ++number)
      if (!visit(number)) return false;
    return true;
  }
};

}  // namespace

// Not the hash by which a store places keys, or all keys of a shard would be on one of its nodes.
std::size_t shard_of_key(std::string_view key, std::size_t shards) {
  constexpr std::uint64_t kSeed = 0x5348415244;
  return core::fingerprint(kSeed, key) % shards;
}

bool InitialData::is_own_key(std::string_view key) const {
  std::uint64_t number = 0;
  // Users pad their keys with zeros to one length, which the store cannot know.
  return key.starts_with('k') && key.find_first_not_of("0123456789", 1) == key.npos &&
         core::parse(key.substr(1), number) && number < std::min(keys, kMaxInitialKeys) &&
         (shards <= 1 || shard_of_key(key, shards) == shard);
}

std::vector<std::string> InitialData::keys_between(const std::string& from,
                                                   const std::string& until, std::size_t limit,
                                                   const Filter& wanted) const {
  KeyWalk walk{.data = *this, .from = from, .until = until, .limit = limit, .wanted = wanted};
  if (keys <= kMaxInitialKeys) walk.visit_ten(0);
  return std::move(walk.found);
}

}  // namespace storage
