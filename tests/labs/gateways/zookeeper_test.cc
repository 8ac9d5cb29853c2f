// ZooKeeper's protocol over a loopback cluster: raw messages and hostile clients.
#include <gtest/gtest.h>

#include <thread>

#include "labs/gateways/zookeeper/zookeeper_codec.h"
#include "mechanisms/core/rng.h"
#include "visitor.h"

namespace {

using namespace std::chrono_literals;
using visits::Town;
using visits::Visitor;

std::string big(std::int64_t value, std::size_t size) {
  std::string out;
  for (std::size_t i = size; i-- > 0;) out += static_cast<char>(value >> (8 * i) & 0xff);
  return out;
}
std::string text(const std::string& words) {
  return big(static_cast<std::int64_t>(words.size()), 4) + words;
}
std::string hello(std::int64_t session = 0, const std::string& password = std::string(16, 0),
                  std::int32_t timeout = 5000) {
  return text(big(0, 4) + big(0, 8) + big(timeout, 4) + big(session, 8) + text(password) +
              big(0, 1));
}
std::string create(std::int32_t number, const std::string& path, const std::string& data,
                   std::int32_t flags = 0) {
  return text(big(number, 4) + big(1, 4) + text(path) + text(data) + big(0, 4) + big(flags, 4));
}
std::string asks(std::int32_t number, std::int32_t code, const std::string& path,
                 bool watch = false) {
  return text(big(number, 4) + big(code, 4) + text(path) + big(watch ? 1 : 0, 1));
}
std::string ping() { return text(big(-2, 4) + big(11, 4)); }
std::int64_t number_at(const std::string& of, std::size_t at, std::size_t size) {
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < size; ++i)
    value = value << 8 | static_cast<unsigned char>(of.at(at + i));
  return size == 4 ? static_cast<std::int32_t>(value) : static_cast<std::int64_t>(value);
}

class Zookeeper : public ::testing::Test {
 protected:
  // The next message, without its length.
  static std::string next(Visitor& visitor) {
    const std::string length = visitor.hear_bytes(4);
    return length.size() < 4
               ? ""
               : visitor.hear_bytes(static_cast<std::size_t>(number_at(length, 0, 4)));
  }
  static std::string ask(Visitor& visitor, const std::string& message) {
    visitor.say(message);
    return next(visitor);
  }
  static std::int64_t error(const std::string& reply) {
    return reply.size() < 16 ? 1 : number_at(reply, 12, 4);
  }

  Town town{visits::coordination_of_three()};
  std::uint16_t port = town.open("zookeeper");
};

TEST_F(Zookeeper, ASessionIsOpenedAndNodesAreCreated) {
  Visitor visitor = town.visitor(port);
  const std::string greeted = ask(visitor, hello());
  ASSERT_EQ(greeted.size(), 4u + 4 + 8 + 4 + 16 + 1);
  EXPECT_EQ(number_at(greeted, 4, 4), 5000);
  EXPECT_GT(number_at(greeted, 8, 8), 0);
  const std::string made = ask(visitor, create(7, "/a", "one"));
  EXPECT_EQ(number_at(made, 0, 4), 7);
  EXPECT_GT(number_at(made, 4, 8), 0);
  EXPECT_EQ(error(made), 0);
  EXPECT_EQ(made.substr(16), text("/a"));
  EXPECT_EQ(error(ask(visitor, create(8, "/a", ""))), -110);
  EXPECT_EQ(error(ask(visitor, asks(9, 4, "/b"))), -101);
  const std::string read = ask(visitor, asks(10, 4, "/a"));
  EXPECT_EQ(read.substr(16, 7), text("one"));
  EXPECT_EQ(read.size(), 16u + 7 + 68);
  EXPECT_EQ(error(ask(visitor, text(big(11, 4) + big(999, 4)))), -6) << "not known";
  EXPECT_EQ(number_at(ask(visitor, ping()), 0, 4), -2);
}

TEST_F(Zookeeper, ClientsFromBeforeAndAfterAPauseSeeTheSameTimes) {
  Visitor early = town.visitor(port);
  ask(early, hello());
  ask(early, create(1, "/a", "one"));
  std::this_thread::sleep_for(50ms);
  Visitor late = town.visitor(port);
  ask(late, hello());
  ask(late, create(1, "/b", ""));  // Its server then has /a too.
  EXPECT_EQ(ask(late, asks(2, 4, "/a")).substr(16), ask(early, asks(2, 4, "/a")).substr(16));
}

