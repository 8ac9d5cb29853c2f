// The replicated log through Debian's kcat and redis-cli while brokers crash, and through clients
// that violate the protocol.
#include "tests/labs/gateways/messaging_samples.h"
#include "tests/system/clients/real_client.h"

namespace {

using testing::IsSubstring;
using visits::numbered_lines, visits::RealClient;

// What the controller last told the brokers.
struct MetadataWatch final : record::Listener {
  void on_name(record::NameId id, std::string_view name) override {
    if (name == messaging::Metadata::kTypeName) type = id;
  }
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::send && event.type == type)
      last = core::decode<messaging::Metadata>(body);
  }
  record::NameId type = 0;
  messaging::Metadata last;
};

class LogGateways : public testing::Test {
 protected:
  static world::System cluster() {
    world::System system{.machine = world::ideal_machine()};
    system.groups = {
        {"brokers", catalog::find_kind("broker"), 3, {}, {{"min_in_sync", "2"}}},
        {"controller", catalog::find_kind("controller"), 1, {"brokers"}, {{"partitions", "2"}}},
        {"gateway", catalog::find_kind("users"), 1, {"brokers"}, {{"active", "off"}}}};
    system.disk.files = false;
    return system;
  }
  LogGateways() { town.world.add_listener(&metadata); }
  // On a busy machine, leaders move and replicas fall behind by themselves. The last replica in
  // sync must not be the victim.
  void crash_leader_of(messaging::Partition partition) {
    const auto& all = metadata.last.partitions;
    const auto healthy = [](const auto& item) {
      return item.leader != core::kNobody && item.in_sync.size() == 3;
    };
    ASSERT_TRUE(visits::run_until_true(
        town, [&] { return std::count_if(all.begin(), all.end(), healthy) == 3; }));
    town.world.apply("crash " + town.world.nodes()[all[partition].leader - 1].name);
  }
  void SetUp() override {
    ASSERT_TRUE(visits::run_until_true(town, [&] {
      return redis("XREAD STREAMS empty 0") == "\n" &&
             run(kcat + "-L").find("2 partitions") != std::string::npos;
    }));
  }
  std::string run(const std::string& command, const std::string& input = "") {
    return RealClient(town, command).type(input).finish();
  }
  std::string redis(const std::string& commands) {
    return run("redis-cli -p " + std::to_string(resp), commands + "\n");
  }

  MetadataWatch metadata;
  visits::Town town{cluster(), std::chrono::milliseconds(1)};
  std::uint16_t kafka = town.open("kafka"), resp = town.open("resp");
  const std::string kcat =
      "kcat -X log_level=3 -X fetch.wait.max.ms=30 -m 30 -b 127.0.0.1:" + std::to_string(kafka) +
      " ";
  const std::string member =
      kcat + "-u -X auto.offset.reset=earliest -X heartbeat.interval.ms=50 -G readers events ";
};

