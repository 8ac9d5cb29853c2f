#include "labs/analysis/review/trials/slow_request.h"

#include "labs/analysis/requests/requests.h"

namespace review {
namespace {

void add_slowest_connection(const requests::Trace& trace,
                            const std::vector<record::NodeInfo>& nodes, SlowRequest& slow) {
  std::map<std::pair<std::string, std::string>, core::Duration> under_way;
  core::Duration longest{};
  for (const requests::Hop& hop : trace.hops) {
    if (hop.arrived == requests::kNever || !(hop.message.empty() || hop.awaited)) continue;
    const record::NodeInfo &caller = nodes[hop.from - 1], &callee = nodes[hop.to - 1];
    const core::Duration sum = under_way[{caller.group, callee.group}] += hop.arrived - hop.asked;
    if (sum < longest) continue;
    longest = sum;
    slow.caller = caller;
    slow.callee = callee;
  }
}

std::optional<SlowRequest> trace_next_requests(Experiment experiment, const LoadResult& load,
                                               const std::vector<Period>& jobs) {
  constexpr std::size_t kMaxRows = 1'000'000;
  record::RunHeader header;
  header.nodes = experiment.world().nodes();
  record::Recording recording(header);
  experiment.add_listener(recording);
  for (const Period& job : jobs) experiment.start_job(job);
  const double length =
      std::max(1000 / experiment.rate(), 3 / experiment.rarest_rate()) + load.tail.ms / 1000;
  const core::Time end = experiment.now() + from_seconds(std::min(length, 600.0));
  while (experiment.now() < end && recording.size() < kMaxRows)
    experiment.run_for(std::chrono::milliseconds(20));

  requests::RequestIndex index;
  index.scan_more_rows(recording, recording.size(), recording.size());
  const auto distance = [&](const requests::Request& request) {
    const std::string& users = header.nodes[recording.at(request.row).event.node - 1].group;
    return request.outcome == core::Outcome::ok &&
                   (load.tail.users.empty() || users == load.tail.users)
               ? std::abs(core::to_ms(request.took) / load.tail.ms - 1)
               : 1;
  };
  const auto closest = std::ranges::min_element(index.all(), {}, distance);
  if (closest == index.all().end() || distance(*closest) > 0.5) return std::nullopt;
  timeline::Timeline line(recording);
  while (!line.catch_up(std::chrono::seconds(1))) {}
  const requests::Trace trace = requests::trace_request(line, *closest);
  SlowRequest slow{trace.sentence, closest->took};
  for (const auto& [node, time] : trace.waits) {
    const double share = seconds(time) / seconds(closest->took);
    if (node == core::kNobody) slow.network_share = share;
    else slow.shares[header.nodes[node - 1].group] += share;
  }
  add_slowest_connection(trace, header.nodes, slow);
  const auto share_of = [&](requests::Cause cause) {
    return seconds(trace.division[static_cast<std::size_t>(cause)]) / seconds(closest->took);
  };
  slow.queued_share = share_of(requests::Cause::queue);
  slow.disk_share = share_of(requests::Cause::disk);
  slow.locked_share = share_of(requests::Cause::lock);
  return slow;
}

}  // namespace

std::string SlowRequest::slowest_group() const {
  const auto slowest =
      std::ranges::max_element(shares, {}, [](const auto& share) { return share.second; });
  return slowest != shares.end() && slowest->second >= network_share ? slowest->first : "";
}

std::optional<SlowRequest> trace_slow_request(Runner& runner, const Design& design,
                                              const LoadResult& load) {
  if (!std::isfinite(load.tail.ms)) return std::nullopt;
  Experiment warm(runner, design, load.point.rate);
  warm_up(warm, design);
  const std::optional<SlowRequest> slow = trace_next_requests(warm, load, /*jobs=*/{});
  const std::vector<Period> timers = timers_of(warm.system());
  return slow || timers.empty() ? slow : trace_next_requests(warm, load, timers);
}

}  // namespace review
