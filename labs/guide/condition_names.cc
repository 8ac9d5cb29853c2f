#include "labs/guide/condition_names.h"

#include <algorithm>

#include "mechanisms/core/text.h"

namespace guide {
namespace {

using Measure = Condition::Term;

struct KnownNames {
  std::vector<std::string> metrics, timings, messages;
  std::vector<std::string> reasons{"any",   "loss", "partition", "corrupt",
                                   "reset", "down", "malformed", "withheld"};
};

KnownNames collect_names(const world::System& system) {
  KnownNames all;
  all.messages.emplace_back("any");
  for (const auto& group : system.groups) {
    all.messages.insert(all.messages.end(), group.kind->messages.begin(),
                        group.kind->messages.end());
    for (const auto* metric : group.kind->metrics) {
      all.metrics.emplace_back(metric->name);
      if (metric->kind == core::Metric::Kind::timing) all.timings.emplace_back(metric->name);
    }
  }
  return all;
}

void check_operand(const Condition& c, const Condition::Operand& o, const KnownNames& names) {
  const std::vector<std::string>* known = nullptr;
  std::string what;
  switch (o.term) {
    case Measure::sum:
    case Measure::max:
    case Measure::min:
    case Measure::of_node:
    case Measure::gained:
      known = &names.metrics;
      what = "metric";
      break;
    case Measure::p50:
    case Measure::p99:
      known = &names.timings;
      what = "timing";
      break;
    case Measure::sent:
      known = &names.messages;
      what = "message";
      break;
    case Measure::dropped:
      known = &names.reasons;
      what = "drop reason";
      break;
    // Roles are known only at run time.
    case Measure::number:
    case Measure::count:
    case Measure::ops:
    case Measure::epoch_of:
    case Measure::max_epoch:
    case Measure::elapsed:
      return;
  }
  if (std::find(known->begin(), known->end(), o.what) != known->end()) return;
  const std::string near = core::closest_match(o.what, *known);
  throw BadLab("line " + std::to_string(c.line) + ": `" + c.text + "`: there is no " + what + " `" +
               o.what + "` in this lab" + (near.empty() ? "" : ", did you mean `" + near + "`?"));
}

}  // namespace

void validate_condition_names(const Lab& lab) {
  const KnownNames names = collect_names(lab.system);
  const auto check_all = [&](const std::vector<Condition>& conditions) {
    for (const auto& condition : conditions) {
      if (condition.kind != Condition::Kind::compare) continue;
      check_operand(condition, condition.left, names);
      check_operand(condition, condition.right, names);
    }
  };
  for (const auto& step : lab.steps) check_all(step.until);
  for (const auto& challenge : lab.challenges) {
    check_all(challenge.until);
    check_all(challenge.never);
    for (const auto& bug : challenge.bugs)
      if (bug.seen) check_all({*bug.seen});
    if (challenge.score.kind != ScoringRule::Kind::value) continue;
    Condition scored;
    scored.text = "score = " + challenge.score.text;
    scored.line = challenge.line;
    check_operand(scored, challenge.score.value, names);
  }
}

}  // namespace guide
