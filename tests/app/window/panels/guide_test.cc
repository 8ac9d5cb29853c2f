#include "app/window/panels/guide/guide.h"

#include <gtest/gtest.h>

#include <set>

#include "app/window/panels/guide/hint.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

using Goal = GuidePage::Goal;
using std::chrono::milliseconds;

const std::string kTwoSteps = R"(# Two steps

What it is **about**.

```system
[[group]]
name = "servers"
kind = "raft"
count = 3
```

## Watch

Wait.

```until
count(leader) == 1 for 3s
ops ok > 10
```

## Cut it off

One server leads.

### Predict

```ask
What happens?
[ ] Nothing
    It is cut off.
[x] An election
    Yes: the others wait in vain.
[ ] Two elections
    One is enough.
```

### Act

Give `isolate leader`.

```do
isolate leader
wait 200ms
heal
```

```hint
Draw a line. Then `heal`.
```

### Watch

The others miss it.

```until
count(leader) == 2 # Two servers lead
```

### Explain

A majority elects a new leader.
)";

struct Walking {
  explicit Walking(const std::string& text = kTwoSteps, int width = 420, int height = 1100)
      : scene(text), stage(width, height), tester(stage, [this] {
          guide.draw(scene.view(), progress, scene.selection, scene.commands);
        }) {
    scene.status.guide.done_at.resize(scene.lab.steps.size());
  }
  void go_to(std::size_t step) {
    auto& g = scene.status.guide;
    for (std::size_t i = 0; i < step; ++i) g.done_at[i] = core::kStart + milliseconds(10);
    g.step = step;
    g.lines.clear();
    if (step < scene.lab.steps.size())
      for (const auto& c : scene.lab.steps[step].until)
        g.lines.push_back({c.text, "0", false, false, {}, c.hold});
  }
  Scene scene;
  library::LabProgress progress;
  GuidePanel guide;
  HeadlessUi stage;
  Tester tester;
};

TEST(GuidePanel, AGoalFillsWhileItHoldsAndIsCheckedWhenItHasHeldLongEnough) {
  Walking p;
  p.go_to(0);
  auto& line = p.scene.status.guide.lines[0];
  const auto goal = [&] {
    return build_guide_page(p.scene.lab, p.scene.status.guide, true, p.progress, {}).goals.at(0);
  };
  EXPECT_EQ(goal().state, Goal::State::waits);
  EXPECT_EQ(goal().part, std::nullopt);
  line.holds = true;
  line.held = milliseconds(1500);
  EXPECT_EQ(goal().state, Goal::State::holding);
  EXPECT_EQ(goal().part, 0.5);
  EXPECT_EQ(goal().progress, "for 1.50 s of 3 s");
  line.done = true;
  EXPECT_EQ(goal().state, Goal::State::done);
}

TEST(GuidePanel, ShowsTheStepWithItsGoalsAndTheirValues) {
  Walking p;
  p.go_to(0);
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("text:Two steps")) << p.tester.all();
  EXPECT_TRUE(p.tester.sees("goal:ops ok > 10:waits")) << p.tester.all();
  EXPECT_TRUE(p.tester.sees("progress:0 of 11"));
  EXPECT_EQ(p.tester.clipped(), "");
}

