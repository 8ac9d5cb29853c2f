// Applies commands to a world. `CommandExecutor` resolves all targets before changing anything, so
// a failed command leaves no trace.
#include "labs/engine/world/command_executor.h"

#include <algorithm>

#include "labs/engine/world/node_selection.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace world {

namespace {

Candidates candidates_of(const World& world) {
  Candidates candidates;
  for (const auto& info : world.nodes()) {
    const AnyNode* node = world.node(info.id);
    candidates.push_back(
        {&info, node ? node->role_info() : core::RoleInfo{}, world.locations().of(info.id)});
  }
  return candidates;
}

SettingValues with_setting(SettingValues settings, const std::string& setting,
                           const std::string& value) {
  const auto existing = std::find_if(settings.begin(), settings.end(),
                                     [&](const auto& p) { return p.first == setting; });
  if (existing != settings.end()) existing->second = value;
  else settings.emplace_back(setting, value);
  return settings;
}

}  // namespace

std::vector<core::NodeId> World::select(const NodeSelector& who) const {
  return resolve_selectors(candidates_of(*this), {who}).front();
}

void World::apply(const Command& command) {
  ensure_started();
  CommandExecutor(*this).run(command);
}

void World::run_scheduled_command(std::uint32_t index) {
  const ScheduledCommand due = scheduled_[index];
  if (due.generation != composites_) return;
  try {
    if (std::holds_alternative<CompositeFault>(due.command))
      return CommandExecutor(*this, due.by).continue_composite(index);
    CommandExecutor(*this, due.by).run(due.command);
  } catch (const BadCommand& error) {
    // A composite continues if one of its commands matches no node, since its target may have
    // crashed.
    emit_text(record::EventKind::refuse, core::kNobody, error.what());
  }
}

void CommandExecutor::run(const Command& command) {
  text_ = command_text(command);
  std::visit(*this, command);
}

void CommandExecutor::begin() {
  world_.emit_text(record::EventKind::command, core::kNobody, text_, 0, by_);
  world_.follows_ = world_.stamps_[core::kNobody];
}

std::vector<CommandExecutor::NodeIds> CommandExecutor::resolve_groups(
    const std::vector<NodeSelector>& who) const {
  return resolve_selectors(candidates_of(world_), who);
}

template <class Change>
void CommandExecutor::change_link(core::NodeId from, core::NodeId to, const Change& change) {
  if (from == to) return;
  const LinkFaults before = world_.links_.faults(from, to);
  LinkFaults faults = before;
  change(faults);
  if (faults == before) return;
  world_.links_.set_faults(from, to, faults);
  world_.emit_encoded(record::EventKind::link, from, to, 0, 0, faults);
  if (before.clogged && !faults.clogged) unclog(from, to);
}

void CommandExecutor::unclog(core::NodeId from, core::NodeId to) {
  auto& clogged = world_.clogged_packets_;
  const auto freed =
      std::stable_partition(clogged.begin(), clogged.end(), [&](const auto& waiting) {
        const auto& packet = world_.packets_[waiting.second];
        return packet.from != from || packet.to != to;
      });
  for (auto it = freed; it != clogged.end(); ++it)
    world_.schedule(std::max(it->first, world_.now_), World::EntryKind::packet, it->second);
  clogged.erase(freed, clogged.end());
}

void CommandExecutor::reset_connection(core::NodeId a, core::NodeId b) {
  for (auto& packet : world_.packets_)
    if (packet.used &&
        ((packet.from == a && packet.to == b) || (packet.from == b && packet.to == a)))
      packet.reset = true;
  world_.on_reset(a, b);
}

void CommandExecutor::require_disjoint(const std::vector<NodeIds>& sides) const {
  std::vector<core::NodeId> used;
  for (const auto& side : sides)
    for (const auto id : side) {
      if (std::ranges::contains(used, id))
        throw BadCommand("`" + text_ + "`: " + world_.infos_[id - 1].name + " is on both sides");
      used.push_back(id);
    }
}

void CommandExecutor::operator()(const Partition& c) {
  const auto sides = resolve_groups(c.groups);
  require_disjoint(sides);
  begin();
  for (std::size_t i = 0; i < sides.size(); ++i)
    for (std::size_t j = 0; j < sides.size(); ++j) {
      if (i == j || (c.one_way && i > j)) continue;
      for (const auto a : sides[i])
        for (const auto b : sides[j]) {
          change_link(a, b, [](LinkFaults& faults) { faults.cut = true; });
          if (c.reset && a != b) reset_connection(a, b);
        }
    }
}

