#include "labs/analysis/advice/conflicts.h"

#include <cmath>

#include "labs/analysis/advice/sizing.h"
#include "labs/text/format.h"

namespace advice {
namespace {

using review::Status;
using review::Topic;

std::string region_name(core::Region region) { return std::string(core::title_of(region)); }
std::string model_name(const Needs& needs) {
  return std::string(core::name_of(*needs.requirements.consistency));
}

// Gilbert and Lynch, Brewer's Conjecture (2002); for transactions, Bailis et al., Highly Available Transactions (2013).
std::optional<Conflict> partition_conflict(const Needs& needs) {
  if (!needs.has(Need::strong) || !needs.has(Need::partitions)) return std::nullopt;
  return Conflict{
      .topics = {Topic::survival, Topic::consistency},
      .sentence =
          "No system is " + model_name(needs) +
          " and also serves every side of a partition (the CAP theorem): a side that cannot "
          "see the other's writes must refuse requests or return old data. Ask for eventual "
          "consistency, or to survive the loss of one zone."};
}

// Bailis et al. (2013) again: these guarantees are available only while a user can stay with one copy.
std::optional<Conflict> session_conflict(const Needs& needs) {
  if (needs.requirements.consistency < review::Consistency::read_your_writes ||
      needs.has(Need::strong) || !needs.has(Need::partitions) || !needs.has(Need::no_errors))
    return std::nullopt;
  return Conflict{
      .topics = {Topic::survival, Topic::consistency},
      .sentence =
          "A partition can cut users off from all nodes that have their last write. The others "
          "must then refuse them or return old data, unless the users' own client keeps its "
          "writes. Allow errors for a few seconds, or ask for eventual consistency."};
}

// Whether the latency is missed if all writes from this many of the users' regions are too slow.
bool slow_writes_matter(const Needs& needs, std::size_t regions) {
  constexpr double kRounding = 1e-9;
  const double share = static_cast<double>(regions) / static_cast<double>(needs.users.size());
  return share * needs.timed_write_share() > 1 - needs.requirements.latency->share + kRounding;
}

// The requirement because of which an acknowledged write must outlive its region or its zone.
std::optional<Topic> demand_for_copy(const Needs& needs, review::Disaster disaster) {
  const auto& survival = needs.requirements.survival;
  if (survival && survival->disaster == disaster &&
      (needs.has(Need::safe_writes) || needs.has(Need::strong)))
    return Topic::survival;
  const double per_year = disaster == review::Disaster::region ? needs.assumptions.region_failures
                                                               : needs.assumptions.zone_failures;
  const double downtime = per_year * needs.assumptions.repair_time / std::chrono::days(365);
  if (needs.has(Need::strong) && needs.requirements.availability > 1 - downtime)
    return Topic::availability;
  return std::nullopt;
}

std::optional<Conflict> copy_conflict(const Needs& needs, review::Disaster disaster) {
  const auto demand = demand_for_copy(needs, disaster);
  if (!demand || !needs.requirements.latency) return std::nullopt;
  const auto to_copy = [&](core::Region from) {
    return round_trip_between(
        from, disaster == review::Disaster::region ? regions_around(from)[1] : from);
  };
  const auto too_far = [&](core::Region from) {
    return to_copy(from) >= needs.requirements.latency->limit;
  };
  if (!slow_writes_matter(needs, std::ranges::count_if(needs.users, too_far))) return std::nullopt;
  const core::Region worst = std::ranges::max(needs.users, {}, to_copy);
  const std::string unit(core::name_of(disaster));
  Conflict conflict{
      .topics = {Topic::latency, *demand},
      .sentence = (demand == Topic::availability
                       ? "This availability leaves no time to wait for a lost " + unit + ". "
                       : "") +
                  "A write that must outlive its " + unit +
                  " has to reach another one before it is acknowledged. For users in " +
                  region_name(worst) + ", that round trip takes at least " +
                  strings::format_duration(to_copy(worst)) +
                  ". Allow more time for writes, or accept that the last ones are lost: " +
                  (needs.has(Need::strong) ? "ask for eventual consistency, and " : "") +
                  "write \"the loss of one " + unit + ", may lose writes\"."};
  if (needs.has(Need::strong)) conflict.topics.push_back(Topic::consistency);
  return conflict;
}

// Attiya and Welch, Sequential Consistency versus Linearizability (1994).
std::optional<Conflict> distance_conflict(const Needs& needs) {
  if (!needs.has(Need::strong) || !needs.requirements.latency || !slow_writes_matter(needs, 1))
    return std::nullopt;
  std::tuple<core::Duration, core::Region, core::Region> worst;
  for (const core::Region a : needs.users)
    for (const core::Region b : needs.users) {
      core::Duration to_meet = core::Duration::max();
      for (const core::Region at : regions_around(a))
        to_meet = std::min(to_meet, std::max(round_trip_between(a, at), round_trip_between(b, at)));
      if (a < b) worst = std::max(worst, std::tuple(to_meet, a, b));
    }
  const auto [time, a, b] = worst;
  if (time < needs.requirements.latency->limit) return std::nullopt;
  return Conflict{
      .topics = {Topic::latency, Topic::consistency},
      .sentence =
          "To be " + model_name(needs) + ", writes to one key from " + region_name(a) +
          " and from " + region_name(b) +
          " must be put in order at a node that both reach. Wherever it is, one of them needs at "
          "least " +
          strings::format_duration(time) +
          " for the round trip. Allow more time for writes, or ask for eventual consistency."};
}

std::optional<Conflict> size_conflict(const Needs& needs) {
  if (fits_in_a_system(needs)) return std::nullopt;
  return Conflict{.topics = {Topic::load},
                  .sentence = "Three copies of this much data need about " +
                              strings::format_integer(nodes_for_data(needs)) +
                              " of the largest machines, which is more than one system can have "
                              "here. Keep large values in an object store and only their names in "
                              "this system, or split it into cells and design one of them."};
}

const review::Verdict* verdict_with(const review::Report& report, Topic topic, Status status) {
  const auto found = std::ranges::find(report.verdicts, topic, &review::Verdict::topic);
  return found != report.verdicts.end() && found->status == status ? &*found : nullptr;
}

}  // namespace

std::vector<Conflict> find_conflicts(const Needs& needs) {
  const auto beyond_region = copy_conflict(needs, review::Disaster::region);
  std::vector<Conflict> conflicts;
  for (const auto& conflict :
       {size_conflict(needs), partition_conflict(needs), session_conflict(needs),
        distance_conflict(needs),
        beyond_region ? beyond_region : copy_conflict(needs, review::Disaster::zone)})
    if (conflict) conflicts.push_back(*conflict);
  return conflicts;
}

void attach_run(Conflict& conflict, const std::vector<Candidate>& candidates) {
  std::ptrdiff_t most_met = -1;
  for (const Topic topic : conflict.topics)
    for (const Candidate& candidate : candidates) {
      const review::Verdict* const missed = verdict_with(candidate.report, topic, Status::missed);
      const auto met = std::ranges::count_if(conflict.topics, [&](Topic other) {
        return verdict_with(candidate.report, other, Status::met) != nullptr;
      });
      if (missed == nullptr || missed->run.empty() || met <= most_met) continue;
      most_met = met;
      conflict.run = missed->run;
    }
}

std::optional<Conflict> budget_conflict(const std::vector<Candidate>& candidates) {
  const Candidate* cheapest = nullptr;
  for (const Candidate& candidate : candidates) {
    const review::Report& report = candidate.report;
    if (report.passes()) return std::nullopt;
    if (verdict_with(report, Topic::budget, Status::missed) &&
        report.count(Status::met) + 1 == report.verdicts.size() &&
        (cheapest == nullptr || report.cost->total() < cheapest->report.cost->total()))
      cheapest = &candidate;
  }
  if (cheapest == nullptr) return std::nullopt;
  const review::Cost& cost = *cheapest->report.cost;
  return Conflict{.topics = {Topic::budget},
                  .sentence =
                      "The budget is below the cheapest design found that meets all the other "
                      "requirements. \"" +
                      cheapest->title + "\" costs $" +
                      strings::format_integer(static_cast<std::uint64_t>(std::ceil(cost.total()))) +
                      " a month. Raise the budget to that, or ask for less.",
                  .run = cost.run};
}

}  // namespace advice
