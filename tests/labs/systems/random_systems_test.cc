// Random systems are healthy, and keep the guarantees that they declare.
#include "labs/analysis/fuzz/system_target.h"
#include "labs/guide/runner.h"
#include "tests/labs/systems/random_system.h"

namespace systems {
namespace {

bool is_guaranteed(const world::System& system, core::Property property) {
  return std::ranges::any_of(check::user_guarantees(system), [&](const core::Guarantee& guarantee) {
    return guarantee.property == property && guarantee.holds;
  });
}

class RandomSystems : public testing::TestWithParam<int> {
 protected:
  const std::uint64_t seed_ = static_cast<std::uint64_t>(GetParam());
  const std::string text_ = seed_ > 40 ? RandomSystem::with_endpoint(seed_)
                                       : RandomSystem(seed_).text;
};

TEST_P(RandomSystems, AreHealthy) { EXPECT_TRUE(SystemRun(text_).is_healthy()) << text_; }

TEST_P(RandomSystems, KeepTheirGuaranteesUnderFaults) {
  const world::System system = parse(text_);
  const check::FuzzResult fuzzed =
      check::run_plan(check::make_plan(check::make_system_target("", system), seed_, {}));
  EXPECT_EQ(fuzzed.failure, check::FuzzResult::Failure::none) << fuzzed.reason << "\n" << text_;
}

INSTANTIATE_TEST_SUITE_P(, RandomSystems, testing::Range(1, 57));

TEST(FuzzedSystem, ACacheInFrontOfRaftIsNotLinearizable) {
  const auto fails = [](const std::string& lines, const std::string& more) {
    const world::System system = parse(
        group("users", "users", 1, "to = [\"app\"]\nsettings = { rate = 100, keys.count = 3 }") +
        group("app", "service", 2, "to = " + lines) + group("db", "raft", 3) + more);
    const auto target = check::make_system_target("", system, {check::Promise::linearizable});
    bool failed = false;
    for (std::uint64_t seed = 1; seed <= 10 && !failed; ++seed)
      failed = check::run_plan(check::make_plan(target, seed, {})).failure ==
               check::FuzzResult::Failure::promise;
    EXPECT_EQ(is_guaranteed(system, core::Property::linearizable), !failed);
    return failed;
  };
  EXPECT_TRUE(fails(R"(["cache", "db"])", group("cache", "cache", 2)));
  EXPECT_FALSE(fails(R"(["db"])", ""));
}

// The first run that fails; its lab file must fail too.
check::FuzzResult first_failure(const check::FuzzTarget& target, std::uint64_t seeds = 10) {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const check::FuzzPlan plan = check::make_plan(target, seed, {});
    const check::FuzzResult run = check::run_plan(plan);
    if (run.failure == check::FuzzResult::Failure::none) continue;
    const guide::Lab lab =
        guide::read_lab("found", check::plan_as_lab_file(plan, run), catalog::kind_resolver());
    SystemRun again(lab.system, lab.seed);
    const guide::LabResult result = guide::run_lab(lab, again.world, again.stats, {});
    EXPECT_TRUE(result.steps.at(lab.steps.size() - 2).done);
    EXPECT_FALSE(result.passed());
    return run;
  }
  return {};
}

const std::string kUsersOfApp =
    group("users", "users", 1, "to = [\"app\"]\nsettings = { rate = 50, keys.count = 20 }");

TEST(FuzzedSystem, LosesWritesOnlyIfItIsNotDurable) {
  for (const auto& [parts, durable] :
       {std::pair(group("app", "service", 1), false),
        std::pair(group("app", "service", 2, "to = [\"cache\", \"db\"]") +
                      group("cache", "cache", 2) + group("db", "raft", 3),
                  true)}) {
    const world::System system = parse(kUsersOfApp + parts);
    EXPECT_EQ(is_guaranteed(system, core::Property::durable), durable);
    const check::FuzzResult run =
        first_failure(check::make_system_target("", system, {check::Promise::durable}));
    EXPECT_EQ(run.failure == check::FuzzResult::Failure::none, durable) << run.reason;
    EXPECT_EQ(run.promise == check::Promise::durable, !durable) << run.reason;
  }
}

// The power must fail in the few milliseconds in which a write is not safe yet.
constexpr std::uint64_t kSeedsForARace = 50;
const std::string kUsersOfOrders = group("users", "users", 1, "to = [\"orders\"]");

TEST(FuzzedSystem, LosesWhatAnEndpointHasWrittenOnlyIfItIsNotDurable) {
  for (const auto& [store, durable] : {std::pair("replica", false), std::pair("raft", true)}) {
    const world::System system =
        parse(kUsersOfOrders + group("orders", "service", 2, R"(on.buy = ["db.put order:{id}"])") +
              group("db", store, 3));
    EXPECT_EQ(is_guaranteed(system, core::Property::durable), durable);
    const check::FuzzResult run = first_failure(
        check::make_system_target("", system, {check::Promise::durable}), kSeedsForARace);
    EXPECT_EQ(run.failure == check::FuzzResult::Failure::none, durable) << run.reason;
    EXPECT_EQ(run.key.starts_with("db/order:"), !durable) << run.reason;
  }
}

world::System orders_that_publish(const std::string& how) {
  return parse(kUsersOfOrders +
               group("orders", "service", 2,
                     R"(on.buy = ["db.put order:{id}", "events.publish placed)" + how + "\"]") +
               group("db", "raft", 3) + group("events", "broker", 3));
}

