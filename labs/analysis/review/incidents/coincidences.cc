#include "labs/analysis/review/incidents/coincidences.h"

#include <cmath>

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/aftermath.h"
#include "labs/analysis/review/trials/rare_failures.h"
#include "labs/analysis/review/trials/request_mix.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// A window with more requests than that is hardly ever much fuller than usual.
constexpr double kMostInWindow = 2000;
constexpr double kWorthATrial = 0.1;  // Expected occurrences.
// In seconds. Each window is four times as long as the last.
constexpr double kShortestWindow = 1.0 / 1024, kLongestWindow = 64;

// Some endpoints of one group of users, each with its rate.
struct Stream {
  const world::Group* users = nullptr;
  std::map<std::string, double> rates{};

  double rate() const {
    double sum = 0;
    for (const auto& [endpoint, own] : rates) sum += own;
    return sum;
  }
  const std::string& draw_endpoint(core::Rng& rng) const {
    double left = rng.uniform01() * rate();
    for (const auto& [endpoint, own] : rates)
      if ((left -= own) < 0) return endpoint;
    return rates.begin()->first;
  }
};

struct Burst {
  Stream stream;
  core::Duration window{};
  int requests = 0, extra = 0;  // The users send the others anyway.
  std::vector<std::string> keys{};
  std::string earlier_key{};  // Of one more request, just before the others.

  // "9 `pay` requests for one key in 4 ms"
  std::string text() const {
    return std::to_string(requests) + " " +
           (stream.rates.size() == 1 ? class_name(stream.rates.begin()->first) : "requests") +
           (keys.size() == 1 ? " for one key" : "") + " in " + wording::time(window);
  }
};

// Each endpoint, and all of a group together, since they may get in each other's way.
std::vector<Stream> streams_of(const Experiment& experiment) {
  std::vector<Stream> streams;
  for (const world::Group& users : experiment.system().groups) {
    if (!experiment.sends_load(users)) continue;
    std::map<std::string, double> all = request_rates(users);
    std::erase_if(all, [](const auto& entry) { return entry.second == 0; });
    for (auto& [endpoint, rate] : all) {
      rate = experiment.pace().applied_to(rate);
      streams.push_back({&users, {{endpoint, rate}}});
    }
    if (all.size() > 1) streams.push_back({&users, all});
  }
  return streams;
}

// A longer window with no more requests than a shorter one would show nothing new.
void add_bursts(const Stream& stream, const std::vector<std::string>& keys, double share,
                double streams, double horizon, std::vector<Burst>& bursts) {
  const double rate = share * stream.rate();
  int most = 1;
  for (double window = kShortestWindow; has_burst_for(window, rate); window *= 4)
    if (const int requests = densest_arrivals(rate, window, horizon, streams); requests > most) {
      most = requests;
      bursts.push_back({.stream = stream,
                        .window = from_seconds(window),
                        .requests = requests,
                        .extra = requests - static_cast<int>(rate * window),
                        .keys = keys});
    }
}

// Requests meet most often at the hottest key, or else at any of many equal ones.
std::vector<Burst> plan_bursts(const Experiment& settled,
                               const std::map<std::string, KeySample>& samples, double horizon) {
  std::vector<Burst> bursts;
  for (const Stream& stream : streams_of(settled)) {
    if (!samples.contains(stream.users->name)) continue;
    const KeySample& sample = samples.at(stream.users->name);
    add_bursts(stream, sample.keys, 1, 1, horizon, bursts);
    const auto& [hottest, count] = *std::ranges::max_element(
        sample.counts, {}, [](const auto& entry) { return entry.second; });
    const auto key = std::ranges::find(sample.keys, hottest, KeySample::stem_of);
    const double keys =
                     std::max(1.0, number_of(*stream.users, controls_of(*stream.users).key_count)),
                 share = sample.stands_out(count) ? count / sample.size() : 1 / keys;
    const std::size_t closest = bursts.size();
    add_bursts(stream, {*key}, share, sample.stands_out(count) ? 1 : keys, horizon, bursts);
    const auto other =
        std::ranges::find_if(sample.keys, [&](const std::string& one) { return one != *key; });
    if (closest < bursts.size() && other != sample.keys.end()) bursts[closest].earlier_key = *other;
  }
  return bursts;
}

