#include "labs/analysis/review/trials/faults.h"

#include <cmath>

#include "labs/analysis/review/handbook.h"
#include "labs/analysis/review/runs/scaling.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kDetectionTime = 8s;  // Enough for health checks with the usual settings.

void add_node_faults(const world::World& world, const world::Group& group, FaultType type,
                     std::vector<Fault>& faults) {
  std::map<std::pair<std::string, core::Region>, Nodes> classes;
  std::set<std::string> roles;
  std::set<core::Region> regions;
  for (const core::NodeId node : nodes_of(world.system(), group.name)) {
    if (world.node(node) == nullptr) continue;
    const std::string role(world.node(node)->role_info().role);
    const core::Region region = world.locations().of(node).region;
    roles.insert(role);
    regions.insert(region);
    classes[{role, region}].push_back(node);
  }
  for (const auto& [which, nodes] : classes) {
    const auto& [role, region] = which;
    const std::string name =
        wording::group(group.name) +
        (regions.size() > 1 ? " in " + std::string(core::title_of(region)) : "");
    const std::string who = roles.size() == 1 ? "A node of " + name
                            : role == group.kind->leading_role
                                ? "The " + role + " of " + name
                                : "A node of " + name + " (" + role + ")";
    const std::string victim = selector_of(world, {nodes.front()});
    faults.push_back({.type = type,
                      .target = group.name,
                      .title = who + (type == FaultType::restart ? " restarts" : " dies"),
                      .victims = {nodes.front()},
                      .command = "crash " + victim,
                      .repair = "restart " + victim,
                      .alike = nodes});
  }
}

Fault group_fault(const world::World& world, const world::Group& group, FaultType type) {
  const Nodes nodes = nodes_of(world.system(), group.name);
  const bool is_slow = type == FaultType::slow;
  return {.type = type,
          .target = group.name,
          .title = wording::group(group.name) + (is_slow ? " is 100 ms slower" : " is cut off"),
          .victims = nodes,
          .command = is_slow ? "delay " + selector_of(world, nodes) + " 50ms"
                             : cut_off_command(world, nodes),
          .repair = is_slow ? "delay all off" : "heal"};
}

// By zone or by region. In a system without places, the only name is empty.
std::map<std::string, Nodes> nodes_by_place(const world::World& world, const Nodes& nodes,
                                            bool by_region) {
  std::map<std::string, Nodes> places;
  for (const core::NodeId node : nodes) {
    core::Location place = world.locations().of(node);
    if (by_region) place.zone = core::Zone::any;
    places[world.locations().empty() ? "" : core::location_text(place)].push_back(node);
  }
  return places;
}

std::vector<Fault> place_faults(const world::World& world, FaultType type) {
  const std::string noun = type == FaultType::region_lost ? "region" : "zone";
  std::vector<Fault> faults;
  for (const auto& [place, nodes] :
       nodes_by_place(world, servers_of(world.system()), type == FaultType::region_lost)) {
    const std::string who = place.empty() ? selector_of(world, nodes) : place;
    faults.push_back(
        {.type = type,
         .target = place.empty() ? "the only " + noun : place,
         .title = "The " + (place.empty() ? "only " + noun : noun + " " + place) + " is lost",
         .victims = nodes,
         .command = "crash " + who,
         .repair = "restart " + who});
  }
  return faults;
}

// The victims are those that the users can no longer reach. Within one region, the users keep the last
// node of each group and shard.
std::vector<Fault> partition_faults(const world::World& world) {
  const world::System& system = world.system();
  const auto is_user = [&](core::NodeId node) { return is_users(group_of(system, node)); };
  Nodes all, few;
  for (const record::NodeInfo& node : world.nodes()) {
    all.push_back(node.id);
    const std::size_t from_end = nodes_of(system, node.group).back() - node.id;
    if (is_user(node.id) || from_end % system.find(node.group)->shard_size() == 0)
      few.push_back(node.id);
  }
  std::map<std::string, Nodes> sides = nodes_by_place(world, all, /*by_region=*/true);
  if (sides.size() == 1) sides = {{"a minority", few}};
  std::vector<Fault> faults;
  for (const auto& [place, nodes] : sides) {
    Nodes beyond;
    std::ranges::set_difference(servers_of(system), nodes, std::back_inserter(beyond));
    faults.push_back({.type = FaultType::partition,
                      .target = place,
                      .title = "A partition cuts off " + place,
                      .victims = std::ranges::any_of(nodes, is_user) ? beyond : nodes,
                      .command = cut_off_command(world, nodes),
                      .repair = "heal"});
  }
  return faults;
}

