// Decides what happens when an actor crashes, as a supervisor in Erlang/OTP does (Armstrong, Making
// Reliable Distributed Systems in the Presence of Software Errors, 2003, chapter 6).
#pragma once
#include <deque>

#include "mechanisms/core/settings.h"

namespace actors {

using ActorId = std::uint32_t;  // From 1, in the order in which they start.

enum class RestartStrategy : std::uint8_t { one_for_one, rest_for_one, one_for_all };
constexpr auto names(RestartStrategy) {
  return std::array<std::string_view, 3>{"one-for-one", "rest-for-one", "one-for-all"};
}

class Supervisor {
 public:
  struct Settings {
    RestartStrategy strategy = RestartStrategy::one_for_one;
    std::uint32_t max_restarts = 3;
    core::Duration period = std::chrono::milliseconds(1000);
    core::Duration backoff = std::chrono::milliseconds(50);
    FIELDS(Settings, strategy, max_restarts, period, backoff)
    static constexpr std::array kDeclared{
        core::Setting{"strategy", "", "", "",
                      "Restart the crashed actor alone, with those started after it, or with all "
                      "on its host."},
        core::Setting{
            "max_restarts", "0", "1000", "restarts",
            "After more crashes than this in a period, it gives up and stops all its actors."},
        core::Setting{"period", "1ms", "1h", "", "How long a crash counts toward the limit."},
        core::Setting{"backoff", "0", "1m", "", "How long an actor waits before it restarts."}};
  };

  void on_crash(const Settings& settings, core::Time now) {
    while (!crashes_.empty() && now - crashes_.front() >= settings.period) crashes_.pop_front();
    crashes_.push_back(now);
    if (crashes_.size() > settings.max_restarts) gave_up_ = true;
  }
  // Whether the crash of one actor terminates this child.
  bool should_terminate(const Settings& settings, ActorId crashed, ActorId child) const {
    if (gave_up_ || settings.strategy == RestartStrategy::one_for_all) return true;
    return settings.strategy == RestartStrategy::rest_for_one ? child >= crashed : child == crashed;
  }
  bool gave_up() const { return gave_up_; }

 private:
  std::deque<core::Time> crashes_;
  bool gave_up_ = false;
};

}  // namespace actors
