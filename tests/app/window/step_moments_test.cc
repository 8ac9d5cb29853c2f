// A step's four moments in a real run: what waits for the prediction, where time slows down, and
// what the explanation links to.
#include "app/window/panels/guide/guide_page.h"
#include "app/window/shell/step_milestones.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

// Nothing in this lab triggers slow motion by itself: no election, no alarm.
const std::string kLostRequests = R"(# Lost requests

```system
[link]
delay = "20ms"

[[group]]
name = "server"
kind = "service"
count = 1

[[group]]
name = "client"
kind = "users"
to = ["server"]
settings = { rate = 20 }

[[connection]]
from = "client"
to = "server"
settings = { timeout = "300ms" }
```

## A bad link

The link from C1 to S1 is about to lose nearly every message.

### Predict

```ask
Does the client get a timeout?
[x] Yes
    Its requests never arrive.
[ ] No
    Nothing answers them.
```

### Act

Make the link lose nearly everything.

```do
loss C1 -> S1 99%
```

### Watch

Look at `user_latency_ms`.

```until
dropped(loss) > 5 # Messages are lost
gained(user_errors_total) >= 1 # A request fails
elapsed > 500ms
```

## Mend it

```do
loss C1 -> S1 off
```

```until
ops ok > 5
```
)";

std::unique_ptr<session::Session> lost_requests() {
  session::SessionConfig origin;
  origin.lab = guide::read_lab("lost-requests", kLostRequests, catalog::kind_resolver());
  return std::make_unique<session::Session>(std::move(origin));
}

// Plays until `done`, and returns the texts that the stage showed meanwhile.
std::vector<std::string> slowed_for(Playing& play, const std::function<bool()>& done) {
  std::vector<std::string> said;
  play.want(Play{true});
  EXPECT_TRUE(play.until([&] {
    const std::string now = play.view().slowed;
    if (!now.empty() && (said.empty() || said.back() != now)) said.push_back(now);
    return done();
  }));
  return said;
}

TEST(StepMoments, TimeSlowsDownBeforeWhatTheStepWaitsFor) {
  Playing play(lost_requests());
  play.want(SetSlowMotion{true});
  play.run_to(1s);
  play.want(IssueCommand{"loss C1 -> S1 99%"});
  const auto first = slowed_for(play, [&] { return !play.view().slowed.empty(); });
  EXPECT_EQ(first, std::vector<std::string>{"1/20 speed \u00b7 next: Messages are lost"});
  const RunView view = play.view();
  const std::size_t drop = milestone_event(view.lab, view.status.guide.moments.at(1), view.run);
  ASSERT_NE(drop, timeline::kNone);
  EXPECT_LT(view.at, view.run.at(drop).event.at) << "it is still to be seen";
  // Not for the sixth lost message, nor for the time that has passed.
  auto rest = slowed_for(
      play, [&] { return play.view().status.guide.step_done && play.view().slowed.empty(); });
  std::erase_if(rest, [](const std::string& words) { return words.find("next: ") != words.npos; });
  EXPECT_EQ(rest, (std::vector<std::string>{"1/20 speed \u00b7 Messages are lost",
                                            "1/20 speed \u00b7 A request fails"}));
}

TEST(StepMoments, ABranchKeepsThoseOfEarlierSteps) {
  Playing play(lost_requests());
  play.run_to(1s);
  play.want(IssueCommand{"loss C1 -> S1 99%"});
  play.run_to(4s);
  const std::size_t before = play.view().status.guide.moments.size();
  ASSERT_EQ(before, 4u);
  play.want(GuideNext{});
  play.want(IssueCommand{"loss C1 -> S1 off"});
  play.run_to(5s);
  ASSERT_GT(play.view().status.guide.moments.size(), before);
  play.want(GuideRestartStep{1});
  play.rest();
  EXPECT_EQ(play.view().status.guide.moments.size(), before);
}

TEST(StepMoments, TimeSlowsDownBeforeAPromiseBreaksAndThenPauses) {
  Playing play(lab_session("raft-elections", {"raft.flaw.forget_log=on"}));
  play.run_to(2s);
  play.want(IssueCommand{"crash servers"});
  play.want(IssueCommand{"restart servers"});
  play.rest();
  play.run_to(2020ms);  // The election then begins and ends within one frame.
  play.want(SetSlowMotion{true});
  bool early = false;
  const auto said = slowed_for(play, [&] {
    const RunView view = play.view();
    early = early || (view.slowed.ends_with("about to break") && view.at < view.status.violated);
    return !view.playing;
  });
  EXPECT_TRUE(early) << testing::PrintToString(said);
  EXPECT_EQ(play.view().at, play.view().status.violated);
  EXPECT_TRUE(play.said.back().starts_with("A guarantee was broken"));
}

