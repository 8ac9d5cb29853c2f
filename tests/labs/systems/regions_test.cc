// Regions and zones: their delays, faults and prices, and the mechanisms that know about them.
#include "labs/analysis/fuzz/system_target.h"
#include "labs/engine/catalog/kinds.h"
#include "tests/labs/systems/key_holders.h"

namespace systems::regions {
namespace {

const std::string kFive =
    R"(place = ["us-east-1", "us-west-2", "eu-west-1", "ap-northeast-1", "sa-east-1"])"
    "\n";
const std::string kThree = R"(place = ["us-east-1", "eu-west-1", "ap-northeast-1"])"
                           "\n";
const std::string kTwo = R"(place = ["us-east-1", "eu-west-1"])"
                         "\n";

std::string users_in(const std::string& place, const std::string& settings = "mix.reads = 0",
                     const std::string& callee = "db") {
  return "[link]\n" + group("users", "users", 1,
                            "place = [\"" + place + "\"]\nto = [\"" + callee +
                                "\"]\nsettings = { " + settings + " }");
}

double settled_latency(SystemRun& run) {
  run.run_for(8s);
  run.stats.begin_step();
  EXPECT_TRUE(run.serves(3s));
  return run.stats.percentile("user_latency_ms", 0.5);
}

// A write on a medium machine: a sync, and the CPU time of Raft's request.
constexpr double kSyncMs = 0.5, kRequestMs = 0.196;

bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != text.npos;
}

TEST(Regions, CommitTimesMatchTheTableWhereverTheLeaderIsPreferred) {
  const std::map<std::string, double> commit_ms{{"us-east-1", 73},
                                                {"us-west-2", 101},
                                                {"eu-west-1", 127},
                                                {"ap-northeast-1", 152},
                                                {"sa-east-1", 180}};
  for (const char* kind : {"raft", "paxos"})
    for (const auto& [region, expected] : commit_ms) {
      SystemRun run(users_in(region) +
                    group("db", kind, 5, kFive + "settings.leader_region = \"" + region + "\""));
      EXPECT_NEAR(settled_latency(run), expected + 2 * kSyncMs, 0.5) << kind << " in " << region;
    }
}

TEST(Regions, UsersGetTheNearestEdgeCacheAndAnotherWhenItFails) {
  SystemRun run(users_in("ap-northeast-1", "rate = 100, keys.count = 20, mix.reads = 1", "edge") +
                group("edge", "cache", 6, kThree + "to = ['db']\nsettings.ttl = '1h'") +
                group("db", "raft", 3, "place = ['us-east-1']\npreload = 20"));
  settled_latency(run);
  EXPECT_LT(run.stats.percentile("user_latency_ms", 0.99), 5);
  EXPECT_EQ(run.metric("edge", "cache_entries"), 20);
  for (const std::size_t in_asia : {2, 5}) run.apply("crash " + run.nodes_of("edge")[in_asia]);
  EXPECT_GT(settled_latency(run), 100);
}

TEST(Regions, TheLeaderLeavesAFailedRegionAndComesBack) {
  SystemRun run(users_in("eu-west-1") +
                group("db", "raft", 3, kThree + R"(settings.leader_region = "eu-west-1")"));
  EXPECT_NEAR(settled_latency(run), 71 + 2 * kSyncMs, 1);
  run.apply("crash eu-west-1");
  EXPECT_GT(settled_latency(run), 200);
  run.apply("restart eu-west-1");
  EXPECT_NEAR(settled_latency(run), 71 + 2 * kSyncMs, 1);
  EXPECT_TRUE(run.is_linearizable());
}

TEST(Regions, EveryStoreAndTopicWorksAcrossThreeByDefault) {
  for (const world::Kind* kind : catalog::kinds_and_forms()) {
    const core::Descriptor& declared = kind->descriptor;
    const bool is_topic = declared.operations.contains(core::Function::send);
    if (!is_topic && !declared.operations.contains(core::Function::get)) continue;
    const std::string subscriber = "to = [\"worker\"]\n" + group("worker", "service", 1);
    SystemRun run(users_in("us-west-2", "mix.reads = 0.5, keys.count = 1000, keys.skew = 0") +
                  group("db", kind->name, declared.nodes, kThree + (is_topic ? subscriber : "")));
    run.run_for(8s);
    EXPECT_TRUE(run.serves(6s)) << kind->name;
  }
}

TEST(Regions, ANodeThatMovesOrARegionThatSlowsDownChangesTheDelay) {
  SystemRun run(users_in("us-east-1a") + group("db", "raft", 1, R"(place = ["us-east-1b"])"));
  EXPECT_NEAR(settled_latency(run), 2 + kSyncMs + kRequestMs, 0.01);
  run.apply("move db to eu-west-1");
  EXPECT_NEAR(settled_latency(run), 71 + kSyncMs + kRequestMs, 0.01);
  run.apply("delay eu-west-1b <-> rest 10ms");
  EXPECT_NEAR(settled_latency(run), 91 + kSyncMs + kRequestMs, 0.01);
  run.apply("isolate eu-west-1");
  EXPECT_EQ(run.measure(2s).all.answered(), 0u);
}

TEST(Regions, DistanceDelaysRealSocketsToo) {
  const OnLoopback sockets;
  SystemRun run(users_in("us-east-1", "rate = 50") +
                group("db", "service", 1, R"(place = ["eu-west-1"])"));
  for (int i = 0; i < 100 && run.stats.sample_count("user_latency_ms") < 5; ++i) run.run_for(100ms);
  EXPECT_GE(run.stats.percentile("user_latency_ms", 0.01), 71);
}

TEST(Regions, BytesTakeTimeAndCostMoney) {
  SystemRun run(
      "[regions]\nbandwidth = 1000000\nprice = 0.1\n" +
      users_in("us-east-1", "rate = 0, sessions = 1, mix.reads = 0, value_bytes = 29000") +
      group("db", "raft", 1, R"(place = ["eu-west-1"])"));
  EXPECT_NEAR(settled_latency(run), 71 + 29 + kSyncMs + kRequestMs, 0.5);
  const double gigabytes = 10 * 29000e-9 * 3600 * 730;
  EXPECT_NEAR(run.metric("users", "network_monthly_cost_dollars"), gigabytes * 0.1, 2);
  EXPECT_EQ(run.metric("users", "network_cross_zone_bytes_total"), 0);
}

// Neighbors in the group share a zone, so taking them in turn is not enough.
const std::string kPairs =
    R"(place = ["us-east-1a", "us-east-1a", "us-east-1b", "us-east-1b", "us-east-1c", "us-east-1c"])"
    "\n";

TEST(Zones, CopiesAreInDifferentOnes) {
  for (const auto& [kind, settings] :
       {std::pair{"dynamo", ""},
        {"ranges",
         R"(settings = { ranges = 6, copies = 3, rebalance = "200ms", replace_after = "1s" })"}}) {
    SystemRun run(users_in("us-east-1") + group("db", kind, 6, kPairs + settings));
    KeyHolders holders(run);
    EXPECT_TRUE(run.is_healthy());
    run.apply("load off");
    run.run_for(1s);
    ASSERT_GT(holders.nodes.size(), 5u);
    for (const auto& [key, nodes] : holders.nodes) {
      std::set<core::Zone> zones;
      for (const core::NodeId node : nodes) zones.insert(run.world.locations().of(node).zone);
      EXPECT_EQ(zones.size(), 3u) << kind << " " << key;
    }
  }
}

TEST(Zones, ReplacedCopiesOfRangesStillSurviveTheLossOfOne) {
  for (const std::string zone : {"us-east-1b", "us-east-1c"}) {
    SystemRun run(
        users_in("us-east-1") +
        group(
            "db", "ranges", 6,
            kPairs +
                R"(settings = { ranges = 6, copies = 3, rebalance = "200ms", replace_after = "1s" })"));
    run.run_for(2s);
    run.apply("crash D1");
    run.run_for(8s);
    EXPECT_GT(run.stats.counter_total("store_moves_total"), 0);
    run.apply("crash " + zone);
    run.run_for(15s);
    EXPECT_TRUE(run.serves()) << zone;
  }
}

TEST(Regions, NearestReadsAndLocalQuorumsCrossNoOcean) {
  SystemRun replicas(users_in("eu-west-1", "mix.reads = 1") + group("db", "replica", 3, kThree));
  EXPECT_GT(settled_latency(replicas), 70);
  replicas.apply("set users.to.db.read_from=nearest");
  EXPECT_LT(settled_latency(replicas), 3);

  SystemRun dynamo(
      users_in("eu-west-1") +
      group("db", "dynamo", 8, kTwo + R"(settings = { n = 6, r = 4, w = 4, quorum = "strict" })"));
  EXPECT_GT(settled_latency(dynamo), 70);
  dynamo.apply("send users get k1");
  dynamo.run_for(10ms);
  dynamo.apply("set db.quorum=local");
  EXPECT_LT(settled_latency(dynamo), 15);
  EXPECT_EQ(dynamo.metric("users", "user_errors_total"), 0) << "also those under way at the change";
  dynamo.apply("crash eu-west-1a eu-west-1b");
  dynamo.run_for(1s);
  dynamo.apply("set users.to.db.only_server=7");  // The last one in Ireland.
  EXPECT_EQ(dynamo.measure(5s).all.answered(), 0u) << "the other region must not count";
}

TEST(Regions, AWitnessInAThirdRegionLetsEitherOfTwoFail) {
  for (const std::string region : {"us-east-1", "eu-west-1"}) {
    SystemRun run(users_in("us-west-2") +
                  group("db", "coordination", 3, kThree + "settings.witnesses = 1"));
    run.run_for(6s);
    run.apply("crash " + region);
    run.run_for(15s);
    EXPECT_TRUE(run.serves()) << region;
    EXPECT_EQ(run.world.select({"witness"}), run.world.select({"ap-northeast-1"}));
  }
}

TEST(Regions, ACopyAbroadIsAViolationInEveryStore) {
  for (const world::Kind* kind : catalog::kinds_and_forms()) {
    if (!kind->descriptor.operations.contains(core::Function::del)) continue;
    if (kind->name == "coordination") continue;  // It refuses keys with a slash.
    for (const std::string region : {"eu-west-1", "eu-central-1"}) {
      SystemRun run(
          users_in("eu-west-1", "mix.reads = 0, regional_keys = true") +
          group("db", kind->name, kind->descriptor.nodes, "place = [\"" + region + "\"]"));
      run.run_for(6s);
      EXPECT_EQ(mentions(run.stats.violation(), "stays in its region"), region != "eu-west-1")
          << kind->name;
    }
  }
}

TEST(Regions, ACacheOrABackupAbroadIsOneToo) {
  for (const auto& [kind, callee] : {std::pair("cache", "copy"), std::pair("backup", "db")}) {
    SystemRun run(
        users_in("eu-west-1", "mix.reads = 0.5, keys.count = 2, regional_keys = true", callee) +
        group("db", "database", 1) +
        group("copy", kind, 1, "to = [\"db\"]\nplace = [\"us-east-1\"]"));
    run.run_for(6s);
    EXPECT_PRED2(mentions, run.stats.violation(), "copy-1 in Virginia has a copy") << kind;
  }
}

TEST(Regions, TheLabsSystemsKeepTheirGuaranteesWhileZonesFail) {
  for (const std::string lab : {"where-to-put-the-leader", "the-region-is-gone", "local-quorums",
                                "one-cell-falls", "data-that-may-not-leave"}) {
    world::System system = catalog::load_lab(lab).system;
    if (lab == "local-quorums") guide::apply_settings(system, {"servers.quorum=local"});
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const auto run =
          check::run_plan(check::make_plan(check::make_system_target("", system), seed, {}));
      EXPECT_EQ(run.failure, check::FuzzResult::Failure::none) << lab << ": " << run.reason;
    }
  }
}