TEST_F(LogGateways, KcatProducesConsumesAndLooksUpOffsets) {
  EXPECT_EQ(run(kcat + "-P -t events -p 1 -K:", "a:100% of %20\nb:\n"), "");
  town.world.run_for(std::chrono::milliseconds(5));
  EXPECT_EQ(run(kcat + "-P -t events -p 1 -K: -Z", "c:\n"), "");
  EXPECT_EQ(run(kcat + "-C -t events -eq -X check.crcs=true -f '%p %o %k %S %s;'"),
            "1 0 a 11 100% of %20;1 1 b 0 ;1 2 c -1 ;");
  EXPECT_EQ(run(kcat + "-Q -t events:1:-1"), "events [1] offset 3\n");
  EXPECT_EQ(run(kcat + "-Q -t events:1:" + run(kcat + "-C -t events -p 1 -o -1 -eq -f %T")),
            "events [1] offset 2\n");
  EXPECT_PRED_FORMAT2(IsSubstring, "Unknown topic", run(kcat + "-L -t other"));
  EXPECT_PRED_FORMAT2(IsSubstring, "too large",
                      run(kcat + "-P -t events", std::string(70'000, 'x')));
  EXPECT_PRED_FORMAT2(IsSubstring, "failed to validate", run(kcat + "-P -t events -H a=b", "x"));
}

TEST_F(LogGateways, KcatNeitherLosesNorRepeatsAMessageWhenTheLeaderCrashes) {
  RealClient reader(town, kcat + "-C -t events -p 0 -uq -c 300");
  RealClient writer(town, kcat + "-P -t events -p 0 -X batch.num.messages=5 -X max.in.flight=1");
  writer.type(numbered_lines(0, 200));
  ASSERT_TRUE(reader.prints("line 0\n"));
  crash_leader_of(1);
  EXPECT_EQ(writer.type(numbered_lines(200, 300)).finish(), "");
  EXPECT_EQ(reader.finish(), numbered_lines(0, 300));
}

TEST_F(LogGateways, AKcatGroupResumesAtItsOffsetAfterTheCoordinatorCrashed) {
  run(kcat + "-P -t events -p 0", numbered_lines(0, 5));
  EXPECT_EQ(run(member + "-eq"), numbered_lines(0, 5));
  crash_leader_of(messaging::kOffsets);
  run(kcat + "-P -t events -p 0", numbered_lines(5, 9));
  EXPECT_EQ(run(member + "-eq"), numbered_lines(5, 9));
}

TEST_F(LogGateways, TwoKcatsShareThePartitionsUntilOneLeaves) {
  RealClient first(town, member);
  ASSERT_TRUE(first.prints("assigned: events [0], events [1]\n"));
  RealClient second(town, member);
  ASSERT_TRUE(first.prints("assigned: events [0]\n"));
  ASSERT_TRUE(second.prints("assigned: events [1]\n"));
  first.signal(SIGTERM);
  EXPECT_TRUE(second.prints("assigned: events [0], events [1]\n"));
}

TEST_F(LogGateways, RedisCliReadsAStreamWhileEachLeaderCrashes) {
  EXPECT_EQ(redis("XADD s * 'a=b' 'c &d' e ''\nXREAD STREAMS s t 0 0\nXREAD BLOCK 30 STREAMS s $"),
            "1-0\ns\n1-0\na=b\nc &d\ne\n\n\n");
  for (const int partition : {1, 2}) {
    const std::string last = std::to_string(partition),
                      next = std::to_string(partition + 1) + "-0\n";
    RealClient reader(town,
                      "redis-cli -p " + std::to_string(resp) + " XREAD BLOCK 0 STREAMS s " + last);
    crash_leader_of(partition);
    EXPECT_EQ(redis("XADD s * k v"), next);
    EXPECT_EQ(reader.finish(), "s\n" + next + "k\nv\n");
    town.world.apply("restart all");
  }
}

TEST_F(LogGateways, AStreamGroupGetsUnacknowledgedMessagesAgain) {
  EXPECT_PRED_FORMAT2(IsSubstring, "NOGROUP", redis("XREADGROUP GROUP g ann STREAMS s >"));
  EXPECT_EQ(redis("XGROUP CREATE s g $ MKSTREAM\nXADD s * n 1\nXADD s * n 2"), "OK\n1-0\n2-0\n");
  EXPECT_PRED_FORMAT2(IsSubstring, "BUSYGROUP", redis("XGROUP CREATE s g 0"));
  EXPECT_EQ(redis("XREADGROUP GROUP g ann COUNT 1 STREAMS s >"), "s\n1-0\nn\n1\n");
  EXPECT_EQ(redis("XREADGROUP GROUP g bob STREAMS s >"), "s\n2-0\nn\n2\n");
  EXPECT_EQ(redis("XREADGROUP GROUP g bob STREAMS s 0"), "s\n2-0\nn\n2\n");
  crash_leader_of(messaging::kOffsets);
  EXPECT_EQ(redis("XACK s g 1-0 9-0\nXREADGROUP GROUP g ann STREAMS s >"), "1\n\n");
  town.gateways.close("resp");
  resp = town.open("resp");
  SetUp();
  EXPECT_EQ(redis("XREADGROUP GROUP g ann STREAMS s >"), "s\n2-0\nn\n2\n");
}

TEST_F(LogGateways, DamagedRequestsDoNotStopOthersFromBeingServed) {
  for (const std::string junk : {"GET / HTTP/1.1\r\n\r\n", "\xff\xff\xff\xff"}) {
    auto stranger = town.visitor(kafka);
    EXPECT_EQ(stranger.ask(junk, "\n"), "");
    EXPECT_FALSE(stranger.is_here());
  }
  visits::send_damaged(town, kafka, samples::kafka_requests());
  visits::send_damaged(town, resp,
                       {"XREAD BLOCK 0 COUNT 1 STREAMS s t $ 0\n",
                        "XGROUP CREATE s g 0\nXREADGROUP GROUP g a STREAMS s >\nXACK s g 0\n"});
  EXPECT_TRUE(visits::run_until_true(town, [&] { return town.gateways.status()[1].clients == 0; }))
      << "blocked readers have left";
  EXPECT_EQ(run(kcat + "-P -t events -p 1", "still here"), "");
  EXPECT_PRED_FORMAT2(IsSubstring, "still here", run(kcat + "-C -t events -p 1 -eq"));
}

}  // namespace
