// No crowd of clients can exhaust the program's memory through any gateway, or keep a good client
// from being served.
#include <gtest/gtest.h>

#include "labs/gateways/gateways.h"
#include "tests/system/clients/gateway_attacks.h"

namespace gateway_attacks {
namespace {

struct GatewayMemory : testing::TestWithParam<Attack> {};

// `tests/bench/run attacks` measures the good client's rate.
TEST_P(GatewayMemory, StaysUnder300MegabytesAndAGoodClientIsServed) {
  const Attack& attack = GetParam();
  const Program program(attack);
  ASSERT_TRUE(prepare(attack, program.port)) << "the cluster does not start";
  const auto crowds = start_crowds(attack, program.port);
  GoodClient good(attack, program.port);
  // The pauses give the crowds at least five seconds.
  for (int i = 0; i < 50; ++i) {
    std::this_thread::sleep_for(100ms);
    ASSERT_TRUE(eventually([&] { return good.is_served(); })) << "request " << i;
  }
  const double peak = program.peak_megabytes();
  EXPECT_GT(peak, 0) << "the program has ended";
  EXPECT_LT(peak, 300);
}

INSTANTIATE_TEST_SUITE_P(, GatewayMemory, testing::ValuesIn(attacks()), [](const auto& item) {
  return item.param.protocol + "_" + item.param.name;
});

TEST(GatewayAttacks, CoverEveryProtocol) {
  const std::vector<Attack> all = attacks();
  for (const gateways::Protocol& protocol : gateways::protocols())
    EXPECT_GT(std::ranges::count(all, protocol.name, &Attack::protocol), 0) << protocol.name;
}

}  // namespace
}  // namespace gateway_attacks
