#include "labs/analysis/review/incidents/screening.h"

namespace review {
namespace {

using namespace std::chrono_literals;

struct FirstSeconds {
  std::uint64_t harm = 0;  // Requests and messages that have failed or still wait.
  std::uint64_t events = 0;
};

FirstSeconds watch_first_seconds(const Baseline& baseline, const Fault& fault) {
  Experiment experiment = *baseline.warm;
  experiment.set_pace({.floor = experiment.pace().floor, .ceiling = 100});
  const core::Time began = experiment.now();
  experiment.give(fault.command);
  experiment.run_for(3s);
  const outcome::Requests requests = experiment.requests(began, began + 2s);
  FirstSeconds seen{requests.failed + requests.open,
                    experiment.world().event_count() - baseline.warm->world().event_count()};
  for (const outcome::Subscription& messages :
       experiment.account().subscriptions(began, experiment.now()))
    seen.harm += messages.waiting + messages.lost;
  return seen;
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
  // If not all are affordable, it takes a random sample.
  std::ranges::sort(others, {}, [](const Fault& fault) {
    return std::pair(core::derive_seed(0, fault.command), fault.title);
  });
  const auto affordable =
      static_cast<std::size_t>(events) / (1000 + watch_first_seconds(baseline, others[0]).events);
  others.resize(std::min(others.size(), affordable));
  const auto harm_of = [&](const Fault& fault) {
    return watch_first_seconds(baseline, fault).harm;
  };
  const std::vector<std::uint64_t> harms = runner.map(others, harm_of);

  std::map<std::string, std::size_t> worst;  // By title.
  for (std::size_t i = 0; i < others.size(); ++i)
    if (harms[i] > (worst.contains(others[i].title) ? harms[worst[others[i].title]] : 0))
      worst[others[i].title] = i;
  for (const auto& entry : worst) {
    const auto is_as_bad = [&](const Fault& listed) {
      return listed.title == entry.first && 2 * harm_of(listed) >= harms[entry.second];
    };
    if (std::ranges::none_of(faults, is_as_bad))
      faults.insert(std::ranges::find(faults, entry.first, &Fault::title) + 1,
                    others[entry.second]);
  }
}

}  // namespace review
