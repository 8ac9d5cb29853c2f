// A lane's band shows what the node showed of its insides at each time.
#include "labs/output/charts/state_bands.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/picture.h"

namespace charts {
namespace {

using namespace std::chrono_literals;

TEST(InsidesReading, IsTheMostTellingWordOfAPicture) {
  core::Picture picture{.log = core::LogTail{9, 7}};
  std::string text;
  EXPECT_EQ(indicator_of(picture, &text).settled, 7);
  EXPECT_EQ(text, "has a log up to entry 9, committed up to 7");
  picture.workers = core::WorkerStats{8, 8, 64, 64};
  EXPECT_EQ(indicator_of(picture).tone, StateIndicator::Severity::trouble);
  picture.switches = {{1, core::BreakerViewState::open, false}};
  EXPECT_EQ(indicator_of(picture).label, "breaker open");
  EXPECT_EQ(indicator_of({}).label, "");
}

TEST(StateBands, FollowAQueueAsItFillsAtAnyZoomAndReadEachSliceOnce) {
  world::System system;
  system.groups.push_back({"services",
                           catalog::find_kind("service"),
                           1,
                           {},
                           {{"workers", "1"}, {"time", "20ms"}, {"queue.length", "50"}}});
  system.groups.push_back(
      {"users", catalog::find_kind("users"), 1, {"services"}, {{"rate", "500"}}});
  world::SimulatedWorld world(system, 1);
  record::RunHeader header;
  header.nodes = world.nodes();
  record::Recording run(header);
  world.add_listener(&run);
  world.run_for(2s);
  world.apply("crash S1");
  world.run_for(2s);
  timeline::Timeline line(run);
  while (!line.catch_up(1s)) {}
  StateBands bands;
  const TimeRange all{core::kStart, core::kStart + 4s};
  for (const core::Duration least : {core::Duration(10ms), core::Duration(700ms)}) {
    std::vector<std::string_view> labels;
    for (const StateSlice* slice : bands.slices(line, all, least)) {
      const timeline::StateInterval spell = line.snapshot_at(slice->from).nodes[0].spell;
      EXPECT_EQ(slice->nodes[0].row, spell.up ? spell.shown : timeline::kNone);
      if (labels.empty() || labels.back() != slice->nodes[0].reading.label)
        labels.push_back(slice->nodes[0].reading.label);
    }
    EXPECT_NE(std::find(labels.begin(), labels.end(), "queue full"), labels.end());
    EXPECT_EQ(labels.back(), "") << "a crashed node has no band";
    const std::size_t made = bands.slices_built();
    bands.slices(line, {all.from + 1s, all.to}, least);
    EXPECT_EQ(bands.slices_built(), made);
  }
}

}  // namespace
}  // namespace charts
