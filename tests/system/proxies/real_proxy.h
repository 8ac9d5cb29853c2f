// Debian's nginx or HAProxy in front of three backends, a, b and c, that the test controls. All sockets are files in a temporary folder.
#pragma once
#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <future>
#include <mutex>
#include <thread>

#include "tests/support/program.h"

namespace proxies {

using Clock = std::chrono::steady_clock;

// Answers each HTTP request with its name.
class Backend {
 public:
  struct Visit {
    Clock::time_point at;
    std::string request;
  };
  // Whether it answers its nth request, counted from 0, with an error.
  using Failures = std::function<bool(std::size_t)>;

  Backend(const std::string& path, char name, Failures fails);
  ~Backend();
  std::vector<Visit> visits() const;

 private:
  void serve(char name, const Failures& fails);

  int listener_;
  mutable std::mutex mutex_;
  std::vector<Visit> visits_;
  std::thread thread_;
};

class RealProxy {
 public:
  enum class Program { nginx, haproxy };
  static constexpr char kRefused = '-';

  // `config`: nginx's http block, or HAProxy's listen section. `@` stands for the folder, and the proxy listens on @/front.
  RealProxy(Program which, const std::string& config, Backend::Failures a_fails = {});
  ~RealProxy() { stop_ = true; }

  // The name of the backend that answered, or kRefused.
  char get() const;
  std::vector<Backend::Visit> visits_of_a() const { return backends_.front().visits(); }

 private:
  program::Folder folder_;
  std::deque<Backend> backends_;
  std::atomic<bool> stop_ = false;
  std::future<program::Ran> process_;
};

}  // namespace proxies
