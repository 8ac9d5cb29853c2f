// The wall-clock time of a moment: over sockets, the moment itself; in a simulation, the time of
// recording.
#include <gtest/gtest.h>
#include <stdlib.h>
#include <time.h>

#include <optional>
#include <string>

#include "app/window/widgets/charts.h"

namespace window {
namespace {

// A time zone with a UTC offset.
class TimeZone {
 public:
  explicit TimeZone(const char* zone) {
    if (const char* before = ::getenv("TZ")) before_ = before;
    ::setenv("TZ", zone, 1);
    ::tzset();
  }
  ~TimeZone() {
    if (before_) ::setenv("TZ", before_->c_str(), 1);
    else ::unsetenv("TZ");
    ::tzset();
  }
  TimeZone(const TimeZone&) = delete;
  TimeZone& operator=(const TimeZone&) = delete;

 private:
  std::optional<std::string> before_;
};

record::Recording began_run(const std::string& world) {
  record::RunHeader header;
  header.world = world;
  return record::Recording(header);
}

constexpr record::WallTime kBegan{std::chrono::seconds(1'795'280'640)};  // 2026-11-21 17:04:00 UTC

TEST(Wall, IsLocalWithItsUtcOffset) {
  const TimeZone there("XYZ-5:30");
  EXPECT_EQ(format_wall_time(kBegan), "2026-11-21 22:34:00 +0530");
}

TEST(Wall, IsTheRecordingTimeInASimulationAndTheMomentOverSockets) {
  const TimeZone there("XYZ3");
  record::Recording simulated = began_run("simulated"), loopback = began_run("loopback");
  const core::Time at = core::kStart + std::chrono::milliseconds(90'500);
  EXPECT_EQ(wall_time_tooltip(simulated, at), "") << "its file does not say";
  simulated.wall_start(kBegan);
  loopback.wall_start(kBegan);
  EXPECT_EQ(wall_time_tooltip(simulated, at), "\nbegan 2026-11-21 14:04:00 -0300");
  EXPECT_EQ(wall_time_tooltip(loopback, at), "\n2026-11-21 14:05:30 -0300");
}

}  // namespace
}  // namespace window
