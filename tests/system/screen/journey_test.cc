// A lab from the gallery to the comparison, by real mouse and keys on a real window: cut the leader
// off with a line, see a new one, scrub back, fork, finish the steps, export, compare two runs. It
// asserts on the runs that were recorded.
#include <gtest/gtest.h>
#include <signal.h>

#include <cmath>
#include <cstdlib>
#include <filesystem>

#include "app/crash_report.h"
#include "labs/engine/record/open_run.h"
#include "labs/engine/session/session.h"
#include "tests/system/screen/screen.h"

namespace window {
namespace {

struct Journey : testing::Test {
  void SetUp() override {
    if (!Screen::available()) GTEST_SKIP() << "no Xvfb or xdotool here";
  }
};

std::string leader(const Seen& s) {
  std::string name;
  double epoch = -1;
  for (const auto& [fact, value] : s.facts)
    if (fact.starts_with("node-") && value.starts_with("leader ") &&
        std::strtod(value.c_str() + 7, nullptr) > epoch) {
      name = fact.substr(5);
      epoch = std::strtod(value.c_str() + 7, nullptr);
    }
  return name;
}

// A line beside a node, across all its links toward the center of the ring.
std::vector<std::pair<int, int>> line_beside(const Seen& s, const std::string& name) {
  double x = 0, y = 0;
  for (const char* each : {"S1", "S2", "S3", "S4", "S5"}) {
    x += s.boxes.at(std::string("node:") + each).x() / 5.0;
    y += s.boxes.at(std::string("node:") + each).y() / 5.0;
  }
  const auto box = s.boxes.at("node:" + name);
  const double dx = x - box.x(), dy = y - box.y(), length = std::hypot(dx, dy);
  const double ux = dx / length, uy = dy / length;
  const double away = (box.right - box.left) / 2.0 + 22, half = 130;
  const auto at = [&](double along) {
    return std::pair(static_cast<int>(box.x() + ux * away - uy * along),
                     static_cast<int>(box.y() + uy * away + ux * along));
  };
  return {at(-half), at(0), at(half)};
}

// Skips the step's question, if any, and has its commands run automatically.
void do_step(Screen& screen, std::size_t step) {
  if (screen.seen().has("button:Skip")) {
    screen.click("button:Skip");
    ASSERT_TRUE(screen.wait([](const Seen& s) { return !s.has("button:Skip"); }));
  }
  screen.click("button:Do it for me");
  ASSERT_TRUE(screen.wait([&](const Seen& s) {
    return s.number("step") == static_cast<double>(step) && s.number("step_done") == 1;
  }));
}

std::string command_texts(const record::Recording& run) {
  std::string all;
  for (const auto& given : session::commands_of(run))
    all += world::command_text(given.command) + "\n";
  return all;
}

TEST_F(Journey, FromTheGalleryToTheComparison) {
  Screen screen({});
  screen.click("entry:Break a Raft cluster");
  ASSERT_TRUE(screen.wait(
      [](const Seen& s) { return s.number("place") == 1 && s.number("step_done") == 1; }));
  // The lesson pauses after more than 1 s, so the branch below starts within this step.
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("playing") == 0; }));
  const std::string first_run = screen.seen().facts["run"];
  screen.click("button:Next step");
  ASSERT_TRUE(
      screen.wait([](const Seen& s) { return s.number("step") == 1 && s.number("playing") == 1; }));

  // Cut the leader off by a line that is drawn across its links.
  screen.key("space");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("playing") == 0; }));
  const std::string old_leader = leader(screen.seen());
  ASSERT_NE(old_leader, "");
  screen.drag(line_beside(screen.seen(), old_leader));
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("commands") >= 1; }));
  const double cut_at = screen.seen().number("at");
  screen.key("space");
  ASSERT_TRUE(screen.wait(
      [&](const Seen& s) { return s.number("step_done") == 1 && leader(s) != old_leader; }));
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("playing") == 0; }))
      << "it pauses for the explanation";

  // Scrub back to before the cut, and branch from there.
  const auto strip = screen.seen().boxes.at("strip");
  screen.click(strip.left + (strip.right - strip.left) / 10, strip.y());
  ASSERT_TRUE(
      screen.wait([&](const Seen& s) { return s.number("live") == 0 && s.number("at") < cut_at; }));
  screen.click("button:Fork here");
  ASSERT_TRUE(screen.wait(
      [](const Seen& s) { return s.number("branches") == 2 && s.number("rebuilding") == 0; }));
  EXPECT_EQ(screen.seen().number("commands"), 0);
  const std::string second_run = screen.seen().facts["run"];
  EXPECT_NE(second_run, first_run);

  // Finish the lab with its own commands.
  screen.key("space");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("step_done") == 1; }));
  for (std::size_t step = static_cast<std::size_t>(screen.seen().number("step")) + 1; step < 4;
       ++step) {
    screen.click("button:Next step");
    ASSERT_TRUE(
        screen.wait([&](const Seen& s) { return s.number("step") == static_cast<double>(step); }));
    if (step == 2)
      ASSERT_TRUE(screen.wait([&](const Seen& s) { return s.number("step_done") == 1; }));
    else do_step(screen, step);
  }
  const std::string out = screen.home() + "/exported";
  screen.key("ctrl+e");
  const auto fill = [&](const std::string& field, const std::string& words) {
    screen.click(field);
    screen.key("ctrl+a");
    screen.type(words);
  };
  fill("field:export folder", screen.home());
  fill("field:export name", "exported");
  screen.click("button:Save");
  ASSERT_TRUE(screen.wait([&](const Seen& s) {
    return std::filesystem::exists(out) && s.has("text:" + out);
  }));  // Wait for the dialog to grow.
  screen.click("button:Close");

  // The two branches are separate runs, compared side by side.
  screen.click("choice:Labs");
  screen.click("choice:Runs");
  std::vector<std::string> checks;
  ASSERT_TRUE(screen.wait([&](const Seen& s) {
    checks.clear();
    for (const auto& [name, box] : s.boxes)
      if (name.starts_with("check:")) checks.push_back(name);
    return checks.size() >= 2;
  }));
  for (const auto& check : checks) screen.click(check);
  screen.click("button:Compare 2");
  ASSERT_TRUE(screen.wait_for("happened:The end"));
  EXPECT_TRUE(screen.quit());

  const auto first = record::open_run(first_run), second = record::open_run(second_run);
  EXPECT_NE(command_texts(*first).find("partition"), std::string::npos) << command_texts(*first);
  EXPECT_EQ(command_texts(*second), "partition leader | rest\nheal\n");
  // In the first run, another node became leader after the cut.
  bool later = false;
  first->visit(0, first->size(), [&](const record::Event& e, core::BytesView) {
    later = later || (e.kind == record::EventKind::show && first->name(e.type) == "leader" &&
                      static_cast<double>(e.at.time_since_epoch().count()) > cut_at &&
                      first->node(e.node)->name != old_leader);
  });
  EXPECT_TRUE(later);
  EXPECT_GT(program::lines_of(program::text_of(out + "/events.csv")).size(), 1000u);
}

