// The stage shows what is wrong, where, and since when, clearly enough for a five-second glance.
#include "app/window/panels/topology/topology.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct WrongNow {
  explicit WrongNow(const std::string& lab, int width = 960, int height = 680, float scale = 1)
      : playing(lab), stage(width, height) {
    stage.scale = scale;
  }
  void play(const std::vector<std::pair<core::Duration, std::string>>& given, core::Duration end) {
    for (const auto& [at, command] : given) {
      playing.run_to(at);
      playing.want(IssueCommand{command});
      playing.rest();
    }
    playing.run_to(end);
    tester.frame(2);
  }
  // Entries such as "C1 down:since 3.00 s", in display order.
  std::vector<std::string> said() const {
    std::vector<std::string> all;
    for (const auto& probe : stage.probes())
      if (probe.name.starts_with("wrong:")) all.push_back(probe.name.substr(6));
    return all;
  }
  std::string headline() const {
    for (const auto& probe : stage.probes())
      if (probe.name.starts_with("headline:")) return probe.name;
    return "";
  }
  bool says(const std::string& words) const {
    const auto all = said();
    return std::any_of(all.begin(), all.end(),
                       [&](const auto& item) { return item.find(words) != item.npos; });
  }

  Playing playing;
  HeadlessUi stage;
  Topology panel;
  Selection selection;
  ActionQueue commands;
  Tester tester{stage, [this] { panel.draw(playing.view(), selection, commands); }};
};

TEST(WrongOnTheStage, TheCauseIsListedBesideItsEffect) {
  WrongNow at("cascade-and-recovery", 1400);
  at.play({}, 3s);
  EXPECT_TRUE(at.said().empty()) << at.said()[0];
  at.play({{5s, "set users.rate=300"}, {5s, "crash caches-1"}}, 9s);
  ASSERT_FALSE(at.said().empty()) << at.tester.all();
  EXPECT_TRUE(at.said()[0].starts_with("caches-1 down:since ")) << at.said()[0];
  EXPECT_FALSE(at.says("cache timeouts")) << "they are only its echo";
  EXPECT_NE(at.headline().find(" fail"), std::string::npos) << at.tester.all();
  EXPECT_EQ(at.tester.clipped(), "");
}

TEST(WrongOnTheStage, FailuresWithoutAFaultAreExplainedFirst) {
  WrongNow at("shop");
  at.play({{1s, "set payment.on.charge=\"work 2s\""}}, 6s);
  EXPECT_NE(at.headline().find("% of checkout requests fail"), std::string::npos) << at.headline();
  EXPECT_NE(at.headline().find("ayment"), std::string::npos) << at.headline();
}

TEST(WrongOnTheStage, ACrashedLeaderLeavesAClusterWithoutOne) {
  WrongNow at("raft-elections");
  at.play({{2s, "crash leader"}}, 2s);
  at.playing.want(StepForward{session::Session::StepUnit::message});
  at.playing.rest();
  at.tester.frame();
  EXPECT_TRUE(at.says(" down:since ")) << at.tester.all();
  EXPECT_TRUE(at.says("no leader:since "));
  at.play({}, 4s);
  EXPECT_FALSE(at.says("no leader")) << "they have elected another one";
}

TEST(WrongOnTheStage, ClientsThatWaitForAnswersSaySo) {
  WrongNow at("sync-versus-async");
  at.play({{1s, "set replica.mode=sync"}, {2s, "isolate R3"}}, 5s);
  EXPECT_TRUE(at.says("R3 cut off:since ")) << at.tester.all();
  EXPECT_TRUE(at.says("C1 no answer:since "));
}

TEST(WrongOnTheStage, LargeLettersLeaveRoomForWhatIsWrong) {
  WrongNow at("cascade-and-recovery", 1120, 640, 2);
  at.play({{2s, "set users.rate=300"}, {2s, "crash caches-1"}}, 6s);
  EXPECT_NE(at.headline(), "");
  EXPECT_TRUE(at.tester.sees("chip:caches-1:crashed")) << at.tester.all();
  save_picture(at.stage, "wrong-200");
}

TEST(WrongOnTheStage, AnOpenBreakerIsNamedAndAnOldDelayComesAfterTheOutage) {
  WrongNow at("cascade-and-recovery", 2400);
  at.play({{5s, "delay proxies-1 2ms"}, {6s, "crash replicas"}, {6s, "crash caches-1"}}, 7s);
  EXPECT_TRUE(at.tester.sees("sign:services>replicas:breaker open")) << at.tester.all();
  ASSERT_TRUE(at.says("proxies slow: +2"));
  EXPECT_NE(at.said()[0].find(" down:"), std::string::npos) << at.said()[0];
}

TEST(WrongOnTheStage, EntriesThatDoNotFitAreListedInATooltip) {
  WrongNow at("cascade-and-recovery", 500);
  at.play({{5s, "delay proxies-1 2ms"}, {6s, "crash replicas"}, {6s, "crash caches-1"}}, 6010ms);
  ASSERT_FALSE(at.says("proxies slow: +2"));
  at.tester.move(at.tester.center("more wrong"));
  EXPECT_NE(at.tester.all().find("proxies slow: +2"), std::string::npos) << at.tester.all();
}

}  // namespace
}  // namespace window
