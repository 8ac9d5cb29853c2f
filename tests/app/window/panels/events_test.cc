#include "app/window/panels/events/events.h"

#include "app/window/widgets/event_text.h"
#include "labs/engine/catalog/body_text.h"
#include "scene.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

class EventsInput : public testing::Test {
 protected:
  EventsInput()
      : playing("raft-elections"),
        stage(1100, 420),
        tester(stage, [this] { panel.draw(playing.view(), playing.selection, commands); }) {}
  void play(core::Duration end = 1s) {
    playing.run_to(end);
    tester.frame(3);
  }
  // Draws frames until the search is complete.
  void searched() {
    for (int i = 0; i < 2000; ++i) {
      tester.frame();
      if (!tester.sees("searching")) return;
    }
    FAIL() << "the search does not end";
  }
  void filter(const std::string& words) {
    playing.selection.filter = words;
    searched();
  }
  std::size_t rows() const { return playing.view().run.size(); }
  std::string row(std::size_t i) const { return "row:" + std::to_string(i); }
  std::size_t first_shown() const {
    for (const auto& probe : stage.probes())
      if (probe.name.starts_with("row:")) return std::stoul(probe.name.substr(4));
    return timeline::kNone;
  }
  Playing playing;
  EventsPanel panel;
  ActionQueue commands;
  HeadlessUi stage;
  Tester tester;
};

TEST(EventsOfNoRun, SayThatNothingHasHappenedYet) {
  // Uses no world, because its thread might already have started.
  Scene scene("# T\n\n```system\n[[group]]\nkind = \"raft\"\ncount = 3\n```\n");
  EventsPanel panel;
  HeadlessUi stage(1100, 420);
  Tester tester(stage, [&] { panel.draw(scene.view(), scene.selection, scene.commands); });
  tester.frame(2);
  EXPECT_TRUE(tester.sees("empty:Nothing has happened yet. Press Play to see every event here."));
}

TEST_F(EventsInput, FollowTheEndOfALiveRunUntilTheUserScrollsUp) {
  play();
  EXPECT_TRUE(tester.sees(row(rows() - 1)));
  const std::size_t before = rows();
  play(playing.view().end - core::kStart + 300ms);
  ASSERT_GT(rows(), before);
  EXPECT_TRUE(tester.sees(row(rows() - 1)));
  tester.wheel({400, 300}, 20);
  tester.frame(2);
  EXPECT_FALSE(tester.sees(row(rows() - 1)));
  const std::size_t top = first_shown();
  play(playing.view().end - core::kStart + 300ms);
  EXPECT_EQ(first_shown(), top);
}

TEST_F(EventsInput, PickAnEventByClickAndLookAtItsMomentByDoubleClick) {
  play();
  const std::size_t wanted = rows() - 3;
  tester.click(row(wanted));
  EXPECT_EQ(playing.selection.row, wanted);
  EXPECT_TRUE(commands.all().empty());
  tester.click(row(wanted));
  tester.frame();
  ASSERT_FALSE(commands.all().empty());
  EXPECT_EQ(std::get<Seek>(commands.all()[0]).to, playing.view().run.at(wanted).event.at);
}

TEST_F(EventsInput, ScrollToTheEventThatAnotherPanelPicked) {
  play();
  ASSERT_FALSE(tester.sees(row(10)));
  playing.selection.row = 10;
  tester.frame(3);
  EXPECT_TRUE(tester.sees(row(10)));
}

TEST_F(EventsInput, ListAndCountOnlyMatchingEvents) {
  play();
  std::size_t notes = 0;
  const auto view = playing.view();
  for (std::size_t i = 0; i < view.run.size(); ++i)
    notes += view.run.at(i).event.kind == record::EventKind::note ? 1 : 0;
  ASSERT_GT(notes, 0u);
  filter("kind:note");
  EXPECT_EQ(panel.match_count(), notes);
  EXPECT_TRUE(tester.sees("results:" + std::to_string(notes)));
}

