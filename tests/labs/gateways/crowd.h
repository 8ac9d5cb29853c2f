// Misbehaving gateway clients: many sockets on a separate thread, running alongside the test.
#pragma once
#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "mechanisms/core/rng.h"

namespace crowd {

enum class Habit {
  busy,      // Sends requests as fast as they are accepted, and reads the replies.
  deaf,      // Sends them, and never reads.
  restless,  // Like busy, but repeatedly disconnects mid-stream.
  babbling,  // Sends random bytes mixed with pieces of requests.
};

class Crowd {
 public:
  // Each connection sends the greeting once, and then the requests over and over.
  Crowd(std::uint16_t port, Habit habit, std::size_t count, const std::string& requests,
        const std::string& greeting = "")
      : habit_(habit), greeting_(greeting.size()), requests_(greeting + requests), members_(count) {
    // Otherwise it would take millions of calls to fill the sockets with short requests.
    while (habit == Habit::deaf && !requests.empty() && requests_.size() < kChunk)
      requests_ += requests;
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = limit.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &limit);
    where_.sin_family = AF_INET;
    where_.sin_port = htons(port);
    where_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    thread_ = std::thread([this] { work(); });
  }
  ~Crowd() {
    over_ = true;
    thread_.join();
    for (const Member& member : members_)
      if (member.socket >= 0) ::close(member.socket);
  }
  std::uint64_t sent() const { return sent_; }          // In bytes.
  std::uint64_t received() const { return received_; }  // In bytes.

 private:
  static constexpr std::size_t kChunk = 16384;

  struct Member {
    int socket = -1;
    std::size_t at = 0;  // Offset in the requests.
  };

  // Only sockets that are ready get a turn. Trying a thousand full ones would keep a core busy, and
  // a test would measure its own crowd rather than the gateway.
  void work() {
    const short wanted = habit_ == Habit::deaf ? POLLOUT : POLLOUT | POLLIN;
    std::vector<pollfd> sockets(members_.size());
    while (!over_) {
      const std::uint64_t before = sent_ + received_;
      for (std::size_t i = 0; i < members_.size(); ++i)
        sockets[i] = {members_[i].socket, wanted, 0};
      ::poll(sockets.data(), sockets.size(), 0);
      for (std::size_t i = 0; i < members_.size() && !over_; ++i)
        if (sockets[i].fd < 0 || sockets[i].revents != 0) turn(members_[i]);
      // A client that cannot send yields the CPU.
      std::this_thread::sleep_for(
          std::chrono::microseconds(sent_ + received_ > before ? 500 : 10'000));
    }
  }

  // The noise is drawn once. Under a sanitizer, drawing it each time would starve the gateway.
  std::string_view babble() {
    while (noise_.size() < 2 * kChunk)
      noise_ += rng_.chance(0.5) ? static_cast<char>(rng_.below(256))
                                 : requests_[rng_.below(requests_.size())];
    const std::size_t start = rng_.below(kChunk);
    return std::string_view(noise_).substr(start, 1 + rng_.below(kChunk));
  }

  void turn(Member& member) {
    if (member.socket < 0) {
      member.socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
      member.at = 0;
      const int buffer = kChunk;  // The kernel would hold megabytes for each.
      if (habit_ == Habit::deaf)
        ::setsockopt(member.socket, SOL_SOCKET, SO_SNDBUF, &buffer, sizeof buffer);
      ::connect(member.socket, reinterpret_cast<const sockaddr*>(&where_), sizeof where_);
      return;
    }
    char bytes[kChunk];
    std::string_view wanted = std::string_view(requests_).substr(member.at, sizeof bytes);
    if (habit_ == Habit::babbling) wanted = babble();
    const ssize_t sent = ::send(member.socket, wanted.data(), wanted.size(), MSG_NOSIGNAL);
    if (sent > 0) {
      member.at += static_cast<std::size_t>(sent);
      sent_ += static_cast<std::uint64_t>(sent);
    }
    if (member.at >= requests_.size()) member.at = greeting_;
    bool gone = sent < 0 && errno != EAGAIN && errno != ENOTCONN;
    while (!gone && habit_ != Habit::deaf) {
      const ssize_t more = ::recv(member.socket, bytes, sizeof bytes, 0);
      if (more > 0) received_ += static_cast<std::uint64_t>(more);
      gone = more == 0;
      if (more <= 0) break;
    }
    if (gone || (habit_ == Habit::restless && rng_.chance(0.05)))
      ::close(std::exchange(member.socket, -1));
  }

  const Habit habit_;
  const std::size_t greeting_;  // The length of the greeting, with which these begin:
  std::string requests_;
  std::string noise_;
  sockaddr_in where_{};
  std::vector<Member> members_;
  core::Rng rng_{7};
  std::atomic<std::uint64_t> sent_{0}, received_{0};
  std::atomic<bool> over_{false};
  std::thread thread_;
};

}  // namespace crowd
