#include "labs/analysis/review/incidents/lost_writes.h"

#include "labs/analysis/check/durability.h"
#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/reaction.h"
#include "labs/analysis/review/runs/workload.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kKeysRead = 100;

bool can_be_lost(const Access& access) { return access.is_ok() && !access.is_read(); }

struct WrittenKey {
  Access last_write;
  std::size_t writes = 0;
  std::optional<std::size_t> lost{};  // By the best read so far. Empty: none has succeeded.
  core::Time read_at{};
};
using WrittenKeys = std::map<std::string, WrittenKey>;  // By place.

// Of each store, since a busy one must not crowd out the one that the fault has hit.
WrittenKeys last_written_keys(const Accesses& accesses, core::Time until, std::size_t most) {
  WrittenKeys keys;
  std::map<std::string, std::size_t> counts;
  for (auto access = accesses.rbegin(); access != accesses.rend(); ++access) {
    if (!can_be_lost(*access) || access->began > until) continue;
    if (counts[access->store] < most)
      counts[access->store] += keys.try_emplace(access->place(), WrittenKey{*access}).second;
    if (const auto key = keys.find(access->place()); key != keys.end()) ++key->second.writes;
  }
  return keys;
}

bool is_called_by_users(const world::System& system, const std::string& store) {
  return std::ranges::any_of(system.groups, [&](const world::Group& users) {
    return is_users(users) && std::ranges::count(users.to, store) > 0;
  });
}

// Beside named endpoints, the users' own puts are in no ledger. A key that has the value of one tells nothing.
void drop_overwritten_keys(const world::System& system, const Ledger& ledger, std::uint64_t quiet,
                           WrittenKeys& keys) {
  if (!has_named_endpoints(system)) return;
  for (const Access& read : ledger.whole_calls())
    if (const auto key = keys.find(read.place());
        key != keys.end() && !key->second.lost && read.first_event > quiet && read.is_read() &&
        read.is_ok() && read.result.value && is_called_by_users(system, read.store))
      keys.erase(key);
}

// Returns whether any key is still unread, or seems lost: it may only be late.
bool read_keys(Experiment& experiment, Ledger& ledger, WrittenKeys& keys) {
  const std::uint64_t quiet = experiment.world().event_count();
  const auto is_open = [](const auto& entry) { return entry.second.lost != 0u; };
  for (const auto& entry : keys) {
    if (!is_open(entry)) continue;
    ledger.read_again(entry.second.last_write);
    experiment.run_for(5ms);
  }
  experiment.run_for(spans_regions(experiment.system()) ? 3s : 1s);
  Accesses accesses = ledger.accesses();
  std::erase_if(accesses, [&](const Access& access) {
    return !keys.contains(access.place()) || (access.is_read() && access.first_event <= quiet);
  });
  for (const auto& [read, missed] : check::find_missed_writes(history_of(accesses, quiet))) {
    WrittenKey& key = keys.at(accesses[read].place());
    if (key.lost == 0u) continue;
    key.lost = missed.size();
    key.read_at = accesses[read].ended;
  }
  drop_overwritten_keys(experiment.system(), ledger, quiet, keys);
  return std::ranges::any_of(keys, is_open);
}

bool is_topic(const world::Group& group) {
  return group.kind->descriptor.provides.contains(core::Interface::topic);
}

// A message is lost if no subscriber gets it, although they are all back and have had time to catch up.
void add_lost_messages(Experiment& experiment, Nodes victims, WriteLoss& loss) {
  const auto is_broker = [&](core::NodeId node) {
    return is_topic(group_of(experiment.system(), node));
  };
  if (std::erase_if(victims, is_broker) == 0) return;
  if (!victims.empty()) experiment.give("restart " + selector_of(experiment.world(), victims));
  for (const outcome::Subscription& messages : drain_subscriptions(experiment)) {
    loss.checked += messages.published;
    loss.lost += messages.lost;
    if (messages.lost > 0) loss.store = messages.broker;
  }
}

