// The loopback world: sockets and files behave as the simulation says they would.
#include "labs/engine/world/loopback/loopback.h"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <asio/ip/tcp.hpp>
#include <asio/write.hpp>
#include <filesystem>
#include <fstream>
#include <set>
#include <thread>

#include "labs/analysis/check/linearizability.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/loopback/sockets.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/condition.h"
#include "labs/guide/lab_state.h"
#include "tests/labs/engine/world/tally_log.h"
#include "tests/support/real_time.h"

namespace {

using namespace std::chrono_literals;
using asio::ip::tcp;
using record::EventKind;
using tally::Log;
using tally::tally_kind;

world::System five(bool files) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", &tally_kind(), 5, {}, {}});
  system.disk.files = files;
  return system;
}

struct Loopback : testing::Test {
  world::LoopbackWorld world{five(true), 1};
  Log log;
  Loopback() { world.add_listener(&log); }

  std::uint64_t total(core::NodeId node) const {
    return world.node(node) ? tally::total(*world.node(node)) : 0;
  }
  std::string file(core::NodeId node) const {
    return world.disks_folder() + "/node-" + std::to_string(node) + ".disk";
  }
  template <class Holds>
  bool comes(const Holds& holds) {
    return eventually_in(world, holds);
  }
  // Sends whose message was neither delivered nor dropped, and cannot still be in flight.
  std::size_t unaccounted() const {
    std::set<std::uint64_t> open;
    for (const auto& line : log.lines) {
      if (line.event.kind == EventKind::send) open.insert(line.event.id);
      if (line.event.kind == EventKind::deliver || line.event.kind == EventKind::drop)
        open.erase(line.event.ref);
    }
    return open.size();
  }
  // Runs until every follower has at least this many writes on its disk, and none is under way.
  bool syncs_writes(std::uint64_t count) {
    if (!comes([&] { return total(2) >= count; })) return false;
    world.apply("set active=off");
    const bool synced = comes([&] {
      return log.count(EventKind::deliver, "Heard") == log.count(EventKind::send, "Tick");
    });
    world.apply("set active=on");
    return synced;
  }
};

TEST(LoopbackSockets, AllFramesForANodeLeaveInOneTurn) {
  struct Counter : world::Sockets::Receiver {
    std::size_t frames = 0;
    void on_frame(core::NodeId, core::NodeId, const world::Sockets::Frame&) override { ++frames; }
    void on_lost(core::NodeId, core::NodeId, std::uint64_t, std::size_t,
                 world::Sockets::LossReason) override {}
  } counter;
  asio::io_context io{1};
  world::Sockets sockets(io, counter, 3);
  for (const core::NodeId node : {1u, 2u, 3u}) sockets.open(node);
  // The first round also connects.
  for (std::size_t round = 1; round <= 2; ++round) {
    for (std::uint32_t i = 0; i < 12; ++i)
      sockets.send(1 + i % 2, 3, {.send = i, .message = {}}, false);
    EXPECT_TRUE(sockets.deliver_to_next_node());
    EXPECT_FALSE(sockets.deliver_to_next_node());
    EXPECT_TRUE(eventually([&] {
      io.poll();
      return counter.frames == 12 * round;
    }));
  }
}

TEST_F(Loopback, MessagesPassThroughSocketsInOrderAndEachIsAccountedFor) {
  EXPECT_TRUE(comes([&] { return log.count(EventKind::deliver, "Tick") >= 80; }));
  world.apply("set active=off");
  EXPECT_TRUE(comes([&] { return unaccounted() == 0; }));
  std::map<std::pair<core::NodeId, core::NodeId>, std::uint64_t> last;
  for (const auto& line : log.lines)
    if (line.event.kind == EventKind::deliver) {
      const auto& sent = log.lines[line.event.ref - 1];
      EXPECT_EQ(sent.event.kind, EventKind::send);
      EXPECT_EQ(sent.event.peer, line.event.node);
      EXPECT_EQ(sent.type, line.type);
      EXPECT_GE(line.event.at, sent.event.at);
      auto& before = last[{line.event.peer, line.event.node}];
      EXPECT_GT(line.event.ref, before);
      before = line.event.ref;
    }
}

