// Waiting for another thread or process. What a test waits for normally takes well under a second.
// The limit only ends a wait that would never end, and outlasts a disk that is writing back a build.
#pragma once
#include <chrono>
#include <thread>

#include "tests/support/sanitized.h"

inline constexpr std::chrono::seconds kWaitLimit{kSanitized ? 120 : 60};

// Calls `step` until `done` holds. Returns false if that takes longer than kWaitLimit.
template <class Condition, class Step>
bool eventually(const Condition& done, const Step& step) {
  const auto deadline = std::chrono::steady_clock::now() + kWaitLimit;
  while (!done()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    step();
  }
  return true;
}

template <class Condition>
bool eventually(const Condition& done) {
  return eventually(done, [] { std::this_thread::sleep_for(std::chrono::milliseconds(2)); });
}