void CommandExecutor::operator()(const Heal& c) {
  const auto uncut = [](LinkFaults& faults) { faults.cut = false; };
  if (c.groups.empty()) {
    begin();
    for (const auto& a : world_.infos_)
      for (const auto& b : world_.infos_)
        if (world_.links_.faults(a.id, b.id).cut) change_link(a.id, b.id, uncut);
    return;
  }
  const auto sides = resolve_groups(c.groups);
  begin();
  for (std::size_t i = 0; i < sides.size(); ++i)
    for (std::size_t j = 0; j < sides.size(); ++j) {
      if (i == j || (c.one_way && i > j)) continue;
      for (const auto a : sides[i])
        for (const auto b : sides[j]) change_link(a, b, uncut);
    }
}

void CommandExecutor::operator()(const LinkFaultCommand& c) {
  std::vector<NodeSelector> who{c.where.from};
  if (!c.where.to.empty()) who.push_back(c.where.to);
  const auto sides = resolve_groups(who);
  if (sides.size() == 2 && sides[0].size() == 1 && sides[0] == sides[1])
    throw BadCommand("`" + text_ + "`: " + world_.infos_[sides[0][0] - 1].name +
                     " has no link to itself");
  begin();
  const auto change = [&](LinkFaults& faults) {
    switch (c.fault) {
      case LinkFault::delay:
        faults.delay = c.duration;
        faults.distribution = c.distribution;
        break;
      case LinkFault::jitter:
        faults.jitter = c.duration;
        break;
      case LinkFault::loss:
        faults.loss = c.probability;
        break;
      case LinkFault::duplicate:
        faults.duplicate = c.probability;
        break;
      case LinkFault::reorder:
        faults.reorder = c.probability;
        break;
      case LinkFault::corrupt:
        faults.corrupt = c.probability;
        break;
      case LinkFault::bandwidth:
        faults.bandwidth = c.amount;
        break;
      case LinkFault::clog:
        faults.clogged = c.amount != 0;
        break;
      case LinkFault::attack:
        faults.attack = static_cast<LinkAttack>(c.amount);
        world_.attacker_.is_active = true;
        break;
    }
  };
  NodeIds others;
  if (sides.size() == 2) others = sides[1];
  else
    for (const auto& info : world_.infos_) others.push_back(info.id);
  for (const auto a : sides[0])
    for (const auto b : others) {
      change_link(a, b, change);
      if (c.where.both || c.where.to.empty()) change_link(b, a, change);
    }
}

void CommandExecutor::operator()(const LifecycleCommand& c) {
  // When a region fails, the people who live near it go on sending requests.
  Candidates machines = candidates_of(world_);
  for (Candidate& candidate : machines)
    if (world_.kind(candidate.info->id).descriptor.generates_load()) candidate.location = {};
  const NodeIds who = resolve_selectors(machines, {c.who}).front();
  using Condition = RunState;
  const auto fits = [&](core::NodeId id) {
    const Condition is = world_.slot(id).condition;
    switch (c.what) {
      case LifecycleAction::crash:
        return is != Condition::down;
      case LifecycleAction::restart:
        return is == Condition::down;
      case LifecycleAction::pause:
        return is == Condition::up;
      case LifecycleAction::resume:
        return is == Condition::paused;
    }
    return false;
  };
  if (std::none_of(who.begin(), who.end(), fits)) {
    constexpr std::string_view kNeeds[] = {"is up", "is down", "is up and not paused", "is paused"};
    throw BadCommand("`" + text_ + "`: none of them " +
                     std::string(kNeeds[static_cast<std::size_t>(c.what)]));
  }
  begin();
  for (const auto id : who)
    if (fits(id)) apply_lifecycle(c, id);
}

void CommandExecutor::apply_lifecycle(const LifecycleCommand& c, core::NodeId id) {
  auto& s = world_.slot(id);
  switch (c.what) {
    case LifecycleAction::crash:
      return world_.stop_node(id, "crash");
    case LifecycleAction::restart:
      if (c.wipe) {
        s.disk.wipe();
        world_.on_disk_replaced(id);
      }
      return world_.start_node(id);
    case LifecycleAction::pause:
      s.condition = RunState::paused;
      world_.emit(record::EventKind::pause, id);
      return;
    case LifecycleAction::resume:
      s.condition = RunState::up;
      world_.emit(record::EventKind::resume, id);
      for (InboxItem& item : s.inbox) item.ready = std::max(item.ready, world_.now_);
      if (std::exchange(s.finish_on_resume, false)) world_.finish_batch(id);
      world_.drain_inbox(id);
      return;
  }
}

