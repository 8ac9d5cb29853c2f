// The client-facing side of a gateway: sockets, response order and disconnects.
#include "labs/gateways/connection_server.h"

#include <gtest/gtest.h>

#include <thread>

#include "labs/engine/world/loopback/os_error.h"
#include "tests/labs/gateways/resp/resp_client.h"

namespace {

using gateways::ReplyChannel;
using resp_test::Client;
using namespace std::chrono_literals;

// Parses space-terminated words, and reserves a slot for each response until the test fills it.
struct Room {
  struct Asked {
    std::shared_ptr<ReplyChannel> line;
    std::uint64_t place;
    std::string word;
  };
  std::vector<Asked> asked;
  int here = 0;  // Open conversations.

  class Talk final : public gateways::ProtocolHandler {
   public:
    Talk(Room& room, std::shared_ptr<ReplyChannel> line) : room_(room), line_(std::move(line)) {
      ++room_.here;
    }
    ~Talk() override { --room_.here; }
    std::size_t consume(std::string_view bytes) override {
      const auto end = bytes.find(' ');
      if (end == bytes.npos) return 0;
      room_.asked.push_back({line_, line_->allocate_slot(), std::string(bytes.substr(0, end))});
      if (room_.asked.back().word == "bye") line_->close_after_replies();
      return end + 1;
    }

   private:
    Room& room_;
    std::shared_ptr<ReplyChannel> line_;
  };
};

struct Connections : testing::Test {
  Room room;
  world::LoopbackWorld world{resp_test::raft_of_three(), 1};
  gateways::Limits limits;
  std::optional<gateways::ConnectionServer> gateway;

  Connections() {
    limits.pipeline = 4;
    limits.request = 1000;
    limits.stall = 200ms;
  }
  void open() {
    gateway.emplace(
        world.event_loop(), std::uint16_t{0},
        [this](std::shared_ptr<ReplyChannel> line) {
          return std::make_unique<Room::Talk>(room, std::move(line));
        },
        limits);
  }
  template <class Holds>
  bool comes(const Holds& holds) {
    return eventually_in(world, holds);
  }
  void fill(std::size_t i) {
    room.asked[i].line->set_reply(room.asked[i].place, "+" + room.asked[i].word + "\r\n");
  }
};

TEST_F(Connections, ResponsesAreSentInRequestOrder) {
  open();
  Client client(world, gateway->port());
  client.send("a b c ");
  ASSERT_TRUE(comes([&] { return room.asked.size() == 3; }));
  fill(2);
  fill(1);
  world.run_for(20ms);
  EXPECT_EQ(client.bytes(), 0u);
  fill(0);
  ASSERT_TRUE(comes([&] { return client.bytes() == 12; }));
  EXPECT_EQ(client.answer(), "a");
  EXPECT_EQ(client.answer(), "b");
  EXPECT_EQ(client.answer(), "c");
}

TEST_F(Connections, AClientWithTooManyPendingRequestsIsNotReadUntilItIsAnswered) {
  open();
  Client client(world, gateway->port());
  client.send("1 2 3 4 5 6 7 8 ");
  ASSERT_TRUE(comes([&] { return room.asked.size() == 4; }));
  world.run_for(300ms);
  EXPECT_EQ(room.asked.size(), 4u);
  EXPECT_EQ(gateway->dropped_count(), 0u) << "it is not his fault";
  fill(0);
  fill(1);
  EXPECT_TRUE(comes([&] { return room.asked.size() == 6; }));
  for (std::size_t i = 2; i < 8; ++i) {
    ASSERT_TRUE(comes([&] { return room.asked.size() > i; }));
    fill(i);
  }
  EXPECT_TRUE(comes([&] { return client.bytes() == 8 * 4; }));
}

TEST_F(Connections, ARequestThatIsTooLongOrTooSlowIsCutOff) {
  open();
  Client too_long(world, gateway->port()), slow(world, gateway->port()),
      quiet(world, gateway->port());
  too_long.send(std::string(1001, 'a'));
  EXPECT_TRUE(comes([&] { return too_long.closed(); }));
  slow.send("half");
  EXPECT_TRUE(comes([&] { return slow.closed(); }));
  EXPECT_EQ(gateway->dropped_count(), 2u);
  EXPECT_EQ(gateway->clients(), 1u);
  EXPECT_EQ(room.here, 1);
}

// Nothing runs between two calls of run_until(): a window that is paused must not cost clients
// their connection.
TEST_F(Connections, NoClientTimesOutWhileTheWorldIsPaused) {
  open();
  Client client(world, gateway->port());
  client.send("half");
  world.run_for(20ms);
  std::this_thread::sleep_for(500ms);
  world.run_for(20ms);
  client.send("done ");
  EXPECT_TRUE(comes([&] { return room.asked.size() == 1; }));
  EXPECT_EQ(room.asked[0].word, "halfdone");
  EXPECT_EQ(gateway->dropped_count(), 0u);
}

TEST_F(Connections, AClientThatDoesNotReadIsCutOff) {
  limits.client_memory = 100'000;
  open();
  Client client(world, gateway->port(), false);
  client.send("a b ");
  ASSERT_TRUE(comes([&] { return room.asked.size() == 2; }));
  room.asked[0].line->set_reply(room.asked[0].place, std::string(20'000'000, 'x'));
  EXPECT_TRUE(comes([&] { return gateway->clients() == 0; }));
  EXPECT_EQ(gateway->dropped_count(), 1u);
  fill(1);  // The client has left, so nothing happens.
}

TEST_F(Connections, AllResponsesAreSentBeforeClosing) {
  open();
  Client client(world, gateway->port());
  client.send("a bye never ");
  ASSERT_TRUE(comes([&] { return room.asked.size() == 2; }));
  fill(1);
  world.run_for(20ms);
  EXPECT_FALSE(client.closed());
  fill(0);
  EXPECT_TRUE(comes([&] { return client.closed(); }));
  EXPECT_EQ(client.answer(), "a");
  EXPECT_EQ(client.answer(), "bye");
  EXPECT_EQ(room.asked.size(), 2u);
}

// A client that has stopped sending may still expect a response. One that has left is detected when
// a response is sent.
TEST_F(Connections, AConversationEndsWithItsClientWhenAllIsAnswered) {
  open();
  auto client = std::make_unique<Client>(world, gateway->port());
  client->send("a ");
  ASSERT_TRUE(comes([&] { return room.asked.size() == 1; }));
  client->leave();
  world.run_for(50ms);
  EXPECT_EQ(room.here, 1);
  fill(0);
  EXPECT_TRUE(comes([&] { return gateway->clients() == 0 && room.here == 0; }));
  EXPECT_EQ(gateway->accepted_count(), 1u);
}

TEST_F(Connections, APortInUseIsReported) {
  open();
  try {
    gateways::ConnectionServer second(world.event_loop(), gateway->port(), nullptr, limits);
    ADD_FAILURE() << "two gateways at one port";
  } catch (const world::OsError& trouble) {
    EXPECT_EQ(std::string(trouble.what()),
              "cannot open a gateway at 127.0.0.1:" + std::to_string(gateway->port()) +
                  ": Address already in use");
  }
}

}  // namespace
