// Numbers and times as people read them.
#include "labs/text/format.h"

#include <gtest/gtest.h>

#include <vector>

namespace strings {
namespace {

using namespace std::chrono_literals;

TEST(Format, NumbersKeepThreeSignificantDigits) {
  EXPECT_EQ(format_number(0), "0");
  EXPECT_EQ(format_number(0.0108333), "0.0108");
  EXPECT_EQ(format_number(0.9996), "1.00");
  EXPECT_EQ(format_number(-14.7123), "-14.7");
  EXPECT_EQ(format_number(840470.9), "840,471");
  EXPECT_EQ(format_fixed(1.5, 2), "1.50");
  EXPECT_EQ(format_general(1.5, 3), "1.5");
}

TEST(Format, IntegersAreExactAndCountsAreShort) {
  EXPECT_EQ(format_integer(999), "999");
  EXPECT_EQ(format_integer(12345678), "12,345,678");
  EXPECT_EQ(format_integer(1, "event"), "1 event");
  EXPECT_EQ(format_integer(12345, "event"), "12,345 events");
  EXPECT_EQ(format_count(2.345678), "2.35");
  EXPECT_EQ(format_count(-1234), "-1,234");
  EXPECT_EQ(format_count(0, "key"), "0 keys");
  EXPECT_EQ(format_count(12345, "key"), "12.3 k keys");
}

TEST(Format, ACountThatRoundsUpMovesToTheNextUnit) {
  EXPECT_EQ(format_count(999.7), "1,000");
  EXPECT_EQ(format_count(999'700), "1 M");
  EXPECT_EQ(format_count(999'700'000), "1 G");
}

TEST(Format, SizesAndSharesHaveTheirUnit) {
  EXPECT_EQ(format_bytes(999), "999 B");
  EXPECT_EQ(format_bytes(2'140'000), "2.1 MB");
  EXPECT_EQ(format_percent(0.0025), "0.25 %");
  EXPECT_EQ(format_percent(0.05, 1), "5.0 %");
  EXPECT_EQ(format_percent_change(0.05), "+5.0 %");
  EXPECT_EQ(format_percent_change(-0.05), "-5.0 %");
}

TEST(Format, Times) {
  EXPECT_EQ(format_duration(12us), "12.0 \u00b5s");
  EXPECT_EQ(format_duration(18'673'745ns), "18.7 ms");
  EXPECT_EQ(format_duration(-2400ms), "-2.40 s");
  EXPECT_EQ(format_seconds(3'684'947'751ns), "3.685 s");
  EXPECT_EQ(format_seconds(100h, 0), "360000 s");
  EXPECT_EQ(format_time(core::kStart + 72'480ms), "01:12.480");
  EXPECT_EQ(format_exact_time(core::kStart + 12'480'000'125ns), "12.480 000 125 s");
}

TEST(Format, HexadecimalIsPaddedWithZeros) {
  EXPECT_EQ(format_hex(255, 4), "00ff");
  EXPECT_EQ(format_hex(std::vector<std::uint8_t>{1, 171}), "01ab");
}

}  // namespace
}  // namespace strings
