// Random numbers that are identical on every machine and compiler. The standard engines are
// portable, but the standard distributions are not specified exactly, so they are not used.
#pragma once
#include <cstdint>
#include <string_view>

#include "mechanisms/core/time.h"

namespace core {

// SplitMix64 (Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators, 2014): eight
// bytes of state, so that every node and every link can have its own.
class Rng {
  __extension__ using Uint128 = unsigned __int128;

 public:
  explicit Rng(std::uint64_t seed = 0) : state_(seed) {}

  std::uint64_t next() {
    std::uint64_t z = (state_ += 0x9e3779b97f4a7c15ULL);
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
    return z ^ (z >> 31);
  }

  // Uniform in [0, n); 0 when n is 0. Lemire's multiplication (Fast Random Integer Generation in an
  // Interval, 2019): the rare low values that would cause bias are redrawn, and a division is
  // almost never needed.
  std::uint64_t below(std::uint64_t n) {
    Uint128 product = static_cast<Uint128>(next()) * n;
    if (static_cast<std::uint64_t>(product) < n) {
      const std::uint64_t unfair = n == 0 ? 0 : (~n + 1) % n;
      while (static_cast<std::uint64_t>(product) < unfair)
        product = static_cast<Uint128>(next()) * n;
    }
    return static_cast<std::uint64_t>(product >> 64);
  }

  // Uniform in [0, 1), from the 53 bits that a double holds exactly.
  double uniform01() { return static_cast<double>(next() >> 11) * 0x1p-53; }

  bool chance(double probability) { return probability > 0 && uniform01() < probability; }

  // Uniform in [low, high], inclusive.
  Duration between(Duration low, Duration high) {
    if (high <= low) return low;
    return low + Duration(static_cast<Duration::rep>(
                     below(static_cast<std::uint64_t>((high - low).count()) + 1)));
  }
  Duration within(Span span) { return between(span.low, span.high); }

  // Exponentially distributed with the given mean: the gaps of a Poisson process. See
  // portable_math.h for why std::log is not used.
  Duration exponential(Duration mean);

  friend bool operator==(const Rng&, const Rng&) = default;

 private:
  std::uint64_t state_;
};

// Derives a separate seed for each part of a world, so that adding a part does not affect the
// others.
std::uint64_t derive_seed(std::uint64_t seed, std::string_view purpose, std::uint64_t a = 0,
                          std::uint64_t b = 0);

}  // namespace core
