// Sessions that end while real clients are busy: no gateway code may run after the gateway is
// destroyed.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/session/session.h"
#include "tests/labs/gateways/crowd.h"
#include "tests/support/wait.h"

namespace session {
namespace {

using namespace std::chrono_literals;
using crowd::Crowd;
using crowd::Habit;

std::string redis_requests() {
  std::string all;
  for (int i = 0; i < 16; ++i) {
    all += "INCR n\r\nSET k" + std::to_string(i) + " v EX 1\r\nMGET";
    for (int key = 0; key < 100; ++key) all += " k" + std::to_string((i + key) % 200);
    all += "\r\nDEL k1 k2 n\r\nSETNX k" + std::to_string(i) + " w\r\nINFO\r\n";
  }
  return all;
}

// All four gateways, and at each of them every kind of client.
struct Busy {
  explicit Busy(Session& session) {
    const std::vector<std::pair<std::string, std::string>> spoken{
        {"resp", redis_requests()},
        {"memcached",
         "incr n 1\r\nset n 0 0 1\r\n1\r\nget n a b c\r\ngets n\r\nset a 0 0 3 "
         "noreply\r\nabc\r\ndelete a\r\n"},
        {"http",
         "PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nxGET /kv/a "
         "HTTP/1.1\r\nHost: localhost\r\n\r\n"},
        {"metrics", "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n"}};
    for (const auto& [protocol, requests] : spoken) session.open_gateway(protocol);
    EXPECT_TRUE(eventually([&] { return session.status().gateways.size() == spoken.size(); }));
    for (const auto& gateway : session.status().gateways) {
      const auto port = static_cast<std::uint16_t>(
          std::stoul(gateway.addresses.at(0).substr(gateway.addresses.at(0).find(':') + 1)));
      for (const auto& [protocol, requests] : spoken)
        if (protocol == gateway.protocol)
          for (const Habit habit : {Habit::busy, Habit::deaf, Habit::restless, Habit::babbling})
            crowds.push_back(
                std::make_unique<Crowd>(port, habit, protocol == "resp" ? 10 : 3, requests));
    }
  }
  std::vector<std::unique_ptr<Crowd>> crowds;
};

// Three Raft servers and a client with no load of its own, on links with a short delay.
guide::Lab quiet_raft() {
  guide::Lab lab;
  lab.name = lab.title = "raft";
  lab.system.groups.push_back({"servers", catalog::find_kind("raft"), 3, {}, {}});
  lab.system.groups.push_back(
      {"clients", catalog::find_kind("users"), 1, {"servers"}, {{"active", "off"}}});
  lab.system.link.delay = 1ms;
  lab.system.disk.files = false;
  return lab;
}

std::unique_ptr<Session> raft_over_sockets() {
  SessionConfig origin;
  origin.lab = quiet_raft();
  origin.loopback = true;
  origin.program = "faultline test";
  auto session = std::make_unique<Session>(std::move(origin));
  session->stop_at_violation(false);
  session->run_at_max_speed();
  return session;
}

std::uint64_t operations(const Session& session) {
  std::uint64_t all = 0;
  for (const auto& gateway : session.status().gateways) all += gateway.asked;
  return all;
}

TEST(GatewaysUnderLoad, ASessionEndsWhileItsClientsAreBusy) {
  for (int round = 0; round < 4; ++round) {
    auto session = raft_over_sockets();
    const Busy busy(*session);
    EXPECT_TRUE(eventually([&] { return operations(*session) > 300; })) << operations(*session);
    // Not always at the same moment.
    std::this_thread::sleep_for(std::chrono::milliseconds(7 * round));
    EXPECT_EQ(session->status().trouble, "");
    session.reset();
  }
}

TEST(GatewaysUnderLoad, AGatewayClosesAndOpensAgainWhileItsClientsAreBusyAndTheWorldGoesOn) {
  auto session = raft_over_sockets();
  for (int round = 0; round < 2; ++round) {
    const Busy busy(*session);
    EXPECT_TRUE(eventually([&] { return operations(*session) > 300; })) << operations(*session);
    session->submit(world::parse_command(round % 2 == 0 ? "crash C1" : "crash leader"));
    std::this_thread::sleep_for(5ms);
    for (const char* protocol : {"http", "resp", "metrics", "memcached"})
      session->close_gateway(protocol);
    EXPECT_TRUE(eventually([&] { return session->status().gateways.empty(); }));
    session->submit(world::parse_command("restart all"));
    const core::Time closed = session->status().now;
    EXPECT_TRUE(eventually([&] { return session->status().now > closed + 50ms; }));
    EXPECT_EQ(session->status().trouble, "");
  }
}

}  // namespace
}  // namespace session