// Another client's change is notified before it is visible, though both use the same connection.
// This server may not have it yet.
TEST_F(Zookeeper, AWatchEventArrivesBeforeTheChangeIsVisible) {
  Visitor visitor = town.visitor(port), other = town.visitor(port);
  ask(visitor, hello());
  ask(other, hello());
  ask(visitor, create(1, "/a", "1"));
  ask(visitor, asks(2, 4, "/a", true));
  EXPECT_EQ(error(ask(other, text(big(1, 4) + big(5, 4) + text("/a") + text("2") + big(-1, 4)))),
            0);
  bool told = false;
  for (std::int32_t number = 3; number < 1000; ++number) {
    std::string reply = ask(visitor, asks(number, 4, "/a"));
    if (number_at(reply, 0, 4) == -1) {
      EXPECT_EQ(number_at(reply, 16, 4), 3) << "changed";
      EXPECT_EQ(reply.substr(24), text("/a"));
      told = true;
      reply = next(visitor);
    }
    if (reply.substr(16, 5) == text("1")) continue;
    EXPECT_EQ(reply.substr(16, 5), text("2"));
    break;
  }
  EXPECT_TRUE(told);
}

TEST_F(Zookeeper, ASessionResumesWithItsPasswordAndExpiresWithoutItsClient) {
  std::int64_t session = 0;
  std::string password;
  {
    Visitor visitor = town.visitor(port);
    const std::string greeted = ask(visitor, hello(0, "", 1500));
    session = number_at(greeted, 8, 8);
    password = greeted.substr(20, 16);
    EXPECT_EQ(error(ask(visitor, create(1, "/me", "", 1))), 0);
  }
  {
    Visitor thief = town.visitor(port);
    EXPECT_EQ(number_at(ask(thief, hello(session, std::string(16, 'x'), 1500)), 4, 4), 0)
        << "wrong password: as if it had ended";
    Visitor again = town.visitor(port);
    EXPECT_EQ(number_at(ask(again, hello(session, password, 1500)), 8, 8), session);
    EXPECT_EQ(error(ask(again, asks(1, 3, "/me"))), 0);
  }
  Visitor other = town.visitor(port);
  ask(other, hello());
  EXPECT_TRUE(
      visits::run_until_true(town, [&] { return error(ask(other, asks(1, 3, "/me"))) == -101; }));
  Visitor late = town.visitor(port);
  EXPECT_EQ(number_at(ask(late, hello(session, password, 1500)), 4, 4), 0);
  EXPECT_EQ(late.hear_out(), "");
}

TEST_F(Zookeeper, HostileClientsDoNoHarm) {
  Visitor regular = town.visitor(port);
  ask(regular, hello());
  core::Rng rng(5);
  const std::string good =
      hello() + create(1, "/s", "x", 3) + asks(2, 12, "/", true) +
      text(big(3, 4) + big(14, 4) + big(1, 4) + big(0, 1) + big(-1, 4) + text("/m") + text("") +
           big(0, 4) + big(0, 4) + big(-1, 4) + big(1, 1) + big(-1, 4)) +
      text(big(-8, 4) + big(101, 4) + big(0, 8) + big(1, 4) + text("/a") + big(0, 4) + big(0, 4));
  for (int i = 0; i < 150; ++i) {
    Visitor stranger = town.visitor(port);
    std::string words = good;
    for (int change = 0; change < 3; ++change)
      words[rng.below(words.size())] = static_cast<char>(rng.below(256));
    if (rng.chance(0.3)) words.resize(rng.below(words.size()));
    stranger.says(words);
    town.world.run_for(2ms);
    EXPECT_EQ(error(ask(regular, ping())), 0);
  }
  Visitor large = town.visitor(port);
  large.says(big(0x7fffffff, 4) + "x");
  EXPECT_EQ(large.hear_out(), "");
  EXPECT_EQ(error(ask(regular, create(1, "/fine", ""))), 0);
  Visitor monitor = town.visitor(port);
  EXPECT_EQ(monitor.ask("ruok", "imok"), "imok");
}

TEST_F(Zookeeper, NeedsAClientOfACoordinationService) {
  Town other{visits::raft_of_three()};
  try {
    other.open("zookeeper");
    FAIL();
  } catch (const world::BadCommand& bad) {
    EXPECT_NE(std::string(bad.what()).find("is not a client of one"), std::string::npos);
  }
}

}  // namespace
