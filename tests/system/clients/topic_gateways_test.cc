// A topic broker through Debian's mosquitto_pub, mosquitto_sub and redis-cli, while it crashes and
// hostile clients connect.
#include "tests/labs/gateways/topic_gateways.h"

#include "tests/support/program.h"
#include "tests/system/clients/real_client.h"

namespace {

using visits::numbered_lines, visits::RealClient;

class TopicClients : public TopicGateways {
 protected:
  std::string run(const std::string& command) { return RealClient(town, command).finish(); }

  const std::string address = " -h 127.0.0.1 -p " + std::to_string(mqtt) + " ";
  const std::string pub = "mosquitto_pub" + address, sub = "mosquitto_sub" + address;
  const std::string redis = "redis-cli -p " + std::to_string(resp) + " ";
};

TEST_F(TopicClients, ADurableMosquittoSubGetsEverythingThoughTheBrokerCrashes) {
  const std::string durable = sub + "-c -i archive -q 1 -t 'news/#' ";
  EXPECT_EQ(run(durable + "-E"), "");
  EXPECT_EQ(run(pub + "-q 2 -t news/a -m 'line 0'") + run(pub + "-q 1 -t other -m no"), "");
  town.world.apply("crash B1");
  town.world.apply("restart B1");
  RealClient reader(town, durable + "-C 200"), writer(town, pub + "-q 1 -t news/b -l");
  writer.type(numbered_lines(1, 100));
  ASSERT_TRUE(reader.prints("line 1\n"));
  town.world.apply("crash B1");
  writer.type(numbered_lines(100, 200));
  town.world.run_for(std::chrono::milliseconds(100));
  town.world.apply("restart B1");
  EXPECT_EQ(reader.finish(), numbered_lines(0, 200));
}

TEST_F(TopicClients, AMessageOfAMegabyteIsDeliveredAndALongerOneEndsTheConnection) {
  const program::Folder folder;
  const std::string large(1'000'000, 'x');
  EXPECT_EQ(run(pub + "-q 1 -r -t large -f " + folder.file("large", large)), "");
  EXPECT_TRUE(run(sub + "-t large -C 1") == large + "\n");
  EXPECT_NE(run(pub + "-q 1 -t large -f " + folder.file("larger", large + large)).find("Error"),
            std::string::npos);
}

TEST_F(TopicClients, RetainedMessagesAndWillsAreDelivered) {
  run(pub + "-q 1 -r -t door -m open");
  RealClient watcher(town, sub + "-t + -F '%t %r %p' -C 2");
  ASSERT_TRUE(watcher.prints("open"));
  // A topic without messages: closing a socket with unread data resets it, which can lose the
  // DISCONNECT.
  run(sub + "-t quiet -E --will-topic polite --will-payload gone");
  ASSERT_TRUE(
      RealClient(town, sub + "-t door --will-topic killed --will-payload gone").prints("open"));
  EXPECT_EQ(watcher.finish(), "door 1 open\nkilled 0 gone\n");
}

TEST_F(TopicClients, RedisCliSubscribesUntilTheBrokerCrashes) {
  RealClient reader(town, redis + "SUBSCRIBE news '#'");
  ASSERT_TRUE(reader.prints("subscribe\n#\n2\n"));
  EXPECT_EQ(run(redis + "PUBLISH other x"), "0\n");
  EXPECT_EQ(run(redis + "PUBLISH news 'a b'"), "1\n");
  run(pub + "-t news -m mqtt");
  EXPECT_TRUE(reader.prints("message\nnews\na b\nmessage\nnews\nmqtt\n"));
  town.world.apply("crash B1");
  town.world.apply("restart B1");
  EXPECT_TRUE(reader.prints("closed the connection"));
  EXPECT_EQ(run(redis + "PUBLISH news x"), "0\n");
}

TEST_F(TopicClients, ReplacedSilentAndMalformedClientsAreDisconnected) {
  auto old = subscriber("same", "t"), replacement = subscriber("same", "t");
  EXPECT_TRUE(visits::run_until_true(town, [&] { return !old.is_here(); }));
  const std::string hello = samples::mqtt_connect("");
  for (const std::string& bytes :
       {std::string("POST / HTTP/1.1\r\n"), hello + hello, hello + "\x30\xff\xff\xff\x7f",
        hello + samples::mqtt_subscribe("a/#/b", 0), hello + samples::mqtt_subscribe("\xc0\x80", 0),
        samples::mqtt_connect("", 1)}) {
    auto stranger = town.visitor(mqtt);
    stranger.say(bytes);
    EXPECT_LE(stranger.hear_out().size(), 4u);
    EXPECT_FALSE(stranger.is_here());
  }
  visits::send_damaged(town, mqtt, samples::mqtt_conversations());
  EXPECT_EQ(run(pub + "-q 1 -t t -m alive"), "");
  EXPECT_TRUE(replacement.hear("alive").ends_with("alive"));
}

}  // namespace
