#include "labs/gateways/resp/resp3.h"

#include <gtest/gtest.h>

namespace gateways::resp3 {
namespace {

TEST(Resp3, NullsGetTheirOwnTypeAndValuesStayAsTheyAre) {
  EXPECT_EQ(to_resp3("*3\r\n$-1\r\n$5\r\n$-1\r\n\r\n*-1\r\n"), "*3\r\n_\r\n$5\r\n$-1\r\n\r\n_\r\n");
  EXPECT_EQ(resp3_translator_for("hello")("-ERR no\r\n"), "-ERR no\r\n");
}

TEST(Resp3, SomeCommandsReplyWithMapsOrPushes) {
  EXPECT_EQ(resp3_translator_for("hello")("*2\r\n+modules\r\n*0\r\n"), "%1\r\n+modules\r\n*0\r\n");
  EXPECT_EQ(resp3_translator_for("xread")("*1\r\n*2\r\n+s\r\n*1\r\n:1\r\n"),
            "%1\r\n+s\r\n*1\r\n:1\r\n");
  EXPECT_EQ(resp3_translator_for("subscribe")("*1\r\n+a\r\n*1\r\n+b\r\n"),
            ">1\r\n+a\r\n>1\r\n+b\r\n");
}

}  // namespace
}  // namespace gateways::resp3
