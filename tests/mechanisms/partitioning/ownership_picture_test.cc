// Key ownership as nodes display it: the picture must agree with the ring and the table that they
// use.
#include "mechanisms/partitioning/ownership_picture.h"

#include <gtest/gtest.h>

#include <map>

#include "mechanisms/partitioning/point.h"
#include "mechanisms/partitioning/ring.h"

namespace partitioning {
namespace {

core::NodeId owner_at(const core::Ring& ring, std::uint32_t at) {
  for (const auto& share : ring.shares)
    if (at <= share.until) return share.owner;
  return core::kNobody;
}

TEST(KeyOwnership, TheDrawnRingHasEachKeyWhereTheRingHasIt) {
  Ring ring(8);
  for (const core::NodeId node : {1, 2, 3, 4, 5}) ring.join(node);
  std::vector<std::string> keys;
  for (int i = 0; i < 300; ++i) keys.push_back("k" + std::to_string(i));
  const core::Ring drawn = make_ring_picture({{1, 2, 3, 4, 5}, 8, {}}, 3, keys);
  EXPECT_FALSE(drawn.scattered);
  EXPECT_EQ(drawn.shares.back().until, core::KeySpaceShare::kWhole);
  ASSERT_EQ(drawn.keys.size(), keys.size());
  std::size_t wrong = 0;  // A key within a millionth of an arc's end.
  for (const auto& key : drawn.keys) {
    EXPECT_EQ(key.owners, ring.preference_list(position_of(key.name), 3));
    wrong += owner_at(drawn, key.at) != key.owners.front();
  }
  EXPECT_LE(wrong, 1u);
}

TEST(KeyOwnership, ATableIsDrawnByItsRanges) {
  const Table slots = even_table(KeyOrder::slot, 4, {7, 8});
  const core::Ring drawn = make_ring_picture(ownership_of(slots));
  ASSERT_EQ(drawn.shares.size(), 4u);
  for (std::size_t i = 0; i < 4; ++i) {
    EXPECT_EQ(drawn.shares[i].owner, i % 2 == 0 ? 7u : 8u);
    EXPECT_NEAR(drawn.shares[i].until, static_cast<double>(i + 1) * core::KeySpaceShare::kWhole / 4,
                100);
  }
  const core::Ring hashed = make_ring_picture(ownership_of(even_table(KeyOrder::hash, 4, {7, 8})));
  ASSERT_EQ(hashed.shares.size(), 4u);
  EXPECT_NEAR(hashed.shares[0].until, core::KeySpaceShare::kWhole / 4, 100);
  EXPECT_EQ(make_ring_picture(ownership_of(range_table({"k3"}, {7, 8}))).shares.size(), 2u);
  EXPECT_TRUE(make_ring_picture(ownership_of(Table{})).shares.empty());
}

TEST(KeyOwnership, ARecordingThatClaimsAnEndlessRingIsNotDrawn) {
  EXPECT_TRUE(make_ring_picture({{1, 2}, 4'000'000'000u, {}}).shares.empty());
  EXPECT_EQ(make_ring_picture({{3, 3}, 2, {}}).shares.back().owner, 3u);
  EXPECT_TRUE(make_ring_picture({{1, 2, 3}, 0, {}}).scattered);
}

}  // namespace
}  // namespace partitioning
