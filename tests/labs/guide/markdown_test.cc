#include "labs/guide/markdown.h"

#include <gtest/gtest.h>

namespace guide {
namespace {

std::string spans_text(const Block& block) {
  std::string all;
  for (const auto& span : block.spans)
    all += "<" + std::to_string(static_cast<int>(span.style)) + ":" + span.text + ">";
  return all;
}

TEST(Markdown, RecognizesBoldEmphasisCodeAndLinks) {
  const auto blocks =
      read_markdown("An **old leader** *may* say `heal` ([paper](https://raft.github.io)).");
  ASSERT_EQ(blocks.size(), 1u);
  EXPECT_EQ(spans_text(blocks[0]),
            "<0:An ><1:old leader><0: ><2:may><0: say ><3:heal><0: (><4:paper><0:).>");
  EXPECT_EQ(blocks[0].spans.at(7).target, "https://raft.github.io");
}

TEST(Markdown, AnUnclosedMarkIsPlainText) {
  EXPECT_EQ(spans_text(read_markdown("2 * 3 * 4").at(0)), "<0:2 * 3 * 4>");
  EXPECT_EQ(spans_text(read_markdown("a ` b **c [d](e").at(0)), "<0:a ` b **c [d](e>");
  EXPECT_EQ(spans_text(read_markdown("**** `` []").at(0)), "<0:**** `` []>");
}

TEST(Markdown, MarksWithinCodeAreCode) {
  EXPECT_EQ(spans_text(read_markdown("`a ** b` and **c**").at(0)), "<3:a ** b><0: and ><1:c>");
}

TEST(Markdown, JoinsTheLinesOfAParagraphAndSplitsParagraphsAtEmptyLines) {
  const auto blocks = read_markdown("one\ntwo\n\nthree\n");
  ASSERT_EQ(blocks.size(), 2u);
  EXPECT_EQ(plain_text(blocks[0]), "one two");
  EXPECT_EQ(plain_text(blocks[1]), "three");
}

TEST(Markdown, ReadsListsWithBulletsAndNumbers) {
  const auto blocks = read_markdown("Then:\n- first\n  goes on\n  - inner\n2. second");
  ASSERT_EQ(blocks.size(), 4u);
  EXPECT_EQ(blocks[1].kind, Block::Kind::item);
  EXPECT_EQ(plain_text(blocks[1]), "first goes on");
  EXPECT_EQ(blocks[2].depth, 1);
  EXPECT_EQ(blocks[3].mark, "2.");
}

TEST(Markdown, BlocksKnowTheirPlaceEvenIfTheyAreEmpty) {
  const std::string document =
      "one\r\ntwo\r\n\r\n## \n```\n```\n\n```do\n# a\n\nb\n```\n- item\n\n```open";
  std::vector<std::pair<int, std::string>> places;
  for (const Block& block : read_markdown(document)) {
    places.emplace_back(block.line, block.source);
    EXPECT_EQ(document.substr(block.offset, block.source.size()), block.source);
    EXPECT_EQ(block.closed, block.info != "open");
  }
  const decltype(places) expected{{1, "one\r\ntwo\r\n"}, {4, "## \n"},
                                  {5, "```\n```\n"},     {8, "```do\n# a\n\nb\n```\n"},
                                  {13, "- item\n"},      {15, "```open"}};
  EXPECT_EQ(places, expected);
}

TEST(Markdown, DocumentsThatWouldTakeQuadraticTimeAreNotRead) {
  for (const char* const piece : {"- ", "]([\n"}) {
    std::string document;
    for (int i = 0; i < 100'000; ++i) document += piece;
    EXPECT_TRUE(is_too_complex(document));
    EXPECT_TRUE(read_markdown(document).empty());
  }
}

TEST(Markdown, LinkReferencesCannotInflateADocument) {
  std::string document = "[a]: " + std::string(10'000, 'x') + "\n\n";
  for (int i = 0; i < 1'000; ++i) document += "[a]\n\n";
  EXPECT_LT(read_markdown(document).size(), 100u);
}

}  // namespace
}  // namespace guide