TEST(SlowMotion, ACueComesOnceEvenRightAfterAnotherMoment) {
  const std::vector<SlowMotionCue> cues{{core::kStart + 1s, 100ms, "soon", "now"},
                                        {core::kStart + 2s, 100ms, "again", "again"}};
  const charts::TurningPoints none;
  SlowMotion motion;
  motion.allowed = true;
  EXPECT_EQ(motion.consume_cue(cues, core::kStart + 899ms, 1), std::nullopt);
  EXPECT_EQ(motion.consume_cue(cues, core::kStart + 1010ms, 1), core::kStart + 900ms);
  EXPECT_EQ(motion.status_text(core::kStart + 999ms), "1/20 speed \u00b7 soon");
  EXPECT_EQ(motion.status_text(core::kStart + 1s), "1/20 speed \u00b7 now");
  motion.find_trigger(none, core::kStart + 1100ms, 1, 3);
  EXPECT_FALSE(motion.is_active());
  EXPECT_EQ(motion.consume_cue(cues, core::kStart + 1100ms, 1), std::nullopt);
  EXPECT_EQ(motion.consume_cue(cues, core::kStart + 2s, 25), std::nullopt) << "not at high speed";
  EXPECT_EQ(motion.consume_cue(cues, core::kStart + 2s, 1), core::kStart + 1900ms);
}

void run_whole_to(Whole& whole, core::Duration end) {
  const_cast<session::Session&>(whole.shell().player()->session()).run_until(core::kStart + end);
  ASSERT_TRUE(
      whole.until([&] { return whole.view().at >= core::kStart + end && !whole.shell().busy(); }));
  whole.window().draw_until_idle();
}

// The question is in the second step, so the cluster has something to show.
void open_at_the_question(Whole& whole) {
  std::string text = kLostRequests;
  text.insert(text.find("## A bad link"), "## Warm up\n\n```until\nelapsed >= 2s\n```\n\n");
  session::SessionConfig origin;
  origin.lab = guide::read_lab("lost-requests", text, catalog::kind_resolver());
  origin.first_step = 1;
  whole.shell().open(std::make_unique<session::Session>(std::move(origin)));
  run_whole_to(whole, 3s);
}

TEST(StepMoments, NumbersEventsAndTheInspectorWaitForThePrediction) {
  Whole whole;
  open_at_the_question(whole);
  whole.shell().select_node("client-1");
  whole.want(ShowPanel{"events"});
  const auto waiting = [&] {
    const auto& probes = whole.window().stage().probes();
    return std::count_if(probes.begin(), probes.end(), [](const TestProbe& p) {
      return p.name.ends_with("Lock it in, or skip it.");
    });
  };
  EXPECT_EQ(waiting(), 2) << whole.all();
  EXPECT_TRUE(whole.sees("node:client-1"));
  EXPECT_FALSE(whole.sees("text:100 %")) << "the client's success rate";
  whole.click("button:Skip");
  EXPECT_EQ(waiting(), 0);
  EXPECT_TRUE(whole.sees("text:100 %")) << whole.all();
}

TEST(StepMoments, TheMomentIsNamedBesideTheNodeWhereItHappens) {
  Whole whole;
  open_at_the_question(whole);
  whole.click("button:Skip");
  whole.want(SetSlowMotion{true});
  whole.want(IssueCommand{"loss client-1 -> server-1 99%"});
  whole.want(Play{true});
  const std::string name = "moment at client-1:Messages are lost";
  ASSERT_TRUE(whole.until([&] { return whole.sees(name); })) << whole.all();
  whole.want(Play{false});
  ASSERT_TRUE(whole.sees(name)) << "it stays while one takes a closer look";
  EXPECT_FALSE(
      should_draw_flows(whole.view(), whole.shell().workbench().topology.cluster_layout(), {}))
      << "single messages, not their flow";
  const auto box = [&](const std::string& probe) {
    return Box{to_point(whole.window().stage().find(probe)->least),
               to_point(whole.window().stage().find(probe)->greatest)};
  };
  EXPECT_FALSE(overlap(box(name), box("node:client-1")) ||
               overlap(box(name), box("node:server-1")));
  EXPECT_LT(distance(box(name).center(), box("node:client-1").center()),
            distance(box(name).center(), box("node:server-1").center()));
}

