// Wall-clock times for the benchmarks that check how long a person or a client has to wait.
#pragma once
#include <algorithm>
#include <chrono>

#include "tests/bench/bench.h"

namespace bench {

template <class Work>
double elapsed_ms(const Work& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start)
      .count();
}

// The fastest of several rounds, since machine noise can only slow the work down.
template <class Work>
double fastest_ms(int rounds, const Work& work) {
  double fastest = elapsed_ms(work);
  for (int i = 1; i < rounds; ++i) fastest = std::min(fastest, elapsed_ms(work));
  return fastest;
}

// The parts of `bench delays`.
void engine_delays_bench(Report& report);
void analysis_delays_bench(Report& report);
void app_delays_bench(Report& report);

}  // namespace bench
