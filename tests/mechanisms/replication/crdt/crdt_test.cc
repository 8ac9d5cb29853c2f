// The laws of the replicated map, on random histories, and what it makes of concurrent updates.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "mechanisms/core/rng.h"
#include "mechanisms/replication/multi_leader/merge_rule.h"

namespace crdt::tests {
namespace {

using core::Function;
using multi_leader::MergeRule;
using Texts = std::vector<std::string>;

struct Event {
  std::string key;
  Operation operation;
  Dot dot;
  VersionVector seen;
  Delta delta;
};

// Three replicas that exchange states, and every update that they made.
struct Cluster {
  std::array<Map, 3> maps{};
  std::array<VersionVector, 3> applied{};
  std::vector<Event> events{};
  MergeRule rule = MergeRule::crdt;

  void update(std::uint32_t at, const std::string& key, const Operation& operation) {
    const Dot dot = applied[at].next({.node = at + 1, .life = 1});
    events.push_back(
        {key, operation, dot, applied[at], maps[at].delta_of(key, operation, dot, applied[at])});
    maps[at].join(key, events.back().delta);
    applied[at].advance_to(dot);
  }
  void send(std::size_t from, std::size_t to) {
    maps[to].join(maps[from]);
    applied[to].join(applied[from]);
  }
  Map converge() {
    for (std::size_t i = 0; i < 4; ++i) send(i % 3, (i + 1) % 3);
    return maps[0];
  }
  void write(std::uint32_t at, Function function, const std::string& value = "") {
    const auto prepared = multi_leader::prepare({function, "x", value}, maps[at].at("x"), rule,
                                                {at + 1, 1}, events.size() + 1);
    for (const Operation& operation : prepared.operations) update(at, "x", operation);
  }
  Texts merged() { return multi_leader::read_value(converge().at("x"), rule); }
};

using Script = std::vector<std::array<std::uint8_t, 4>>;

Cluster play(const Script& script, bool removes_shares = true) {
  Cluster cluster;
  for (const auto& [replica, action, key, argument] : script) {
    const std::string word = std::to_string(argument % 3);
    const Counter& counter = cluster.maps[replica % 3u].at(std::to_string(key % 2)).counter;
    std::vector<Operation> operations{
        Assign{{.stamp = argument, .text = word}}, Assign{{.stamp = argument}},
        Add{argument - 100, counter.open_share({replica % 3u + 1, 1}, {})}, Insert{word},
        Remove{word}};
    if (removes_shares) operations.insert(operations.end(), {Collect{}, Add{argument}});
    const std::size_t choice = action % (operations.size() + 2);
    if (choice < operations.size())
      cluster.update(replica % 3u, std::to_string(key % 2), operations[choice]);
    else cluster.send(replica % 3u, (replica + 1u + argument % 2u) % 3);
  }
  return cluster;
}

Map joined(Map a, const Map& b) {
  a.join(b);
  return a;
}

RC_GTEST_PROP(CrdtLaws, JoiningStatesIsCommutativeAssociativeAndIdempotent,
              (const Script& script)) {
  const Cluster cluster = play(script);
  const Map &a = cluster.maps[0], &b = cluster.maps[1], &c = cluster.maps[2];
  RC_ASSERT(joined(a, b) == joined(b, a));
  RC_ASSERT(joined(joined(a, b), c) == joined(a, joined(b, c)));
  RC_ASSERT(joined(a, a) == a);
}

RC_GTEST_PROP(CrdtLaws, DeltasInAnyOrderWithAnyDuplicatesGiveTheJoinedState,
              (const Script& script, std::uint64_t seed)) {
  Cluster cluster = play(script);
  core::Rng rng(seed);
  Map map;
  for (std::vector<Event> left = cluster.events; !left.empty();) {
    std::swap(left[rng.below(left.size())], left.back());
    map.join(left.back().key, left.back().delta);
    if (rng.chance(0.6)) left.pop_back();
  }
  RC_ASSERT(map == cluster.converge());
}

RC_GTEST_PROP(CrdtLaws, OperationsInAnyCausalOrderGiveTheJoinedState,
              (const Script& script, std::uint64_t seed)) {
  Cluster cluster = play(script);
  core::Rng rng(seed);
  Map map;
  for (VersionVector applied; applied.size() < cluster.events.size();) {
    const Event& event = cluster.events[rng.below(cluster.events.size())];
    if (applied.contains(event.dot) || !applied.covers(event.seen)) continue;
    map.apply(event.key, event.operation, event.dot, event.seen);
    applied.advance_to(event.dot);
  }
  RC_ASSERT(map == cluster.converge());
}

RC_GTEST_PROP(CrdtLaws, ACounterIsTheSumOfAllAdds, (const Script& script)) {
  Cluster cluster = play(script, false);
  std::int64_t sum = 0;
  for (const Event& event : cluster.events)
    if (const auto* add = std::get_if<Add>(&event.operation); add && event.key == "0")
      sum += add->amount;
  RC_ASSERT(cluster.converge().at("0").counter.sum_since({}).value_or(0) == sum);
}

TEST(MergeRules, AnAccountGetsFiftyHereAndLosesThirtyThere) {
  const auto balance = [](MergeRule rule) {
    Cluster cluster{.rule = rule};
    cluster.write(0, Function::put, "100");
    cluster.converge();
    cluster.write(0, Function::add, "50");
    cluster.write(1, Function::add, "-30");
    return cluster.merged();
  };
  EXPECT_EQ(balance(MergeRule::newest), Texts{"70"});
  EXPECT_EQ(balance(MergeRule::siblings), (Texts{"70", "150"}));
  EXPECT_EQ(balance(MergeRule::crdt), Texts{"120"});
}

TEST(MergeRules, ARemovedItemComesBackInAUnionButInASetOnlyIfItIsInsertedAgain) {
  const auto cart = [](MergeRule rule, const std::string& inserted) {
    Cluster cluster{.rule = rule};
    cluster.write(0, Function::insert, "eggs");
    cluster.write(0, Function::insert, "milk");
    cluster.converge();
    cluster.write(1, Function::insert, inserted);
    cluster.write(0, Function::put, "eggs");
    return cluster.merged();
  };
  EXPECT_EQ(cart(MergeRule::unite, "tea"), Texts{"eggs milk tea"});
  EXPECT_EQ(cart(MergeRule::crdt, "tea"), Texts{"eggs tea"});
  EXPECT_EQ(cart(MergeRule::crdt, "milk"), Texts{"eggs milk"});
}

TEST(MergeRules, DeletingACounterTakesOnlyTheAddsThatWereSeen) {
  Cluster cluster;
  cluster.write(0, Function::add, "10");
  cluster.converge();
  cluster.write(0, Function::add, "1");
  cluster.write(1, Function::del);
  EXPECT_EQ(cluster.merged(), Texts{"1"});
}

TEST(MergeRules, ATombstoneHidesAnOlderWriteAndItsCollectionLeavesNothing) {
  Cluster cluster;
  cluster.write(0, Function::put, "a");
  cluster.write(1, Function::put, "b");
  cluster.write(0, Function::del);
  EXPECT_EQ(cluster.merged(), Texts{});
  cluster.update(0, "x", Collect{});
  EXPECT_TRUE(cluster.converge().values().empty());
}

TEST(MergeRules, CollectingACounterLeavesNothingButAConcurrentAdd) {
  Cluster cluster;
  cluster.write(1, Function::add, "10");
  cluster.converge();
  cluster.write(0, Function::del);
  cluster.converge();
  cluster.update(0, "x", Collect{});
  EXPECT_TRUE(Cluster(cluster).converge().values().empty());
  cluster.write(1, Function::add, "1");
  cluster.write(1, Function::add, "2");
  EXPECT_EQ(cluster.merged(), Texts{"3"});
}

TEST(MergeRules, SiblingsRefuseAnAddUntilAPutReplacesThem) {
  Cluster cluster{.rule = MergeRule::siblings};
  cluster.write(0, Function::put, "1");
  cluster.write(1, Function::put, "2");
  cluster.converge();
  cluster.write(0, Function::add, "5");
  EXPECT_EQ(cluster.merged(), (Texts{"2", "1"}));
  cluster.write(2, Function::put, "3");
  EXPECT_EQ(cluster.merged(), Texts{"3"});
}

}  // namespace
}  // namespace crdt::tests
