// Filters and sketches against their formulas.
#include <gtest/gtest.h>

#include <cmath>
#include <set>

#include "mechanisms/core/local_store/filters/bloom_filter.h"
#include "mechanisms/core/local_store/filters/quotient_filter.h"
#include "mechanisms/storage/sketches/count_min.h"
#include "mechanisms/storage/sketches/hyperloglog.h"

namespace storage {
namespace {

constexpr std::uint64_t kFilterKeys = 12'288;  // Three quarters of 2^14 slots.

std::uint64_t hash_of(std::uint64_t key) { return core::Rng(key).next(); }

template <class Filter>
Filter filled(Filter filter, std::uint64_t from, std::uint64_t until) {
  for (std::uint64_t key = from; key < until; ++key) filter.insert(hash_of(key));
  return filter;
}

double share_passing(const auto& filter, std::uint64_t from, std::uint64_t until) {
  double passed = 0;
  for (std::uint64_t key = from; key < until; ++key) passed += filter.may_contain(hash_of(key));
  return passed / static_cast<double>(until - from);
}

void expect_error(const auto& filter, double formula) {
  EXPECT_NEAR(filter.expected_error(), formula, formula / 100);
  EXPECT_NEAR(share_passing(filter, 1'000'000, 1'300'000), formula, formula / 10);
}

TEST(BloomFilter, HasTheErrorOfItsFormulaAndCannotDelete) {
  auto filter = filled(BloomFilter(BloomFilter::Cell::bit, kFilterKeys, 10), 0, kFilterKeys);
  filter.erase(hash_of(0));
  EXPECT_EQ(share_passing(filter, 0, kFilterKeys), 1);
  expect_error(filter, 0.00819);
}

TEST(BloomFilter, WithCountersForgetsOnlyTheDeletedKeys) {
  auto filter =
      filled(BloomFilter(BloomFilter::Cell::counter, kFilterKeys, 10), 0, 2 * kFilterKeys);
  for (std::uint64_t key = 0; key < kFilterKeys; ++key) filter.erase(hash_of(key));
  EXPECT_EQ(share_passing(filter, kFilterKeys, 2 * kFilterKeys), 1);
  expect_error(filter, 0.00819);
}

TEST(BloomFilter, LosesNoKeyWhenItsCountersOverflow) {
  auto filter = filled(BloomFilter(BloomFilter::Cell::counter, 1, 4), 0, 100);
  for (std::uint64_t key = 1; key < 100; ++key) {
    filter.erase(hash_of(key));
    ASSERT_TRUE(filter.may_contain(hash_of(0)));
  }
}

TEST(QuotientFilter, HasTheErrorOfItsFormula) {
  const auto filter = filled(QuotientFilter(kFilterKeys, 8), 0, kFilterKeys);
  EXPECT_TRUE(filter.is_full());
  expect_error(filter, 0.00293);
}

TEST(QuotientFilter, MergesAndGrowsWithoutTheKeys) {
  auto merged = filled(QuotientFilter(96, 8), 0, 96);
  merged.merge(filled(QuotientFilter(96, 12), 96, 192));
  EXPECT_TRUE(merged == filled(QuotientFilter(192, 7), 0, 192));
}

TEST(QuotientFilter, IsAMultisetOfFingerprints) {
  QuotientFilter filter(12, 2);  // Fingerprints have six bits.
  std::multiset<std::uint64_t> model;
  core::Rng rng(1);
  for (int i = 0; i < 3000; ++i) {
    if (rng.below(30) >= model.size()) filter.insert(*model.insert(rng.below(64) << 58));
    else filter.erase(model.extract(std::next(model.begin(), rng.below(model.size()))).value());
    for (std::uint64_t fingerprint = 0; fingerprint < 64; ++fingerprint)
      ASSERT_EQ(filter.may_contain(fingerprint << 58), model.contains(fingerprint << 58));
  }
}

TEST(HyperLogLog, HasTheStandardErrorOfItsFormula) {
  double squares = 0;
  for (std::uint64_t trial = 0; trial < 500; ++trial) {
    const auto sketch = filled(HyperLogLog(256), trial * 5000, (trial + 1) * 5000);
    squares += std::pow(sketch.estimate() / 5000 - 1, 2);
  }
  EXPECT_NEAR(std::sqrt(squares / 500), 0.065, 0.0065);
  EXPECT_NEAR(HyperLogLog(256).expected_error(), 0.065, 1e-9);
  EXPECT_NEAR(filled(filled(HyperLogLog(256), 0, 10), 0, 10).estimate(), 10, 1);
}

TEST(CountMin, IsNeverTooLowAndSeldomBeyondItsBound) {
  CountMin sketch(256);
  const auto count_of = [](std::uint64_t key) { return 10'000 / key; };
  std::uint64_t events = 0;
  for (std::uint64_t key = 1; key <= 5000; ++key) {
    sketch.add(hash_of(key), count_of(key));
    events += count_of(key);
  }
  const double bound = std::exp(1) * static_cast<double>(events) * sketch.expected_error();
  int beyond = 0;
  for (std::uint64_t key = 1; key <= 5000; ++key) {
    ASSERT_GE(sketch.estimate(hash_of(key)), count_of(key));
    beyond += static_cast<double>(sketch.estimate(hash_of(key)) - count_of(key)) > bound;
  }
  EXPECT_LT(beyond, 5000 * std::exp(-4));
}

}  // namespace
}  // namespace storage
