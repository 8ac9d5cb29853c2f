// Composite nodes in a world: each part has its own names, timers and disk, and a restart restores
// them all. The parts are the nodes of tally.h, unchanged.
#include "mechanisms/core/parts.h"

#include <gtest/gtest.h>

#include <set>

#include "labs/engine/world/simulated.h"
#include "tests/labs/engine/world/tally_log.h"

namespace town {

struct Opened {
  std::uint64_t hall{};
  FIELDS(Opened, hall)
};
struct Closed {
  std::uint64_t hall{};
  FIELDS(Closed, hall)
};

// Opens and closes halls on command. In each hall, the nodes of a group count.
class Node {
  core::Parts<tally::Node, "hall"> halls_;

 public:
  static constexpr std::tuple kParts{&Node::halls_};
  struct Durable {
    using Writes = core::Types<Opened, Closed>;
    void apply(const Opened& write) { open.insert(write.hall); }
    void apply(const Closed& write) { open.erase(write.hall); }
    void write_snapshot(core::Step& step) const {
      for (const auto hall : open) step.persist(Opened{hall});
    }
    std::set<std::uint64_t> open;
    core::DurableParts<tally::Node, "hall"> halls;
    static constexpr std::tuple kParts{&Durable::halls};
  };
  using Messages = core::Types<>;
  using Timers = core::Types<>;
  struct Settings {
    FIELDS(Settings)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  struct Insides {
    std::uint64_t halls{};
    FIELDS(Insides, halls)
  };
  static constexpr std::array kAdminCommands{core::AdminCommand{"open N", ""},
                                             core::AdminCommand{"close N", ""}};

  Node(const core::Roster& roster, const Settings&, Durable found) : roster_(roster) {
    for (const auto hall : found.open)
      halls_.add_recovered(hall, {roster, {}, found.halls.take(hall)});
  }
  void start(core::Step& step) { halls_.start(step); }
  void on_part(core::Step&, core::Parts<tally::Node, "hall">&, std::uint64_t) {}
  void on_settings(core::Step&, const Settings&) {}
  std::string on_admin_command(core::Step& step, std::string_view words) {
    const auto all = core::split_words(words);
    std::uint64_t hall = 0;
    core::parse(all.at(1), hall);
    if (all[0] == "open") {
      step.persist(Opened{hall});
      halls_.add(step, hall, {roster_, {}, {}});
    } else {
      step.persist(Closed{hall});
      halls_.remove(step, hall);
    }
    return "";
  }
  Insides insides() const { return {halls_.numbers().size()}; }
  core::RoleInfo role_info() const { return {"town", 0}; }

 private:
  core::Roster roster_;
};

}  // namespace town

namespace {

using namespace std::chrono_literals;
using record::EventKind;

struct PartsInAWorld : testing::Test {
  static world::System three_towns() {
    static const world::KindOf<town::Node> kind({.name = "town"});
    world::System system{.machine = world::ideal_machine()};
    system.groups.push_back({"towns", &kind, 3, {}, {}});
    system.link.delay = 1ms;
    return system;
  }
  PartsInAWorld() {
    world.add_listener(&log);
    world.run_for(1ms);
    for (const char* hall : {"1", "2"})
      for (const char* node : {"1", "2", "3"})
        world.apply(std::string("send ") + node + " open " + hall);
    world.run_for(100ms);
  }
  std::uint64_t total(core::NodeId node, std::string_view hall) const {
    core::Bytes shown;
    return world.node(node)->insides(hall, shown) ? core::decode<tally::Insides>(shown).total : 0;
  }

  world::SimulatedWorld world{three_towns(), 1};
  tally::Log log;
};

TEST_F(PartsInAWorld, AreSeenUnderTheirOwnNames) {
  for (const char* hall : {"hall 1 / ", "hall 2 / "}) {
    const std::string in(hall);
    EXPECT_GT(log.count(EventKind::send, in + "Tick", 1), 5u);
    EXPECT_GT(log.count(EventKind::deliver, in + "Tick", 2), 5u);
    EXPECT_GT(log.count(EventKind::timer, in + "tick", 1), 5u);
    EXPECT_GT(log.count(EventKind::persist, in + "Count", 2), 5u);
    EXPECT_GT(log.count(EventKind::metric, in + "tally_heard_total", 2), 5u);
    EXPECT_GT(log.count(EventKind::part, in + "follower", 2), 5u);
  }
}

TEST_F(PartsInAWorld, ComeBackWithTheirOwnerFromOneDisk) {
  const auto before = total(2, "hall 1");
  ASSERT_GT(before, 5u);
  world.apply("crash 2");
  world.apply("restart 2");
  EXPECT_EQ(total(2, "hall 1"), before);
  world.run_for(100ms);
  EXPECT_GT(total(2, "hall 1"), before + 5) << "it hears the others again";
}

TEST_F(PartsInAWorld, RemovedOnesGetNoMoreTimersOrMessages) {
  world.apply("send 2 close 1");
  world.run_for(50ms);
  EXPECT_GT(log.count(EventKind::drop, "not understood", 2), 2u);
  EXPECT_GT(log.count(EventKind::deliver, "hall 1 / Tick", 3), 5u) << "elsewhere it goes on";
  world.apply("send 1 close 1");
  const auto rung = log.count(EventKind::timer, "hall 1 / tick");
  world.run_for(100ms);
  EXPECT_EQ(log.count(EventKind::timer, "hall 1 / tick"), rung);
  world.apply("crash 2");
  world.apply("restart 2");
  EXPECT_EQ(total(2, "hall 1"), 0u);
  EXPECT_GT(total(2, "hall 2"), 5u);
}

TEST_F(PartsInAWorld, KeepTheirOwnPromises) {
  world.run_for(11s);
  ASSERT_TRUE(world.has_violation());
  EXPECT_EQ(log.last(EventKind::violation)->body, "hall 1: somebody counted beyond 1,000");
}

}  // namespace