TEST(StepMoments, PlotsAndChecksWaitForThePrediction) {
  Whole whole;
  open_at_the_question(whole);
  whole.want(ShowPanel{"checks"});
  whole.want(AddPlot{"user_latency_ms"});
  whole.want(AddPlot{"user_errors_total"});
  whole.want(AddPlot{"requests_total"});
  save_picture(whole.window().stage(), "step-predict");
  EXPECT_TRUE(whole.sees("veiled:user_latency_ms")) << whole.all();
  EXPECT_TRUE(make_spoiler_mask(whole.view().lab, whole.view().status.guide, {}, {})
                  .metrics.contains("user_errors_total"));
  EXPECT_NE(whole.all().find("area:"), std::string::npos) << "other plots are shown";
  EXPECT_FALSE(whole.sees("text:GUARANTEES OF THE NODES"));
  EXPECT_EQ(whole.all().find("checks:"), std::string::npos) << "nor the mark on their tab";
  whole.click("radio:Yes");
  whole.click("button:Lock it in");
  EXPECT_EQ(whole.all().find("veiled:"), std::string::npos);
  EXPECT_TRUE(whole.sees("text:GUARANTEES OF THE NODES"));
  whole.click("button:Hint");
  whole.window().draw_until_stable();
  EXPECT_TRUE(whole.sees("text:Loss")) << whole.all();
  save_picture(whole.window().stage(), "step-act");
}

TEST(StepMoments, TheRunWaitsAtTheExplanationWithTheWholeStepInView) {
  Whole whole;
  whole.shell().open(lost_requests());
  const Selection& shown = whole.shell().selection();
  const core::Duration usual_span = shown.to - shown.from;
  run_whole_to(whole, 20s);
  whole.want(IssueCommand{"loss C1 -> S1 99%"});
  whole.want(Play{true});
  ASSERT_TRUE(whole.until([&] { return whole.sees("moment:Explain") && !whole.view().playing; }));
  EXPECT_LT(shown.from, core::kStart + 20s);
  EXPECT_GT(shown.to, whole.view().at);
  EXPECT_LT(shown.to - shown.from, 10s);
  EXPECT_TRUE(whole.sees("button:What if \u2026"));
  whole.click("button:Next step");
  EXPECT_TRUE(whole.until([&] { return whole.view().playing; }));
  EXPECT_EQ(shown.to - shown.from, usual_span);
}

TEST(StepMoments, AnotherActIsNamedAndCanBeRewound) {
  Whole whole;
  whole.shell().open(lost_requests());
  run_whole_to(whole, 1s);
  whole.want(IssueCommand{"crash S1"});
  run_whole_to(whole, 4s);
  EXPECT_TRUE(whole.sees("moment:Act") && whole.sees("button:Play freely")) << whole.all();
  save_picture(whole.window().stage(), "step-detour");
  whole.click("button:Rewind");
  EXPECT_TRUE(whole.until([&] { return !whole.sees("button:Rewind"); }));
  EXPECT_EQ(whole.view().status.own_commands, 0u);
  whole.click("button:Compare");
  ASSERT_TRUE(whole.until([&] { return whole.sees("choice:All metrics"); })) << whole.all();
  whole.click("choice:All metrics");
  EXPECT_TRUE(whole.until([&] { return whole.all().find("first run") != std::string::npos; }));
  EXPECT_FALSE(whole.sees("moment:Act")) << "the two branches are being compared";
}

TEST(StepMoments, ASecondClickOnLockItInDoesNothing) {
  Whole whole;
  whole.shell().open(lost_requests());
  whole.window().draw_until_stable();
  whole.click("radio:Yes");
  const TestProbe lock = *whole.window().stage().find("button:Lock it in");
  whole.click("button:Lock it in");
  ASSERT_TRUE(whole.until([&] { return whole.sees("button:Do it for me"); })) << whole.all();
  EXPECT_GT(whole.window().stage().find("button:Do it for me")->least.x, lock.greatest.x);
}

TEST(StepMoments, TheExplanationLinksToTheEventsOfThisRun) {
  Whole whole;
  whole.shell().open(lost_requests());
  run_whole_to(whole, 1s);
  EXPECT_TRUE(whole.sees("moment:Act"))
      << "who starts the cluster has skipped the first prediction";
  whole.want(IssueCommand{"loss C1 -> S1 99%"});
  run_whole_to(whole, 4s);
  const auto follow = [&](const std::string& words) {
    if (whole.sees("happened:" + words)) whole.click("happened:" + words);
    else ADD_FAILURE() << words << " is not listed:" << whole.all();
    const record::Event event = whole.view().run.at(whole.shell().selection().row).event;
    EXPECT_EQ(whole.view().at, event.at);
    return event;
  };
  const record::Event command =
      follow(world::command_text(whole.view().lab.steps[0].commands[0].command));
  EXPECT_EQ(command.kind, record::EventKind::command);
  EXPECT_EQ(command.at, core::kStart + 1s);
  const record::Event first = follow("First sign: Messages are lost"),
                      sixth = follow("Messages are lost");
  EXPECT_EQ(first.kind, record::EventKind::drop);
  EXPECT_EQ(sixth.kind, record::EventKind::drop);
  EXPECT_LT(first.at, sixth.at);
  save_picture(whole.window().stage(), "step-explain");
  whole.click("button:Next step");
  EXPECT_TRUE(whole.view().live) << "the next step is not done in the past";
}

}  // namespace
}  // namespace window