TEST_F(EventsInput, KeepTheListWhileTheFilterIsInvalidAndSayWhy) {
  play();
  filter("kind:note");
  const std::size_t notes = panel.match_count();
  filter("kind:noet");
  EXPECT_EQ(panel.match_count(), notes);
  EXPECT_TRUE(tester.sees("filter error:unknown event kind `noet`, did you mean `note`?"))
      << tester.all();
}

TEST_F(EventsInput, AreFilteredByWhatIsTyped) {
  play();
  tester.click("field:filter");
  tester.type("kind:note");
  searched();
  EXPECT_EQ(playing.selection.filter, "kind:note");
  tester.click("button:Clear the filter");
  searched();
  EXPECT_EQ(panel.match_count(), rows());
}

TEST_F(EventsInput, UseAnExampleFromTheHelpOnClick) {
  play();
  tester.click("button:?");
  tester.frame(2);
  tester.click("example:kind:drop");
  EXPECT_EQ(playing.selection.filter, "kind:drop");
}

TEST_F(EventsInput, FollowTheCurrentMoment) {
  play();
  playing.want(Seek{core::kStart});
  tester.frame(2);
  EXPECT_TRUE(tester.sees(row(0))) << "the list was at its end, and the mouse is elsewhere";
  playing.want(Seek{core::kStart + 500ms});
  tester.frame(2);
  EXPECT_TRUE(tester.sees(row(playing.view().moment.rows - 1)));
  // The scroll position stays until the moment changes.
  tester.wheel({400, 300}, 4000);
  tester.frame(3);
  EXPECT_TRUE(tester.sees(row(0)));
}

TEST_F(EventsInput, PagesTurnWhereverTheMouseIs) {
  play();
  tester.move({5, 5});
  const std::size_t bottom = first_shown();
  tester.key({kPageUp});
  EXPECT_LT(first_shown(), bottom);
  tester.key({kHome});
  EXPECT_EQ(first_shown(), 0u);
  tester.key({kPageDown});
  EXPECT_GT(first_shown(), 0u);
  tester.key({kEnd});
  EXPECT_EQ(first_shown(), bottom);
}

TEST_F(EventsInput, StepThroughTheResults) {
  play();
  filter("kind:note");
  playing.selection.row = 0;
  tester.click("button:Next result");
  const std::size_t one = playing.selection.row;
  EXPECT_EQ(playing.view().run.at(one).event.kind, record::EventKind::note);
  tester.click("button:Next result");
  EXPECT_GT(playing.selection.row, one);
  tester.click("button:Previous result");
  EXPECT_EQ(playing.selection.row, one);
  EXPECT_EQ(std::get<Seek>(commands.all()[0]).to, playing.view().run.at(one).event.at);
}

TEST_F(EventsInput, CopyResultsAndFilterFromTheMenu) {
  play();
  filter("kind:note");
  tester.click(row(first_shown()), 1);
  tester.frame(2);
  tester.click("item:Copy all " + std::to_string(panel.match_count()) + " results as CSV");
  ASSERT_EQ(commands.all().size(), 1u) << tester.all();
  const std::string csv = std::get<CopyText>(commands.all()[0]).text;
  EXPECT_EQ(static_cast<std::size_t>(std::count(csv.begin(), csv.end(), '\n')),
            panel.match_count() + 1);
  EXPECT_TRUE(csv.starts_with("row,time_s,node,kind,type,peer,text\n"));
}

