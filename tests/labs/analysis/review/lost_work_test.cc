// Writes that a handler loses, although no store does. Each is tried beside a twin that is sound.
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

constexpr char kOneStore[] = "{ name = 'db', kind = 'database' }";
constexpr char kStoreWithCache[] =
    "{ name = 'redis', kind = 'cache' }, { name = 'db', kind = 'database' }";

std::string first_doubt(const std::string& handlers, const std::string& groups = kOneStore,
                        const std::string& users = "") {
  const std::vector<BlindSpot> spots =
      durability_blind_spots(small_design(users, api(handlers) + groups, {}).system);
  return spots.empty() ? "none" : spots.front().clause;
}

TEST(Undo, MayComeAfterTheNextAttemptOfItsRequest) {
  const auto doubt = [](const std::string& users) {
    return first_doubt(
        "on.order = 'db.put order:{id} 1 undo db.delete order:{id}; pay.charge'",
        "{ name = 'pay', kind = 'service', on.charge = 'work 2ms' }, " + std::string(kOneStore),
        users);
  };
  EXPECT_EQ(doubt(""), "none");
  EXPECT_TRUE(program::has(doubt("to.api.retry.attempts = 4"), "can wipe out"));
}

TEST(Poller, MustDeleteOnlyTheRowsThatItHasProcessed) {
  const auto doubt = [](const std::string& timers) {
    return first_doubt("on.order = 'db.put todo:{id} 1', " + timers);
  };
  const std::string process = "db.scan todo:; db.put done:{item} 1 each",
                    sweep = "db.scan todo:; db.delete {item} each";
  EXPECT_EQ(doubt("on.every-2s = '" + process + "; db.delete {item} each'"), "none");
  EXPECT_EQ(doubt("on.every-2s = '" + sweep + "'"), "none");
  EXPECT_TRUE(
      program::has(doubt("on.every-2s = '" + process + "; " + sweep + "'"), "have come since"));
  EXPECT_TRUE(program::has(doubt("on.every-2s = '" + process + "', on.every-9s = '" + sweep + "'"),
                           "have come since"));
}

TEST(RowNumbers, MustComeFromACounterThatOnlyRises) {
  const auto repeats = [](const std::string& count, const std::string& groups = kOneStore) {
    return program::has(first_doubt("on.order = '" + count + "'", groups), "same number twice");
  };
  EXPECT_FALSE(repeats("db.add seq; db.put order:{result} {value}"));
  EXPECT_FALSE(repeats("db.add seq:{key}; db.put order:{key}:{result} {value}"));
  EXPECT_TRUE(repeats("db.add seq:{key}; db.put order:{result} {value}"));
  EXPECT_TRUE(repeats("db.add seq undo db.add seq -1; db.put order:{result} {value}"));
  EXPECT_TRUE(repeats("db.add seq; db.put order:{result} {value}', on.every-1h = 'db.put seq 0"));
  EXPECT_TRUE(repeats("db.get seq; db.put order:{result} {value}; db.add seq"));
  EXPECT_TRUE(
      repeats("redis.add seq limit 999999; db.put order:{result} {value}", kStoreWithCache));
  EXPECT_FALSE(
      repeats("redis.add seq limit 999999; db.put order:{result}:{id} {value}", kStoreWithCache));
  EXPECT_TRUE(repeats("db.add seq; db.put order:{result} {value}",
                      "{ name = 'db', kind = 'multi-leader' }"));
}

TEST(CachedWrite, IsACopyOnlyIfTheStoreAlwaysGetsItToo) {
  const auto doubt = [](const std::string& of_cache, const std::string& of_store) {
    return first_doubt(
        "on.view = 'db.get cart:{key} via redis', on.save = 'redis.put cart:{key} {value}" +
            of_cache + "; db.put cart:{key} {value}" + of_store + "'",
        kStoreWithCache);
  };
  const std::string for_some = " when {user}=1*";
  EXPECT_FALSE(program::has(doubt("", ""), "only in the cache"));
  EXPECT_FALSE(program::has(doubt(for_some, ""), "only in the cache"));
  EXPECT_FALSE(program::has(doubt(for_some, for_some), "only in the cache"));
  EXPECT_TRUE(program::has(doubt("", for_some), "only in the cache"));
  EXPECT_TRUE(program::has(doubt(" when {user}=2*", for_some), "only in the cache"));
}

TEST(ConcurrentChanges, NeedAStoreThatMergesThem) {
  const auto are_lost = [](const std::string& step, const std::string& merge) {
    return program::has(
        first_doubt(
            "on.like = 'db." + step + "'",
            "{ name = 'db', kind = 'multi-leader', count = 3, settings.merge = '" + merge + "' }"),
        "only one of two");
  };
  EXPECT_FALSE(are_lost("add likes:{key}", "crdt"));
  EXPECT_TRUE(are_lost("add likes:{key}", "newest"));
  EXPECT_TRUE(are_lost("add likes:{key}", "union"));
  EXPECT_FALSE(are_lost("insert fans:{key} {user}", "union"));
  EXPECT_TRUE(are_lost("insert fans:{key} {user}", "newest"));
}

TEST(KeyOfASecond, IsSharedByItsRequests) {
  const auto can_be_stale = [](const std::string& key) {
    const Design design =
        small_design("",
                     api("on.report = 'db.put " + key + " {value} via redis', on.view = 'db.get " +
                         key + " via redis'") +
                         kStoreWithCache,
                     {});
    return stale_cache(design.system, Consistency::read_your_writes).has_value();
  };
  EXPECT_TRUE(can_be_stale("level:{key}:{second}"));
  EXPECT_FALSE(can_be_stale("level:{value}"));
}

TEST(Job, ThatOnlyOneNodeRunsHasNoSpare) {
  const auto is_pinned = [](const std::string& condition) {
    return job_of_one_node(
               small_design("",
                            api("on.view = 'db.get', on.every-1s = 'db.put bill:{tick} 1 " +
                                condition + "'") +
                                kOneStore,
                            {})
                   .system)
        .has_value();
  };
  EXPECT_TRUE(is_pinned("when {value}=2"));
  EXPECT_FALSE(is_pinned("when {tick}=1*"));
}

}  // namespace
}  // namespace review
