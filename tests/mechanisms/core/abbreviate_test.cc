// Untrusted text in error messages.
#include "mechanisms/core/abbreviate.h"

#include <gtest/gtest.h>

namespace {

TEST(InBrief, UntrustedTextInAMessageIsShortAndOnOneLine) {
  EXPECT_EQ(core::abbreviate("words"), "words");
  EXPECT_EQ(core::abbreviate("two\nlines\tand\x1b[m"), "two lines and [m");
  EXPECT_EQ(core::abbreviate("abcdef", 6), "abcdef");
  EXPECT_EQ(core::abbreviate("abcdef", 4), "abcd..");
  EXPECT_EQ(core::abbreviate("abcö", 4), "abc..") << "not half a letter";
  EXPECT_EQ(core::abbreviate(std::string(10'000, 'x')).size(), 62u);
}

}  // namespace
