#include "mechanisms/observability/slo/error_budget.h"

#include <algorithm>

namespace observability {

void ErrorBudget::add(Counts more) {
  totals_.requests += more.requests;
  totals_.errors += more.errors;
}

ErrorBudget::Counts ErrorBudget::take_sample(core::Duration now) {
  constexpr std::size_t kMaxSamples = 8192;
  const Counts before = samples_.back().totals;
  samples_.push_back({.at = now, .totals = totals_});
  if (samples_.size() >= kMaxSamples) downsample();
  return {.requests = totals_.requests - before.requests, .errors = totals_.errors - before.errors};
}

// Older samples lie further apart, so that any window is still right to within 1 % of its length.
void ErrorBudget::downsample() {
  const core::Duration now = samples_.back().at;
  for (const Sample& sample : std::exchange(samples_, {}))
    if (samples_.empty() || sample.at - samples_.back().at >= (now - sample.at) / 256)
      samples_.push_back(sample);
}

ErrorBudget::Counts ErrorBudget::counts_in(core::Duration window) const {
  const Sample& last = samples_.back();
  const Sample& first = *std::ranges::lower_bound(samples_, last.at - window, {}, &Sample::at);
  return {.requests = last.totals.requests - first.totals.requests,
          .errors = last.totals.errors - first.totals.errors};
}

double ErrorBudget::burn_rate(core::Duration window) const {
  const Counts counts = counts_in(window);
  return counts.requests > 0 ? counts.errors / counts.requests / objective_.budget : 0;
}

double ErrorBudget::share_left(core::Duration period) const {
  const core::Duration covered = std::min(period, samples_.back().at - samples_.front().at);
  return 1 - burn_rate(period) * core::to_ms(covered) / core::to_ms(period);
}

const BurnRule* ErrorBudget::evaluate(const std::vector<BurnRule>& rules) {
  const core::Duration now = samples_.back().at;
  auto before = std::exchange(exceeded_since_, {});
  const BurnRule* worst = nullptr;
  for (const BurnRule& rule : rules) {
    const auto is_exceeded = [&](core::Duration window) { return burn_rate(window) > rule.factor; };
    if (!std::ranges::all_of(rule.windows, is_exceeded)) continue;
    const core::Duration since = before.try_emplace(rule.text, now).first->second;
    exceeded_since_[rule.text] = since;
    if (now - since >= rule.hold && (worst == nullptr || rule.severity > worst->severity))
      worst = &rule;
  }
  return worst;
}

}  // namespace observability
