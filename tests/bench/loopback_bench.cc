// Raft throughput and latency over real sockets, compared with a bare 64-byte ping-pong using the
// same library. Also compares Raft with Multi-Paxos under the same store, and with asynchronous
// single-leader replication.
#include <array>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/read.hpp>
#include <asio/write.hpp>
#include <chrono>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/loopback/loopback.h"
#include "tests/bench/bench.h"
#include "tests/bench/meter.h"

namespace bench {
namespace {

using asio::ip::tcp;
using Clock = std::chrono::steady_clock;
const auto kMeasured = scaled(std::chrono::milliseconds(1500));

// Echoes 64 bytes until the time is up.
struct Player {
  tcp::socket& socket;
  std::array<char, 64> ball{};
  std::uint64_t hits = 0;
  Clock::time_point end;

  void receive() {
    asio::async_read(socket, asio::buffer(ball),
                     [this](const asio::error_code& failed, std::size_t) {
                       if (!failed && Clock::now() < end) hit();
                     });
  }
  void hit() {
    ++hits;
    asio::async_write(socket, asio::buffer(ball),
                      [this](const asio::error_code& failed, std::size_t) {
                        if (!failed) receive();
                      });
  }
};

struct Served {
  double rate = 0, p50 = 0, p99 = 0;
};

// Servers of one kind with write-only clients.
Served serve(const char* kind, world::SettingValues settings, std::uint32_t clients, bool files,
             std::size_t servers = 3) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind(kind), servers, {}, std::move(settings)});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           1,
                           {"servers"},
                           {{"rate", "0"},
                            {"sessions", std::to_string(clients)},
                            {"mix.reads", "0"},
                            {"value_bytes", "100"},
                            {"keys.count", "1000"}}});
  system.disk.files = files;
  system.judge = false;  // Measure the mechanism, not its invariants.
  world::LoopbackWorld world(system, 1, "", kStallsCount);
  world.run_for(std::chrono::seconds(1));  // Elect a leader and warm all caches.
  Meter meter("user_latency_ms");
  world.add_listener(&meter);
  const auto began = world.now();
  world.run_for(kMeasured);
  const double seconds = std::chrono::duration<double>(world.now() - began).count();
  return {static_cast<double>(meter.count()) / seconds, meter.percentile(0.5),
          meter.percentile(0.99)};
}

// One message in flight per follower, so that writes arriving meanwhile share the next one. Without
// network delay this costs nothing and gives the largest batches.
Served agreed(const char* protocol, std::uint32_t clients, bool files) {
  return serve(protocol, {{"max_in_flight", "1"}}, clients, files);
}
Served single_leader(std::uint32_t clients, bool files) {
  return serve("replica", {{"mode", "async"}, {"max_in_flight", "1"}}, clients, files);
}

}  // namespace

double ping_pong_rate() {
  asio::io_context io{1};
  tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), 0});
  tcp::socket here(io), there(io);
  here.connect(acceptor.local_endpoint());
  acceptor.accept(there);
  for (auto* socket : {&here, &there}) socket->set_option(tcp::no_delay(true));
  Player first{here, {}, 0, Clock::now() + kMeasured},
      second{there, {}, 0, Clock::now() + kMeasured};
  second.receive();
  first.hit();
  const auto began = Clock::now();
  io.run_until(first.end);
  return static_cast<double>(first.hits) /
         std::chrono::duration<double>(Clock::now() - began).count();
}

void agreement_bench(Report& report) {
  for (const std::uint32_t clients : {1u, 64u}) {
    const std::string of = clients == 1 ? ", 1 client" : ", 64 clients";
    const double raft = agreed("raft", clients, false).rate;
    report.add({"Raft of 3" + of, raft, "writes/s", ""});
    report.add({"Multi-Paxos of 3 / Raft" + of, agreed("paxos", clients, false).rate / raft, "",
                ">= 0.9"});
    report.add({"PBFT of 4 / Raft" + of,
                serve("pbft", {{"max_in_flight", "1"}}, clients, false, 4).rate / raft, "", ""});
  }
}

void loopback_bench(Report& report) {
  double before = ping_pong_rate();
  for (const bool files : {false, true})
    for (const std::uint32_t clients : {64u, 8u, 1u}) {
      const std::string of = ", " + std::to_string(clients) +
                             (clients == 1 ? " client, " : " clients, ") +
                             (files ? "synced files" : "memory disk");
      const Served measured = agreed("raft", clients, files);
      const double after = ping_pong_rate(), bare = (before + after) / 2;
      before = after;
      report.add({"bare ping-pong" + of, bare, "round trips/s", ""});
      report.add({"Raft of 3, max_in_flight=1" + of, measured.rate, "operations/s", ""});
      report.add({"p50" + of, measured.p50, "ms", ""});
      report.add({"p99" + of, measured.p99, "ms", ""});
      report.add({"Raft / bare" + of, measured.rate / bare, "",
                  files           ? ""
                  : clients == 64 ? ">= 2"
                  : clients == 8  ? ">= 0.75"
                                  : ">= 0.2"});
      if (clients != 64) continue;
      const Served single = single_leader(clients, files);
      report.add({"single-leader, asynchronous, 3 nodes" + of, single.rate, "writes/s", ""});
      report.add({"p50" + of, single.p50, "ms", ""});
      report.add({"p99" + of, single.p99, "ms", ""});
      report.add({"single-leader / Raft" + of, single.rate / measured.rate, "", ""});
    }
}

}  // namespace bench
