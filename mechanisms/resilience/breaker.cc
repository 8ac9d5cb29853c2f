#include "mechanisms/resilience/breaker.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace resilience {

std::string Breaker::Settings::conflict() const {
  if (window == BreakerWindow::calls && minimum_calls > window_calls)
    return "minimum_calls is more than window_calls: the window would never have enough calls to "
           "evaluate";
  return {};
}

Breaker::CallCounts& Breaker::CallCounts::operator+=(const CallCounts& more) {
  calls += more.calls;
  failed += more.failed;
  slow += more.slow;
  return *this;
}

Breaker::CallCounts& Breaker::CallCounts::operator-=(const CallCounts& less) {
  calls -= less.calls;
  failed -= less.failed;
  slow -= less.slow;
  return *this;
}

Breaker::Breaker(const Settings& settings) : settings_(settings), recent_(settings.window_time) {}

void Breaker::set(const Settings& settings) {
  settings_ = settings;
  recent_ = SlidingSum<CallCounts>(settings.window_time);
  last_.clear();
  oldest_ = 0;
  if (state_ == BreakerState::closed) sum_ = {};
}

std::optional<Breaker::Permit> Breaker::try_acquire(core::Time now) {
  advance(now);
  if (state_ == BreakerState::open) return std::nullopt;
  if (state_ == BreakerState::half_open) {
    // Many callers have been waiting, and admitting them all would overwhelm a backend that has
    // just recovered.
    if (probes_ >= settings_.half_open_calls && !settings_.flaws.half_open_unlimited) {
      // A rejected call says nothing about the backend.
      if (settings_.flaws.count_rejections) add_to_window(now, {1, 1, 0});
      return std::nullopt;
    }
    ++probes_;
  }
  return Permit{period_};
}

void Breaker::record(core::Time now, Permit pass, bool failed, core::Duration took) {
  advance(now);
  // Admitted before the last state change. A timeout from the outage must not spoil the probes.
  if (pass.period != period_) return;
  add_to_window(now, {1, failed, took > settings_.slow_call});
  const CallCounts& counts = window_counts(now);
  if (state_ == BreakerState::half_open) {
    if (counts.calls >= settings_.half_open_calls)
      transition_to(exceeds_threshold(counts) ? BreakerState::open : BreakerState::closed, now);
  } else if (counts.calls >= min_calls() && exceeds_threshold(counts)) {
    transition_to(BreakerState::open, now);
  }
}

void Breaker::release(Permit pass) {
  if (pass.period == period_ && state_ == BreakerState::half_open && probes_ > sum_.calls)
    --probes_;
}

void Breaker::advance(core::Time now) {
  const auto at = next_deadline();
  if (!at || now < *at) return;
  transition_to(state_ == BreakerState::open ? BreakerState::half_open : BreakerState::open, now);
}

std::optional<core::Time> Breaker::next_deadline() const {
  if (state_ == BreakerState::open) return since_ + settings_.open_for;
  // Lost probes never finish, so without this it would stay half open forever.
  if (state_ == BreakerState::half_open && settings_.half_open_for.count() > 0)
    return since_ + settings_.half_open_for;
  return std::nullopt;
}

void Breaker::transition_to(BreakerState state, core::Time now) {
  state_ = state;
  since_ = now;
  ++period_;
  probes_ = 0;
  last_.clear();
  oldest_ = 0;
  recent_.clear();
  sum_ = {};
}

void Breaker::add_to_window(core::Time now, const CallCounts& call) {
  if (state_ == BreakerState::closed && settings_.window == BreakerWindow::time) {
    recent_.add(now, call);
    return;
  }
  sum_ += call;
  if (state_ == BreakerState::half_open) return;
  if (last_.size() < settings_.window_calls) {
    last_.push_back(call);
    return;
  }
  sum_ -= last_[oldest_];
  last_[oldest_] = call;
  oldest_ = oldest_ + 1 == last_.size() ? 0 : oldest_ + 1;
}

const Breaker::CallCounts& Breaker::window_counts(core::Time now) {
  return state_ == BreakerState::closed && settings_.window == BreakerWindow::time
             ? recent_.total(now)
             : sum_;
}

bool Breaker::exceeds_threshold(const CallCounts& counts) const {
  const double calls = counts.calls;
  return 100.0 * counts.failed >= settings_.failure_rate * calls ||
         100.0 * counts.slow >= settings_.slow_rate * calls;
}

std::uint32_t Breaker::min_calls() const {
  return settings_.window == BreakerWindow::calls
             ? std::min(settings_.minimum_calls, settings_.window_calls)
             : settings_.minimum_calls;
}

double Breaker::failure_rate(core::Time now) {
  const CallCounts& counts = window_counts(now);
  const std::uint32_t least =
      state_ == BreakerState::half_open ? settings_.half_open_calls : min_calls();
  return counts.calls < least ? -1 : 100.0 * counts.failed / counts.calls;
}

}  // namespace resilience
