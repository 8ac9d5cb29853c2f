// While a lab directs the window, it shows what the step names, and the rest is one key away.
#include <fstream>

#include "app/window/shell/keys.h"
#include "app/window/widgets/message_filter.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

constexpr const char* kDirectedLab = R"(# Directed

```system
[[group]]
name = "servers"
kind = "raft"
count = 3
```

## First

```show
subject logs servers # Each log
plot roles servers # Who leads
plot consensus_term # The term
control servers.pre_vote # Ask first
messages RequestVote
```

```until
count(leader) == 1 # One server leads
```

## Second

```show
plot consensus_log_entries # The logs
subject none
view events
control none
```

```until
elapsed > 1h # An hour passes
```
)";

struct LessonLayout : testing::Test {
  LessonLayout() {
    std::ofstream(folder / "directed.md") << kDirectedLab;
    whole.shell().preferences.all_panels = false;
    whole.want(OpenLab{folder / "directed.md", {}, false, {}});
    whole.want(Play{true});
    EXPECT_TRUE(whole.until([&] { return whole.sees("button:Next step"); })) << whole.all();
    whole.want(Play{false});
  }
  std::size_t count(const std::string& prefix) {
    return std::ranges::count_if(whole.window().stage().probes(), [&](const TestProbe& probe) {
      return probe.name.starts_with(prefix);
    });
  }
  // Expects the border to follow the mouse.
  void drag(const std::string& border, float right, float down) {
    ASSERT_TRUE(whole.sees(border)) << border;
    const TestProbe at = *whole.window().stage().find(border);
    const ImVec2 from{(at.least.x + at.greatest.x) / 2, (at.least.y + at.greatest.y) / 2};
    InputQueue& input = whole.window().stage().input;
    input.move(from.x, from.y);
    input.button(0, true);
    whole.window().draw_until_stable();
    input.move(from.x + right, from.y + down);
    whole.window().draw_until_stable();
    input.button(0, false);
    whole.window().draw_until_stable();
    EXPECT_NEAR(whole.window().stage().find(border)->least.x, at.least.x + right, 1) << border;
    EXPECT_NEAR(whole.window().stage().find(border)->least.y, at.least.y + down, 1) << border;
  }
  record::Folder folder;
  Whole whole;
};

TEST_F(LessonLayout, ShowsTheStepsPlotsAndNoOthers) {
  EXPECT_TRUE(whole.sees("plot:Who leads") && whole.sees("plot:The term")) << whole.all();
  EXPECT_EQ(count("plot:"), 2u);
  whole.click("button:Next step");
  EXPECT_TRUE(whole.until([&] { return whole.sees("plot:The logs"); })) << whole.all();
  EXPECT_EQ(count("plot:"), 1u);
  EXPECT_FALSE(whole.sees("switch:Ask first"));
}

TEST_F(LessonLayout, ShowsItsSubjectOnTheStageAndARowSelectsItsNode) {
  EXPECT_TRUE(whole.sees("board:Each log")) << whole.all();
  whole.click("row:S2");
  EXPECT_EQ(whole.shell().selection().node, 2u);
  whole.click("button:Next step");
  EXPECT_TRUE(whole.until([&] { return !whole.sees("board:"); }));
}

TEST_F(LessonLayout, ASettingThatSinglesOutANodeMarksIt) {
  whole.want(IssueCommand{"set S2 pre_vote=off"});
  EXPECT_TRUE(whole.until([&] { return whole.sees("sign:S2:pre_vote = off"); })) << whole.all();
  whole.want(IssueCommand{"set servers pre_vote=on"});
  EXPECT_TRUE(whole.until([&] { return count("sign:") == 0; })) << whole.all();
}

TEST_F(LessonLayout, ItsControlChangesTheSetting) {
  whole.click("switch:Ask first");
  EXPECT_TRUE(whole.until([&] { return whole.view().status.own_commands == 1; }));
  EXPECT_TRUE(whole.until([&] { return whole.sees("mark label:Turned off pre vote for servers"); }))
      << whole.all();
}

TEST_F(LessonLayout, OneKeyShowsAllPanelsAndMessagesAndThatIsKept) {
  const std::size_t few = count("legend:");
  whole.key({kP});
  EXPECT_TRUE(whole.sees("button:+ plot") && whole.sees("choice:Bookmarks")) << whole.all();
  EXPECT_GT(count("legend:"), few);
  whole.click("button:Panels");
  whole.click("check:Show all panels (P)");
  EXPECT_FALSE(whole.sees("button:+ plot") || whole.sees("choice:Bookmarks"));
  whole.key({kP});
  whole.start_again();
  EXPECT_TRUE(whole.shell().preferences.all_panels);
}

TEST_F(LessonLayout, EveryBorderFollowsTheMouseAndIsKept) {
  drag("border:guide", 60, 0);
  drag("border:last plot", -90, 0);
  drag("border:below", 0, -50);
  whole.click("button:System");
  drag("border:details", -40, 0);
  whole.click("button:Hide guide");
  drag("border:below", 0, -30);
  whole.key({kP});
  drag("border:side", -70, 0);
  drag("border:below", 0, 120);
  const auto shares = [&] {
    const library::Preferences& p = whole.shell().preferences;
    return std::array{p.left,       p.right,   p.bottom,       p.lesson_plots,
                      p.plot_strip, p.details, p.step_plots[0]};
  };
  const auto dragged = shares();
  whole.start_again();
  EXPECT_EQ(shares(), dragged);
}

