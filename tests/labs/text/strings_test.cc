// Case, trimming, splitting and joining.
#include "labs/text/strings.h"

#include <gtest/gtest.h>

namespace strings {
namespace {

using Parts = std::vector<std::string>;

TEST(Strings, OnlyAsciiLettersChangeCase) {
  EXPECT_EQ(to_lower("GET Ü1"), "get Ü1");
  EXPECT_EQ(capitalize("two-phase commit"), "Two-phase commit");
  EXPECT_EQ(capitalize(""), "");
}

TEST(Strings, TrimRemovesBlanksAtBothEnds) {
  EXPECT_EQ(trim(" \ta b\r"), "a b");
  EXPECT_EQ(trim(" a\r", " "), "a\r");
  EXPECT_EQ(trim("  "), "");
}

TEST(Strings, TruncateKeepsCharactersWhole) {
  EXPECT_EQ(truncate("abc", 3), "abc");
  EXPECT_EQ(truncate("Zürich", 2, ".."), "Z..");
  EXPECT_EQ(truncate("Zürich", 3), "Zü\u2026");
}

TEST(Strings, ReplacementsAreNotSearchedAgain) {
  EXPECT_EQ(replace_all("a-a", "a", "aa"), "aa-aa");
}

TEST(Strings, SplitKeepsEmptyPartsUnlessAsked) {
  EXPECT_EQ(split<std::string>("a,,b,", ','), (Parts{"a", "", "b", ""}));
  EXPECT_EQ(split<std::string>("", ','), Parts{""});
  EXPECT_EQ(split_nonempty<std::string>(" a  b ", ' '), (Parts{"a", "b"}));
  EXPECT_TRUE(split_nonempty("", ' ').empty());
}

TEST(Strings, JoinUndoesSplit) { EXPECT_EQ(join(split(",a,,b", ','), ","), ",a,,b"); }

TEST(Strings, AListHasAConjunctionBeforeItsLastPart) {
  EXPECT_EQ(join_list({}), "");
  EXPECT_EQ(join_list({"a"}), "a");
  EXPECT_EQ(join_list({"a", "b", "c"}, "or"), "a, b or c");
}

}  // namespace
}  // namespace strings
