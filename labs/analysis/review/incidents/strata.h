// The incidents of a year, in classes that are each sampled by themselves (Cochran, Sampling Techniques, 1977,
// chapter 5).
#pragma once
#include "labs/analysis/review/incidents/faults.h"
#include "labs/analysis/review/runs/inflows.h"

namespace review {

struct Incident {
  Fault fault;
  Impact impact;
  std::map<std::string, double> downtimes{};  // In seconds, by class of requests.
  std::map<std::string, double>
      graces{};  // Likewise: what those leave out until something expires.

  std::map<std::string, Downtime> aftermath{};  // Of the repair.

  // What goes on failing does so until the repair. If that begins only when something expires, the
  // trial has met it at its freshest. In the long run, any part of its life is left, or even none.
  void add(const Impact& phase, double repair_seconds) {
    const double longest = seconds(phase.onset) * phase.onset_factor;
    const double grace = longest <= repair_seconds
                             ? longest / 2
                             : repair_seconds * (1 - repair_seconds / longest / 2);
    for (const auto& [name, downtime] : phase.downtimes) {
      downtimes[name] += downtime.seconds + downtime.lasting_share * (repair_seconds - grace);
      graces[name] += downtime.lasting_share * grace / phase.onset_factor;
    }
  }
  // What fails even after the repair is estimated to need another one.
  void add_aftermath(const Impact& phase, double repair_seconds) {
    add(phase, repair_seconds);
    aftermath = phase.downtimes;
  }
  double downtime(const std::string& name) const {
    return downtimes.contains(name) ? downtimes.at(name) : 0;
  }
};

// One fault, or two that overlap.
struct Hazard {
  Fault first;
  std::optional<Fault> second{};
  double per_year = 0;
};

struct Stratum {
  std::string title;
  std::vector<Hazard> hazards{};  // Each draw takes one, by its rate.
  std::vector<Incident> sample{};
  // The trial of this fault, if it has `late_seconds`. Each draw adds those.
  std::optional<Impact> late{};
  bool is_settled = false;  // Some incident of it lasts until the repair, so chance hardly matters.
  bool may_fail_later = false;  // Than its trials have lasted, but before the repair.

  double size() const { return static_cast<double>(sample.size()); }
  bool has_pairs() const { return hazards.front().second.has_value(); }
  double per_year() const {
    double sum = 0;
    for (const Hazard& hazard : hazards) sum += hazard.per_year;
    return sum;
  }
  double yearly_downtime(const std::string& name) const {
    double mean = 0;
    for (const Incident& incident : sample) mean += incident.downtime(name) / size();
    return per_year() * mean;
  }
  double variance(const std::string& name) const {  // Of that.
    double squares = 0;
    for (const Incident& incident : sample) {
      const double deviation = per_year() * incident.downtime(name) - yearly_downtime(name);
      squares += deviation * deviation;
    }
    return sample.size() < 2 ? 0 : squares / (size() - 1) / size();
  }
  // No run shows that an outage ends which has outlasted its repair. At worst it takes a week.
  double unended_downtime(const std::string& name) const {
    double share = 0;
    for (const Incident& incident : sample)
      if (incident.aftermath.contains(name))
        share += incident.aftermath.at(name).lasting_share / size();
    return per_year() * share * kWeek;
  }
  // What the incidents add if they all strike just before an expiry.
  double yearly_grace(const std::string& name) const {
    double mean = 0;
    for (const Incident& incident : sample)
      if (incident.graces.contains(name)) mean += incident.graces.at(name) / size();
    return per_year() * mean;
  }
  // The most that pairs which no draw has met could add. By the rule of three, n draws without an
  // outage show only that fewer than 3 in n have one.
  double unseen_downtime(double repair_seconds, const std::string& name = kAllRequests) const {
    if (may_fail_later) return std::max(0.0, per_year() * repair_seconds - yearly_downtime(name));
    if (!has_pairs() || (hazards.size() == 1 && !sample.empty())) return 0;
    return per_year() * repair_seconds / 2 * 3 / std::max(3.0, size());
  }
};

// From the trials of single faults. Those that chance decides are left without a sample.
std::vector<Stratum> single_strata(Runner& runner, const Baseline& baseline,
                                   const std::vector<std::pair<Fault, Impact>>& singles);
// A second fault strikes before the first is repaired. Faults that belong together get strata of their
// own, since they are the likeliest to do harm. All other pairs are the last stratum.
std::vector<Stratum> pair_strata(const Baseline& baseline, const std::vector<Stratum>& singles);

}  // namespace review