TEST_F(Loopback, EventsAreOfTheSameKindsAsInTheSimulation) {
  const auto kinds = [](const Log& heard) {
    std::set<std::pair<EventKind, std::string>> all;
    // Only a real disk takes time on an ideal machine.
    for (const auto& line : heard.lines)
      if (line.event.kind != EventKind::busy) all.emplace(line.event.kind, line.type);
    return all;
  };
  const auto story = [](world::World& w, const Log& heard) {
    w.run_for(100ms);
    EXPECT_TRUE(eventually_in(w, [&] { return heard.count(EventKind::deliver, "Heard") >= 8; }));
    for (const char* command : {"crash 3", "partition 1 | 4", "pause 5"}) w.apply(command);
    EXPECT_TRUE(eventually_in(w, [&] { return heard.count(EventKind::drop, "down") >= 10; }));
    for (const char* command : {"restart 3", "heal", "resume 5"}) w.apply(command);
    w.run_for(100ms);
  };
  Log simulated;
  world::SimulatedWorld other(five(true), 1);
  other.add_listener(&simulated);
  story(world, log);
  story(other, simulated);
  EXPECT_EQ(kinds(log), kinds(simulated));
}

TEST_F(Loopback, EveryListeningSocketIsOnLoopbackOnly) {
  world.run_for(20ms);
  std::set<std::uint16_t> found;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream in(table);
    std::string slot, local, remote, state, line;
    std::getline(in, line);
    while (in >> slot >> local >> remote >> state && std::getline(in, line)) {
      if (state != "0A") continue;
      const auto colon = local.find(':');
      const auto port =
          static_cast<std::uint16_t>(std::stoul(local.substr(colon + 1), nullptr, 16));
      for (core::NodeId id = 1; id <= 5; ++id)
        if (port == world.port(id)) {
          EXPECT_EQ(local.substr(0, colon), "0100007F");
          found.insert(port);
        }
    }
  }
  EXPECT_EQ(found.size(), 5u);
}

TEST_F(Loopback, APartitionIsSilenceUntilItIsHealed) {
  world.apply("partition 1 2 | 3 4 5");
  EXPECT_TRUE(comes([&] { return total(2) > 0 && log.count(EventKind::drop, "partition") >= 15; }));
  EXPECT_EQ(total(3), 0u);
  EXPECT_EQ(log.count(EventKind::drop, "reset"), 0u);
  world.apply("heal");
  EXPECT_TRUE(comes([&] { return total(3) > 0; }));
}

TEST_F(Loopback, APartitionWithResetBreaksTheConnectionsToo) {
  world.apply("delay 1 -> 2 30ms");
  world.run_for(100ms);
  world.apply("partition 1 | 2 reset");
  EXPECT_TRUE(comes([&] { return log.count(EventKind::drop, "reset") >= 1; }));
  const auto before = total(2);
  world.apply("heal");
  EXPECT_TRUE(comes([&] { return total(2) > before; }));
}

TEST_F(Loopback, LinkFaultsMeanWhatTheyMeanInTheSimulation) {
  world.apply("delay 1 -> 2 40ms");
  world.apply("loss 1 -> 3 100%");
  world.apply("corrupt 1 -> 4 100%");
  world.apply("duplicate 1 -> 5 100%");
  EXPECT_TRUE(comes([&] { return log.count(EventKind::drop, "loss") >= 10; }));
  EXPECT_TRUE(comes([&] { return log.count(EventKind::drop, "corrupt", 4) >= 10; }));
  EXPECT_TRUE(comes([&] { return total(2) > 0 && total(5) >= 20; }));
  EXPECT_EQ(total(3) + total(4), 0u);
  std::map<std::uint64_t, int> copies;
  core::Duration traveled = 1h;
  for (const auto& line : log.lines) {
    if (line.event.kind != EventKind::deliver || line.type != "Tick") continue;
    if (line.event.node == 5) ++copies[line.event.ref];
    if (line.event.node == 2)
      traveled = std::min(traveled, line.event.at - log.lines[line.event.ref - 1].event.at);
  }
  EXPECT_GE(traveled, 40ms);
  ASSERT_GT(copies.size(), 5u);
  EXPECT_EQ(copies.begin()->second, 2);
}

TEST_F(Loopback, MessagesToADownNodeAreDroppedAndThoseFromItArrive) {
  world.run_for(50ms);
  const auto port = world.port(3);
  world.apply("crash 3");
  EXPECT_TRUE(comes([&] { return log.count(EventKind::drop, "down", 3) >= 5; }));
  asio::io_context io;
  tcp::socket socket(io);
  asio::error_code refused;
  socket.connect({asio::ip::address_v4::loopback(), port}, refused);
  EXPECT_TRUE(refused);
  const auto before = log.count(EventKind::deliver, "Tick", 3);
  world.apply("restart 3");
  EXPECT_TRUE(comes([&] { return log.count(EventKind::deliver, "Tick", 3) > before; }));
  world.apply("set active=off");
  EXPECT_TRUE(comes([&] { return unaccounted() == 0; }));
}