TEST(GuidePanel, ShowsOnePhaseAtATimeAndHidesTheAnswerUntilItIsLockedIn) {
  Walking p;
  p.go_to(1);
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("moment:Predict")) << p.tester.all();
  const auto told = [&] {
    const std::string all = p.tester.all();
    return p.tester.sees("button:Do it for me") || p.tester.sees("goal:count(leader) == 2:waits") ||
           all.find("wait in vain") != std::string::npos ||
           all.find("command:isolate leader") != std::string::npos;
  };
  EXPECT_FALSE(told()) << p.tester.all();
  p.tester.click("radio:Nothing");
  EXPECT_FALSE(told()) << "choosing is not deciding";
  EXPECT_TRUE(wanted<RecordAnswer>(p.scene.commands).empty());
  p.tester.click("button:certain");
  p.tester.click("button:Lock it in");
  const auto answers = wanted<RecordAnswer>(p.scene.commands);
  ASSERT_EQ(answers.size(), 1u);
  EXPECT_EQ(answers[0].step, 1u);
  EXPECT_EQ(answers[0].choice, 0u);
  EXPECT_EQ(answers[0].sure, 2u);
  EXPECT_TRUE(p.tester.sees("moment:Act")) << p.tester.all();
  EXPECT_TRUE(p.tester.sees("button:Do it for me"));
  EXPECT_FALSE(p.tester.sees("goal:count(leader) == 2:waits")) << "it would tell the outcome";
  EXPECT_EQ(p.tester.all().find("wait in vain"), std::string::npos) << "not before it happened";
  p.scene.status.guide.acted = true;
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("moment:Watch")) << p.tester.all();
  EXPECT_TRUE(p.tester.sees("text:Two servers lead")) << p.tester.all();
  p.scene.status.guide.step_done = true;
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("moment:Explain"));
  EXPECT_TRUE(p.tester.sees("wrong:Nothing")) << p.tester.all();
  EXPECT_TRUE(p.tester.sees("right:An election"));
  EXPECT_TRUE(p.tester.sees("other:Two elections"));
  const auto y = [&](const char* name) { return p.tester.center(name).y; };
  EXPECT_LT(y("text:Not what happened"), y("wrong:Nothing"));
  EXPECT_LT(y("wrong:Nothing"), y("text:What happened"));
  EXPECT_LT(y("text:What happened"), y("right:An election"));
}

TEST(GuidePanel, WhoActsWithoutPredictingIsNotAskedAfterwards) {
  Walking p;
  p.go_to(1);
  p.scene.status.guide.acted = true;
  p.tester.frame();
  EXPECT_FALSE(p.tester.sees("radio:Nothing")) << "the answer is on the stage";
  EXPECT_TRUE(p.tester.sees("moment:Watch"));
  p.scene.status.guide.acted = false;  // The step was restarted.
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("radio:Nothing"));
}

TEST(GuidePanel, AnAnswerComesWithItsQuestionIfThatWasSkipped) {
  Walking p;
  p.go_to(1);
  p.scene.status.guide.acted = p.scene.status.guide.step_done = true;
  p.tester.frame(2);
  EXPECT_LT(p.tester.center("text:What happens?").y, p.tester.center("right:An election").y);
}

TEST(GuidePanel, AShortWindowStillShowsTheInstructions) {
  Walking p(kTwoSteps, 260, 400);
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.tester.frame(5);
  ASSERT_TRUE(p.tester.sees("moment:Act")) << p.tester.all();
  EXPECT_LT(p.tester.center("text:Give").y + 60, p.stage.find("task")->least.y) << p.tester.all();
}

TEST(GuidePanel, ReadingAheadDoesNotTellAnAnswer) {
  Walking p;
  p.go_to(0);
  p.tester.frame();
  p.tester.click("pip:2");
  EXPECT_TRUE(p.tester.sees("text:leads.") && p.tester.sees("button:Begin here")) << p.tester.all();
  for (const char* name : {"right:An election", "text:elects", "goal:count(leader) == 2:waits"})
    EXPECT_FALSE(p.tester.sees(name)) << name;
}

TEST(GuidePanel, ACommandInTheTaskCanBeClicked) {
  Walking p;
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.tester.frame();
  p.tester.click("command:isolate leader");
  const auto given = wanted<IssueCommand>(p.scene.commands);
  ASSERT_EQ(given.size(), 1u) << p.tester.all();
  EXPECT_EQ(given[0].command, "isolate leader");
  EXPECT_FALSE(p.tester.sees("ran:isolate leader"));
  p.scene.status.guide.moments.push_back(
      {{}, 1, {}, {}, 0, world::command_text(world::parse_command("isolate leader"))});
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("ran:isolate leader")) << p.tester.all();
}

TEST(GuidePanel, AfterOneOfSeveralCommandsTheOthersAreStillThere) {
  Walking p;
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.scene.status.guide.acted = true;
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("moment:Watch")) << p.tester.all();
  EXPECT_TRUE(p.tester.sees("command:isolate leader")) << p.tester.all();
}

