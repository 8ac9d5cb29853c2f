// Follows one objective: how many requests were bad, how fast that burns the budget, and which rules
// fire. A long window shows that enough was burned to matter, and a short one that it still goes on.
#pragma once
#include <map>

#include "mechanisms/observability/slo/rules.h"

namespace observability {

class ErrorBudget {
 public:
  struct Counts {
    double requests = 0, errors = 0;
  };

  // Times count from any fixed moment, and only go forward.
  ErrorBudget(Objective objective, core::Duration now)
      : objective_(std::move(objective)), samples_{{.at = now}} {}

  void add(Counts more);
  // Records the totals, and returns what was added since the last time.
  Counts take_sample(core::Duration now);
  // As of the last sample. Returns the worst rule that fires, or null.
  const BurnRule* evaluate(const std::vector<BurnRule>& rules);

  // A window that is longer than the history covers all of it, as in Prometheus.
  Counts counts_in(core::Duration window) const;
  double burn_rate(core::Duration window) const;
  // From 1 down, and negative if it is overdrawn. The rest of a first period is taken to be as busy.
  double share_left(core::Duration period) const;
  const Objective& objective() const { return objective_; }
  std::size_t sample_count() const { return samples_.size(); }

 private:
  struct Sample {
    core::Duration at{};
    Counts totals{};
  };
  void downsample();

  Objective objective_;
  Counts totals_;
  std::vector<Sample> samples_;                           // The oldest first. Never empty.
  std::map<std::string, core::Duration> exceeded_since_;  // By the text of the rule.
};

}  // namespace observability
