// Delays sampled for each message, from a distribution fitted to measurements or from measured
// quantiles:
//
//   exponential(5ms)
//       the mean
//   pareto(1ms,2.5)
//       the minimum, and the shape alpha: the smaller, the heavier the tail
//   lognormal(5ms,0.8)
//       the median, and sigma, the standard deviation of the logarithm
//   quantiles(50%:1ms,99%:8ms,100%:40ms)
//       linearly interpolated; the first and the last are the extremes
//   38%*pareto(1ms,1.5)+62%*exponential(5ms)
//       a mixture: 38% of the messages take the first, 62% the second
//
// A link's delay is a fixed time, a distribution, or both: `75ms+pareto(1ms,2.5)` is a long path
// with a queue at its end.
#pragma once
#include <array>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/time.h"

namespace world {

// A text that is not a distribution: the message says what is wrong with it.
struct BadDistribution : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class DelayDistribution {
 public:
  DelayDistribution() = default;  // No delay at all.
  // Throws BadDistribution. An empty text is no delay.
  explicit DelayDistribution(std::string_view text);

  // The same on every machine and compiler. Never more than an hour, however heavy the tail.
  core::Duration draw(core::Rng& rng) const;
  // A typical delay: the weighted mean of the medians of a mixture's parts.
  core::Duration typical_delay() const;
  bool empty() const { return parts_.empty(); }
  // Parses back to the same distribution.
  std::string text() const;

 private:
  enum class Shape : std::uint8_t { exponential, pareto, lognormal, quantiles };
  friend constexpr auto names(Shape) {
    return std::array<std::string_view, 4>{"exponential", "pareto", "lognormal", "quantiles"};
  }
  struct Component {
    double weight = 1;
    Shape shape{};
    core::Duration scale{};  // The mean, minimum or median.
    double spread = 0;       // pareto: alpha; lognormal: sigma.
    std::vector<std::pair<double, core::Duration>> quantiles;
  };

  static Component parse_component(std::string_view text);
  static double quantile_ns(const Component& part, double share);
  static double sample_ns(const Component& part, core::Rng& rng);

  std::vector<Component> parts_;
};

// Parses a link's delay into a fixed time and a distribution added to it; either may be absent.
// Returns an error message, or an empty string.
std::string parse_link_delay(std::string_view text, core::Duration& fixed,
                             std::string& distribution);
std::string delay_text(core::Duration fixed, const std::string& distribution);

}  // namespace world
