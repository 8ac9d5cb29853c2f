// What keeps real clients from filling the memory, piece by piece.
// tests/system/clients/gateway_memory_test.cc tests the whole.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/record/recording.h"
#include "labs/gateways/resp/resp_codec.h"
#include "tests/labs/gateways/visitor.h"
#include "tests/support/real_time.h"

namespace {

using namespace std::chrono_literals;

// Counts the events of one kind that have this name.
struct EventCount : record::Listener {
  EventCount(record::EventKind of, std::string called) : kind(of), name(std::move(called)) {}
  void on_name(record::NameId id, std::string_view word) override {
    type = word == name ? id : type;
  }
  void on_event(const record::Event& event, core::BytesView) override {
    count += event.kind == kind && type != 0 && event.type == type;
  }
  record::EventKind kind;
  std::string name;
  record::NameId type = 0;
  std::size_t count = 0;
};

TEST(Backpressure, ReadersShareOnePollAndNeverWaitForEachOther) {
  world::System system{.machine = world::ideal_machine()};
  system.groups = {
      {"brokers", catalog::find_kind("broker"), 3, {}, {}},
      {"controller", catalog::find_kind("controller"), 1, {"brokers"}, {{"partitions", "1"}}},
      {"gateway", catalog::find_kind("users"), 1, {"brokers"}, {{"active", "off"}}}};
  system.disk.files = false;
  EventCount polls(record::EventKind::send, "Poll");
  visits::Town town(system, 1ms);
  town.world.add_listener(&polls);
  const std::uint16_t port = town.open("resp");
  auto writer = town.visitor(port);
  ASSERT_TRUE(visits::run_until_true(town, [&] {
    auto probe = town.visitor(port);
    probe.say("XADD other * f v\r\n");
    return probe.hear_bytes(1) == "$";
  }));
  std::vector<visits::Visitor> readers;
  for (int i = 0; i < 100; ++i)
    readers.emplace_back(town.visitor(port)).say("XREAD BLOCK 0 STREAMS s 0\r\n");
  town.world.run_for(500ms);
  polls.count = 0;
  town.world.run_for(500ms);
  EXPECT_LE(polls.count, 10u);
  writer.say("XADD s * f v\r\n");
  for (auto& reader : readers) EXPECT_EQ(reader.hear_bytes(4), "*1\r\n");

  // These need room twice: for the long request, and then for the reply.
  const std::string long_read = "XREAD STREAMS s " + std::string(60'000, 'n') + " 0 0\r\n";
  readers.clear();
  for (int i = 0; i < 100; ++i) readers.emplace_back(town.visitor(port)).say(long_read);
  for (auto& reader : readers) ASSERT_EQ(reader.hear_bytes(4), "*1\r\n");
}

TEST(Backpressure, ALinkToAPausedNodeFillsAndEmptiesAgain) {
  world::System system{.machine = world::ideal_machine()};
  system.groups = {{"servers", catalog::find_kind("raft"), 1, {}, {}},
                   {"clients",
                    catalog::find_kind("users"),
                    1,
                    {"servers"},
                    {{"active", "off"}, {"deadline", "5s"}, {"to.servers.attempt_timeout", "1h"}}}};
  system.disk.files = false;
  EventCount dropped(record::EventKind::drop, "link full"),
      delivered(record::EventKind::deliver, "ClientRequest");
  world::LoopbackWorld world(system, 1);
  world.add_listener(&delivered);
  world.add_listener(&dropped);
  world.run_for(1ms);
  const auto send_megabytes = [&](int count) {
    for (int i = 0; i < count; ++i)
      world.submit_operation(2, {core::Function::put, "k", std::string(1 << 20, 'x'), ""});
    world.run_for(300ms);
  };
  world.apply("pause S1");
  send_megabytes(20);
  eventually_in(world, [&] { return dropped.count >= 12; });
  EXPECT_EQ(dropped.count, 12u);
  world.apply("resume S1");
  ASSERT_TRUE(eventually_in(world, [&] { return delivered.count >= 8; }));
  world.run_for(500ms);
  send_megabytes(4);
  EXPECT_EQ(dropped.count, 12u);
}

TEST(Backpressure, ASlowReceiverSlowsItsSenderAndLosesNothing) {
  world::System system{.machine = world::ideal_machine()};
  system.groups = {{"servers", catalog::find_kind("raft"), 1, {}, {}},
                   {"clients",
                    catalog::find_kind("users"),
                    1,
                    {"servers"},
                    {{"active", "off"}, {"deadline", "5s"}, {"to.servers.attempt_timeout", "1h"}}}};
  system.disk.files = false;
  EventCount dropped(record::EventKind::drop, "link full"),
      sent(record::EventKind::send, "ClientRequest");
  world::LoopbackWorld world(system, 1);
  world.add_listener(&dropped);
  world.add_listener(&sent);
  world.run_for(1ms);
  world.apply("slow S1 5ms");
  for (int i = 0; i < 20; ++i)
    world.submit_operation(2, {core::Function::put, "k", std::string(1 << 20, 'x'), ""});
  EXPECT_EQ(sent.count, 4u);
  for (int i = 0; i < 1000 && sent.count < 20; ++i) world.run_for(10ms);
  EXPECT_GE(sent.count, 20u);
  EXPECT_EQ(dropped.count, 0u);
}

TEST(Backpressure, ARecordingOfRealClientsStaysWithinItsBudget) {
  record::RunHeader header;
  header.world = "loopback";
  record::Recording recording(header);
  const core::Bytes megabyte(1 << 20);
  for (std::uint64_t id = 1; id <= 400; ++id)
    recording.on_event(
        {.id = id, .kind = id % 2 == 0 ? record::EventKind::send : record::EventKind::invoke},
        megabyte);
  EXPECT_LT(recording.memory_usage(), 40u << 20);
  EXPECT_FALSE(recording.gaps().empty()) << "it says what it has left out";
}

}  // namespace
