// What an operator gets from a system: through a collector, and as exported metrics.
#include "labs/analysis/subject/subject.h"
#include "tests/labs/output/exports/recorded_system.h"

namespace exports::monitoring {
namespace {

using namespace std::chrono_literals;
using systems::group;

struct WatchedShop : RecordedSystem {
  explicit WatchedShop(const std::string& settings = "")
      : RecordedSystem(
            group("users", "users", 1, "to = ['gateway']\nsettings.rate = 50") +
            group("gateway", "proxy", 1, "to = ['watch', 'orders']") +
            group("orders", "service", 1,
                  "to = ['watch']\non.buy = ['payment.charge', 'events.publish sold']") +
            group("payment", "service", 1, "to = ['watch']\non.charge = ['work 30ms']") +
            group("events", "queue", 1) +
            group("mail", "service", 1, "to = ['watch']\non.'events.sold' = ['work 1ms']") +
            group("watch", "collector", 1, "settings = { " + settings + " }")) {
    run_for(3s);
  }
  void play(const std::string& command, core::Duration time = 2s) {
    apply(command);
    run_for(time);
  }
  std::string rows_of(const std::string& word) {
    while (!line.catch_up(1s)) {}
    subject::BoardReader reader({.word = word, .groups = {"watch"}}, line);
    std::string names;
    for (const subject::Row& row : reader.board_at(line.snapshot_at(world.now())).rows)
      names += row.name + ";";
    return names;
  }
  timeline::Timeline line{recording};
};

TEST(Collector, ALineWithoutSettingsGivesTracesLogsAndAlertsOnTheTimeline) {
  WatchedShop shop;
  EXPECT_TRUE(shop.serves());
  EXPECT_EQ(shop.rows_of("trace"), "gateway-1;  orders-1;    payment-1;mail-1;");
  EXPECT_EQ(shop.rows_of("objectives"), "gateway.buy;mail.events.sold;orders.buy;payment.charge;");
  shop.apply("set watch.search=\"level=error by service\"");
  shop.play("set orders.errors=1");
  EXPECT_EQ(shop.rows_of("search").size(), std::string("orders;gateway;").size());
  EXPECT_EQ(
      std::ranges::count(shop.line.marks(), timeline::Mark::Kind::alert, &timeline::Mark::kind), 2);
  EXPECT_THROW(shop.apply("set watch.search=colour=red"), world::BadCommand);
}

TEST(Collector, UsersGiveAnObjectiveToWhateverTheyCall) {
  for (const char* kind : {"actor-host", "raft", "service"}) {
    RecordedSystem run(
        group("users", "users", 1, "to = ['callee', 'watch']\nsettings.active = false") +
        group("callee", kind, 3) + group("watch", "collector", 1));
    timeline::Timeline line(run.recording);
    const auto alerts_after = [&](const char* command) {
      run.apply(command);
      run.run_for(5s);
      while (!line.catch_up(1s)) {}
      return std::ranges::count(line.marks(), timeline::Mark::Kind::alert, &timeline::Mark::kind);
    };
    run.run_for(2s);
    EXPECT_EQ(alerts_after("set users.active=on"), 0) << kind;
    EXPECT_GT(alerts_after("crash callee"), 0) << kind;
  }
}

TEST(Collector, AHopThatDropsTheContextSplitsTheTrace) {
  WatchedShop shop("search = 'service=payment'");
  shop.play("set orders.propagate_trace=off", 3s);
  EXPECT_EQ(shop.rows_of("trace"), "payment-1;");
}

TEST(Collector, StoresEveryErrorOnceDespiteLossAndItsOwnCrashUntilItExpires) {
  WatchedShop shop("search = 'level=error service=payment'");
  for (const char* command : {"set payment.errors=0.5", "loss W1 <-> payment-1 50%", "crash W1",
                              "restart W1", "loss all off", "set payment.errors=0"})
    shop.play(command);
  EXPECT_GT(shop.metric("watch", "logging_matches"), 100);
  EXPECT_EQ(shop.metric("watch", "logging_matches"),
            shop.metric("payment", "requests_failed_total"));
  shop.play("set watch.retention.time=1s");
  EXPECT_EQ(shop.metric("watch", "logging_matches"), 0);
}

TEST(Collector, SlowAndRejectedRequestsBurnTheBudget) {
  WatchedShop shop("objectives = 'payment.charge 99% within 25ms, gateway.buy 99% within 1s'");
  EXPECT_EQ(shop.metric("watch", "slo_paging"), 1);
  shop.apply("set gateway.limit.limit=1");
  shop.play("set gateway.rate_limit=on", 3s);
  EXPECT_EQ(shop.metric("watch", "slo_paging"), 2);
}

TEST(Collector, IsNoBackendForAProxy) {
  EXPECT_NE(systems::refusal(group("gateway", "proxy", 1, "to = ['watch']") +
                             group("watch", "collector", 1)),
            "");
}

// The highest of a metric's series; for a histogram, its mean.
double exported_value(const std::string& text, const std::string& name) {
  if (text.find("# TYPE " + name + " histogram") != text.npos)
    return exported_value(text, name + "_sum") / exported_value(text, name + "_count");
  double highest = -1;
  for (const std::string& line : lines_of(text))
    if (line.starts_with(name + "{"))
      highest = std::max(highest, std::stod(line.substr(line.find("} ") + 2)));
  return highest;
}

struct ExpectedRange {
  const char* name;
  double low, high;
};

void expect_exported(const std::string& text, std::initializer_list<ExpectedRange> ranges) {
  for (const auto& [name, low, high] : ranges) {
    EXPECT_GE(exported_value(text, name), low) << name;
    EXPECT_LE(exported_value(text, name), high) << name;
  }
}

std::string users_of(const std::string& callee, const std::string& more = "") {
  return group("users", "users", 1,
               "to = ['" + callee +
                   "']\nsettings = { rate = 200, keys.count = 100, value_bytes = 100" + more +
                   " }");
}

TEST(CommonMetricNames, OfAShardedStore) {
  RecordedSystem run(
      users_of("store", ", mix.reads = 0.5, mix.scans = 0.05") +
      group("store", "shard", 2,
            "settings = { workers = 1, time = 'exponential(2ms)', memory = '100KiB' }"));
  run.run_for(6s);  // The shards have been spread.
  expect_exported(run.export_as("prometheus"),
                  {{"partition_request_rate_per_second", 100, 350},
                   {"partition_cpu_utilization_percent", 5, 80},
                   {"partition_memory_utilization_percent", 10, 20},
                   {"partition_storage_size_bytes", 10'000, 20'000},
                   {"partition_availability_percent", 100, 100},
                   {"rebalancing_operations_in_progress", 0, 0},
                   {"cross_shard_query_latency_seconds", 0.002, 0.05}});
  run.apply("set store.memory=1KiB");
  run.run_for(3s);
  expect_exported(run.export_as("prometheus"), {{"partition_availability_percent", 10, 85}});
}

TEST(CommonMetricNames, OfRaft) {
  RecordedSystem run(users_of("store", ", mix.reads = 0") + group("store", "raft", 3));
  run.run_for(3s);
  for (const std::string& node : run.nodes_of("store")) run.apply("send " + node + " snapshot");
  run.run_for(2500ms);
  expect_exported(run.export_as("prometheus"), {{"consensus_leader_elections_total", 1, 1},
                                                {"consensus_commit_latency_seconds", 0.002, 0.01},
                                                {"consensus_applied_index", 900, 1400},
                                                {"consensus_log_size_bytes", 50'000, 90'000},
                                                {"consensus_snapshot_age_seconds", 1.5, 2.5},
                                                {"consensus_failed_proposals_total", 1, 1000}});
}

TEST(CommonMetricNames, OfACache) {
  RecordedSystem run(users_of("cache", ", mix.reads = 0.5") +
                     group("cache", "cache", 1, "settings = { entries = 25, time = '1ms' }"));
  run.run_for(5s);
  expect_exported(run.export_as("prometheus"), {{"cache_hit_rate_percent", 15, 35},
                                                {"cache_miss_rate_percent", 65, 85},
                                                {"cache_get_latency_seconds", 0.0008, 0.002},
                                                {"cache_set_latency_seconds", 0.0008, 0.002},
                                                {"cache_memory_utilization_percent", 100, 100},
                                                {"cache_evictions_per_second", 50, 100},
                                                {"cache_connections_active", 1, 1},
                                                {"cache_network_bytes_per_second", 9000, 18'000}});
}

TEST(CommonMetricNames, OfAProxy) {
  RecordedSystem run(
      users_of("proxy") + group("tls", "ca", 1, "to = ['users', 'proxy']") +
      group("proxy", "proxy", 1, "to = ['web']\nsettings = { workers = 1, time = '1ms' }") +
      group("web", "service", 2, "settings = { workers = 32, time = '50ms', errors = 0.2 }"));
  run.run_for(5s);
  expect_exported(run.export_as("prometheus"),
                  {{"proxy_requests_per_second", 160, 240},
                   {"proxy_response_time_seconds", 0.045, 0.07},
                   {"proxy_backend_response_time_seconds", 0.045, 0.07},
                   {"proxy_backend_health_status", 2, 2},
                   {"proxy_active_connections", 3, 20},
                   {"proxy_ssl_handshake_time_seconds", 0.002, 0.02},
                   {"proxy_error_rate_percent", 10, 30},
                   {"proxy_cpu_utilization_percent", 5, 45}});
}

}  // namespace
}  // namespace exports::monitoring
