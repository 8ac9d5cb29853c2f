// The claims of Stoica et al., Chord, 2001.
#include <cmath>

#include "tests/labs/systems/system_run.h"

namespace systems::chord_tests {
namespace {

constexpr int kKeys = 40;

std::string ring(std::size_t peers, const std::string& users) {
  return group("users", "users", 1, "to = [\"peers\"]\nsettings = { " + users + " }") +
         group("peers", "chord", peers);
}

void write_all(SystemRun& run, const std::string& value) {
  for (int i = 0; i < kKeys; ++i) run.apply("send users put k" + std::to_string(i) + " " + value);
  run.run_for(2s);
}

int count_reads_of(SystemRun& run, const std::string& value) {
  int found = 0;
  for (int i = 0; i < kKeys; ++i) {
    run.apply("send users get k" + std::to_string(i));
    run.run_for(200ms);
    found += run.stats.history().operations().back().result == value;
  }
  return found;
}

// Section 6.3.
TEST(Chord, LookupsTakeHalfOfLogNHopsWithLogNPeersKnown) {
  for (const std::size_t peers : {16u, 64u, 256u}) {
    SystemRun run(ring(peers, "rate = 300, keys.count = 10000"));
    run.run_for(5s);
    run.stats.begin_step();
    EXPECT_TRUE(run.serves(2s));
    const double log_n = std::log2(peers);
    EXPECT_NEAR(run.stats.percentile("chord_lookup_hops", 0.5), log_n / 2, 1) << peers;
    EXPECT_LE(run.stats.percentile("chord_lookup_hops", 0.99), log_n) << peers;
    EXPECT_LE(run.metric("peers", "chord_known_peers") / static_cast<double>(peers), log_n + 6);
  }
}

TEST(Chord, KeysOutliveThePeersThatHadThem) {
  SystemRun run(ring(12, "active = false"));
  run.run_for(2s);
  write_all(run, "old");
  for (const char* command : {"crash P1 P2", "crash P3 P4", "crash P5 P6", "crash P7 P8"}) {
    run.apply(command);
    run.run_for(10s);
  }
  EXPECT_EQ(count_reads_of(run, "old"), kKeys);
  write_all(run, "new");
  run.apply("restart peers");
  run.run_for(20s);
  EXPECT_EQ(count_reads_of(run, "new"), kKeys);
  EXPECT_EQ(run.metric("peers", "chord_items"), 3 * kKeys);
}

TEST(Chord, TwoRingsBecomeOneAfterAPartition) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    SystemRun run(ring(12, "active = false"), seed);
    run.apply("partition P1 P2 P3 P4 P5 P6 | rest");
    run.run_for(10s);
    write_all(run, "apart");
    EXPECT_LT(count_reads_of(run, "apart"), kKeys);
    run.apply("heal");
    run.run_for(20s);
    EXPECT_EQ(count_reads_of(run, "apart"), kKeys) << seed;
    EXPECT_EQ(run.stats.violation(), "");
  }
}

}  // namespace
}  // namespace systems::chord_tests