void CommandExecutor::operator()(const SlowCommand& c) {
  const NodeIds who = resolve_groups({c.who}).front();
  begin();
  for (const auto id : who) {
    const NodeEnvironment before = world_.environment_of(id);
    world_.slot(id).slow = c.each_step;
    world_.divide_cpu(id, c.cpu_divisor);
    world_.record_environment(id, before);
    // What has waited for a core may have one now.
    for (InboxItem& item : world_.slot(id).inbox) item.ready = std::max(item.ready, world_.now_);
    world_.slot(id).awaits_core = false;
    world_.drain_inbox(id);
  }
}

void CommandExecutor::operator()(const ClockCommand& c) {
  const NodeIds who = resolve_groups({c.who}).front();
  begin();
  for (const auto id : who) {
    const NodeEnvironment before = world_.environment_of(id);
    NodeClock& clock = world_.slot(id).clock;
    switch (c.fault) {
      case ClockFault::skew:
        clock.set_skew(world_.now_, c.by);
        break;
      case ClockFault::jump:
        clock.jump(world_.now_, c.by);
        break;
      case ClockFault::drift:
        clock.set_drift(world_.now_, c.ppm);
        break;
    }
    world_.record_environment(id, before);
  }
}

void CommandExecutor::operator()(const DiskCommand& c) {
  const NodeIds who = resolve_groups({c.who}).front();
  begin();
  for (const auto id : who) {
    const NodeEnvironment before = world_.environment_of(id);
    DiskFaults& faults = world_.slot(id).disk.faults;
    switch (c.fault) {
      case DiskFault::ok:
        world_.slot(id).disk.clear_faults();
        break;
      case DiskFault::slow:
        faults.slow = c.slow;
        break;
      case DiskFault::full:
        faults.full = true;
        break;
      case DiskFault::failing:
        faults.failing = c.probability;
        break;
      case DiskFault::torn:
        faults.torn = true;
        break;
      case DiskFault::lossy:
        faults.lossy = true;
        break;
    }
    world_.record_environment(id, before);
  }
}

void CommandExecutor::operator()(const LieCommand& c) {
  const NodeIds who = resolve_groups({c.who}).front();
  begin();
  for (const auto id : who) ByzantineNode(world_, id).set_behavior(c.how);
}

void CommandExecutor::operator()(const StealCommand& c) {
  if (c.what != kStealDisk) return (*this)(NodeCommand{.who = c.who, .words = "steal " + c.what});
  const NodeIds who = resolve_groups({c.who}).front();
  begin();
  for (const auto id : who) Attacker(world_).steal_disk(id);
}

void CommandExecutor::operator()(const MoveCommand& c) {
  const NodeIds who = resolve_groups({c.who}).front();
  if (world_.locations().empty())
    throw BadCommand("`" + text_ +
                     "`: this system has no regions. Give one of its groups a `place`");
  begin();
  for (const auto id : who) {
    const core::Zone zone =
        c.to.zone == core::Zone::any ? world_.locations().of(id).zone : c.to.zone;
    world_.move_node(id, {c.to.region, zone});
  }
}

void CommandExecutor::apply_setting(core::NodeId id, const std::string& setting,
                                    const std::string& value) {
  auto& s = world_.slot(id);
  s.settings = with_setting(std::move(s.settings), setting, value);
  world_.emit_text(record::EventKind::setting, id, value, 0, world_.intern_name(setting));
  if (s.node) world_.apply_setting(id, setting, value);
}

void CommandExecutor::operator()(const LoadCommand& c) {
  NodeIds clients;
  for (const auto& info : world_.infos_)
    if (world_.kind(info.id).descriptor.generates_load()) clients.push_back(info.id);
  if (clients.empty()) throw BadCommand("`" + text_ + "`: no node in this run issues operations");
  begin();
  for (const auto id : clients) {
    const core::LoadSettings& settings = world_.kind(id).descriptor.load;
    if (c.rate > 0) {
      std::string share;
      core::TextWriter(share).put(c.rate / static_cast<double>(clients.size()));
      apply_setting(id, std::string(settings.rate), share);
    }
    apply_setting(id, std::string(settings.active), c.rate > 0 ? "on" : "off");
  }
}

