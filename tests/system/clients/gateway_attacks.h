// Attacks on every gateway by crowds of clients, and a good client beside them. A test checks the
// memory of the program, and a benchmark measures the rate of the good client.
#pragma once
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include <array>
#include <list>
#include <memory>
#include <ostream>
#include <regex>

#include "labs/gateways/resp/resp_codec.h"
#include "tests/labs/gateways/crowd.h"
#include "tests/labs/gateways/messaging_samples.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"
#include "tests/support/wait.h"

namespace gateway_attacks {

using namespace std::chrono_literals;
using namespace std::string_literals;
using crowd::Habit;
using samples::Out;

// A client sends a request, and waits for a reply that contains these bytes.
struct Exchange {
  std::string request, reply;
};
struct Attackers {
  Habit habit{};
  std::size_t count = 0;
  std::string greeting, repeated;
};
struct Attack {
  std::string name, protocol, lab, memory;
  std::vector<Exchange> preparation;
  std::vector<Attackers> crowds;
  std::vector<Exchange> good;  // The good client repeats the last one.
};

class Program {
 public:
  explicit Program(const Attack& attack) {
    const std::string out = folder_ / "out", path = faultline_path(),
                      memory = "gateway.memory=" + attack.memory;
    if ((pid_ = ::fork()) == 0) {
      // A failure must not take the machine down.
      const rlimit limit{4'000'000'000, 4'000'000'000};
      ::setrlimit(RLIMIT_AS, &limit);
      if (::freopen(out.c_str(), "w", stdout) == nullptr) ::_exit(126);
      ::execl(path.c_str(), "faultline", "run", attack.lab.c_str(), "--world", "loopback",
              "--gateway", attack.protocol.c_str(), "--set", memory.c_str(), "--for", "100s",
              nullptr);
      ::_exit(127);
    }
    eventually([&] {
      const std::string said = program::text_of(out);
      std::smatch address;
      if (std::regex_search(said, address, std::regex("127\\.0\\.0\\.1:([0-9]+)[,\n]")))
        port = static_cast<std::uint16_t>(std::stoi(address[1]));
      return port != 0;
    });
  }
  ~Program() {
    ::kill(pid_, SIGINT);
    ::waitpid(pid_, nullptr, 0);
  }
  // 0 if it has ended.
  double peak_megabytes() const {
    const std::string status = program::text_of("/proc/" + std::to_string(pid_) + "/status");
    const auto at = status.find("VmHWM:");
    return at == status.npos ? 0 : std::stod(status.substr(at + 6)) * 1024 / 1e6;
  }

  std::uint16_t port = 0;

 private:
  program::Folder folder_;
  pid_t pid_ = 0;
};

class PatientClient {
 public:
  explicit PatientClient(std::uint16_t port) {
    const sockaddr_in where{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
    ::connect(socket_, reinterpret_cast<const sockaddr*>(&where), sizeof where);
  }
  ~PatientClient() { ::close(socket_); }

  bool completes(const Exchange& exchange, std::chrono::milliseconds timeout) {
    ::send(socket_, exchange.request.data(), exchange.request.size(), MSG_NOSIGNAL);
    std::string heard;
    std::array<char, 65536> bytes;
    pollfd readable{socket_, POLLIN, 0};
    while (heard.find(exchange.reply) == heard.npos) {
      const ssize_t more = ::poll(&readable, 1, static_cast<int>(timeout.count())) == 1
                               ? ::recv(socket_, bytes.data(), bytes.size(), 0)
                               : 0;
      if (more <= 0) return false;
      heard.append(bytes.data(), static_cast<std::size_t>(more));
    }
    return true;
  }

 private:
  int socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
};

// Makes the exchanges in order and then repeats the last one. After a failure it connects again.
class GoodClient {
 public:
  GoodClient(const Attack& attack, std::uint16_t port) : exchanges_(attack.good), port_(port) {}

