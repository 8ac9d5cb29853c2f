// The common key-value client: its load shapes, and the stores of the request path.
#include <map>

#include "tests/labs/scenarios/scenario.h"

namespace {

// Counts the operations that begin, by key.
struct InvokedKeys : record::Listener {
  std::map<std::string, int> keys;
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::invoke) ++keys[core::decode<core::Invocation>(body).key];
  }
};

const std::string kStores[] = {"raft", "dynamo", "coordination"};

TEST(LoadShapes, BurstsAndRampsWorkForEveryStore) {
  for (const std::string& store : kStores) {
    SCOPED_TRACE(store);
    Scenario system(
        {"servers " + store + " 3", "clients users 1 >servers rate=20 arrive.process=even"});
    system.run("wait 2s; set clients arrive.burst_for=1s; set clients arrive.burst_every=2s");
    EXPECT_NEAR(system.run("wait 1s").value("ops ok"), 20, 2);
    EXPECT_NEAR(system.run("wait 1s").value("ops ok"), 100, 6);
    system.run(
        "set clients arrive.burst_every=0s; set clients arrive.ramp_to=60; set clients "
        "arrive.ramp_over=1s");
    EXPECT_NEAR(system.run("wait 1s").value("ops ok"), 40, 4);
    EXPECT_NEAR(system.run("wait 1s").value("ops ok"), 60, 3);
  }
}

TEST(LoadShapes, SkewAndHotKeysWorkForEveryStore) {
  for (const std::string& store : kStores) {
    SCOPED_TRACE(store);
    Scenario system(
        {"servers " + store + " 3", "clients users 1 >servers rate=200 keys.count=10 keys.skew=2"});
    InvokedKeys invoked;
    system.run("wait 1s").world.add_listener(&invoked);
    system.run("wait 1s");
    EXPECT_GT(invoked.keys["k0"], 90);
    EXPECT_LT(invoked.keys["k7"], 10);
    system.run("set clients keys.hot=k7; wait 1s");
    EXPECT_GT(invoked.keys["k7"], 70);
  }
}

TEST(LoadShapes, SkewAndHotKeysChooseTheAccountsAndListsOfTransactions) {
  // The share of transactions whose first step is on this key.
  const auto share = [](const std::string& settings, const std::string& key) {
    Scenario system(
        {"servers database 1", "clients users 1 >servers rate=200 keys.count=10 " + settings});
    const auto& all = system.run("wait 500ms").facts.history().operations();
    const auto first = [&](const check::Operation& o) {
      return o.value.find('"' + key + '"') == o.value.find('"');
    };
    return static_cast<double>(std::count_if(all.begin(), all.end(), first)) /
           static_cast<double>(all.size());
  };
  EXPECT_LT(share("txn.transfers=1", "a1"), 0.2);
  EXPECT_GT(share("txn.transfers=1 keys.skew=2", "a1"), 0.5);
  EXPECT_GT(share("txn.transfers=1 keys.hot=k4 keys.hot_share=0.8", "a5"), 0.7);
  EXPECT_GT(share("txn.lists=1 keys.skew=3", "l1"), 0.35)
      << "sessions move on to other lists after a while";
  EXPECT_LT(share("txn.lists=1", "l1"), 0.15);
}

const std::string kClosedLoop =
    "clients users 2 >front rate=0 sessions=3 think=10ms keys.count=5 mix.reads=0.5 "
    "mix.appends=0.3 "
    "mix.deletes=0.1 deadline=300ms";

void expect_linearizable_through(Scenario system, const std::string& faults) {
  system.run("wait 2s");
  EXPECT_TRUE(system.run("wait 1s").shows("ops ok > 100; ops unknown == 0"));
  system.run("duplicate all 10%; loss all 5%; wait 1s;" + faults + "; loss all off; wait 2s");
  EXPECT_TRUE(system.shows("ops unknown > 0"));
  EXPECT_TRUE(system.run("wait 1s").shows("ops ok > 100; linearizable; no violation"));
}

// The service would apply a repeated append twice.
TEST(Users, DriveAServiceDirectlyOrBehindAProxyOrACache) {
  const std::string store = " service 1 time=1ms idempotent=off";
  expect_linearizable_through(Scenario({"front" + store, kClosedLoop}),
                              "pause front; wait 1s; resume front");
  expect_linearizable_through(
      Scenario({"store service 1 time=1ms", "front proxy 2 >store", kClosedLoop}),
      "crash F1; wait 1s; restart F1");
  expect_linearizable_through(Scenario({"store service 1 time=1ms",
                                        "front cache 1 >store mode=write_through", kClosedLoop}),
                              "wait 1s");
}

TEST(Users, FollowRedirectsOfShardsAndOfRaftRanges) {
  expect_linearizable_through(
      Scenario({"front shard 3 time=1ms", "placement placement 1 >front", kClosedLoop}),
      "crash F1; wait 1s; restart F1");
  expect_linearizable_through(Scenario({"front ranges 3 time=1ms ranges=4", kClosedLoop}),
                              "crash F1; wait 1s; restart F1");
}

TEST(Users, UseTheInstancesThatARegistryLists) {
  Scenario system(
      {"servers service 2 time=1ms", "front registry 1 >servers ttl=200ms", kClosedLoop});
  system.run("wait 500ms");  // The registry starts empty.
  EXPECT_TRUE(system.run("wait 1s").shows("ops ok > 100; ops unknown == 0"));
  system.run("send front-1 deregister servers-1; wait 500ms; crash servers-1");
  EXPECT_TRUE(system.run("wait 1s").shows(
      "ops ok > 100; gained(upstream_timeouts_total) == 0; ops unknown == 0"));
  EXPECT_TRUE(system.run("crash front-1; wait 1s").shows("ops ok > 100; ops unknown == 0"));
}

}  // namespace
