// What was done, in a person's words and with a number for each gesture.
#include "labs/output/charts/marks/action_marks.h"

#include <gtest/gtest.h>

#include <set>

#include "labs/output/charts/marks/command_label.h"

namespace charts {
namespace {

using namespace std::chrono_literals;

struct Actions : testing::Test {
  Actions() : run(header()), line(run) {
    run.on_name(1, "leader");
    for (core::NodeId node = 1; node <= 4; ++node)
      run.on_event({.id = ++id, .kind = record::EventKind::restart, .node = node}, {});
    elect(0ms, 2, 1);
  }
  static record::RunHeader header() {
    record::RunHeader made;
    for (core::NodeId node = 1; node <= 3; ++node)
      made.nodes.push_back({node, "orders-" + std::to_string(node), "raft", "orders"});
    made.nodes.push_back({4, "cache-1", "cache", "cache"});
    return made;
  }
  void elect(core::Duration at, core::NodeId node, double term) {
    run.on_event({.at = core::kStart + at,
                  .id = ++id,
                  .kind = record::EventKind::show,
                  .node = node,
                  .type = 1,
                  .value = term},
                 {});
  }
  void give(core::Duration at, const std::string& command) {
    run.on_event({.at = core::kStart + at, .id = ++id, .kind = record::EventKind::command},
                 core::Bytes(command.begin(), command.end()));
  }
  std::vector<std::string> labels() {
    while (!line.catch_up(1s)) {}
    log.catch_up(line);
    std::vector<std::string> all;
    for (const Action& action : log.actions()) all.push_back(action.label());
    return all;
  }

  record::Recording run;
  timeline::Timeline line;
  ActionLog log;
  std::uint64_t id = 0;
};

constexpr std::pair<const char*, const char*> kCommandLabels[] = {
    {"isolate leader", "Cut off orders-2"},
    {"partition 1 2 | 3", "Cut off orders-3"},
    {"partition 1 | 2", "Cut orders-1 off from orders-2"},
    {"partition cache | orders", "Cut off cache"},
    {"partition 1 -> 2", "Cut orders-1 to orders-2, one way"},
    {"partition 1 | 2 | 3", "Partitioned into 3 sides"},
    {"heal", "Healed all cuts"},
    {"heal 3 | 1 2", "Reconnected orders-3"},
    {"delay 1 <-> 2 20ms", "Added 20 ms of delay between orders-1 and orders-2"},
    {"delay 1 pareto(1ms,2.5)", "Added random delays at orders-1"},
    {"delay 1 off", "Ended the delay at orders-1"},
    {"jitter 1 -> 2 5ms", "Added 5 ms of jitter from orders-1 to orders-2"},
    {"loss orders 5%", "Dropped 5 % of messages at orders"},
    {"duplicate 1 1%", "Duplicated 1 % of messages at orders-1"},
    {"reorder 1 10%", "Reordered 10 % of messages at orders-1"},
    {"corrupt 1 1%", "Corrupted 1 % of messages at orders-1"},
    {"bandwidth 1 off", "Restored the bandwidth at orders-1"},
    {"clog 1", "Held messages at orders-1"},
    {"attack 1 listen", "Eavesdropped at orders-1"},
    {"crash 1 2", "Crashed orders-1 and orders-2"},
    {"restart 2", "Restarted orders-2"},
    {"restart 2 wipe", "Restarted orders-2 with an empty disk"},
    {"pause 1..3", "Paused orders"},
    {"resume all", "Resumed all nodes"},
    {"slow 1 10ms", "Slowed orders-1 by 10 ms"},
    {"skew cache +5s", "Cache clock +5 s"},
    {"skew cache off", "Corrected the clock of cache"},
    {"jump 1 -1500ms", "orders-1 clock \u22121.5 s"},
    {"drift 1 +2%", "orders-1 clock 2 % fast"},
    {"disk 1 full", "Filled the disk of orders-1"},
    {"lie 1 silent", "Silenced orders-1"},
    {"steal 1 disk", "Stole the disk of orders-1"},
    {"move 1 to eu-west-1", "Moved orders-1 to eu-west-1"},
    {"load 1200", "Set the load to 1,200/s"},
    {"set orders.pre_vote=off", "Turned off pre vote for orders"},
    {"set 4 ttl=5s", "Set ttl to 5s for cache-1"},
    {"send 1 compact", "Told orders-1 to compact"},
    {"send 4 surge 800 k07 on orders/2", "Overloaded shard 2 of orders"},
    {"send 4 surge 800 on leader", "Overloaded orders-2"},
    {"send 4 surge 800 k07", "Added 800 requests/s"},
    {"send 4 surge off", "Ended the overload"},
    {"mark the {1} deploy", "The {1} deploy"},
    {"majority-ring", "Cut all nodes into overlapping majorities"},
    {"bridge", "Split all nodes, with one node as a bridge"},
    {"flap 1 | 2 every 500ms", "Made the links between orders-1 and orders-2 flap"},
    {"swizzle-clog", "Held and released the messages of all nodes"},
    {"strobe-skews orders 200ms", "Made the clocks of orders jump back and forth"},
    {"deliver 1 2 3", "Delivered 3 held messages from orders-1 to orders-2"},
    {"drop", "Dropped the held messages"},
    {"fire 1 election", "Fired the election timer of orders-1"},
    {"stop", "Stopped the repeating faults"},
    {"wait 500ms", "Waited 500 ms"},
    {"crash nobody", "Crashed nobody"},
};

TEST_F(Actions, EveryCommandHasAPlainLabel) {
  labels();
  std::set<std::string> verbs;
  for (const auto& [command, label] : kCommandLabels) {
    EXPECT_EQ(command_label(world::parse_command(command), line, line.rows()), label);
    verbs.emplace(command,
                  std::string_view(command).substr(0, std::string_view(command).find(' ')).size());
  }
  for (const world::CommandSyntax& syntax : world::command_syntaxes())
    EXPECT_TRUE(verbs.contains(std::string(syntax.verb))) << syntax.verb;
}

TEST_F(Actions, ARoleNamesTheNodeThatHadItThen) {
  give(1s, "isolate leader");
  elect(2s, 3, 2);
  give(3s, "crash leader");
  EXPECT_EQ(labels(), (std::vector<std::string>{"Cut off orders-2", "Crashed orders-3"}));
}

TEST_F(Actions, TheCommandsOfOneInstantOrOneDragShareANumber) {
  give(1s, "crash 1");
  give(1s, "crash 3");
  for (int i = 1; i <= 5; ++i) give(2s + i * 100ms, "skew cache +" + std::to_string(i) + "s");
  give(2600ms, "skew cache off");
  give(4s, "mark Roll back");
  give(4s, "restart 1");
  give(5s, "\xff no such command");
  EXPECT_EQ(labels(), (std::vector<std::string>{"Crashed orders-1 \u00b7 Crashed orders-3",
                                                "Cache clock +5 s", "Corrected the clock of cache",
                                                "Roll back", "An unknown command"}));
}

}  // namespace
}  // namespace charts
