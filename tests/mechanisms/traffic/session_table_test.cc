#include "mechanisms/traffic/clients/session_table.h"

#include <gtest/gtest.h>

#include "mechanisms/core/rng.h"

namespace clients {
namespace {

constexpr std::uint64_t session_id(std::uint64_t client, std::uint64_t number) {
  return client << kSessionBits | number;
}

TEST(SessionTable, ForgetsTheIdleSessionsAndKnowsThatItHas) {
  SessionTable<int> table;
  for (std::uint64_t number = 1; number <= 10 * kMaxSessions; ++number) {
    table.record_reply(session_id(1, number), 1, 7);
    table.touch(session_id(1, 1));
    ASSERT_LE(table.size(), kMaxSessions);
  }
  EXPECT_EQ(table.find(session_id(1, 1))->reply, 7) << "it is old, but in use";
  EXPECT_TRUE(table.may_be_evicted(session_id(1, 2)));
  EXPECT_FALSE(table.may_be_evicted(session_id(1, 10 * kMaxSessions + 1)));
  EXPECT_FALSE(table.may_be_evicted(session_id(2, 2)));
}

// Two servers see parts of each session, forget some, and merge.
TEST(SessionTable, NoRequestThatRanLooksNewAfterAMerge) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    core::Rng rng(seed);
    std::array<SessionTable<int>, 2> tables;
    for (auto& table : tables) table.set_capacity(4);
    std::map<std::uint64_t, std::uint64_t> last_run;
    for (int i = 0; i < 30; ++i) {
      const std::uint64_t session = session_id(1 + rng.below(2), 1 + rng.below(5));
      auto& table = tables[rng.below(2)];
      if (!table.may_be_evicted(session)) table.record_reply(session, ++last_run[session], 0);
    }
    tables[0].merge(tables[1]);
    for (const auto& [session, serial] : last_run)
      ASSERT_TRUE(tables[0].may_be_evicted(session) || tables[0].last_serial(session) == serial)
          << "seed " << seed;
  }
}

}  // namespace
}  // namespace clients