TEST(GuidePanel, TheTaskIsAboveTheLabsDescription) {
  std::string text = kTwoSteps;
  text.erase(text.find("## Watch"), text.find("## Cut") - text.find("## Watch"));
  Walking p(text);
  p.go_to(0);
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("text:about") && !p.tester.sees("radio:Nothing"))
      << "first one learns who this is about";
  p.tester.click("button:Start");
  EXPECT_TRUE(p.tester.sees("radio:Nothing"));
  EXPECT_GT(p.tester.center("text:about").y, p.tester.center("text:leads.").y);
  p.progress.answers[{0, 0}] = 1;
  p.tester.frame();
  EXPECT_GT(p.tester.center("text:about").y, p.tester.center("command:isolate leader").y);
}

TEST(GuidePanel, TheOrderOfChoicesDependsOnlyOnTheSeed) {
  Walking p;
  p.go_to(1);
  std::set<std::size_t> firsts;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    GuideAnswers memory;
    memory.seed = seed;
    const auto order = [&] {
      return build_guide_page(p.scene.lab, p.scene.status.guide, true, p.progress, memory)
          .questions.at(0)
          .order;
    };
    const auto once = order();
    EXPECT_EQ(once, order());
    EXPECT_EQ(std::set<std::size_t>(once.begin(), once.end()), (std::set<std::size_t>{0, 1, 2}));
    firsts.insert(once[0]);
  }
  EXPECT_EQ(firsts.size(), 3u);
}

TEST(GuidePanel, NothingMovesWhileAGoalFills) {
  Walking p;
  p.go_to(0);
  p.tester.frame();
  const auto before = p.tester.center("task");
  auto& line = p.scene.status.guide.lines[0];
  line.holds = true;
  line.held = milliseconds(1500);
  line.now = "1 of these three servers, which is S2";
  p.tester.frame();
  EXPECT_EQ(p.tester.center("task").y, before.y);
}

TEST(GuidePanel, TheFirstAnswerIsFinal) {
  Walking p;
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;  // From an earlier session.
  p.tester.frame();
  EXPECT_FALSE(p.tester.sees("radio:Nothing"));
  EXPECT_TRUE(p.tester.sees("text:Your prediction")) << p.tester.all();
  EXPECT_TRUE(p.tester.sees("text:1 step done")) << p.tester.all();
}

TEST(GuidePanel, SkippingRevealsTheStepAndCountsNothing) {
  Walking p;
  p.go_to(1);
  p.tester.frame();
  p.tester.click("button:Skip");
  EXPECT_TRUE(p.tester.sees("button:Do it for me"));
  EXPECT_TRUE(wanted<RecordAnswer>(p.scene.commands).empty());
  EXPECT_TRUE(p.tester.sees("text:1 step done")) << p.tester.all();
}

TEST(GuidePanel, HintsAreShownOnceAskedForAndCounted) {
  Walking p;
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.tester.frame();
  EXPECT_FALSE(p.tester.sees("text:Draw"));
  p.tester.click("button:Hint");
  p.tester.click("button:Hint");  // It has already been used.
  ASSERT_EQ(wanted<RecordHint>(p.scene.commands).size(), 1u);
  EXPECT_EQ(wanted<RecordHint>(p.scene.commands)[0].step, 1u);
  EXPECT_TRUE(p.tester.sees("text:Draw")) << p.tester.all();
}

TEST(GuidePanel, ACommandInAHintCanBeClicked) {
  Walking p;
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.tester.frame();
  p.tester.click("button:Hint");
  p.tester.frame(2);
  p.tester.click("command:heal");
  ASSERT_EQ(wanted<IssueCommand>(p.scene.commands).size(), 1u);
  EXPECT_EQ(wanted<IssueCommand>(p.scene.commands)[0].command, "heal");
}

TEST(GuidePanel, SaysWhereToLookForACommandButNotItsValue) {
  const auto hint = [](const char* script) {
    guide::LabStep step;
    step.commands = world::parse_script(script);
    return default_hint(step);
  };
  EXPECT_EQ(hint("crash leader\nrestart leader"), "Right-click the leader and look under *Life*.");
  EXPECT_EQ(hint("loss C1 -> S1 20%"),
            "Right-click the link between C1 and S1 and look for *Loss*.");
  EXPECT_EQ(hint("skew N2 -2s\nheal"),
            "Right-click N2 and look under *Clock*. Click *Heal* on a cut.");
  EXPECT_EQ(hint("set users.to.servers.retry.jitter=full\nset users.active=on"),
            "Click the line from *users* to *servers* and look for `jitter`, if need be under "
            "*All settings*.");
  EXPECT_EQ(hint("set raft.flaw.forget_log=on"),
            "Click *raft*, open *All settings*, and then *known bugs to switch on*.");
}