TEST_F(Loopback, ACrashedSendersLastMessagesStillArrive) {
  ASSERT_TRUE(syncs_writes(3));
  world.apply("set active=off");
  const auto before = total(2);
  world.apply("send 1 tick");
  world.run_for(1us);  // Put on the sockets, not yet read.
  world.apply("crash 1");
  EXPECT_TRUE(comes([&] { return total(2) > before && unaccounted() == 0; }));
  const auto* crash = log.last(EventKind::crash);
  std::size_t after = 0;
  for (const auto& line : log.lines)
    if (line.event.kind == EventKind::deliver && line.type == "Tick" &&
        line.event.id > crash->event.id)
      ++after;
  EXPECT_EQ(log.count(EventKind::drop, "reset"), 0u);
  EXPECT_EQ(total(2), total(3));
  EXPECT_LE(after, 4u);
}

TEST_F(Loopback, APausedNodeHandlesEverythingOnceItIsResumed) {
  world.run_for(50ms);
  world.apply("pause 2");
  const auto before = total(2);
  world.run_for(100ms);
  EXPECT_EQ(total(2), before);
  world.apply("resume 2");
  EXPECT_TRUE(comes([&] { return total(2) >= before + 8; }));
}

TEST_F(Loopback, TimeStandsStillBetweenCalls) {
  world.run_for(30ms);
  const auto heard = log.lines.size();
  std::this_thread::sleep_for(300ms);
  EXPECT_EQ(log.lines.size(), heard);
  // If the sleep counted, this stretch would be over already.
  EXPECT_TRUE(takes_at_least(100ms, [&] { world.run_for(100ms); }));
}

// --- Disks.

TEST_F(Loopback, ARestartFindsWhatIsInTheFile) {
  ASSERT_TRUE(syncs_writes(5));
  world.apply("crash 2");
  const auto bytes = std::filesystem::file_size(file(2));
  EXPECT_GT(bytes, 5 * 16u);
  const std::size_t before = world.disk(2).writes().size();
  // The last record loses a byte: a torn tail is cut off, all before it is kept.
  std::filesystem::resize_file(file(2), bytes - 1);
  world.apply("restart 2");
  EXPECT_EQ(world.disk(2).writes().size(), before - 1);
  EXPECT_LT(std::filesystem::file_size(file(2)), bytes - 1);
  EXPECT_TRUE(comes([&] { return total(2) >= before + 3; }));
}

TEST_F(Loopback, RecoveryStopsAtADamagedRecord) {
  ASSERT_TRUE(syncs_writes(6));
  world.apply("crash 2");
  std::fstream disk(file(2), std::ios::in | std::ios::out | std::ios::binary);
  disk.seekp(2 * 18 + 17);  // In the third record's bytes.
  disk.put('\xff');
  disk.close();
  world.apply("restart 2");
  EXPECT_EQ(world.disk(2).writes().size(), 2u);
  EXPECT_EQ(total(2), 2u);
}

TEST_F(Loopback, AWipedDiskIsAnEmptyFile) {
  ASSERT_TRUE(syncs_writes(5));
  world.apply("crash 2");
  world.apply("restart 2 wipe");
  EXPECT_EQ(total(2), 0u);
  world.apply("set active=off");
  world.run_for(50ms);
  world.apply("crash 2");
  world.apply("restart 2");
  EXPECT_LE(total(2), 5u);
}

TEST_F(Loopback, FaultsOfADisk) {
  ASSERT_TRUE(syncs_writes(3));
  const auto since = world.event_count();
  const auto intact = std::filesystem::file_size(file(3));
  world.apply("disk 2 full");
  world.apply("disk 3 torn");
  world.apply("disk 4 lossy");
  world.apply("disk 5 slow 30ms");
  const auto synced = world.disk(4).synced_count();
  ASSERT_TRUE(comes([&] { return world.node(2) == nullptr && world.node(3) == nullptr; }));
  EXPECT_TRUE(comes([&] { return world.disk(4).writes().size() > synced + 3; }));
  ASSERT_NE(world.node(4), nullptr);
  world.apply("crash 4");
  world.apply("restart 4");
  EXPECT_EQ(world.disk(4).writes().size(), synced);
  // The torn write left half a record, which is gone after a restart.
  ASSERT_TRUE(comes([&] { return std::filesystem::file_size(file(3)) > intact; }));
  const auto torn = std::filesystem::file_size(file(3));
  world.apply("restart 3");
  EXPECT_LT(std::filesystem::file_size(file(3)), torn);
  EXPECT_GE(total(3), 3u);
  // Each durable write on node 5 takes 30 ms, and writes that arrive meanwhile share the next one.
  std::vector<core::Time> persisted;
  ASSERT_TRUE(comes([&] {
    persisted.clear();
    for (const auto& line : log.lines)
      if (line.event.id > since && line.event.kind == EventKind::persist && line.event.node == 5)
        persisted.push_back(line.event.at);
    persisted.erase(
        std::unique(persisted.begin(), persisted.end(), [](auto a, auto b) { return b - a < 1ms; }),
        persisted.end());
    return persisted.size() >= 3;
  }));
  for (std::size_t i = persisted.size() - 2; i < persisted.size(); ++i)
    EXPECT_GE(persisted[i] - persisted[i - 1], 29ms);
}

