// Well-known composite faults (from Jepsen and FoundationDB). Each expands into plain commands over
// time, which are recorded one by one. `stop` cancels what is still scheduled and undoes what was
// done.
#include <algorithm>

#include "labs/engine/world/command_executor.h"

namespace world {
namespace {

NodeSelector selector_for_nodes(const std::vector<core::NodeId>& nodes) {
  NodeSelector selector;
  for (const auto id : nodes) selector.push_back(std::to_string(id));
  return selector;
}
NodeSelector selector_for_node(core::NodeId id) { return {std::to_string(id)}; }

}  // namespace

void CommandExecutor::operator()(const CompositeFault& c) {
  pattern_ = core::name_of(c.pattern);
  switch (c.pattern) {
    case FaultPattern::majority_ring:
      return majority_ring(c);
    case FaultPattern::bridge:
      return bridge_partition(c);
    case FaultPattern::flap:
      return flap_partition(c);
    case FaultPattern::swizzle_clog:
      return swizzle_clog(c);
    case FaultPattern::strobe_skews:
      return strobe_skews(c);
  }
}

void CommandExecutor::operator()(const Stop&) {
  begin();
  ++world_.composites_;
  // Do not iterate over undo_ itself: the commands it runs may add to it.
  std::vector<Command> undo;
  undo.swap(world_.undo_);
  for (auto it = undo.rbegin(); it != undo.rend(); ++it)
    CommandExecutor(world_, world_.intern_name("stop")).run(*it);
}

// A composite's target nodes: those named, or else the system's first group.
CommandExecutor::NodeIds CommandExecutor::target_nodes(const CompositeFault& c) const {
  if (!c.groups.empty()) return resolve_groups(c.groups).front();
  NodeIds targets;
  for (const auto& info : world_.infos_)
    if (info.group == world_.infos_.front().group) targets.push_back(info.id);
  return targets;
}

CommandExecutor::NodeIds CommandExecutor::shuffled(NodeIds nodes) {
  for (std::size_t i = nodes.size(); i > 1; --i)
    std::swap(nodes[i - 1], nodes[world_.faults_rng_.below(i)]);
  return nodes;
}

void CommandExecutor::schedule_command(core::Duration after, Command command) {
  const auto index = static_cast<std::uint32_t>(world_.scheduled_.size());
  world_.scheduled_.push_back(
      {std::move(command), world_.composites_, world_.intern_name(pattern_)});
  world_.schedule(world_.now_ + after, World::EntryKind::command, index);
}

// A repeating composite schedules only its next step, reusing its one slot among the scheduled
// commands.
void CommandExecutor::schedule_next_step(core::Duration after, CompositeFault c) {
  c.end = world_.now_.time_since_epoch() + c.length;
  schedule_command(after, std::move(c));
}

void CommandExecutor::continue_composite(std::uint32_t scheduled) {
  const CompositeFault c = std::get<CompositeFault>(world_.scheduled_[scheduled].command);
  const core::Duration now = world_.now_.time_since_epoch();
  const bool endless = c.length == core::Duration{};
  const bool over = !endless && now >= c.end;
  if (!over) {
    ++std::get<CompositeFault>(world_.scheduled_[scheduled].command).beat;
    const core::Duration next = endless ? c.every : std::min(c.every, c.end - now);
    world_.schedule(world_.now_ + next, World::EntryKind::command, scheduled);
  }
  const bool on = !over && c.beat % 2 == 0;
  if (c.pattern == FaultPattern::flap)
    return run(on ? Command(Partition{c.groups, false, false}) : Command(Heal{c.groups, false}));
  run(ClockCommand{ClockFault::skew, c.groups.front(), on ? c.amount : core::Duration{}, 0});
}

// Every node sees a majority, itself included, and no two see the same one: each sees its nearest
// on a ring.
void CommandExecutor::majority_ring(const CompositeFault& c) {
  const NodeIds targets = target_nodes(c);
  if (targets.size() < 4)
    throw BadCommand("`" + text_ + "`: a ring of majorities needs at least four nodes");
  begin();
  const NodeIds ring = shuffled(targets);
  const std::size_t n = ring.size();
  // This many neighbors on each side, plus the node itself, form a majority.
  const std::size_t reach = (n / 2 + 1) / 2;
  for (std::size_t i = 0; i < n; ++i)
    for (std::size_t j = i + 1; j < n; ++j) {
      const std::size_t distance = std::min(j - i, n - (j - i));
      if (distance <= reach) continue;
      schedule_command(
          {}, Partition{{selector_for_node(ring[i]), selector_for_node(ring[j])}, false, false});
      if (c.length > core::Duration{})
        schedule_command(c.length,
                         Heal{{selector_for_node(ring[i]), selector_for_node(ring[j])}, false});
      world_.undo_.push_back(Heal{{selector_for_node(ring[i]), selector_for_node(ring[j])}, false});
    }
}

// Two halves that cannot talk, and one node in the middle that talks to both.
void CommandExecutor::bridge_partition(const CompositeFault& c) {
  const NodeIds targets = target_nodes(c);
  if (targets.size() < 3) throw BadCommand("`" + text_ + "`: a bridge needs at least three nodes");
  begin();
  const NodeIds mixed = shuffled(targets);
  const auto half = static_cast<std::ptrdiff_t>((mixed.size() - 1) / 2);
  const NodeIds left(mixed.begin(), mixed.begin() + half);
  const NodeIds right(mixed.begin() + half + 1, mixed.end());
  schedule_command({},
                   Partition{{selector_for_nodes(left), selector_for_nodes(right)}, false, false});
  if (c.length > core::Duration{})
    schedule_command(c.length, Heal{{selector_for_nodes(left), selector_for_nodes(right)}, false});
  world_.undo_.push_back(Heal{{selector_for_nodes(left), selector_for_nodes(right)}, false});
}

void CommandExecutor::flap_partition(const CompositeFault& c) {
  const auto sides = resolve_groups(c.groups);
  require_disjoint(sides);
  begin();
  CompositeFault going = c;
  going.groups = {selector_for_nodes(sides[0]), selector_for_nodes(sides[1])};
  world_.undo_.push_back(Heal{going.groups, false});
  schedule_next_step({}, std::move(going));
}

// From FoundationDB: clog a random subset of the nodes one by one, then unclog them in a different
// order.
void CommandExecutor::swizzle_clog(const CompositeFault& c) {
  const NodeIds targets = target_nodes(c);
  begin();
  NodeIds some = shuffled(targets);
  some.resize(1 + world_.faults_rng_.below(some.size()));
  const core::Duration length = c.length > core::Duration{} ? c.length : std::chrono::seconds(5);
  const core::Duration gap = length / static_cast<core::Duration::rep>(2 * some.size());
  LinkFaultCommand clog;
  clog.fault = LinkFault::clog;
  core::Duration at{};
  for (const bool on : {true, false})
    for (const auto id : shuffled(some)) {
      clog.where.from = selector_for_node(id);
      clog.amount = on ? 1 : 0;
      schedule_command(at, clog);
      if (on) {
        LinkFaultCommand undo = clog;
        undo.amount = 0;
        world_.undo_.push_back(undo);
      }
      at += gap;
    }
}

// Clocks jump back and forth, each node on its own beat.
void CommandExecutor::strobe_skews(const CompositeFault& c) {
  const NodeIds targets = target_nodes(c);
  begin();
  for (const auto id : targets) {
    world_.undo_.push_back(ClockCommand{ClockFault::skew, selector_for_node(id), {}, 0});
    CompositeFault going = c;
    going.groups = {selector_for_node(id)};
    const core::Duration first = world_.faults_rng_.between({}, c.every);
    schedule_next_step(c.length > core::Duration{} ? std::min(first, c.length) : first,
                       std::move(going));
  }
}

}  // namespace world
