#include "labs/guide/condition_names.h"

#include <algorithm>

#include "mechanisms/core/text.h"

namespace guide {
namespace {

using Measure = Condition::Term;

struct KnownNames {
  std::vector<std::string> metrics, timings, messages;
  std::vector<std::string> reasons{"any",  "loss",      "partition", "corrupt", "reset",
                                   "down", "malformed", "withheld",  "forged"};
};

KnownNames collect_names(const world::System& system) {
  KnownNames names;
  names.messages.emplace_back("any");
  names.metrics = {std::string(kSuccess), std::string(kFailures)};
  for (const auto& group : system.groups)
    names.messages.insert(names.messages.end(), group.kind->messages.begin(),
                          group.kind->messages.end());
  for (const auto* metric : system.metrics()) {
    names.metrics.emplace_back(metric->name);
    if (metric->kind == core::Metric::Kind::timing) names.timings.emplace_back(metric->name);
  }
  return names;
}

void check_operand(const Condition& c, const Condition::Operand& o, const KnownNames& names) {
  const std::vector<std::string>* valid_names = nullptr;
  std::string noun;
  switch (o.term) {
    case Measure::sum:
    case Measure::max:
    case Measure::min:
    case Measure::of_node:
    case Measure::gained:
      valid_names = &names.metrics;
      noun = "metric";
      break;
    case Measure::p50:
    case Measure::p99:
      valid_names = &names.timings;
      noun = "timing";
      break;
    case Measure::sent:
      valid_names = &names.messages;
      noun = "message";
      break;
    case Measure::dropped:
      valid_names = &names.reasons;
      noun = "drop reason";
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
  if (o.what == kSuccess && (o.term == Measure::sum || o.term == Measure::gained))
    throw BadLab(
        "line " + std::to_string(c.line) + ": `" + c.text +
        "`: `success` is a percentage; use `success of NODE`, `min(success)` or `max(success)`");
  if (std::find(valid_names->begin(), valid_names->end(), o.what) != valid_names->end()) return;
  const std::string near = core::closest_match(o.what, *valid_names);
  throw BadLab("line " + std::to_string(c.line) + ": `" + c.text + "`: there is no " + noun + " `" +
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
    check_all(challenge.alerts);
    check_all(challenge.harm);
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
