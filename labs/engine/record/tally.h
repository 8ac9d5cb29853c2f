// The bodies of EventKind::tally: what one row of the plain tables says.
#pragma once
#include <array>
#include <cstdint>
#include <string>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"

namespace record {

// Requests that have fared alike. They were made from the time of the event on.
struct RequestTally {
  enum class Status : std::uint8_t { open, served, declined, failed, unknown };
  Status status{};
  std::uint32_t count = 0;
  core::Duration spread{}, latency{};
  std::string reason{};
  FIELDS(RequestTally, status, count, spread, latency, reason)
};
constexpr auto names(RequestTally::Status) {
  return std::array<std::string_view, 5>{"open", "served", "declined", "failed", "unknown"};
}

// What a subscriber has done since its last tally, and what waits for it now.
struct MessageTally {
  double published = 0, processed = 0, failed = 0, doubled = 0, lost = 0, waiting = 0;
  core::Duration oldest_age{};
  FIELDS(MessageTally, published, processed, failed, doubled, lost, waiting, oldest_age)
};

}  // namespace record
