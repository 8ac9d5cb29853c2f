// What a store's protocol has committed, in the one form that the local store knows.
#pragma once
#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/time.h"

namespace storage {

// Orders the changes of one key. Every replica gives the same change the same version.
struct Version {
  std::uint64_t epoch{}, position{};
  FIELDS(Version, epoch, position)
  friend std::strong_ordering operator<=>(const Version&, const Version&) = default;
};

// How a node has come by a change.
enum class Origin : std::uint8_t {
  ordered,  // In the one order of all replicas. After a restart it may apply the change again.
  merged,   // With what it had, in an order of its own. A lower version may still be news.
  copied,   // From a snapshot. The version is that of the snapshot, and the value may be older.
  dropped,  // It no longer keeps the key. That does not delete it from the store.
};
constexpr auto names(Origin) {
  return std::array<std::string_view, 4>{"ordered", "merged", "copied", "dropped"};
}

struct Change {
  std::string key{};
  std::optional<std::string> value{};  // As a client would read it. None: the key is deleted.
  Version version{};
  Origin origin{};
  // If not empty, an engine stores this in place of the value: the value with its metadata.
  std::string record{};
  Outbox outbox{};  // Of a transaction, only its first change has them.
  FIELDS(Change, key, value, version, origin, record, outbox)
};

// All that a node holds, deleted keys included if it remembers them.
using Listing = std::vector<Change>;

}  // namespace storage
