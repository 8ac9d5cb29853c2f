// What crowds of hostile clients cost the others: a good client's rate beside each attack, compared
// with its rate alone, and the elections that a busy gateway causes in its cluster.
#include <stdexcept>

#include "tests/bench/delays/timing.h"
#include "tests/bench/meter.h"
#include "tests/labs/gateways/visitor.h"
#include "tests/system/clients/gateway_attacks.h"

namespace bench {
namespace {

using namespace std::chrono_literals;
using gateway_attacks::Attack;

const double kAloneMs = scaled(500), kAttackedMs = scaled(2000);

double good_client_rate(const Attack& attack, std::uint16_t port, double duration_ms) {
  gateway_attacks::GoodClient client(attack, port);
  double replies = 0, spent_ms = 0;
  while (spent_ms < duration_ms) spent_ms += elapsed_ms([&] { replies += client.is_served(); });
  return replies / spent_ms;
}

void measure_attack(const Attack& attack, const std::string& goal, Report& report) {
  const std::string name = attack.protocol + " " + attack.name;
  const gateway_attacks::Program target(attack);
  if (!prepare(attack, target.port))
    throw std::runtime_error(name + ": the cluster does not start");
  const double alone = good_client_rate(attack, target.port, kAloneMs);
  const auto crowds = start_crowds(attack, target.port);
  const double attacked = good_client_rate(attack, target.port, kAttackedMs);
  report.add({"good client beside " + name + " / alone", attacked / alone, "", goal});
}

// Each request of the crowd becomes 2,000 operations of the cluster.
Attack wide_mget_attack() {
  std::string mget = "MGET";
  for (int i = 0; i < 2000; ++i) mget += " k" + std::to_string(i);
  return {.name = "wide_MGETs",
          .protocol = "resp",
          .lab = "raft-log-replication",
          .memory = "128MiB",
          .preparation = {},
          .crowds = {{crowd::Habit::deaf, 1000, "", mget + "\r\n"}},
          .good = {{"GET absent\r\n", "$-1"}}};
}

// The gateway answers `local` by itself, so its clients can keep the event loop busy.
void measure_elections(const std::string& protocol, const std::string& local,
                       const std::string& request, Report& report) {
  Meter elections("consensus_leader_elections_total");
  visits::Town town(visits::raft_of_three(), 0ms);
  town.world.add_listener(&elections);
  town.world.run_for(600ms);
  const std::size_t before = elections.count();
  const std::uint16_t port = town.open(protocol);
  std::string burst;
  for (int i = 0; i < 200; ++i) burst += local;
  {
    const crowd::Crowd flooding(port, crowd::Habit::busy, 20, burst);
    report.add({"wall time / world time, " + protocol + " flooded",
                elapsed_ms([&] { town.world.run_for(1s); }) / 1000, "", "<= 2.5"});
  }
  const crowd::Crowd thousands(port, crowd::Habit::busy, 3000, "", request);
  town.world.run_for(1s);
  report.add({"elections, " + protocol + " flooded and with 3,000 clients",
              static_cast<double>(elections.count() - before), "", "<= 0"});
}

}  // namespace

void attacks_bench(Report& report) {
  for (const Attack& attack : gateway_attacks::attacks())
    measure_attack(attack, ">= 0.334", report);
  measure_attack(wide_mget_attack(), ">= 0.2", report);
  const std::string head = " HTTP/1.1\r\nHost: localhost\r\n", front_page = "GET /" + head + "\r\n";
  measure_elections("http", front_page, "PUT /kv/k" + head + "Content-Length: 1\r\n\r\nx", report);
  measure_elections("metrics", front_page, "GET /metrics" + head + "\r\n", report);
  measure_elections("memcached", "version\r\n", "set k 0 0 1\r\nx\r\n", report);
}

}  // namespace bench
