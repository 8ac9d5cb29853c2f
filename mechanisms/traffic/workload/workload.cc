#include "mechanisms/traffic/workload/workload.h"

#include <algorithm>

#include "mechanisms/core/portable_math.h"
#include "mechanisms/core/text.h"

namespace workload {
namespace {

double seconds(core::Duration d) { return static_cast<double>(d.count()) / 1e9; }

// Parses `k7` or `k10..k19`; returns false if these are not numbered keys.
bool parse_key_range(std::string_view words, std::uint64_t& first, std::uint64_t& last) {
  const auto dots = words.find("..");
  const std::string_view low = words.substr(0, dots),
                         high = dots == std::string_view::npos ? low : words.substr(dots + 2);
  if (!low.starts_with('k') || !high.starts_with('k')) return false;
  return core::parse(low.substr(1), first) && core::parse(high.substr(1), last) && first <= last;
}

}  // namespace

// --- When.

std::string ArrivalSettings::conflict() const {
  if (burst_every > core::Duration{} && burst_for >= burst_every)
    return "a burst must end before the next one begins";
  if (ramp_over > core::Duration{} && ramp_to <= 0) return "a ramp needs a target rate";
  return {};
}

double Arrivals::rate_at(core::Time now) const {
  const core::Duration passed = now - began_;
  double rate = rate_;
  if (settings_.ramp_over > core::Duration{})
    rate += (settings_.ramp_to - rate_) *
            std::clamp(seconds(passed) / seconds(settings_.ramp_over), 0.0, 1.0);
  // Each period starts quiet, so that the start of a burst is visible.
  if (settings_.burst_every > core::Duration{} &&
      passed % settings_.burst_every >= settings_.burst_every - settings_.burst_for)
    rate *= settings_.burst_factor;
  return rate;
}

double ArrivalSettings::peak_rate(double rate) const {
  const double most = ramp_over > core::Duration{} ? std::max(rate, ramp_to) : rate;
  return burst_every > core::Duration{} ? most * burst_factor : most;
}

core::Duration Arrivals::next_delay(core::Rng& rng, core::Time now) const {
  if (settings_.process == ArrivalProcess::even)
    return core::Duration(static_cast<core::Duration::rep>(1e9 / rate_at(now)));
  const double most = settings_.peak_rate(rate_);
  const core::Duration gap(static_cast<core::Duration::rep>(1e9 / most));
  core::Duration wait{};
  do wait += rng.exponential(gap);
  while (rng.uniform01() * most >= rate_at(now + wait));
  return wait;
}

// --- Key selection.

Zipf::Zipf(std::uint64_t n, double skew) : n_(static_cast<double>(n)), skew_(skew) {
  low_ = integral(1.5) - 1;
  high_ = integral(n_ + 0.5);
  near_ = 2 - inverse_integral(integral(2.5) - density(2));
}

double Zipf::integral(double x) const {
  const double rest = 1 - skew_;
  if (rest > -1e-6 && rest < 1e-6) return core::log(x);
  return (core::power(x, rest) - 1) / rest;
}

double Zipf::inverse_integral(double a) const {
  const double rest = 1 - skew_;
  if (rest > -1e-6 && rest < 1e-6) return core::exp(a);
  // With a skew above 1 the area stays below a bound, which rounding may reach.
  const double base = 1 + a * rest;
  return base <= 0 ? n_ : core::power(base, 1 / rest);
}

double Zipf::density(double x) const { return core::power(x, -skew_); }

std::uint64_t Zipf::draw(core::Rng& rng) const {
  if (skew_ <= 0) return rng.below(static_cast<std::uint64_t>(n_));
  while (true) {
    const double a = high_ + rng.uniform01() * (low_ - high_);
    const double x = inverse_integral(a);
    const double k = std::clamp(static_cast<double>(static_cast<std::uint64_t>(x + 0.5)), 1.0, n_);
    if (k - x <= near_ || a >= integral(k + 0.5) - density(k))
      return static_cast<std::uint64_t>(k) - 1;
  }
}

std::string KeySettings::conflict() const {
  std::uint64_t first = 0, last = 0;
  const bool numbered = parse_key_range(hot, first, last);
  if (!numbered && hot.contains("..")) return "`hot` takes a key, or a range such as k10..k19";
  if (numbered && last >= count) return "the range of hot keys extends past the last key";
  return {};
}

KeyGenerator::KeyGenerator(const KeySettings& settings, bool padded)
    : settings_(settings),
      count_(settings.count),
      width_(padded ? std::to_string(settings.count - 1).size() : 0),
      zipf_(settings.count, settings.skew),
      trace_(core::split_words(settings.trace)) {
  if (!parse_key_range(settings.hot, hot_first_, hot_last_)) {
    hot_first_ = 1;
    hot_last_ = 0;
  }
}

std::string KeyGenerator::name(std::uint64_t number) const {
  std::string digits = std::to_string(number);
  if (digits.size() < width_) digits.insert(0, width_ - digits.size(), '0');
  return "k" + digits;
}

std::string KeyGenerator::pick(core::Rng& rng) {
  if (!trace_.empty()) return trace_[traced_++ % trace_.size()];
  if (rng.chance(settings_.hot.empty() ? 0 : settings_.hot_share))
    return hot_first_ <= hot_last_ ? name(hot_first_ + rng.below(hot_last_ - hot_first_ + 1))
                                   : settings_.hot;
  const std::uint64_t rank = zipf_.draw(rng);
  // Some ranks map to the same key, as with YCSB's scrambled keys. This does not reduce the skew.
  return name(settings_.scatter ? core::derive_seed(0, "scatter", rank) % settings_.count : rank);
}

std::string KeyGenerator::pick_latest(core::Rng& rng) const {
  return name(count_ - 1 - std::min(zipf_.draw(rng), count_ - 1));
}

std::string KeyGenerator::pick_uniform(core::Rng& rng) const { return name(rng.below(count_)); }

std::string KeyGenerator::add() { return name(count_++); }

// --- Operation mixes.

std::string MixSettings::conflict() const {
  return appends + deletes + scans + cas > 1 ? "the shares of appends, deletes, scans and cas add "
                                               "up to more than 100% of the non-reads"
                                             : "";
}

OperationType draw_action(core::Rng& rng, const MixSettings& mix) {
  const double at = rng.uniform01();
  switch (mix.mix) {
    case MixPreset::ycsb_a:
      return at < 0.5 ? OperationType::read : OperationType::update;
    case MixPreset::ycsb_b:
      return at < 0.95 ? OperationType::read : OperationType::update;
    case MixPreset::ycsb_c:
      return OperationType::read;
    case MixPreset::ycsb_d:
      return at < 0.95 ? OperationType::read : OperationType::insert;
    case MixPreset::ycsb_e:
      return at < 0.95 ? OperationType::scan : OperationType::insert;
    case MixPreset::ycsb_f:
      return at < 0.5 ? OperationType::read : OperationType::read_modify_write;
    case MixPreset::own:
      break;
  }
  if (at < mix.reads) return OperationType::read;
  const double other = rng.uniform01();
  if (other < mix.appends) return OperationType::append;
  if (other < mix.appends + mix.deletes) return OperationType::remove;
  if (other < mix.appends + mix.deletes + mix.scans) return OperationType::scan;
  if (other < mix.appends + mix.deletes + mix.scans + mix.cas)
    return OperationType::compare_and_swap;
  return OperationType::update;
}

double MixSettings::read_share() const {
  if (mix == MixPreset::own) return reads;
  if (mix == MixPreset::ycsb_a || mix == MixPreset::ycsb_f) return 0.5;
  return mix == MixPreset::ycsb_c ? 1 : 0.95;
}

}  // namespace workload