// --- Global balancing.

std::string behind_dns(const std::string& from, const std::string& settings) {
  return users_in(from, R"(rate = 50, deadline = "500ms")", "dns") +
         group("dns", "registry", 1, "to = [\"app\"]\nsettings = { " + settings + " }") +
         group("app", "service", 3, kThree + R"(settings.time = "100us")");
}

TEST(Steering, EachPolicyChoosesItsRegion) {
  // From Mumbai, Ireland is nearest, but Tokyo is on the same continent.
  const std::map<std::string, double> round_trip_ms{
      {"latency", 118}, {"anycast", 118}, {"place", 137}, {"failover", 182}};
  for (const auto& [policy, expected] : round_trip_ms) {
    SystemRun run(behind_dns("ap-south-1", "steering = \"" + policy + "\""));
    EXPECT_NEAR(settled_latency(run), expected, 2) << policy;
  }
}

TEST(Steering, WeightsDivideTheTrafficAndSurviveARestart) {
  SystemRun run(behind_dns("us-west-2", R"(steering = "weight", ttl = "50ms")"));
  for (const char* command : {"send dns weigh us-east-1 3", "send dns weigh ap-northeast-1 0",
                              "crash dns", "restart dns"}) {
    run.run_for(2ms);
    run.apply(command);
  }
  run.run_for(40s);
  auto requests = *run.stats.latest_values("requests_total");
  EXPECT_NEAR(requests[3] / (requests[3] + requests[4]), 0.75, 0.06);
  EXPECT_EQ(requests[5], 0);
}

