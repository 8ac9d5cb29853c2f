// Recounts the outcome of random systems under random faults, from their raw events. The count
// shares no code with the account, and reads other events where there are any.
#include "labs/engine/timeline/timeline.h"
#include "labs/text/strings.h"
#include "tests/labs/systems/random_system.h"

namespace outcome::oracle_tests {
namespace {

using namespace std::chrono_literals;
using record::EventKind;
using Counts = std::map<std::string, std::uint64_t>;

void inject_random_faults(systems::SystemRun& run, std::uint64_t seed) {
  const std::pair<std::string, std::string> faults[] = {
      {"crash @", "restart @"}, {"pause @", "resume @"}, {"slow @ 40ms", "slow @ off"}};
  core::Rng rng(seed);
  run.run_for(2s);
  for (int i = 0; i < 4; ++i) {
    const auto& nodes = run.world.nodes();
    const record::NodeInfo& victim = nodes[1 + rng.below(nodes.size() - 1)];
    const std::string target = rng.chance(0.5) ? victim.group : victim.name;
    const auto& [fault, repair] = faults[rng.below(std::size(faults))];
    run.apply(strings::replace_all(fault, "@", target));
    run.run_for(1ms * (300 + rng.below(1500)));
    run.apply(strings::replace_all(repair, "@", target));
    run.run_for(1ms * rng.below(500));
  }
}

class Recount {
 public:
  Recount(const record::Recording& run, core::Time from, core::Time until)
      : run_(run), from_(from), until_(until) {
    run.visit(0, run.size(), [&](const record::Event& event, core::BytesView body) {
      if (event.kind == EventKind::invoke)
        on_invocation(event, core::decode<core::Invocation>(body));
      if (event.kind == EventKind::complete)
        on_completion(event, core::decode<core::Completion>(body));
      if (event.kind == EventKind::restart) totals_[event.node].clear();
      if (event.kind == EventKind::metric) on_metric(event);
      if (event.kind == EventKind::topic) on_topic(event, core::decode<core::TopicFact>(body));
    });
    for (const auto& [id, request] : open_) ++counts[request.endpoint + " open"];
  }

  Counts counts;
  std::vector<double> latencies_ms;

 private:
  struct Request {
    core::Time began;
    std::string endpoint;
  };

  bool is_inside(const record::Event& event) const {
    return event.at >= from_ && event.at < until_;
  }
  const std::string& group_of(core::NodeId node) const { return run_.node(node)->group; }

  void on_invocation(const record::Event& event, const core::Invocation& call) {
    const std::string function = run_.name(event.type);
    if (group_of(event.node) != "users" || !is_inside(event)) return;
    open_[event.ref] = {event.at, function == "call"  ? call.value
                                  : function == "get" ? "reads"
                                                      : "writes"};
  }
  void on_completion(const record::Event& event, const core::Completion& result) {
    const auto request = open_.extract(event.ref);
    if (!request) return;
    const bool has_failed = !result.reason.empty() || run_.name(event.type) == "unknown";
    ++counts[request.mapped().endpoint + (has_failed ? " failed" : " answered")];
    if (!has_failed) latencies_ms.push_back(core::to_ms(event.at - request.mapped().began));
  }
  // From the totals of whole nodes, which the account does not read if a node has several connections.
  void on_metric(const record::Event& event) {
    static const std::map<std::string, std::string> kCounted{
        {"upstream_answered_total", " calls answered"}, {"cache_answered_total", " calls answered"},
        {"upstream_failed_total", " calls failed"},     {"cache_failed_total", " calls failed"},
        {"upstream_retries_total", " retries"},         {"cache_retries_total", " retries"},
        {"service_messages_total", " handled"},         {"requests_shed_total", " shed"},
        {"requests_too_late_total", " shed"},           {"concurrency_rejected_total", " shed"}};
    const auto counted = kCounted.find(run_.name(event.type));
    if (counted == kCounted.end()) return;
    const double before = std::exchange(totals_[event.node][event.type], event.value);
    if (!is_inside(event)) return;
    const auto more = static_cast<std::uint64_t>(event.value - before);
    if (counted->second != " shed") counts[group_of(event.node) + counted->second] += more;
    if (counted->second != " handled")
      counts["node " + std::to_string(event.node) + counted->second] += more;
  }
  void on_topic(const record::Event& event, const core::TopicFact& fact) {
    if (fact.stage != core::TopicFact::Stage::processed) return;
    const bool is_new = processed_[group_of(event.node)].insert(fact.message).second;
    if (!is_new && is_inside(event)) ++counts[group_of(event.node) + " doubled"];
  }

