#include "mechanisms/streams/processing/event_log.h"

#include <algorithm>

#include "mechanisms/core/rng.h"

namespace streams {

std::uint64_t EventLog::end(Millis now) const {
  if (segments.empty()) return first_recorded + recorded.size();
  const Segment& last = segments.back();
  return last.first + std::uint64_t{now - last.start} * last.traffic.rate / 1000;
}

Event EventLog::read(std::uint64_t offset) const {
  if (offset - first_recorded < recorded.size()) return recorded[offset - first_recorded];
  const auto segment = std::find_if(segments.rbegin(), segments.rend(),
                                    [&](const Segment& entry) { return entry.first <= offset; });
  if (segment == segments.rend() || segment->traffic.rate == 0) return {};
  const TrafficSettings& traffic = segment->traffic;
  core::Rng rng(segment->seed + offset);
  Event event;
  if (!rng.chance(traffic.hot)) event.key = static_cast<std::uint32_t>(rng.below(traffic.keys));
  event.time =
      segment->start + static_cast<Millis>((offset - segment->first) * 1000 / traffic.rate);
  if (rng.chance(traffic.delayed))
    event.time -= std::min(event.time, static_cast<Millis>(rng.below(to_millis(traffic.delay))));
  event.amount = 1 + static_cast<std::uint32_t>(rng.below(100));
  return event;
}

EventLog EventLog::slice(std::uint64_t from, std::uint64_t until) const {
  if (segments.empty()) {
    EventLog part{.segments = {}, .first_recorded = std::clamp(from, first_recorded, end(0))};
    for (std::uint64_t offset = part.first_recorded; offset < std::min(until, end(0)); ++offset)
      part.recorded.push_back(read(offset));
    return part;
  }
  auto first = segments.begin();
  while (segments.end() - first > 1 && first[1].first <= from) ++first;
  return {{first, segments.end()}};
}

}  // namespace streams
