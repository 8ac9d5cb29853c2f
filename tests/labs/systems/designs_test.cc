// Well-known designs and combinations of mechanisms give what they are known for, or do the harm
// that they are known for.
#include <initializer_list>

#include "mechanisms/caching/policies/cache.h"
#include "tests/labs/systems/system_run.h"
#include "tests/support/real_time.h"

namespace systems {
namespace {

// The system of a template or a lab.
world::System design(const std::string& name, const std::vector<std::string>& settings = {}) {
  world::System system = catalog::load_lab(name).system;
  guide::apply_settings(system, settings);
  return system;
}

void apply_all(SystemRun& run, std::initializer_list<const char*> commands) {
  for (const char* command : commands) run.apply(command);
}

// Runs on, and returns a percentile of the users' latency meanwhile.
double latency_ms(SystemRun& run, core::Duration time, double part) {
  run.stats.begin_step();
  run.run_for(time);
  return run.stats.percentile("user_latency_ms", part);
}

std::string design_users(const std::string& callee) {
  return group("users", "users", 1,
               "to = [\"" + callee + "\"]\nsettings = { rate = 100, keys.count = 100 }");
}

TEST(Designs, TheTemplatesAreHealthy) {
  for (const char* name : {"replicated-partitions", "cached-service", "url-shortener", "news-feed",
                           "multi-tenant-api", "autoscaled-service"})
    EXPECT_TRUE(SystemRun(design(name)).is_healthy()) << name;
}

// --- Partitioning with replication.

TEST_IN_BOTH_WORLDS(ReplicatedPartitions, OnRaftSurviveACrashAndStayLinearizable) {
  SystemRun run(design("replicated-partitions"));
  run.run_for(2s);
  run.apply("crash " + run.nodes_of("stores")[0]);
  EXPECT_TRUE(run.is_healthy());
  EXPECT_TRUE(run.is_linearizable());
}

TEST_IN_BOTH_WORLDS(ReplicatedPartitions, WithAsynchronousReplicasOnlyOneOfSixteenFailsOver) {
  SystemRun run(design("partitioned-primaries"));
  ASSERT_TRUE(run.is_healthy(1s));
  run.apply("crash " + run.nodes_of("db")[0]);
  EXPECT_LT(run.measure(3s).all.failed_share(), 0.15);
  EXPECT_TRUE(run.is_healthy(2s));
  EXPECT_EQ(run.stats.counter_total("failover_total"), 1);
}

TEST_IN_BOTH_WORLDS(ReplicatedPartitions, OnlyTheMonitorThatAMajorityElectsFailsOver) {
  SystemRun run(design_users("db") + group("db", "replica", 3) +
                group("watch", "monitor", 3, "to = [\"db\"]"));
  run.run_for(2s);
  run.apply("isolate monitor");
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_EQ(run.stats.counter_total("failover_total"), 0);
  run.apply("crash primary");
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_EQ(run.stats.counter_total("failover_total"), 1);
}

// --- Caches with a breaker and a rate limit.

TEST_IN_BOTH_WORLDS(CachedService, ServesReadsWithoutItsStoreAndStopsCallingItForWrites) {
  SystemRun run(design("cached-service", {"users.keys.count=60", "users.keys.skew=0"}));
  for (const char* phase : {"set users.mix.reads=0", "set users.mix.reads=1"}) {
    run.apply(phase);
    run.run_for(5s);
  }
  run.apply("crash db");
  EXPECT_TRUE(run.serves());
  EXPECT_GT(run.metric("users", "user_cache_hits_total"), 100);
  EXPECT_GT(run.metric("cdn", "cache_hits_total"), 100);
  EXPECT_GT(run.metric("redis", "cache_hits_total"), 100);
  run.apply("set users.mix.reads=0");
  run.run_for(3s);
  EXPECT_EQ(run.metric("app", "breaker_state"), 2 + 2) << "both are open";
}

TEST_IN_BOTH_WORLDS(CachedService, AdmitsItsBurstAndThenItsRate) {
  SystemRun run(design("cached-service", {"users.mix.reads=0", "users.rate=3000"}));
  run.apply("crash db");
  run.run_for(2s);
  const auto admitted = [&] { return run.metric("app", "requests_total"); };
  // In real time, a busy machine sends these requests later.
  if (OnLoopback::is_on) eventually_in(run.world, [&] { return admitted() >= 3800; });
  EXPECT_GE(admitted(), 3800);
  EXPECT_LE(admitted(), 2200 + core::to_ms(run.world.now() - core::kStart));
}

// --- Patterns.

// The share of requests that fail in the seconds after a service and the primary have crashed.
double failures_after_crashes(std::size_t copies) {
  SystemRun run(design_users("front") + group("front", "proxy", 1, "to = [\"app\"]") +
                group("app", "service", copies, "to = [\"db\"]") + group("db", "replica", copies) +
                "[[connection]]\nfrom = \"front\"\nto = \"app\"\n"
                "settings = { breakers = \"each\", breaker.open_for = \"1s\" }\n");
  EXPECT_TRUE(run.is_healthy(1s));
  run.apply("crash " + run.nodes_of("app")[0] + " " + run.nodes_of("db")[0]);
  run.run_for(8s);
  return run.measure(3s).all.failed_share();
}

TEST_IN_BOTH_WORLDS(Patterns, ReplicationBalancingAndBreakersOutliveACrashInEachTier) {
  EXPECT_LT(failures_after_crashes(3), 0.001);
  EXPECT_EQ(failures_after_crashes(1), 1);
}

TEST_IN_BOTH_WORLDS(Patterns, ConsensusOnALogStaysLinearizableAndStopsWithoutAQuorum) {
  SystemRun run(design_users("db") + group("db", "raft", 3));
  run.run_for(2s);
  run.apply("crash leader");
  EXPECT_TRUE(run.is_healthy(1s));
  run.apply("crash leader");
  EXPECT_EQ(run.measure(1s).all.answered(), 0u);
  run.apply("restart db");
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_TRUE(run.is_linearizable());
}

// The requests that are served in two seconds, if each node of the store can do 100 a second.
double served_by_shards(std::size_t shards, const std::string& app) {
  SystemRun run(group("users", "users", 1,
                      "to = [\"app\"]\nsettings = { rate = 0, sessions = 24, keys.count = 1000, "
                      "deadline = \"5s\" }") +
                app + group("db", "shard", shards, "settings = { workers = 1, time = \"10ms\" }"));
  run.run_for(2s);
  return static_cast<double>(run.measure(2s).all.answered());
}

std::string app_that_saves(const std::string& lock) {
  return group("app", "service", 1, "on.save = [\"locks.acquire " + lock + "\", \"db.put\"]") +
         group("locks", "coordination", 1);
}

TEST_IN_BOTH_WORLDS(Patterns, PartitionsAndACacheEachMultiplyThroughput) {
  const auto app = [](const std::string& read) {
    return group("app", "service", 1, "on.view = [\"" + read + "\"]");
  };
  const double one = served_by_shards(1, app("db.get"));
  EXPECT_GT(served_by_shards(4, app("db.get")), 2 * one);

  SystemRun cached(design("url-shortener", {"users.keys.count=20", "users.request.shorten=5"}));
  cached.run_for(10s);
  EXPECT_GT(cached.metric("shortener", "service_cache_hits_total"),
            2 * cached.metric("shortener", "service_cache_misses_total"));
}

TEST_IN_BOTH_WORLDS(Patterns, WithSwimADeadServiceLeavesTheListAndASilentOneThatOthersReachStays) {
  SystemRun run(design_users("names") +
                group("names", "registry", 1,
                      "to = [\"app\"]\nsettings = { detector = \"swim\", push = true }") +
                group("app", "service", 4, "on.view = [\"db.get via cache\"]") +
                group("cache", "cache", 2) + group("db", "raft", 3, "shards = 2"));
  ASSERT_TRUE(run.is_healthy(1s));
  run.apply("partition names | " + run.nodes_of("app")[1]);
  run.apply("crash " + run.nodes_of("app")[0]);
  run.run_for(4s);
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_EQ(run.metric("names", "registry_instances"), 3);
}

TEST_IN_BOTH_WORLDS(Compositions, AStreamWithSnapshotsReplaysOnlyWhatCameAfterTheLast) {
  const auto replayed = [](const std::string& interval) {
    SystemRun run(design("the-checkpoint", {"job.checkpoint_every=" + interval}));
    run.run_for(5s);
    run.apply("crash " + run.nodes_of("workers")[0]);
    run.run_for(3s);
    EXPECT_EQ(run.stats.violation(), "");
    return run.stats.counter_total("stream_replayed_events_total");
  };
  const double with_snapshots = replayed("500ms");
  EXPECT_GT(with_snapshots, 0);
  EXPECT_GT(replayed("0s"), 3 * with_snapshots);
}

// The quiet tenant's errors beside one that floods the API with cheap and expensive requests.
double quiet_tenants_errors(const std::string& limit, const std::string& bulkhead) {
  SystemRun run(design("noisy-tenant",
                       {"noisy.rate=800", "noisy.request.export=1", "edge.rate_limit=" + limit,
                        "api.to.reports.use_bulkhead=" + bulkhead}));
  run.run_for(5s);
  return run.metric("quiet", "user_errors_total");
}

TEST_IN_BOTH_WORLDS(Compositions, AQuietTenantNeedsBothARateLimitAndABulkhead) {
  EXPECT_EQ(quiet_tenants_errors("on", "on"), 0);
  EXPECT_GT(quiet_tenants_errors("on", "off"), 50);
  EXPECT_GT(quiet_tenants_errors("off", "on"), 50);
}

// --- Combinations that backfire. The lab `three-bad-combinations` shows a lock around events.

TEST_IN_BOTH_WORLDS(Compositions, UnderAGlobalLockMorePartitionsAddNoThroughput) {
  EXPECT_LT(served_by_shards(4, app_that_saves("all")),
            1.2 * served_by_shards(1, app_that_saves("all")));
  EXPECT_GT(served_by_shards(4, app_that_saves("{key}")),
            2 * served_by_shards(1, app_that_saves("{key}")));
}

TEST_IN_BOTH_WORLDS(Compositions, SynchronousWritesToManyPartitionsMakeRareDelaysCommon) {
  const auto p80 = [](const std::string& setting) {
    SystemRun run(design("three-bad-combinations",
                         {"users.active=on", "users.rate=20", "users.request.import=1",
                          "users.request.save=0", setting}));
    run.apply("delay partitions <-> partitions 99.5%*exponential(1ms)+0.5%*pareto(200ms,10)");
    return latency_ms(run, 20s, 0.8);
  };
  EXPECT_GT(p80("partitions.w=3"), 100);
  EXPECT_LT(p80("partitions.w=2"), 50);
  EXPECT_LT(p80("app.on.import=partitions.put"), 50);
}

// --- URL shortener.

// Plays the users' requests on the cache that `cache-sim` uses.
class ReferenceCache : public record::Listener {
 public:
  explicit ReferenceCache(std::uint64_t entries) : cache({.entries = entries}) {}
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind != record::EventKind::invoke) return;
    const auto request = core::decode<core::Invocation>(body);
    if (request.value.starts_with("shorten")) {
      cache.erase(request.key);
    } else if (cache.get(request.key, core::Time{}) == nullptr) {
      cache.put(request.key, 0, 1, caching::kNever, core::Time{});
    }
  }
  caching::Cache<std::string, int> cache;
};

