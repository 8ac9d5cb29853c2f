// Locks, and the three ways to handle deadlock (Gray and others 1976; Rosenkrantz, Stearns and
// Lewis 1978).
#include "mechanisms/transactions/locking/lock_table.h"

#include <gtest/gtest.h>

#include "mechanisms/core/rng.h"

namespace {

using transactions::DeadlockPolicy;
using transactions::LockMode;
using transactions::LockTable;
using Ids = std::vector<LockTable::Id>;

TEST(LockTable, ReadersShareAndWritersDoNot) {
  LockTable table;
  EXPECT_TRUE(table.lock(1, "x", LockMode::read) && table.lock(2, "x", LockMode::read));
  EXPECT_FALSE(table.lock(3, "x", LockMode::write));
  EXPECT_EQ(table.waits_for(3), (Ids{1, 2}));
  EXPECT_EQ(table.release(1), Ids{});
  EXPECT_EQ(table.release(2), Ids{3});
  EXPECT_TRUE(table.lock(3, "x", LockMode::read)) << "who may write may read";
}

// Gray and others, table 1.
TEST(LockTable, IntentionsExcludeEachOtherOnlyWhereTheyMust) {
  const bool together[4][4] = {
      {true, true, true, false}, {true, true, false, false}, {true, false, true, false}, {}};
  for (int held = 0; held < 4; ++held)
    for (int wanted = 0; wanted < 4; ++wanted) {
      LockTable table;
      EXPECT_TRUE(table.lock(1, "", static_cast<LockMode>(held)));
      EXPECT_EQ(table.lock(2, "", static_cast<LockMode>(wanted)), together[held][wanted])
          << held << " and " << wanted;
    }
}

// The waiting requests are granted together, as far as they are compatible.
TEST(LockTable, FirstComeFirstServed) {
  LockTable table;
  table.lock(1, "x", LockMode::write);
  for (const LockTable::Id id : {2, 3, 5}) EXPECT_FALSE(table.lock(id, "x", LockMode::read));
  EXPECT_FALSE(table.lock(4, "x", LockMode::write));
  EXPECT_FALSE(table.lock(6, "x", LockMode::read));
  EXPECT_EQ(table.release(1), (Ids{2, 3, 5}));
  table.release(2);
  table.release(3);
  EXPECT_EQ(table.release(5), Ids{4});
  EXPECT_EQ(table.release(4), Ids{6});
}

// How many readers overtake a waiting writer when new readers keep arriving.
int readers_before_a_writer(bool fair) {
  LockTable table(fair);
  table.lock(1, "x", LockMode::read);
  EXPECT_FALSE(table.lock(1000, "x", LockMode::write));
  for (LockTable::Id id = 2; id < 200; ++id) {
    table.lock(id, "x", LockMode::read);
    const auto served = table.release(id - 1);
    if (std::find(served.begin(), served.end(), 1000) != served.end())
      return static_cast<int>(id) - 2;
  }
  return -1;
}

TEST(LockTable, AWriterStarvesBehindNewReadersUnlessTheQueueIsFair) {
  EXPECT_EQ(readers_before_a_writer(false), -1);
  EXPECT_EQ(readers_before_a_writer(true), 0);
}

TEST(LockTable, TwoReadersThatBothWantToWriteWaitForEachOther) {
  LockTable table;
  table.lock(1, "x", LockMode::read);
  table.lock(2, "x", LockMode::read);
  EXPECT_FALSE(table.lock(1, "x", LockMode::write));
  EXPECT_EQ(table.find_cycle(1), Ids{});
  EXPECT_FALSE(table.lock(2, "x", LockMode::write));
  EXPECT_EQ(table.find_cycle(2), (Ids{2, 1}));
  EXPECT_EQ(table.choose_victims(2, DeadlockPolicy::detect), Ids{2});
  EXPECT_EQ(table.release(2), Ids{1});
}

TEST(LockTable, TracingMissesNoDeadlockAndNoRunningBlocker) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    core::Rng rng(seed);
    LockTable table(/*fair=*/seed % 4 != 0);
    for (int i = 0; i < 25; ++i) {
      const LockTable::Id id = rng.below(10);
      const std::string key = std::to_string(rng.below(4));
      if (!table.is_waiting(id))
        table.lock(id, key, rng.chance(0.5) ? LockMode::read : LockMode::write);
    }
    bool has_cycle = false, has_found_cycle = false;
    for (LockTable::Id first = 0; first < 10; ++first) {
      std::set<LockTable::Id> expected, traced;
      Ids open{first};
      for (std::size_t i = 0; i < open.size(); ++i)
        for (const LockTable::Id other : table.waits_for(open[i]))
          if (other <= first && expected.insert(other).second) open.push_back(other);
      for (const auto& [blocker, waiter] : table.trace_waits(first, first)) {
        traced.insert(blocker);
        EXPECT_EQ(std::ranges::count(table.waits_for(waiter), blocker), 1);
      }
      for (const LockTable::Id other : expected)
        EXPECT_TRUE(table.is_waiting(other) || traced.contains(other)) << seed;
      has_cycle |= expected.contains(first);
      has_found_cycle |= traced.contains(first);
    }
    EXPECT_EQ(has_found_cycle, has_cycle) << seed;
  }
}

