#include "mechanisms/core/key_fact.h"

#include <gtest/gtest.h>

#include "mechanisms/core/step.h"

namespace {

core::KeyFact reported_fact(const std::string& key, const std::string& value) {
  core::Step step;
  step.report_proposed(key, value, 7);
  return core::decode<core::KeyFact>(step.view(step.facts.at(0).begin, step.facts.at(0).end));
}

TEST(KeyFact, KeysAndValuesOfAnyLengthDecode) {
  for (const std::size_t length : {0, 1, 127, 128, 256}) {
    const std::string text(length, 'x');
    EXPECT_EQ(reported_fact(text, "v"), (core::KeyFact{true, text, "v"}));
    EXPECT_EQ(reported_fact("k", text), (core::KeyFact{true, "k", text}));
  }
}

TEST(KeyFact, OfALongValueOnlyTheEndIsKept) {
  const std::string end(256, 'e');
  EXPECT_EQ(reported_fact("k", "start" + end).value, "..." + end);
}

}  // namespace
