#include "labs/analysis/review/fault_table.h"

#include <cmath>

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using Harm = FaultResult::Harm;

std::string lasting_errors(const Impact& impact) {
  const outcome::Requests& all = impact.outcome.all;
  if (all.failed == 0) return "overloaded";
  if (impact.needs_job) return "errors during a job";
  if (all.failed_share() > 0.97) return "all down";
  std::vector<std::string> down;
  std::uint64_t explained = 0;  // Failures.
  for (const auto& [endpoint, tally] : impact.outcome.endpoints) {
    if (tally.failed_share() < 0.95) continue;
    down.push_back(endpoint);
    explained += tally.failed;
  }
  return 5 * explained <= 4 * all.failed || down.size() > 2
             ? wording::percent(worst_failures(impact.outcome).requests.failed_share()) + " errors"
             : "no " + strings::join_list(down, "or");
}

std::pair<Harm, std::string> notice_of(const LoadResult& calm, const Trial& trial) {
  const Impact& impact = trial.impact;
  if (!impact.recovery)
    return {Harm::severe, (impact.onset > core::Duration{} || impact.gets_worse ? "later: " : "") +
                              lasting_errors(impact)};
  if (trial.loss && trial.loss->lost > 0)
    return {Harm::severe, strings::format_count(trial.loss->lost, "write") + " lost"};
  if (impact.backlog) return {Harm::severe, "backlog grows"};
  if (!impact.stopped_job.empty()) return {Harm::severe, "a timer stops"};
  if (impact.recovery > core::Duration{})
    return {Harm::some, wording::time(*impact.recovery) + " of errors"};
  if (impact.slow_tail) return {Harm::some, "stays slow"};
  for (const auto& [name, share] : {std::pair{"p99 ", 0.99}, {"median ", 0.5}})
    if (const double ms = latency_ms(impact.outcome.all, share);
        std::isfinite(ms) && ms > 1.5 * latency_ms(calm.outcome.all, share) + 20)
      return {Harm::some, name + wording::milliseconds(ms)};
  const auto is_behind = [](const outcome::Subscription& messages) {
    return 2 * messages.processed < messages.published;
  };
  if (std::ranges::any_of(impact.outcome.subscriptions, is_behind))
    return {Harm::some, "messages wait"};
  if (!impact.fallback.empty()) return {Harm::some, "a fallback"};
  return {Harm::none, "nothing"};
}

std::string detail_of(const Trial& trial, const FaultResult& result) {
  const Impact& impact = trial.impact;
  std::string text = trial.fault.title + ". ";
  text += impact.detection ? "Another node notices after " + wording::time(*impact.detection) + ". "
                           : "No node reports it. ";
  if (impact.repaired_after) text += describe_repair(impact);
  else if (impact.is_lasting())
    text += strings::capitalize(describe_harm(impact)) + " until the repair" +
            wording::because(impact.outcome.all.reason);
  else if (impact.recovery > core::Duration{})
    text += "Requests fail for " + wording::time(*impact.recovery) +
            wording::because(impact.outcome.all.reason);
  else
    text += "It causes no errors in " + wording::time(impact.run.end - impact.outcome.from) +
            ", and p99 is " + wording::milliseconds(latency_ms(impact.outcome.all, 0.99)) + ".";
  if (impact.slow_tail)
    text += " " + strings::capitalize(describe_slowness(*impact.slow_tail)) + ".";
  if (result.lost_writes)
    text += " Acknowledged writes lost: " +
            (result.lost_writes == 0u ? "none" : strings::format_integer(*result.lost_writes)) +
            ".";
  return text;
}

// Those in a service's own memory are not read back, but they can be lost too.
bool can_lose_writes(const world::System& system, const Fault& fault) {
  const DataUses uses = trace_data(system);
  for (const DataUse& use : uses)
    for (const core::NodeId victim : fault.victims)
      if (use.writes() && use.store == nullptr && use.service == &group_of(system, victim))
        return fault.type != FaultType::slow;
  return endangers_data(system, fault);
}

