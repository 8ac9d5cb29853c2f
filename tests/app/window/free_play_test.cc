// In free play the stage has the room, and everything else appears when it is asked for.
#include <gtest/gtest.h>

#include "app/window/pages/canvas/mechanism_shelf.h"
#include "app/window/platform/headless_shell.h"
#include "labs/engine/catalog/templates.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

// The stage's part of the window's area.
float share_of_stage(HeadlessShell& screen) {
  const TestProbe* const stage = screen.stage().find("region:stage");
  const ImVec2 window = ImGui::GetIO().DisplaySize;
  if (stage == nullptr) return 0;
  return (stage->greatest.x - stage->least.x) * (stage->greatest.y - stage->least.y) /
         (window.x * window.y);
}

TEST(FreePlayRoom, TheStageOfEveryTemplateHasMostOfTheWindow) {
  for (const auto& [width, height] : {std::pair{1280, 800}, {1600, 900}}) {
    HeadlessShell screen({.width = width, .height = height, .outside = {}});
    for (const catalog::Template& item : catalog::templates()) {
      screen.shell().open(lab_session(std::string(item.name)));
      screen.draw_until_idle();
      EXPECT_GE(share_of_stage(screen), 0.6f) << item.name << " at " << width;
      EXPECT_FALSE(screen.stage().find("button:Show guide")) << "it has nothing to teach";
      screen.shell().enqueue(SelectNode{1});
      screen.draw_until_idle();
      EXPECT_TRUE(screen.stage().find("region:details")) << item.name;
      EXPECT_GE(share_of_stage(screen), 0.5f) << item.name << " at " << width << ", with details";
    }
  }
}

TEST(FreePlayRoom, TheFirstLabIsOnTheStartPageOfASmallWindow) {
  HeadlessShell screen({.width = 1280, .height = 800, .outside = {}});
  screen.draw_until_idle();
  const TestProbe* const lab = screen.stage().find("continue:first-message");
  ASSERT_NE(lab, nullptr);
  EXPECT_LT(lab->greatest.y, 800);
}

struct FreePlay : testing::Test, Whole {
  // Whole has all panels, which the start page's way into free play turns off.
  FreePlay() {
    click("entry:Everything at once");
    EXPECT_TRUE(until([&] { return shell().player() != nullptr && view().playing; }));
  }
  void select_group(const std::string& group) {
    click("button:System");
    click("button:" + group);
  }
};

TEST_F(FreePlay, OneClickOnTheStartPageRunsTheShowcaseWithoutItsGuide) {
  EXPECT_TRUE(until([&] {
    EXPECT_EQ(view().slowed, "") << "the goals of its lesson are not pointed out";
    return view().status.guide.step_done;
  }));
  EXPECT_TRUE(view().playing) << "it does not wait for anyone to read an explanation";
  EXPECT_FALSE(sees("guide text") || sees("region:details"));
  EXPECT_GE(share_of_stage(window()), 0.6f);
  want(GoToPage{Page::labs});
  EXPECT_FALSE(sees("continue:everything-at-once")) << "its lesson was not begun";
}

TEST_F(FreePlay, ASelectionHasAColumnUntilThatIsClosed) {
  select_group("cache");
  EXPECT_TRUE(sees("text:Cache \u00b7 1 node")) << all();
  EXPECT_TRUE(sees("control of cache.entries") && sees("control of cache.ttl"));
  EXPECT_FALSE(sees("control of cache.drop_late"));
  click("fold:All settings");
  save_picture(window().stage(), "details-of-a-group");
  EXPECT_TRUE(sees("control of cache.drop_late"));
  click("button:Close details");
  EXPECT_FALSE(sees("region:details"));
  EXPECT_EQ(shell().selection().node, core::kNobody);
}

TEST_F(FreePlay, AConnectionHasItsTimeoutRetriesAndBreaker) {
  select_group("api");
  click("button:to orders");
  for (const std::string name : {"timeout", "retry.attempts", "breakers"})
    EXPECT_TRUE(sees("control of api.to.orders." + name)) << name << all();
  EXPECT_TRUE(sees("inspected link"));
  save_picture(window().stage(), "details-of-a-connection");
}

TEST_F(FreePlay, AServiceShowsItsStepsAndWhichOfThemFails) {
  want(IssueCommand{"crash orders"});
  select_group("api");
  const auto blames = [&](const std::string& group) {
    return all().find("% of calls to " + group + " fail") != std::string::npos;
  };
  EXPECT_TRUE(sees("text:ON BROWSE")) << all();
  want(Play{true});
  EXPECT_TRUE(until([&] { return blames("orders"); })) << all();
  EXPECT_FALSE(blames("catalog"));
  EXPECT_TRUE(
      until([&] { return all().find("attempts \u00b7 breaker open") != std::string::npos; }));
}

TEST_F(FreePlay, ThePreviousRunLiesUnderThePlotsUntilItIsTakenAway) {
  const auto toggle = [&] {
    click("button:+ plot");
    click("row:earlier run");
  };
  want(OpenLab{"shop", {}, false, {}});
  want(Play{true});
  ASSERT_TRUE(
      until([&] { return shell().player()->view().at > core::kStart + std::chrono::seconds(3); }));
  want(SetNodeCount{"cache", 1});
  toggle();
  EXPECT_TRUE(until([&] { return sees("legend:Cache hit rate:earlier"); })) << all();
  want(RestartLab{false});
  want(Play{true});
  EXPECT_TRUE(until([&] { return sees("legend:Cache hit rate:earlier"); })) << all();
  save_picture(window().stage(), "earlier-run");
  toggle();
  EXPECT_FALSE(sees("legend:Cache hit rate:earlier"));
}

TEST_F(FreePlay, TheColumnStaysWhenItsGroupGetsMoreNodes) {
  want(Play{false});
  select_group("cache");
  click("value:nodes");
  window().draw_until_stable();
  key({kCtrl, kA});
  type("2");
  key({kEnter});
  EXPECT_TRUE(until([&] { return sees("text:Cache \u00b7 2 nodes"); })) << all();
  EXPECT_FALSE(sees("guide text"));
}

TEST_F(FreePlay, ATabIsOneClickAwayAndLeavesTheStageItsWidth) {
  click("choice:Checks");
  EXPECT_TRUE(sees("text:GUARANTEES OF THE NODES"));
  const TestProbe stage = *window().stage().find("region:stage");
  EXPECT_EQ(stage.greatest.x - stage.least.x, 1600);
  click("choice:Checks");
  EXPECT_FALSE(sees("text:GUARANTEES OF THE NODES"));
}

TEST(ShelfSearch, FindsAKindByItsProductsWithTheBestMatchFirst) {
  const std::map<std::string, std::string> best{
      {"cdn", "cache"},         {"s3", "dynamo"},           {"queue", "queue"},
      {"postgres", "database"}, {"redis", "cache"},         {"nginx", "proxy"},
      {"kafka", "broker"},      {"sqs", "queue"},           {"etcd", "raft"},
      {"database", "database"}, {"Load Balancer", "proxy"}, {"zookeeper", "coordination"},
      {"cassandra", "dynamo"},  {"rabbitmq", "queue"},      {"memcached", "cache"},
      {"mysql", "database"},    {"mongodb", "replica"},     {"autoscale", "service"}};
  for (const auto& [search, kind] : best) {
    const std::vector<const world::Kind*> found = find_kinds(search);
    EXPECT_EQ(found.empty() ? "" : found.front()->name, kind) << search;
  }
  EXPECT_TRUE(find_kinds("xyzzy").empty());
}

}  // namespace
}  // namespace window
