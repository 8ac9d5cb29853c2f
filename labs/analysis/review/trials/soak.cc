#include "labs/analysis/review/trials/soak.h"

#include "labs/analysis/review/runs/census.h"
#include "labs/analysis/review/trials/growth.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"

namespace review {
namespace {

constexpr double kSoakRequests = 12'000;
constexpr int kSoakWindows = 4;

// If nothing were deleted, and all new keys went to it.
bool could_fill_a_node(const world::System& system, const Inflows& inflows) {
  std::map<const world::Group*, double> bytes;
  for (const Inflow& inflow : inflows)
    if (inflow.write.writes() && inflow.write.has_new_keys())
      bytes[&inflow.home()] += inflow.gross_rate * inflow.bytes * kWeek;
  return std::ranges::any_of(bytes, [&](const auto& entry) {
    const double room = free_bytes(system, *entry.first);
    return room > 0 && entry.second > room;
  });
}

std::string gap_in_keys(const world::System& system, const Inflows& inflows, const Census& census,
                        core::Duration length) {
  for (const core::NodeId node : servers_of(system)) {
    const world::Group& group = group_of(system, node);
    const double room = free_bytes(system, group);
    if (room <= 0 || group.kind->descriptor.archives_store) continue;
    if (const double rate = census.kept_bytes(node, group, inflows) / seconds(length);
        rate * kWeek > room)
      return "But one node of " + wording::group(group.name) + " gains " +
             strings::format_bytes(rate) + " a second, and would be full after " +
             wording::time(from_seconds(room / rate)) +
             ". Delete old keys, and spread new ones over all nodes.";
  }
  return "";
}

std::string gap_in_trends(const Gauges& gauges, const std::vector<LoadResult>& windows) {
  if (const auto rising = gauges.find_rising())
    return "But " + wording::group(rising->name) + " of " + wording::group(rising->group) +
           " keeps rising. Open the run, and plot it.";
  for (const world::Group& group : windows.front().system.groups) {
    std::vector<double> work;  // For each request.
    for (const LoadResult& window : windows)
      work.push_back(busiest_in(window.outcome, group.name).group_utilization /
                     static_cast<double>(window.outcome.all.offered() + 1));
    if (std::ranges::is_sorted(work) && work.back() > 1.1 * work[work.size() / 2 - 1] &&
        work[1] > work[0])
      return "But " + wording::group(group.name) +
             " keeps getting busier under the same load. Look for work that grows with the data.";
  }
  return "";
}

std::string gap_in_service(const Design& design, const Experiment& experiment,
                           const outcome::Outcome& whole) {
  const std::string lead = "But in a run of " + wording::time(whole.until - whole.from) + ", ";
  if (const Failures failures = worst_failures(whole);
      failures.are_too_many() && failures.is_certain)
    return lead + failures.clause() + ". Raise the assumption `warm_up` to see why.";
  const Tail tail = slowest_tail(experiment, whole, design.requirements);
  if (design.requirements.latency && tail.ms > core::to_ms(design.requirements.latency->limit) &&
      tail.samples > 1000)
    return lead + "the slowest " + tail.name + " take " + wording::milliseconds(tail.ms) +
           ". Look for something that expires, such as a connection.";
  return "";
}

}  // namespace

std::string gap_in_soak(const Design& design, const LoadResult& usual) {
  const world::System system = system_under_load(design, design.requirements.load);
  const Inflows inflows = inflows_of(trace_data(system, usual.actions));
  const core::Duration length =
      from_seconds(std::clamp(kSoakRequests / usual.point.rate, 2.0, 80.0) / kSoakWindows);
  const core::Time from = usual.settled->now();
  // Keys that are used again and again have mostly been written before that.
  Census census(from + length, from + kSoakWindows * length);
  Gauges gauges(system);
  Experiment experiment = *usual.settled;
  experiment.add_listener(census);
  experiment.add_listener(gauges);
  std::vector<LoadResult> windows;
  // A trend may be chance, so it must last as long again.
  while (windows.size() < kSoakWindows ||
         (windows.size() < 2 * kSoakWindows && !gap_in_trends(gauges, windows).empty()))
    windows.push_back(measure_window(experiment, design, length));
  if (std::string gap = gap_in_trends(gauges, windows); !gap.empty()) return gap;
  Design unless_missed = design;
  if (const auto& latency = design.requirements.latency;
      latency && usual.tail.ms > core::to_ms(latency->limit))
    unless_missed.requirements.latency.reset();
  if (std::string gap =
          gap_in_service(unless_missed, experiment,
                         experiment.account().between(from, windows.back().outcome.until));
      !gap.empty())
    return gap;
  // Subscribers and timers get their turn to clean up.
  if (could_fill_a_node(system, inflows)) {
    const std::vector<Period> timers = timers_of(system);
    const core::Duration wait = 3 * (outcome::kLongWait + longest_work(system)) +
                                (timers.empty() ? core::Duration{} : timers.back().length);
    if (wait > 10 * length) slow_down_for(experiment, wait);
    experiment.run_for(wait);
  }
  return gap_in_keys(system, inflows, census, (kSoakWindows - 1) * length);
}

}  // namespace review
