// Failure detectors in whole worlds: how long each takes and how often it is wrong as the network
// gets worse, and what SWIM's and Lifeguard's papers say of large groups.
#include <gtest/gtest.h>

#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/membership/member.h"

namespace {

using namespace std::chrono_literals;
using Insides = membership::Member::Insides;

// Which nodes declared which others dead, and when, according to their state.
struct Verdicts : record::Listener {
  struct Verdict {
    core::Time at;
    core::NodeId by, about;
  };
  std::vector<Verdict> all;
  std::map<core::NodeId, std::set<core::NodeId>> dead;  // As seen by each node.

  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind != record::EventKind::show) return;
    std::set<core::NodeId> now;
    for (const auto& other : core::decode<Insides>(body).others)
      if (other.belief == core::Belief::dead) now.insert(other.node);
    for (const core::NodeId node : now)
      if (dead[event.node].count(node) == 0) all.push_back({event.at, event.node, node});
    dead[event.node] = now;
  }
  std::size_t mourners(core::NodeId about) const {
    return static_cast<std::size_t>(std::count_if(dead.begin(), dead.end(), [&](const auto& entry) {
      return entry.second.count(about) > 0;
    }));
  }
};

struct Group {
  world::SimulatedWorld world;
  Verdicts verdicts;
  Group(std::size_t count, const world::SettingValues& settings, std::uint64_t seed = 1)
      : world(system(count, settings), seed) {
    world.add_listener(&verdicts);
  }
  static world::System system(std::size_t count, const world::SettingValues& settings) {
    world::System made{.machine = world::ideal_machine()};
    made.groups = {{"nodes", catalog::find_kind("member"), count, {}, settings}};
    made.link.delay = 1ms;
    return made;
  }
  // Crashes the first node, and returns the time until this many nodes know.
  core::Duration detection(std::size_t mourners) {
    world.apply("crash 1");
    const core::Time crashed = world.now();
    world.run_until(crashed + 60s, [&] { return verdicts.mourners(1) >= mourners; });
    return world.now() - crashed;
  }
};

struct Figures {
  double false_alarms = 0, detection_ms = 0;
};
Figures figures(const world::SettingValues& settings, const std::string& jitter) {
  Group g(5, settings);
  g.world.apply("jitter all " + jitter);
  g.world.run_for(60s);
  const auto false_alarms = static_cast<double>(g.verdicts.all.size());
  return {false_alarms, core::to_ms(g.detection(4))};
}

// Hayashibara and others (2004): an accrual detector adapts to the network, and a fixed timeout
// does not.
TEST(FailureDetectors, PhiFollowsANetworkThatGetsWorseAndATimeoutDoesNot) {
  const world::SettingValues fixed{
      {"detector", "heartbeat"}, {"interval", "100ms"}, {"timeout", "300ms"}};
  const world::SettingValues learning{
      {"detector", "phi"}, {"interval", "100ms"}, {"phi.threshold", "8"}};
  std::vector<Figures> timeout, phi;
  for (const char* jitter : {"0ms", "100ms", "300ms", "600ms"}) {
    timeout.push_back(figures(fixed, jitter));
    phi.push_back(figures(learning, jitter));
  }
  EXPECT_EQ(timeout[0].false_alarms, 0);
  EXPECT_EQ(phi[0].false_alarms, 0);
  EXPECT_LT(phi[0].detection_ms, timeout[0].detection_ms) << "in a good network it dares more";
  EXPECT_GT(timeout[2].false_alarms, phi[2].false_alarms * 10);
  EXPECT_GT(timeout[3].false_alarms, phi[3].false_alarms * 10);
  for (std::size_t i = 1; i < phi.size(); ++i)
    EXPECT_GT(phi[i].detection_ms, phi[i - 1].detection_ms);
  // On the slower network, a fixed timeout's detection time grows only by the network's own delay.
  EXPECT_LT(timeout[3].detection_ms, 300 + 600 + 100);
}

// SWIM, section 3.1: a dead node is pinged after 1 / (1 - e^-1) = 1.58 intervals on average,
// whatever the size of the group. The verdict comes at the end of that interval.
TEST(FailureDetectors, SwimsExpectedDetectionTimeDoesNotDependOnTheSizeOfTheGroup) {
  const double expected = 1 / (1 - std::exp(-1));
  for (const std::size_t size : {10u, 40u}) {
    double sum = 0;
    const int crashes = 300;
    for (int i = 0; i < crashes; ++i) {
      Group g(size, {{"detector", "swim"}, {"interval", "200ms"}, {"swim.suspicion", "0"}},
              static_cast<std::uint64_t>(i + 1));
      g.world.run_for(400ms + 10ms * (i % 20));
      sum += std::ceil(core::to_ms(g.detection(1) - 200ms) / 200);
    }
    EXPECT_NEAR(sum / crashes, expected, expected * 0.1) << size;
  }
}

// Lifeguard, section VI: how often healthy members were declared dead while a quarter of the nodes
// were slow.
std::size_t wrong_verdicts(const std::vector<const char*>& corrections) {
  world::SettingValues settings{
      {"detector", "swim"}, {"interval", "200ms"}, {"swim.suspicion", "4"}};
  for (const char* correction : corrections) settings.emplace_back(correction, "on");
  Group g(16, settings);
  g.world.run_for(2s);
  for (int i = 0; i < 8; ++i) {
    g.world.apply("delay all -> 1..4 1s");
    g.world.run_for(6s);
    g.world.apply("delay all -> 1..4 off");
    g.world.run_for(2s);
  }
  const auto& all = g.verdicts.all;
  return static_cast<std::size_t>(
      std::count_if(all.begin(), all.end(), [](const auto& item) { return item.about > 4; }));
}

TEST(FailureDetectors, LifeguardKeepsSlowNodesFromAccusingOthers) {
  const std::size_t before = wrong_verdicts({});
  EXPECT_GT(before, 100u);
  EXPECT_LT(wrong_verdicts({"swim.self_awareness"}) * 5, before);
  EXPECT_LT(wrong_verdicts({"swim.dogpile"}) * 5, before);
  EXPECT_LT(wrong_verdicts({"swim.buddy"}), before);
  // The paper found 50 to 100 times fewer.
  EXPECT_LT(wrong_verdicts({"swim.self_awareness", "swim.dogpile", "swim.buddy"}) * 50, before);
}

}  // namespace
