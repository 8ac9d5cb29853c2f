// A run of a system that is given as the text of a lab's system block.
#pragma once
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "labs/analysis/check/promise.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"
#include "labs/guide/system_toml.h"
#include "tests/support/real_time.h"

namespace systems {

using namespace std::chrono_literals;

// `more`: further lines, such as `to = ["db"]`.
inline std::string group(const std::string& name, const std::string& kind, std::size_t count,
                         const std::string& more = "") {
  return "[[group]]\nname = \"" + name + "\"\nkind = \"" + kind +
         "\"\ncount = " + std::to_string(count) + "\n" + more + "\n";
}

inline world::System parse(const std::string& text) {
  const bool has_link = text.find("[link]") != text.npos;
  return guide::parse_system_toml(text + (has_link ? "" : "\n[link]\ndelay = \"1ms\"\n"),
                                  catalog::kind_resolver());
}

// Why the system is refused; empty if it is not.
inline std::string refusal(const std::string& text) {
  try {
    parse(text);
    return "";
  } catch (const guide::BadLab& bad) {
    return bad.what();
  }
}

// Fails the test if the endpoint has had no requests.
inline outcome::Requests requests_to(const outcome::Outcome& measured, std::string_view endpoint) {
  const outcome::Requests requests = measured.endpoint(endpoint);
  EXPECT_GT(requests.ended(), 0u) << endpoint;
  return requests;
}

// While one exists, runs are over real sockets and in real time.
struct OnLoopback {
  OnLoopback() { is_on = true; }
  ~OnLoopback() { is_on = false; }
  static inline bool is_on = false;
};

// Defines a test that runs in the simulation, and its twin, whose name ends in OnLoopback.
#define TEST_IN_BOTH_WORLDS(Suite, Name) \
  void Suite##Name();                    \
  TEST(Suite, Name) { Suite##Name(); }   \
  TEST(Suite, Name##OnLoopback) {        \
    const OnLoopback sockets;            \
    Suite##Name();                       \
  }                                      \
  void Suite##Name()

// The same for a suite whose parameter is a `kind`.
#define TEST_P_IN_BOTH_WORLDS(Suite, Name)         \
  void Suite##Name(const std::string& kind);       \
  TEST_P(Suite, Name) { Suite##Name(GetParam()); } \
  TEST_P(Suite, Name##OnLoopback) {                \
    const OnLoopback sockets;                      \
    Suite##Name(GetParam());                       \
  }                                                \
  void Suite##Name(const std::string& kind)

class SystemRun : record::Listener {
  const std::unique_ptr<world::World> host_;

 public:
  explicit SystemRun(const std::string& text, std::uint64_t seed = 1)
      : SystemRun(parse(text), seed) {}
  explicit SystemRun(world::System given, std::uint64_t seed = 1)
      : host_(make_world(given, seed)),
        system(std::move(given)),
        world(*host_),
        stats(world.nodes()) {
    world.add_listener(&stats);
    world.add_listener(this);
  }
  SystemRun(const SystemRun&) = delete;

  void apply(const std::string& command) { world.apply(command); }
  void run_for(core::Duration time) { world.run_for(time); }
  // Runs on, and returns what happened meanwhile.
  outcome::Outcome measure(core::Duration time) {
    const core::Time from = world.now();
    world.run_for(time);
    return stats.account().between(from, world.now());
  }

  // The nodes of a group, as commands name them.
  std::vector<std::string> nodes_of(const std::string& group_name) const {
    std::vector<std::string> names;
    for (const record::NodeInfo& node : world.nodes())
      if (node.group == group_name) names.push_back(node.name);
    return names;
  }
  // The sum of a metric's last values in a group. A counter starts again when its node does.
  double metric(const std::string& group_name, const std::string& name) const {
    double sum = 0;
    if (const auto* values = stats.latest_values(name))
      for (const auto& [node, value] : *values)
        if (world.nodes()[node - 1].group == group_name) sum += value;
    return sum;
  }
  bool is_linearizable() const {
    return check::check_promise(stats.history(), check::Promise::linearizable, check::Model::kv)
               .answer == check::Verdict::Answer::kept;
  }

  // From now on 99.9 % of the requests succeed, and so far every group has got messages, no
  // invariant has broken and no node has stopped by a bug.
  testing::AssertionResult serves(core::Duration time = 3s) {
    const outcome::Requests total = measure(time).all;
    if (!stats.violation().empty()) return testing::AssertionFailure() << stats.violation();
    if (!bug_.empty()) return testing::AssertionFailure() << bug_;
    if (total.answered() == 0 || total.failed_share() > 0.001)
      return testing::AssertionFailure()
             << total.answered() << " served, " << total.failed << " failed: " << total.reason;
    for (const world::Group& box : system.groups)
      if (!reached_.contains(box.name))
        return testing::AssertionFailure() << box.name << " gets no traffic";
    return testing::AssertionSuccess();
  }
  // The same, after the first two seconds.
  testing::AssertionResult is_healthy(core::Duration time = 3s) {
    run_for(2s);
    return serves(time);
  }

  const world::System system;
  world::World& world;
  guide::LabState stats;

 private:
  static std::unique_ptr<world::World> make_world(world::System system, std::uint64_t seed) {
    if (!OnLoopback::is_on) return std::make_unique<world::SimulatedWorld>(system, seed);
    system.disk.files = false;
    return std::make_unique<world::LoopbackWorld>(system, seed, "", kAsOnAFastMachine);
  }
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::deliver) {
      const std::string& receiver = world.nodes()[event.node - 1].group;
      if (receiver != world.nodes()[event.peer - 1].group) reached_.insert(receiver);
    }
    if (event.kind != record::EventKind::crash) return;
    if (const std::string why(body.begin(), body.end()); why.starts_with("bug")) bug_ = why;
  }

  std::set<std::string> reached_;  // The groups that have got a message from another.
  std::string bug_;
};

}  // namespace systems