TEST_F(LessonLayout, FourPlotsShareTheStripBelowTheStage) {
  whole.want(OpenLab{"everything-at-once", {}, false, {}});
  whole.want(Play{true});
  ASSERT_TRUE(whole.until([&] { return count("plot:") == 4; }));
  whole.want(Play{false});
  const float stage_end = whole.window().stage().find("region:stage")->greatest.y;
  for (const TestProbe& probe : whole.window().stage().probes())
    EXPECT_TRUE(!probe.name.starts_with("plot:") || probe.least.y >= stage_end) << probe.name;
  drag("border:last 3 plots", -40, 0);
  drag("border:last 2 plots", 30, 0);
  drag("border:last plot", 20, 0);
  const auto dragged = whole.shell().preferences.step_plots;
  whole.start_again();
  EXPECT_EQ(whole.shell().preferences.step_plots, dragged);
}

TEST_F(LessonLayout, EveryPanelCanBeHiddenAndEnlarged) {
  const std::map<std::string, std::string> signs{
      {"Guide", "button:Next step"},
      {"Stage", "node:S1"},
      {"Plots", "plot:Who leads"},
      {"Diagram and lists", "text:GUARANTEES OF THE NODES"}};
  whole.key({kP});
  whole.click("choice:Checks");
  for (const auto& [panel, sign] : signs) {
    whole.click("button:Panels");
    whole.click("check:" + panel);
    for (const auto& [other, its] : signs) EXPECT_EQ(whole.sees(its), other != panel) << its;
    whole.click("check:" + panel);
    EXPECT_TRUE(whole.sees(sign));
    save_picture(whole.window().stage(), "panels-menu");
    whole.click("enlarge:" + panel);
    for (const auto& [other, its] : signs) EXPECT_EQ(whole.sees(its), other == panel) << its;
    whole.click("button:Restore");
  }
  whole.click("button:Panels");
  whole.click("check:Settings and details");
  whole.click("enlarge:Stage");
  whole.start_again();
  EXPECT_EQ(whole.shell().preferences.hidden_panels, std::vector<std::string>{"inspector"});
  EXPECT_EQ(whole.shell().preferences.enlarged_panel, "stage");
}

TEST_F(LessonLayout, ATabOfTheFooterOpensAndClosesItsPanel) {
  whole.click("choice:Checks");
  EXPECT_TRUE(whole.sees("text:GUARANTEES OF THE NODES"));
  whole.click("choice:Checks");
  EXPECT_FALSE(whole.sees("text:GUARANTEES OF THE NODES"));
}

TEST_F(LessonLayout, TheGuideFoldsAwayAndComesBack) {
  whole.click("button:Next step");
  ASSERT_TRUE(whole.until([&] { return whole.sees("plot:The logs"); }));
  const auto stage = [&] { return *whole.window().stage().find("region:stage"); };
  const TestProbe in_lesson = stage();
  whole.click("button:Hide guide");
  EXPECT_FALSE(whole.sees("guide text"));
  EXPECT_TRUE(whole.sees("plot:The logs"));
  EXPECT_EQ(stage().greatest.x - stage().least.x, 1600);
  EXPECT_GT(stage().greatest.y, in_lesson.greatest.y) << "the step's list of events has gone too";
  whole.want(RestartLab{});
  EXPECT_FALSE(whole.sees("guide text"));
  whole.click("button:Show guide");
  EXPECT_TRUE(whole.sees("guide text"));
  EXPECT_EQ(stage().least.x, in_lesson.least.x);
}

TEST_F(LessonLayout, TheSummaryOffersFreePlay) {
  whole.want(GuideNext{});
  whole.want(GuideNext{});
  whole.click("button:Play freely");
  EXPECT_TRUE(whole.until([&] { return !whole.sees("guide text") && whole.view().playing; }));
}

TEST_F(LessonLayout, ASelectionLeavesTheStepsPlotsInView) {
  whole.click("node:S1");
  ASSERT_TRUE(whole.until([&] { return whole.sees("inspected:S1"); }));
  EXPECT_EQ(count("plot:"), 2u);
}

TEST_F(LessonLayout, APlotWaitsForItsFirstSample) {
  whole.want(OpenLab{"first-message", {}, false, {}});
  ASSERT_TRUE(whole.until([&] { return whole.sees("node:client-1"); }));
  EXPECT_EQ(count("plot:"), 0u);
  whole.want(IssueCommand{"send client-1 put x 1"});
  whole.want(Play{true});
  EXPECT_TRUE(whole.until([&] { return count("plot:") > 0; }));
}

TEST_F(LessonLayout, TheTopBarSwitchesTheWorld) {
  whole.click("button:Simulated");
  whole.click("radio:Loopback: real sockets");
  EXPECT_TRUE(whole.until([&] { return whole.sees("button:Loopback"); })) << whole.all();
  EXPECT_TRUE(whole.view().loopback);
}

TEST(MessageFilters, ShowATypeWhicheverPartSendsIt) {
  const MessageFilter filter{{{"Fetch", ""}}};
  EXPECT_TRUE(filter.shows("Fetch") && filter.shows("partition 1 / Fetch"));
  EXPECT_FALSE(filter.shows("FetchReply"));
  EXPECT_TRUE(MessageFilter{}.shows("FetchReply"));
}

}  // namespace
}  // namespace window
