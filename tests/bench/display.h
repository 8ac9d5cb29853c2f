// A display for benchmarks that need one: the current display, or else an Xvfb started for the
// measurement.
#pragma once
#include <sys/types.h>

#include <string>

namespace bench {

class Display {
 public:
  Display();
  ~Display();
  Display(const Display&) = delete;
  Display& operator=(const Display&) = delete;
  // Why there is no display; empty if there is one, in which case the environment points to it.
  const std::string& missing() const { return missing_; }

 private:
  void start_server();
  pid_t server_ = -1;
  std::string missing_;
};

// Milliseconds from starting `faultline` without arguments to the gallery's first frame; negative
// if no frame appeared.
double opening_ms();

}  // namespace bench
