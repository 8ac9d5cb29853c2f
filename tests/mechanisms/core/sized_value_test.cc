#include "mechanisms/core/containers/sized_value.h"

#include <gtest/gtest.h>

namespace core {
namespace {

TEST(SizedValue, HasExactlyItsSizeAndHoldsLittleOfALargeOne) {
  for (const std::uint64_t near : {10ULL, 65'536ULL, 100'000ULL, 1'000'000ULL, 3'999'999'900ULL})
    for (std::uint64_t size = near - 4; size < near + 30; ++size) {
      const std::string value = padded_value("3.1.17", size);
      EXPECT_EQ(full_size(value), size);
      EXPECT_TRUE(value.starts_with("3.1.17"));
      EXPECT_LE(value.size(), size <= kMaxHeldValue ? size : 20);
    }
}

TEST(SizedValue, KeepsItsSizeInsideAnyEncoding) {
  const std::vector<std::string> batch{padded_value("a", 5'000'000), "b",
                                       padded_value("c", 70'000)};
  const Bytes nested = encode(std::pair(std::uint64_t{'<'}, encode(batch)));
  EXPECT_NEAR(static_cast<double>(full_size(nested)), 5'070'000, 10);
}

TEST(SizedValue, OtherTextStandsForNothingAndNoMarkForTooMuch) {
  for (const std::string_view text :
       {"", "<", "<B>", "<12", "<12B", "<-5B>", "a<b>", "<99999999999999999999999B>"}) {
    EXPECT_EQ(unheld_size(text), 0u) << text;
    EXPECT_EQ(without_last_mark(text), text);
  }
  EXPECT_EQ(unheld_size("<9999999999999B>"), 4'000'000'000u);
  EXPECT_EQ(without_last_mark("sealed" + size_mark(70'000)), "sealed");
}

}  // namespace
}  // namespace core
