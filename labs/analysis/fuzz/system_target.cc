#include "labs/analysis/fuzz/system_target.h"

#include <algorithm>
#include <set>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/analysis/trials/fault_schedule.h"
#include "labs/analysis/trials/trial_run.h"
#include "labs/engine/world/regions/deployment.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/audit.h"

namespace check {
namespace {

using namespace std::chrono_literals;

// Whether the users' gets and puts have the property, and their history can show it.
bool history_must_be(core::Property property, const world::System& system) {
  const world::Group* users = nullptr;
  for (const world::Group& group : system.groups) {
    if (!group.kind->descriptor.generates_load()) continue;
    // Users that do not share a store do not share their keys either, but a history has one set.
    if (users != nullptr && users->to != group.to) return false;
    if (group.contract.has_cache) return false;
    users = &group;
  }
  const std::vector<core::Guarantee> guarantees = user_guarantees(system);
  // An endpoint may write the same keys, unseen by the history.
  const auto is_compatible = [&](const core::Guarantee& guarantee) {
    return guarantee.endpoint == core::kStoreRequests &&
           (guarantee.holds || guarantee.property != property);
  };
  return std::ranges::count(guarantees, property, &core::Guarantee::property) > 0 &&
         std::ranges::all_of(guarantees, is_compatible);
}

// Topics stay up: a log promises to survive the loss of a replica, not of all at once.
Trial power_cut_of(const world::System& system) {
  Trial trial;
  for (const world::Group& group : system.groups)
    if (!group.kind->descriptor.generates_load() && !group.contract.offer.is_topic())
      trial.power_cut.push_back(group.name);
  return trial;
}

bool claims(const core::Offer& offer, core::Property property) {
  return std::ranges::any_of(offer.guarantees, [&](const core::Guarantee& guarantee) {
    return guarantee.property == property && guarantee.holds;
  });
}

bool serves_store_requests(const world::System& system) {
  return std::ranges::count(user_guarantees(system), core::kStoreRequests,
                            &core::Guarantee::endpoint) > 0;
}

// A trial, and the system with the audits that it needs.
struct PowerCut {
  world::System system;
  Trial trial;
  std::vector<std::string> begin{};  // Commands that start audits at only some nodes of a group.
};

// How a connection must be audited for a promise. `is_asked`: even if the system does not make it.
interfaces::Audit needed_audit(Promise promise, bool is_asked, const world::System& system,
                               const world::Group& caller, const core::Connection& to) {
  using interfaces::Audit;
  if (!to.calls || !caller.kind->calls_interfaces() || to.offer.is_side_cache) return Audit::off;
  if (caller.kind->descriptor.reads_change_feed && to.offer.is_store()) return Audit::off;
  if (promise == Promise::durable) {
    // Only at the last hop does each key have one name.
    const bool is_last = to.offer.is_store() && !system.find(to.group)->kind->calls_interfaces();
    const bool is_claimed = claims(to.offer, core::Property::durable);
    return is_last && (is_asked || is_claimed) ? Audit::on : Audit::off;
  }
  // An outbox's messages leave from there.
  if (caller.kind->descriptor.reads_change_feed) return Audit::on;
  const bool publishes = std::ranges::any_of(caller.connections, [](const core::Connection& other) {
    return other.calls && other.offer.is_topic();
  });
  if (!publishes || !(to.offer.is_store() || to.offer.is_topic())) return Audit::off;
  if (is_asked) return Audit::on;
  return claims(caller.contract.offer, core::Property::published) ? Audit::outbox : Audit::off;
}

// Empty if there is nothing to audit.
std::optional<PowerCut> audit_for(Promise promise, bool is_asked, const world::System& system) {
  PowerCut cut{system, power_cut_of(system)};
  cut.trial.promise = promise;
  std::size_t first_node = 1;
  for (world::Group& caller : cut.system.groups) {
    for (const core::Connection& to : caller.connections) {
      const interfaces::Audit audit = needed_audit(promise, is_asked, system, caller, to);
      if (audit == interfaces::Audit::off) continue;
      const std::string setting =
          world::connection_prefix(to.group).append(interfaces::kAuditSetting);
      // A key has another value in each cell, so the first cell stands for all.
      const std::string first_cell = std::to_string(first_node) + ".." +
                                     std::to_string(first_node + caller.count / caller.cells - 1);
      if (caller.cells > 1 && system.find(to.group)->cells > 1)
        cut.begin.push_back("set " + first_cell + " " + setting + "=" + core::text(audit));
      else caller.settings.emplace_back(setting, core::text(audit));
      if (to.offer.is_store() && can_read_back(caller))
        cut.trial.readers.emplace(to.group, core::NodeId(first_node));
    }
    first_node += caller.count;
  }
  return cut.trial.readers.empty() ? std::nullopt : std::optional(std::move(cut));
}

// In half of the trials that lose a node of a replicated kind. How long a dead cache or an optional
// service holds a request up is the choice of its caller. Across regions, a failover may rightly make every request much slower.
void draw_deadline(Trial& trial, const world::System& system, core::Rng rng) {
  if (world::spans_regions(system) || rng.chance(0.5)) return;
  trial.deadline = catalog::pick_random(rng, {20ms, 50ms, 100ms, 200ms, 400ms});
  for (const world::Group& group : system.groups)
    if (const std::string_view setting = group.kind->descriptor.load.deadline; !setting.empty())
      trial.deadline_settings.push_back(group.name + "." + std::string(setting));
}

// Empty if no endpoint is guaranteed to be available.
Trial lost_node_of(const world::System& system, core::Rng& rng) {
  Trial trial;
  std::set<std::string> fragile;  // Users may reach different endpoints of the same name.
  for (const core::Guarantee& guarantee : user_guarantees(system)) {
    if (guarantee.property != core::Property::available) continue;
    if (guarantee.holds) trial.endpoints.push_back(guarantee.endpoint);
    else fragile.insert(guarantee.endpoint);
  }
  std::erase_if(trial.endpoints, [&](const std::string& name) { return fragile.contains(name); });
  std::vector<core::NodeId> servers, replicas;
  core::NodeId node = 0;
  for (const world::Group& group : system.groups)
    for (std::size_t i = 0; i < group.count; ++i) {
      ++node;
      if (!group.kind->descriptor.generates_load()) servers.push_back(node);
      if (group.kind->descriptor.properties.contains(core::Property::available))
        replicas.push_back(node);
    }
  if (!trial.endpoints.empty()) trial.lost_node = servers[rng.below(servers.size())];
  if (std::ranges::count(replicas, trial.lost_node) > 0)
    draw_deadline(trial, system, core::Rng(core::derive_seed(core::Rng(rng).next(), "deadline")));
  return trial;
}

// Most seeds have a storm: unlike a review, a search may go on for thousands of them.
Episodes draw_faults(const Scenario& scenario, core::Rng& rng) {
  world::SimulatedWorld world(scenario.system, 1);
  world.run_for({});
  return draw_system_faults(world,
                            {.length = scenario.safety,
                             .is_storm = rng.chance(0.75),
                             .turn = rng.next(),
                             .prefers_stores = false},
                            rng);
}

// Freshness is judged under the system's own load.
void aim_at_effects(Scenario& scenario, core::Rng& rng) {
  const std::vector<world::Rule>& rules = scenario.system.rules;
  const world::Rule rule = rules.empty() ? world::Rule{} : rules[rng.below(rules.size())];
  scenario.trial = {.checks_rules = true, .checks_lags = rule.type == world::Rule::Type::max_lag};
  scenario.promises.clear();
  if (scenario.trial.checks_lags) return;
  const std::uint64_t seed = rng.next();
  const world::System drawn = scenario.system;
  add_contention(scenario.system, seed);
  vary_contention(scenario.system, drawn, rule, seed);
}

}  // namespace

std::vector<core::Guarantee> user_guarantees(const world::System& system) {
  std::vector<core::Guarantee> guarantees;
  for (const world::Group& group : system.groups)
    if (group.kind->descriptor.generates_load())
      for (const core::Guarantee& guarantee : group.contract.offer.guarantees)
        if (std::ranges::count(guarantees, guarantee) == 0) guarantees.push_back(guarantee);
  return guarantees;
}

FuzzTarget make_system_target(std::string name, world::System system, std::vector<Promise> more) {
  const auto is_asked = [&](Promise promise) { return std::ranges::count(more, promise) > 0; };
  const bool only_asked = is_asked(Promise::durable) || is_asked(Promise::published);
  const double effects_share = !more.empty()                 ? 0
                               : !system.rules.empty()       ? 0.5
                               : !hazards_of(system).empty() ? 0.25
                                                             : 0;
  std::vector<PowerCut> cuts;
  if (only_asked ? is_asked(Promise::durable) && serves_store_requests(system)
                 : history_must_be(core::Property::durable, system))
    cuts.push_back({system, power_cut_of(system)});
  for (const Promise promise : {Promise::durable, Promise::published})
    if (only_asked ? is_asked(promise) : more.empty())
      if (auto audited = audit_for(promise, only_asked, system))
        cuts.push_back(std::move(*audited));
  std::erase(more, Promise::durable);
  std::erase(more, Promise::published);
  if (history_must_be(core::Property::linearizable, system) && !is_asked(Promise::linearizable))
    more.push_back(Promise::linearizable);
  const auto draw = [=, system = std::move(system), promises = std::move(more)](
                        core::Rng& rng, const std::vector<std::string>&) {
    Scenario scenario;
    scenario.system = system;
    scenario.episodes = draw_faults(scenario, rng);
    scenario.converge = 20s;  // Health checks and breakers take seconds to trust a node again.
    scenario.has_clients = std::ranges::any_of(system.groups, [](const world::Group& group) {
      return group.kind->descriptor.generates_load();
    });
    scenario.promises = promises;
    if (rng.chance(effects_share)) {
      aim_at_effects(scenario, rng);
      return scenario;
    }
    scenario.trial = lost_node_of(system, rng);
    if (cuts.empty() || (!only_asked && !scenario.trial.empty() && rng.chance(0.4)))
      return scenario;
    const PowerCut& cut = cuts[rng.below(cuts.size())];
    scenario.system = cut.system;
    scenario.trial = cut.trial;
    scenario.begin = cut.begin;
    // Its reads do not wait until all work is done.
    std::erase_if(scenario.system.rules,
                  [](const world::Rule& rule) { return rule.needs_final_values(); });
    // An audit adds the calls of the parts, for which the users' promises need not hold.
    if (!cut.trial.readers.empty()) scenario.promises.clear();
    return scenario;
  };
  return {.name = std::move(name), .model = Model::kv, .draw = draw, .flaws = {}};
}

}  // namespace check
