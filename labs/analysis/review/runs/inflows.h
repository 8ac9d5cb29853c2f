// How fast a system's steps add data, less what other steps delete or reset.
#pragma once
#include <limits>

#include "labs/analysis/review/runs/data_uses.h"

namespace review {

inline constexpr double kWeek = 7 * 86'400;  // Seconds.
inline constexpr double kCountless = std::numeric_limits<double>::infinity();

// All writes to the keys of one pattern.
struct Inflow {
  DataUse write;               // The first of them.
  double rate = 0, bytes = 0;  // Per second, and of each.
  double gross_rate = 0;       // Before anything is cleared.
  double keys = 1;
  double entries = 1;            // That one value can come to have, if writes extend it.
  double lifetime = kCountless;  // In seconds, until a step clears them all.
  // Whether that time is fixed, is the mean until some other request comes, or begins anew with each write.
  enum class Clearing : std::uint8_t { periodic, random, when_idle } clearing{};
  double max_value = kCountless, quota = kCountless;  // For each key: in bytes, and in writes.

  const world::Group& home() const {
    return write.store != nullptr ? *write.store : *write.service;
  }
  double writes_after(double length) const { return rate * std::min(length, lifetime); }
  double entries_after(double length) const {
    return std::min(keys * entries, writes_after(length));
  }
  double bytes_after(double length) const { return bytes * entries_after(length); }
};
using Inflows = std::vector<Inflow>;

Inflows inflows_of(const DataUses& uses);
double value_bytes(const DataUses& uses, const DataUse& write);
// How many texts that pattern can stand for, within one second or one period.
double variants_of(const std::string& pattern, const world::Group& origin);

}  // namespace review
