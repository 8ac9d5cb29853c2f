// The cost of a key-value cluster behind a gateway: fifty clients doing SET and GET over the Redis
// protocol like redis-benchmark, and fifty doing HTTP GETs through Raft and through users and a
// service. The baseline is the same clients against a bare server.
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/read.hpp>
#include <asio/read_until.hpp>
#include <asio/write.hpp>
#include <atomic>
#include <chrono>
#include <thread>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/gateways/gateways.h"
#include "mechanisms/core/check.h"
#include "tests/bench/bench.h"
#include "tests/bench/crowd.h"

namespace bench {
namespace {

// Three servers with no link delay, and one client node that only relays gateway requests.
world::System raft_behind_a_gateway(bool files) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("raft"), 3, {}, {{"max_in_flight", "1"}}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           1,
                           {"servers"},
                           {{"active", "off"}, {"deadline", "5s"}}});
  system.disk.files = files;
  system.judge = false;
  return system;
}

world::System one_service() {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back(
      {"services", catalog::find_kind("service"), 1, {}, {{"time", "0"}, {"workers", "1000"}}});
  system.groups.push_back(
      {"users", catalog::find_kind("users"), 1, {"services"}, {{"active", "off"}}});
  system.disk.files = false;
  system.judge = false;  // Measure the gateway and the path, not the invariants.
  return system;
}

// Like redis-benchmark: one key, three bytes.
const std::string kSet = "*3\r\n$3\r\nSET\r\n$16\r\nkey:__rand_int__\r\n$3\r\nxxx\r\n";
const std::string kGet = "*2\r\n$3\r\nGET\r\n$16\r\nkey:__rand_int__\r\n";
constexpr std::size_t kSaid = 5, kFound = 9;  // +OK, and $3 xxx.
const std::string kHttpGet = "GET /kv/key HTTP/1.1\r\nHost: localhost\r\n\r\n";
const std::string kHttpPut =
    "PUT /kv/key HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\n\r\n" +
    std::string(100, 'v');

// A running world with a gateway.
struct Opened {
  Opened(const world::System& system, const char* protocol) : world(system, 1), gateways(world) {
    port = port_of(gateways.open(gateways::parse_open_request(protocol)).addresses.at(0));
    world.run_for(std::chrono::seconds(1));  // Elect a leader.
  }
  world::LoopbackWorld world;
  gateways::Gateways gateways;
  std::uint16_t port = 0;
};

// Sends one request to a gateway, running its world meanwhile, and returns the response.
std::string answered(world::LoopbackWorld& world, std::uint16_t port, const std::string& request) {
  std::atomic<bool> over{false};
  std::string text;
  std::thread one([&] {
    asio::io_context io;
    asio::ip::tcp::socket socket(io);
    socket.connect({asio::ip::address_v4::loopback(), port});
    asio::write(socket, asio::buffer(request));
    const std::size_t head = asio::read_until(socket, asio::dynamic_buffer(text), "\r\n\r\n");
    const auto length = text.find("Content-Length: ");
    const std::size_t whole = head + (length < head ? std::stoul(text.substr(length + 16)) : 0);
    if (text.size() < whole)
      asio::read(socket, asio::dynamic_buffer(text), asio::transfer_exactly(whole - text.size()));
    over = true;
  });
  while (!over) world.run_for(std::chrono::milliseconds(1));
  one.join();
  CHECK(text.starts_with("HTTP/1.1 2"));
  return text;
}

// The bare server is measured before and after.
void measure(Opened& opened, const std::string& what, const std::string& request,
             std::size_t answer, const char* goal, Report& report) {
  const double before = crowd_beside(request, answer).rate;
  const Crowded served = crowd_at_gateway(opened.world, opened.port, request, answer);
  const double bare = (before + crowd_beside(request, answer).rate) / 2;
  report.add({"bare Asio, same bytes, 50 clients", bare, "round trips/s", ""});
  report.add({what + ", 50 clients", served.rate, "requests/s", ""});
  report.add({"p50", served.p50, "ms", ""});
  report.add({"p99", served.p99, "ms", ""});
  report.add({what + " / bare", served.rate / bare, "", goal});
}

void measure_http(const world::System& system, const std::string& behind, Report& report) {
  Opened opened(system, "http");
  answered(opened.world, opened.port, kHttpPut);
  measure(opened, "HTTP GET through " + behind, kHttpGet,
          answered(opened.world, opened.port, kHttpGet).size(), "", report);
}

}  // namespace

void gateways_bench(Report& report) {
  for (const bool files : {false, true}) {
    Opened opened(raft_behind_a_gateway(files), "resp");
    const std::string disks = files ? ", synced files" : ", disks in memory";
    measure(opened, "RESP SET to Raft of 3" + disks, kSet, kSaid, files ? "" : ">= 0.1", report);
    measure(opened, "RESP GET from Raft of 3" + disks, kGet, kFound, files ? "" : ">= 0.1", report);
  }
  measure_http(raft_behind_a_gateway(false), "Raft of 3", report);
  measure_http(one_service(), "users and a service", report);
}

}  // namespace bench