// However seldom.
bool asks_for_writes(const world::Group& users) {
  if (!is_users(users)) return false;
  const auto source = users.kind->load_model(users.settings, users.count).source;
  return std::ranges::any_of(
      users.contract.offer.guarantees, [&](const core::Guarantee& guarantee) {
        const std::string weight = handbook().users.weights + guarantee.endpoint;
        return guarantee.property == core::Property::durable && setting_of(users, weight) != "0" &&
               (guarantee.endpoint != core::kStoreRequests || (source && source->read_share < 1));
      });
}

std::optional<core::Duration> detection_time(const Experiment& experiment, const Fault& fault,
                                             core::Time began) {
  const std::optional<core::Time> noticed =
      experiment.detections().first_after(began, fault.victims);
  return noticed ? std::optional(*noticed - began) : std::nullopt;
}

// More failures than the calm system has, beyond what chance explains.
bool is_worse(const outcome::Requests& requests, const outcome::Requests& calm) {
  const double expected = calm.failed_share() * static_cast<double>(requests.ended());
  return static_cast<double>(requests.failed) >
         expected + 4 * std::sqrt(expected) + (expected > 0 ? 1 : 0);
}

core::Duration stall_of(const outcome::Requests& requests, const outcome::Requests& calm) {
  const double longest_ms = requests.percentile_ms(1).value_or(0);
  if (longest_ms <= 2 * latency_ms(calm, 0.99) + 50) return {};
  return std::chrono::milliseconds(std::lround(longest_ms - latency_ms(calm, 0.5)));
}

// Until the users have recovered, or the patience is over.
Impact watch(Experiment& experiment, const Baseline& baseline, core::Time began,
             core::Duration patience) {
  const core::Duration slice = baseline.quiet / 4;
  std::vector<Usage> usages{experiment.usage()};
  core::Time judged = began, last_failure = began;
  const auto recent_busiest = [&] {
    return busiest_of(
        experiment.system(),
        usages.back().since(usages[usages.size() - std::min<std::size_t>(usages.size(), 5)]));
  };
  // While a node is saturated, its queue may not have filled up yet.
  while (last_failure - began <= patience &&
         (judged - last_failure < baseline.quiet ||
          (judged - began < 2 * patience && recent_busiest().utilization >= kSaturated))) {
    experiment.run_for(slice);
    usages.push_back(experiment.usage());
    for (; judged + slice <= experiment.account().settled_until(); judged += slice)
      if (const outcome::Requests requests = experiment.requests(judged, judged + slice);
          is_worse(requests, baseline.calm.requests))
        last_failure = *requests.last_failure;
  }
  const auto excess_share = [&](const outcome::Requests& requests) {
    return std::max(0.0, requests.failed_share() - baseline.calm.requests.failed_share());
  };
  const outcome::Outcome watched = experiment.account().between(began, judged);
  Impact impact{.requests = watched.all,
                .endpoints = watched.endpoints,
                .usage = usages.back().since(usages.front()),
                .busiest = recent_busiest()};
  impact.downtime_seconds = excess_share(impact.requests) * seconds(judged - began);
  impact.stall =
      stall_of(experiment.requests(last_failure, last_failure + slice), baseline.calm.requests);
  // A wait that goes on is not that of a failover.
  if (stall_of(experiment.requests(judged - slice, judged), baseline.calm.requests) >
      impact.stall / 2)
    impact.stall = {};
  if (last_failure - began <= patience) impact.recovery = last_failure - began;
  else impact.lasting_share = excess_share(experiment.requests(began + patience * 2 / 3, judged));
  return impact;
}

}  // namespace

std::vector<Fault> faults_of(const world::World& world, FaultType type) {
  if (type == FaultType::partition) return partition_faults(world);
  if (type == FaultType::zone_lost || type == FaultType::region_lost)
    return place_faults(world, type);
  std::vector<Fault> faults;
  for (const world::Group& group : world.system().groups) {
    if (is_users(group)) continue;
    if (type == FaultType::slow || type == FaultType::cut_off)
      faults.push_back(group_fault(world, group, type));
    else add_node_faults(world, group, type, faults);
  }
  return faults;
}

std::string cut_off_command(const world::World& world, const Nodes& nodes) {
  Nodes others;
  for (const record::NodeInfo& node : world.nodes())
    if (std::ranges::count(nodes, node.id) == 0) others.push_back(node.id);
  return "partition " + selector_of(world, nodes) + " | " + selector_of(world, others);
}

std::string cut_from_peers_command(const world::World& world, const Nodes& nodes) {
  const world::System& system = world.system();
  std::set<core::NodeId> peers;
  for (const core::NodeId node : nodes)
    for (const core::NodeId peer : nodes_of(system, group_of(system, node).name))
      if (std::ranges::count(nodes, peer) == 0) peers.insert(peer);
  return "partition " + selector_of(world, nodes) + " | " +
         selector_of(world, {peers.begin(), peers.end()});
}

