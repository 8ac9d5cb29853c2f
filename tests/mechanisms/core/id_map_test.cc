// IdMap, and the HashTable below it, against std::map.
#include "mechanisms/core/containers/id_map.h"

#include <gtest/gtest.h>

#include <map>

#include "mechanisms/core/rng.h"

namespace core {
namespace {

TEST(IdMap, AgreesWithAnOrderedMapUnderRandomOperations) {
  for (const std::uint64_t distinct : {5, 60, 3000}) {
    Rng rng(distinct);
    IdMap<int> ours;
    std::map<std::uint64_t, int> model;
    for (int step = 0; step < 20'000; ++step) {
      const std::uint64_t id = Rng(rng.below(distinct)).next();
      if (const auto expected = model.extract(id)) {
        ASSERT_EQ(ours.remove(id)->second, expected.mapped());
      } else {
        ASSERT_EQ(ours.remove(id), nullptr);
        model[id] = ours.insert(id, int{step})->second;
      }
    }
    std::map<std::uint64_t, int> contents;
    ours.for_each([&](std::uint64_t id, int value) { contents[id] = value; });
    EXPECT_EQ(contents, model);
    EXPECT_TRUE(std::ranges::is_sorted(ours.ids()));
  }
}

TEST(IdMap, EntriesStayWhereTheyAreAndACopyIsIndependent) {
  IdMap<int> map;
  const auto* const first = map.insert(0, 7);
  for (std::uint64_t id = 1; id < 100; ++id) map.insert(id, 0);
  EXPECT_EQ(map.find(0), first);
  EXPECT_EQ(map.find(~0ULL), nullptr);
  IdMap<int> copy = map;
  EXPECT_TRUE(copy == map);
  copy.at(0) = 8;
  EXPECT_FALSE(copy == map);
}

}  // namespace
}  // namespace core
