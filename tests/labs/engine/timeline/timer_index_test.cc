// Timers at a moment, when thousands are set at once, as by services that wait for responses.
#include <gtest/gtest.h>

#include <chrono>

#include "labs/engine/timeline/timeline.h"
#include "tests/labs/engine/timeline/many_timers.h"

namespace timeline {
namespace {

TEST(TimelineRings, AMomentHasThePendingTimersAndNoneOfTheCancelledOnes) {
  const auto recording = run_with_many_timers(5000, 280'000);
  Timeline line(*recording);
  while (!line.catch_up(std::chrono::seconds(1))) {}
  EXPECT_EQ(line.snapshot_at(line.end()).nodes.at(0).rings.size(), 5000u);
}

// The event of a timer that fires has its key only as a double.
TEST(TimelineRings, OfTwoLargeKeysThatLookAlikeTheOneThatIsDueHasFired) {
  constexpr std::uint64_t kKey = 1ull << 54;
  record::RunHeader header;
  header.nodes.push_back({1, "S1", "service", "services"});
  record::Recording recording(header);
  recording.on_name(1, "attempt");
  record::Event event;
  event.node = event.type = 1;
  event.kind = record::EventKind::arm;
  for (const record::TimerSetting armed :
       {record::TimerSetting{kKey, core::Time(std::chrono::seconds(9))},
        record::TimerSetting{kKey + 1, core::Time(std::chrono::seconds(1))}}) {
    ++event.id;
    recording.on_event(event, core::encode(armed));
  }
  ++event.id;
  event.at = core::Time(std::chrono::seconds(1));
  event.kind = record::EventKind::timer;
  event.value = static_cast<double>(kKey + 1);
  recording.on_event(event, {});
  Timeline line(recording);
  while (!line.catch_up(std::chrono::seconds(1))) {}
  const std::vector<PendingTimer> pending = line.snapshot_at(line.end()).nodes.at(0).rings;
  ASSERT_EQ(pending.size(), 1u);
  EXPECT_EQ(pending[0].key, kKey);
}

}  // namespace
}  // namespace timeline
