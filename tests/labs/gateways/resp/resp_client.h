// A Redis client and the clusters it talks to, on the world's own loop. Nothing blocks; the test
// advances time.
#pragma once
#include <gtest/gtest.h>

#include <asio/ip/tcp.hpp>
#include <asio/write.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "labs/engine/catalog/kinds.h"
#include "labs/gateways/resp/resp.h"
#include "labs/gateways/resp/resp_codec.h"
#include "mechanisms/core/text.h"
#include "tests/support/real_time.h"

namespace resp_test {

using namespace std::chrono_literals;
using asio::ip::tcp;

// The first reply in `bytes` in readable form, and its length: OK, (nil), 5, "text", [a b], -ERR
// ...
inline std::optional<std::pair<std::string, std::size_t>> read_answer(std::string_view bytes) {
  const auto end = bytes.find("\r\n");
  if (end == bytes.npos) return std::nullopt;
  const std::string line(bytes.substr(1, end - 1));
  std::size_t at = end + 2;
  switch (bytes[0]) {
    case '+':
    case ':':
      return std::pair{line, at};
    case '-':
      return std::pair{"-" + line, at};
    case '$': {
      if (line == "-1") return std::pair{std::string("(nil)"), at};
      const auto length = static_cast<std::size_t>(std::stoul(line));
      if (bytes.size() < at + length + 2) return std::nullopt;
      return std::pair{'"' + std::string(bytes.substr(at, length)) + '"', at + length + 2};
    }
    case '*': {
      if (line == "-1") return std::pair{std::string("(nil)"), at};
      std::string all = "[";
      for (long i = 0; i < std::stol(line); ++i) {
        const auto entry = read_answer(bytes.substr(at));
        if (!entry) return std::nullopt;
        all += (i > 0 ? " " : "") + entry->first;
        at += entry->second;
      }
      return std::pair{all + "]", at};
    }
    default:
      ADD_FAILURE() << "no answer: " << bytes.substr(0, 40);
      return std::pair{std::string("?"), bytes.size()};
  }
}

inline std::string request(const std::vector<std::string>& words) {
  std::vector<std::string> bulks;
  for (const auto& word : words) bulks.push_back(gateways::resp_bulk(word));
  return gateways::resp_array(bulks);
}

// Whether this is the reply to TTL for a key that was recently given this many seconds.
inline bool counts_down_from(const std::string& reply, int seconds) {
  const int left = std::stoi(reply);
  return left <= seconds && left > seconds / 2;
}

class Client {
 public:
  Client(world::LoopbackWorld& world, std::uint16_t port, bool reads = true)
      : inside_(std::make_shared<Inside>(world.event_loop())) {
    std::error_code failed;
    inside_->socket.connect({asio::ip::address_v4::loopback(), port}, failed);
    inside_->closed = static_cast<bool>(failed);
    inside_->socket.non_blocking(true, failed);
    if (reads) inside_->read();
  }
  ~Client() { leave(); }
  void leave() {
    std::error_code ignored;
    inside_->socket.close(ignored);
  }
  // Sends raw bytes.
  void send(std::string bytes) { inside_->send(std::move(bytes)); }
  void ask(const std::vector<std::string>& words) { send(request(words)); }
  void read() { inside_->read(); }
  void say_no_more() {
    std::error_code ignored;
    inside_->socket.shutdown(tcp::socket::shutdown_send, ignored);
  }

  // Removes it from the received data.
  std::optional<std::string> answer() {
    auto entry = read_answer(inside_->in);
    if (!entry) return std::nullopt;
    inside_->in.erase(0, entry->second);
    return entry->first;
  }
  std::size_t bytes() const { return inside_->all; }
  bool closed() const { return inside_->closed; }

 private:
  struct Inside : std::enable_shared_from_this<Inside> {
    explicit Inside(asio::io_context& loop) : socket(loop) {}
    void send(std::string bytes) {
      out += bytes;
      if (!writing) write();
    }
    void write() {
      if (out.empty()) return;
      writing = true;
      const auto now = std::make_shared<std::string>(std::exchange(out, {}));
      asio::async_write(
          socket, asio::buffer(*now),
          [self = shared_from_this(), now](const std::error_code& failed, std::size_t) {
            self->writing = false;
            if (failed) self->closed = true;
            else self->write();
          });
    }
    void read() {
      socket.async_read_some(
          asio::buffer(buffer),
          [self = shared_from_this()](const std::error_code& failed, std::size_t more) {
            self->in.append(self->buffer, more);
            self->all += more;
            if (failed) self->closed = true;
            else self->read();
          });
    }
    tcp::socket socket;
    char buffer[16384];
    std::string in, out;
    std::size_t all = 0;
    bool writing = false, closed = false;
  };
  std::shared_ptr<Inside> inside_;
};

// A world with a gateway to the first of its clients.
struct Cluster {
  world::LoopbackWorld world;
  core::NodeId node;          // The node that issues the operations.
  gateways::Gateways others;  // None.
  std::unique_ptr<gateways::Gateway> gateway;

  Cluster(const world::System& system, core::NodeId of, const gateways::Limits& limits = {})
      : world(system, 1),
        node(of),
        others(world),
        gateway(gateways::open_resp({world, node, others}, 0, limits)) {}

  std::uint16_t port() const { return gateway->ports().front(); }
  // Runs until the condition holds or the time is up.
  template <class Holds>
  bool comes(const Holds& holds) {
    return eventually_in(world, holds);
  }
  // Arguments as on a command line: `SET k "a b"`.
  std::string ask(Client& client, const std::string& line) {
    return ask(client, core::split_words(line));
  }
  std::string ask(Client& client, const std::vector<std::string>& words) {
    client.ask(words);
    return next(client);
  }
  std::string next(Client& client) {
    std::optional<std::string> answer;
    comes([&] { return (answer = client.answer()).has_value() || client.closed(); });
    return answer.value_or(client.closed() ? "(closed)" : "(silence)");
  }
};

inline world::System raft_of_three(const world::SettingValues& clients = {}) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("raft"), 3, {}, {}});
  world::SettingValues settings{{"active", "off"}};
  settings.insert(settings.end(), clients.begin(), clients.end());
  system.groups.push_back({"clients", catalog::find_kind("users"), 1, {"servers"}, settings});
  system.disk.files = false;
  return system;
}

}  // namespace resp_test
