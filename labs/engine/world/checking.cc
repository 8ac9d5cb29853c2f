// How a world checks the invariants of its groups after each step.
#include <utility>

#include "labs/engine/world/world.h"

namespace world {

class World::TrueClocks final : public core::GroundTruth {
 public:
  explicit TrueClocks(const World& world) : world_(world) {}
  core::Time now() const override { return world_.now_; }
  core::Time clock(core::NodeId node) const override {
    return world_.slot(node).clock.read(world_.now_);
  }
  std::int64_t drift_ppm(core::NodeId node) const override {
    return world_.slot(node).clock.drift_ppm();
  }
  std::uint64_t clock_change_count(core::NodeId node) const override {
    return world_.slot(node).clock.adjustment_count();
  }

 private:
  const World& world_;
};

void World::bind_checkers() {
  for (NodeSlot& s : slots_)
    if (const auto& judge = checkers_[s.group])
      judge->set_node(s.place, s.is_checked ? s.node.get() : nullptr);
}

void World::update_checker(core::NodeId node) {
  NodeSlot& s = slot(node);
  const bool is_checked =
      s.node && s.pending.empty() && !s.liar.lied && s.node->innermost() != nullptr;
  if (std::exchange(s.is_checked, is_checked) != is_checked && checkers_[s.group])
    checkers_[s.group]->set_node(s.place, is_checked ? s.node.get() : nullptr);
}

void World::check_invariants(core::NodeId node) {
  NodeSlot& s = slot(node);
  auto& judge = checkers_[s.group];
  if (!judge) return;
  update_checker(node);
  const std::string broken = judge->after(s.place, TrueClocks(*this));
  if (broken.empty()) return;
  judge = {};
  report_violation(node, broken);
}

void World::check_transport(core::NodeId node) {
  HostedTransport& transport = slot(node).transport;
  if (!transport.checker) return;
  transport.checker->set_node(0, transport.node.get());
  const std::string broken = transport.checker->after(0, TrueClocks(*this));
  if (broken.empty()) return;
  transport.checker = {};
  report_violation(node, broken);
}

void World::check_effects(core::NodeId node, const core::Effects& effects) {
  const EffectCheck::Step step{now_, node, *system_.find(infos_[node - 1].group), effects};
  for (ClonePtr<EffectCheck>& check : effect_checks_) {
    const std::optional<EffectCheck::Finding> found = check->after(step);
    if (!found) continue;
    violations_ += found->is_violation;
    const core::Bytes sentence(found->sentence.begin(), found->sentence.end());
    emit(found->is_violation ? record::EventKind::violation : record::EventKind::note, found->node,
         core::kNobody, intern_name(check->name()), 0, found->is_violation ? 0 : 1, sentence);
  }
}

void World::report_violation(core::NodeId node, const std::string& text) {
  ++violations_;
  emit_text(record::EventKind::violation, node, text, 0, intern_name(kind(node).name));
}

}  // namespace world