TEST(LoopbackDisks, AreGoneWithTheWorldUnlessAFolderWasNamed) {
  std::string temporary;
  {
    world::LoopbackWorld world(five(true), 1);
    world.run_for(50ms);
    temporary = world.disks_folder();
    EXPECT_TRUE(std::filesystem::exists(temporary));
    EXPECT_EQ(std::filesystem::status(temporary).permissions(), std::filesystem::perms::owner_all);
  }
  EXPECT_FALSE(std::filesystem::exists(temporary));
  const std::string named = testing::TempDir() + "/disks-kept-" + std::to_string(::getpid());
  {
    world::LoopbackWorld world(five(true), 1, named);
    eventually_in(world, [&] { return std::filesystem::exists(named + "/node-2.disk"); });
  }
  EXPECT_TRUE(std::filesystem::exists(named + "/node-2.disk"));
  // A new run does not start from this one's files.
  EXPECT_THROW(world::LoopbackWorld(five(true), 1, named), world::OsError);
  std::filesystem::remove_all(named);
}

TEST(LoopbackDisks, MemoryTakesNoFile) {
  world::LoopbackWorld world(five(false), 1);
  world.run_for(50ms);
  EXPECT_EQ(world.disks_folder(), "");
  EXPECT_TRUE(eventually_in(world, [&] { return tally::total(*world.node(2)) > 0; }));
}

// --- Foreign connections.

TEST_F(Loopback, ForeignConnectionsAreRejectedAndTheClusterContinues) {
  world.run_for(20ms);
  asio::io_context io;
  const auto connect = [&] {
    tcp::socket socket(io);
    socket.connect({asio::ip::address_v4::loopback(), world.port(2)});
    return socket;
  };
  const auto closed = [](tcp::socket& socket) {
    asio::error_code error;
    std::array<char, 8> bytes;
    socket.non_blocking(true);
    socket.read_some(asio::buffer(bytes), error);
    return error == asio::error::eof || error == asio::error::connection_reset;
  };
  auto browser = connect();
  asio::write(browser, asio::buffer(std::string("GET / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n")));
  EXPECT_TRUE(comes([&] { return closed(browser); }));
  auto guesser = connect();
  asio::write(guesser, asio::buffer(std::string("faultln1") + std::string(24, 'x')));
  EXPECT_TRUE(comes([&] { return closed(guesser); }));
  EXPECT_EQ(world.rejected_connections(), 2u);

  std::vector<tcp::socket> idle;
  for (int i = 0; i < 300; ++i) {
    idle.push_back(connect());
    if (i % 20 == 0) world.run_for(1ms);
  }
  const auto before = total(2);
  EXPECT_TRUE(comes([&] { return total(2) > before + 5; }));
  // At once, or after a second of silence.
  EXPECT_TRUE(comes([&] { return world.rejected_connections() == 302; }));
}

// --- Raft, over sockets and files, under faults.