TEST(FuzzedSystem, LosesAMessageOnlyWithoutAnOutbox) {
  for (const auto& [how, published] : {std::pair("", false), std::pair(" via outbox", true)}) {
    const world::System system = orders_that_publish(how);
    EXPECT_EQ(is_guaranteed(system, core::Property::published), published);
    const check::FuzzResult run = first_failure(
        check::make_system_target("", system, {check::Promise::published}), kSeedsForARace);
    EXPECT_EQ(run.failure == check::FuzzResult::Failure::none, published) << run.reason;
    EXPECT_EQ(run.promise == check::Promise::published, !published) << run.reason;
  }
}

TEST(FuzzedSystem, TriesWithoutBeingAskedWhatItGuaranteesAndNothingElse) {
  const auto audits = [](const std::string& how) {
    const auto target = check::make_system_target("", orders_that_publish(how));
    std::set<check::Promise> tried;
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
      core::Rng rng(seed);
      if (const check::Trial trial = target.draw(rng, {}).trial; !trial.readers.empty())
        tried.insert(trial.promise);
    }
    return tried;
  };
  EXPECT_EQ(audits(""), std::set{check::Promise::durable});
  EXPECT_EQ(audits(" via outbox"), (std::set{check::Promise::durable, check::Promise::published}));
}

TEST(PausedQueue, IsNotBlamedForItsLateTimers) {
  SystemRun run(kUsersOfApp + group("app", "service", 1, "to = [\"jobs\"]") +
                group("jobs", "queue", 1, "to = [\"workers\"]") + group("workers", "service", 2));
  for (const char* command :
       {"mark calm", "pause workers", "pause jobs", "mark long", "resume all"}) {
    run.apply(command);
    run.run_for(command == std::string_view("mark long") ? 30s : 300ms);
  }
  EXPECT_EQ(run.stats.violation(), "");
}

TEST(FuzzedSystem, AFalseClaimOfAvailabilityIsFound) {
  world::System system =
      parse(kUsersOfApp + group("app", "service", 2, "to = [\"db\"]") + group("db", "database", 1));
  ASSERT_FALSE(is_guaranteed(system, core::Property::available));
  EXPECT_EQ(first_failure(check::make_system_target("", system)).reason, "");
  check::FuzzTarget target = check::make_system_target("", system);
  target.draw = [honest = target.draw](core::Rng& rng, const std::vector<std::string>& flaws) {
    check::Scenario scenario = honest(rng, flaws);
    scenario.trial = {.lost_node = 4, .endpoints = {std::string(core::kStoreRequests)}};
    return scenario;
  };
  const check::FuzzResult run = first_failure(target);
  EXPECT_EQ(run.failure, check::FuzzResult::Failure::unavailable);
  EXPECT_NE(run.reason.find("`db`"), std::string::npos) << run.reason;
}

}  // namespace
}  // namespace systems