TEST(GuidePanel, EveryActOfEveryLabHasAHint) {
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab =
        guide::read_lab(std::string(file.name), file.text, catalog::kind_resolver());
    for (std::size_t i = 0; i < lab.steps.size(); ++i) {
      if (lab.steps[i].commands.empty()) continue;
      session::GuideStatus status;
      status.step = i;
      GuideAnswers memory;
      EXPECT_TRUE(build_guide_page(lab, status, true, {}, memory).can_hint)
          << file.name << " step " << i + 1;
      memory.hints.insert(i);
      const std::string hint = build_guide_page(lab, status, true, {}, memory).hint;
      EXPECT_EQ(hint, lab.steps[i].hint.empty() ? default_hint(lab.steps[i]) : lab.steps[i].hint);
    }
  }
}

TEST(GuidePanel, ATermInAQuestionCanBeClicked) {
  std::string text = kTwoSteps;
  const std::string question = "What happens?";
  text.replace(text.find(question), question.size(), "Is there still a quorum?");
  Walking p(text);
  p.go_to(1);
  p.tester.frame(3);
  p.tester.click("term:Quorum");
  EXPECT_EQ(take_clicked_term(), "Quorum");
  EXPECT_TRUE(p.tester.sees("moment:Predict"));
}

TEST(GuidePanel, TheExplanationWaitsUntilSlowMotionHasShownTheEnd) {
  Walking p;
  p.go_to(0);
  p.scene.status.guide.step_done = true;
  p.scene.status.guide.done_at[0] = core::kStart + milliseconds(20);
  p.scene.status.guide.lines[1].done = true;
  p.scene.status.guide.moments.push_back(
      {session::StepMilestone::Kind::met, 0, {}, core::kStart + milliseconds(20), 1, ""});
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("moment:Watch"));
  EXPECT_TRUE(p.tester.sees("goal:ops ok > 10:waits")) << "and so does the goal";
  p.scene.command(milliseconds(20), "heal");
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("moment:Explain"));
}

TEST(GuidePanel, NoGoalIsMetBeforeTheAct) {
  Walking p;
  p.go_to(1);
  p.scene.status.guide.lines = {{"count(leader) == 2", "2", true, true, {}, {}}};
  p.tester.frame();
  p.tester.click("button:Skip");
  EXPECT_TRUE(p.tester.sees("goal:count(leader) == 2:waits")) << p.tester.all();
  p.scene.status.guide.acted = true;
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("goal:count(leader) == 2:done")) << p.tester.all();
}

TEST(GuidePanel, DoItForMeRunsAndShowsTheCommands) {
  Walking p;
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.tester.frame();
  p.tester.click("button:Show the commands");
  EXPECT_TRUE(p.tester.sees("text:isolate leader"));
  EXPECT_TRUE(p.tester.sees("text:wait 200ms"));
  p.tester.click("button:Do it for me");
  EXPECT_EQ(wanted<GuideSolveStep>(p.scene.commands).size(), 1u);
}

TEST(GuidePanel, CommandsAreThoseThatTheAuthorWroteAndDoWhatTheStepDoes) {
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab =
        guide::read_lab(std::string(file.name), file.text, catalog::kind_resolver());
    for (std::size_t i = 0; i < lab.steps.size(); ++i) {
      session::GuideStatus status;
      status.step = i;
      std::vector<world::Command> shown;
      for (const auto& line : build_guide_page(lab, status, true, {}, {}).commands)
        if (!line.starts_with("wait ")) shown.push_back(world::parse_command(line));
      ASSERT_EQ(shown.size(), lab.steps[i].commands.size()) << file.name;
      for (std::size_t c = 0; c < shown.size(); ++c)
        EXPECT_EQ(shown[c], lab.steps[i].commands[c].command) << file.name;
    }
  }
}