std::string request_for(const std::string& endpoint, const std::string& key) {
  if (!outcome::is_store_request(endpoint)) return "call " + endpoint + " " + key;
  return endpoint == outcome::kReads ? "get " + key : "put " + key + " 1";
}

// Requests for one key meet most closely if they share a batch, and a batch forms while an earlier request is
// being written.
void send(const Burst& burst, Experiment& experiment, std::uint64_t seed = 1) {
  const Nodes senders = nodes_of(experiment.system(), burst.stream.users->name);
  core::Rng rng(seed);
  const auto send_one = [&](const std::string& key) {
    experiment.give("send " + std::to_string(senders[rng.below(senders.size())]) + " " +
                    request_for(burst.stream.draw_endpoint(rng), key));
    experiment.run_for(burst.window / (burst.extra + 1));
  };
  if (!burst.earlier_key.empty()) send_one(burst.earlier_key);
  for (int i = 0; i < burst.extra; ++i) send_one(burst.keys[i % burst.keys.size()]);
}

// Empty if there is none.
std::string harm_since(core::Time began, Experiment& experiment, const Design& design) {
  // Later messages may have to wait for the requests of the burst.
  experiment.run_for(1s + std::min(longest_work(experiment.system()), affordable_time(experiment)));
  experiment.give("load off");
  experiment.run_for(1s);
  const bool needs_every_message =
      std::ranges::any_of(design.requirements.rules, &world::Rule::needs_final_values);
  for (const outcome::Subscription& messages : drain_subscriptions(experiment))
    if (messages.lost > 0 && (needs_every_message || allowed_lag(design, messages.subscriber)))
      return "a message for " + wording::group(messages.subscriber) +
             " fails in all its attempts. Allow more attempts, or raise the limit that it meets.";
  const std::string late =
      late_subscriber(design, check::longest_lags(experiment.account(), began, experiment.now()));
  return late.empty()
             ? ""
             : late + " Give it more headroom, let it retry sooner, or allow a longer lag.";
}

Doubt try_burst(const Burst& burst, Experiment experiment, const Design& design) {
  const core::Time began = experiment.now();
  // A limit may count by the second.
  experiment.run_for(1s - (experiment.now() - core::kStart) % 1s);
  send(burst, experiment);
  const std::string harm = harm_since(began, experiment, design);
  if (harm.empty()) return {};
  return {"But within a week, chance may bring " + burst.text() + ". Then " + harm,
          experiment.evidence("Requests that come together", began)};
}

// Any queue is longer for a moment, which the other trials know of. Only what outlasts that is followed.
std::optional<Aftermath> aftermath_of(const std::vector<Burst>& bursts, Experiment experiment,
                                      const Design& design, const LoadResult& steady) {
  const core::Duration work = 3 * longest_work(experiment.system());
  for (const Burst& burst : bursts) {
    // Whether two or three requests block each other depends on their endpoints, and on their order.
    const std::uint64_t orders =
        burst.extra <= 3 && burst.keys.size() == 1 && burst.stream.rates.size() > 1 ? 16 : 1;
    for (std::uint64_t seed = 1; seed <= orders; ++seed) {
      send(burst, experiment, seed);
      experiment.run_for(
          std::min(2 * burst.window + work + 20ms, from_seconds(200 / experiment.rate())));
    }
  }
  experiment.run_for(std::min(250ms + work, affordable_time(experiment)));
  return follow_aftermath(experiment, design, steady);
}