TEST(Steering, AnOutageLastsForTheCachedAnswerExceptWithAnycast) {
  const auto outage_ms = [](const std::string& policy) {
    SystemRun run(behind_dns("us-west-2", "ttl = \"10s\", steering = \"" + policy + "\""));
    run.apply("set users.to.dns.min_ttl=10s");
    run.run_for(2s);
    run.apply("crash us-east-1");
    EXPECT_PRED2(mentions, run.measure(15s).all.reason, "the service behind `dns`");
    return run.metric("users", "user_longest_outage_ms");
  };
  EXPECT_NEAR(outage_ms("latency"), 8200, 400);
  EXPECT_NEAR(outage_ms("anycast"), 1500, 600);
  EXPECT_GT(outage_ms("place"), 14000) << "no other region is on its continent";
}

TEST(Steering, CallsStayInTheirRegionWhileItIsHealthy) {
  SystemRun run(users_in("eu-west-1") + group("db", "service", 4, kTwo));
  EXPECT_LT(settled_latency(run), 30);
  EXPECT_LT(run.stats.percentile("user_latency_ms", 0.99), 70);
  run.apply("crash eu-west-1");
  EXPECT_GT(settled_latency(run), 70);
}

// --- Files.

TEST(Regions, MistakesGetASentenceThatSaysWhatToDo) {
  EXPECT_PRED2(mentions, refusal(group("db", "raft", 3, R"(place = ["europe"])")),
               "unknown region `europe`. Use one of us-east-1");
  EXPECT_PRED2(mentions, refusal(group("db", "raft", 3, R"(place = "eu-west-1")")), "takes a list");
  for (const char* kind : {"dynamo", "broker"})
    EXPECT_PRED2(mentions, refusal(group("db", kind, 4, R"(place = ["eu-west-1a", "eu-west-1b"])")),
                 "3 copies in different zones, but its nodes are in only 2. Add zones");
  SystemRun nowhere(group("db", "raft", 3));
  EXPECT_THROW(nowhere.apply("move D1 to eu-west-1"), world::BadCommand);
  EXPECT_THROW(world::parse_command("move D1 to eu-west-1d"), world::BadCommand);
}

TEST(Regions, AFileKeepsPlacesButNotTheTimeoutsThatTheyImply) {
  const std::string text = guide::format_system_toml(
      parse("[regions]\nprice = 0.5\n" +
            group("db", "raft", 3, kTwo + "cells = 2\nsettings.heartbeat = \"70ms\"")));
  EXPECT_FALSE(mentions(text, "election_timeout")) << text;
  SystemRun run(text);
  EXPECT_EQ(run.world.setting(1, "election_timeout"), "1s..2s");
  EXPECT_EQ(run.world.setting(1, "heartbeat"), "70ms");
  EXPECT_EQ(core::location_text(run.world.locations().of(5)), "eu-west-1b");
  EXPECT_EQ(run.system.link.regions.price, 0.5);
}

}  // namespace
}  // namespace systems::regions
