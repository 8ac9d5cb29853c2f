// Delta debugging on known failures.
#include "labs/analysis/check/delta_debug.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "mechanisms/core/rng.h"

namespace check {
namespace {

using Places = std::vector<std::size_t>;

bool holds(const Places& kept, const std::set<std::size_t>& wanted) {
  return std::includes(kept.begin(), kept.end(), wanted.begin(), wanted.end());
}

TEST(Shortest, OnlyTheTwoRelevantItemsOfTwentyRemain) {
  std::size_t tries = 0;
  const auto kept = delta_debug(20, [&](const Places& some) {
    ++tries;
    return holds(some, {3, 17});
  });
  EXPECT_EQ(kept, (Places{3, 17}));
  EXPECT_LT(tries, 60u) << "it tries large pieces first";
}

TEST(Shortest, AnUnconditionalFailureShrinksToNothing) {
  EXPECT_EQ(delta_debug(9, [](const Places&) { return true; }), Places{});
  EXPECT_EQ(delta_debug(0, [](const Places&) { return true; }), Places{});
}

TEST(Shortest, IfAllItemsMatterAllRemainInOrder) {
  const auto kept = delta_debug(5, [](const Places& some) { return some.size() == 5; });
  EXPECT_EQ(kept, (Places{0, 1, 2, 3, 4}));
}

// Failures that need one of several sets, and that other items can mask. The result need not be the
// smallest set, but no single item can be removed.
TEST(Shortest, RemovingAnyRemainingItemStopsTheFailure) {
  core::Rng rng(3);
  for (int trial = 0; trial < 300; ++trial) {
    const std::size_t count = 1 + rng.below(30);
    std::vector<std::set<std::size_t>> causes(1 + rng.below(3));
    for (auto& cause : causes)
      for (auto left = 1 + rng.below(4); left > 0; --left) cause.insert(rng.below(count));
    const std::size_t hides = rng.below(count), reveals = rng.below(count);
    const auto fails = [&](const Places& some) {
      const auto has = [&](std::size_t place) {
        return std::binary_search(some.begin(), some.end(), place);
      };
      if (some.size() < count && has(hides) && !has(reveals)) return false;
      return std::any_of(causes.begin(), causes.end(),
                         [&](const auto& cause) { return holds(some, cause); });
    };
    const Places kept = delta_debug(count, fails);
    ASSERT_TRUE(fails(kept)) << trial;
    for (std::size_t i = 0; i < kept.size(); ++i) {
      Places less = kept;
      less.erase(less.begin() + static_cast<std::ptrdiff_t>(i));
      ASSERT_FALSE(fails(less)) << trial << ": " << kept[i] << " need not stay";
    }
  }
}

}  // namespace
}  // namespace check
