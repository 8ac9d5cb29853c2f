// How expiring values are encoded in a store that knows nothing about expiry.
#include "labs/gateways/resp/resp_value.h"

#include <gtest/gtest.h>

namespace {

using gateways::decode_value;
using gateways::encode_value;

TEST(ExpiringValue, ValuesFromTheLabsClientsReadUnchanged) {
  for (const std::string text : {"4.1.7", "4.1.7---------", "a;b;", "0", "\x01",
                                 "\x01"
                                 "abc",
                                 "\x01"
                                 "12x\x01y",
                                 "\x01"
                                 "999999999999999999999999\x01"
                                 "y"}) {
    const auto found = decode_value(text, 1000);
    ASSERT_TRUE(found.value) << text;
    EXPECT_EQ(found.value->text, text);
    EXPECT_FALSE(found.value->until);
  }
  EXPECT_FALSE(decode_value(std::nullopt, 0).value);
}

TEST(ExpiringValue, APermanentValueIsStoredAsIsUnlessItLooksLikeAHeader) {
  EXPECT_EQ(encode_value({"hello", {}}), "hello");
  for (const std::string text : {"", "\x01", "\x01\x01",
                                 "\x01"
                                 "5\x01"
                                 "x"}) {
    const auto found = decode_value(encode_value({text, {}}), 1'000'000);
    ASSERT_TRUE(found.value) << text;
    EXPECT_EQ(found.value->text, text);
    EXPECT_FALSE(found.value->until);
  }
}

TEST(ExpiringValue, AnExpiringValueIsGoneExactlyAtItsDeadline) {
  const std::string stored = encode_value({"v\x01w", 5000});
  const auto before = decode_value(stored, 4999);
  ASSERT_TRUE(before.value);
  EXPECT_EQ(before.value->text, "v\x01w");
  EXPECT_EQ(before.value->until, 5000);
  const auto after = decode_value(stored, 5000);
  EXPECT_FALSE(after.value);
  EXPECT_TRUE(after.expired);
}

TEST(ExpiringValue, AnEmptyStoredValueMeansAbsent) {
  EXPECT_FALSE(decode_value("", 0).value);
  EXPECT_FALSE(decode_value("", 0).expired);
}

}  // namespace
