#include "labs/analysis/review/trials/slow_request.h"

#include "labs/analysis/requests/requests.h"

namespace review {

std::optional<SlowRequest> trace_slow_request(Runner& runner, const Design& design,
                                              const LoadResult& load) {
  constexpr std::size_t kMaxRows = 1'000'000;
  if (!std::isfinite(load.tail.ms)) return std::nullopt;
  Experiment experiment(runner, design, load.point.rate);
  warm_up(experiment, design);
  record::RunHeader header;
  header.nodes = experiment.world().nodes();
  record::Recording recording(header);
  experiment.add_listener(recording);
  const double length =
      std::max(1000 / experiment.rate(), 3 / experiment.rarest_rate()) + load.tail.ms / 1000;
  const core::Time end = experiment.now() + from_seconds(std::min(length, 600.0));
  while (experiment.now() < end && recording.size() < kMaxRows)
    experiment.run_for(std::chrono::milliseconds(20));

  requests::RequestIndex index;
  index.scan_more_rows(recording, recording.size(), recording.size());
  const auto distance = [&](const requests::Request& request) {
    return request.outcome == core::Outcome::ok
               ? std::abs(core::to_ms(request.took) / load.tail.ms - 1)
               : 1;
  };
  const auto closest = std::ranges::min_element(index.all(), {}, distance);
  if (closest == index.all().end() || distance(*closest) > 0.5) return std::nullopt;
  timeline::Timeline line(recording);
  while (!line.catch_up(std::chrono::seconds(1))) {}
  const requests::Trace trace = requests::trace_request(line, *closest);
  SlowRequest slow{trace.sentence};
  for (const auto& [node, time] : trace.shares)
    if (node != core::kNobody)
      slow.shares[header.nodes[node - 1].group] += seconds(time) / seconds(closest->took);
  slow.queued_share = seconds(trace.division[static_cast<std::size_t>(requests::Cause::queue)]) /
                      seconds(closest->took);
  return slow;
}

}  // namespace review