TEST(GuidePanel, OffersTheNextStepWhenThisOneIsDone) {
  Walking p;
  p.go_to(0);
  p.tester.frame();
  EXPECT_FALSE(p.tester.sees("button:Next step"));
  p.scene.status.guide.step_done = true;
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("text:Next: Cut it off"));
  p.tester.click("button:Next step");
  EXPECT_EQ(wanted<GuideNext>(p.scene.commands).size(), 1u);
}

TEST(GuidePanel, AKnownBugThatAnExplanationNamesCanBeTried) {
  std::string text = kTwoSteps;
  const std::string one = "One is enough.";
  text.replace(text.find(one), one.size(), "That is a real bug: `set raft.flaw.forget_vote=on`.");
  Walking p(text);
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.tester.frame();
  EXPECT_FALSE(p.tester.sees("button:Try the bug")) << "not before the step is done";
  p.scene.status.guide.step_done = true;
  p.tester.frame();
  p.tester.click("button:Try the bug");
  ASSERT_EQ(wanted<GuideRestartStep>(p.scene.commands).size(), 1u) << p.tester.all();
  ASSERT_EQ(wanted<IssueCommand>(p.scene.commands).size(), 1u);
  EXPECT_EQ(wanted<IssueCommand>(p.scene.commands)[0].command, "set raft.flaw.forget_vote=on");
}

TEST(GuidePanel, TheEndShowsTheUsersRunBesideTheReferenceRun) {
  const std::string text =
      "# One\n\n```system\n[[group]]\nname = \"servers\"\nkind = \"raft\"\ncount = 3\n```\n\n## "
      "Crash one\n\n"
      "```do\nwait 1s\ncrash S1\n```\n\n```until\ncount(down) == 1\n```\n";
  record::RunHeader header;
  header.nodes = {{1, "S1", "raft", "servers"}};
  const auto numbers = compare_with_solution(
      guide::read_lab("one", text, catalog::kind_resolver()), 1, record::Recording(header),
      core::kStart + std::chrono::seconds(90), 7, library::Task());
  ASSERT_EQ(numbers.size(), 3u);
  EXPECT_EQ(numbers[0].own, strings::format_duration(std::chrono::seconds(90)));
  EXPECT_EQ(numbers[0].best, strings::format_duration(std::chrono::seconds(1)));
  EXPECT_EQ(numbers[1].own, "7");
  EXPECT_EQ(numbers[1].best, "1");
}

TEST(GuidePanel, EarlierStepsAreReadAgainAndRestartedFrom) {
  Walking p;
  p.go_to(1);
  p.tester.frame();
  p.tester.click("pip:1");
  EXPECT_TRUE(p.tester.sees("goal:ops ok > 10:waits")) << p.tester.all();
  p.tester.click("button:Restart from here");
  ASSERT_EQ(wanted<GuideRestartStep>(p.scene.commands).size(), 1u);
  EXPECT_EQ(wanted<GuideRestartStep>(p.scene.commands)[0].step, 0u);
}

TEST(GuidePanel, TheCurrentStepCanBeRestartedAndThePreviousOneReread) {
  Walking p;
  p.go_to(1);
  p.scene.command(milliseconds(20), "crash all");
  p.tester.frame();
  p.tester.click("button:Restart this step");
  ASSERT_EQ(wanted<GuideRestartStep>(p.scene.commands).size(), 1u);
  EXPECT_EQ(wanted<GuideRestartStep>(p.scene.commands)[0].step, 1u);
  p.tester.click("button:Back");
  EXPECT_TRUE(p.tester.sees("goal:ops ok > 10:waits")) << p.tester.all();
}

TEST(GuidePanel, AWorldThatWaitsForAPredictionStartsOnceItIsMade) {
  Walking p;
  p.go_to(1);
  p.tester.frame();
  p.tester.click("radio:Nothing");
  EXPECT_TRUE(wanted<Play>(p.scene.commands).empty());
  p.tester.click("button:Lock it in");
  EXPECT_EQ(wanted<Play>(p.scene.commands).size(), 1u);
}

TEST(GuidePanel, AWorldThatTheUserPausedStaysPausedAfterAPrediction) {
  Walking p;
  p.go_to(1);
  p.scene.command(milliseconds(20), "heal");
  p.tester.frame();
  p.tester.click("button:Skip");
  EXPECT_TRUE(wanted<Play>(p.scene.commands).empty());
}

