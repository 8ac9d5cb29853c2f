#include "mechanisms/core/timing/distribution.h"

#include <algorithm>
#include <cmath>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/portable_math.h"
#include "mechanisms/core/text.h"

namespace core {
namespace {

constexpr Duration kMax = std::chrono::hours(1);
constexpr std::size_t kMaxText = 4096;

[[noreturn]] void throw_bad_distribution(const std::string& why) { throw BadDistribution(why); }

std::string in_ticks(std::string_view text) { return "`" + abbreviate(std::string(text)) + "`"; }

double ns_of(Duration time) { return static_cast<double>(time.count()); }

Duration at_most_an_hour(double ns) {
  return ns < ns_of(kMax) ? Duration(static_cast<Duration::rep>(ns)) : kMax;
}

std::vector<std::string_view> split_at(std::string_view text, char separator) {
  std::vector<std::string_view> pieces;
  for (std::size_t end = text.find(separator); end != text.npos; end = text.find(separator)) {
    pieces.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  pieces.push_back(text);
  return pieces;
}

Duration parse_duration(std::string_view text) {
  Duration time{};
  if (!parse(text, time))
    throw_bad_distribution("expected a duration such as 5ms, not " + in_ticks(text));
  if (time < Duration{} || time > kMax)
    throw_bad_distribution("a time must be between 0 and an hour, not " + in_ticks(text));
  return time;
}

double parse_fraction(std::string_view text) {
  double share = 0;
  if (!parse(text, share) || share < 0 || share > 1)
    throw_bad_distribution("expected a percentage such as 95%, not " + in_ticks(text));
  return share;
}

std::vector<std::pair<double, Duration>> parse_quantiles(std::string_view text) {
  std::vector<std::pair<double, Duration>> quantiles;
  for (const std::string_view item : split_at(text, ',')) {
    const auto colon = item.find(':');
    if (colon == std::string_view::npos)
      throw_bad_distribution("expected a quantile such as 99%:8ms, not " + in_ticks(item));
    quantiles.emplace_back(parse_fraction(item.substr(0, colon)),
                           parse_duration(item.substr(colon + 1)));
    if (quantiles.size() > 1 && (quantiles.end()[-2].first >= quantiles.back().first ||
                                 quantiles.end()[-2].second > quantiles.back().second))
      throw_bad_distribution("quantiles must increase: " + in_ticks(item) + " is out of order");
  }
  return quantiles;
}

// Normally distributed, with mean 0 and standard deviation 1, by Marsaglia's polar method: it needs
// no sine, and a square root is rounded the same everywhere.
double sample_normal(Rng& rng) {
  for (;;) {
    const double x = 2 * rng.uniform01() - 1;
    const double y = 2 * rng.uniform01() - 1;
    const double square = x * x + y * y;
    if (square > 0 && square < 1) return x * std::sqrt(-2 * core::log(square) / square);
  }
}

}  // namespace

// --- Text.

Distribution::Distribution(std::string_view written) {
  if (written.size() > kMaxText)
    throw_bad_distribution("a distribution can have at most 4096 characters");
  std::string without_spaces(written);
  std::erase(without_spaces, ' ');
  // Given a std::string and a Duration, an unqualified call of parse finds std::chrono::parse.
  const std::string_view plain = without_spaces;
  if (plain.empty()) return;
  std::vector<std::string_view> pieces{plain};
  if (Duration time{}; !parse(plain, time)) pieces = split_at(plain, '+');
  if (Duration time{}; parse(pieces.front(), time)) {
    fixed_ = parse_duration(pieces.front());
    pieces.erase(pieces.begin());
  }
  double total = 0;
  for (const std::string_view piece : pieces)
    total += parts_.emplace_back(parse_component(piece)).weight;
  if (!parts_.empty() && std::abs(total - 1) > 1e-6)
    throw_bad_distribution("the weights of a mixture must add up to 100%, not " +
                           core::text(total * 100) + "%");
}

Distribution::Component Distribution::parse_component(std::string_view text) {
  Component part;
  if (const auto star = text.find('*'); star != std::string_view::npos) {
    part.weight = parse_fraction(text.substr(0, star));
    text.remove_prefix(star + 1);
    if (Duration time{}; parse(text, time))
      return {.weight = part.weight, .shape = Shape::fixed, .scale = parse_duration(text)};
  }
  const auto open = text.find('(');
  if (open == std::string_view::npos || !text.ends_with(')'))
    throw_bad_distribution(
        "expected a duration such as 20ms or a distribution such as pareto(1ms,2.5), not " +
        in_ticks(text));
  const std::string_view name = text.substr(0, open);
  if (!parse(name, part.shape) || part.shape == Shape::fixed) {
    const auto shapes = names(Shape{});
    const std::string near = closest_match(name, {shapes.begin(), shapes.end() - 1});
    throw_bad_distribution("unknown distribution " + in_ticks(name) +
                           (near.empty()
                                ? "; expected uniform, exponential, pareto, lognormal or quantiles"
                                : ", did you mean `" + near + "`?"));
  }
  parse_parameters(text.substr(open + 1, text.size() - open - 2), part);
  return part;
}

void Distribution::parse_parameters(std::string_view text, Component& part) {
  if (part.shape == Shape::quantiles) {
    part.quantiles = parse_quantiles(text);
    return;
  }
  constexpr std::array kUsage{"uniform takes the minimum and the maximum: uniform(1ms,9ms)",
                              "exponential takes the mean: exponential(5ms)",
                              "pareto takes the minimum and alpha: pareto(1ms,2.5)",
                              "lognormal takes the median and sigma: lognormal(5ms,0.8)"};
  const char* const usage = kUsage[static_cast<std::size_t>(part.shape)];
  const auto numbers = split_at(text, ',');
  if (numbers.size() != (part.shape == Shape::exponential ? 1u : 2u)) throw_bad_distribution(usage);
  if (part.shape == Shape::uniform) {
    part.quantiles = {{0, parse_duration(numbers[0])}, {1, parse_duration(numbers[1])}};
    if (part.quantiles[0].second > part.quantiles[1].second) throw_bad_distribution(usage);
    return;
  }
  part.scale = parse_duration(numbers[0]);
  if (numbers.size() == 2 &&
      (!parse(numbers[1], part.spread) || part.spread < 0.01 || part.spread > 100))
    throw_bad_distribution("expected " +
                           std::string(part.shape == Shape::pareto ? "alpha" : "sigma") +
                           " between 0.01 and 100, not " + in_ticks(numbers[1]));
}

std::string Distribution::text_of(const Component& part) {
  if (part.shape == Shape::fixed) return core::text(part.scale);
  std::string inside = part.quantiles.empty() ? core::text(part.scale) : "";
  if (part.spread > 0) inside += "," + core::text(part.spread);
  for (const auto& [share, time] : part.quantiles)
    inside += (inside.empty() ? "" : ",") +
              (part.shape == Shape::quantiles ? core::text(share) + ":" : "") + core::text(time);
  return std::string(name_of(part.shape)) + "(" + inside + ")";
}

std::string Distribution::random_part() const {
  std::string text;
  for (const Component& part : parts_) {
    if (!text.empty()) text += '+';
    if (parts_.size() > 1 || part.shape == Shape::fixed) text += core::text(part.weight) + "*";
    text += text_of(part);
  }
  return text;
}

std::string Distribution::text() const {
  if (parts_.empty()) return core::text(fixed_);
  return (fixed_ == Duration{} ? "" : core::text(fixed_) + "+") + random_part();
}

bool parse(std::string_view text, Distribution& v) try {
  if (text.find_first_not_of(' ') == text.npos) return false;
  v = Distribution(text);
  return true;
} catch (const BadDistribution&) {
  return false;
}

// --- Numbers.

Distribution Distribution::exponential(Duration mean) {
  Distribution result;
  result.parts_.push_back({.shape = Shape::exponential, .scale = mean});
  return result;
}

Distribution Distribution::with_mean(Duration wanted) const {
  if (is_fixed() || mean() == Duration{}) return wanted;
  const double factor = ns_of(wanted) / ns_of(mean());
  const auto stretch = [&](Duration& time) { time = at_most_an_hour(ns_of(time) * factor + 0.5); };
  Distribution result = *this;
  stretch(result.fixed_);
  for (Component& part : result.parts_) {
    stretch(part.scale);
    for (auto& [share, time] : part.quantiles) stretch(time);
  }
  return result;
}

// Interpolates linearly between the two surrounding quantiles.
double Distribution::quantile_ns(const Component& part, double share) {
  const auto& quantiles = part.quantiles;
  const auto after = std::find_if(quantiles.begin(), quantiles.end(),
                                  [&](const auto& entry) { return entry.first > share; });
  if (after == quantiles.begin()) return ns_of(quantiles.front().second);
  if (after == quantiles.end()) return ns_of(quantiles.back().second);
  const auto& [low, from] = after[-1];
  const auto& [high, to] = *after;
  return ns_of(from) + ns_of(to - from) * (share - low) / (high - low);
}

double Distribution::sample_ns(const Component& part, Rng& rng) {
  const double scale = ns_of(part.scale);
  switch (part.shape) {
    case Shape::fixed:
      return scale;
    case Shape::uniform:
      return ns_of(rng.between(part.quantiles[0].second, part.quantiles[1].second));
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

Duration Distribution::draw_random(Rng& rng) const {
  const Component* part = &parts_.front();
  if (parts_.size() > 1) {
    double left = rng.uniform01();
    while (part != &parts_.back() && left >= part->weight) left -= (part++)->weight;
  }
  return at_most_an_hour(ns_of(fixed_) + sample_ns(*part, rng));
}

double Distribution::mean_ns(const Component& part) {
  const double scale = ns_of(part.scale), most = ns_of(kMax);
  if (scale > 0 && part.shape == Shape::pareto) {
    // Without the bound of an hour, it would be infinite from alpha = 1 down.
    const double excess = part.spread - 1, range = most / scale;
    return scale *
           (1 + (excess == 0 ? core::log(range) : (1 - core::power(range, -excess)) / excess));
  }
  if (part.shape == Shape::lognormal)
    return std::min(most, scale * core::exp(std::min(part.spread * part.spread / 2, 50.0)));
  if (part.quantiles.empty()) return scale;
  auto [share, time] = std::pair(0.0, part.quantiles.front().second);
  double sum = 0;
  for (const auto& [next_share, next_time] : part.quantiles) {
    sum += (next_share - share) * ns_of(time + next_time) / 2;
    share = next_share;
    time = next_time;
  }
  return sum + (1 - share) * ns_of(time);
}

Duration Distribution::mean() const {
  double total = ns_of(fixed_);
  for (const Component& part : parts_) total += part.weight * mean_ns(part);
  return at_most_an_hour(total + 0.5);
}

Duration Distribution::typical() const {
  double total = ns_of(fixed_);
  for (const Component& part : parts_) {
    double median = ns_of(part.scale);
    if (part.shape == Shape::exponential) median *= core::log(2);
    if (part.shape == Shape::pareto) median *= core::power(2, 1 / part.spread);
    if (!part.quantiles.empty()) median = quantile_ns(part, 0.5);
    total += part.weight * std::min(median, ns_of(kMax));
  }
  return at_most_an_hour(total);
}

}  // namespace core