// 1 holds x and wants y; 2 holds y and wants x.
Ids victims_of_two(DeadlockPolicy way, std::uint64_t age_of_first) {
  LockTable table;
  table.begin(1, age_of_first);
  table.begin(2, 50);
  table.lock(1, "x", LockMode::write);
  table.lock(2, "y", LockMode::write);
  table.lock(1, "y", LockMode::write);
  Ids all = table.choose_victims(1, way);
  if (!all.empty()) return all;
  table.lock(2, "x", LockMode::write);
  return table.choose_victims(2, way);
}

TEST(LockTable, EachDeadlockPolicyChoosesByAge) {
  EXPECT_EQ(victims_of_two(DeadlockPolicy::ignore, 1), Ids{});
  for (const DeadlockPolicy way :
       {DeadlockPolicy::detect, DeadlockPolicy::wound_wait, DeadlockPolicy::wait_die}) {
    EXPECT_EQ(victims_of_two(way, 1), Ids{2})
        << "the younger, " << names(way)[static_cast<std::size_t>(way)];
    EXPECT_EQ(victims_of_two(way, 99), Ids{1})
        << "that came back with its old age, it is the other";
  }
}

// Transactions that each lock three keys in any order. Under every policy, all of them finish
// within a bounded number of steps.
TEST(LockTable, UnderEachDeadlockPolicyEveryTransactionFinishes) {
  for (const DeadlockPolicy way :
       {DeadlockPolicy::detect, DeadlockPolicy::wound_wait, DeadlockPolicy::wait_die}) {
    core::Rng rng(7);
    LockTable table;
    struct One {
      LockTable::Id id;
      std::uint64_t age;
      std::vector<std::string> keys;
      std::size_t has = 0;
      bool waits = false;
    };
    std::vector<One> all;
    LockTable::Id next = 1;
    for (; next <= 12; ++next) {
      all.push_back({next, next, {}});
      for (int i = 0; i < 3; ++i)
        all.back().keys.push_back(std::string(1, static_cast<char>('a' + rng.below(4))));
      table.begin(next, next);
    }
    const auto of = [&](LockTable::Id id) {
      return std::find_if(all.begin(), all.end(), [&](const One& item) { return item.id == id; });
    };
    const auto released = [&](LockTable::Id id) {
      for (const auto served : table.release(id)) {
        of(served)->waits = false;
        ++of(served)->has;
      }
    };
    int steps = 0;
    while (!all.empty() && ++steps < 5000) {
      One& one = all[rng.below(all.size())];
      if (one.waits) continue;
      if (one.has == one.keys.size()) {
        const auto id = one.id;
        released(id);
        all.erase(of(id));
        continue;
      }
      if (table.lock(one.id, one.keys[one.has],
                     rng.chance(0.5) ? LockMode::write : LockMode::read)) {
        ++one.has;
        continue;
      }
      one.waits = true;
      for (const auto victim : table.choose_victims(one.id, way)) {
        if (of(victim) == all.end()) continue;
        released(victim);
        One& again = *of(victim);
        again.id = next++;
        again.has = 0;
        again.waits = false;
        table.begin(again.id, again.age);
      }
    }
    EXPECT_LT(steps, 5000) << names(way)[static_cast<std::size_t>(way)];
  }
}

}  // namespace