std::string target_of(const world::System& system, const Fault& fault) {
  if (fault.type != FaultType::two_nodes_die) return fault.target;
  const std::string &first = group_of(system, fault.victims.front()).name,
                    &second = group_of(system, fault.victims.back()).name;
  return first == second ? first : first + " and " + second;
}

FaultResult result_of(const LoadResult& calm, const Trial& trial) {
  const auto [harm, notice] = notice_of(calm, trial);
  FaultResult result{.type = trial.fault.type,
                     .target = target_of(calm.system, trial.fault),
                     .harm = harm,
                     .notice = notice,
                     .detection = trial.impact.detection,
                     .recovery = trial.impact.is_lasting() ? std::nullopt : trial.impact.outage(),
                     .endangers_data = can_lose_writes(calm.system, trial.fault),
                     .run = trial.impact.run};
  if (trial.loss && trial.loss->is_measured()) {
    result.lost_writes = trial.loss->lost;
    result.loss_run = trial.loss->run;
  }
  result.detail = detail_of(trial, result);
  return result;
}

auto badness(const FaultResult& cell) {
  return std::tuple(cell.harm, cell.recovery.value_or(core::Duration::max()),
                    cell.recovery ? cell.detection : std::nullopt);
}

// A row for each pair of groups would be more than all the others together.
void keep_worst_pair(const world::System& system, std::vector<FaultResult>& table) {
  const auto is_pair = [&](const FaultResult& cell) {
    return cell.type == FaultType::two_nodes_die && system.find(cell.target) == nullptr;
  };
  std::optional<FaultResult> worst;
  for (const FaultResult& cell : table)
    if (is_pair(cell) && (!worst || badness(cell) > badness(*worst))) worst = cell;
  std::erase_if(table, is_pair);
  if (worst) table.push_back(*std::move(worst));
}

// The table has one cell for each target and type of fault.
void keep_worse(FaultResult result, std::vector<FaultResult>& table) {
  const auto same = std::ranges::find_if(table, [&](const FaultResult& other) {
    return other.type == result.type && other.target == result.target;
  });
  if (same == table.end()) table.push_back(std::move(result));
  else if (badness(result) > badness(*same)) *same = std::move(result);
}

}  // namespace

std::vector<FaultResult> fault_table(Examination& examination) {
  std::vector<FaultResult> table;
  for (const auto& [type, trials] : examination.known_trials())
    for (const Trial& trial : trials)
      keep_worse(result_of(examination.baseline().calm, trial), table);
  for (const auto& [type, trials] : examination.known_peak_trials())
    for (const Trial& trial : trials) {
      FaultResult result = result_of(examination.peak(), trial);
      result.notice = "peak: " + result.notice;
      const auto is_as_bad = [&](const FaultResult& usual) {
        return usual.type == result.type && usual.target == result.target &&
               usual.harm == Harm::severe;
      };
      if (result.harm != Harm::none && std::ranges::none_of(table, is_as_bad))
        keep_worse(std::move(result), table);
    }
  keep_worst_pair(examination.design().system, table);
  return table;
}

std::string describe_spike(const Spike& spike) {
  const LoadPoint& point = spike.during.point;
  if (point.holds)
    return "It holds a burst of " + wording::rate(point.rate) + " for " +
           wording::time(spike.during.usage.length) + ", with " + wording::group(point.busiest) +
           " " + wording::percent(point.utilization) + " busy.";
  const std::optional<core::Duration> recovery = spike.after.recovery;
  return diagnose_overload(spike.during).weakness.sentence + " When the load is back to normal, " +
         (!recovery                     ? "requests go on failing."
          : recovery > core::Duration{} ? "errors end after " + wording::time(*recovery) + "."
                                        : "so is the service.");
}

}  // namespace review
