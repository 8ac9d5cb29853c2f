// The requests panel: a user can find out where the time goes with the mouse alone.
#include "app/window/panels/requests.h"

#include "tests/app/window/panels/scene.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

struct RequestsOfAPath : testing::Test {
  Playing playing{"cascade-and-recovery"};
  HeadlessUi stage{1200, 380};
  RequestsPanel panel;
  Selection selection;
  ActionQueue commands;
  Tester tester{stage, [this] { panel.draw(playing.view(), selection, commands); }};

  std::string seen(const std::string& prefix) const {
    for (const auto& probe : stage.probes())
      if (probe.name.starts_with(prefix)) return probe.name;
    return "";
  }
};

TEST_F(RequestsOfAPath, TheSlowestIsExplainedWithoutAClick) {
  playing.run_to(3s);
  playing.want(IssueCommand{"crash C1"});
  playing.run_to(5s);
  tester.frame(2);
  EXPECT_NE(seen("request:"), "") << tester.all();
  EXPECT_NE(seen("trace:").find(" % "), std::string::npos) << seen("trace:");
  EXPECT_NE(seen("hop:proxies-1"), "");
  EXPECT_GE(selection.way.size(), 2u) << "its way is marked on the stage";
}

TEST_F(RequestsOfAPath, AClickChoosesAnotherAndAHopIsAnEvent) {
  playing.run_to(3s);
  tester.frame(2);
  std::vector<std::string> all;
  for (const auto& probe : stage.probes())
    if (probe.name.starts_with("request:")) all.push_back(probe.name);
  ASSERT_GT(all.size(), 2u);
  const std::string before = seen("trace:");
  tester.click(all[2]);
  tester.frame();
  EXPECT_NE(seen("trace:"), before);
  tester.click(seen("hop:proxies-1"));
  ASSERT_LT(selection.row, playing.view().run.size());
  EXPECT_EQ(playing.view().run.at(selection.row).event.kind, record::EventKind::send);
}

TEST_F(RequestsOfAPath, TheKeyOfARequestIsFollowedByAClickAndBackAgain) {
  playing.run_to(3s);
  tester.frame(2);
  const std::string request = seen("trace:"), follow = seen("button:Follow ");
  ASSERT_NE(follow, "") << tester.all();
  tester.click(follow);
  tester.frame();
  EXPECT_EQ(seen("trace:"), "");
  tester.click("button:Back to the request");
  tester.frame();
  EXPECT_EQ(seen("trace:"), request);
}

TEST(KeyLanes, ShowTheVersionAndWriterOfEachCopyIncludingCaches) {
  Playing playing("cache-stampede");
  HeadlessUi stage(1300, 260);
  RequestsPanel panel;
  Selection selection;
  ActionQueue commands;
  Tester tester(stage, [&] { panel.draw(playing.view(), selection, commands); });
  playing.run_to(1s);
  playing.want(IssueCommand{"set cache.ttl=1s"});
  playing.run_to(2800ms);
  // As after a click on a key.
  selection.only = requests::Focus{requests::Focus::Kind::key, "k42", 0, 0};
  tester.frame(3);
  const auto sees = [&](const std::string& begin, const std::string& end) {
    return std::any_of(stage.probes().begin(), stage.probes().end(), [&](const TestProbe& probe) {
      return probe.name.starts_with(begin) && probe.name.ends_with(end);
    });
  };
  EXPECT_TRUE(sees("kept:store-1:", "v2 by writer-1")) << tester.all();
  EXPECT_TRUE(sees("kept:cache-1:", " by writer-1"));
  EXPECT_TRUE(sees("origin:v2", ""));
  EXPECT_TRUE(sees("fault:set cache", ""));
  save_picture(stage, "key-lanes");
}

bool shows(const HeadlessUi& stage, const std::string& begin, const std::string& part) {
  return std::any_of(stage.probes().begin(), stage.probes().end(), [&](const TestProbe& probe) {
    return probe.name.starts_with(begin) && probe.name.find(part) != std::string::npos;
  });
}

TEST(KeyLanes, ShowWhatAnIsolatedLeaderCannotCommit) {
  Playing playing("raft-log-replication");
  HeadlessUi stage(1300, 300);
  RequestsPanel panel;
  Selection selection;
  ActionQueue commands;
  Tester tester(stage, [&] { panel.draw(playing.view(), selection, commands); });
  playing.run_to(1s);
  for (const char* const command : {"set clients.active=off", "send C1 put tea green"})
    playing.want(IssueCommand{command});
  playing.run_to(1500ms);
  for (const char* const command : {"crash followers", "send C1 put tea black"})
    playing.want(IssueCommand{command});
  playing.run_to(2500ms);
  selection.only = requests::Focus{requests::Focus::Kind::key, "tea", 0, 0};
  tester.frame(3);
  EXPECT_TRUE(shows(stage, "proposed:", "uncommitted: black")) << tester.all();
  EXPECT_TRUE(shows(stage, "kept:", "green"));
  EXPECT_FALSE(shows(stage, "kept:", "black"));
  save_picture(stage, "key-uncommitted");
}

TEST(Waterfall, HasRowsForTheTimeInAQueueAndForEachDelivery) {
  Playing playing("poison-message");
  HeadlessUi stage(1300, 300);
  RequestsPanel panel;
  Selection selection;
  ActionQueue commands;
  Tester tester(stage, [&] { panel.draw(playing.view(), selection, commands); });
  playing.want(IssueCommand{"set workers.poison=1"});
  playing.run_to(2s);
  tester.frame(2);
  EXPECT_TRUE(shows(stage, "hop:workers-", "attempt 2:failed after")) << tester.all();
  EXPECT_TRUE(shows(stage, "wait:stored at queue-1", "waited"));
}

TEST_F(RequestsOfAPath, ARequestIsShownAloneInTheSpaceTimeDiagram) {
  playing.run_to(3s);
  tester.frame(2);
  tester.click("button:In space-time");
  ASSERT_TRUE(selection.only);
  EXPECT_EQ(selection.only->what, requests::Focus::Kind::request);
  const auto shown = taken<ShowPanel>(commands);
  ASSERT_EQ(shown.size(), 1u);
  EXPECT_EQ(shown[0].panel, "space-time");
}

}  // namespace
}  // namespace window
