// A topic broker through raw MQTT and RESP, with slow clients. tests/system/clients has it with
// real ones.
#include "tests/labs/gateways/topic_gateways.h"

namespace {

TEST_F(TopicGateways, ASubscribedConnectionTakesOtherCommandsOnlyAfterUnsubscribing) {
  const std::string all =
      town.visitor(resp).ask("SUBSCRIBE a\nECHO early\nUNSUBSCRIBE\nECHO late\n", "late");
  EXPECT_TRUE(
      all.ends_with("while subscribed\r\n*3\r\n$11\r\nunsubscribe\r\n$1\r\na\r\n:0\r\n$4\r\nlate"))
      << all;
}

TEST_F(TopicGateways, ARepeatedQos2MessageIsPublishedOnce) {
  auto one = subscriber("", "t");
  const std::string first = samples::mqtt_packet(0x34, samples::Out().text("t").i16(5).raw("X"));
  const std::string all = one.ask(
      first + first + samples::mqtt_packet(0x30, samples::Out().text("t").raw("end")), "end");
  EXPECT_EQ(std::count(all.begin(), all.end(), 'X'), 1);
}

TEST_F(TopicGateways, TheBacklogOfAClientThatDoesNotReadGrowsOnTheBroker) {
  town.world.apply("set broker.when_full=disconnect");
  auto deaf = subscriber("deaf", "t"), writer = town.visitor(resp);
  int sent = 0;
  while (sent < 200 && writer.ask("PUBLISH t " + std::string(60'000, 'x') + "\n", "\n") == ":1\r\n")
    ++sent;
  EXPECT_GT(sent, 8);
  EXPECT_LT(sent, 200);
}

TEST_F(TopicGateways, SubscriptionsHaveALimitedNumberOfFilters) {
  std::string request = "SUBSCRIBE";
  for (int i = 0; i < 65; ++i) request += " " + std::to_string(i);
  EXPECT_TRUE(town.visitor(resp).ask(request + "\n", "\n").starts_with("-ERR"));
}

}  // namespace
