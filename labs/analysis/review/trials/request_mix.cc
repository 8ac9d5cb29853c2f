#include "labs/analysis/review/trials/request_mix.h"

#include <cmath>

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/inflows.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr std::array kTraffic{&Usage::zone_bytes, &Usage::region_bytes, &Usage::user_bytes};

// Requests that are far apart find their cached values expired, and so must those of a sample.
double rate_for_sample(const world::System& system, const std::string& endpoint, double own_rate) {
  const std::vector<Period> ttls = cache_lifetimes(system);
  const auto is_cached = [](const CallGraph::Call& call) { return call.is_cached; };
  if (ttls.empty() || !trace_calls(system).requests_with(is_cached).contains(endpoint)) return 1;
  return std::min(1.0, std::max({own_rate, 0.1 / seconds(ttls.back().length), 1 / 600.0}));
}

// Adds the bytes of that many requests, as measured while the users send nothing else.
void add_traffic_of(Experiment experiment, const std::string& endpoint, double rate,
                    double requests, Usage& usage) {
  experiment.give("load off");
  experiment.run_for(2s);
  const Usage stopped = experiment.usage();
  experiment.run_for(2s);
  const Usage before = experiment.usage(), idle = before.since(stopped);
  const core::Time began = experiment.now();
  for (const world::Group& users : experiment.system().groups) {
    if (!is_users(users) || !request_rates(users).contains(endpoint)) continue;
    const auto set = [&](std::string_view setting, const std::string& value) {
      experiment.give("set " + users.name + " " + std::string(setting) + "=" + value);
    };
    for (const auto& other : request_rates(users))
      if (other.first != endpoint) set(std::string(controls_of(users).weights) + other.first, "0");
    if (outcome::is_store_request(endpoint))
      set(controls_of(users).read_share, endpoint == outcome::kReads ? "1" : "0");
    set(users.kind->descriptor.load.rate, core::text(rate / static_cast<double>(users.count)));
    set(users.kind->descriptor.load.active, "true");
  }
  const std::uint64_t last_event = experiment.world().event_count() + 500'000;
  do experiment.run_for(15s);
  while (seconds(experiment.now() - began) * rate < 15 &&
         (experiment.world().event_count() < last_event ||
          experiment.requests(began, experiment.now()).ended() == 0));
  experiment.give("load off");
  experiment.run_for(3s);
  const Usage busy = experiment.usage().since(before);
  const double sent =
      std::max(1.0, static_cast<double>(experiment.requests(began, experiment.now()).ended()));
  for (double Usage::*bytes : kTraffic) {
    const double each =
        std::max(0.0, busy.*bytes - idle.*bytes * seconds(busy.length) / seconds(idle.length)) /
        sent;
    usage.*bytes = std::max(0.0, usage.*bytes + requests * each);
  }
}

KeySkew key_skew_of(const world::Group& users, const world::System& system,
                    const KeptEvents& calls) {
  std::map<std::string, double> counts;
  double most = 0, all = 1;
  for (const auto& [event, body] : calls.all()) {
    if (&group_of(system, event.node) != &users) continue;
    // The first letter only tells a set or a counter from a plain value.
    most = std::max(most, ++counts[core::decode<core::Invocation>(body).key.erase(0, 1)]);
    ++all;
  }
  double pairs = 0;
  for (const auto& [key, count] : counts) pairs += count * (count - 1);
  // Of many equal keys, one is ahead by chance.
  return {.hottest_share = std::max(0.0, most - 3 * std::sqrt(most)) / all,
          .same_key_chance = std::max(0.0, pairs - 4 * std::sqrt(pairs)) / (all * all)};
}

}  // namespace

KeySkew measure_key_skew(const Experiment& warm) {
  constexpr double kRequests = 4000;
  const auto grows = [](const DataUse& use) {
    return use.writes() && mentions(use.key, "{key}") &&
           (use.function != core::Function::put || mentions(use.value, "{result}"));
  };
  std::set<const world::Group*> writers;
  for (const DataUse& use : trace_data(warm.system()))
    if (grows(use)) writers.insert(use.origin);
  if (writers.empty()) return {};
  KeptEvents calls(
      [](const record::Event& event) { return event.kind == record::EventKind::invoke; });
  Experiment experiment = warm;
  experiment.add_listener(calls);
  experiment.run_for(from_seconds(std::min(kRequests / warm.rate(), 600.0)));
  KeySkew most;
  for (const world::Group* const users : writers) {
    const KeySkew own = key_skew_of(*users, warm.system(), calls);
    most = {std::max(most.hottest_share, own.hottest_share),
            std::max(most.same_key_chance, own.same_key_chance)};
  }
  return most;
}

void correct_rare_traffic(const Experiment& warm, const outcome::Outcome& window, Usage& usage) {
  constexpr double kPlenty = 500;
  std::map<std::string, double> expected, seen;
  for (const world::Group& users : warm.system().groups)
    if (warm.sends_load(users))
      for (const auto& [endpoint, rate] : request_rates(users))
        expected[endpoint] += rate * seconds(usage.length);
  for (const auto& [endpoint, requests] : window.endpoints)
    seen[endpoint] = static_cast<double>(requests.ended());
  if (window.until - window.from != usage.length) return;
  for (const auto& [endpoint, count] : expected)
    if (count < (outcome::is_store_request(endpoint) ? kPlenty / 10 : kPlenty))
      add_traffic_of(warm, endpoint,
                     rate_for_sample(warm.system(), endpoint, count / seconds(usage.length)),
                     count - seen[endpoint], usage);
}

void add_periodic_traffic(const Usage& during, core::Duration period, Usage& steady) {
  for (double Usage::*bytes : kTraffic) {
    const double extra =
        during.*bytes - steady.*bytes * seconds(during.length) / seconds(steady.length);
    steady.*bytes += std::max(0.0, extra) * seconds(steady.length) / seconds(period);
  }
}

void keep_higher_traffic(const Usage& other, Usage& usage) {
  for (double Usage::*bytes : kTraffic)
    usage.*bytes =
        std::max(usage.*bytes, other.*bytes * seconds(usage.length) / seconds(other.length));
}

}  // namespace review
