// Words and numbers as the program prints them.
#include <gtest/gtest.h>

#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/text/shell_quote.h"

namespace {

TEST(Text, NumericColumnsAreRightAlignedByCharactersNotBytes) {
  EXPECT_EQ(cli::format_table({{"node", "events"}, {"S1", "7"}, {"Zürich", "1,234"}}),
            "node    events\n"
            "S1           7\n"
            "Zürich   1,234\n");
}

TEST(Text, TerminalControlCharactersAreEscaped) {
  EXPECT_EQ(cli::escape_text("plain wörds ✓\n\ttwo"), "plain wörds ✓\n\ttwo");
  EXPECT_EQ(cli::escape_text("\x1b[2J\x07\x7f\r"), "\\x1b[2J\\x07\\x7f\\x0d");
  EXPECT_EQ(cli::escape_text("\xc2\x9b"), "\\x9b");
  EXPECT_EQ(cli::escape_text("\xe2\x80\xae"
                             "abc"),
            "\\u202e"
            "abc");
  EXPECT_EQ(cli::escape_text("\xff\xc3"), "\\xff\\xc3");
  EXPECT_EQ(cli::escape_text("\xed\xa0\x80\xc0\xaf"), "\\xed\\xa0\\x80\\xc0\\xaf");
  EXPECT_EQ(cli::escape_text(std::string(1, '\0')), "\\x00");
  EXPECT_EQ(cli::escape_line("a\nb\tc"), "a b c");
}

TEST(Text, ShellArgumentsAreQuotedWhenNeeded) {
  EXPECT_EQ(strings::shell_quote("raft.pre_vote=off"), "raft.pre_vote=off");
  EXPECT_EQ(strings::shell_quote("two words"), "'two words'");
  EXPECT_EQ(strings::shell_quote("it's"), "'it'\\''s'");
  EXPECT_EQ(strings::shell_quote(""), "''");
}

}  // namespace