TEST_IN_BOTH_WORLDS(UrlShortener, ItsHitRateIsWithinTwoPointsOfTheCacheSimulators) {
  ReferenceCache reference(2 * 200);
  SystemRun run(design("url-shortener", {"users.active=off"}));
  run.run_for(2s);
  run.world.add_listener(&reference);
  run.apply("set users.active=on");
  EXPECT_TRUE(run.serves(15s));
  const double hits = run.metric("shortener", "service_cache_hits_total");
  const double misses = run.metric("shortener", "service_cache_misses_total");
  EXPECT_GT(hits, misses);
  EXPECT_NEAR(100 * hits / (hits + misses), reference.cache.counts().hit_rate_percent(), 2);
}

// --- News feed.

// Lets nearly everybody follow `star`, and each of the other authors gain a few followers.
void build_followers(SystemRun& run) {
  apply_all(run, {"set users.request.feed=0", "set users.request.post=0", "set users.keys.skew=0",
                  "set users.keys.hot=star", "set users.keys.hot_share=0.3"});
  apply_all(run, {"set users.users=400", "set users.keys.count=500"});
  run.run_for(40s);
  run.apply("set users.active=off");
  run.run_for(1s);
}

// The time until the workers have dealt with a post.
core::Duration fan_out_lag(SystemRun& run, const std::string& author) {
  const double before = run.metric("workers", "service_messages_total");
  const core::Time posted = run.world.now();
  run.apply("send users call post " + author);
  while (run.metric("workers", "service_messages_total") == before && run.world.now() < posted + 2s)
    run.run_for(5ms);
  return run.world.now() - posted;
}

