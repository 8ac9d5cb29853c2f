// Queries over many shards: a service's upstream client scatters them by the routing table, and
// gathers the results.
#include "tests/mechanisms/partitioning/shards/shard_cluster.h"

namespace {

using namespace shard_cluster;
using serving::ConnectionSettings;
using serving::Service;

constexpr core::NodeId kService(7);

ConnectionSettings by_table() {
  ConnectionSettings settings;
  settings.route = serving::RoutingMode::table;
  settings.timeout = 40ms;
  settings.retry.attempts = 3;
  settings.retry.base = 1ms;
  settings.scatter.deadline = 100ms;
  return settings;
}

struct Scanned {
  std::string keys;
  Reply reply;
};

// A cluster holding k0 to k8, with a service in front of it.
struct Scans {
  explicit Scans(const ConnectionSettings& settings = by_table(),
                 const DriverSettings& driver = Cluster::by_hand())
      : c({}, driver) {
    c.world.put<Service>(kService, {}, {all_servers(settings)});
    c.world.run_for(10ms);
    for (int i = 0; i < 9; ++i) c.ask(kService, Function::put, "k" + std::to_string(i), "v");
  }
  Scanned scan(const std::string& from, const std::string& until, core::Duration within = 50ms) {
    c.world.scripted(kAsker).heard.clear();
    c.world.ask(kAsker, kService, request(++id, Function::scan, from, until));
    c.world.run_for(within);
    auto& heard = c.world.scripted(kAsker).heard;
    EXPECT_EQ(heard.size(), 1u);
    if (heard.empty()) return {};
    std::string keys;
    for (const auto& [key, value] : heard[0].items) keys += (keys.empty() ? "" : " ") + key;
    return {keys, heard[0]};
  }
  Cluster c;
  std::uint64_t id = 1000;
};

TEST(ScatterGather, FindsTheKeysOfARangeInTheirOrderWhateverTheOrderOfTheStore) {
  for (const KeyOrder order : {KeyOrder::key, KeyOrder::slot, KeyOrder::hash}) {
    auto driver = Cluster::by_hand();
    driver.order = order;
    if (order != KeyOrder::key) driver.split_points.clear();
    Scans s(by_table(), driver);
    const Scanned scanned = s.scan("k1", "k8");
    EXPECT_EQ(scanned.reply.status, Status::ok);
    EXPECT_EQ(scanned.keys, "k1 k2 k3 k4 k5 k6 k7");
    EXPECT_TRUE(scanned.reply.missing.empty());
    EXPECT_EQ(s.scan("k8", "k1").keys, "");
  }
}

TEST(ScatterGather, AsksOnlyTheShardsThatHaveAPartOfTheRange) {
  Scans s;
  const double before = s.c.world.sampled(kThird, serving::kRequests);
  EXPECT_EQ(s.scan("k2", "k5").keys, "k2 k3 k4");
  EXPECT_EQ(s.c.world.sampled(kThird, serving::kRequests), before);
}

TEST(ScatterGather, ContinuesInTheOtherHalfOfAShardThatWasSplitAndMoved) {
  Scans s;
  // The service still uses its old table.
  EXPECT_EQ(s.c.told("split 1 at k1"), "");
  EXPECT_EQ(s.c.told("move 4 3"), "");
  EXPECT_EQ(s.scan("k0", "k9").keys, "k0 k1 k2 k3 k4 k5 k6 k7 k8");
  EXPECT_EQ(s.c.told("move 4 1"), "");
  EXPECT_EQ(s.c.told("merge 1 4"), "");
  EXPECT_EQ(s.scan("k0", "k9").keys, "k0 k1 k2 k3 k4 k5 k6 k7 k8");
}

TEST(ScatterGather, AtItsDeadlineReturnsWhatItHasAndNamesWhatIsMissing) {
  Scans s;
  s.c.world.crash(kSecond);
  s.c.world.ask(kAsker, kService, request(++s.id, Function::scan, "k0", "k9"));
  s.c.world.scripted(kAsker).heard.clear();
  s.c.world.run_for(90ms);
  EXPECT_TRUE(s.c.world.scripted(kAsker).heard.empty());
  s.c.world.run_for(30ms);
  const Reply& reply = s.c.world.scripted(kAsker).heard.at(0);
  EXPECT_EQ(reply.status, Status::ok);
  EXPECT_EQ(reply.items.size(), 6u);
  EXPECT_EQ(reply.missing, (std::vector<std::string>{"shard 2"}));
  EXPECT_EQ(s.c.world.sampled(kService, partitioning::kScatterPartial), 1);
}

TEST(ScatterGather, FailsIfAPartialResultIsNotAllowed) {
  auto settings = by_table();
  settings.scatter.partial = false;
  Scans s(settings);
  s.c.world.crash(kSecond);
  const Scanned scanned = s.scan("k0", "k9", 150ms);
  EXPECT_EQ(scanned.reply.status, Status::failed);
  EXPECT_EQ(scanned.reply.missing, (std::vector<std::string>{"shard 2"}));
}

TEST(ScatterGather, WaitsForNoMoreShardsThanItNeeds) {
  auto settings = by_table();
  settings.scatter.min_share = 0.6;
  Scans s(settings);
  s.c.world.crash(kSecond);
  EXPECT_EQ(s.scan("k0", "k9", 20ms).keys, "k0 k1 k2 k6 k7 k8");
}

TEST(RoutingByTheTable, RefetchesTheTableAfterATimeout) {
  auto settings = by_table();
  settings.retry.attempts = 8;
  settings.retry.base = 5ms;
  Scans s(settings);
  s.c.told("move 2 3");
  // No node is left that could redirect it.
  s.c.world.crash(kSecond);
  s.c.world.ask(kAsker, kService, request(++s.id, Function::get, "k4"));
  s.c.world.run_for(300ms);
  EXPECT_EQ(s.c.world.scripted(kAsker).heard.back().value, "v");
}

}  // namespace
