// Fuzzes request paths: under any fault and protection, nothing is left in flight once the load
// stops.
#include <gtest/gtest.h>

#include <map>

#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/record/event.h"
#include "labs/engine/world/simulated.h"

namespace {

using Failure = check::FuzzResult::Failure;

const check::FuzzTarget& path() { return *catalog::find_fuzz_target("path"); }

// The last value of every in-flight gauge on every node.
class UnderWay : public record::Listener {
 public:
  void on_name(record::NameId id, std::string_view name) override {
    for (const char* gauge :
         {"requests_in_flight", "upstream_requests_active", "request_queue_length"})
      if (name == gauge) watched_[id] = name;
  }
  void on_event(const record::Event& e, core::BytesView) override {
    if (e.kind == record::EventKind::metric && watched_.count(e.type) > 0)
      last[{e.node, watched_[e.type]}] = e.value;
  }
  std::map<std::pair<core::NodeId, std::string>, double> last;

 private:
  std::map<record::NameId, std::string> watched_;
};

void apply_if_possible(world::World& world, const world::Command& command) {
  try {
    world.apply(command);
  } catch (const world::BadCommand&) {
    // Its target may be down, or no node may be paused.
  }
}

TEST(PathFuzz, NothingIsLeftInFlightAfterTheLoadStops) {
  double most = 0;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const check::FuzzPlan plan = check::make_plan(path(), seed, {});
    world::SimulatedWorld world(plan.draw.system, plan.seed);
    UnderWay under_way;
    world.add_listener(&under_way);
    for (const auto& [at, command] : plan.script) {
      world.run_until(core::kStart + at);
      apply_if_possible(world, command);
    }
    for (const auto& [gauge, value] : under_way.last) most = std::max(most, value);
    for (const char* command : {"stop", "heal", "clog all off", "loss all off", "resume all",
                                "restart all", "set users.active=off"})
      apply_if_possible(world, world::parse_command(command));
    world.run_for(std::chrono::seconds(20));
    for (const auto& [gauge, value] : under_way.last)
      EXPECT_EQ(value, 0) << "seed " << seed << ": " << gauge.second << " of node " << gauge.first;
  }
  EXPECT_GT(most, 3) << "something was under way";
}

}  // namespace