double median_feed_ms(SystemRun& run) {
  apply_all(run, {"set users.request.feed=1", "set users.request.follow=0", "set users.active=on"});
  return latency_ms(run, 3s, 0.5);
}

struct FeedCosts {
  core::Duration celebrity_lag, usual_lag;
  double feed_ms;
};

FeedCosts feed_costs(std::vector<std::string> settings) {
  settings.push_back("db.workers=2");  // A small store makes the cost of a fan-out visible.
  SystemRun run(design("news-feed", settings));
  build_followers(run);
  return {fan_out_lag(run, "star"), fan_out_lag(run, "k007"), median_feed_ms(run)};
}

const std::string kGatherOnRead = "api.on.feed=db.get following:{user}; db.get latest:{item} each";

TEST_IN_BOTH_WORLDS(NewsFeed, FanOutOnWriteDelaysACelebritysPostAndFanOutOnReadSlowsTheReads) {
  const FeedCosts on_write = feed_costs({});
  const FeedCosts on_read =
      feed_costs({kGatherOnRead, "workers.on.posts.posted=db.get latest:{key}"});
  EXPECT_LT(on_write.celebrity_lag, 2s);
  EXPECT_GT(on_write.celebrity_lag, 3 * on_write.usual_lag);
  EXPECT_GT(on_write.celebrity_lag, 3 * on_read.celebrity_lag);
  EXPECT_GT(on_read.feed_ms, 2 * on_write.feed_ms);
}

