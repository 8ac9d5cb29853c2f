// What users request, and when: open-loop arrivals, key selection and the YCSB mixes. These are
// plain objects, usable as traffic for a request path, a trace for a cache or a histogram in a
// test.
//
// Arrivals are either evenly spaced or a Poisson process with a time-varying rate, drawn by
// thinning (Lewis and Shedler, 1979). Keys follow Zipf's law: the k-th most popular key is
// requested k^-skew times as often as the first. They are drawn by rejection-inversion (Hoermann
// and Derflinger, 1996), which needs no table for any number of keys. Mixes A to F are from Cooper
// et al., Benchmarking Cloud Serving Systems with YCSB (SoCC 2010), table 2.
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"

namespace workload {

// --- When.

enum class ArrivalProcess : std::uint8_t { poisson, even };
constexpr auto names(ArrivalProcess) { return std::array<std::string_view, 2>{"poisson", "even"}; }

struct ArrivalSettings {
  ArrivalProcess process = ArrivalProcess::poisson;
  core::Duration burst_every{};
  core::Duration burst_for = std::chrono::seconds(1);
  double burst_factor = 5;
  double ramp_to = 0;
  core::Duration ramp_over{};
  FIELDS(ArrivalSettings, process, burst_every, burst_for, burst_factor, ramp_to, ramp_over)
  static constexpr auto kDeclared = std::array{
      core::Setting{"process", "", "", "",
                    "Whether requests arrive at random times or at regular intervals."},
      core::Setting{"burst_every", "0", "24h", "", "How often a burst begins; 0: no bursts."},
      core::Setting{"burst_for", "1ms", "24h", "", "How long a burst lasts."},
      core::Setting{"burst_factor", "1", "1000", "times",
                    "The factor by which a burst multiplies the rate."},
      core::Setting{"ramp_to", "0", "1000000", "/s", "The rate at the end of the ramp."},
      core::Setting{"ramp_over", "0", "24h", "",
                    "How long the ramp takes; 0: the rate stays constant."}};
  std::string conflict() const;
  // The highest rate that ramps and bursts make of `rate`.
  double peak_rate(double rate) const;
};

class Arrivals {
 public:
  // Starts now, at `rate` per second, which must be positive.
  Arrivals(const ArrivalSettings& settings, double rate, core::Time now)
      : settings_(settings), rate_(rate), began_(now) {}
  // How long from `now` until the next request.
  core::Duration next_delay(core::Rng& rng, core::Time now) const;
  double rate_at(core::Time now) const;
  friend bool operator==(const Arrivals&, const Arrivals&) = default;

 private:
  ArrivalSettings settings_;
  double rate_;
  core::Time began_;
};

// --- Key selection.

// Ranks 0 to n-1; rank 0 is the most likely.
class Zipf {
 public:
  Zipf(std::uint64_t n, double skew);
  std::uint64_t draw(core::Rng& rng) const;
  friend bool operator==(const Zipf&, const Zipf&) = default;

 private:
  double integral(double x) const;          // The area under the curve from 1 to x,
  double inverse_integral(double a) const;  // and back.
  double density(double x) const;

  double n_, skew_;
  double low_, high_, near_;
};

struct KeySettings {
  std::uint32_t count = 100;
  double skew = 0;
  bool scatter = false;
  std::string hot;
  double hot_share = 0.5;
  std::string trace;
  FIELDS(KeySettings, count, skew, scatter, hot, hot_share, trace)
  static constexpr auto kDeclared = std::array{
      core::Setting{"count", "1", "10000000", "keys", "Number of keys."},
      core::Setting{"skew", "0", "3", "",
                    "Zipf exponent. 0: all keys are equally popular; 1: the second key is "
                    "requested half as often as the first."},
      core::Setting{
          "scatter", "", "", "",
          "Choose the most popular keys at random; otherwise they are k0, k1, and so on."},
      core::Setting{"hot", "", "", "",
                    "A key (`k7`) or range of keys (`k10..k19`) that gets extra requests."},
      core::Setting{"hot_share", "0", "1", "", "Share of all requests that go to the hot keys."},
      core::Setting{"trace", "", "", "",
                    "Request these keys in order, repeatedly, instead of random ones."}};
  std::string conflict() const;
};

class KeyGenerator {
 public:
  // `padded`: k07 instead of k7.
  explicit KeyGenerator(const KeySettings& settings, bool padded = true);
  const KeySettings& settings() const { return settings_; }
  std::string pick(core::Rng& rng);
  // Favors the newest keys (YCSB's `latest`).
  std::string pick_latest(core::Rng& rng) const;
  std::string pick_uniform(core::Rng& rng) const;  // All alike.
  std::string add();                               // Returns a new key.
  // Names have equal length, so that they sort in numeric order.
  std::string name(std::uint64_t number) const;
  std::uint64_t count() const { return count_; }
  friend bool operator==(const KeyGenerator&, const KeyGenerator&) = default;

 private:
  KeySettings settings_;
  std::uint64_t count_;
  std::size_t width_;
  Zipf zipf_;
  std::uint64_t hot_first_ = 0, hot_last_ = 0;  // Of a range.
  std::vector<std::string> trace_;
  std::size_t traced_ = 0;
};

// --- Operation mixes.

enum class OperationType : std::uint8_t {
  read,
  update,
  insert,
  append,
  remove,
  scan,
  read_modify_write,
  compare_and_swap
};
constexpr auto names(OperationType) {
  return std::array<std::string_view, 8>{"read",
                                         "update",
                                         "insert",
                                         "append",
                                         "remove",
                                         "scan",
                                         "read_modify_write",
                                         "compare_and_swap"};
}

enum class MixPreset : std::uint8_t { own, ycsb_a, ycsb_b, ycsb_c, ycsb_d, ycsb_e, ycsb_f };
constexpr auto names(MixPreset) {
  return std::array<std::string_view, 7>{"own",    "ycsb_a", "ycsb_b", "ycsb_c",
                                         "ycsb_d", "ycsb_e", "ycsb_f"};
}

inline constexpr core::Setting kCounters{
    "counters", "0", "1", "",
    "Share of operations that read or add to counters; counters have their own keys."},
    kSets{"sets", "0", "1", "",
          "Share of operations that read or insert into sets; sets have their own keys."},
    kTransactions{"transactions", "0", "1", "",
                  "Share of operations that read and write two keys atomically."};

struct MixSettings {
  MixPreset mix = MixPreset::own;
  double reads = 0.9;
  double appends = 0;
  double deletes = 0;
  double scans = 0;
  double cas = 0;
  double counters = 0;
  double sets = 0;
  double transactions = 0;
  FIELDS(MixSettings, mix, reads, appends, deletes, scans, cas, counters, sets, transactions)
  static constexpr auto kDeclared = std::array{
      core::Setting{"mix", "", "", "", "One of the YCSB mixes; own: use the shares below."},
      core::Setting{"reads", "0", "1", "", "Share of gets."},
      core::Setting{"appends", "0", "1", "", "Share of appends among the rest."},
      core::Setting{"deletes", "0", "1", "", "Share of deletes among the rest."},
      core::Setting{"scans", "0", "1", "",
                    "Share of scans among the rest; the remainder are puts."},
      core::Setting{
          "cas", "0", "1", "",
          "Share of updates among the rest that get a value and then compare-and-swap it."},
      kCounters,
      kSets,
      kTransactions};
  std::string conflict() const;
  double read_share() const;
};
OperationType draw_action(core::Rng& rng, const MixSettings& mix);

}  // namespace workload