TEST(GuidePanel, TimeWaitsForAPredictionThatTimeAloneWouldAnswer) {
  for (const bool acts : {true, false}) {
    Walking p;
    if (!acts) p.scene.lab.steps[1].commands.clear();
    p.go_to(1);
    p.scene.command(milliseconds(20), "heal");
    bool playing = true;
    Tester tester(p.stage, [&] {
      RunView view = p.scene.view();
      view.playing = playing;
      p.guide.draw(view, p.progress, p.scene.selection, p.scene.commands);
      for (const Play& play : taken<Play>(p.scene.commands)) playing = play.on;
    });
    tester.frame(2);
    EXPECT_EQ(playing, acts);
    tester.click("button:Skip");
    EXPECT_TRUE(playing);
  }
}

TEST(GuidePanel, SaysWhenAStepTakesLong) {
  Walking p;
  p.go_to(0);
  p.scene.status.guide.over = true;
  p.tester.frame();
  EXPECT_NE(p.tester.all().find("is taking longer than usual"), std::string::npos)
      << p.tester.all();
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.tester.frame();
  EXPECT_NE(p.tester.all().find("press `Do it for me`"), std::string::npos) << p.tester.all();
  p.scene.status.guide.acted = true;
  p.tester.frame();
  EXPECT_EQ(p.tester.all().find("press `Do it for me`"), std::string::npos)
      << "there is no such button while one watches";
  EXPECT_NE(p.tester.all().find("look at the task again"), std::string::npos);
}

TEST(GuidePanel, TheEndSaysWhatWasLearnt) {
  Walking p;
  p.go_to(2);
  p.progress.answers[{1, 0}] = 1;
  p.progress.hints = 1;
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("text:2 of 2 steps")) << p.tester.all();
  EXPECT_TRUE(p.tester.sees("text:1 hint used"));
  EXPECT_TRUE(p.tester.sees("text:1 of 1 predictions right"));
  EXPECT_TRUE(p.tester.sees("text:happens?") && p.tester.sees("text:election")) << p.tester.all();
  EXPECT_FALSE(p.tester.sees("text:about")) << "the introduction is not repeated";
  p.tester.click("button:All labs");
  EXPECT_EQ(wanted<GoToPage>(p.scene.commands).size(), 1u);
}

TEST(GuidePanel, TheEndListsSurprisesAndLinksBackToThem) {
  Walking p;
  p.go_to(2);
  p.progress.answers[{1, 0}] = 0;
  p.progress.sure[{1, 0}] = 2;
  p.tester.frame();
  EXPECT_NE(p.tester.all().find("You expected: Nothing, and you were certain."), std::string::npos)
      << p.tester.all();
  p.tester.click("button:Cut it off");
  EXPECT_TRUE(p.tester.sees("right:An election")) << p.tester.all();
}

TEST(GuidePanel, SuggestsTheNextLabByItsTitle) {
  EXPECT_FALSE(next_lab("no such lab").has_value());
  const auto next = next_lab("raft-elections");
  ASSERT_TRUE(next.has_value());
  EXPECT_EQ(next->title, "Losing the leader") << "in the order that teaches, not by name";
}

TEST(GuidePanel, ALabWithoutStepsSuggestsWhatToDo) {
  Walking p("# Free\n\n```system\n[[group]]\nkind = \"raft\"\ncount = 3\n```\n");
  p.tester.frame();
  EXPECT_TRUE(p.tester.sees("text:WHAT YOU CAN DO")) << p.tester.all();
}

TEST(GuidePanel, ARecordedRunIsReadButNotJudged) {
  Walking p;
  p.scene.status.live = false;
  p.scene.status.guide = {};
  p.tester.frame();
  EXPECT_FALSE(p.tester.sees("button:Restart from here"));
  EXPECT_NE(p.tester.all().find("A recorded run"), std::string::npos);
}

