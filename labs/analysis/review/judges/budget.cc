#include "labs/analysis/review/judges/budget.h"

#include "labs/analysis/review/growth/grown_traffic.h"
#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/variants/after_peak.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

// Nodes that outstay a peak may be farther from their callees than those that are always there.
double price_of_cooldowns(Examination& examination) {
  const std::optional<Design> later = while_scaled_out(examination.design());
  if (!later) return 0;
  const LoadResult load =
      measure_briefly(examination.runner(), *later, examination.usual().point.rate);
  const double more = price_of_traffic(later->assumptions, load.usage) - examination.cost().traffic;
  return share_of_time_scaled_out(examination.design()) * std::max(0.0, more);
}

// What the peak of each week adds to a month's traffic and storage.
double price_of_peaks(Examination& examination) {
  if (&examination.peak() == &examination.usual()) return 0;
  Design busy = examination.design();
  busy.requirements.load = busy.requirements.peak;
  const std::vector<Soak>& soaks = examination.soaks();
  const Cost always = cost_of(busy, examination.peak(), soaks.size() > 1 ? &soaks.back() : nullptr);
  const Cost usual = examination.cost();
  const double share = busy.requirements.peak_seconds / kWeek;
  // A peak that never ended would soon only overwrite its keys, so each hour of it would seem cheap.
  busy.requirements.load = mean_load(examination.design().requirements);
  const double storage = cost_of(busy, examination.usual()).storage - usual.storage;
  return price_of_cooldowns(examination) +
         std::max(0.0, share * (always.traffic - usual.traffic) +
                           std::max(storage, share * (always.storage - usual.storage)));
}

}  // namespace

Judgment judge_budget(Examination& examination) {
  const Cost cost = examination.cost();
  const double excess = cost.total() - *examination.design().requirements.budget;
  const std::string storage =
      cost.storage > 0 ? ", " + wording::dollars(cost.storage) + " for storage" : "";
  return {.verdict = verdict_of(
              excess > 0 ? Status::missed : Status::met, wording::dollars(cost.total()),
              wording::dollars(cost.total()) + " a month: " +
                  strings::format_integer(servers_of(examination.design().system).size(), "node") +
                  storage + ", and " + wording::dollars(cost.traffic) + " for traffic.",
              cost.run),
          .shortfall = std::max(0.0, excess)};
}

std::string gap_in_bill(const std::string& messages) {
  return "But the messages " + messages + " were not all billed, since they outlast the run. " +
         kAdviceOnLongMessages;
}

// These are upper bounds, and so they are not on the bill.
std::string gap_in_later_costs(Examination& examination, const Soak& soak) {
  if (!soak.unbilled.empty()) return gap_in_bill(soak.unbilled);
  const Design& design = examination.design();
  const double dead_letters = soak.dead_bytes * kMonth / 1e9 * design.assumptions.storage_price;
  const double peaks = price_of_peaks(examination);
  // Logs and old versions, beside the rows that are billed.
  const double logs = std::max(0.0, soak.disk_bytes - (soak.new_bytes + soak.dead_bytes) * kMonth) /
                      1e9 * design.assumptions.storage_price;
  const double farther =
      price_of_traffic(design.assumptions, traffic_of_farther_calls(design, examination.usual()));
  if (examination.cost().total() + farther + soak.further_dollars + soak.aftermath_dollars +
          dead_letters + peaks + logs <=
      design.requirements.budget)
    return "";
  std::vector<std::string> doubts;
  if (soak.further_dollars > 0)
    doubts.push_back(
        "the traffic keeps growing, and may cost " + wording::dollars(soak.further_dollars) +
        " more in the first month. Look for messages or answers that grow with the data.");
  if (soak.aftermath_dollars > 0)
    doubts.push_back(
        "the traffic that follows a rare request may cost " +
        wording::dollars(soak.aftermath_dollars) +
        " more. Look for a cache that has to fill again, or for work that is left to a timer.");
  if (farther >= 0.5)
    doubts.push_back("the calls of a timer may cost " + wording::dollars(farther) +
                     " more, since its few runs may have gone to the nearest node. Put both groups "
                     "in one zone, or raise the budget.");
  if (dead_letters > 0)
    doubts.push_back("a month of dead letters may cost " + wording::dollars(dead_letters) +
                     " more. Keep large values out of messages, or raise the budget.");
  if (logs > 0)
    doubts.push_back("the disks keep filling with more than their rows, which may cost " +
                     wording::dollars(logs) + " more. Compact logs sooner, or raise the budget.");
  if (peaks > 0)
    doubts.push_back(wording::time(from_seconds(design.requirements.peak_seconds)) +
                     " of the peak in each week may cost " + wording::dollars(peaks) +
                     " more. Raise the budget.");
  return doubts.empty() ? "" : "But " + strings::join(doubts, " Also, ");
}

std::string premises_of_budget(Examination& examination) {
  const double peaks = price_of_peaks(examination);
  if (peaks < 1) return "";
  return " The peak adds at most " + wording::dollars(peaks) + " a month, if it lasts " +
         wording::time(from_seconds(examination.design().requirements.peak_seconds)) +
         " in each week.";
}

}  // namespace review
