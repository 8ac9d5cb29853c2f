#include "labs/analysis/review/trials/slow_request.h"

#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"

namespace review {
namespace {

constexpr std::uint64_t kTraces = 12;

// The times that count as being about as slow as the tail.
struct Band {
  double tail_ms = 0, tolerance = 0;

  bool contains(core::Duration took) const {
    return std::abs(core::to_ms(took) / tail_ms - 1) <= tolerance;
  }
  std::uint64_t count_among(const outcome::Requests& requests) const {
    std::uint64_t found = 0;
    for (const auto& [length, count] : requests.latencies) found += contains(length) ? count : 0;
    return found;
  }
};

// A stretch of the run that is short enough to be recorded.
struct Slice {
  core::Time from{}, until{};
  outcome::Requests requests{};
};

// A long queue is a rare event, and the requests that it delays all come together. So a busy system is
// watched for longer, even if it has had enough slow ones.
std::vector<Slice> survey(Experiment experiment, const LoadResult& load, const Band& band) {
  constexpr std::uint64_t kEventsOfSlice = 250'000, kEvents = 2'000'000;
  constexpr std::size_t kMostSlices = 24;
  const core::Duration length = from_seconds(
      std::min(std::max(1000 / experiment.rate(), 3 / experiment.rarest_rate()), 600.0));
  const auto events = [&] { return experiment.world().event_count(); };
  const auto requests_in = [&](core::Time from, core::Time until) {
    outcome::RequestFilter filter{.group = load.tail.users};
    if (!load.tail.endpoint.empty()) filter.endpoints = {load.tail.endpoint};
    return experiment.account().requests(from, until, filter);
  };
  const core::Time began = experiment.now();
  std::vector<Slice> slices;
  for (const std::uint64_t last = events() + kEvents;
       events() < last && slices.size() < kMostSlices;) {
    const core::Time from = experiment.now();
    for (const std::uint64_t full = events() + kEventsOfSlice;
         experiment.now() < from + length && events() < full;)
      experiment.run_for(std::chrono::milliseconds(100));
    slices.push_back({from, experiment.now()});
    if (fullest_queue(load) < 0.5 &&
        band.count_among(requests_in(began, experiment.now())) >= kTraces)
      break;
  }
  experiment.run_for(from_seconds(1.5 * load.tail.ms / 1000));
  for (Slice& slice : slices) slice.requests = requests_in(slice.from, slice.until);
  return slices;
}

bool is_of_tail(const record::Recording& recording, const requests::Request& request,
                const Tail& tail) {
  bool is_of_class = false;
  recording.visit(
      request.row, request.row + 1, [&](const record::Event& event, core::BytesView body) {
        is_of_class = (tail.users.empty() || recording.node(event.node)->group == tail.users) &&
                      (tail.endpoint.empty() ||
                       outcome::endpoint_of(core::decode<core::Invocation>(body)) == tail.endpoint);
      });
  return is_of_class;
}

// Up to that many, spread evenly over the slice. The experiment is at its start.
std::vector<requests::Trace> trace_slice(Experiment experiment, const Slice& slice,
                                         const LoadResult& load, const Band& band,
                                         std::size_t wanted) {
  constexpr std::size_t kMaxRows = 1'500'000;
  record::RunHeader header;
  header.nodes = experiment.world().nodes();
  record::Recording recording(header);
  experiment.add_listener(recording);
  while (experiment.now() < slice.until + from_seconds(1.5 * load.tail.ms / 1000) &&
         recording.size() < kMaxRows)
    experiment.run_for(std::chrono::milliseconds(20));

  requests::RequestIndex index;
  index.scan_more_rows(recording, recording.size(), recording.size());
  std::vector<requests::Request> slow = index.all();
  std::erase_if(slow, [&](const requests::Request& request) {
    return request.outcome != core::Outcome::ok || request.at >= slice.until ||
           !band.contains(request.took) || !is_of_tail(recording, request, load.tail);
  });
  timeline::Timeline line(recording);
  while (!line.catch_up(std::chrono::seconds(1))) {}
  std::vector<requests::Trace> traces;
  wanted = std::min(wanted, slow.size());
  for (std::size_t i = 0; i < wanted; ++i)
    traces.push_back(requests::trace_request(line, slow[(2 * i + 1) * slow.size() / (2 * wanted)]));
  return traces;
}

// Each slice gives as many as its share of all slow requests.
std::vector<requests::Trace> sample_traces(Experiment experiment, const LoadResult& load) {
  Band band{.tail_ms = load.tail.ms, .tolerance = 0.2};
  const std::vector<Slice> slices = survey(experiment, load, band);
  const auto count_all = [&] {
    std::uint64_t all = 0;
    for (const Slice& slice : slices) all += band.count_among(slice.requests);
    return all;
  };
  if (count_all() == 0) band.tolerance = 0.5;
  const std::uint64_t all = count_all();
  std::vector<requests::Trace> traces;
  std::uint64_t passed = 0, taken = 0;
  for (const Slice& slice : slices) {
    passed += band.count_among(slice.requests);
    const std::uint64_t due = all > 0 ? (kTraces * passed + all / 2) / all : 0;
    if (due == taken) continue;
    experiment.run_for(slice.from - experiment.now());
    std::ranges::move(trace_slice(experiment, slice, load, band, due - std::exchange(taken, due)),
                      std::back_inserter(traces));
  }
  return traces;
}

void add_slowest_connection(const std::vector<requests::Trace>& traces,
                            const std::vector<record::NodeInfo>& nodes, SlowRequests& slow) {
  std::map<std::pair<std::string, std::string>, core::Duration> under_way;
  core::Duration longest{};
  for (const requests::Trace& trace : traces)
    for (const requests::Hop& hop : trace.hops) {
      if (hop.arrived == requests::kNever || hop.is_side_branch ||
          !(hop.message.empty() || hop.awaited))
        continue;
      const record::NodeInfo &caller = nodes[hop.from - 1], &callee = nodes[hop.to - 1];
      const core::Duration sum = under_way[{caller.group, callee.group}] += hop.arrived - hop.asked;
      if (sum < longest) continue;
      longest = sum;
      slow.caller = caller;
      slow.callee = callee;
    }
}

SlowRequests mean_of(const std::vector<requests::Trace>& traces,
                     const std::vector<record::NodeInfo>& nodes) {
  const auto group_of_node = [&](core::NodeId node) {
    return node == core::kNobody ? "" : nodes[node - 1].group;
  };
  SlowRequests slow;
  double all_ms = 0;
  for (const requests::Trace& trace : traces) all_ms += core::to_ms(trace.request.took);
  slow.mean_ms = all_ms / static_cast<double>(traces.size());
  for (const requests::Trace& trace : traces)
    for (const auto& [activity, time] : trace.activities) {
      const SlowRequests::Part own{activity, group_of_node(activity.node),
                                   group_of_node(activity.callee)};
      auto part = std::ranges::find_if(slow.parts, [&](const SlowRequests::Part& known) {
        return known.activity.words == own.activity.words && known.group == own.group &&
               known.callee == own.callee;
      });
      if (part == slow.parts.end()) part = slow.parts.insert(part, own);
      part->share += core::to_ms(time) / all_ms;
    }
  std::ranges::stable_sort(slow.parts, std::greater{}, &SlowRequests::Part::share);
  add_slowest_connection(traces, nodes, slow);
  return slow;
}

}  // namespace

double SlowRequests::share_of(requests::Cause cause) const {
  double share = 0;
  for (const Part& part : parts) share += part.activity.cause == cause ? part.share : 0;
  return share;
}

double SlowRequests::share_of(const std::string& group) const {
  double share = 0;
  for (const Part& part : parts) share += part.group == group ? part.share : 0;
  return share;
}

double SlowRequests::contended_share() const {
  double share = 0;
  for (const Part& part : parts) share += part.activity.is_contended ? part.share : 0;
  return share;
}

const SlowRequests::Part* SlowRequests::longest_contention() const {
  const auto found =
      std::ranges::find_if(parts, [](const Part& part) { return part.activity.is_contended; });
  return found == parts.end() ? nullptr : &*found;
}

std::string SlowRequests::slowest_group() const {
  return std::ranges::max(parts, {}, [&](const Part& part) { return share_of(part.group); }).group;
}

std::string SlowRequests::breakdown() const {
  std::vector<std::string> phrases;
  for (const Part& part : parts) {
    if (phrases.size() == 3 || (!phrases.empty() && part.share < 0.03)) break;
    const requests::Activity& activity = part.activity;
    // A trace knows only where a request waits for a lock, and not who keeps that lock.
    const std::string words =
        activity.cause == requests::Cause::lock
            ? "waiting for a lock"
            : activity.words + (activity.names_node ? " " + wording::group(part.group) : "");
    phrases.push_back(wording::percent(part.share) + (phrases.empty() ? " of their time " : " ") +
                      words);
  }
  return "They spend " + strings::join_list(phrases) + ".";
}

std::optional<SlowRequests> trace_slow_requests(Runner& runner, const Design& design,
                                                const LoadResult& load) {
  if (!std::isfinite(load.tail.ms) || load.tail.ms <= 0) return std::nullopt;
  Experiment warm(runner, design, load.point.rate);
  warm_up(warm, design);
  std::vector<requests::Trace> traces = sample_traces(warm, load);
  if (const std::vector<Period> timers = timers_of(warm.system());
      traces.empty() && !timers.empty()) {
    for (const Period& job : timers) warm.start_job(job);
    traces = sample_traces(warm, load);
  }
  if (traces.empty()) return std::nullopt;
  return mean_of(traces, warm.world().nodes());
}

}  // namespace review
