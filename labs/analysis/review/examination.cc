#include "labs/analysis/review/examination.h"

#include "labs/analysis/review/incidents/fault_timing.h"
#include "labs/analysis/review/incidents/screening.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/trials/effects.h"
#include "labs/analysis/review/trials/worst_case.h"
#include "labs/analysis/review/variants/after_peak.h"
#include "labs/analysis/review/wording.h"
#include "mechanisms/interfaces/endpoint/versions.h"

namespace review {
namespace {

void add_lost_messages(Trial& trial) {
  if (trial.impact.lost_messages > (trial.loss ? trial.loss->lost : 0))
    trial.loss = WriteLoss{.lost = trial.impact.lost_messages, .run = trial.impact.run};
}

std::vector<Fault> faults_to_try(const Baseline& start, FaultType type) {
  std::vector<Fault> faults = distinct_faults(start.warm->world(), type, start.calm.outcome);
  if (type == FaultType::two_nodes_die) add_successors(start, faults);
  return faults;
}

// Among trials with the same title, the verdict and the table quote the first.
std::vector<Trial> worst_of_each_first(std::vector<Trial> trials) {
  for (auto first = trials.begin(); first != trials.end();) {
    const auto last = std::find_if(first, trials.end(), [&](const Trial& trial) {
      return trial.fault.title != first->fault.title;
    });
    std::ranges::stable_sort(first, last, std::greater(), [](const Trial& trial) {
      return std::pair(trial.impact.outage().value_or(core::Duration::max()),
                       trial.impact.outcome.all.failed_share());
    });
    first = last;
  }
  return trials;
}

// For each group, the fault that has left one of its nodes busiest.
std::vector<Fault> hardest_faults(const world::System& system, const std::vector<Trial>& trials) {
  std::set<const Trial*> hardest;
  for (const world::Group& group : system.groups)
    if (!is_users(group) && !trials.empty())
      hardest.insert(&*std::ranges::max_element(trials, {}, [&](const Trial& trial) {
        return busiest_in(trial.impact.outcome, group.name).utilization;
      }));
  std::vector<Fault> faults;
  for (const Trial* const trial : hardest) faults.push_back(trial->fault);
  return faults;
}

std::vector<Trial> try_each(Runner& runner, const Baseline& start, const std::vector<Fault>& faults,
                            const std::string& occasion) {
  return runner.map(faults, [&](const Fault& fault) {
    Trial trial{.fault = fault, .impact = {}};
    trial.fault.title += occasion;
    trial.impact = try_fault(start, trial.fault);
    try_other_moments(start, trial.fault, trial.impact);
    if (!trial.impact.is_lasting() && !start.design.requirements.survival->may_lose_writes &&
        start.write_rate > 0 && endangers_data(start.warm->system(), fault))
      trial.loss = count_lost_writes(runner, start.design, start, fault, trial.impact);
    add_lost_messages(trial);
    return trial;
  });
}

}  // namespace

const std::vector<LoadResult>& Examination::required_loads() {
  if (!loads_.empty()) return loads_;
  std::vector<double> rates{design_.requirements.load};
  if (design_.requirements.peak > rates[0] && rates[0] < design_.assumptions.simulated_rate)
    rates.push_back(design_.requirements.peak);
  loads_ = runner_.map(rates,
                       [&](double rate) { return measure_required_load(runner_, design_, rate); });
  return loads_;
}

const Baseline& Examination::baseline() {
  if (!baseline_) baseline_.emplace(runner_, design_, usual());
  return *baseline_;
}

const Baseline& Examination::peak_baseline() {
  if (!peak_baseline_) peak_baseline_.emplace(runner_, design_, peak());
  return *peak_baseline_;
}

const std::vector<Trial>& Examination::trials(FaultType type) {
  if (trials_.contains(type)) return trials_[type];
  const Baseline& start = baseline();
  const auto run_trial = [&](const Fault& fault) {
    Trial trial{.fault = fault, .impact = try_fault(start, fault, is_thorough_)};
    if (type != FaultType::slow && type != FaultType::cut_off) {
      try_real_rate(start, fault, trial.impact);
      if (design_.requirements.survival) try_other_moments(start, fault, trial.impact);
    }
    if ((is_thorough_ || design_.requirements.survival) && start.write_rate > 0 &&
        endangers_data(start.warm->system(), fault))
      trial.loss = count_lost_writes(runner_, design_, start, fault, trial.impact);
    add_lost_messages(trial);
    return trial;
  };
  std::vector<Fault> faults = faults_to_try(start, type);
  if (design_.requirements.survival ||
      (design_.requirements.availability && type == FaultType::node_dies))
    add_worst_victims(runner_, start, type, faults);
  std::vector<Trial> tried = runner_.map(faults, run_trial);
  if (design_.requirements.survival &&
      (type == FaultType::zone_lost || type == FaultType::region_lost))
    lose_leaders_together(runner_, start, tried);
  return trials_[type] = worst_of_each_first(std::move(tried));
}

const std::vector<Trial>& Examination::trials_at_peak(FaultType type) {
  if (peak_trials_.contains(type)) return peak_trials_[type];
  const std::vector<Fault> faults = design_.requirements.peak > kCostlyPeak
                                        ? hardest_faults(design_.system, trials(type))
                                        : faults_to_try(peak_baseline(), type);
  std::vector<Trial> tried = try_each(runner_, peak_baseline(), faults, " at the peak");
  if (has_adapted(*baseline().warm, *peak_baseline().warm)) {
    Baseline rising = baseline();
    rising.surge = design_.requirements.peak / design_.requirements.load;
    std::ranges::move(try_each(runner_, rising, faults_to_try(rising, type), " before the peak"),
                      std::back_inserter(tried));
  }
  return peak_trials_[type] = worst_of_each_first(std::move(tried));
}

const AvailabilityResult& Examination::availability() {
  if (availability_) return *availability_;
  std::vector<std::pair<Fault, Impact>> singles;
  for (const FaultType type : {FaultType::node_dies, FaultType::zone_lost, FaultType::region_lost})
    if (failures_per_year(design_.assumptions, type) > 0)
      for (const Trial& trial : trials(type)) singles.emplace_back(trial.fault, trial.impact);
  AvailabilityResult result = estimate_availability(runner_, baseline(), usual(), singles);
  if (&peak() == &usual()) return availability_.emplace(std::move(result));
  if (design_.requirements.availability && peak().point.holds &&
      faults_at_peak_matter(design_, result.figures)) {
    Design busy = written_;
    busy.requirements.load = busy.requirements.peak;
    busy.requirements.survival.reset();
    endless_peak_ = std::make_unique<Examination>(runner_, busy);
    endless_peak_->loads_ = {peak()};
  }
  add_peak(design_.requirements, peak(),
           endless_peak_ ? &endless_peak_->availability().figures : nullptr, result);
  return availability_.emplace(std::move(result));
}

Examination* Examination::endless_peak() {
  availability();
  return endless_peak_.get();
}

const Causes& Examination::wrong_effects(core::Weakness hazard) {
  if (wrong_effects_.contains(hazard)) return wrong_effects_[hazard];
  Causes causes;
  if (const Finding found = search_hazard(runner_, design_, hazard, is_thorough_); found.is_broken)
    causes.push_back({.weakness = {hazard, found.store, found.sentence, found.run}});
  return wrong_effects_[hazard] = std::move(causes);
}

const std::vector<Examination::Variant>& Examination::worst_cases() {
  if (worst_cases_) return *worst_cases_;
  std::vector<Variant> variants;
  for (const WorstCase& worst : worst_cases_of(runner_, design_, usual())) {
    auto variant = worst.design ? std::make_unique<Examination>(runner_, *worst.design) : nullptr;
    if (variant != nullptr && worst.is_last) variant->worst_cases_.emplace();
    variants.push_back({std::move(variant), worst.gap, worst.is_only_for_misses, worst.only_topic});
  }
  return worst_cases_.emplace(std::move(variants));
}

const std::vector<Examination::Variant>& Examination::other_occasions() {
  if (occasions_) return *occasions_;
  std::vector<Variant>& stages = occasions_.emplace();
  // A lower peak can be the harder one, if it stays below the threshold of an autoscaler.
  for (const double peak : design_.requirements.lower_peaks) {
    Design milder = design_;
    milder.requirements.peak = peak;
    milder.requirements.lower_peaks.clear();
    stages.push_back({std::make_unique<Examination>(runner_, milder),
                      "This verdict is for the peak of " + wording::rate(peak) + "."});
  }
  for (const auto& [design, occasion] : designs_after_peak(design_, usual(), peak())) {
    auto later = std::make_unique<Examination>(runner_, design);
    later->worst_cases_.emplace();
    later->occasions_.emplace();
    stages.push_back({std::move(later), occasion});
  }
  if (written_.text == design_.text) return stages;
  const std::string advice = " To review only the new version, make that version 1.";
  world::System old = written_.system;
  for (world::Group& group : old.groups) change_settings(group, {{versions::kWantedSetting, "1"}});
  stages.push_back(
      {std::make_unique<Examination>(runner_, with_system(written_, old)),
       "This verdict is for version 1, which serves until the release has succeeded." + advice});
  auto rollout = std::make_unique<Examination>(runner_, written_);
  rollout->design_ = written_;
  rollout->worst_cases_.emplace();  // Those of both versions are tried anyway.
  stages.push_back(
      {std::move(rollout),
       "This happens during the release, while nodes restart and both versions serve." + advice});
  return stages;
}

const std::vector<Soak>& Examination::soaks() {
  if (soaks_) return *soaks_;
  std::vector<LoadResult> loads = required_loads();
  if (!peak().point.holds) loads.pop_back();
  if (!usual().point.holds || usual().point.load_run.is_estimate()) return soaks_.emplace();
  return soaks_.emplace(run_soaks(runner_, design_, loads));
}

const LoadResult& Examination::settled(const LoadResult& trial) const {
  constexpr double kSlower = 1.15;
  const auto index = static_cast<std::size_t>(&trial - loads_.data());
  if (!soaks_ || index >= soaks_->size() || soaks_->front().settles_after == core::Duration{})
    return trial;
  const LoadResult& soak = (*soaks_)[index].load;
  return soak.point.holds && soak.tail.ms > kSlower * trial.tail.ms ? soak : trial;
}

const std::vector<OtherSeed>& Examination::other_seeds(const LoadResult& trial) {
  const double rate = trial.point.rate;
  if (!other_seeds_.contains(rate))
    other_seeds_.emplace(rate, try_other_seeds(runner_, design_, trial));
  return other_seeds_.at(rate);
}

Cost Examination::cost() {
  Cost cost = cost_of(design_, usual());
  if (cost.total() <= design_.requirements.budget && !soaks().empty())
    cost = cost_of(design_, usual(), &soaks().front());
  if (availability_) cost.outages = cost_of_outages(cost, availability_->figures.of_all);
  return cost;
}

}  // namespace review
