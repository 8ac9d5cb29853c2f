#include "labs/analysis/review/incidents/screening.h"

#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr double kLightRate = 100;

using Harm = HarmCounts;  // Also by subscriber.

struct FirstSeconds {
  Harm harm{};  // What has failed or still waits.
  std::uint64_t events = 0;
};

FirstSeconds watch_first_seconds(const Baseline& baseline, const Fault& fault) {
  Experiment experiment = *baseline.warm;
  experiment.set_pace({.floor = experiment.pace().floor, .ceiling = kLightRate});
  const core::Time began = experiment.now();
  experiment.give(fault.command);
  experiment.run_for(3s);
  FirstSeconds seen{.events =
                        experiment.world().event_count() - baseline.warm->world().event_count()};
  for (const auto& [name, requests] :
       request_classes(experiment.account().between(began, began + 2s)))
    seen.harm[name] = {.all = static_cast<double>(requests.offered()),
                       .harmed = static_cast<double>(requests.failed + requests.open)};
  for (const outcome::Subscription& messages :
       experiment.account().subscriptions(began, experiment.now()))
    seen.harm[messages.subscriber].harmed += static_cast<double>(messages.waiting + messages.lost);
  return seen;
}

std::vector<Harm> first_harms(Runner& runner, const Baseline& baseline,
                              const std::vector<Fault>& faults) {
  return runner.map(faults,
                    [&](const Fault& fault) { return watch_first_seconds(baseline, fault).harm; });
}

}  // namespace

void add_worst_victims(Runner& runner, const Baseline& baseline, FaultType type,
                       std::vector<Fault>& faults) {
  const double events = baseline.design.assumptions.soak_events * 1e6 / 2;
  const auto is_listed = [&](const Fault& fault) {
    return std::ranges::count(faults, fault.command, &Fault::command) > 0;
  };
  std::vector<Fault> others = every_fault(baseline.warm->world(), type);
  std::erase_if(others, [&](const Fault& fault) {
    return is_listed(fault) || std::ranges::count(faults, fault.title, &Fault::title) == 0;
  });
  if (events == 0 || others.empty()) return;
  // If not all are affordable, it takes a random sample. Pairs within a group come first.
  std::ranges::sort(others, {}, [&](const Fault& fault) {
    const bool spans_groups =
        group_of(baseline.warm->system(), fault.victims.front()).name != fault.target;
    return std::tuple(spans_groups, core::derive_seed(0, fault.command), fault.title);
  });
  const auto affordable =
      static_cast<std::size_t>(events) / (1000 + watch_first_seconds(baseline, others[0]).events);
  others.resize(std::min(others.size(), affordable));
  std::vector<Harm> harms = first_harms(runner, baseline, others);

  // Each class has its own worst victim, so that the harm to a frequent one hides none.
  std::map<std::pair<std::string, std::string>, std::size_t> worst;  // By title and class.
  for (std::size_t i = 0; i < others.size(); ++i)
    for (const auto& [name, count] : harms[i]) {
      if (count.harmed == 0) continue;
      std::size_t& known = worst.try_emplace({others[i].title, name}, i).first->second;
      if (count.harmed > harms[known][name].harmed) known = i;
    }
  std::map<std::string, Harm> of_listed;  // By command.
  for (const auto& [which, index] : worst) {
    const auto is_as_bad = [&, &which = which, index = index](const Fault& listed) {
      if (listed.title != which.first) return false;
      if (!of_listed.contains(listed.command))
        of_listed[listed.command] = watch_first_seconds(baseline, listed).harm;
      return 2 * of_listed[listed.command][which.second].harmed >=
             harms[index][which.second].harmed;
    };
    if (std::ranges::none_of(faults, is_as_bad))
      faults.insert(std::ranges::find(faults, which.first, &Fault::title) + 1, others[index]);
  }
}

void add_successors(const Baseline& baseline, std::vector<Fault>& pairs) {
  const world::World& world = baseline.warm->world();
  for (const Fault& first : faults_of(world, FaultType::node_dies, baseline.calm.outcome)) {
    Experiment experiment = *baseline.warm;
    experiment.give(first.command);
    experiment.run_for(4s);
    const outcome::Outcome after =
        experiment.account().between(experiment.now() - 3s, experiment.now());
    for (const Fault& second : faults_of(world, FaultType::node_dies, after)) {
      Fault pair = overlap(world, first, second);
      if (second.target == first.target ||
          std::ranges::count(pairs, pair.victims, &Fault::victims) > 0)
        continue;
      // Those with the same title stand together.
      auto like = std::ranges::find(pairs, overlap(world, second, first).title, &Fault::title);
      if (like != pairs.end()) pair.title = like->title;
      else like = std::ranges::find(pairs, pair.title, &Fault::title);
      pairs.insert(like == pairs.end() ? like : like + 1, std::move(pair));
    }
  }
}

std::string find_partial_loss(Runner& runner, const Baseline& baseline, FaultType type) {
  const world::World& world = baseline.warm->world();
  std::vector<Fault> parts;
  for (const Fault& whole : faults_of(world, type))
    for (const world::Group& group : world.system().groups) {
      Fault part{.title = wording::group(group.name) + " in " + whole.target};
      std::ranges::set_intersection(whole.victims, nodes_of(world.system(), group.name),
                                    std::back_inserter(part.victims));
      // Single nodes have had their trials.
      if (part.victims.size() > 1 && part.victims != whole.victims) parts.push_back(part);
    }
  const auto title_if_harmful = [&](const Fault& part) {
    Experiment experiment = *baseline.warm;
    experiment.set_pace({.floor = experiment.pace().floor, .ceiling = kLightRate});
    experiment.give("crash " + selector_of(world, part.victims));
    experiment.run_for(baseline.patience);
    const LoadResult later = measure_window(experiment, baseline.design, baseline.quiet);
    return is_worse(later.outcome, baseline.calm.outcome) ? part.title : "";
  };
  for (std::string& title : runner.map(parts, title_if_harmful))
    if (!title.empty()) return std::move(title);
  return "";
}

std::map<std::string, double> mean_first_harm(Runner& runner, const Baseline& baseline,
                                              const Fault& fault) {
  constexpr std::uint64_t kEvents = 5'000'000;
  // Slow requests are still open without any fault.
  FirstSeconds calm = watch_first_seconds(baseline, {.command = "mark no fault"});
  const std::size_t step = 1 + fault.alike.size() * calm.events / kEvents;
  std::vector<Fault> faults;
  for (std::size_t i = 0; i < fault.alike.size(); i += step)
    faults.push_back(with_victim(baseline.warm->world(), fault, fault.alike[i]));
  std::map<std::string, double> shares;
  for (const Harm& harm : first_harms(runner, baseline, faults))
    for (const auto& [name, count] : harm)
      shares[name] +=
          (count.share() - calm.harm[name].share()) / static_cast<double>(faults.size());
  return shares;
}

}  // namespace review