// The loss of a write does not show if its key had that value already. Such writes get keys that are new.
world::System with_telling_writes(world::System system) {
  const bool repeats_values = std::ranges::any_of(trace_data(system), [](const DataUse& use) {
    const bool is_unique = mentions(use.value, "{value}") || mentions(use.value, "{id}");
    return use.writes() && !use.has_new_keys() &&
           (use.function == core::Function::create ||
            (!is_unique && use.function != core::Function::add));
  });
  const auto preloaded =
      static_cast<double>(std::ranges::max(system.groups, {}, &world::Group::preload).preload);
  for (world::Group& users : system.groups) {
    if (!repeats_values || !is_users(users)) continue;
    const std::string count(controls_of(users).key_count);
    const double wanted = std::min(number_of(users, count), 2 * preloaded);
    apply_setting_list(users, controls_of(users).no_contention);
    if (wanted > number_of(users, count))
      change_settings(users, {{count, std::to_string(std::llround(wanted))}});
  }
  return system;
}

void tell_users(Experiment& experiment, std::string_view core::WorkloadControls::*command) {
  for (const world::Group& group : experiment.system().groups)
    if (is_users(group))
      experiment.give("send " + group.name + " " + std::string(controls_of(group).*command));
}

// In this run, another node may have the victim's role.
Fault same_fault_in(const Experiment& experiment, const Fault& fault) {
  if (fault.victims.size() != 1) return fault;
  for (const Fault& other : faults_of(experiment.world(), fault.type))
    if (other.title == fault.title && std::ranges::count(other.alike, fault.victims[0]) == 0)
      return other;
  return fault;
}

// Into how many parts, at most, the keys of a victim's group are divided.
std::size_t parts_around(const world::System& system, const Nodes& victims) {
  double most = 1;
  for (const core::NodeId node : victims)
    if (const world::Group& group = group_of(system, node); holds_data(group) || is_topic(group))
      most = std::max(most, static_cast<double>(group.count) /
                                (group.kind->leading_role.empty() ? 1 : group.copies()));
  return static_cast<std::size_t>(most);
}

// A large value holds up the writes behind it, so its copies can be that much further behind without any fault.
core::Duration time_to_copy_largest_value(const world::System& system, const Nodes& victims) {
  constexpr double kBytesPerSecond = 100e6;
  const DataUses uses = trace_data(system);
  double bytes = 0;
  for (const DataUse& use : uses)
    for (const core::NodeId victim : victims)
      if (!use.reads() && use.store == &group_of(system, victim))
        bytes = std::max(bytes, value_bytes(uses, use));
  return std::chrono::milliseconds(std::lround(1000 * bytes / kBytesPerSecond));
}

// The work of a store is not shortened. The writes that follow a slow query come in bursts this far apart.
core::Duration slowest_query(const world::System& system) {
  core::Duration longest{};
  for (const world::Group& group : system.groups)
    if (holds_data(group)) longest = std::max(longest, service_time(group));
  return longest > 30ms ? longest : 0ms;
}

// Returns when the users stopped.
core::Time strike_during_writes(Experiment& experiment, const Fault& fault, bool has_few_writes) {
  const bool is_cut = fault.type == FaultType::cut_off || fault.type == FaultType::partition;
  const core::Duration patience =
      is_cut ? std::max(longest_patience(experiment.system()),
                        reaction_time(experiment, servers_of(experiment.system())) * 3 / 2)
             : 0s;
  if (has_few_writes) tell_users(experiment, &core::WorkloadControls::more_writes);
  // They must have reached the store, perhaps after many steps or across an ocean.
  const double slowest_ms =
      experiment.requests(core::kStart, experiment.now()).percentile_ms(0.9).value_or(0);
  experiment.run_for(std::max<core::Duration>(spans_regions(experiment.system()) ? 600ms : 100ms,
                                              from_seconds(slowest_ms / 1000)));
  experiment.run_for(2 * slowest_query(experiment.system()));
  experiment.give(is_cut ? fault.command
                         : check::cut_from_peers_command(experiment.world(), fault.victims));
  if (patience > 1s) run_lightly_for(experiment, patience);
  experiment.run_for(is_cut ? 1500ms
                            : 200ms + slowest_query(experiment.system()) +
                                  time_to_copy_largest_value(experiment.system(), fault.victims));
  if (has_few_writes) tell_users(experiment, &core::WorkloadControls::no_more_writes);
  const core::Time stopped = experiment.now();
  experiment.give("load off");
  if (!is_cut) experiment.give(fault.command);
  experiment.run_for(1s);
  experiment.give("heal");
  return stopped;
}

constexpr double kMaxWriteRate = 1000;  // Of each kind of request. More would only lose more.

