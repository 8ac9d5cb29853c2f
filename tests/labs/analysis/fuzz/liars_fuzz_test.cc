// `fuzz --lie` on protocols that tolerate only crashes.
#include <gtest/gtest.h>

#include "labs/engine/catalog/fuzz_targets.h"

namespace {

check::FuzzResult::Failure failure_with_liar(const char* target, std::uint64_t seed,
                                             world::ByzantineMode lie) {
  return check::run_plan(check::make_plan(*catalog::find_fuzz_target(target), seed, {}, lie))
      .failure;
}

TEST(FuzzWithLiars, OneNodeThatEquivocatesBreaksRaftAndPaxos) {
  using enum check::FuzzResult::Failure;
  for (const char* target : {"raft", "paxos"}) {
    std::uint64_t broken = 0;
    for (std::uint64_t seed = 1; seed <= 30 && broken == 0; ++seed)
      if (const auto failure = failure_with_liar(target, seed, world::ByzantineMode::equivocate);
          failure == violation || failure == promise)
        broken = seed;
    ASSERT_NE(broken, 0u) << target;
    EXPECT_EQ(failure_with_liar(target, broken, world::ByzantineMode::off), none) << target;
  }
}

}  // namespace
