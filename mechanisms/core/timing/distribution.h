// A time that is drawn anew for each message or request: a link's delay, or what a piece of work
// takes. It is fixed, fitted to measurements, or given as measured quantiles:
//
//   5ms
//       always the same
//   uniform(1ms,9ms)
//       the minimum and the maximum
//   exponential(5ms)
//       the mean
//   pareto(1ms,2.5)
//       the minimum, and the shape alpha: the smaller, the heavier the tail
//   lognormal(5ms,0.8)
//       the median, and sigma, the standard deviation of the logarithm
//   quantiles(50%:1ms,99%:8ms,100%:40ms)
//       linearly interpolated; the first and the last are the extremes
//   95%*2ms+5%*exponential(80ms)
//       a mixture: 95% of the draws take the first, 5% the second
//   75ms+pareto(1ms,2.5)
//       a fixed time first, and then any of the others: a long path with a queue at its end
#pragma once
#include <array>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/time.h"

namespace core {

// A text that is not a distribution: the message says what is wrong with it.
struct BadDistribution : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Distribution {
 public:
  Distribution() = default;  // No time at all.
  template <class Count, class Unit>
  Distribution(std::chrono::duration<Count, Unit> always) : fixed_(always) {}
  // Throws BadDistribution. An empty text is no time at all.
  explicit Distribution(std::string_view text);
  static Distribution exponential(Duration mean);

  // The same on every machine and compiler. Never more than an hour, however heavy the tail.
  Duration draw(Rng& rng) const { return parts_.empty() ? fixed_ : draw_random(rng); }
  Duration mean() const;
  // The weighted mean of the medians of a mixture's parts, which a heavy tail does not move.
  Duration typical() const;
  bool is_fixed() const { return parts_.empty(); }
  // Of the same shape.
  Distribution with_mean(Duration mean) const;

  // Parses back to the same distribution.
  std::string text() const;
  // The two sides of `75ms+pareto(1ms,2.5)`. The second is empty if nothing is random.
  Duration fixed_part() const { return fixed_; }
  std::string random_part() const;

  friend bool operator==(const Distribution&, const Distribution&) = default;

 private:
  enum class Shape : std::uint8_t { uniform, exponential, pareto, lognormal, quantiles, fixed };
  friend constexpr auto names(Shape) {
    return std::array<std::string_view, 6>{"uniform",   "exponential", "pareto",
                                           "lognormal", "quantiles",   "fixed"};
  }
  struct Component {
    double weight = 1;
    Shape shape{};
    Duration scale{};   // The mean, minimum or median.
    double spread = 0;  // pareto: alpha; lognormal: sigma.
    // Also the two ends of a uniform one.
    std::vector<std::pair<double, Duration>> quantiles{};
    friend bool operator==(const Component&, const Component&) = default;
  };

  static Component parse_component(std::string_view text);
  static void parse_parameters(std::string_view text, Component& part);
  static std::string text_of(const Component& part);
  static double quantile_ns(const Component& part, double share);
  static double mean_ns(const Component& part);
  static double sample_ns(const Component& part, Rng& rng);
  Duration draw_random(Rng& rng) const;

  Duration fixed_{};
  std::vector<Component> parts_;
};

// As for the other types of settings: see text.h.
bool parse(std::string_view text, Distribution& v);

}  // namespace core
