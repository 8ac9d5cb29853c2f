// How fast a system's steps add data, less what other steps delete or reset.
#pragma once
#include <limits>

#include "labs/analysis/review/requirements.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/guide/requirements/phrase.h"

namespace review {

inline constexpr double kDay = 86'400, kWeek = 7 * kDay,
                        kMonth = guide::Phrase::kSecondsInMonth;  // Seconds.
// A bill is for the first month. What grows all that time has its mean size at this age.
inline constexpr double kBilledAge = kMonth / 2;
inline constexpr double kCountless = std::numeric_limits<double>::infinity();

// All writes to the keys of one pattern.
struct Inflow {
  DataUse write;               // The first of them.
  double rate = 0, bytes = 0;  // Per second, and of each.
  double gross_rate = 0;       // Before anything is cleared.
  double peak_excess = 0;      // How much higher that is at the peak,
  double peak_length = 0;      // and for how many seconds.
  double return_rate = 0;      // At which other requests of the users count the same keys down.
  double drain_rate = 0;  // At which timers count them down, a hot key no faster than any other.
  std::optional<DataUse> outrun_timer{};  // Its step deletes these rows, but fewer than come.
  double keys = 1;
  double entries = 1;            // That one value can come to have, if writes extend it.
  double lifetime = kCountless;  // In seconds, until a step clears them all.
  // Whether that time is fixed, is the mean until some other request comes, begins anew with each write,
  // or ends with the same request.
  enum class Clearing : std::uint8_t { periodic, random, when_idle, at_once } clearing{};
  bool is_cleared_by_key = false;  // By the same users, so that a hot key is also cleared sooner.
  double max_value = kCountless, quota = kCountless;  // For each key: in bytes, and in writes.

  const world::Group& home() const {
    return write.store != nullptr ? *write.store : *write.service;
  }
  void speed_up(double factor) {
    for (double* const own : {&rate, &gross_rate, &return_rate, &drain_rate}) *own *= factor;
  }
  double writes_after(double length) const { return rate * std::min(length, lifetime); }
  double gross_bytes_in(double length) const {
    return bytes * (gross_rate * length + peak_excess * std::min(length, peak_length));
  }
  double entries_after(double length) const {
    return std::min(keys * entries, writes_after(length));
  }
  double bytes_after(double length) const { return bytes * entries_after(length); }
};
using Inflows = std::vector<Inflow>;

// In these, `key_share` is the share of the users' requests that go to the key in question. 0: an average key.
Inflows inflows_of(const DataUses& uses, double key_share = 0);
// The mean rates over that many seconds, which include the required peak of each week.
Inflows inflows_with_peak(DataUses uses, double key_share, const Requirements& required,
                          double length = kWeek);
double mean_load(const Requirements& required);  // Of a week, with its peak.
// What nothing clears grows as much in that many seconds as these do in one week.
Inflows aged_to(Inflows inflows, double length);
Inflow hottest_key_of(Inflow inflow, double key_share);

// What that read goes through after a week: the entries of a value that is extended, or the rows of a search.
struct AgedRead {
  double entries = 0, bytes = 0;
  double items = 0;  // For a fan-out. One append may add several.
};
AgedRead aged_read(const DataUse& read, const Inflows& inflows, double key_share,
                   double age = kWeek);
// How much more a step carries after a week, because its value has grown or is a copy of one that has.
// That is the result of a read, and the argument of a write, a message or a call.
double grown_bytes(const DataUses& uses, const Inflows& inflows, const DataUse& use,
                   double key_share);

// How many values its key comes to have side by side. 1 unless it replaces only those that its user has seen.
double siblings_left_by(const DataUses& uses, const DataUse& write);
double shards_in_use(const DataUse& use);  // Of its service.
double value_bytes(const DataUses& uses, const DataUse& write);
// How many texts that pattern can stand for, within one second or one period.
double variants_of(const std::string& pattern, const world::Group& origin);
// Whether that scan may leave some out, if steps write that many keys in its range. Initial data counts too.
bool is_cut_short(const DataUse& scan, double written_keys);
// At most how many different keys those groups of users ask for.
double count_keys(const std::set<const world::Group*>& groups);

}  // namespace review
