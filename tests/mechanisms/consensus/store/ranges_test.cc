// Ranges as plain objects: splits and merges, how a directory handles reports, and the actions that
// a node plans.
#include <gtest/gtest.h>

#include "mechanisms/consensus/store/placement.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/consensus/store/store.h"
#include "mechanisms/partitioning/point.h"

namespace {

using namespace std::chrono_literals;
using consensus::Status;
using core::Function;

std::string key(int i) { return "k" + std::to_string(i); }

consensus::Command append(std::uint64_t session, int i) {
  return {session, 1, Function::append, key(i), "x", "", 0};
}

consensus::Store full_store() {
  consensus::Store store;
  for (int i = 0; i < 40; ++i) store.apply(append(100 + static_cast<unsigned>(i), i), false);
  return store;
}

TEST(RangeShape, ASplitGivesEachKeyToOneHalfAndAMergeBringsThemTogetherAgain) {
  consensus::Store left = full_store();
  consensus::Store right = left.split_off({7, left.median_point()});
  EXPECT_EQ(left.key_count() + right.key_count(), 40u);
  EXPECT_NEAR(static_cast<double>(left.key_count()), 20, 1);
  for (int i = 0; i < 40; ++i)
    EXPECT_NE(left.read(key(i)).status == Status::ok, right.read(key(i)).status == Status::ok) << i;
  right.freeze();
  EXPECT_EQ(right.apply(append(1, 1), false).status, Status::elsewhere);
  ASSERT_TRUE(left.shape().can_absorb(7, right.shape()));
  left.absorb(7, right);
  for (int i = 0; i < 40; ++i) EXPECT_EQ(left.read(key(i)).value, "x") << i;
  EXPECT_FALSE(left.shape().can_absorb(7, right.shape())) << "a late copy of the same";
}

// The client missed the reply, and retries at the key's new owner.
TEST(RangeShape, BothHalvesKnowTheOperationsFromBeforeTheSplit) {
  consensus::Store left = full_store();
  consensus::Store right = left.split_off({7, left.median_point()});
  for (int i = 0; i < 40; ++i) {
    consensus::Store& half = left.read(key(i)).status == Status::ok ? left : right;
    half.apply(append(100 + static_cast<unsigned>(i), i), false);
    EXPECT_EQ(half.read(key(i)).value, "x") << i;
  }
}

TEST(RangeShape, ARangeThatKeepsWhatItGaveAwayIsNoticed) {
  consensus::Store left = full_store();
  const consensus::Store right = left.split_off({7, left.median_point(), true, false});
  consensus::RangeOverlapChecker claims;
  EXPECT_EQ(claims.claim(7, right.shape()), "");
  EXPECT_NE(claims.claim(1, left.shape()), "");
}

// Four nodes, and ranges with three replicas each. `leaders` and `nodes` are indexed by range, from
// 1.
struct Placed {
  explicit Placed(std::vector<std::vector<core::NodeId>> nodes, std::uint64_t load = 0)
      : directory(
            partitioning::even_table(partitioning::KeyOrder::hash, nodes.size(), {1, 2, 3, 4}),
            {1, 2, 3, 4}) {
    directory.start(core::kStart);
    settings.rebalance = 1s;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const auto& shard = directory.table().shards[i];
      reports[nodes[i][0]].led.push_back({shard.id, shard.range, 1, 1, 1, nodes[i], load, 5});
      std::sort(reports[nodes[i][0]].led.back().nodes.begin(),
                reports[nodes[i][0]].led.back().nodes.end());
    }
    hear(core::kStart, {1, 2, 3, 4});
  }
  void hear(core::Time now, const std::vector<core::NodeId>& from) {
    for (const auto node : from) directory.on_report(now, node, reports[node]);
  }
  std::vector<consensus::RangeOrder> orders(core::Time now,
                                            const std::vector<core::NodeId>& nodes = {1, 2, 3, 4}) {
    std::vector<consensus::RangeOrder> all;
    for (const core::NodeId node : nodes)
      for (auto& plan_range_order : plan_range_orders(directory, settings, now, node))
        all.push_back(plan_range_order);
    return all;
  }
  consensus::RangeSettings settings;
  std::map<core::NodeId, consensus::NodeReport> reports;
  consensus::RangeDirectory directory;
};

TEST(RangePlacement, MovesOneCopyAtATimeFromTheFullestNodeToTheEmptiest) {
  Placed all({{1, 2, 3}, {2, 1, 3}, {3, 1, 2}});
  const auto orders = all.orders(core::kStart);
  ASSERT_EQ(orders.size(), 1u);
  EXPECT_EQ(orders[0].does, consensus::RangeOrder::Op::move);
  EXPECT_EQ(orders[0].to, core::NodeId(4));
  Placed even({{1, 2, 3}, {2, 3, 4}, {3, 4, 1}, {4, 1, 2}});
  EXPECT_TRUE(even.orders(core::kStart).empty());
}

TEST(RangePlacement, RebuildsASilentNodesReplicasOnOthers) {
  Placed all({{1, 2, 3}, {2, 3, 4}, {3, 4, 1}, {4, 1, 2}});
  all.settings.replace_after = 5s;
  const core::Time later = core::kStart + 6s;
  all.hear(later, {1, 2, 4});
  const auto orders = all.orders(later, {1, 2, 4});
  // Range 3 was led by the silent node: it has to elect another leader first.
  ASSERT_EQ(orders.size(), 2u);
  for (const auto& order : orders) EXPECT_EQ(order.from, core::NodeId(3));
  EXPECT_EQ(orders[0].to, core::NodeId(4));
  EXPECT_EQ(orders[1].to, core::NodeId(1));
}

TEST(RangePlacement, SplitsBusyRangesAndMergesEveryOtherQuietRangeAfterACoolDown) {
  Placed busy({{1, 2, 3}, {2, 3, 4}, {3, 4, 1}, {4, 1, 2}}, 100);
  busy.settings.split_load = 50;
  EXPECT_EQ(busy.orders(core::kStart).size(), 4u);
  Placed quiet({{1, 2, 3}, {2, 3, 4}, {3, 4, 1}, {4, 1, 2}}, 1);
  quiet.settings.merge_load = 10;
  EXPECT_TRUE(quiet.orders(core::kStart).empty());
  quiet.hear(core::kStart + 20s, {1, 2, 3, 4});
  const auto orders = quiet.orders(core::kStart + 20s);
  ASSERT_EQ(orders.size(), 2u);
  EXPECT_EQ(orders[0].range, 2u);
  EXPECT_EQ(orders[1].range, 4u);
}

TEST(RangeDirectory, TheNewerReportWinsInEitherOrder) {
  Placed all({{1, 2, 3}, {2, 3, 4}});
  consensus::NodeReport old = all.reports[1], newer = old;
  newer.led[0].version = 2;
  newer.led[0].nodes = {2, 3, 4};
  all.directory.on_report(core::kStart, 2, newer);
  all.directory.on_report(core::kStart, 1, old);
  EXPECT_EQ(all.directory.ranges().at(1).leader, core::NodeId(2));
  EXPECT_EQ(all.directory.table().shards[0].owner, core::NodeId(2));
}

}  // namespace
