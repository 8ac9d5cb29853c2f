#include "labs/engine/world/delay_distribution.h"

#include <algorithm>
#include <cmath>

#include "labs/text/strings.h"
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/portable_math.h"
#include "mechanisms/core/text.h"

namespace world {
namespace {

constexpr core::Duration kMax = std::chrono::hours(1);
constexpr std::size_t kMaxText = 4096;

[[noreturn]] void throw_bad_distribution(const std::string& why) { throw BadDistribution(why); }

std::string quoted(std::string_view text) {
  return "`" + core::abbreviate(std::string(text)) + "`";
}

core::Duration parse_duration(std::string_view text) {
  core::Duration time{};
  if (!core::parse(text, time))
    throw_bad_distribution("expected a duration such as 5ms, not " + quoted(text));
  if (time < core::Duration{} || time > kMax)
    throw_bad_distribution("a delay must be between 0 and an hour, not " + quoted(text));
  return time;
}

double parse_fraction(std::string_view text) {
  double share = 0;
  if (!core::parse(text, share) || share < 0 || share > 1)
    throw_bad_distribution("expected a percentage such as 95%, not " + quoted(text));
  return share;
}

std::vector<std::pair<double, core::Duration>> parse_quantiles(std::string_view text) {
  std::vector<std::pair<double, core::Duration>> quantiles;
  for (const std::string_view item : strings::split(text, ',')) {
    const auto colon = item.find(':');
    if (colon == std::string_view::npos)
      throw_bad_distribution("expected a quantile such as 99%:8ms, not " + quoted(item));
    quantiles.emplace_back(parse_fraction(item.substr(0, colon)),
                           parse_duration(item.substr(colon + 1)));
    if (quantiles.size() > 1 && (quantiles.end()[-2].first >= quantiles.back().first ||
                                 quantiles.end()[-2].second > quantiles.back().second))
      throw_bad_distribution("quantiles must increase: " + quoted(item) + " is out of order");
  }
  return quantiles;
}

// Normally distributed, with mean 0 and standard deviation 1, by Marsaglia's polar method: it needs
// no sine, and a square root is rounded the same everywhere.
double sample_normal(core::Rng& rng) {
  for (;;) {
    const double x = 2 * rng.uniform01() - 1;
    const double y = 2 * rng.uniform01() - 1;
    const double square = x * x + y * y;
    if (square > 0 && square < 1) return x * std::sqrt(-2 * core::log(square) / square);
  }
}

}  // namespace

DelayDistribution::Component DelayDistribution::parse_component(std::string_view text) {
  Component part;
  if (const auto star = text.find('*'); star != std::string_view::npos) {
    part.weight = parse_fraction(text.substr(0, star));
    text.remove_prefix(star + 1);
  }
  const auto open = text.find('(');
  if (open == std::string_view::npos || !text.ends_with(')'))
    throw_bad_distribution("expected a distribution such as pareto(1ms,2.5), not " + quoted(text));
  const std::string_view name = text.substr(0, open),
                         inside = text.substr(open + 1, text.size() - open - 2);
  if (!core::parse(name, part.shape)) {
    const auto shapes = names(Shape{});
    const std::string near = core::closest_match(name, {shapes.begin(), shapes.end()});
    throw_bad_distribution("unknown distribution " + quoted(name) +
                           (near.empty() ? "; expected exponential, pareto, lognormal or quantiles"
                                         : ", did you mean `" + near + "`?"));
  }
  if (part.shape == Shape::quantiles) {
    part.quantiles = parse_quantiles(inside);
    return part;
  }
  const auto numbers = strings::split(inside, ',');
  const bool has_spread = part.shape != Shape::exponential;
  if (numbers.size() != (has_spread ? 2u : 1u))
    throw_bad_distribution(
        part.shape == Shape::exponential ? "exponential takes the mean: exponential(5ms)"
        : part.shape == Shape::pareto    ? "pareto takes the minimum and alpha: pareto(1ms,2.5)"
                                      : "lognormal takes the median and sigma: lognormal(5ms,0.8)");
  part.scale = parse_duration(numbers[0]);
  if (has_spread &&
      (!core::parse(numbers[1], part.spread) || part.spread < 0.01 || part.spread > 100))
    throw_bad_distribution("expected " +
                           std::string(part.shape == Shape::pareto ? "alpha" : "sigma") +
                           " between 0.01 and 100, not " + quoted(numbers[1]));
  return part;
}

DelayDistribution::DelayDistribution(std::string_view text) {
  if (text.size() > kMaxText)
    throw_bad_distribution("a distribution can have at most 4096 characters");
  if (text.empty()) return;
  double total = 0;
  for (const std::string_view part : strings::split(text, '+')) {
    parts_.push_back(parse_component(part));
    total += parts_.back().weight;
  }
  if (std::abs(total - 1) > 1e-6)
    throw_bad_distribution("the weights of a mixture must add up to 100%, not " +
                           core::text(total * 100) + "%");
}

// Interpolates linearly between the two surrounding quantiles.
double DelayDistribution::quantile_ns(const Component& part, double share) {
  const auto& quantiles = part.quantiles;
  const auto after = std::find_if(quantiles.begin(), quantiles.end(),
                                  [&](const auto& entry) { return entry.first > share; });
  if (after == quantiles.begin()) return static_cast<double>(quantiles.front().second.count());
  if (after == quantiles.end()) return static_cast<double>(quantiles.back().second.count());
  const auto& [low, from] = after[-1];
  const auto& [high, to] = *after;
  return static_cast<double>(from.count()) +
         static_cast<double>((to - from).count()) * (share - low) / (high - low);
}

double DelayDistribution::sample_ns(const Component& part, core::Rng& rng) {
  const auto scale = static_cast<double>(part.scale.count());
  switch (part.shape) {
    case Shape::exponential:
      return -core::log(1 - rng.uniform01()) * scale;
    case Shape::pareto:
      return scale * core::power(1 - rng.uniform01(), -1 / part.spread);
    case Shape::lognormal:
      return scale * core::exp(part.spread * sample_normal(rng));
    case Shape::quantiles:
      return quantile_ns(part, rng.uniform01());
  }
  return 0;
}

core::Duration DelayDistribution::draw(core::Rng& rng) const {
  if (parts_.empty()) return {};
  const Component* part = &parts_.front();
  if (parts_.size() > 1) {
    double left = rng.uniform01();
    while (part != &parts_.back() && left >= part->weight) left -= (part++)->weight;
  }
  const double ns = sample_ns(*part, rng);
  return ns < static_cast<double>(kMax.count())
             ? core::Duration(static_cast<core::Duration::rep>(ns))
             : kMax;
}

core::Duration DelayDistribution::typical_delay() const {
  double total = 0;
  for (const Component& part : parts_) {
    const auto scale = static_cast<double>(part.scale.count());
    double median = scale;
    if (part.shape == Shape::exponential) median = scale * core::log(2);
    if (part.shape == Shape::pareto) median = scale * core::power(2, 1 / part.spread);
    if (part.shape == Shape::quantiles) median = quantile_ns(part, 0.5);
    total += part.weight * std::min(median, static_cast<double>(kMax.count()));
  }
  return core::Duration(static_cast<core::Duration::rep>(total));
}

std::string DelayDistribution::text() const {
  std::string text;
  for (const Component& part : parts_) {
    if (!text.empty()) text += '+';
    if (parts_.size() > 1) text += core::text(part.weight) + "*";
    text += std::string(core::name_of(part.shape)) + "(";
    if (part.shape != Shape::quantiles) text += core::text(part.scale);
    if (part.shape == Shape::pareto || part.shape == Shape::lognormal)
      text += "," + core::text(part.spread);
    for (std::size_t i = 0; i < part.quantiles.size(); ++i)
      text += (i > 0 ? "," : "") + core::text(part.quantiles[i].first) + ":" +
              core::text(part.quantiles[i].second);
    text += ")";
  }
  return text;
}

std::string parse_link_delay(std::string_view text, core::Duration& fixed,
                             std::string& distribution) {
  std::string plain(text);
  std::erase(plain, ' ');
  std::string_view drawn = plain;
  core::Duration time{};
  if (plain.find('(') == std::string::npos) {
    if (!core::parse(plain, time))
      return "expected a duration such as 20ms or a distribution such as pareto(1ms,2.5), not " +
             quoted(text);
    drawn = {};
  } else if (const auto plus = drawn.find('+');
             plus != std::string_view::npos && core::parse(drawn.substr(0, plus), time)) {
    drawn.remove_prefix(plus + 1);
  }
  if (time < core::Duration{})
    return "a delay cannot be negative: expected a duration such as 20ms, not " + quoted(text);
  try {
    distribution = DelayDistribution(drawn).text();
  } catch (const BadDistribution& why) {
    return why.what();
  }
  fixed = time;
  return "";
}

std::string delay_text(core::Duration fixed, const std::string& distribution) {
  if (distribution.empty()) return core::text(fixed);
  return (fixed == core::Duration{} ? "" : core::text(fixed) + "+") + distribution;
}

}  // namespace world
