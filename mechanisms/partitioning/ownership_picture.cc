#include "mechanisms/partitioning/ownership_picture.h"

#include "mechanisms/partitioning/ring.h"
#include "mechanisms/partitioning/slots.h"

namespace partitioning {
namespace {

using core::KeySpaceShare;

constexpr std::uint64_t kMaxPoints = 20'000;  // A recording may contain any number.

std::uint32_t ring_fraction(Position at) {
  return static_cast<std::uint32_t>((at >> 32) * KeySpaceShare::kWhole >> 32);
}

// A point's approximate position, from its leading characters.
std::uint32_t ring_fraction(KeyOrder order, const std::string& point) {
  std::uint64_t number = 0;
  std::size_t letters = 0;
  for (const char letter : std::string_view(point).substr(0, 8)) {
    const std::size_t digit = std::string_view("0123456789abcdef").find(letter);
    if (digit == std::string_view::npos) break;
    number = number << 4 | digit;
    ++letters;
  }
  if (order == KeyOrder::slot)
    return static_cast<std::uint32_t>(number * KeySpaceShare::kWhole / kSlots);
  return ring_fraction(letters == 0 ? 0 : number << (64 - 4 * letters));
}

void append_share(std::vector<KeySpaceShare>& shares, core::NodeId owner, std::uint32_t until) {
  if (!shares.empty() && shares.back().owner == owner) shares.back().until = until;
  else shares.push_back({owner, until});
}

core::Locations locations_of(const KeyOwnership& owners) {
  const core::NodeId last = *std::max_element(owners.nodes.begin(), owners.nodes.end());
  if (owners.zones.size() != owners.nodes.size() || last > kMaxPoints) return {};
  std::vector<core::Location> by_node(last);
  for (std::size_t i = 0; i < owners.nodes.size(); ++i)
    if (owners.nodes[i] != core::kNobody) by_node[owners.nodes[i] - 1] = owners.zones[i];
  return core::Locations(std::move(by_node));
}

core::Ring modulo_ring(const std::vector<core::NodeId>& nodes) {
  core::Ring drawn;
  drawn.scattered = true;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    drawn.shares.push_back(
        {nodes[i], static_cast<std::uint32_t>((i + 1) * KeySpaceShare::kWhole / nodes.size())});
  return drawn;
}

}  // namespace

KeyOwnership ownership_of(const Table& table) {
  KeyOwnership owners;
  for (std::size_t i = 0; i < table.shards.size(); ++i) {
    const Shard& shard = table.shards[i];
    const std::uint32_t until =
        i + 1 == table.shards.size() ? KeySpaceShare::kWhole
        : table.order == KeyOrder::key
            ? static_cast<std::uint32_t>((i + 1) * KeySpaceShare::kWhole / table.shards.size())
            : ring_fraction(table.order, shard.range.until);
    append_share(owners.shares, shard.owner, until);
  }
  return owners;
}

core::Ring make_ring_picture(const KeyOwnership& owners, std::size_t copies,
                             const std::vector<std::string>& keys) {
  core::Ring drawn;
  drawn.shares = owners.shares;
  if (owners.nodes.empty()) return drawn;
  if (owners.points == 0) return modulo_ring(owners.nodes);
  if (owners.nodes.size() * owners.points > kMaxPoints) return drawn;
  Ring ring(owners.points, locations_of(owners));
  for (const auto node : owners.nodes)
    if (!ring.has(node)) ring.join(node);
  for (const auto& point : ring.points())
    append_share(drawn.shares, point.node, ring_fraction(point.at));
  // After the last point, the ring wraps around to the first.
  append_share(drawn.shares, ring.points().front().node, KeySpaceShare::kWhole);
  for (const auto& key : keys) {
    const Position at = position_of(key);
    drawn.keys.push_back({key, ring_fraction(at), ring.preference_list(at, copies)});
  }
  return drawn;
}

}  // namespace partitioning
