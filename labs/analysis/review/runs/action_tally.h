// How often a run has taken those actions of handlers that vary: the ones with a condition, a fan-out
// or a fallback, and where handlers have stopped. It is to a design what branch coverage is to a program.
#pragma once
#include <map>

#include "labs/engine/world/effects/effect_check.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace review {

struct ActionId {
  std::string group, handler;
  std::size_t position = 0;  // In that handler, from 1.
  friend auto operator<=>(const ActionId&, const ActionId&) = default;
};
std::map<ActionId, handlers::Action> varying_actions(world::System system);
std::string describe_action(const ActionId& id, const handlers::Action& action);

struct ActionCount {
  double reached = 0, begun = 0, fell_back = 0, stopped = 0;

  // Below 1 for a condition, and usually above for a fan-out.
  double frequency() const { return reached > 0 ? begun / reached : 0; }
};

class ActionCounts {
 public:
  ActionCount of(const ActionId& id) const {
    return counts_.contains(id) ? counts_.at(id) : ActionCount{};
  }
  // The share of its handler's runs that have not stopped before it. 1 if there were none.
  double reach_of(const ActionId& id) const;
  bool is_never_passed(const ActionId& id) const;  // Its handler has run, and never got beyond it.
  std::vector<ActionId> reached() const;
  void add(const ActionId& id, const ActionCount& more, double sign = 1);
  void add(const ActionCounts& more);
  ActionCounts since(const ActionCounts& earlier) const;

 private:
  std::map<ActionId, ActionCount> counts_;
};

// The first action that has needed its fallback at least that often, in words. Empty if there is none.
std::string failing_action(const world::System& system, const ActionCounts& counts, double share);

// It only counts, and never has a finding.
class ActionTally final : public world::EffectCheck {
 public:
  std::unique_ptr<EffectCheck> clone() const override {
    return std::make_unique<ActionTally>(*this);
  }
  std::string name() const override { return "actions"; }
  std::optional<Finding> after(const Step& step) override;
  const ActionCounts& counts() const { return counts_; }

 private:
  ActionCounts counts_;
};

}  // namespace review
