// `faultline explain`.
#include <gtest/gtest.h>

#include "tests/support/program.h"

namespace {

TEST(ExplainCommand, PrintsAPageOrATermOrListsThem) {
  const auto prints = [](const program::Words& words, const std::string& text) {
    const program::Ran ran = program::faultline(words);
    EXPECT_NE((ran.out + ran.err).find(text), std::string::npos) << ran.out << ran.err;
    return ran.code;
  };
  EXPECT_EQ(prints({"explain"}, "shadow-traffic"), 0);
  EXPECT_EQ(prints({"explain", "circuit", "breaker"}, "13.0 ms (+0.0 ms)"), 0);
  EXPECT_EQ(prints({"explain", "split", "brain"}, "See it live"), 0);
  EXPECT_EQ(prints({"explain", "durable-lgo"}, "did you mean `durable-log`?"), 64);
}

}  // namespace
