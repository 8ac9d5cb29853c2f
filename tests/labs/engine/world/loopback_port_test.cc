// A node's own port in a loopback run: what a program that does not belong to the run can learn
// there, and disturb.
#include <gtest/gtest.h>

#include <asio/ip/tcp.hpp>
#include <asio/write.hpp>
#include <vector>

#include "labs/engine/world/loopback/loopback.h"
#include "tests/labs/engine/world/tally_log.h"
#include "tests/support/real_time.h"

namespace {

using namespace std::chrono_literals;
using asio::ip::tcp;
using record::EventKind;

struct LoopbackPort : testing::Test {
  world::LoopbackWorld world{tally::five_nodes(), 1};
  tally::Log log;
  asio::io_context io;
  LoopbackPort() {
    world.add_listener(&log);
    world.run_for(20ms);
  }

  tcp::socket connect(core::NodeId node, const std::string& greeting = "") {
    tcp::socket socket(io);
    socket.connect({asio::ip::address_v4::loopback(), world.port(node)});
    if (!greeting.empty()) asio::write(socket, asio::buffer(greeting));
    socket.non_blocking(true);
    return socket;
  }
  void await_rejections(std::size_t count) {
    EXPECT_TRUE(eventually_in(world, [&] { return world.rejected_connections() >= count; }));
  }
  // How the node has answered so far: would_block means not at all.
  static asio::error_code answer(tcp::socket& socket) {
    asio::error_code error;
    char byte = 0;
    socket.read_some(asio::buffer(&byte, 1), error);
    return error;
  }
};

// The first bytes of every greeting are public. If a correct prefix were treated differently from a
// wrong one, an attacker could guess the secret byte by byte.
TEST_F(LoopbackPort, ACorrectGreetingPrefixIsAnsweredLikeAWrongOne) {
  const std::string right = "faultln1";
  std::vector<tcp::socket> guesses;
  EXPECT_TRUE(takes_at_least(1s, [&] {
    for (std::size_t known = 0; known <= right.size(); ++known)
      guesses.push_back(connect(2, right.substr(0, known) + std::string(10 - known, 'x')));
    await_rejections(1);
  })) << "what is not whole is not judged, but times out";
  await_rejections(guesses.size());
  for (auto& guess : guesses) EXPECT_EQ(answer(guess), asio::error::connection_reset);

  auto wrong_at_once = connect(2, std::string(32, 'x')),
       right_until_the_secret = connect(2, right + std::string(24, 'x'));
  await_rejections(guesses.size() + 2);
  EXPECT_EQ(answer(wrong_at_once), asio::error::connection_reset);
  EXPECT_EQ(answer(right_until_the_secret), asio::error::connection_reset);
}

TEST_F(LoopbackPort, SilentConnectionsDoNotKeepNodesFromReconnecting) {
  std::vector<tcp::socket> silent;
  const auto crowd = [&] {
    for (core::NodeId node = 1; node <= 5; ++node)
      for (int i = 0; i < 80; ++i) silent.push_back(connect(node));
    world.run_for(20ms);
  };
  for (int round = 0; round < 5; ++round) {
    crowd();
    world.apply("partition 1 2 | 3 4 5 reset");
    world.apply("heal");
    const auto before = log.lines.size();
    const auto passes = [&](core::NodeId from, core::NodeId to) {
      return std::any_of(log.lines.begin() + static_cast<std::ptrdiff_t>(before), log.lines.end(),
                         [&](const auto& line) {
                           return line.event.kind == EventKind::deliver &&
                                  line.event.peer == from && line.event.node == to;
                         });
    };
    for (int i = 0; i < 300 && !(passes(1, 3) && passes(3, 1)); ++i) world.run_for(10ms);
    EXPECT_TRUE(passes(1, 3) && passes(3, 1));
    // About three messages were in flight when the connections broke. A node that cannot reconnect
    // loses three more every 10 ms.
    std::size_t lost = 0;
    for (std::size_t i = before; i < log.lines.size(); ++i)
      lost += log.lines[i].event.kind == EventKind::drop;
    EXPECT_LT(lost, 30u) << "the first attempt to reconnect succeeds";
  }
  EXPECT_GE(world.rejected_connections(), 5u * 5 * 16) << "the node keeps at most 64 of them";
}

}  // namespace
