// For tests of what runs in real time. A slow machine does less in a given time, so a test may wait
// for a condition or require a minimum duration, but never a maximum.
#pragma once
#include <chrono>

#include "labs/engine/world/loopback/real_time_clock.h"
#include "tests/support/wait.h"

// For a loopback world whose times a test judges, such as a lab's goal for a latency. Its sockets and
// files are real, but on any machine they cost the nodes no more time than on a fast one.
inline constexpr world::StallLimits kAsOnAFastMachine{.work = std::chrono::microseconds(10),
                                                      .sync = std::chrono::microseconds(500)};

// Runs the world until `done` holds. Returns false if that takes longer than kWaitLimit.
template <class World, class Condition>
bool eventually_in(World& running, const Condition& done) {
  return eventually(done, [&] { running.run_for(std::chrono::milliseconds(2)); });
}

template <class Work>
bool takes_at_least(std::chrono::milliseconds minimum, const Work& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::steady_clock::now() - start >= minimum;
}