// Plays for two seconds of the run, also if it pauses to explain the first step.
void play_two_seconds(Screen& screen) {
  const auto is_past = [](const Seen& s) { return s.number("at") > 2e9; };
  ASSERT_TRUE(screen.wait([&](const Seen& s) {
    return is_past(s) || (s.number("step_done") == 1 && s.number("playing") == 0);
  }));
  if (screen.seen().number("playing") == 0) screen.click("button:Play");
  ASSERT_TRUE(screen.wait([&](const Seen& s) { return is_past(s) && s.number("playing") == 1; }));
}

// Skips the lab's first question, and pauses when the cluster has settled.
void warm_up(Screen& screen) {
  ASSERT_TRUE(
      screen.wait([](const Seen& s) { return s.has("button:Skip") || s.number("playing") == 1; }));
  if (screen.seen().has("button:Skip")) screen.click("button:Skip");
  play_two_seconds(screen);
  screen.click("button:Pause");
  ASSERT_TRUE(screen.wait_for("button:Play"));
}

// Waits for a widget whose name has this prefix, and returns the full name.
std::string await(Screen& screen, const std::string& prefix) {
  std::string name;
  EXPECT_TRUE(screen.wait([&](const Seen& s) { return !(name = s.first(prefix)).empty(); }))
      << prefix;
  return name;
}

TEST_F(Journey, APartitionIsDrawnAndUndoneWithoutTheKeyboard) {
  Screen screen({"open", "raft-losing-the-leader"});
  warm_up(screen);
  const std::string old_leader = leader(screen.seen());
  ASSERT_NE(old_leader, "");
  screen.drag(line_beside(screen.seen(), old_leader));
  screen.click("button:Play");
  ASSERT_TRUE(
      screen.wait([&](const Seen& s) { return !leader(s).empty() && leader(s) != old_leader; }));
  await(screen, "wrong:" + old_leader + " cut off");
  screen.click("button:Undo");
  EXPECT_TRUE(screen.wait(
      [&](const Seen& s) { return s.number("commands") == 0 && leader(s) == old_leader; }));
}

