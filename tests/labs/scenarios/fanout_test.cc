// What each way of building a timeline costs, and how close a parallel job comes to Amdahl's law.
#include "tests/labs/scenarios/scenario.h"

namespace {

TEST(Feed, EveryStrategyGivesTheSameTimelineAtItsOwnCost) {
  for (const auto& [strategy, writes, lookups] :
       {std::tuple{"push", 1'000'200, 1}, {"pull", 0, 101}, {"hybrid", 200, 2}}) {
    SCOPED_TRACE(strategy);
    Scenario feed({std::string("feed feed 4 posts=0 reads=0 strategy=") + strategy});
    feed.run(
        "send F1 post 0; send F1 post 100; send F2 post 101; wait 3s; send F1 read 7; wait 1s");
    EXPECT_TRUE(feed.shows("heard /user 7 sees 2 posts/"));
    EXPECT_EQ(feed.value("gained(feed_inbox_writes_total)"), writes);
    EXPECT_EQ(feed.value("gained(feed_lookups_total)"), lookups);
  }
}

TEST(Feed, ADeliveryResumesWhereACrashInterruptedIt) {
  Scenario feed({"feed feed 4 posts=0 reads=0"});
  feed.run("send F1 post 0; wait 2s; send F1 read 1; send F1 read 999999; wait 10ms");
  EXPECT_TRUE(feed.shows("heard /user 1 sees 1/; heard /user 999999 sees 0/"));
  EXPECT_TRUE(feed.run("crash all; restart all; wait 600ms; send F1 read 999999; wait 10ms")
                  .shows("heard /sees 1/"));
}

TEST(Feed, APulledPostNeedsItsAuthorsShardUntilItIsBackfilled) {
  Scenario feed({"feed feed 4 posts=0 reads=0 strategy=pull"});
  const std::string read = "; wait 1s; crash F1; send F2 read 1; wait 1s";
  EXPECT_TRUE(feed.run("send F1 post 4" + read)
                  .shows("heard /sees 0/; gained(feed_partial_reads_total) == 1"));
  EXPECT_TRUE(feed.run("restart F1; set feed.strategy=push" + read)
                  .shows("heard /sees 1/; gained(feed_partial_reads_total) == 0"));
}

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
