#include "labs/engine/world/effects/effect_check.h"

#include "labs/engine/world/effects/hazard_checks.h"
#include "labs/engine/world/effects/rule_check.h"

namespace world {

std::vector<core::Weakness> hazards_of(const System& system) {
  core::Weaknesses all;
  for (const Group& group : system.groups) all = all | group.contract.hazards;
  std::vector<core::Weakness> hazards;
  for (std::size_t i = 0; i < names(core::Weakness{}).size(); ++i)
    if (const auto hazard = static_cast<core::Weakness>(i); all.contains(hazard))
      hazards.push_back(hazard);
  return hazards;
}

std::vector<ClonePtr<EffectCheck>> make_effect_checks(const System& system) {
  std::vector<ClonePtr<EffectCheck>> checks;
  for (const Rule& rule : system.rules)
    if (rule.type != Rule::Type::max_lag)
      checks.emplace_back(std::make_unique<RuleCheck>(rule, system));
  for (const core::Weakness hazard : hazards_of(system))
    checks.emplace_back(make_hazard_check(hazard));
  return checks;
}

}  // namespace world
