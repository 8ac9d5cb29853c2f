// For tests of what runs in real time. A slow machine does less in a given time, so a test may wait
// for a condition or require a minimum duration, but never a maximum.
#pragma once
#include <chrono>

#include "tests/support/wait.h"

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
