#include "app/window/panels/inspector/inspector.h"

#include "labs/engine/catalog/kinds.h"
#include "mechanisms/consensus/raft/raft.h"
#include "mechanisms/core/codec.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

using timeline::parse_text_tree;

std::string listed(const std::vector<FieldRow>& rows) {
  std::string out;
  for (const auto& row : rows)
    out += std::string(static_cast<std::size_t>(row.depth), '>') + row.name + "=" + row.value +
           (row.changed ? row.added ? " new" : " was " + row.was : "") + "\n";
  return out;
}

TEST(InspectorTree, MarksChangesAndShowsTheOldValue) {
  const auto now = parse_text_tree("S{term=4 voted=none list=[1 2] words=\"b\"}"),
             was = parse_text_tree("S{term=3 voted=none list=[1 2]}");
  EXPECT_EQ(listed(field_rows(now, &was, {})),
            "term=4 was 3\nvoted=none\nlist=[1 2]\nwords=\"b\" new\n");
  EXPECT_EQ(listed(field_rows(now, nullptr, {})), "term=4\nvoted=none\nlist=[1 2]\nwords=\"b\"\n");
}

TEST(InspectorTree, ExpandsStructuresAndComparesTheirPartsByKeyOrIndex) {
  const auto now = parse_text_tree("S{by=[F{id=1 next=5} F{id=2 next=7}]}"),
             was = parse_text_tree("S{by=[F{id=1 next=5} F{id=2 next=6}]}");
  EXPECT_EQ(listed(field_rows(now, &was, {})), "by=2 entries was \n");
  EXPECT_EQ(listed(field_rows(now, &was, {"by"})),
            "by=2 entries was \n>0=id=1 next=5\n>1=id=2 next=7 was id=2 next=6\n");
  EXPECT_EQ(listed(field_rows(now, &was, {"by", "by/1"})),
            "by=2 entries was \n>0=id=1 next=5\n>1= was \n>>id=2\n>>next=7 was 6\n");
}

TEST(InspectorTree, TruncatesALongListAndCountsTheRest) {
  std::string text = "S{list=[";
  for (int i = 0; i < 100; ++i) text += (i > 0 ? " " : "") + std::to_string(i);
  const auto rows = field_rows(parse_text_tree(text + "]}"), nullptr, {"list"}, 10);
  ASSERT_EQ(rows.size(), 12u);
  EXPECT_EQ(rows[0].value, "100 entries");
  EXPECT_EQ(rows.back().value, "\u2026 and 90 more");
}

TEST(InspectorTree, ShowsUnparsableTextAsIs) {
  EXPECT_EQ(listed(field_rows(parse_text_tree("steps down in term 3"), nullptr, {})),
            "=steps down in term 3\n");
  EXPECT_TRUE(field_rows(parse_text_tree(""), nullptr, {}).empty());
}

class InspectorInput : public testing::Test {
 protected:
  InspectorInput()
      : playing("raft-elections"),
        stage(420, 900),
        tester(stage, [this] { panel.draw(playing.view(), playing.selection, commands); }) {}
  void play() {
    playing.run_to(2s);
    tester.frame(2);
  }
  // The number of the event on the inspector line with this prefix, or kNone.
  std::size_t line_of(const std::string& words) const {
    for (const auto& probe : stage.probes())
      if (probe.name.starts_with("line:" + words + " "))
        return std::stoul(probe.name.substr(words.size() + 6));
    return timeline::kNone;
  }
  std::size_t first(record::EventKind kind) {
    const auto view = playing.view();
    for (std::size_t row = 0; row < view.run.size(); ++row)
      if (view.run.at(row).event.kind == kind) return row;
    return timeline::kNone;
  }
  Playing playing;
  Inspector panel;
  ActionQueue commands;
  HeadlessUi stage;
  Tester tester;
};

TEST_F(InspectorInput, SaysWhatToDoWhenNothingIsPicked) {
  play();
  EXPECT_TRUE(tester.sees(
      "empty:Nothing is selected. Click a node, a link or an event to see its details."));
}

TEST_F(InspectorInput, ShowsEveryFieldOfWhatANodeShowsAtThatMoment) {
  play();
  playing.selection.node = 1;
  tester.frame(2);
  EXPECT_TRUE(tester.sees("inspected:S1"));
  const auto view = playing.view();
  const auto shown = view.run.at(view.moment.nodes[0].spell.shown);
  const auto tree = parse_text_tree(
      catalog::find_kind("raft")->insides_text("", shown.body, view.run.node_names()).value());
  ASSERT_GT(tree.parts.size(), 5u);
  for (const auto& part : tree.parts) {
    const bool seen =
        std::any_of(stage.probes().begin(), stage.probes().end(), [&](const TestProbe& p) {
          return p.name.starts_with("value:" + part.name + "=") ||
                 p.name.starts_with("changed:" + part.name + "=");
        });
    EXPECT_TRUE(seen) << part.name << tester.all();
  }
}

TEST_F(InspectorInput, GoesToTheChangeBeforeAndHighlightsWhatItChanged) {
  play();
  playing.selection.node = 1;
  tester.frame(2);
  const bool changed =
      std::any_of(stage.probes().begin(), stage.probes().end(),
                  [](const TestProbe& p) { return p.name.starts_with("changed:"); });
  EXPECT_TRUE(changed) << tester.all();
  const auto view = playing.view();
  const std::size_t before = previous_state_row(view.run, 1, view.moment.nodes[0].spell.shown);
  ASSERT_NE(before, timeline::kNone);
  tester.click("button:Previous change");
  ASSERT_EQ(commands.all().size(), 1u);
  EXPECT_EQ(std::get<Seek>(commands.all()[0]).to, view.run.at(before).event.at);
}

