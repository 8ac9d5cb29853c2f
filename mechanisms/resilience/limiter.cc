#include "mechanisms/resilience/limiter.h"

#include <algorithm>

namespace resilience {
namespace {

Verdict allow(core::Duration delay = {}) { return {true, delay, {}}; }
Verdict reject(core::Duration retry_after) { return {false, {}, retry_after}; }

}  // namespace

std::string Limiter::Settings::conflict() const {
  return period.count() < limit ? "limit is more than one call per nanosecond" : "";
}

core::Duration Limiter::Settings::emission_interval() const {
  return std::max(period / limit, core::Duration(1));
}

Limiter::Limiter(const Settings& settings)
    : settings_(settings),
      each_(settings.emission_interval()),
      burst_duration_(each_ * settings.burst) {
  switch (settings_.by) {
    case RateLimitAlgorithm::token_bucket:
      state_ = TokenBucket{burst_duration_};
      break;
    case RateLimitAlgorithm::leaky_meter:
      state_ = LeakyMeter{};
      break;
    case RateLimitAlgorithm::leaky_queue:
      state_ = LeakyQueue{};
      break;
    case RateLimitAlgorithm::fixed_window:
      state_ = FixedWindow{};
      break;
    case RateLimitAlgorithm::sliding_log:
      state_ = SlidingLog{};
      break;
    case RateLimitAlgorithm::sliding_counter:
      state_ = SlidingCounter{};
      break;
    case RateLimitAlgorithm::gcra:
      state_ = Gcra{};
      break;
  }
}

Verdict Limiter::try_acquire(core::Time now) {
  passed_ = std::max(now - now_, core::Duration{});
  now_ += passed_;
  Verdict verdict = std::visit([this](auto& state) { return decide(state); }, state_);
  // A clock that jumped back has to catch up first.
  if (!verdict.allowed) verdict.retry_after += now_ - now;
  return verdict;
}

std::int64_t Limiter::window_index(core::Time at) const {
  return at.time_since_epoch() / settings_.period;
}
core::Duration Limiter::time_in_window() const {
  return now_.time_since_epoch() % settings_.period;
}

Verdict Limiter::decide(TokenBucket& bucket) {
  bucket.credit = std::min(burst_duration_, bucket.credit + passed_);
  if (bucket.credit < each_) return reject(each_ - bucket.credit);
  bucket.credit -= each_;
  return allow();
}

Verdict Limiter::decide(LeakyMeter& bucket) {
  bucket.level = std::max(core::Duration{}, bucket.level - passed_);
  if (bucket.level + each_ > burst_duration_) return reject(bucket.level + each_ - burst_duration_);
  bucket.level += each_;
  return allow();
}

Verdict Limiter::decide(LeakyQueue& queue) {
  const core::Time turn = queue.any ? std::max(now_, queue.last_leaves + each_) : now_;
  if (turn - now_ > burst_duration_) return reject(turn - now_ - burst_duration_);
  queue.last_leaves = turn;
  queue.any = true;
  return allow(turn - now_);
}

Verdict Limiter::decide(FixedWindow& state) {
  if (const std::int64_t is = window_index(now_); state.window != is) state = {is, 0};
  if (state.calls >= settings_.limit) return reject(settings_.period - time_in_window());
  ++state.calls;
  return allow();
}

Verdict Limiter::decide(SlidingLog& log) {
  if (log.calls.size() < settings_.limit) {
    log.calls.push_back(now_);
    return allow();
  }
  // If the oldest of `limit` calls is a full period old, the current period has fewer than `limit`.
  core::Time& oldest = log.calls[log.oldest];
  if (now_ - oldest < settings_.period) return reject(oldest + settings_.period - now_);
  oldest = now_;
  log.oldest = log.oldest + 1 == log.calls.size() ? 0 : log.oldest + 1;
  return allow();
}

Verdict Limiter::decide(SlidingCounter& state) {
  const std::int64_t is = window_index(now_), limit = settings_.limit,
                     period = settings_.period.count();
  if (state.window != is) state = {is, state.window + 1 == is ? state.calls : 0, 0};
  const std::int64_t into = time_in_window().count();
  // before * (1 - into / period) + calls + 1 <= limit, in integers. A million calls per hour just
  // fits.
  std::int64_t room = limit - state.calls - 1;
  if (room >= 0 && state.before * (period - into) <= room * period) {
    ++state.calls;
    return allow();
  }
  constexpr std::int64_t kMaxCounted = 2'000'000;  // More could overflow the product above.
  if (settings_.count_rejected && state.calls < kMaxCounted) {
    ++state.calls;
    --room;
  }
  // Retry in this period once enough of the previous one has slid out or, if this period is already
  // full, in the next one.
  if (room >= 0) {
    const std::int64_t at = period - room * period / state.before;
    if (at < period) return reject(core::Duration(at - into));
  }
  const std::int64_t next =
      state.calls == 0 ? 0 : std::max<std::int64_t>(0, period - (limit - 1) * period / state.calls);
  return reject(core::Duration(period - into + next));
}

Verdict Limiter::decide(Gcra& state) {
  const core::Time expected = std::max(state.expected, now_);
  // Too early if beyond the tolerance, which lets burst - 1 calls arrive ahead of schedule.
  const core::Duration early = expected - now_ - (burst_duration_ - each_);
  if (early.count() > 0) return reject(early);
  state.expected = expected + each_;
  return allow();
}

namespace {

// Whether each algorithm's state at `now` equals its initial state.
struct IdleCheck {
  const Limiter::Settings& settings;
  core::Duration each, most, passed;
  core::Time now;
  std::int64_t window;

  bool operator()(const TokenBucket& bucket) const { return bucket.credit + passed >= most; }
  bool operator()(const LeakyMeter& bucket) const { return bucket.level <= passed; }
  bool operator()(const LeakyQueue& queue) const {
    return !queue.any || queue.last_leaves + each <= now;
  }
  bool operator()(const FixedWindow& state) const {
    return state.calls == 0 || state.window != window;
  }
  bool operator()(const SlidingLog& log) const {
    if (log.calls.empty()) return true;
    const std::size_t newest = (log.oldest == 0 ? log.calls.size() : log.oldest) - 1;
    return now - log.calls[newest] >= settings.period;
  }
  bool operator()(const SlidingCounter& state) const {
    if (state.window == window) return state.calls == 0 && state.before == 0;
    return state.calls == 0 || state.window + 1 != window;
  }
  bool operator()(const Gcra& state) const { return state.expected <= now; }
};

}  // namespace

bool Limiter::is_idle(core::Time now) const {
  const core::Time at = std::max(now, now_);
  return std::visit(IdleCheck{settings_, each_, burst_duration_, at - now_, at, window_index(at)},
                    state_);
}

}  // namespace resilience