// Ten million rows of 15 points exceed a float's precision, but every row must still be shown
// exactly once.
TEST(EventsList, ScrollsTenMillionRowsOneByOne) {
  constexpr std::size_t kRows = 10'000'000;
  record::RunHeader header;
  header.nodes.push_back({1, "S1", "raft", "servers"});
  record::Recording run(header);
  for (std::size_t i = 0; i < kRows; ++i)
    run.on_event({core::kStart + std::chrono::microseconds(i), i + 1, record::EventKind::note, 1, 0,
                  0, 0, 0},
                 {});
  timeline::Timeline line(run);
  while (!line.catch_up(std::chrono::milliseconds(100))) {}
  const guide::Lab lab;
  const session::Status status;
  const timeline::ClusterSnapshot moment = line.snapshot_at(line.end());
  const std::vector<BranchInfo> branches;
  const std::vector<OverlaidRun> overlays;
  RunView view{lab,   run, line,  status, moment, line.end(), line.end(), false,    false, 1,
               false, 0,   false, false,  true,   branches,   0,          overlays, 1};
  Selection selection;
  EventsPanel panel;
  ActionQueue commands;
  HeadlessUi stage(1100, 420);
  Tester tester(stage, [&] { panel.draw(view, selection, commands); });
  for (int i = 0; i < 5000 && panel.match_count() < kRows; ++i) tester.frame();
  ASSERT_EQ(panel.match_count(), kRows);
  const auto shown = [&] {
    std::vector<std::size_t> rows;
    for (const auto& probe : stage.probes())
      if (probe.name.starts_with("row:")) rows.push_back(std::stoul(probe.name.substr(4)));
    return rows;
  };
  selection.row = 9'000'001;
  tester.frame(3);
  const auto before = shown();
  ASSERT_GT(before.size(), 8u);
  for (std::size_t i = 1; i < before.size(); ++i) EXPECT_EQ(before[i], before[i - 1] + 1);
  for (std::size_t i = 2; i < before.size(); ++i)
    EXPECT_NEAR(tester.center("row:" + std::to_string(before[i])).y -
                    tester.center("row:" + std::to_string(before[i - 1])).y,
                tester.center("row:" + std::to_string(before[2])).y -
                    tester.center("row:" + std::to_string(before[1])).y,
                0.01);
  tester.wheel({400, 300}, -1);
  tester.frame(2);
  EXPECT_EQ(shown().front(), before.front() + 5);
  tester.click("row:9000003");
  EXPECT_EQ(selection.row, 9'000'003u);
  const ImVec2 thumb = tester.center("scrollbar");
  tester.drag({thumb, {thumb.x, 700}});
  tester.frame(2);
  EXPECT_EQ(shown().back(), kRows - 1);
  tester.drag({tester.center("scrollbar"), {thumb.x, -300}});
  tester.frame(2);
  EXPECT_EQ(shown().front(), 0u);
}

TEST(BodyDecoder, DeliveriesSayWhatWasSent) {
  Playing playing;
  playing.run_to(1s);
  const auto view = playing.view();
  std::size_t seen = 0;
  for (std::size_t row = 0; row < view.run.size(); ++row) {
    const auto at = view.run.at(row);
    if (at.event.kind != record::EventKind::deliver) continue;
    const auto sent = view.run.at(view.line.row_of(at.event.ref));
    EXPECT_EQ(sent_message_text(view.line, at.event, at.body),
              catalog::body_text(view.run, sent.event, sent.body));
    ++seen;
  }
  EXPECT_GT(seen, 10u);
}

TEST(BodyDecoder, CellsThatASpreadsheetWouldTakeForFormulasBeginWithAnApostrophe) {
  record::RunHeader header;
  header.nodes.push_back({1, "=cmd()", "raft", "servers"});
  record::Recording run(header);
  const std::string body = "two \"words\", and\nmore";
  run.on_event({core::kStart, 1, record::EventKind::note, 1, 0, 0, 0, 0},
               {reinterpret_cast<const std::uint8_t*>(body.data()), body.size()});
  timeline::Timeline line(run);
  while (!line.catch_up(std::chrono::milliseconds(10))) {}
  EXPECT_EQ(csv_line(line, 0), "1,0.000000000,'=cmd(),note,,,\"two \"\"words\"\", and more\"\n");
}

}  // namespace
}  // namespace window