// Covers content that appears and disappears by itself while the mouse is over the panel.
TEST(GuidePanel, NothingMovesUnderTheMouse) {
  Walking p(kTwoSteps, 260, 700);
  p.guide.draw_controls = [] { button("A control"); };
  p.go_to(1);
  p.progress.answers[{1, 0}] = 1;
  p.scene.command(milliseconds(20), "heal");
  p.tester.frame(3);
  p.tester.move(p.tester.center("button:Do it for me"));
  const auto places = [&] {
    std::vector<float> all;
    for (const char* name :
         {"button:A control", "button:Hint", "button:Do it for me", "button:Restart this step"})
      all.push_back(p.tester.center(name).y);
    return all;
  };
  const auto before = places();
  auto& guide = p.scene.status.guide;
  guide.lines[0].now = "3, and not long ago it was 4";
  guide.lines[0].holds = true;
  p.tester.frame(3);
  EXPECT_EQ(places(), before);
  guide.over = true;
  p.tester.frame(3);
  EXPECT_EQ(places(), before) << "the step takes long, which is said below";
  p.tester.move({-5, -5});
  p.tester.frame(3);
  EXPECT_LT(places()[1], before[1]) << "now there is room for it";
}

TEST(GuidePanel, EveryLabOpensAtItsTop) {
  Walking p(kTwoSteps, 260, 400);
  p.go_to(0);
  p.tester.frame(3);
  const float top = p.tester.center("pip:1").y;
  p.tester.wheel({100, 60}, -50);
  p.tester.frame(2);
  EXPECT_LT(p.tester.center("pip:1").y, top) << "it was scrolled down";
  p.guide = {};  // Another lab is opened.
  p.tester.frame(2);
  EXPECT_EQ(p.tester.center("pip:1").y, top) << p.tester.all();
}

// At 1280x800 the panel is 263 pixels wide and 756 high.
TEST(GuidePanel, EveryLabsTasksAreVisible) {
  for (const auto& file : catalog::lab_files()) {
    Walking p(std::string(file.text), 263, 756);
    for (std::size_t step = 0; step < p.scene.lab.steps.size(); ++step) {
      p.go_to(step);
      p.tester.frame(3);
      if (p.tester.sees("button:Start")) {
        p.tester.click("button:Start");
        p.tester.frame();
      }
      const auto& asked = p.scene.lab.steps[step];
      const auto order =
          build_guide_page(p.scene.lab, p.scene.status.guide, true, p.progress, {}).questions;
      const std::string first = !asked.asks.empty()
                                    ? "radio:" + asked.asks[0].choices[order[0].order[0]].text
                                : !asked.until.empty() ? "goal:" + asked.until[0].text + ":waits"
                                                       : "";
      if (first.empty()) continue;
      const TestProbe* const seen = p.stage.find(first);
      ASSERT_NE(seen, nullptr) << file.name << " step " << step + 1 << ": " << first
                               << p.tester.all();
      EXPECT_GT(seen->least.y, 200)
          << file.name << " step " << step + 1 << ": the text has room, too";
      EXPECT_LT(seen->greatest.y, 756) << file.name << " step " << step + 1;
      if (!asked.asks.empty() || asked.commands.empty()) continue;
      EXPECT_LT(p.tester.center("button:Do it for me").y, 756) << file.name << " step " << step + 1;
    }
  }
}

TEST(GuidePanel, TextThatGoesOnBelowTheQuestionSaysSo) {
  std::string text = kTwoSteps, more;
  for (int i = 0; i < 15; ++i) more += "One server leads. ";
  text.replace(text.find("One server leads."), 17, more + "Finis.");
  Walking p(text, 263, 560);
  p.go_to(1);
  p.tester.frame(3);
  p.tester.click("button:Read on");
  p.tester.frame();
  EXPECT_FALSE(p.tester.sees("button:Read on"));
  EXPECT_LT(p.tester.center("text:Finis.").y, p.stage.find("task")->least.y - 8);
}

TEST(GuidePanel, NothingIsCutOffInANarrowPanel) {
  for (const float scale : {1.0f, 2.0f}) {
    Walking p(kTwoSteps, static_cast<int>(240 * scale));
    p.stage.scale = scale;
    p.go_to(1);
    p.progress.answers[{1, 0}] = 0;
    p.tester.frame();
    EXPECT_EQ(p.tester.clipped(), "");
  }
}

}  // namespace
}  // namespace window
