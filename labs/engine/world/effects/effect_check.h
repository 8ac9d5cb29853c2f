// Checks of what requests do to the data, across all groups: the system's business rules, and the
// mistakes that its handlers risk. A world runs them after every step, as it does the invariants of
// each kind. So the stage, `run`, `fuzz` and the review all get their findings as events.
#pragma once
#include <memory>
#include <optional>

#include "labs/engine/world/system.h"
#include "mechanisms/core/effects.h"

namespace world {

class EffectCheck {
 public:
  struct Step {
    core::Time now;
    core::NodeId node;
    const Group& group;
    const core::Effects& effects;
  };
  struct Finding {
    core::NodeId node{};
    std::string sentence{};
    bool is_violation = false;  // A rule is broken for certain. Otherwise it is an alert.
  };

  virtual ~EffectCheck() = default;
  virtual std::unique_ptr<EffectCheck> clone() const = 0;

  // The `type` of its events: the text of a rule, or the name of a core::Weakness.
  virtual std::string name() const = 0;
  // It reports at most one alert and one violation in a run.
  virtual std::optional<Finding> after(const Step& step) = 0;
  // The keys that an audit must read once all work is done, as in interfaces/audit.h.
  virtual std::vector<std::string> unread_keys() const { return {}; }
  // Whether the run could have shown anything. A bound that no value came near proves nothing.
  virtual bool is_exercised() const { return true; }
};

// Those of all its groups, in the order of the enum.
std::vector<core::Weakness> hazards_of(const System& system);
// One for each rule about stored values, in order, and then one for each hazard.
std::vector<ClonePtr<EffectCheck>> make_effect_checks(const System& system);

}  // namespace world
