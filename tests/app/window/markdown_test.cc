#include "app/window/widgets/markdown.h"

#include <gtest/gtest.h>

#include "tests/app/window/tester.h"

namespace window {
namespace {

using guide::read_markdown;
using Style = Span::Style;

// Every letter is 10 pixels wide.
TextMetrics letters() {
  TextMetrics measures;
  measures.width = [](std::string_view words, Style) {
    return 10.0f * static_cast<float>(words.size());
  };
  measures.line = 20;
  measures.paragraph = 12;
  measures.indent = 20;
  return measures;
}

TEST(Markdown, BreaksLinesBetweenWordsAndNoPieceReachesBeyondTheEdge) {
  const TextLayout prose = lay_out(read_markdown("aaa bbb ccc dddddddddddd"), 75, letters());
  for (const auto& piece : prose.pieces) EXPECT_LE(piece.x + piece.width, 75) << piece.words;
  ASSERT_GE(prose.pieces.size(), 5u);
  EXPECT_EQ(prose.pieces[1].x, 40);             // After `aaa` and a space.
  EXPECT_EQ(prose.pieces[2].y, 20);             // `ccc` did not fit.
  EXPECT_EQ(prose.pieces[3].words, "ddddddd");  // Wider than a line: cut.
  EXPECT_EQ(prose.height, 80);
}

TEST(Markdown, AddsNoExtraSpaces) {
  const TextLayout prose = lay_out(read_markdown("say `heal`, then"), 500, letters());
  ASSERT_EQ(prose.pieces.size(), 4u);
  EXPECT_EQ(prose.pieces[2].words, ",");
  EXPECT_EQ(prose.pieces[2].x, prose.pieces[1].x + prose.pieces[1].width);
  EXPECT_EQ(prose.pieces[3].x, prose.pieces[2].x + 20);
}

TEST(Markdown, KeepsCodeInOnePieceWhereItFitsIntoALine) {
  const TextLayout prose = lay_out(read_markdown("give `isolate leader` now"), 180, letters());
  ASSERT_EQ(prose.pieces.size(), 3u);
  EXPECT_EQ(prose.pieces[1].words, "isolate leader");
  EXPECT_EQ(prose.pieces[1].y, 20);
}

TEST(Markdown, PunctuationStaysWithItsCode) {
  const TextLayout prose = lay_out(read_markdown("say `heal`."), 80, letters());
  ASSERT_EQ(prose.pieces.size(), 3u);
  EXPECT_EQ(prose.pieces[2].y, prose.pieces[1].y);
  const TextLayout brackets = lay_out(read_markdown("say (`heal`)"), 80, letters());
  for (std::size_t i = 1; i < 4; ++i) EXPECT_EQ(brackets.pieces.at(i).y, 20) << i;
}

TEST(Markdown, BreaksLongCodeBetweenItsNames) {
  const auto lines = [](float width) {
    std::string all;
    for (const TextRun& piece :
         lay_out(read_markdown("`set raft.flaw.forget_the_log=0.25`"), width, letters()).pieces)
      all += piece.words + "|";
    return all;
  };
  EXPECT_EQ(lines(200), "set raft.flaw.|forget_the_log=0.25|");
  EXPECT_EQ(lines(170), "set raft.flaw.|forget_the_log=|0.25|");
  EXPECT_EQ(lines(120), "set raft.|flaw.|forget_the_|log=0.25|");
}

TEST(Markdown, TextIsNotTreatedAsAFormatString) {
  HeadlessUi stage(400, 300);
  Tester tester(stage, [] { draw_markdown("100%s **of %n** and `set x=%d`"); });
  tester.frame();
  EXPECT_TRUE(tester.sees("text:100%s")) << tester.all();
  EXPECT_TRUE(tester.sees("text:set x=%d")) << tester.all();
  EXPECT_EQ(tester.clipped(), "");
}

TEST(Markdown, ACommandThatTakesSeveralLinesCanBeClickedOnEachOfThem) {
  const std::string command = "set servers.flaw.vote_for_shorter_log=on";
  HeadlessUi stage(200, 300);
  std::string clicked;
  Tester tester(stage, [&] { clicked += draw_markdown("Click `" + command + "`.", 0, true); });
  tester.frame();
  std::vector<TestProbe> pieces = stage.probes();
  std::erase_if(pieces, [&](const TestProbe& probe) { return probe.name != "command:" + command; });
  ASSERT_GE(pieces.size(), 2u) << tester.all();
  for (const TestProbe& piece : pieces) {
    tester.click(ImVec2(piece.least.x + 5, piece.least.y + 5));
    EXPECT_EQ(std::exchange(clicked, ""), command);
  }
}

}  // namespace
}  // namespace window
