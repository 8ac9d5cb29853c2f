// How close a parallel job comes to Amdahl's law.
#include "tests/labs/scenarios/scenario.h"

namespace {

TEST(ForkJoin, SpeedUpFollowsAmdahlsLaw) {
  for (const auto& [workers, limit] : {std::pair{"1", 1.0}, {"4", 3.48}, {"32", 12.55}}) {
    Scenario job({std::string("workers fork-join 32 work=4s workers=") + workers});
    EXPECT_NEAR(job.run("wait 5s").value("job_speedup_limit of W1"), limit, 0.01);
    EXPECT_NEAR(job.value("job_speedup of W1"), limit, limit / 100);
  }
}

TEST(ForkJoin, BackupsCoverForStragglersAndDeadWorkers) {
  Scenario job({"workers fork-join 12 workers=12 stragglers=0.15"});
  EXPECT_NEAR(job.run("wait 10s").value("p50(job_latency_ms)"), 339, 3);
  EXPECT_NEAR(job.run("set workers.backup_after=1.2; wait 5s").value("p50(job_latency_ms)"), 92, 3);
  EXPECT_TRUE(job.run("crash W5; wait 2s").shows("gained(job_results_total) > 10; no violation"));
}

}  // namespace