Baseline::Baseline(Runner& runner, const Design& design, const LoadResult& usual) {
  const auto try_faithful = [&](double real_rate, double scale) {
    rate = real_rate;
    warm.emplace(runner, system_under_load(design, rate, scale), scale);
    calm = measure_when_warm(*warm, design, rate, 1000);
    return !is_worse(calm.requests, usual.requests) &&
           latency_ms(calm.requests, 0.99) <= 2 * latency_ms(usual.requests, 0.99) + 50 &&
           calm.point.utilization <= usual.point.utilization + 0.15;
  };
  // A short outage can pass between two requests of a very light load.
  constexpr double kLightLoad = 40;
  const double load = design.requirements.load;
  const double raised = std::min(kLightLoad, load * 0.12 / std::max(usual.point.utilization, 1e-6));
  double scale = scale_for(load, design.assumptions.simulated_rate / 10);
  if (raised <= load || !try_faithful(raised, 1))
    while (!try_faithful(load, scale) && usual.point.holds && scale > usual.point.load_run.scale)
      scale /= 2;
  const core::Time now = warm->now();
  const std::uint64_t writes =
      warm->requests(core::kStart, now, Requirements::Latency::Of::writes).ended();
  write_rate = rate / warm->scale() * static_cast<double>(writes) /
               static_cast<double>(warm->requests(core::kStart, now).ended());
  has_writes = write_rate > 0 || std::ranges::any_of(warm->system().groups, asks_for_writes);
  quiet = std::chrono::seconds(static_cast<int>(std::clamp(300 * warm->scale() / rate, 2.0, 60.0)));
  const core::Duration within =
      design.requirements.survival.value_or(Requirements::Survival{}).within;
  patience = std::max<core::Duration>({10s, within, quiet});
}

Impact wait_out(Experiment& experiment, const Baseline& baseline, core::Time began,
                const Nodes& down) {
  if (down == servers_of(experiment.system()))
    return watch(experiment, baseline, began, baseline.quiet);
  Impact impact = watch(experiment, baseline, began, baseline.patience);
  if (impact.recovery || impact.busiest.utilization >= kNearlyFull) return impact;
  // An open breaker, a lease or a cached address may last a minute. Less load makes the wait cheap.
  const core::Time waited = experiment.now();
  experiment.multiply_load(0.1);
  experiment.run_for(60s);
  experiment.multiply_load(1);
  if (!watch(experiment, baseline, experiment.now(), 2 * baseline.quiet).recovery) return impact;
  const core::Time recovered =
      std::max(waited, experiment.requests(began, experiment.now()).last_failure.value_or(waited));
  impact.recovery = recovered - began;
  impact.downtime_seconds += impact.lasting_share * seconds(recovered - waited);
  impact.lasting_share = 0;
  return impact;
}

Impact try_fault(const Baseline& baseline, const Fault& fault, bool awaits_detection) {
  Experiment experiment = *baseline.warm;
  const core::Time began = experiment.now();
  experiment.give(fault.command);
  if (fault.type == FaultType::restart) {
    experiment.run_for(1s);
    experiment.give(fault.repair);
  }
  // A whole group has nothing to fail over to, so there is less to wait for.
  const bool is_whole_group = fault.type == FaultType::slow || fault.type == FaultType::cut_off;
  Impact impact = is_whole_group
                      ? watch(experiment, baseline, began, kDetectionTime)
                      : wait_out(experiment, baseline, began,
                                 fault.type == FaultType::restart ? Nodes{} : fault.victims);
  impact.detection = detection_time(experiment, fault, began);
  if (awaits_detection && !impact.detection && fault.type != FaultType::slow &&
      experiment.now() < began + kDetectionTime) {
    experiment.multiply_load(0.1);
    experiment.run_for(began + kDetectionTime - experiment.now());
    impact.detection = detection_time(experiment, fault, began);
  }
  impact.run = experiment.evidence(fault.title, began + 1500ms);
  return impact;
}

Spike try_spike(const Design& design, const Baseline& baseline) {
  Experiment experiment = *baseline.warm;
  experiment.multiply_load(10 * design.requirements.load / baseline.rate);
  experiment.run_for(1s);
  Spike spike{.during = measure_window(experiment, design, 10 * design.requirements.load, 1000),
              .after = {}};
  experiment.multiply_load(1);
  spike.after = wait_out(experiment, baseline, experiment.now(), {});
  spike.after.run = experiment.evidence("Ten times the load", spike.during.point.run.focus);
  return spike;
}

}  // namespace review
