// The decisive moments, close-ups and bands that are derived from the state that a run's nodes
// report.
#include "labs/output/charts/turning_points.h"

#include <gtest/gtest.h>

#include <map>

#include "labs/output/charts/close_up_range.h"
#include "labs/output/charts/traffic_bands.h"

namespace charts {
namespace {

using namespace std::chrono_literals;
using Kind = record::EventKind;

struct Told : testing::Test {
  explicit Told(const std::string& servers = "raft") : run(header(servers)), line(run) {
    for (core::NodeId node = 1; node <= 4; ++node) tell(0ms, Kind::restart, node);
  }
  static record::RunHeader header(const std::string& servers) {
    record::RunHeader h;
    for (core::NodeId id = 1; id <= 3; ++id)
      h.nodes.push_back({id, "S" + std::to_string(id), servers, "servers"});
    h.nodes.push_back({4, "P1", "proxy", "proxies"});
    return h;
  }
  std::uint64_t tell(core::Duration at, Kind kind, core::NodeId node, const std::string& type = "",
                     double value = 0, core::NodeId peer = 0, std::uint64_t ref = 0) {
    record::NameId name = 0;
    if (!type.empty()) {
      const auto [place, fresh] =
          names.try_emplace(type, static_cast<record::NameId>(names.size() + 1));
      if (fresh) run.on_name(place->second, type);
      name = place->second;
    }
    run.on_event({core::kStart + at, ++id, kind, node, peer, name, ref, value}, {});
    return id;
  }
  void read() {
    while (!line.catch_up(10ms)) {}
    moments.catch_up(line);
  }
  std::vector<std::string> texts() {
    read();
    std::vector<std::string> all;
    for (const auto& moment : moments.all()) all.push_back(moment.text);
    return all;
  }
  record::Recording run;
  timeline::Timeline line;
  std::map<std::string, record::NameId> names;
  std::uint64_t id = 0;
  TurningPoints moments;
};

using Texts = std::vector<std::string>;

struct ToldOfElectors : Told {
  ToldOfElectors() : Told("elector") {}
};

TEST_F(ToldOfElectors, TheyLeadTheWholeGroupAlthoughTheyHaveAPart) {
  tell(100ms, Kind::show, 3, "leader");
  tell(900ms, Kind::show, 2, "leader");
  EXPECT_EQ(texts().back(), "S2 and S3 both lead");
}

TEST_F(Told, AnElectionItsWinnerAndTwoLeadersAtOnce) {
  for (core::NodeId node = 1; node <= 3; ++node) tell(1ms, Kind::show, node, "follower", 0);
  tell(100ms, Kind::show, 1, "candidate", 1);
  tell(102ms, Kind::show, 2, "follower", 1);
  EXPECT_EQ(texts(), Texts{"election in term 1"});
  tell(110ms, Kind::show, 1, "leader", 1);
  tell(900ms, Kind::show, 2, "candidate", 2);
  tell(910ms, Kind::show, 2, "leader", 2);
  EXPECT_EQ(texts(), (Texts{"election in term 1", "S1 leads in term 1", "election in term 2",
                            "S2 and S1 both lead"}));
  EXPECT_EQ(moments.latest_at(core::kStart + 500ms)->text, "S1 leads in term 1");
  EXPECT_EQ(moments.latest_at(core::kStart + 50ms), nullptr);
  EXPECT_EQ(moments.next_between(core::kStart + 110ms, core::kStart + 2s)->at,
            core::kStart + 900ms);
  EXPECT_EQ(moments.next_between(core::kStart + 110ms, core::kStart + 800ms), nullptr);
}

struct ToldOfRanges : Told {
  ToldOfRanges() : Told("ranges") {}
};

TEST_F(ToldOfRanges, LeadersOfDifferentRangesAreNoSplitBrain) {
  tell(100ms, Kind::show, 1, "leader", 0);
  tell(110ms, Kind::show, 2, "leader", 0);
  EXPECT_EQ(texts(), (Texts{"S1 leads a range", "S2 leads a range"}));
  EXPECT_EQ(moments.next_between(core::kStart, core::kStart + 1s), nullptr);
}

TEST_F(Told, ABreakerOpeningIsDecisiveButTheOnsetOfTroubleIsNot) {
  tell(100ms, Kind::metric, 4, "upstream_timeouts_total", 1);
  tell(200ms, Kind::metric, 4, "upstream_timeouts_total", 2);
  tell(300ms, Kind::metric, 4, "breaker_state", 2);
  tell(400ms, Kind::metric, 4, "breaker_state", 1);
  tell(500ms, Kind::metric, 4, "breaker_state", 2);
  tell(9s, Kind::metric, 4, "upstream_timeouts_total", 3);
  EXPECT_EQ(texts(), (Texts{"P1 timeouts", "P1: breaker open", "P1 timeouts"}))
      << "what goes on has begun once";
  EXPECT_EQ(moments.next_between(core::kStart, core::kStart + 10s)->text, "P1: breaker open");
}

TEST_F(Told, RepeatedLeaderHandoversAreDecisiveOnce) {
  tell(100ms, Kind::show, 1, "leader", 1);
  tell(150ms, Kind::show, 1, "follower", 0);
  tell(151ms, Kind::show, 2, "leader", 2);
  EXPECT_EQ(texts().size(), 2u);
  EXPECT_EQ(moments.next_between(core::kStart + 100ms, core::kStart + 1s), nullptr);
}

TEST_F(Told, ABrokenPromiseIsDecisive) {
  tell(100ms, Kind::violation, 1, "raft");
  tell(101ms, Kind::violation, 2, "raft");
  EXPECT_EQ(texts(), Texts{"a guarantee is broken"});
}

TEST_F(Told, ACloseUpHoldsFewEventsAndStaysWhenMoreHappens) {
  for (int i = 1; i <= 1000; ++i) tell(std::chrono::milliseconds(i), Kind::note, 1);
  read();
  const TimeRange shown = close_up_range(line, core::kStart + 500ms, 400);
  EXPECT_LT(shown.from, core::kStart + 500ms);
  const auto events = line.first_row_after(shown.to) - line.first_row_after(shown.from);
  EXPECT_GT(events, 300u);
  EXPECT_LT(events, 500u);
  for (int i = 1; i <= 1000; ++i) tell(1s, Kind::note, 1);
  read();
  EXPECT_EQ(close_up_range(line, core::kStart + 500ms, 400), shown);
}

TEST_F(Told, BandsCountMessagesAndFailuresAndCountFinishedOnesOnce) {
  for (int i = 0; i < 400; ++i) {
    const auto at = std::chrono::milliseconds(10 * i);
    const auto sent = tell(at, Kind::send, 1, "AppendEntries", 0, 2);
    if (i % 10 == 0) tell(at + 1ms, Kind::drop, 2, "partition", 0, 1, sent);
    else tell(at + 1ms, Kind::deliver, 2, "AppendEntries", 0, 1, sent);
  }
  read();
  TrafficBands bands;
  const TimeRange whole_run{core::kStart, core::kStart + 4s};
  const auto slices = bands.slices(line, whole_run, 500ms);
  ASSERT_EQ(slices.size(), 8u);
  EXPECT_EQ(slices[1]->nodes[0].all, 50u);
  EXPECT_EQ(slices[1]->nodes[1].all, 50u) << "of both ends";
  EXPECT_EQ(slices[1]->nodes[0].failed, 5u);
  EXPECT_EQ(slices[1]->nodes[2].all, 0u);
  const std::size_t counted = bands.slices_built();
  bands.slices(line, whole_run, 500ms);
  EXPECT_LE(bands.slices_built() - counted, 3u) << "only what may still change is counted again";
}

}  // namespace
}  // namespace charts
