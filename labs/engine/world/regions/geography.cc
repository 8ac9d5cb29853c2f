// What a world does only if its nodes have locations.
#include "labs/engine/world/world.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/key_fact.h"

namespace world {

void World::move_node(core::NodeId node, core::Location to) {
  const NodeEnvironment before = environment_of(node);
  links_.set_locations(locations().with_moved(node, to));
  record_environment(node, before);
}

void World::meter_traffic(core::NodeId node, const core::Effects& effects, std::uint64_t cause) {
  TrafficMeter& meter = slot(node).traffic;
  for (const core::Effects::Sample& sample : meter.take_samples(now_, system_.link.regions))
    record_sample(node, 0, sample, cause);
  for (const core::Effects::Send& sent : effects.sends)
    if (sent.to <= slots_.size() && !links_.faults(node, sent.to).cut)
      meter.on_send(locations().of(node), locations().of(sent.to),
                    core::full_size(effects.view(sent.message)));
}

// Every store and cache reports what it keeps, so this one check covers them all.
void World::check_residency(core::NodeId node, const core::Effects& effects) {
  if (!system_.judge || residency_violated_) return;
  const core::Region region = locations().of(node).region;
  for (const auto& reported : effects.facts) {
    const auto fact = core::decode<core::KeyFact>(effects.view(reported.begin, reported.end));
    const core::Region home = core::home_region(fact.key);
    if (home == core::Region::none || home == region || fact.value.empty()) continue;
    residency_violated_ = true;
    report_violation(node, "Data stays in its region: " + infos_[node - 1].name + " in " +
                               std::string(core::title_of(region)) + " has a copy of " + fact.key);
    return;
  }
}

}  // namespace world