  const record::Recording& run_;
  core::Time from_, until_;
  std::map<std::uint64_t, Request> open_;
  std::map<core::NodeId, std::map<record::NameId, double>> totals_;
  std::map<std::string, std::set<std::uint64_t>> processed_;
};

Counts counts_of(const Outcome& stretch) {
  Counts counts;
  for (const auto& [name, requests] : stretch.endpoints) {
    counts[name + " answered"] = requests.answered();
    counts[name + " failed"] = requests.failed;
    counts[name + " open"] = requests.open;
  }
  for (const Connection& connection : stretch.connections) {
    counts[connection.caller + " calls answered"] += connection.calls - connection.failed;
    counts[connection.caller + " calls failed"] += connection.failed;
    counts[connection.caller + " retries"] += connection.retries;
    for (const Leg& leg : connection.legs) {
      const std::string node = "node " + std::to_string(leg.caller);
      counts[node + " calls answered"] += leg.calls - leg.failed;
      counts[node + " calls failed"] += leg.failed;
      counts[node + " retries"] += leg.retries;
    }
  }
  for (std::size_t i = 0; i < stretch.nodes.size(); ++i)
    counts["node " + std::to_string(i + 1) + " shed"] = stretch.nodes[i].shed;
  for (const Subscription& subscription : stretch.subscriptions) {
    counts[subscription.subscriber + " handled"] += subscription.processed + subscription.doubled;
    counts[subscription.subscriber + " doubled"] += subscription.doubled;
  }
  std::erase_if(counts, [](const auto& entry) { return entry.second == 0; });
  return counts;
}

class OutcomeOfARandomSystem : public testing::TestWithParam<int> {};

TEST_P(OutcomeOfARandomSystem, AgreesWithARecount) {
  const auto seed = static_cast<std::uint64_t>(GetParam());
  const std::string text =
      seed % 3 == 0 ? systems::RandomSystem::with_endpoint(seed) : systems::RandomSystem(seed).text;
  SCOPED_TRACE(text);
  systems::SystemRun run(text, seed);
  record::RunHeader header;
  header.nodes = run.world.nodes();
  record::Recording recording(header);
  run.world.add_listener(&recording);
  inject_random_faults(run, seed);
  timeline::Timeline line(recording);
  while (!line.catch_up(1s)) {}
  EXPECT_EQ(run.stats.counter_total(guide::kFailures), run.stats.account().whole_run().all.failed);
  EXPECT_EQ(run.stats.counter_total(guide::kFailures),
            run.stats.counter_total("user_errors_total"));

  for (const auto& [from, until] : {std::pair(0ms, 60'000ms), {1750ms, 3000ms}, {2500ms, 4250ms}}) {
    Recount expected(recording, core::Time(from), core::Time(until));
    std::ranges::sort(expected.latencies_ms);
    for (const Account* account : {&run.stats.account(), &line.account()}) {
      const Outcome stretch = account->between(core::Time(from), core::Time(until));
      EXPECT_GT(stretch.all.offered(), 0u);
      EXPECT_EQ(counts_of(stretch), expected.counts);
      if (expected.latencies_ms.empty()) continue;
      EXPECT_EQ(stretch.all.percentile_ms(0.5),
                expected.latencies_ms[(expected.latencies_ms.size() - 1) / 2]);
      EXPECT_EQ(stretch.all.percentile_ms(1), expected.latencies_ms.back());
    }
  }
}

INSTANTIATE_TEST_SUITE_P(, OutcomeOfARandomSystem, testing::Range(1, 31));

}  // namespace
}  // namespace outcome::oracle_tests
