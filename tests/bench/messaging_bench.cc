// Messages through the gateways, compared with a bare Asio server, redis-server and mosquitto; and
// how long a broker takes to recover its log. In the comparison, every server keeps one copy in
// memory, and there are no subscribers.
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <fstream>
#include <thread>

#include "labs/engine/catalog/kinds.h"
#include "labs/gateways/gateways.h"
#include "tests/bench/bench.h"
#include "tests/bench/producers.h"
#include "tests/bench/programs.h"
#include "tests/bench/scratch.h"

namespace bench {
namespace {

// Runs against redis-server or mosquitto on a free local port. Empty if it is not installed or did
// not start.
std::optional<Crowded> produce_at_rival(const Producers& producers) {
  asio::io_context io;
  const auto address =
      asio::ip::tcp::acceptor(io, {asio::ip::address_v4::loopback(), 0}).local_endpoint();
  const Scratch folder;
  const std::string port = std::to_string(address.port()), config = folder.path + "/config";
  std::ofstream(config) << (producers.mqtt
                                ? "listener " + port +
                                      " 127.0.0.1\nallow_anonymous true\nset_tcp_nodelay true\n"
                                : "port " + port + "\nbind 127.0.0.1\nsave \"\"\ndir \"" +
                                      folder.path + "\"\n");
  const struct Server {
    pid_t pid;
    ~Server() { end_program(pid, SIGKILL); }
  } server{producers.mqtt ? start_program({"/usr/sbin/mosquitto", "-c", config}, {})
                          : start_program({"redis-server", config}, {})};
  for (int attempt = 0; server.pid > 0 && attempt < 200; ++attempt) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    std::error_code refused;
    asio::ip::tcp::socket(io).connect(address, refused);
    if (!refused) return produce_at(address.port(), producers, nullptr);
  }
  return std::nullopt;
}

world::System broker_system(bool mqtt, int partitions, bool files) {
  using catalog::find_kind;
  world::System system{.machine = world::ideal_machine()};
  if (mqtt)
    system.groups = {{"broker", find_kind("topic-broker"), 1, {}, {}},
                     {"gateway", find_kind("users"), 1, {"broker"}, {{"active", "off"}}}};
  else
    system.groups = {{"broker", find_kind("broker"), 1, {}, {{"segment_bytes", "1MiB"}}},
                     {"controller",
                      find_kind("controller"),
                      1,
                      {"broker"},
                      {{"partitions", std::to_string(partitions)}, {"broker_timeout", "1h"}}},
                     {"gateway", find_kind("users"), 1, {"broker"}, {{"active", "off"}}}};
  system.disk.files = files;
  system.judge = false;
  return system;
}

struct BrokerRun {
  explicit BrokerRun(bool mqtt, int partitions = 1, bool files = false)
      : world(broker_system(mqtt, partitions, files), 1), gateways(world) {
    port = port_of(
        gateways.open(gateways::parse_open_request(mqtt ? "mqtt" : "resp")).addresses.at(0));
    // The controller creates the partitions.
    if (!mqtt) world.run_for(std::chrono::milliseconds(files ? 1500 : 700));
  }
  Crowded produce(const Producers& producers) {
    return produce_at(port, producers, [this] { world.run_for(std::chrono::milliseconds(10)); });
  }
  world::LoopbackWorld world;
  gateways::Gateways gateways;
  std::uint16_t port = 0;
};

void compare_brokers(Producers producers, Report& report) {
  const std::string load =
      std::to_string(producers.count) + " x batches of " + std::to_string(producers.batch) + ": ";
  const auto add_figures = [&](const std::string& what, const Crowded& result) {
    report.add({load + what, result.rate, "messages/s", ""});
    report.add({"p99", result.p99, "ms", ""});
    return result.rate;
  };
  add_figures("bare Asio", produce_at_bare_server(producers));
  for (const bool mqtt : {false, true}) {
    producers.mqtt = mqtt;
    const std::string ours = mqtt ? "MQTT to the topic broker" : "XADD to the log",
                      rival = mqtt ? "mosquitto" : "redis-server";
    const double rate = add_figures(ours, BrokerRun(mqtt).produce(producers));
    if (const auto theirs = produce_at_rival(producers))
      report.add({load + ours + " / " + rival, rate / add_figures(rival, *theirs), "", ">= 1"});
    else report.add({"skipped: install " + rival + " to compare", 0, "", ""});
  }
}

void measure_log_recovery(Report& report) {
  BrokerRun run(false, 1, true);
  const Crowded filled = run.produce({false, 8, 500, std::chrono::hours(1), scaled(1'000'000u)});
  report.add({"a million XADDs to synced files", filled.rate, "messages/s", ""});
  run.world.apply("crash broker");
  const auto began = std::chrono::steady_clock::now();
  run.world.apply("restart all");
  run.produce({.messages = 1});
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  report.add({"recovery of that log, until the next acknowledgement", took.count(), "s", "<= 10"});
}

}  // namespace

void messaging_bench(Report& report) {
  for (const std::size_t count : {1, 8})
    for (const std::size_t batch : {1, 100}) compare_brokers({false, count, batch}, report);
  const double one = BrokerRun(false).produce({false, 8, 100}).rate;
  for (const int partitions : {2, 4})
    report.add({std::to_string(partitions) + " partitions / 1, 8 x batches of 100",
                BrokerRun(false, partitions).produce({false, 8, 100}).rate / one, "", ">= 1"});
  measure_log_recovery(report);
}

}  // namespace bench
