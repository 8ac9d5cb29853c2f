// How a world puts the work of its nodes on their machines, and records where the time goes.
#include <ranges>

#include "labs/engine/world/world.h"
#include "mechanisms/core/containers/sized_value.h"

namespace world {
namespace {

// A store reads a page for a key that is not in memory, and the rest of a large value to send it.
void charge_misses(NodeSlot& s, core::Effects& step) {
  step.effort.pages += s.machine.count_misses(step.effort.requests);
  for (const core::Effects::Send& send : step.sends) {
    // What goes to its peers has just been written.
    if (std::ranges::count(s.roster.peers, send.to) > 0) continue;
    const auto size = static_cast<double>(core::unheld_size(step.view(send.message)));
    step.effort.read_bytes += static_cast<std::uint64_t>(s.machine.miss_share() * size);
  }
}

}  // namespace

// Returns when the messages of the step in `scratch_` can leave.
core::Time World::charge_step(core::NodeId node, std::uint64_t cause, const StepInput& input) {
  Machine& machine = slot(node).machine;
  if (now_ >= machine.next_measurement()) measure_machine(node);
  if (machine.miss_share() > 0) charge_misses(slot(node), scratch_);
  const core::Time done =
      machine.run_step(input.ready, now_, input.messages + scratch_.sends.size(), scratch_.effort);
  if (done - now_ >= record::kShortestBusy)
    emit_busy(node, core::Resource::cpu, done - now_, cause);
  if (done - now_ > Machine::kMeasured) keep_measuring(node);
  return done;
}

Machine::DiskWork World::pending_disk_work(core::NodeId node) const {
  Machine::DiskWork work{.steps = slot(node).pending.size()};
  for (const PendingEffects& item : slot(node).pending) {
    work.pages += item.effects.effort.pages;
    work.read_bytes += item.effects.effort.read_bytes;
    work.background_bytes += item.effects.effort.background_bytes;
    for (const auto& write : item.effects.writes) {
      const std::uint64_t unheld = core::unheld_size(item.effects.view(write));
      work.unheld_bytes += unheld;
      work.written_bytes += write.end - write.begin + unheld + 1;  // Even an empty one takes space.
    }
  }
  return work;
}

// What has been overwritten is given up first.
bool World::make_room(core::NodeId node, const Machine::DiskWork& work) {
  NodeSlot& s = slot(node);
  const std::uint64_t bytes = s.machine.new_bytes(work);
  if (!s.machine.has_room_for(s.disk.size() + bytes) && s.disk.is_synced()) compact_disk(node);
  return s.machine.has_room_for(s.disk.size() + bytes);
}

// Returns how long the disk takes.
core::Duration World::charge_disk(core::NodeId node, const Machine::DiskWork& work) {
  NodeSlot& s = slot(node);
  core::Duration takes = s.machine.use_disk(now_, work, s.rng);
  if (work.written_bytes > 0) takes += s.disk.faults.slow;
  if (takes > core::Duration{} || (work.written_bytes > 0 && !has_instant_sync()))
    emit_busy(node, core::Resource::disk, takes, s.pending.back().cause);
  if (takes > Machine::kMeasured) keep_measuring(node);
  return takes;
}

// Returns when the unheld bytes of a message have left, or nothing if they are dropped.
std::optional<core::Time> World::charge_stream(core::NodeId from, core::NodeId to,
                                               std::uint64_t bytes) {
  const bool arrives = !links_.faults(from, to).cut && slot(to).condition != RunState::down;
  const auto end = slot(from).machine.stream(now_, bytes, arrives ? &slot(to).machine : nullptr);
  if (end && *end - now_ > Machine::kMeasured) {
    keep_measuring(from);
    if (arrives) keep_measuring(to);
  }
  return end;
}

Machine::Work World::charge_work(core::NodeId node, core::Duration cpu) {
  const Machine::Work work = slot(node).machine.begin_work(now_, cpu);
  if (work.cpu > Machine::kMeasured) keep_measuring(node);
  return work;
}

// Work that has begun, or waits for a core, goes on at the new speed.
void World::divide_cpu(core::NodeId node, double times) {
  NodeSlot& s = slot(node);
  if (times == s.machine.cpu_divisor()) return;
  const double slowdown = s.machine.slowdown();
  s.machine.divide_cpu(times, now_);
  std::vector<ArmedTimer> timers = s.timers.sorted();
  std::ranges::stable_sort(timers, {}, &ArmedTimer::due);
  for (const ArmedTimer& timer : timers) {
    if (timer.work == core::Duration{} || timer.due <= now_) continue;
    const auto left = std::chrono::ceil<core::Duration>((timer.due - now_) / slowdown);
    change_timer(s, node, timer.id.kind,
                 {.name = {},
                  .key = timer.id.key,
                  .set = true,
                  .after = std::min(timer.work, left),
                  .is_work = true},
                 events_);
  }
}

// Something long has begun, and the node may take no step until it ends.
void World::keep_measuring(core::NodeId node) {
  const Machine& machine = slot(node).machine;
  if (machine.was_idle() && machine.next_measurement() != core::Time::max())
    schedule_for_life(std::max(now_, machine.next_measurement()), EntryKind::measure, node);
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
  for (const auto [metric, percent] : std::views::zip(kMachineMetrics, loads->percent)) {
    const core::NodeId peer = metric == &kNetworkBusy ? loads->link_to : core::kNobody;
    record_sample(node, 0, {.metric = metric, .value = percent, .peer = peer}, 0);
  }
  if (!s.machine.was_idle())
    schedule_for_life(s.machine.next_measurement(), EntryKind::measure, node);
}

}  // namespace world