WriteLoss strike_and_read_back(Experiment experiment, const Baseline& baseline, const Fault& fault,
                               const Impact& impact, core::Duration wait = {}) {
  Ledger ledger(experiment);
  experiment.start_users();
  if (wait > 0s) run_lightly_for(experiment, wait);
  experiment.run_for(baseline.quiet / 2);
  const Fault strike =
      fault.type == FaultType::two_nodes_die ? fault : same_fault_in(experiment, fault);
  // Each kind of write must reach the victim's part of the keys in its last moments.
  const std::size_t parts = parts_around(experiment.system(), strike.victims);
  const double floor = 30 * static_cast<double>(parts);
  // So many large values would only keep all other writes from being acknowledged.
  if (time_to_copy_largest_value(experiment.system(), strike.victims) < 200ms)
    experiment.set_pace({.floor = floor, .ceiling = std::max(floor, kMaxWriteRate)});
  const core::Time struck = strike_during_writes(experiment, strike, baseline.write_rate < 100);
  if (!impact.recovery || strike.type == FaultType::restart) experiment.give(strike.repair);
  experiment.run_for(2s + impact.recovery.value_or(3s));

  ledger.empty_caches();
  WrittenKeys keys = last_written_keys(ledger.accesses(), struck, std::max(kKeysRead, 10 * parts));
  for (int round = 0; round < 5 && read_keys(experiment, ledger, keys); ++round) {}
  WriteLoss loss;
  core::Time shown = experiment.now();
  for (const auto& [name, key] : keys) {
    if (key.lost) loss.checked += key.writes;
    else ++loss.unread_keys;
    if (!key.lost && loss.lost == 0) loss.store = key.last_write.store;
    if (key.lost.value_or(0) == 0) continue;
    loss.lost += *key.lost;
    loss.store = key.last_write.store;
    shown = std::min(shown, key.read_at);
  }
  add_lost_messages(experiment, strike.victims, loss);
  loss.run = experiment.evidence(strike.title + ", and the last writes are read back", shown);
  return loss;
}

}  // namespace

bool endangers_data(const world::System& system, const Fault& fault) {
  return fault.type != FaultType::slow &&
         std::ranges::any_of(fault.victims, [&](core::NodeId node) {
           const world::Group& group = group_of(system, node);
           return holds_data(group) || is_topic(group);
         });
}

WriteLoss count_lost_writes(Runner& runner, const Design& design, const Baseline& baseline,
                            const Fault& fault, const Impact& impact) {
  world::System system = with_telling_writes(with_visible_accesses(design, baseline.rate));
  shorten_long_work(system);
  Experiment experiment(runner, system, design.assumptions.seed);
  experiment.set_pace({.floor = baseline.warm->pace().floor, .ceiling = kMaxWriteRate});
  const WriteLoss together = strike_and_read_back(experiment, baseline, fault, impact);
  if (fault.type != FaultType::two_nodes_die || together.lost > 0) return together;
  // With one node gone, a store may have stopped waiting for its replicas by the time that its leader dies.
  const Nodes leaders = leaders_among(experiment.world(), fault.victims);
  if (leaders.size() != 1) return together;
  experiment.give("crash " +
                  selector_of(experiment.world(),
                              {fault.victims[fault.victims.front() == leaders[0] ? 1 : 0]}));
  Fault second = fault;
  second.victims = leaders;
  second.command = with_victim(experiment.world(), fault, leaders[0]).command;
  const WriteLoss in_turn = strike_and_read_back(experiment, baseline, second, impact,
                                                 baseline.patience + longest_patience(system));
  return in_turn.lost > 0 ? in_turn : together;
}

std::optional<BlindSpot> loss_in_quick_failover(const Design& design, const Baseline& baseline) {
  // The moment of the fault changes the reaction by at most one cycle of probes.
  const core::Duration quick = kRestartTime + longest_cycle(design.system);
  std::set<const world::Group*> tried;
  for (const DataUse& use : trace_data(design.system)) {
    if (use.store == nullptr || (!use.writes() && use.function != core::Function::send)) continue;
    std::optional<BlindSpot> loss =
        loss_in_failover(design.system, use.path.back(), Outage::of_one_node);
    if (!loss || !tried.insert(use.store).second) continue;
    const core::Duration reaction =
        reaction_time(*baseline.warm, nodes_of(baseline.warm->system(), use.store->name));
    if (reaction == 0s || reaction >= quick) continue;
    loss->clause = "a restart may last long enough for a failover, and " + loss->clause;
    return loss;
  }
  return std::nullopt;
}

}  // namespace review
