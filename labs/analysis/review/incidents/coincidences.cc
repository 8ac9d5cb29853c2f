#include "labs/analysis/review/incidents/coincidences.h"

#include <cmath>

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/rare_failures.h"
#include "labs/analysis/review/trials/request_mix.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// A window with more requests than that is hardly ever much fuller than usual.
constexpr double kMostInWindow = 2000;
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
};

// Each endpoint that causes messages, and all of a group together, since the others may get in their way.
std::vector<Stream> streams_of(const Experiment& experiment) {
  std::vector<Stream> streams;
  for (const world::Group& users : experiment.system().groups) {
    if (!experiment.sends_load(users)) continue;
    const std::map<std::string, double> all = request_rates(users);
    for (const auto& [endpoint, rate] : all)
      if (rate > 0 &&
          !subscribers_behind(experiment.system(), requests_to(endpoint, users.name)).empty())
        streams.push_back({&users, {{endpoint, rate}}});
    if (all.size() > 1 && !streams.empty()) streams.push_back({&users, all});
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
std::vector<Burst> plan_bursts(const Experiment& settled, double horizon) {
  const std::vector<Stream> streams = streams_of(settled);
  if (streams.empty()) return {};
  const std::map<std::string, KeySample> samples = sample_keys(settled);
  std::vector<Burst> bursts;
  for (const Stream& stream : streams) {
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

// It begins with a second, since a limit may count by the second. Requests for one key meet most closely
// if they share a batch, and a batch forms while an earlier request is being written.
void send(const Burst& burst, Experiment& experiment) {
  const Nodes senders = nodes_of(experiment.system(), burst.stream.users->name);
  core::Rng rng(1);
  const auto send_one = [&](const std::string& key) {
    experiment.give("send " + std::to_string(senders[rng.below(senders.size())]) + " " +
                    request_for(burst.stream.draw_endpoint(rng), key));
    experiment.run_for(burst.window / (burst.extra + 1));
  };
  experiment.run_for(1s - (experiment.now() - core::kStart) % 1s);
  if (!burst.earlier_key.empty()) send_one(burst.earlier_key);
  for (int i = 0; i < burst.extra; ++i) send_one(burst.keys[i % burst.keys.size()]);
}

// Empty if there is none.
std::string harm_since(core::Time began, Experiment& experiment, const Design& design) {
  experiment.run_for(1s);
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
  send(burst, experiment);
  const std::string harm = harm_since(began, experiment, design);
  if (harm.empty()) return {};
  return {"But within a week, chance may bring " + std::to_string(burst.requests) + " " +
              (burst.stream.rates.size() == 1 ? class_name(burst.stream.rates.begin()->first)
                                              : "requests") +
              (burst.keys.size() == 1 ? " for one key" : "") + " in " +
              wording::time(burst.window) + ". Then " + harm,
          experiment.evidence("Requests that come together", began)};
}

}  // namespace

// Each arrival begins a window, which is that full if the right number of others follow (Naus, Approximations for
// Distributions of Scan Statistics, 1982).
int densest_arrivals(double rate, double window, double horizon, double streams) {
  constexpr double kWorthATrial = 0.1;  // Expected occurrences.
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
  for (Doubt& doubt : runner.map(plan_bursts(*load.settled, horizon), [&](const Burst& burst) {
         return try_burst(burst, *load.settled, design);
       }))
    if (!doubt.empty()) return std::move(doubt);
  return {};
}

}  // namespace review
