#include "labs/analysis/review/fault_table.h"

#include <cmath>

#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using Harm = FaultResult::Harm;

std::string lasting_errors(const Impact& impact) {
  if (impact.lasting_share > 0.97) return "all down";
  std::vector<std::string> down;
  std::uint64_t explained = 0;  // Failures.
  for (const auto& [endpoint, tally] : impact.endpoints) {
    if (tally.failed_share() < 0.75) continue;
    down.push_back(endpoint);
    explained += tally.failed;
  }
  return 5 * explained <= 4 * impact.requests.failed || down.size() > 2
             ? wording::percent(impact.lasting_share) + " errors"
             : "no " + strings::join_list(down, "or");
}

// A subscriber that handles far fewer messages than it did.
std::string late_subscriber(const Baseline& baseline, const Impact& impact) {
  const world::System& system = baseline.calm.system;
  for (const world::Group& group : system.groups) {
    const auto rate_in = [&](const Usage& usage) {
      double answers = 0;
      for (const core::NodeId node : nodes_of(system, group.name))
        answers += usage.nodes[node].answers;
      return answers / seconds(usage.length);
    };
    if (std::ranges::any_of(group.connections, &core::Connection::subscribes) &&
        rate_in(impact.usage) < 0.4 * rate_in(baseline.calm.usage))
      return group.name;
  }
  return "";
}

std::pair<Harm, std::string> notice_of(const Baseline& baseline, const Trial& trial) {
  const Impact& impact = trial.impact;
  if (!impact.recovery) return {Harm::severe, lasting_errors(impact)};
  if (trial.loss && trial.loss->lost > 0)
    return {Harm::severe, strings::format_count(lost_in_full(*trial.loss), "write") + " lost"};
  if (impact.recovery > core::Duration{})
    return {Harm::some, wording::time(*impact.recovery) + " of errors"};
  const double p99 = latency_ms(impact.requests, 0.99);
  if (std::isfinite(p99) && p99 > 1.5 * latency_ms(baseline.calm.requests, 0.99) + 20)
    return {Harm::some, "p99 " + wording::milliseconds(p99)};
  const std::string late = late_subscriber(baseline, impact);
  return {Harm::none, late.empty() ? "nothing" : late + " is late"};
}

std::string detail_of(const Trial& trial, const FaultResult& result) {
  const Impact& impact = trial.impact;
  std::string text = trial.fault.title + ". ";
  text += impact.detection ? "Another node notices after " + wording::time(*impact.detection) + ". "
                           : "No node reports it. ";
  if (!impact.recovery)
    text += wording::percent(impact.lasting_share) + " of the requests go on failing" +
            wording::because(impact.requests.reason);
  else if (impact.recovery > core::Duration{})
    text += "Requests fail for " + wording::time(*impact.recovery) +
            wording::because(impact.requests.reason);
  else
    text += "It causes no errors in " + wording::time(impact.usage.length) + ", and p99 is " +
            wording::milliseconds(latency_ms(impact.requests, 0.99)) + ".";
  if (result.lost_writes)
    text += " Acknowledged writes lost: " +
            (result.lost_writes == 0u ? "none" : strings::format_integer(*result.lost_writes)) +
            ".";
  return text;
}

FaultResult result_of(const Baseline& baseline, const Trial& trial) {
  const auto [harm, notice] = notice_of(baseline, trial);
  FaultResult result{.type = trial.fault.type,
                     .target = trial.fault.target,
                     .harm = harm,
                     .notice = notice,
                     .detection = trial.impact.detection,
                     .recovery = trial.impact.outage(),
                     .run = trial.impact.run};
  if (trial.loss && trial.loss->is_measured()) {
    result.lost_writes = lost_in_full(*trial.loss);
    result.loss_run = trial.loss->run;
  }
  result.detail = detail_of(trial, result);
  return result;
}

}  // namespace

std::vector<FaultResult> fault_table(Examination& examination) {
  const auto badness = [](const FaultResult& result) {
    return std::tuple(result.harm, result.recovery.value_or(core::Duration::max()),
                      result.detection);
  };
  std::vector<FaultResult> table;
  for (const auto& [type, trials] : examination.known_trials())
    for (const Trial& trial : trials) {
      FaultResult result = result_of(examination.baseline(), trial);
      if (table.empty() || table.back().type != type || table.back().target != result.target)
        table.push_back(std::move(result));
      else if (badness(result) > badness(table.back())) table.back() = std::move(result);
    }
  return table;
}

std::string describe_spike(const Spike& spike) {
  const LoadPoint& point = spike.during.point;
  if (point.holds)
    return "At " + wording::rate(point.rate) +
           ", nothing gives way: " + wording::group(point.busiest) + " is " +
           wording::percent(point.utilization) + " busy.";
  const std::optional<core::Duration> recovery = spike.after.recovery;
  return diagnose_overload(spike.during).weakness.sentence + " When the load is back to normal, " +
         (!recovery                     ? "requests go on failing."
          : recovery > core::Duration{} ? "errors end after " + wording::time(*recovery) + "."
                                        : "so is the service.");
}

}  // namespace review
