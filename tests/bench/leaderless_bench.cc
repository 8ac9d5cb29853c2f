// The building blocks of leaderless replication: ring lookups compared with searching a sorted
// array, the ring's load spread compared with theory, and anti-entropy bytes compared with a full
// copy.
#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>

#include "mechanisms/core/rng.h"
#include "mechanisms/replication/leaderless/durable.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

using namespace leaderless;
using partitioning::Arc;
using partitioning::Position;
using partitioning::Ring;

const int kLookups = scaled(2'000'000);

template <class Look>
double per_second(const Look& look) {
  core::Rng rng(1);
  std::uint64_t sum = 0;
  const auto began = std::chrono::steady_clock::now();
  for (int i = 0; i < kLookups; ++i) sum += look(rng.next());
  const double seconds =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  // Use the sum so that the lookups are not optimized away.
  return (sum == 0 ? 0 : kLookups) / seconds;
}

void ring_figures(Report& report) {
  constexpr std::uint32_t kNodes = 100;
  constexpr std::uint32_t kPoints = 256;
  Ring ring(kPoints);
  for (core::NodeId node = 1; node <= kNodes; ++node) ring.join(node);
  std::vector<Position> bare;
  for (const auto& point : ring.points()) bare.push_back(point.at);
  const double searched = per_second([&](Position at) {
    return static_cast<std::uint64_t>(std::lower_bound(bare.begin(), bare.end(), at) -
                                      bare.begin());
  });
  const double owners = per_second([&](Position at) { return std::uint64_t{ring.owner(at)}; });
  const double lists =
      per_second([&](Position at) { return std::uint64_t{ring.preference_list(at, 3).back()}; });
  report.add({"ring of 100 x 256 points: owner", owners, "look-ups/s", ""});
  report.add({"ring of 100 x 256 points: preference list of 3", lists, "look-ups/s", ""});
  report.add({"the same positions in a sorted array", searched, "look-ups/s", ""});
  report.add({"owner / sorted array", owners / searched, "x", ">= 0.5"});
  std::map<core::NodeId, double> share;
  for (std::size_t i = 0; i < ring.arc_count(); ++i) {
    const Arc arc = ring.arc(i);
    share[ring.points()[i].node] += static_cast<double>(arc.until - arc.after) / 0x1p64 * kNodes;
  }
  double largest = 0;
  for (const auto& [node, s] : share) largest = std::max(largest, s);
  report.add({"largest share / mean", largest, "x", ""});
  report.add({"theoretical: 1 + sqrt(2 ln n / V)", 1 + std::sqrt(2 * std::log(kNodes) / kPoints),
              "x", ""});
}

using Table = std::map<leaderless::RingKey, Digest>;

// All positions but one: an arc that does not wrap around.
constexpr Arc kWide{0, ~Position{0}};

std::vector<KeyDigest> keys_in(const Table& table, const Arc& arc) {
  std::vector<KeyDigest> all;
  for (auto it = table.lower_bound({arc.after + 1, ""});
       it != table.end() && it->first.first <= arc.until; ++it)
    all.push_back({it->first.second, it->second});
  return all;
}

// The size of the messages that two nodes exchange to find their differences.
std::size_t bytes_to_find(const Table& a, const MerkleTree& tree_a, const MerkleTree& tree_b) {
  leaderless::Compare message{kWide, 0, {{0, tree_a.digest(0, 0)}}};
  std::size_t bytes = 0;
  for (bool at_b = true;; at_b = !at_b) {
    const MerkleTree& tree = at_b ? tree_b : tree_a;
    bytes += core::encode(message).size();
    const auto parts = tree.differing_nodes(message.level, message.parts);
    if (message.level < tree.levels()) {
      message = {kWide, message.level + 1, tree.children(message.level, parts)};
      continue;
    }
    // Both tables have the same keys, and all digests have the same length.
    LeafKeys leaves{kWide, parts, {}};
    for (const auto leaf : parts)
      for (auto& key : keys_in(a, *tree.leaf(leaf))) leaves.keys.push_back(std::move(key));
    return bytes + core::encode(leaves).size();
  }
}

void entropy_figures(Report& report) {
  const int kKeys = scaled(1'000'000), kDiffer = 100;
  core::Rng rng(1);
  Table a;
  MerkleTree tree_a(kWide, 4), tree_b(kWide, 4);
  LeafKeys copy{kWide, {}, {}};
  for (int i = 0; i < kKeys; ++i) {
    const std::string key = "user" + std::to_string(i);
    const Position at = partitioning::position_of(key);
    const Digest digest = rng.next() | 1;
    a[{at, key}] = digest;
    tree_a.update_key(at, 0, digest);
    tree_b.update_key(at, 0, i % (kKeys / kDiffer) == 0 ? digest + 1 : digest);
    copy.keys.push_back({key, digest});
  }
  const auto moved = static_cast<double>(bytes_to_find(a, tree_a, tree_b));
  const auto all = static_cast<double>(core::encode(copy).size());
  report.add({"anti-entropy, 100 of 1,000,000 keys differ", moved, "bytes", ""});
  report.add({"a full copy of their keys and digests", all, "bytes", ""});
  report.add({"anti-entropy / full copy", 100 * moved / all, "%", "<= 2"});
}

}  // namespace

void leaderless_bench(Report& report) {
  ring_figures(report);
  entropy_figures(report);
}

}  // namespace bench
