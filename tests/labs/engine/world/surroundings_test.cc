// Events that the world records about itself: timers being set, changes to links and node
// environments, and the source of each command. Each is recorded when it changes, and only then.
#include <gtest/gtest.h>

#include "labs/engine/record/recording.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/codec.h"
#include "tests/labs/engine/world/tally_log.h"

namespace {

using namespace std::chrono_literals;
using record::EventKind;

template <class T>
T body_of(const tally::Log::Line& line) {
  return core::decode<T>(core::Bytes(line.body.begin(), line.body.end()));
}

struct Surroundings : testing::Test {
  world::SimulatedWorld world{tally::five_nodes(), 1};
  tally::Log log;
  Surroundings() {
    world.add_listener(&log);
    world.run_for(5ms);
  }

  // How many events of a kind a command causes immediately.
  std::size_t caused(EventKind kind, std::string_view command) {
    const std::size_t before = log.count(kind);
    world.apply(command);
    return log.count(kind) - before;
  }
  world::NodeEnvironment around(core::NodeId node) const {
    for (auto it = log.lines.rbegin(); it != log.lines.rend(); ++it)
      if (it->event.kind == EventKind::environment && it->event.node == node)
        return body_of<world::NodeEnvironment>(*it);
    return {};
  }
  // The types of all commands so far, in order.
  std::vector<std::string> types() const {
    std::vector<std::string> all;
    for (const auto& line : log.lines)
      if (line.event.kind == EventKind::command) all.push_back(line.type);
    return all;
  }
};

TEST_F(Surroundings, ASettingChangeIsRecordedForEachNodeThatHasIt) {
  EXPECT_EQ(caused(EventKind::setting, "set period=20ms"), 5u);
  EXPECT_EQ(log.last(EventKind::setting)->type, "period");
  EXPECT_EQ(log.last(EventKind::setting)->body, "20ms");
  EXPECT_EQ(caused(EventKind::setting, "set 2 3 period=30ms"), 2u);
  world.apply("crash 4");
  EXPECT_EQ(caused(EventKind::setting, "set 4 period=30ms"), 1u)
      << "it will have it when it starts again";
}

TEST_F(Surroundings, SettingATimerIsRecordedWithItsDeadline) {
  ASSERT_EQ(log.count(EventKind::arm), 1u) << "the leader's first";
  const auto* line = log.last(EventKind::arm);
  EXPECT_EQ(line->event.node, 1);
  EXPECT_EQ(line->type, "tick");
  EXPECT_EQ(log.lines[line->event.ref - 1].event.kind, EventKind::restart);
  EXPECT_EQ(body_of<record::TimerSetting>(*line), (record::TimerSetting{0, core::Time(10ms)}));
  world.apply("drift 1 +25%");
  world.run_for(10ms);
  ASSERT_EQ(log.count(EventKind::arm), 2u) << "set again when it rang";
  EXPECT_EQ(body_of<record::TimerSetting>(*log.last(EventKind::arm)),
            (record::TimerSetting{0, core::Time(18ms + 1ns)}))
      << "by the world's clock";
}

TEST_F(Surroundings, ALinksDistributionIsRecorded) {
  world.apply("delay 1 -> 2 20ms+pareto(1ms,2)");
  EXPECT_EQ(body_of<world::LinkFaults>(*log.last(EventKind::link)), world.link_faults(1, 2));
  EXPECT_EQ(world.link_faults(1, 2).distribution, "pareto(1ms,2)");
}

TEST_F(Surroundings, ALinkIsRecordedOnlyWhenItsFaultsChange) {
  EXPECT_EQ(caused(EventKind::link, "partition 1 2 | 3 4 5"), 12u);
  EXPECT_EQ(caused(EventKind::link, "partition 1 2 | 3 4 5"), 0u);
  EXPECT_EQ(caused(EventKind::link, "delay 1 -> 2 20ms"), 1u);
  const auto* line = log.last(EventKind::link);
  EXPECT_EQ(line->event.node, 1);
  EXPECT_EQ(line->event.peer, 2);
  EXPECT_EQ(body_of<world::LinkFaults>(*line), world.link_faults(1, 2));
  EXPECT_EQ(caused(EventKind::link, "delay 1 -> 2 20ms"), 0u);
  EXPECT_EQ(caused(EventKind::link, "delay 1 -> 2 off"), 1u);
  EXPECT_EQ(body_of<world::LinkFaults>(*log.last(EventKind::link)), world::LinkFaults{});
  EXPECT_EQ(caused(EventKind::link, "clog 1 <-> 3"), 2u);
  EXPECT_TRUE(body_of<world::LinkFaults>(*log.last(EventKind::link)).clogged);
  EXPECT_TRUE(body_of<world::LinkFaults>(*log.last(EventKind::link)).cut)
      << "all that is wrong with it";
  EXPECT_EQ(caused(EventKind::link, "heal"), 12u);
  EXPECT_EQ(caused(EventKind::link, "heal"), 0u);
  EXPECT_EQ(caused(EventKind::link, "crash 2"), 0u);
}

TEST_F(Surroundings, ANodesEnvironmentIsRecordedOnlyWhenItChanges) {
  EXPECT_EQ(caused(EventKind::environment, "skew 2 3 +180ms"), 2u);
  EXPECT_EQ(around(3).skew, core::Duration(180ms));
  EXPECT_EQ(caused(EventKind::environment, "skew 2 +180ms"), 0u);
  EXPECT_EQ(caused(EventKind::environment, "skew 2 off"), 1u);
  EXPECT_EQ(around(2), world::NodeEnvironment{});
  EXPECT_EQ(caused(EventKind::environment, "skew 2 off"), 0u);
  EXPECT_EQ(caused(EventKind::environment, "drift 2 +2%"), 1u);
  EXPECT_EQ(around(2).drift_ppm, 20'000);
  EXPECT_EQ(caused(EventKind::environment, "jump 3 -1s"), 1u);
  EXPECT_EQ(around(3).skew, core::Duration(180ms - 1s));
  EXPECT_EQ(caused(EventKind::environment, "slow 4 10ms"), 1u);
  EXPECT_EQ(around(4).slow, core::Duration(10ms));
  EXPECT_EQ(caused(EventKind::environment, "slow 4 10ms"), 0u);
  EXPECT_EQ(caused(EventKind::environment, "disk 4 failing 5%"), 1u);
  EXPECT_EQ(around(4).disk.failing, 0.05);
  EXPECT_EQ(around(4).slow, core::Duration(10ms)) << "all that is wrong there";
  EXPECT_EQ(caused(EventKind::environment, "disk 4 ok"), 1u);
  EXPECT_EQ(caused(EventKind::environment, "disk 4 ok"), 0u);
}

TEST_F(Surroundings, TheEndOfATornWriteIsRecorded) {
  EXPECT_EQ(caused(EventKind::environment, "disk 2 torn"), 1u);
  EXPECT_TRUE(around(2).disk.torn);
  world.run_for(10ms);
  ASSERT_EQ(log.count(EventKind::crash), 1u);
  EXPECT_EQ(log.count(EventKind::environment), 2u);
  EXPECT_EQ(around(2), world::NodeEnvironment{});
}

TEST_F(Surroundings, ACommandRecordsItsSource) {
  world.apply("crash 5");
  world.apply("flap 1 | 2 every 10ms");
  world.run_for(15ms);
  world.apply("stop");
  EXPECT_EQ(types(), (std::vector<std::string>{"", "", "flap", "flap", "", "stop"}));
  world.apply("swizzle-clog for 100ms");
  const std::size_t before = types().size();
  world.run_for(200ms);
  const auto all = types();
  ASSERT_GT(all.size(), before);
  for (std::size_t i = before; i < all.size(); ++i) EXPECT_EQ(all[i], "swizzle-clog");
}

TEST_F(Surroundings, ARejectedCompositeInternsNoNewName) {
  const std::size_t before = log.names.size();
  EXPECT_THROW(world.apply("majority-ring 1 2 3"), world::BadCommand);
  EXPECT_EQ(log.names.size(), before);
}

TEST_F(Surroundings, AnOutlineKeepsLinksAndSurroundingsAndNoTimers) {
  for (const auto level :
       {record::DetailLevel::bodies, record::DetailLevel::events, record::DetailLevel::outline}) {
    world::SimulatedWorld fork(world);
    record::RunHeader header;
    header.level = level;
    record::Recording recording(header);
    fork.add_listener(&recording);
    fork.apply("skew 2 +180ms");
    fork.apply("delay 1 -> 2 20ms");
    fork.run_for(20ms);
    std::map<EventKind, std::size_t> kinds;
    recording.visit(0, recording.size(), [&](const record::Event& event, core::BytesView body) {
      ++kinds[event.kind];
      if (event.kind == EventKind::arm) {
        EXPECT_FALSE(body.empty());
      }
    });
    EXPECT_EQ(kinds[EventKind::arm] > 0, level != record::DetailLevel::outline);
    EXPECT_EQ(kinds[EventKind::link], 1u);
    EXPECT_EQ(kinds[EventKind::environment], 1u);
  }
}

}  // namespace