TEST_F(Journey, ANodeIsOverloadedAndRelievedWithoutTheKeyboard) {
  Screen screen({"open", "retry-storm"});
  warm_up(screen);
  EXPECT_EQ(screen.seen().first("headline:"), "");
  screen.click("node:servers-1", 3);
  screen.click("menu:Overload");
  screen.click("button:Play");
  await(screen, "chip:servers-1:overload");
  await(screen, "headline:");
  screen.click("node:servers-1", 3);
  screen.click("menu:End the overload");
  EXPECT_TRUE(screen.wait([](const Seen& s) { return s.number("commands") == 2; }));
}

TEST_F(Journey, ARequestAndItsKeyAreFollowedWithoutTheKeyboard) {
  Screen screen({"open", "sloppy-quorum-and-hints"});
  warm_up(screen);
  screen.click("choice:Requests");
  await(screen, "trace:");
  await(screen, "hop:N");
  screen.click(await(screen, "button:Follow "));
  await(screen, "kept:N");
  screen.click("button:Back to the request");
  await(screen, "trace:");
  screen.click("button:In space-time");
  EXPECT_TRUE(screen.wait([](const Seen& s) {
    return s.first("trace:").empty() && !s.first("chip:only the request").empty();
  }));
}

TEST_F(Journey, AKilledWindowLosesNothingAndTheNextOneOffersTheRun) {
  program::Folder home;
  std::string run;
  double rows = 0;
  {
    Screen screen({"open", "raft-elections"}, home.path());
    screen.click("button:Skip");  // Its world waits for a prediction.
    play_two_seconds(screen);
    run = screen.seen().facts["run"];
    screen.key("space");
    ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("playing") == 0; }));
    rows = screen.seen().number("rows");
    std::filesystem::path stored = run;
    // While paused, everything is saved almost immediately.
    ASSERT_TRUE(screen.wait([&](const Seen& s) { return s.number("stored") >= rows; }));
    screen.kill_it();
  }
  Screen again({}, home.path());
  ASSERT_TRUE(again.wait([](const Seen& s) { return s.has("button:Open it"); }));
  again.click("button:Open it");
  ASSERT_TRUE(again.wait(
      [&](const Seen& s) { return s.number("place") == 1 && s.number("rows") == rows; }));
}

TEST_F(Journey, AWindowThatCrashesLeavesAReportAndTheNextOneResumes) {
  program::Folder home;
  std::string run;
  double at = 0;
  {
    Screen screen({"open", "raft-losing-the-leader"}, home.path());
    play_two_seconds(screen);
    run = screen.seen().facts["run"];
    screen.key("space");
    ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("playing") == 0; }));
    // The position is saved within a few seconds.
    const std::string kept = home / "config/faultline/preferences.json";
    const auto kept_moment = [&] {
      const std::string text = program::text_of(kept);
      const auto place = text.find("\"at\":");
      return program::has(text, run) && place != text.npos
                 ? std::strtod(text.c_str() + place + 5, nullptr)
                 : 0;
    };
    ASSERT_TRUE(screen.wait([&](const Seen& s) {
      screen.move(700, 300);
      screen.move(701, 300);
      return kept_moment() == s.number("at");
    }));
    EXPECT_EQ(screen.crash_it(), SIGSEGV);
    at = kept_moment();
  }
  const std::string report = app::newest_crash_report(home / "data/faultline/crashes", "");
  ASSERT_NE(report, "");
  EXPECT_TRUE(program::has(program::text_of(report), "signal: SIGSEGV"))
      << program::text_of(report);
  EXPECT_TRUE(program::has(program::text_of(report), "run: " + run)) << program::text_of(report);
  Screen again({}, home.path());
  ASSERT_TRUE(
      again.wait([](const Seen& s) { return s.has("button:Dismiss") && s.has("button:Open it"); }));
  again.click("button:Open it");
  // The world was paused shortly after its last event, but a recorded run ends at that event.
  EXPECT_TRUE(again.wait([&](const Seen& s) {
    return s.number("place") == 1 && std::abs(s.number("at") - at) < 5e7;
  })) << at;
}

}  // namespace
}  // namespace window
