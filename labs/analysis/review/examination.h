// All that is measured of one design. Each measurement is made when it is first asked for, so that
// trying a fix for one requirement costs only the runs that decide it.
#pragma once
#include "labs/analysis/review/incidents/availability.h"
#include "labs/analysis/review/incidents/fault_diagnosis.h"
#include "labs/analysis/review/trials/other_seeds.h"
#include "labs/analysis/review/trials/soak.h"

namespace review {

class Examination {
 public:
  // `is_thorough`: it also measures what no verdict depends on, and shrinks the runs that it finds.
  Examination(Runner& runner, Design design, bool is_thorough = false)
      : runner_(runner),
        written_(std::move(design)),
        design_(in_running_versions(written_)),
        is_thorough_(is_thorough) {}

  Runner& runner() const { return runner_; }
  const Design& design() const { return design_; }
  const Design& written_design() const { return written_; }  // A fix starts from this one.
  bool is_thorough() const { return is_thorough_; }

  const LoadResult& usual() { return required_loads().front(); }
  const LoadResult& peak() { return required_loads().back(); }
  const Baseline& baseline();
  const Baseline& peak_baseline();  // The peak must hold.
  const std::vector<Trial>& trials(FaultType type);
  const std::vector<Trial>& trials_at_peak(FaultType type);  // Which must hold.
  const AvailabilityResult& availability();
  // Of this design with its peak as its usual load. Null unless that matters for the availability.
  Examination* endless_peak();
  const Causes& wrong_effects(core::Weakness hazard);  // One of world::hazards_of() the system.
  Cost cost();
  // At the usual load and at the peak, as far as they hold in their own trials.
  const std::vector<Soak>& soaks();
  // For usual() or peak(): its soak instead, if that is known, and the system is slower once it has settled.
  const LoadResult& settled(const LoadResult& trial) const;
  const std::vector<OtherSeed>& other_seeds(const LoadResult& trial);
  // Of trials/worst_case.h.
  struct Variant {
    std::unique_ptr<Examination> examination{};  // Null if it cannot be run.
    std::string gap{};
    bool is_only_for_misses = false;
    std::optional<Topic> only_topic{};  // It says nothing about the other requirements.
  };
  const std::vector<Variant>& worst_cases();
  // The other runs have the highest peak, and each new version from the start. These are for the rest of the time.
  const std::vector<Variant>& other_occasions();

  // What has been asked for so far.
  const std::map<FaultType, std::vector<Trial>>& known_trials() const { return trials_; }
  const std::map<FaultType, std::vector<Trial>>& known_peak_trials() const { return peak_trials_; }
  const std::optional<AvailabilityResult>& known_availability() const { return availability_; }
  const std::optional<std::vector<Soak>>& known_soaks() const { return soaks_; }

 private:
  const std::vector<LoadResult>& required_loads();

  Runner& runner_;
  Design written_, design_;
  bool is_thorough_;
  std::vector<LoadResult> loads_;
  std::optional<Baseline> baseline_, peak_baseline_;
  std::map<FaultType, std::vector<Trial>> trials_, peak_trials_;
  std::optional<AvailabilityResult> availability_;
  std::unique_ptr<Examination> endless_peak_;
  std::map<core::Weakness, Causes> wrong_effects_;
  std::optional<std::vector<Variant>> worst_cases_, occasions_;
  std::map<double, std::vector<OtherSeed>> other_seeds_;  // By rate.
  std::optional<std::vector<Soak>> soaks_;
};

}  // namespace review
