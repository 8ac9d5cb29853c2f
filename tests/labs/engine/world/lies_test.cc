// Nodes that lie (labs/engine/world/byzantine_node.h): what each lie does to a protocol that trusts
// every node, and that it is recorded like any other fault.
#include <gtest/gtest.h>

#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/codec.h"
#include "tests/labs/engine/world/tally_log.h"

namespace {

using namespace std::chrono_literals;
using record::EventKind;

struct Lies : testing::Test {
  static world::System raft(std::size_t servers) {
    world::System system{.machine = world::ideal_machine()};
    system.groups.push_back({"servers", catalog::find_kind("raft"), servers, {}, {}});
    system.groups.push_back({"clients",
                             catalog::find_kind("users"),
                             1,
                             {"servers"},
                             {{"rate", "0"},
                              {"sessions", "8"},
                              {"think", "5ms"},
                              {"keys.count", "10"},
                              {"mix.reads", "0.5"},
                              {"deadline", "5s"}}});
    system.link.delay = 1ms;
    return system;
  }
  Lies() { world.add_listener(&log); }

  std::size_t sent(core::NodeId from, core::NodeId to) const {
    std::size_t count = 0;
    for (const auto& line : log.lines)
      count +=
          line.event.kind == EventKind::send && line.event.node == from && line.event.peer == to;
    return count;
  }

  world::SimulatedWorld world{raft(3), 1};
  tally::Log log;
};

TEST_F(Lies, OneEquivocatingServerBreaksRaft) {
  world.run_for(1s);
  ASSERT_FALSE(world.has_violation());
  world.apply("lie leader equivocate");
  world.run_for(2s);
  EXPECT_TRUE(world.has_violation()) << "two servers that never lied have different entries";
}

TEST_F(Lies, ALiarsStateIsNotChecked) {
  world.run_for(1s);
  const core::NodeId leader = world.select({"leader"}).front();
  const std::string it = std::to_string(leader);
  for (core::NodeId other = 1; other <= 3; ++other)
    if (other != leader) world.apply("crash " + std::to_string(other));
  world.apply("lie " + it + " equivocate");
  world.run_for(1s);
  EXPECT_FALSE(world.has_violation()) << "whoever is left has lied";
  world.apply("lie " + it + " off");
  world.apply("restart all");
  world.run_for(1s);
  EXPECT_FALSE(world.has_violation());
}

TEST_F(Lies, ASilentNodeHearsAndSaysNothing) {
  world.run_for(1s);
  const core::NodeId leader = world.select({"leader"}).front();
  const core::NodeId other = leader == 1 ? 2 : 1;
  world.apply("lie " + std::to_string(other) + " silent");
  const std::size_t dropped = log.count(EventKind::drop, "withheld"),
                    heard = log.count(EventKind::deliver, "", other);
  const std::size_t arrived = log.count(EventKind::deliver, "", leader);
  world.run_for(500ms);
  EXPECT_GT(log.count(EventKind::drop, "withheld"), dropped + 5);
  EXPECT_GT(log.count(EventKind::deliver, "", other), heard + 5);
  EXPECT_GT(log.count(EventKind::deliver, "", leader), arrived) << "the third answers";
  for (auto line = log.lines.rbegin(); line->event.at > core::Time(1100ms); ++line)
    EXPECT_FALSE(line->event.kind == EventKind::deliver && line->event.peer == other);
  EXPECT_FALSE(world.has_violation());
}

TEST_F(Lies, AForgedMessageCanBeReadAndSaysSomethingElse) {
  world.apply("lie 2 forge");
  world.run_for(3s);
  std::size_t malformed = 0;
  for (const auto& line : log.lines)
    malformed += line.event.kind == EventKind::drop && line.type == "malformed";
  // Some are well-formed and still refused, because they make no sense.
  EXPECT_LT(malformed, sent(2, 1) + sent(2, 3));
  for (const auto& line : log.lines)
    if (line.event.kind == EventKind::send && line.event.node == 2 && line.event.peer <= 3) {
      const core::Bytes body(line.body.begin(), line.body.end());
      EXPECT_FALSE(world.kind(1).message_text(line.type, body, {})->starts_with(world::kMalformed));
    }
  for (const auto& line : log.lines) EXPECT_FALSE(line.event.kind == EventKind::crash) << line.body;
}

TEST_F(Lies, AReplayedMessageWasSentBefore) {
  world.run_for(1s);
  const std::string liar = std::to_string(world.select({"leader"}).front());
  world.apply("lie " + liar + " replay");
  const std::size_t begin = log.lines.size();
  world.run_for(1s);
  std::set<std::string> before;
  std::size_t again = 0;
  for (std::size_t i = begin; i < log.lines.size(); ++i) {
    const auto& line = log.lines[i];
    if (line.event.kind != EventKind::send || std::to_string(line.event.node) != liar) continue;
    if (line.event.value == static_cast<double>(core::TrafficClass::again)) {
      ++again;
      EXPECT_TRUE(before.contains(line.type + line.body));
    }
    before.insert(line.type + line.body);
  }
  EXPECT_GT(again, 10u);
}

TEST_F(Lies, ARunWithLiarsIsTheSameEachTime) {
  tally::Log again;
  world::SimulatedWorld twin(raft(3), 1);
  twin.add_listener(&again);
  for (world::SimulatedWorld* item : {&world, &twin})
    for (const char* how : {"equivocate", "forge", "replay", "silent", "off"}) {
      item->apply(std::string("lie 2 ") + how);
      item->run_for(300ms);
      if (std::string_view(how) == "equivocate") {
        item->apply("crash 2");
        item->apply("restart 2");
        item->run_for(300ms);
      }
    }
  EXPECT_TRUE(log == again);
}

TEST_F(Lies, ALieIsPartOfANodesEnvironment) {
  world.run_for(5ms);
  world.apply("lie 2 forge");
  const std::string body = log.last(EventKind::environment)->body;
  EXPECT_EQ(core::decode<world::NodeEnvironment>(core::Bytes(body.begin(), body.end())).lie,
            world::ByzantineMode::forge);
  world.apply("lie 2 off");
  const std::string honest = log.last(EventKind::environment)->body;
  EXPECT_EQ(core::decode<world::NodeEnvironment>(core::Bytes(honest.begin(), honest.end())),
            world::NodeEnvironment{});
}

}  // namespace
