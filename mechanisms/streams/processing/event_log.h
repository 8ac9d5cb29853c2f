// One partition of a job's input. It can be replayed from any offset. Generated events are computed
// from the seed, their offset and the traffic settings at the time they arrived, so a billion take a
// few bytes. Those that come from a topic are recorded.
#pragma once
#include <vector>

#include "mechanisms/core/settings.h"

namespace streams {

using namespace std::chrono_literals;

// Event time, in milliseconds.
using Millis = std::uint32_t;
constexpr Millis to_millis(core::Duration time) {
  return time < 0s ? 0 : static_cast<Millis>(time / 1ms);
}

struct Event {
  std::uint32_t key{};
  Millis time{};  // When it happened, which may be long before it reached the log.
  std::uint32_t amount{};
  FIELDS(Event, key, time, amount)
};

struct TrafficSettings {
  std::uint32_t rate = 1000, keys = 12;
  double hot = 0, delayed = 0;
  core::Duration delay = 1s;
  FIELDS(TrafficSettings, rate, keys, hot, delayed, delay)
  static constexpr std::array kDeclared{
      core::Setting{"rate", "0", "10000000", "/s", "Events that arrive in this partition."},
      core::Setting{"keys", "1", "10000", "keys", "The number of different keys."},
      core::Setting{"hot", "0", "1", "", "The share of events that go to a single hot key."},
      core::Setting{"delayed", "0", "1", "",
                    "The share of events that are delayed on their way to the log."},
      core::Setting{"delay", "0s", "1m", "", "The longest delay of such an event."}};
};

// A stretch of the log with constant traffic.
struct Segment {
  std::uint64_t first{}, seed{};
  Millis start{};
  TrafficSettings traffic;
  FIELDS(Segment, first, seed, start, traffic)
};

struct EventLog {
  std::vector<Segment> segments;
  // If it has no segments: its events, and the offset of the first.
  std::vector<Event> recorded{};
  std::uint64_t first_recorded{};
  FIELDS(EventLog, segments, recorded, first_recorded)

  // The number of events that have arrived by `now`, which is not before the last segment's start.
  std::uint64_t end(Millis now) const;
  Event read(std::uint64_t offset) const;
  // Enough to read these offsets.
  EventLog slice(std::uint64_t from, std::uint64_t until) const;
};

}  // namespace streams