TEST_IN_BOTH_WORLDS(NewsFeed, PushingToTheFirstFollowersOnlyAvoidsBoth) {
  const FeedCosts hybrid = feed_costs(
      {"api.on.follow=db.add count:{key}; db.insert followers:{key} {user} up-to 30 & "
       "db.insert stars:{user} {key} above 30",
       "api.on.feed=db.get inbox:{user} & db.get stars:{user}; db.get latest:{item} each"});
  EXPECT_GT(feed_costs({}).celebrity_lag, 2 * hybrid.celebrity_lag);
  EXPECT_GT(feed_costs({kGatherOnRead}).feed_ms, 1.3 * hybrid.feed_ms);
}

// --- Multi-tenant API.

TEST_IN_BOTH_WORLDS(MultiTenantApi, ThreeGatewaysShareALimitAndTheQuietTenantLosesNothing) {
  SystemRun run(design("multi-tenant-api", {"globex.rate=600"}));
  run.run_for(3s);
  const double before = run.metric("globex", "user_answers_total");
  run.run_for(5s);
  EXPECT_NEAR((run.metric("globex", "user_answers_total") - before) / 5, 100, 10);
  EXPECT_GT(run.metric("acme", "user_answers_total"), 250);
  EXPECT_EQ(run.metric("acme", "user_errors_total"), 0);
}

TEST_IN_BOTH_WORLDS(MultiTenantApi, ABulkheadForEachTenantProtectsTheQuietOneWhenTheLimitDoesNot) {
  const auto quiet_errors = [](const std::string& scope) {
    SystemRun run(design("multi-tenant-api", {"globex.rate=600", "acme.rate=20",
                                              "gateways.to.api.bulkhead.per=" + scope}));
    run.apply("crash counters");
    run.run_for(4s);
    EXPECT_EQ(run.stats.violation(), "");
    return run.metric("acme", "user_errors_total");
  };
  EXPECT_EQ(quiet_errors("tenant"), 0);
  EXPECT_GT(quiet_errors("all"), 20);
}

TEST_IN_BOTH_WORLDS(MultiTenantApi, WithoutItsCountersItFailsOpenOrClosed) {
  const auto without_counters = [](const std::vector<std::string>& settings) {
    SystemRun run(design("multi-tenant-api", settings));
    run.run_for(2s);
    run.apply("crash counters");
    return run.measure(3s).all;
  };
  const outcome::Requests open = without_counters({});
  EXPECT_GT(open.answered(), 0u);
  EXPECT_LE(open.failed_share(), 0.001);
  EXPECT_EQ(without_counters(
                {"gateways.on.search=counters.add rate:{tenant}:{second} limit 100; api.search"})
                .answered(),
            0u);
}

}  // namespace
}  // namespace systems
