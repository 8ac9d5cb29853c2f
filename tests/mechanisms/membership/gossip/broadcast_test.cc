// Reliable broadcast: every value is delivered to every node exactly once, despite message loss.
#include "mechanisms/membership/gossip/broadcast.h"

#include <gtest/gtest.h>

#include "mechanisms/core/rng.h"

namespace gossip {
namespace {

using namespace std::chrono_literals;
using core::NodeId;
using core::Time;

constexpr core::Duration kRetry = 100ms;

// Nodes 1 .. n in a line. Messages are lost at random, and always while their link is cut.
struct Line {
  explicit Line(std::size_t n) {
    for (std::size_t i = 0; i < n; ++i) {
      nodes.emplace_back(i * 1000 + 1, kRetry);
      std::vector<NodeId> neighbors;
      if (i > 0) neighbors.push_back(NodeId(i));
      if (i + 1 < n) neighbors.push_back(NodeId(i + 2));
      nodes.back().set_neighbors(neighbors);
    }
  }
  Broadcast& at(std::size_t id) { return nodes[id - 1]; }

  void turn() {
    now += 10ms;
    for (std::size_t id = 1; id <= nodes.size(); ++id)
      for (const auto& parcel : at(id).take_due_batches(now)) {
        ++parcels;
        const bool lost = cut == id || cut == parcel.to;
        if (lost || chance.chance(loss)) continue;
        for (const auto& value : parcel.values) news += at(parcel.to).add_value(value, NodeId(id));
        if (!chance.chance(loss)) at(id).on_ack(parcel.to, parcel.number);
      }
  }
  void turns(int count) {
    while (count-- > 0) turn();
  }

  std::vector<Broadcast> nodes;
  core::Rng chance{1};
  double loss = 0;
  std::size_t cut = 0;  // This node is isolated.
  Time now{};
  std::size_t parcels = 0, news = 0;
};

TEST(Broadcast, ANodeDeliversEachValueOnceInArrivalOrder) {
  Broadcast one(1);
  EXPECT_TRUE(one.add_value("b"));
  EXPECT_TRUE(one.add_value("a"));
  EXPECT_FALSE(one.add_value("b"));
  EXPECT_EQ(one.known_values(), (std::vector<std::string>{"b", "a"}));
  EXPECT_EQ(one.next_deadline(), Time::max()) << "alone it has nobody to tell";
}

TEST(Broadcast, AValueTravelsTheWholeLineAndIsSentToNoNodeTwice) {
  Line line(5);
  line.at(3).add_value("x");
  line.turns(5);
  for (const auto& node : line.nodes) EXPECT_EQ(node.known_values().size(), 1u);
  EXPECT_EQ(line.parcels, 4u) << "not back to whom it came from";
  line.turns(100);
  EXPECT_EQ(line.parcels, 4u) << "and then nobody says anything";
}

TEST(Broadcast, AnUnacknowledgedParcelIsResentWithItsNumberAndALateAckCounts) {
  Broadcast one(7, kRetry);
  one.set_neighbors({NodeId(2)});
  one.add_value("x");
  EXPECT_EQ(one.next_deadline(), Time{});
  const auto first = one.take_due_batches(Time(1ms));
  ASSERT_EQ(first.size(), 1u);
  EXPECT_EQ(first[0].number, 7u);
  one.add_value("y");
  EXPECT_EQ(one.next_deadline(), Time(101ms));
  EXPECT_TRUE(one.take_due_batches(Time(100ms)).empty()) << "one parcel at a time";
  const auto again = one.take_due_batches(Time(101ms));
  ASSERT_EQ(again.size(), 1u);
  EXPECT_EQ(again[0].number, 7u);
  EXPECT_EQ(again[0].values, std::vector<std::string>{"x"});
  one.on_ack(NodeId(2), 6);
  EXPECT_TRUE(one.take_due_batches(Time(102ms)).empty())
      << "an answer to another parcel says nothing";
  one.on_ack(NodeId(2), 7);
  const auto next = one.take_due_batches(Time(102ms));
  ASSERT_EQ(next.size(), 1u);
  EXPECT_EQ(next[0].number, 8u);
  EXPECT_EQ(next[0].values, std::vector<std::string>{"y"});
}

TEST(Broadcast, AllNodesConvergeDespiteLossAndAfterAPartition) {
  Line line(5);
  line.loss = 0.4;
  line.cut = 3;
  for (int value = 0; value < 50; ++value) {
    line.at(static_cast<std::size_t>(value) % 5 + 1).add_value(std::to_string(value));
    line.turn();
  }
  line.turns(200);
  EXPECT_EQ(line.at(3).known_values().size(), 10u);
  EXPECT_EQ(line.at(1).known_values().size(), 20u) << "what the two at this end were told";
  line.cut = 0;
  line.turns(500);
  for (const auto& node : line.nodes) EXPECT_EQ(node.known_values().size(), 50u);
  EXPECT_EQ(line.news, 200u) << "each value is new to each of the four others once";
}

TEST(Broadcast, ANewNeighborIsToldEverythingAndAFormerOneNothingMore) {
  Broadcast one(1);
  one.set_neighbors({NodeId(2)});
  one.add_value("x");
  one.set_neighbors({NodeId(3)});
  const auto parcels = one.take_due_batches(Time(1ms));
  ASSERT_EQ(parcels.size(), 1u);
  EXPECT_EQ(parcels[0].to, NodeId(3));
  EXPECT_EQ(parcels[0].values, std::vector<std::string>{"x"});
}

TEST(Broadcast, ALargeBacklogIsSplitIntoSeveralParcels) {
  Broadcast one(1);
  one.set_neighbors({NodeId(2)});
  for (int i = 0; i < 10; ++i) one.add_value(std::to_string(i) + std::string(100'000, 'x'));
  std::size_t told = 0;
  for (Time now{}; one.next_deadline() != Time::max(); now += 1ms)
    for (const auto& parcel : one.take_due_batches(now)) {
      EXPECT_LE(parcel.values.size(), 3u);
      told += parcel.values.size();
      one.on_ack(NodeId(2), parcel.number);
    }
  EXPECT_EQ(told, 10u);
}

}  // namespace
}  // namespace gossip
