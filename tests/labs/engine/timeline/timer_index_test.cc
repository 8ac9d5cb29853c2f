// Timers at a moment, when thousands are set at once, as by services that wait for responses.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>

#include "labs/engine/timeline/timeline.h"
#include "mechanisms/core/codec.h"

namespace timeline {
namespace {

double least_seconds(int rounds, const auto& work) {
  double least = 1e9;
  for (int i = 0; i < rounds; ++i) {
    const auto began = std::chrono::steady_clock::now();
    work();
    least = std::min(
        least, std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
  }
  return least;
}

// The window queries a moment in every frame. Timers that have already ended must cost almost
// nothing.
TEST(TimelineRings, AMomentCostsMuchLessThanReadingWhatLedToIt) {
  constexpr std::uint64_t kSet = 5000, kRows = 280'000;
  record::RunHeader header;
  header.nodes.push_back({1, "S1", "service", "services"});
  record::Recording recording(header, std::size_t{1} << 30);
  recording.on_name(1, "attempt");
  for (std::uint64_t i = 0; i < kRows; ++i) {
    record::Event event;
    event.id = i + 1;
    event.at = core::Time(core::Duration(i));
    event.node = 1;
    event.type = 1;
    event.kind = record::EventKind::arm;
    // The first ones stay; then one is set, and the next row cancels it.
    const bool cancels = i >= kSet && i % 2 == 1;
    const record::TimerSetting armed{cancels ? i - 1 : i,
                                     cancels ? core::kStart : core::Time(std::chrono::hours(1))};
    recording.on_event(event, core::encode(armed));
  }
  const double reading = least_seconds(3, [&] {
    Timeline line(recording);
    while (!line.catch_up(std::chrono::seconds(1))) {}
  });
  Timeline line(recording);
  while (!line.catch_up(std::chrono::seconds(1))) {}
  const core::Time at(core::Duration(kRows - 1));
  EXPECT_EQ(line.snapshot_at(at).nodes.at(0).rings.size(), kSet);
  const double moment = least_seconds(10, [&] { line.snapshot_at(at); });
  EXPECT_LT(moment, reading / 8) << moment * 1e3 << " ms, reading all " << reading * 1e3 << " ms";
}

}  // namespace
}  // namespace timeline
