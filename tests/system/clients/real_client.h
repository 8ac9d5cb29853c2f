// A real program that talks to a gateway. The world runs while the test waits for it.
#pragma once
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "tests/labs/gateways/visitor.h"

namespace visits {

inline std::string numbered_lines(int from, int until) {
  std::string lines;
  for (int i = from; i < until; ++i) lines += "line " + std::to_string(i) + "\n";
  return lines;
}

class RealClient {
 public:
  RealClient(Town& town, const std::string& command) : town_(town) {
    const std::string script = "exec " + command;
    int ends[2];
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0 || (pid_ = ::fork()) < 0)
      throw std::runtime_error("cannot start " + command);
    if (pid_ == 0) {
      ::prctl(PR_SET_PDEATHSIG, SIGKILL);
      for (const int standard : {0, 1, 2}) ::dup2(ends[1], standard);
      ::closefrom(3);  // Or it would keep the sockets of crashed nodes open.
      ::execl("/bin/sh", "sh", "-c", script.c_str(), nullptr);
      ::_exit(127);
    }
    ::close(ends[1]);
    socket_ = ends[0];
  }
  ~RealClient() {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
    ::close(socket_);
  }
  RealClient(const RealClient&) = delete;
  RealClient& operator=(const RealClient&) = delete;

  RealClient& type(const std::string& input) {
    EXPECT_EQ(::send(socket_, input.data(), input.size(), MSG_NOSIGNAL), std::ssize(input));
    return *this;
  }
  void signal(int which) const { ::kill(pid_, which); }
  testing::AssertionResult prints(const std::string& text) {
    run_until_true(town_, [&] { return !read() || output_.find(text) != output_.npos; });
    return testing::AssertionResult(output_.find(text) != output_.npos) << output_;
  }
  // Closes its input, waits until it exits, and returns all that it printed.
  std::string finish() {
    ::shutdown(socket_, SHUT_WR);
    EXPECT_TRUE(run_until_true(town_, [&] { return !read(); })) << output_;
    return output_;
  }

 private:
  // Returns false if it has exited.
  bool read() {
    char bytes[4096];
    ssize_t count = 0;
    while ((count = ::recv(socket_, bytes, sizeof bytes, MSG_DONTWAIT)) > 0)
      output_.append(bytes, count);
    return count < 0 && errno == EAGAIN;
  }

  Town& town_;
  pid_t pid_ = -1;
  int socket_ = -1;
  std::string output_;
};

}  // namespace visits
