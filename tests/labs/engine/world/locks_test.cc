// Clients of a coordination service: a lock, a semaphore or a barrier's gate has the right number
// of holders, and a holder that dies or stalls is replaced.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"

namespace {

using namespace std::chrono_literals;

struct Workers {
  // `settings`: those of their connection.
  Workers(std::size_t count, const std::string& hold, const world::SettingValues& settings)
      : world(system(count, hold, settings), 1), facts(world.nodes()) {
    world.add_listener(&facts);
    world.run_for(2s);
  }
  static world::System system(std::size_t count, const std::string& hold,
                              const world::SettingValues& settings) {
    world::System all{.machine = world::ideal_machine()};
    all.groups.push_back({"servers", catalog::find_kind("coordination"), 3, {}, {}});
    all.groups.push_back({"workers",
                          catalog::find_kind("service"),
                          count,
                          {"servers"},
                          {{"on.every-10ms", "servers.acquire a; work " + hold},
                           {"to.servers.timeout", "1h"},
                           {"to.servers.check_lease", "on"}}});
    for (const auto& [name, value] : settings)
      all.groups.back().settings.emplace_back("to.servers." + name, value);
    all.link.delay = 1ms;
    return all;
  }
  std::size_t holders() const {
    std::size_t count = 0;
    for (const auto& node : world.nodes())
      count += world.node(node.id) != nullptr && world.node(node.id)->role_info().role == "holder"
                   ? 1
                   : 0;
    return count;
  }
  // The maximum at any moment during this time.
  std::size_t most_holders(core::Duration during) {
    std::size_t most = 0;
    for (core::Duration passed{}; passed < during; passed += 1ms) {
      world.run_for(1ms);
      most = std::max(most, holders());
    }
    return most;
  }
  double sum(const char* metric) const { return facts.counter_total(metric); }

  world::SimulatedWorld world;
  guide::LabState facts;
};

TEST(Locks, HaveTheRightNumberOfHolders) {
  const struct {
    const char* recipe;
    std::size_t least, most;
  } expected[] = {{"lock", 1, 1},
                  {"semaphore", 3, 3},
                  {"read-lock", 4, 6},
                  {"barrier", 3, 6}};  // Two groups can pass one right after the other.
  for (const auto& item : expected)
    for (const char* herd : {"off", "on"}) {
      Workers w(6, "50ms", {{"recipe", item.recipe}, {"permits", "3"}, {"watch_all", herd}});
      const std::size_t most = w.most_holders(2s);
      EXPECT_GE(most, item.least) << item.recipe;
      EXPECT_LE(most, item.most) << item.recipe;
      EXPECT_GT(w.sum("lock_acquired_total"), 15) << item.recipe;
      EXPECT_FALSE(w.world.has_violation());
    }
}

// Chubby (Burrows, 2006), section 2.8: locks last as long as their session.
TEST(Locks, ADeadHolderIsReplacedWhenItsSessionEnds) {
  Workers w(3, "1h", {{"session_timeout", "500ms"}});
  ASSERT_EQ(w.holders(), 1u);
  w.world.apply("crash holder");
  w.world.run_for(300ms);
  EXPECT_EQ(w.holders(), 0u);
  w.world.run_for(600ms);
  EXPECT_EQ(w.holders(), 1u);
  EXPECT_EQ(w.sum("lock_acquired_total"), 2);
}

// ZooKeeper (Hunt and others, 2010), section 2.4: the herd effect.
// If all clients watch the whole queue, each departure wakes all of them.
TEST(Locks, AHerdReadsManyTimesAsOftenAsAQueue) {
  const auto events = [](const char* herd) {
    Workers w(30, "10ms", {{"watch_all", herd}});
    w.world.run_for(3s);
    return w.sum("coordination_watch_events_total") / w.sum("lock_acquired_total");
  };
  const double queue = events("off"), herd = events("on");
  EXPECT_LT(queue, 1.5) << "one event for each turn";
  EXPECT_GT(herd, 15);
}

// Chubby (Burrows, 2006), section 2.8: a client keeps its own, conservative estimate of its lease.
// If a client counts from when it sent its request, only the rate of its clock matters, not the
// offset.
TEST(Locks, TheServicesClockTellsAClientNothing) {
  for (const bool flaw : {false, true}) {
    Workers w(2, "1h", {{"session_timeout", "500ms"}});
    w.world.apply("skew workers -3s");
    w.world.run_for(3s);
    if (flaw) w.world.apply("set workers.to.servers.flaw.trust_service_clock=on");
    w.world.run_for(1s);
    w.world.apply("partition holder | servers");
    w.world.run_for(2s);
    EXPECT_EQ(w.world.has_violation(), flaw);
  }
}

}  // namespace
