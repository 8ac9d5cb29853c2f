// How a world puts the work of its nodes on their machines, and records where the time goes.
#include "labs/engine/world/world.h"

namespace world {

// Returns when the messages of the step in `scratch_` can leave.
core::Time World::charge_step(core::NodeId node, std::uint64_t cause, const StepInput& input) {
  Machine& machine = slot(node).machine;
  if (now_ >= machine.next_measurement()) measure_machine(node);
  const core::Time done =
      machine.run_step(input.ready, now_, input.messages + scratch_.sends.size(), scratch_.effort);
  if (done - now_ >= record::kShortestBusy)
    emit_busy(node, core::Resource::cpu, done - now_, cause);
  return done;
}

// Returns how long the disk takes for the node's pending steps.
core::Duration World::charge_disk(core::NodeId node) {
  NodeSlot& s = slot(node);
  std::uint64_t pages = 0;
  std::size_t bytes = 0;
  for (const PendingEffects& item : s.pending) {
    pages += item.effects.effort.pages;
    // Plus one, since even an empty write takes space.
    for (const auto& write : item.effects.writes) bytes += write.end - write.begin + 1;
  }
  core::Duration takes = s.machine.use_disk(pages, bytes, s.pending.size());
  if (bytes > 0) takes += s.disk.faults.slow;
  if (takes > core::Duration{} || (bytes > 0 && !has_instant_sync()))
    emit_busy(node, core::Resource::disk, takes, s.pending.back().cause);
  return takes;
}

Machine::Work World::charge_work(core::NodeId node, core::Duration cpu) {
  NodeSlot& s = slot(node);
  const Machine::Work work = s.machine.begin_work(now_, cpu);
  // The node may take no step until then.
  if (s.machine.was_idle() && work.cpu > Machine::kMeasured &&
      s.machine.next_measurement() != core::Time::max())
    schedule_for_life(std::max(now_, s.machine.next_measurement()), EntryKind::measure, node);
  return work;
}

void World::emit_busy(core::NodeId node, core::Resource resource, core::Duration length,
                      std::uint64_t cause) {
  record::NameId& name = resource_names_[static_cast<std::size_t>(resource)];
  if (name == 0) name = intern_name(core::name_of(resource));
  emit(record::EventKind::busy, node, core::kNobody, name, cause, core::to_ms(length));
}

// An idle machine is measured only when its node takes a step, and so costs the world nothing.
void World::measure_machine(core::NodeId node) {
  NodeSlot& s = slot(node);
  const std::optional<Machine::Loads> loads = s.machine.measure(now_);
  if (!loads) return;
  for (std::size_t i = 0; i < loads->size(); ++i)
    record_sample(node, 0, {.metric = kMachineMetrics[i], .value = (*loads)[i]}, 0);
  if (!s.machine.was_idle())
    schedule_for_life(s.machine.next_measurement(), EntryKind::measure, node);
}

}  // namespace world