void CommandExecutor::operator()(const SetCommand& c) {
  NodeIds who;
  if (c.who.empty())
    for (const auto& info : world_.infos_) who.push_back(info.id);
  else who = resolve_groups({c.who}).front();
  const auto dot = c.name.find('.');
  // With its dot.
  const std::string family = dot == std::string::npos ? "" : c.name.substr(0, dot + 1);
  std::string wanted = c.name;
  std::vector<std::pair<core::NodeId, std::string>> fitting;
  std::string why;                       // Some node has the setting, but rejects the value.
  std::vector<std::string> valid_names;  // The settings of all target nodes.
  for (const auto id : who) {
    const auto& info = world_.infos_[id - 1];
    const std::string_view setting = c.setting_name_for(info.kind, info.group);
    const bool meant = family.empty() || setting.size() < c.name.size();
    bool has = false;
    for (const auto& item : world_.kind(id).settings) {
      has = has || item.name == setting;
      if (meant) {
        valid_names.push_back(item.name);
        wanted = setting;
      } else if (item.name.starts_with(family)) valid_names.push_back(item.name);
    }
    if (!has) continue;
    std::string refused = world_.kind(id).check_setting(setting, c.value);
    const auto& slot = world_.slot(id);
    const SettingValues values = with_setting(slot.settings, std::string(setting), c.value);
    if (refused.empty()) refused = world_.kind(id).conflict(values, slot.roster.peers.size());
    if (refused.empty()) refused = world_.kind(id).change_error(values, slot.roster);
    if (refused.empty()) fitting.emplace_back(id, setting);
    else why = refused;
  }
  if (fitting.empty() && why.empty()) {
    const std::string near = core::closest_match(wanted, valid_names);
    if (valid_names.empty())
      why = "there is no kind or group `" + family.substr(0, family.size() - 1) + "`";
    else
      why = "none of these nodes has a setting `" + wanted + "`" +
            (near.empty() ? "" : ", did you mean `" + near + "`?");
  }
  if (fitting.empty()) throw BadCommand("`" + text_ + "`: " + why);
  begin();
  for (const auto& [id, setting] : fitting) apply_setting(id, setting, c.value);
}

void CommandExecutor::operator()(const NodeCommand& c) {
  const NodeIds who = resolve_groups({c.who}).front();
  for (const auto id : who)
    if (world_.slot(id).condition != RunState::up)
      throw BadCommand("`" + text_ + "`: " + world_.infos_[id - 1].name + " is not running");
  begin();
  std::string why;
  for (const auto id : who) {
    const std::string refused = world_.admin_command(id, c.words);
    if (!refused.empty()) why = world_.infos_[id - 1].name + ": " + refused;
  }
  if (!why.empty()) throw RefusedByNode("`" + text_ + "`: " + why);
}

void CommandExecutor::operator()(const ManualDelivery& c) {
  std::vector<NodeIds> sides;
  if (!c.from.empty()) sides = resolve_groups({c.from, c.to});
  std::uint64_t left = c.count == 0 ? ~std::uint64_t{0} : c.count;
  const auto meant = [&](const Packet& packet) {
    const auto has = [](const NodeIds& ids, core::NodeId id) {
      return std::ranges::contains(ids, id);
    };
    return sides.empty() || (has(sides[0], packet.from) && has(sides[1], packet.to));
  };
  auto& clogged = world_.clogged_packets_;
  const auto taken =
      std::stable_partition(clogged.begin(), clogged.end(), [&](const auto& waiting) {
        if (left == 0 || !meant(world_.packets_[waiting.second])) return true;
        --left;
        return false;
      });
  const std::vector<std::pair<core::Time, std::uint32_t>> released(taken, clogged.end());
  clogged.erase(taken, clogged.end());
  if (released.empty())
    throw BadCommand("`" + text_ +
                     "`: no messages are held there; use `clog` to make links hold them");
  begin();
  for (const auto& [at, index] : released) {
    const Packet& packet = world_.packets_[index];
    if (c.drop) world_.drop_packet(index, packet.from, packet.to, world_.lost_);
    else world_.schedule(world_.now_, World::EntryKind::packet, index);
  }
}

void CommandExecutor::operator()(const FireTimer& c) {
  std::vector<std::string> set;
  std::vector<std::pair<core::NodeId, ArmedTimer*>> meant;
  const NodeIds who = resolve_groups({c.who}).front();
  for (const auto id : who)
    for (const ArmedTimer& timer : world_.slot(id).timers.sorted()) {
      const std::string name = world_.names_.lookup(world_.labels_[timer.id.kind].word);
      if (name == c.timer) meant.emplace_back(id, world_.slot(id).timers.find(timer.id));
      if (!std::ranges::contains(set, name)) set.push_back(name);
    }
  if (meant.empty()) {
    const std::string text = strings::join(set, ", ");
    throw BadCommand("`" + text_ + "`: none of them has a pending timer `" + c.timer +
                     "`; pending timers: " + (text.empty() ? "none" : text));
  }
  begin();
  for (const auto& [id, timer] : meant) {
    timer->due = world_.now_;
    world_.schedule_timer(*timer, id);
  }
}

void CommandExecutor::operator()(const MarkCommand&) { begin(); }

void CommandExecutor::operator()(const Wait&) {
  throw BadCommand("`" + text_ + "` is only allowed in a script");
}

}  // namespace world
