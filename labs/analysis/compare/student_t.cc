#include "labs/analysis/compare/student_t.h"

#include <cmath>
#include <limits>

namespace compare {
namespace {

// The regularized incomplete beta function by its continued fraction (Abramowitz and Stegun,
// 26.5.8), evaluated as Lentz does (Generating Bessel Functions in Mie Scattering Calculations,
// 1976), for x below the mean of the beta distribution.
double beta_continued_fraction(double a, double b, double x) {
  constexpr double kTiny = 1e-300, kEnough = 1e-15;
  const auto not_zero = [](double value) { return std::abs(value) < kTiny ? kTiny : value; };
  double c = 1, d = 1 / not_zero(1 - (a + b) * x / (a + 1)), fraction = d;
  for (int m = 1; m <= 1000; ++m) {
    const double even = m * (b - m) * x / ((a + 2 * m - 1) * (a + 2 * m));
    d = 1 / not_zero(1 + even * d);
    c = not_zero(1 + even / c);
    fraction *= c * d;
    const double odd = -(a + m) * (a + b + m) * x / ((a + 2 * m) * (a + 2 * m + 1));
    d = 1 / not_zero(1 + odd * d);
    c = not_zero(1 + odd / c);
    fraction *= c * d;
    if (std::abs(c * d - 1) < kEnough) break;
  }
  return fraction;
}

double incomplete_beta(double a, double b, double x) {
  if (x <= 0) return 0;
  if (x >= 1) return 1;
  const double front = std::exp(std::lgamma(a + b) - std::lgamma(a) - std::lgamma(b) +
                                a * std::log(x) + b * std::log1p(-x));
  return x < (a + 1) / (a + b + 2) ? front * beta_continued_fraction(a, b, x) / a
                                   : 1 - front * beta_continued_fraction(b, a, 1 - x) / b;
}

}  // namespace

double student_cdf(double t, double degrees) {
  const double tail = incomplete_beta(degrees / 2, 0.5, degrees / (degrees + t * t)) / 2;
  return t > 0 ? 1 - tail : tail;
}

double student_quantile(double probability, double degrees) {
  if (probability < 0.5) return -student_quantile(1 - probability, degrees);
  double low = 0, high = 1;
  while (student_cdf(high, degrees) < probability && high < 1e12) high *= 2;
  for (int halving = 0; halving < 200 && low < high; ++halving) {
    const double middle = (low + high) / 2;
    (student_cdf(middle, degrees) < probability ? low : high) = middle;
  }
  return (low + high) / 2;
}

MeanInterval mean_confidence_interval(const std::vector<double>& values) {
  const auto n = static_cast<double>(values.size());
  MeanInterval interval;
  for (const double value : values) interval.mean += value / n;
  if (values.size() < 2)
    return {interval.mean, -std::numeric_limits<double>::infinity(),
            std::numeric_limits<double>::infinity()};
  double squares = 0;
  for (const double value : values) squares += (value - interval.mean) * (value - interval.mean);
  const double half = student_quantile(0.975, n - 1) * std::sqrt(squares / (n - 1) / n);
  interval.low = interval.mean - half;
  interval.high = interval.mean + half;
  return interval;
}

}  // namespace compare