TEST(LoopbackRaft, KeepsItsPromisesThroughCrashesPartitionsAndLoss) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("raft"), 5, {}, {}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           2,
                           {"servers"},
                           {{"rate", "0"},
                            {"sessions", "4"},
                            {"think", "2ms"},
                            {"keys.count", "3"},
                            {"mix.reads", "0.5"},
                            {"deadline", "5s"}}});
  world::LoopbackWorld world(system, 7);
  Log log;
  guide::LabState facts(world.nodes());
  world.add_listener(&log);
  world.add_listener(&facts);
  world.run_for(1s);
  ASSERT_TRUE(eventually_in(world, [&] { return facts.count_role("leader") == 1; }));
  for (const char* command : {"crash leader", "loss all 20%", "partition 1 2 | 3 4 5 reset", "heal",
                              "restart all", "isolate leader", "skew 2 +100ms", "heal",
                              "crash followers", "restart all", "loss all off"}) {
    try {
      world.apply(command);
    } catch (const world::BadCommand&) {
      // For example, there may be no leader at this moment.
    }
    world.run_for(400ms);
  }
  world.run_for(1s);
  EXPECT_TRUE(eventually_in(world, [&] { return log.count(EventKind::complete, "ok") > 200; }));
  EXPECT_FALSE(world.has_violation());
  EXPECT_GE(log.count(EventKind::crash), 3u);
  const auto verdict = check::check_linearizable(facts.history(), check::Model::kv);
  EXPECT_EQ(verdict.answer, check::Verdict::Answer::kept) << verdict.reason;
}

// --- Dynamo, over sockets and files: durable hints, and concurrent writes.

TEST(LoopbackDynamo, HintsSurviveACrashAndAreDeliveredAndNothingIsLostInACut) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"nodes",
                           catalog::find_kind("dynamo"),
                           5,
                           {},
                           {{"timeout", "50ms"},
                            {"suspect", "100ms"},
                            {"max_suspect", "400ms"},
                            {"handoff_every", "200ms"},
                            {"anti_entropy_every", "200ms"}}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           2,
                           {"nodes"},
                           {{"rate", "0"},
                            {"sessions", "4"},
                            {"think", "5ms"},
                            {"keys.count", "20"},
                            {"mix.reads", "0.4"},
                            {"deadline", "300ms"},
                            {"to.nodes.attempt_timeout", "500ms"},
                            {"to.nodes.read_first", "false"}}});
  world::LoopbackWorld world(system, 7);
  Log log;
  guide::LabState facts(world.nodes());
  world.add_listener(&log);
  world.add_listener(&facts);
  const auto holds = [&](const char* condition) {
    return guide::evaluate(guide::parse_condition_line(condition, 1), facts).holds;
  };
  const auto comes = [&](const char* condition) {
    for (int i = 0; i < 1000 && !holds(condition); ++i) world.run_for(10ms);
    return holds(condition);
  };
  world.run_for(500ms);
  world.apply("crash N3");
  EXPECT_TRUE(comes("sum(hints) > 5"));
  EXPECT_TRUE(comes("hints of N4 > 0"));
  world.apply("crash N4");
  world.run_for(100ms);
  world.apply("restart N4");
  EXPECT_TRUE(comes("hints of N4 > 0"));
  world.apply("restart N3");
  EXPECT_TRUE(comes("sum(hints) == 0"));
  EXPECT_TRUE(comes("gained(hints_delivered_total) > 5"));
  EXPECT_TRUE(comes("max(siblings) >= 1"));
  world.apply("partition N1 N2 | N3 N4 N5 reset");
  EXPECT_TRUE(comes("sum(hints) > 5"));
  world.apply("heal");
  EXPECT_TRUE(comes("sum(hints) == 0"));
  EXPECT_TRUE(eventually_in(world, [&] { return log.count(EventKind::complete, "ok") > 50; }));
  EXPECT_FALSE(world.has_violation());
}

TEST(LoopbackDynamo, ANodeJoinsAndAnotherLeaves) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back(
      {"nodes",
       catalog::find_kind("dynamo"),
       5,
       {},
       {{"members", "4"}, {"handoff_every", "200ms"}, {"gossip_every", "200ms"}}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           1,
                           {"nodes"},
                           {{"rate", "0"},
                            {"sessions", "4"},
                            {"think", "5ms"},
                            {"keys.count", "100"},
                            {"mix.reads", "0.4"},
                            {"deadline", "2s"},
                            {"to.nodes.attempt_timeout", "500ms"},
                            {"to.nodes.read_first", "false"}}});
  world::LoopbackWorld world(system, 7);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  const auto comes = [&](const char* condition) {
    const auto read = guide::parse_condition_line(condition, 1);
    for (int i = 0; i < 1000 && !guide::evaluate(read, facts).holds; ++i) world.run_for(10ms);
    return guide::evaluate(read, facts).holds;
  };
  world.run_for(500ms);
  world.apply("send N5 join");
  EXPECT_TRUE(comes("min(ring_members) == 5"));
  EXPECT_TRUE(comes("keys of N5 > 20"));
  world.apply("send N1 leave");
  EXPECT_TRUE(comes("max(ring_members) == 4"));
  EXPECT_TRUE(comes("keys of N1 == 0"));
  EXPECT_FALSE(world.has_violation());
}

}  // namespace