struct LastingHarm {
  Burst burst;
  Aftermath after;
};
// Of the short bursts that come in so many seconds, the one with the longest aftermath.
std::optional<LastingHarm> worst_burst(const Experiment& warm, const Design& design,
                                       const LoadResult& steady,
                                       const std::map<std::string, KeySample>& samples,
                                       double horizon) {
  const core::Duration longest = std::min<core::Duration>(from_seconds(100 / warm.rate()),
                                                          250ms + 4 * longest_work(warm.system()));
  std::vector<Burst> bursts = plan_bursts(warm, samples, horizon);
  std::erase_if(bursts, [&](const Burst& burst) { return burst.window > longest; });
  // Most systems recover from all of them, which one run can show.
  if (!aftermath_of(bursts, warm, design, steady)) return std::nullopt;
  std::optional<LastingHarm> worst;
  for (const Burst& burst : bursts) {
    if (const std::optional<Aftermath> after = aftermath_of({burst}, warm, design, steady);
        after && (!worst || after->length > worst->after.length))
      worst = {burst, *after};
    if (worst && worst->after.length == kCountless) break;
  }
  return worst;
}

}  // namespace

// Each arrival begins a window, which is that full if the right number of others follow (Naus, Approximations for
// Distributions of Scan Statistics, 1982).
int densest_arrivals(double rate, double window, double horizon, double streams) {
  const double mean = rate * window;
  int others = static_cast<int>(mean);
  double log_chance = others * std::log(mean) - mean;
  for (int factor = 2; factor <= others; ++factor) log_chance -= std::log(factor);
  double occurrences = streams * rate * horizon * std::exp(log_chance);
  while ((occurrences *= mean / (others + 1)) >= kWorthATrial) ++others;
  return others + 1;
}

bool has_burst_for(double period, double rate) {
  double window = kShortestWindow;
  while (window < period && window <= kLongestWindow) window *= 4;
  return window <= kLongestWindow && rate * window <= kMostInWindow;
}

Doubt gap_in_coincidences(Runner& runner, const Design& design, const LoadResult& load,
                          double horizon) {
  if (load.outcome.subscriptions.empty()) return {};
  const std::vector<Burst> bursts = plan_bursts(*load.settled, sample_keys(*load.settled), horizon);
  for (Doubt& doubt : runner.map(
           bursts, [&](const Burst& burst) { return try_burst(burst, *load.settled, design); }))
    if (!doubt.empty()) return std::move(doubt);
  return {};
}

// Bursts are tried from the rarest to those that the steady state has met. Each stands for all that are denser
// than the next, and so its weight is an upper bound.
Doubt gap_after_bursts(Experiment warm, const Design& design, const LoadResult& steady,
                       double horizon) {
  constexpr double kStep = 4, kSurelyMet = 3;  // Occurrences.
  const double watched = seconds(steady.usage.length);
  Design unbilled = design;
  unbilled.requirements.budget.reset();
  // A burst must not be blamed for a bad moment that comes anyway, so that is left to pass.
  if (const std::optional<Aftermath> own = follow_aftermath(warm, unbilled, steady);
      own && own->length == kCountless)
    return {
        "But if the run goes on, more requests fail or are slow, and that lasts without any "
        "burst. Open the run to see what has changed.",
        own->load.point.run};
  const std::map<std::string, KeySample> samples = sample_keys(warm);
  LongRunHarm harm(unbilled, steady);
  for (; kWorthATrial / horizon < kSurelyMet / watched; horizon /= kStep) {
    const std::optional<LastingHarm> worst = worst_burst(warm, unbilled, steady, samples, horizon);
    if (!worst) break;
    const auto& [burst, after] = *worst;
    LongRunHarm at_most = harm;
    at_most.add(after.load, after.time_share(kSurelyMet / watched));
    if (!at_most.is_too_much()) break;
    harm.add(after.load, after.time_share(kStep * kWorthATrial / horizon));
    if (harm.is_too_much())
      return {"But chance may bring " + burst.text() +
                  ". Long after that, other requests still fail or are slow. Look for a breaker "
                  "that stays open, or for requests that wait for each other.",
              after.load.point.run};
  }
  return {};
}

}  // namespace review