  bool is_served() {
    const std::size_t first = connection_ ? exchanges_.size() - 1 : 0;
    if (!connection_) connection_ = std::make_unique<PatientClient>(port_);
    for (std::size_t i = first; i < exchanges_.size() && connection_; ++i)
      if (!connection_->completes(exchanges_[i], 3s)) connection_.reset();
    return connection_ != nullptr;
  }

 private:
  std::vector<Exchange> exchanges_;
  std::uint16_t port_;
  std::unique_ptr<PatientClient> connection_;
};

// Waits until the cluster serves, and stores what the attackers will ask for.
inline bool prepare(const Attack& attack, std::uint16_t port) {
  GoodClient good(attack, port);
  if (!eventually([&] { return good.is_served(); })) return false;
  PatientClient client(port);
  for (const Exchange& exchange : attack.preparation)
    if (!client.completes(exchange, kWaitLimit)) return false;
  return true;
}

inline std::list<crowd::Crowd> start_crowds(const Attack& attack, std::uint16_t port) {
  std::list<crowd::Crowd> crowds;
  for (const Attackers& attackers : attack.crowds)
    crowds.emplace_back(port, attackers.habit, attackers.count, attackers.repeated,
                        attackers.greeting);
  return crowds;
}

inline const std::string kMegabyte(1'000'000, 'x'), kLargeMessage(60'000, 'x');

inline std::string redis(const std::vector<std::string>& words) {
  std::vector<std::string> bulks;
  for (const std::string& word : words) bulks.push_back(gateways::resp_bulk(word));
  return gateways::resp_array(bulks);
}

inline std::vector<Attack> redis_attacks() {
  const Exchange add{redis({"XADD", "s", "*", "f", kLargeMessage}), "-0\r\n"},
      small_add{redis({"XADD", "t", "*", "f", "v"}), "-0\r\n"};
  const Exchange set{redis({"SET", "mine", "v"}), "+OK"};
  return {
      {"unread_XREADs",
       "resp",
       "rebalance-stops-the-world",
       "128MiB",
       std::vector(24, add),
       {{Habit::deaf, 1000, "", redis({"XREAD", "STREAMS", "s", "0"})}},
       {small_add}},
      {"blocked_XREADs",
       "resp",
       "rebalance-stops-the-world",
       "16MiB",
       {small_add},
       {{Habit::deaf, 5000, redis({"XREAD", "BLOCK", "0", "STREAMS", "quiet", "999999999"}), ""}},
       {small_add}},
      {"unread_MGETs",
       "resp",
       "raft-log-replication",
       "128MiB",
       {{redis({"SET", "a", kMegabyte}), "+OK"}, {redis({"SET", "b", kMegabyte}), "+OK"}},
       {{Habit::deaf, 1000, "", redis({"MGET", "a", "b"})}},
       {set}},
      {"large_SETs",
       "resp",
       "raft-log-replication",
       "16MiB",
       {},
       {{Habit::busy, 20, "", redis({"SET", "a", kMegabyte})}},
       {set}}};
}

inline Attack kafka_attack() {
  const std::string partition = Out().i32(1).text("events").i32(1).i32(0).out;
  const auto produce = [&](const std::string& value) {
    const std::string batch =
        gateways::kafka::encode_record_batch({{.key = "k", .value = value}}, 0, 1, 0);
    return Exchange{
        samples::kafka_request(0, 3, Out().i16(-1).i16(-1).i32(1000).raw(partition).blob(batch)),
        Out().raw(partition).i16(0).out};
  };
  const std::string fetch = samples::kafka_request(
      1, 4, Out().i32(-1).i32(500).i32(1).i32(1 << 24).i8(0).raw(partition).i64(0).i32(1 << 24));
  return {"unread_Fetches",
          "kafka",
          "rebalance-stops-the-world",
          "16MiB",
          std::vector(24, produce(kLargeMessage)),
          {{Habit::deaf, 1000, "", fetch}},
          {produce("v")}};
}

inline Attack mqtt_attack(const std::string& name, Habit habit, std::size_t count,
                          const std::string& memory) {
  const auto publish = [](const std::string& topic, const std::string& payload) {
    return samples::mqtt_packet(0x32, Out().text(topic).i16(1).raw(payload));
  };
  const std::string connect = samples::mqtt_connect("");
  return {name,
          "mqtt",
          "slow-subscriber",
          memory,
          {},
          {{habit, count, connect + samples::mqtt_subscribe("large", 0), ""},
           {Habit::busy, 1, connect, publish("large", kLargeMessage)}},
          {{connect, "\x20\2\0\0"s}, {publish("mine", "v"), "\x40\2"}}};
}

inline std::vector<Attack> zookeeper_attacks() {
  const auto request = [](int code, const Out& body) {
    return Out().blob(Out().i32(77).i32(code).raw(body.out).out).out;
  };
  const auto create = [&](const std::string& data) {
    return request(1, Out().blob("/large").blob(data).i32(0).i32(0));
  };
  const Exchange connect{
      Out().blob(Out().i32(0).i64(0).i32(30'000).i64(0).blob(std::string(16, 0)).out).out,
      Out().i32(30'000).out};
  const std::vector<Exchange> good{connect, {request(3, Out().blob("/").i8(0)), Out().i32(77).out}};
  const Exchange fill{create(std::string(200'000, 'x')), "/large"};
  return {{"refused_creates",
           "zookeeper",
           "quota-stops-the-cluster",
           "16MiB",
           {},
           {{Habit::busy, 1, connect.request, create(kMegabyte)}},
           good},
          {"unread_data",
           "zookeeper",
           "follower-reads",
           "16MiB",
           {connect, fill},
           {{Habit::deaf, 1000, connect.request, request(4, Out().blob("/large").i8(0))}},
           good}};
}

inline std::vector<Attack> attacks() {
  const auto http = [](const std::string& line, const std::string& body = "") {
    return line + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + std::to_string(body.size()) +
           "\r\n\r\n" + body;
  };
  const std::string query = Out()
                                .text(Out()
                                          .i16(7)
                                          .i16(256)
                                          .i16(1)
                                          .i16(0)
                                          .i32(0)
                                          .raw("\7servers\11faultline\0"s)
                                          .i16(1)
                                          .i16(1)
                                          .out)
                                .out;
  std::vector<Attack> all{kafka_attack(),
                          mqtt_attack("subscribers_that_do_not_read", Habit::deaf, 250, "16MiB"),
                          mqtt_attack("subscribers_that_read", Habit::busy, 100, "128MiB"),
                          {"unread_GETs",
                           "http",
                           "raft-log-replication",
                           "16MiB",
                           {{http("PUT /kv/a", kMegabyte), " 204 "}},
                           {{Habit::deaf, 1000, "", http("GET /kv/a")}},
                           {{http("PUT /kv/mine", "v"), " 204 "}}},
                          {"unread_gets",
                           "memcached",
                           "raft-log-replication",
                           "16MiB",
                           {{"set a 0 0 1000000\r\n" + kMegabyte + "\r\n", "STORED"}},
                           {{Habit::deaf, 1000, "", "get a a\r\n"}},
                           {{"set mine 0 0 1\r\nv\r\n", "STORED"}}},
                          {"unread_pages",
                           "metrics",
                           "raft-log-replication",
                           "16MiB",
                           {},
                           {{Habit::deaf, 1000, "", http("GET /metrics")}},
                           {{http("GET /"), "Prometheus"}}},
                          {"unread_answers",
                           "dns",
                           "address-that-was-gone",
                           "16MiB",
                           {},
                           {{Habit::deaf, 1000, "", query}},
                           {{query, "servers"}}}};
  for (const auto& more : {redis_attacks(), zookeeper_attacks()})
    all.insert(all.end(), more.begin(), more.end());
  return all;
}

inline void PrintTo(const Attack& attack, std::ostream* out) { *out << attack.name; }

}  // namespace gateway_attacks
