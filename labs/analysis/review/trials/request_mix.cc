#include "labs/analysis/review/trials/request_mix.h"

#include <cmath>

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/trials/load.h"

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

// Adds the bytes of that many requests, as measured while the users send nothing else. Returns whether
// those of all their messages are among them.
bool add_traffic_of(Experiment experiment, const Design& design, const world::Group& users,
                    const std::string& endpoint, double rate, double requests, Usage& usage) {
  const std::set<std::string> subscribers =
      subscribers_behind(experiment.system(), requests_to(endpoint));
  experiment.give("load off");
  experiment.run_for(2s);
  await_messages(experiment, design, subscribers);
  const core::Duration usual_age = oldest_message_age(experiment, subscribers);
  const Usage stopped = experiment.usage();
  experiment.run_for(2s);
  const Usage before = experiment.usage(), idle = before.since(stopped);
  const core::Time began = experiment.now();
  const auto set = [&](std::string_view setting, const std::string& value) {
    experiment.give("set " + users.name + " " + std::string(setting) + "=" + value);
  };
  for (const auto& other : request_rates(users))
    if (other.first != endpoint) set(std::string(controls_of(users).weights) + other.first, "0");
  if (outcome::is_store_request(endpoint))
    set(controls_of(users).read_share, endpoint == outcome::kReads ? "1" : "0");
  set(users.kind->descriptor.load.rate, core::text(rate / static_cast<double>(users.count)));
  set(users.kind->descriptor.load.active, "true");
  const std::uint64_t last_event = experiment.world().event_count() + 500'000;
  do experiment.run_for(15s);
  while (seconds(experiment.now() - began) * rate < 15 &&
         (experiment.world().event_count() < last_event ||
          experiment.requests(began, experiment.now()).ended() == 0));
  experiment.give("load off");
  experiment.run_for(3s);
  const bool has_ended = await_messages(experiment, design, subscribers, usual_age);
  const Usage busy = experiment.usage().since(before);
  const double sent =
      std::max(1.0, static_cast<double>(experiment.requests(began, experiment.now()).answered()));
  for (double Usage::*bytes : kTraffic) {
    const double each =
        std::max(0.0, busy.*bytes - idle.*bytes * seconds(busy.length) / seconds(idle.length)) /
        sent;
    usage.*bytes = std::max(0.0, usage.*bytes + requests * each);
  }
  return has_ended;
}

}  // namespace

bool KeySample::stands_out(double count) const {
  return count - 3 * std::sqrt(count) > 1.2 * size() / static_cast<double>(counts.size());
}

double KeySample::same_key_chance() const {
  double pairs = 0;
  for (const auto& [key, count] : counts) pairs += count * (count - 1);
  return std::max(0.0, pairs - 4 * std::sqrt(pairs)) / (size() * size() + 1);
}

// Without servers, thousands of requests cost little.
std::map<std::string, KeySample> sample_keys(Experiment experiment) {
  KeptEvents calls(
      [](const record::Event& event) { return event.kind == record::EventKind::invoke; });
  experiment.give("crash " + selector_of(experiment.world(), servers_of(experiment.system())));
  experiment.add_listener(calls);
  experiment.set_pace({.floor = 200, .ceiling = 200});
  experiment.run_for(40s);
  std::map<std::string, KeySample> samples;
  for (const auto& [event, body] : calls.all()) {
    KeySample& sample = samples[group_of(experiment.system(), event.node).name];
    sample.keys.push_back(core::decode<core::Invocation>(body).key);
    ++sample.counts[KeySample::stem_of(sample.keys.back())];
  }
  return samples;
}

HottestKey find_hottest_key(const Experiment& warm) {
  const std::map<std::string, KeySample> samples = sample_keys(warm);
  double rate = 0;
  std::map<std::string, double> rates;  // By key.
  for (const auto& [users, sample] : samples) {
    const double own = offered_rate(*warm.system().find(users));
    rate += own;
    for (const std::string& key : sample.keys) rates[key] += own / sample.size();
  }
  if (rate == 0) return {};
  const auto hottest =
      std::ranges::max_element(rates, {}, [](const auto& entry) { return entry.second; });
  return {hottest->first, hottest->second / rate};
}

KeySkew measure_key_skew(const Experiment& warm) {
  const auto grows = [](const DataUse& use) {
    return use.writes() && mentions(use.key + use.cell_key + use.shard_key, "{key}") &&
           (use.function != core::Function::put || mentions(use.value, "{result}") ||
            use.has_new_keys());
  };
  std::set<std::string> writers;
  for (const DataUse& use : trace_data(warm.system()))
    if (grows(use)) writers.insert(use.origin->name);
  if (writers.empty()) return {};
  const std::map<std::string, KeySample> samples = sample_keys(warm);
  KeySkew skew;
  for (const auto& [group, sample] : samples) {
    if (!writers.contains(group)) continue;
    skew.same_key_chance = std::max(skew.same_key_chance, sample.same_key_chance());
    for (const auto& [key, count] : sample.counts) {
      if (!sample.stands_out(count)) continue;
      KeySkew::Popular& popular = skew.popular[key];
      popular.write_share = std::max(popular.write_share, count / sample.size());
      for (const auto& [readers, reads] : samples)
        popular.read_shares[readers] = reads.share_of(key);
      skew.hottest_share = std::max(skew.hottest_share, popular.write_share);
    }
  }
  // It has at least that share, even if no key stands out.
  skew.hottest_share = std::max(skew.hottest_share, skew.same_key_chance);
  return skew;
}

std::string correct_rare_traffic(const Experiment& warm, const Design& design,
                                 const outcome::Outcome& window, Usage& usage) {
  constexpr double kPlenty = 500;
  if (window.until - window.from != usage.length) return "";
  std::string unbilled;
  for (const world::Group& users : warm.system().groups) {
    if (!warm.sends_load(users)) continue;
    for (const auto& [endpoint, rate] : request_rates(users)) {
      const double expected = rate * seconds(usage.length);
      if (expected >= (outcome::is_store_request(endpoint) ? kPlenty / 10 : kPlenty)) continue;
      const outcome::Requests seen = warm.account().requests(
          window.from, window.until, {.group = users.name, .endpoints = {endpoint}});
      if (!add_traffic_of(warm, design, users, endpoint,
                          rate_for_sample(warm.system(), endpoint, rate),
                          expected - static_cast<double>(seen.ended()), usage))
        unbilled = "of the " + class_name(endpoint);
    }
  }
  return unbilled;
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
