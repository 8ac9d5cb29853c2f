// A gateway client: one socket. The world keeps running on the same thread while the client waits.
#pragma once
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/gateways/gateways.h"
#include "tests/support/wait.h"

namespace visits {

class Visitor {
 public:
  Visitor(world::LoopbackWorld& world, std::uint16_t port)
      : world_(world), socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in where{};
    where.sin_family = AF_INET;
    where.sin_port = htons(port);
    where.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    here_ = ::connect(socket_, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0;
    ::fcntl(socket_, F_SETFL, O_NONBLOCK);
  }
  ~Visitor() {
    if (socket_ >= 0) ::close(socket_);
  }
  Visitor(Visitor&& other) noexcept
      : world_(other.world_),
        socket_(std::exchange(other.socket_, -1)),
        here_(other.here_),
        heard_(std::move(other.heard_)) {}
  Visitor(const Visitor&) = delete;
  Visitor& operator=(const Visitor&) = delete;

  // Returns false if the peer did not accept all of it.
  bool say(std::string_view words) {
    bool failed = false;
    eventually([&] { return words.empty() || failed; },
               [&] {
                 const ssize_t sent = ::send(socket_, words.data(), words.size(), MSG_NOSIGNAL);
                 if (sent > 0) words.remove_prefix(static_cast<std::size_t>(sent));
                 else if (errno != EAGAIN) failed = true;
                 else world_.run_for(std::chrono::milliseconds(1));
               });
    return words.empty();
  }
  // Sends as much as is accepted without blocking.
  void says(std::string_view words) {
    [[maybe_unused]] const ssize_t ignored =
        ::send(socket_, words.data(), words.size(), MSG_NOSIGNAL);
  }
  // Never waits, so another thread may call it.
  void forgets_what_came() {
    char bytes[65536];
    while (::recv(socket_, bytes, sizeof bytes, 0) > 0) {}
  }
  void says_no_more() { ::shutdown(socket_, SHUT_WR); }

  // Reads up to and including this text, or until the peer closes or a timeout.
  std::string hear(std::string_view until) {
    listen_until([&] { return heard_.find(until) != heard_.npos; });
    const std::size_t found = heard_.find(until);
    return hear_bytes(found == heard_.npos ? heard_.size() : found + until.size());
  }
  std::string hear_bytes(std::size_t count) {
    listen_until([&] { return heard_.size() >= count; });
    const std::string words = heard_.substr(0, count);
    heard_.erase(0, count);
    return words;
  }
  std::string ask(std::string_view words, std::string_view until) {
    say(words);
    return hear(until);
  }
  // Reads until the peer closes.
  std::string hear_out() {
    listen_until([] { return false; });
    return std::exchange(heard_, "");
  }
  bool is_here() {
    listen();
    return here_;
  }

 private:
  void listen_until(const std::function<bool()>& done) {
    eventually([&] { return done() || !here_; }, [&] { listen(); });
  }

  void listen() {
    world_.run_for(std::chrono::milliseconds(1));
    char bytes[65536];
    for (;;) {
      const ssize_t more = ::recv(socket_, bytes, sizeof bytes, 0);
      if (more > 0) {
        heard_.append(bytes, static_cast<std::size_t>(more));
        continue;
      }
      if (more == 0 || errno != EAGAIN) here_ = false;
      return;
    }
  }

  world::LoopbackWorld& world_;
  int socket_;
  bool here_ = false;  // The peer has not closed the connection.
  std::string heard_;
};

// A three-node Raft cluster, and one client that generates no load of its own.
inline world::System raft_of_three() {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("raft"), 3, {}, {}});
  system.groups.push_back(
      {"clients", catalog::find_kind("users"), 1, {"servers"}, {{"active", "false"}}});
  system.disk.files = false;
  return system;
}
// A coordination service of three nodes, and one client that generates no load of its own.
inline world::System coordination_of_three() {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back(
      {"servers", catalog::find_kind("coordination"), 3, {}, {{"min_timeout", "50ms"}}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           1,
                           {"servers"},
                           {{"active", "false"}, {"deadline", "5s"}}});
  system.disk.files = false;
  return system;
}
// Users, and a read-through cache in front of a store.
inline world::System users_before_a_cache() {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"store", catalog::find_kind("service"), 1, {}, {{"time", "100us"}}});
  system.groups.push_back({"cache",
                           catalog::find_kind("cache"),
                           1,
                           {"store"},
                           {{"mode", "write_through"}, {"ttl", "1h"}, {"time", "10us"}}});
  system.groups.push_back({"users",
                           catalog::find_kind("users"),
                           1,
                           {"cache"},
                           {{"active", "false"}, {"deadline", "1s"}}});
  system.disk.files = false;
  return system;
}

// A world with its gateways that has been running briefly.
struct Town {
  explicit Town(const world::System& system,
                std::chrono::milliseconds moment = std::chrono::milliseconds(600))
      : world(system, 1), gateways(world) {
    world.run_for(moment);
  }
  std::uint16_t open(const std::string& wish) {
    const auto seen = gateways.open(gateways::parse_open_request(wish));
    return static_cast<std::uint16_t>(
        std::stoi(seen.addresses.front().substr(seen.addresses.front().rfind(':') + 1)));
  }
  Visitor visitor(std::uint16_t port) { return Visitor(world, port); }
  // Isolates the first gateway's client node until `heal`.
  void cut_off_the_client() {
    const std::string client = gateways.status().front().node;
    std::string others;
    for (const auto& node : world.nodes())
      if (node.name != client) others += " " + node.name;
    world.apply("partition " + client + " |" + others);
  }

  world::LoopbackWorld world;
  gateways::Gateways gateways;
};

// Runs the world until `done` holds. Returns false if it does not in time.
inline bool run_until_true(Town& town, const std::function<bool()>& done) {
  return eventually(done, [&] { town.world.run_for(std::chrono::milliseconds(2)); });
}

// Sends these requests with each of their bytes damaged in turn, each on its own connection.
inline void send_damaged(Town& town, std::uint16_t port, const std::vector<std::string>& requests) {
  for (const std::string& sound : requests)
    for (std::size_t at = 0; at < sound.size(); ++at) {
      std::vector<Visitor> visitors;
      for (const int mask : {0x01, 0x7f, 0xff}) {
        std::string damaged = sound;
        damaged[at] = static_cast<char>(damaged[at] ^ mask);
        visitors.emplace_back(town.world, port).says(damaged);
      }
      town.world.run_for(std::chrono::milliseconds(1));
    }
}

}  // namespace visits
