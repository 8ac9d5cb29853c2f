#include "labs/analysis/review/incidents/strata.h"

#include <cmath>

#include "labs/analysis/review/incidents/availability.h"
#include "labs/analysis/review/incidents/screening.h"
#include "labs/analysis/review/runs/data_uses.h"

namespace review {
namespace {

// Such as a timer that resets a quota or refills a stock.
bool prepares_for_requests(const world::System& system, const std::string& timer_group) {
  const DataUses uses = trace_data(system);
  return std::ranges::any_of(uses, [&](const DataUse& write) {
    return write.origin->name == timer_group && write.writes() &&
           std::ranges::any_of(uses, [&](const DataUse& use) {
             return use.timing == DataUse::Timing::awaited && use.meets(write);
           });
  });
}

// A log drops old messages, but a queue that is full refuses new ones. A relay's backlog has no broker yet.
bool can_refuse_handlers(const world::System& system, const std::string& broker) {
  return !broker.empty() && system.find(broker)->kind->descriptor.data.max_age.empty();
}

// Of many shards, only some are tried. Each of the others is taken to do the harm of the next busier one that was.
void weigh_by_calls(const Baseline& baseline, Stratum& stratum) {
  const auto calls_to = [&](core::NodeId node) {
    const outcome::NodeLoad& load = baseline.calm.outcome.nodes.at(node - 1);
    return static_cast<double>(std::max(load.calls, load.answered));
  };
  const Nodes& all = stratum.hazards[0].first.alike;
  if (all.size() <= stratum.sample.size()) return;
  std::map<const Incident*, double> weights;
  for (const core::NodeId node : all) {
    const auto distance = [&](const Incident& tried) {
      const double more = calls_to(tried.fault.victims[0]) - calls_to(node);
      return std::tuple(tried.fault.victims[0] != node, more < -0.2 * calls_to(node),
                        std::abs(more));
    };
    weights[&*std::ranges::min_element(stratum.sample, {}, distance)] +=
        stratum.size() / static_cast<double>(all.size());
  }
  for (Incident& incident : stratum.sample)
    for (auto& [name, downtime] : incident.downtimes) downtime *= weights[&incident];
}

// A shard with few calls may have the one key that an endpoint needs. So all of them die for a moment.
void add_untried_shards(Runner& runner, const Baseline& baseline, Stratum& stratum) {
  const Fault& fault = stratum.hazards[0].first;
  if (fault.alike.size() <= stratum.sample.size()) return;
  // With a spare, those seconds may only be those of a failover.
  if (const world::Group& group = *baseline.design.system.find(fault.target);
      group.shards == 1 || group.shard_size() > 1)
    return;
  const double repair = seconds(baseline.design.assumptions.repair_time);
  for (const auto& [name, share] : mean_first_harm(runner, baseline, fault))
    if (const double known = stratum.yearly_downtime(name) / stratum.per_year();
        share * repair > 1.25 * known)
      for (Incident& incident : stratum.sample) incident.downtimes[name] += share * repair - known;
}

// Those of a role that get far more than their share of some group's calls, or whose trial has done far
// more harm than that of another.
Nodes prominent_nodes(const Baseline& baseline, const Stratum& stratum) {
  const Nodes& all = stratum.hazards[0].first.alike;
  std::set<core::NodeId> prominent;
  for (const outcome::Connection& connection : baseline.calm.outcome.connections) {
    std::map<core::NodeId, double> calls;
    double mean = 0;
    for (const outcome::Leg& leg : connection.legs)
      calls[leg.callee] += static_cast<double>(leg.calls);
    for (const core::NodeId node : all) mean += calls[node] / static_cast<double>(all.size());
    for (const core::NodeId node : all)
      if (calls[node] > 1.4 * mean + 4 * std::sqrt(mean)) prominent.insert(node);
  }
  for (const Incident& one : stratum.sample)
    for (const Incident& other : stratum.sample)
      for (const auto& [name, downtime] : one.downtimes)
        if (!all.empty() && downtime > 4 * other.downtime(name) + 2)
          prominent.insert(one.fault.victims[0]);
  return {prominent.begin(), prominent.end()};
}

Stratum narrowed_to(const Nodes& nodes, const world::World& world, Stratum stratum) {
  Hazard& hazard = stratum.hazards[0];
  hazard.per_year *=
      static_cast<double>(nodes.size()) / static_cast<double>(hazard.first.alike.size());
  hazard.first = with_victim(world, hazard.first, nodes[0]);
  hazard.first.alike = nodes;
  return stratum;
}

// Its trials had no repair, and all began at the same moment, so it is drawn anew. A few draws could
// all hit standbys, and so the nodes that matter most get draws of their own.
std::vector<Stratum> strata_to_draw(const Baseline& baseline, Stratum stratum) {
  const Nodes prominent = prominent_nodes(baseline, stratum);
  Nodes others;
  std::ranges::set_difference(stratum.hazards[0].first.alike, prominent,
                              std::back_inserter(others));
  stratum.sample.clear();
  if (prominent.empty() || others.empty()) return {stratum};
  const world::World& world = baseline.warm->world();
  std::vector parts{narrowed_to(prominent, world, stratum), narrowed_to(others, world, stratum)};
  parts[0].title += " (most used)";
  parts[1].title += " (less used)";
  return parts;
}

// Such as a primary and its monitor, or a log and its controller.
bool belong_together(const world::System& system, const Fault& one, const Fault& other) {
  const world::Group *a = system.find(one.target), *b = system.find(other.target);
  if (a == nullptr || b == nullptr) return false;
  return a == b || a->kind->descriptor.companion.kind == b->kind->name ||
         b->kind->descriptor.companion.kind == a->kind->name;
}

// Such as two zones that each have a replica.
bool take_different_copies(const world::System& system, const Fault& one, const Fault& other) {
  for (const core::NodeId a : one.victims)
    for (const core::NodeId b : other.victims)
      if (a != b && &group_of(system, a) == &group_of(system, b) && holds_data(group_of(system, a)))
        return true;
  return false;
}

}  // namespace

std::vector<Stratum> single_strata(Runner& runner, const Baseline& baseline,
                                   const std::vector<std::pair<Fault, Impact>>& singles) {
  const Design& design = baseline.design;
  const Assumptions& assumed = design.assumptions;
  std::vector<Stratum> strata;
  for (const auto& [fault, impact] : singles) {
    const auto units = static_cast<double>(std::max<std::size_t>(fault.alike.size(), 1));
    if (strata.empty() || strata.back().title != fault.title)
      strata.push_back({.title = fault.title,
                        .hazards = {{.first = fault,
                                     .per_year = units * failures_per_year(assumed, fault.type)}}});
    Stratum& stratum = strata.back();
    stratum.sample.push_back({.fault = fault, .impact = impact});
    stratum.sample.back().add(impact, seconds(assumed.repair_time));
    if (!impact.late_seconds.empty() && !stratum.late) stratum.late = impact;
    if (!impact.recovery) stratum.is_settled = true;
    stratum.may_fail_later |=
        (!impact.unmissed.empty() && !stratum.is_settled) || !impact.later_risk.empty() ||
        prepares_for_requests(design.system, impact.stopped_job) ||
        (impact.backlog && can_refuse_handlers(design.system, impact.backlog->broker));
  }
  std::vector<Stratum> all;
  for (Stratum& stratum : strata) {
    if (!stratum.is_settled) {
      std::ranges::move(strata_to_draw(baseline, stratum), std::back_inserter(all));
      continue;
    }
    weigh_by_calls(baseline, stratum);
    add_untried_shards(runner, baseline, stratum);
    all.push_back(std::move(stratum));
  }
  return all;
}

std::vector<Stratum> pair_strata(const Baseline& baseline, const std::vector<Stratum>& singles) {
  const world::World& world = baseline.warm->world();
  const double exposure = seconds(baseline.design.assumptions.repair_time) / kSecondsInYear;
  std::vector<Stratum> strata;
  Stratum copies{.title = "Two places that hold the same data fail"},
      others{.title = "Two other faults overlap"};
  for (const Stratum& earlier : singles)
    for (const Stratum& later : singles) {
      const Fault &first = earlier.hazards[0].first, &second = later.hazards[0].first;
      Hazard pair{.first = first,
                  .second = second,
                  .per_year = earlier.per_year() * exposure * later.per_year()};
      if (&earlier == &later)
        pair.per_year *= 1 - 1 / std::max(1.0, static_cast<double>(first.alike.size()));
      // Only two nodes of the same shard do more harm together than each does alone.
      if (const world::Group* const group = world.system().find(first.target);
          group != nullptr && first.target == second.target && group->shard_size() > 1)
        pair.per_year *=
            static_cast<double>(group->shard_size() - 1) / static_cast<double>(group->count - 1);
      if (pair.per_year == 0) continue;
      if (!belong_together(world.system(), first, second)) {
        (take_different_copies(world.system(), first, second) ? copies : others)
            .hazards.push_back(pair);
        continue;
      }
      const std::string title = overlap(world, first, second).title;
      auto stratum = std::ranges::find(strata, title, &Stratum::title);
      if (stratum == strata.end()) stratum = strata.insert(stratum, {.title = title});
      stratum->hazards.push_back(pair);
    }
  if (!copies.hazards.empty()) strata.push_back(copies);
  if (!others.hazards.empty()) strata.push_back(others);
  return strata;
}

}  // namespace review