TEST_F(InspectorInput, CallsNodesByTheirNames) {
  play();
  playing.selection.node = 2;
  tester.frame(2);
  const auto view = playing.view();
  const auto shown = view.run.at(view.moment.nodes[1].spell.shown);
  const auto leader = core::decode<raft::Insides>(shown.body).leader;
  ASSERT_NE(leader, core::kNobody);
  const std::string row = ":leader=" + view.run.node(leader)->name;
  EXPECT_TRUE(tester.sees("value" + row) || tester.sees("changed" + row)) << tester.all();
}

TEST_F(InspectorInput, LeadsFromASendToItsDeliveryAndBack) {
  play();
  const std::size_t send = first(record::EventKind::send);
  ASSERT_NE(send, timeline::kNone);
  const std::size_t end = playing.view().line.delivery_or_drop_row(send);
  ASSERT_NE(end, timeline::kNone);
  playing.selection.row = send;
  tester.frame(2);
  tester.click("line:ended " + std::to_string(end));
  EXPECT_EQ(playing.selection.row, end);
  tester.frame(2);
  tester.click("line:began " + std::to_string(send));
  EXPECT_EQ(playing.selection.row, send);
  tester.frame(2);
  EXPECT_NE(line_of("because"), timeline::kNone) << tester.all();
  tester.click("button:Deselect");
  EXPECT_EQ(playing.selection.row, timeline::kNone);
}

TEST_F(InspectorInput, CopiesAValueOnRightClick) {
  play();
  playing.selection.row = first(record::EventKind::arm);  // Its body is two plain fields.
  tester.frame(2);
  const auto found =
      std::find_if(stage.probes().begin(), stage.probes().end(), [](const TestProbe& p) {
        return p.name.starts_with("value:") && !p.name.ends_with("=") &&
               p.name.find_first_of(" [{\"") == std::string::npos;
      });
  ASSERT_NE(found, stage.probes().end()) << tester.all();
  const std::string value = found->name.substr(found->name.find('=') + 1);
  tester.click(std::string(found->name), 1);
  tester.frame(2);
  tester.click("item:Copy the value");
  ASSERT_EQ(commands.all().size(), 1u);
  EXPECT_EQ(std::get<CopyText>(commands.all()[0]).text, value);
}

TEST_F(InspectorInput, ShowsALinksFaultsAndTraffic) {
  playing.run_to(1s);
  playing.want(IssueCommand{"partition S1 | S2"});
  playing.run_to(1500ms);
  playing.selection.link_from = 1;
  playing.selection.link_to = 2;
  tester.frame(2);
  EXPECT_TRUE(tester.sees("inspected link"));
  EXPECT_TRUE(tester.sees("text:cut")) << tester.all();
  EXPECT_TRUE(tester.sees("text:traffic"));
}

TEST(InspectorParts, AreListedByTheirNamesWithWhatEachShows) {
  Playing playing(lab_session("many-ranges", {"stores.ranges=12"}));
  Inspector panel;
  ActionQueue commands;
  HeadlessUi stage(420, 1900);
  Tester tester(stage, [&] { panel.draw(playing.view(), playing.selection, commands); });
  playing.run_to(3s);
  playing.selection.node = 1;
  tester.frame(2);
  const auto starts = [&](const std::string& words) {
    return std::count_if(stage.probes().begin(), stage.probes().end(),
                         [&](const TestProbe& p) { return p.name.starts_with(words); });
  };
  for (int i = 1; i <= 12; ++i)
    EXPECT_EQ(starts("value:range " + std::to_string(i) + "="), 1) << i << tester.all();
  int led = 0;
  for (int i = 1; i <= 12; ++i)
    led += starts("value:range " + std::to_string(i) + "=leader") > 0 ? 1 : 0;
  EXPECT_GT(led, 0) << "it leads a third of them";
  EXPECT_EQ(starts("picture:part:"), 12);
  EXPECT_GT(starts("picture:entry:"), 0) << "the first part's log";
  EXPECT_EQ(starts("value:range 1/term="), 0);
  const auto first =
      std::find_if(stage.probes().begin(), stage.probes().end(),
                   [](const TestProbe& p) { return p.name.starts_with("value:range 1="); });
  tester.click(std::string(first->name));
  tester.frame(2);
  EXPECT_EQ(starts("value:range 1/term="), 1) << tester.all();
}

TEST_F(InspectorInput, ARestartedNodeNoLongerShowsItsCrash) {
  play();
  playing.selection.node = 1;
  playing.want(IssueCommand{"crash S1"});
  playing.rest();
  tester.frame(2);
  const auto tells_crash = [&] {
    const std::size_t row = line_of("last log");
    return row != timeline::kNone &&
           playing.view().run.at(row).event.kind == record::EventKind::crash;
  };
  EXPECT_TRUE(tells_crash()) << tester.all();
  playing.want(IssueCommand{"restart S1"});
  playing.rest();
  tester.frame(2);
  EXPECT_FALSE(tells_crash()) << tester.all();
}

TEST_F(InspectorInput, ShowsTheWholeTextAtAnyWidth) {
  play();
  playing.want(
      IssueCommand{"mark a few words that are far too long for one line of such a narrow column, "
                   "so that they need several of them"});
  playing.rest();
  const auto view = playing.view();
  for (std::size_t row = 0; row < view.run.size(); ++row)
    if (view.run.at(row).event.kind == record::EventKind::command) playing.selection.row = row;
  tester.frame(2);
  for (const auto& probe : stage.probes()) {
    if (probe.name.find("a few words") == std::string::npos) continue;
    EXPECT_FALSE(probe.clipped) << probe.name;
  }
}

}  // namespace
}  // namespace window
