// The per-call cost of breakers, rate limiters and balancers in nanoseconds, each compared with a
// minimal baseline from the same run: an increment in the same loop, or a pick with std::mt19937.
#include <chrono>
#include <random>

#include "mechanisms/balancing/balancer.h"
#include "mechanisms/core/text.h"
#include "mechanisms/resilience/breaker.h"
#include "mechanisms/resilience/keyed_limiter.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

// Takes the median of short rounds, so that noise from other processes affects only a few.
template <class Decide>
double nanoseconds(const Decide& decide) {
  constexpr int kStretch = 1000;
  std::vector<double> each;
  std::uint64_t sum = 0;
  for (int stretch = 0; stretch < scaled(1000); ++stretch) {
    const auto began = std::chrono::steady_clock::now();
    for (int i = 0; i < kStretch; ++i) {
      sum += decide(i);
      // Forces every decision to run, in order, including the bare increment.
      asm volatile("" : "+r"(sum));
    }
    each.push_back(
        std::chrono::duration<double, std::nano>(std::chrono::steady_clock::now() - began).count() /
        kStretch);
  }
  return median(each);
}

// Two million calls per second. Time continues across rounds, because a clock that jumped back
// would take a different code path.
struct Calls {
  std::int64_t made = 0;
  core::Time next() { return core::kStart + core::Duration(500) * ++made; }
};

constexpr std::uint32_t kBackends = 1000;

void breaker_figures(Report& report) {
  for (const auto window : {resilience::BreakerWindow::calls, resilience::BreakerWindow::time}) {
    resilience::Breaker::Settings settings;
    settings.window = window;
    resilience::Breaker breaker(settings);
    Calls calls;
    report.add({"breaker, window by " + core::text(window) + ": permit and record",
                nanoseconds([&](int i) {
                  const core::Time now = calls.next();
                  const auto pass = breaker.try_acquire(now);
                  if (pass) breaker.record(now, *pass, i % 5 == 0, core::Duration(1000));
                  return std::uint64_t{pass.has_value()};
                }),
                "ns", ""});
  }
}

void limiter_figures(Report& report) {
  for (std::size_t by = 0; by < names(resilience::RateLimitAlgorithm{}).size(); ++by) {
    resilience::Limiter::Settings settings;
    settings.by = static_cast<resilience::RateLimitAlgorithm>(by);
    settings.limit = 1'000'000;
    settings.burst = 100;  // Half of the calls are refused.
    resilience::Limiter limiter(settings);
    Calls calls;
    report.add({"limiter, " + core::text(settings.by), nanoseconds([&](int) {
                  return std::uint64_t{limiter.try_acquire(calls.next()).allowed};
                }),
                "ns", ""});
  }
  resilience::KeyedLimiter::Settings keys;
  keys.per = resilience::LimitScope::user;
  resilience::KeyedLimiter keyed(keys, {});
  core::Rng rng(1);
  Calls calls;
  report.add(
      {"per-user limiter, 10,000 users, token_bucket", nanoseconds([&](int) {
         return std::uint64_t{keyed.try_acquire(calls.next(), {rng.below(10'000), 0}).allowed};
       }),
       "ns", ""});
}

void balancer_figures(Report& report) {
  std::mt19937 twister(1);
  const double bare = nanoseconds([&](int) { return std::uint64_t{twister() % kBackends}; });
  report.add({"bare: std::mt19937 modulo 1,000", 1e9 / bare, "picks/s", ""});
  for (std::size_t policy = 0; policy < names(balancing::Policy{}).size(); ++policy) {
    balancing::Balancer::Settings settings;
    settings.policy = static_cast<balancing::Policy>(policy);
    balancing::Balancer balancer(settings);
    for (core::NodeId id = 1; id <= kBackends; ++id) balancer.add_backend({id, 1.0 + id % 3});
    // A thousand requests stay open: each pick ends the one from a thousand picks earlier.
    std::vector<core::NodeId> open(1000, core::kNobody);
    core::Rng rng(1);
    std::size_t made = 0;
    const double each = nanoseconds([&](int) {
      core::NodeId& slot = open[made++ % open.size()];
      if (slot != core::kNobody) balancer.end(slot);
      slot = balancer.pick(rng, rng.next());
      balancer.begin(slot);
      return std::uint64_t{slot};
    });
    report.add({"1,000 backends, " + core::text(settings.policy) + ": pick, begin, end", 1e9 / each,
                "picks/s", ""});
  }
}

}  // namespace

void calls_bench(Report& report) {
  report.add({"bare: an increment in the same loop",
              nanoseconds([](int) { return std::uint64_t{1}; }), "ns", ""});
  breaker_figures(report);
  limiter_figures(report);
  balancer_figures(report);
}

}  // namespace bench
