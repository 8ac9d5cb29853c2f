// Weaknesses that are planted in sound systems. The review must name each, and none in the sound ones.
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

using Type = Weakness::Type;

Design with_its_requirements(std::string_view sound, std::string_view system) {
  return design_of(system,
                   {{"load", "200/s, peaks of 300/s"},
                    {"latency", "99 % under 250 ms"},
                    {"survive", "the loss of one zone"},
                    {"consistency", sound == kOrders ? "read your own writes" : "eventual"}},
                   {{"search_runs", "6"},

                    {"node_failures", "0"},
                    {"zone_failures", "0"}});
}

TEST(SoundSystems, RaiseNoAlarm) {
  for (const std::string_view sound : {kCachedStore, kOrders, kShards}) {
    std::string system(sound);
    for (const auto& [careless, careful] :
         {std::pair{"publish sold", "publish sold via outbox"},
          {"\"semi_sync\"", "\"semi_sync\", lease = \"500ms\", lease_replicas = 1"},
          {"quorum = 2", "quorum = 2, lease = \"500ms\""}})
      system = strings::replace_all(system, careless, careful);
    const Report report = run_review(with_its_requirements(sound, system));
    EXPECT_TRUE(report.passes()) << summary_of(report);
    EXPECT_TRUE(report.weaknesses.empty()) << summary_of(report);
  }
}

TEST(UnaskedWeakness, DoubledEffectsLostUpdatesAndDualWritesAreNamed) {
  std::string system = edited(kOrders, "work 5ms", "db.add sent 1; work 5ms");
  system = edited(system, "\"db.put\"", "\"db.get n:{key}; db.put n:{key} {result}x\"");
  const Report report =
      run_review(design_of(system, {{"load", "20/s"}}, {{"simulated_rate", "200"}}));
  for (const auto& expected : {std::pair{Type::doubled_effect, "mail"},
                               {Type::lost_update, "api"},
                               {Type::dual_write, "api"}})
    EXPECT_TRUE(std::ranges::any_of(report.weaknesses,
                                    [&](const Weakness& found) {
                                      return found.type == expected.first &&
                                             found.group == expected.second;
                                    }))
        << core::text(expected.first) << "\n"
        << summary_of(report);
}

struct Plant {
  std::string name;
  std::string_view sound, from, to;
  Type type;
  std::string group;
  friend void PrintTo(const Plant& plant, std::ostream* out) { *out << plant.name; }
};

class PlantedWeakness : public testing::TestWithParam<Plant> {};

TEST_P(PlantedWeakness, IsNamedAndWhatItBreaksIsFixed) {
  const Plant& plant = GetParam();
  const Report report =
      run_review(with_its_requirements(plant.sound, edited(plant.sound, plant.from, plant.to)));
  EXPECT_TRUE(std::ranges::any_of(report.weaknesses, [&](const Weakness& found) {
    return found.type == plant.type && found.group == plant.group && !found.run.empty();
  })) << summary_of(report);
  for (const Verdict& verdict : report.verdicts)
    EXPECT_TRUE(verdict.status != Status::missed || (verdict.fix && verdict.fix->is_enough))
        << summary_of(report);
}

const Plant kPlants[] = {
    {"single_point", kOrders, "count = 2, on.pay", "count = 1, on.pay", Type::single_point, "bank"},
    {"retries_without_budget", kCachedStore, "timeout = \"900ms\"",
     "timeout = \"200ms\", retry.attempts = 5, retry.base = \"5ms\"", Type::retry_storm, "app"},
    {"all_copies_in_one_zone", kOrders, "3, place = [\"eu-west-1\"]", "3, place = [\"eu-west-1b\"]",
     Type::one_zone, "db"},
    {"store_needs_its_cache", kCachedStore, "time = \"1ms\"", "time = \"16ms\", workers = 1",
     Type::needs_cache, "db"},
    {"asynchronous_replication", kOrders, "semi_sync", "async", Type::lost_writes, "db"},
    {"messages_only_at_the_leader", kOrders, "connection = [",
     R"(connection = [{ from = "api", to = "events", settings.acks = "leader" }, )",
     Type::lost_writes, "events"},
    {"reads_from_replicas", kOrders, "primary", "replicas", Type::stale_reads, "db"},
    {"too_small_for_the_peak", kCachedStore, "10ms", "22ms", Type::bottleneck, "app"},
    {"no_room_for_a_loss", kOrders, "work 2ms", "work 130ms", Type::no_headroom, "bank"},
    {"one_hot_key", kShards, "keys.skew = 0", "keys.skew = 3", Type::hot_spot, "db"},
    {"slow_subscriber", kOrders, "work 5ms", "work 45ms", Type::backlog, "mail"},
    {"rare_health_checks", kCachedStore, "timeout = \"900ms\"", "health.interval = \"10s\"",
     Type::slow_failover, "app"},
    {"workers_that_wait", kOrders, "on.view",
     "settings = { hold_workers = true, workers = 3 }, on.view", Type::cascade, "api"},
};
INSTANTIATE_TEST_SUITE_P(Each, PlantedWeakness, testing::ValuesIn(kPlants),
                         testing::PrintToStringParamName());

}  // namespace
}  // namespace review
