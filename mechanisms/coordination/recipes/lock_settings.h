// The settings and metrics of locks (lock_holders.h).
#pragma once
#include <array>

#include "mechanisms/coordination/recipes/lock_queue.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"

namespace coordination {

struct LockFlaws {
  bool trust_service_clock{};
  FIELDS(LockFlaws, trust_service_clock)
  static constexpr std::array kDeclared{
      core::Setting{"trust_service_clock", "", "", "",
                    "Compares its own clock with a session expiry time that was measured by the "
                    "service's clock."}};
};

struct LockSettings {
  static constexpr bool kFlattenSettings = true;
  Recipe recipe = Recipe::lock;
  std::uint32_t permits = 2;
  bool watch_all = false;
  bool detect_deadlocks = false;
  bool check_lease = false;
  double max_drift = 0.01;
  LockFlaws flaws;
  FIELDS(LockSettings, recipe, permits, watch_all, detect_deadlocks, check_lease, max_drift, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"recipe", "", "", "", "What `acquire` waits for."},
      core::Setting{"permits", "1", "1000", "holders",
                    "How many may hold the semaphore, or must arrive before the barrier opens."},
      core::Setting{"watch_all", "", "", "",
                    "Every waiter watches the whole queue. Off: each watches its predecessor."},
      core::Setting{"detect_deadlocks", "", "", "",
                    "A holder that wants another lock publishes its wait, and backs off if that "
                    "closes a cycle."},
      core::Setting{"check_lease", "", "", "",
                    "A holder stops when, by its own clock, its session may have ended."},
      core::Setting{"max_drift", "0", "0.4", "",
                    "The maximum clock drift, as a fraction. A holder gives up slightly early to "
                    "allow for it."}};
};

inline constexpr core::Metric kAcquired{"lock_acquired_total", core::Metric::Kind::counter, "locks",
                                        "How often it acquired the lock.",
                                        core::BetterDirection::higher};
inline constexpr core::Metric kLost{"lock_lost_total", core::Metric::Kind::counter, "locks",
                                    "How often a holder lost its lock before it was done.",
                                    core::BetterDirection::lower};
inline constexpr core::Metric kWait =
    core::with_meaning(core::Metric::Meaning::lock_wait,
                       {"lock_wait_ms", core::Metric::Kind::timing, "ms",
                        "Time from queueing to acquiring the lock.", core::BetterDirection::lower});
inline constexpr core::Metric kDeadlocks{"lock_deadlocks_total", core::Metric::Kind::counter, "",
                                         "How often it backed off to break a cycle of waits.",
                                         core::BetterDirection::lower};

}  // namespace coordination
