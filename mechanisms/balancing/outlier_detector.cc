#include "mechanisms/balancing/outlier_detector.h"

#include <algorithm>
#include <cmath>

#include "mechanisms/core/check.h"

namespace balancing {

std::size_t OutlierDetector::index_of(core::NodeId id) const {
  const auto at =
      std::lower_bound(watched_.begin(), watched_.end(), id,
                       [](const BackendStats& w, core::NodeId wanted) { return w.id < wanted; });
  return static_cast<std::size_t>(at - watched_.begin());
}

bool OutlierDetector::is_tracked(core::NodeId id) const {
  const std::size_t i = index_of(id);
  return i < watched_.size() && watched_[i].id == id;
}

bool OutlierDetector::is_ejected(core::NodeId id) const {
  return is_tracked(id) && watched_[index_of(id)].out;
}

void OutlierDetector::join(core::NodeId id) {
  CHECK(!is_tracked(id));
  watched_.insert(watched_.begin() + static_cast<std::ptrdiff_t>(index_of(id)), BackendStats{id});
}

void OutlierDetector::set(const Settings& settings) {
  settings_ = settings;
  restore_excess_ejected();
}

void OutlierDetector::leave(core::NodeId id) {
  CHECK(is_tracked(id));
  const auto gone = watched_.begin() + static_cast<std::ptrdiff_t>(index_of(id));
  if (gone->out) --ejected_;
  watched_.erase(gone);
  restore_excess_ejected();
}

// After a backend leaves or the limit is lowered, too many may be ejected. Restore the one with the
// least time left.
void OutlierDetector::restore_excess_ejected() {
  const double allowed = is_disabled() ? 0 : settings_.max_ejected;
  while ((is_disabled() || !settings_.flaws.unlimited_ejection) &&
         100.0 * static_cast<double>(ejected_) > allowed * static_cast<double>(watched_.size())) {
    BackendStats* next = nullptr;
    for (BackendStats& w : watched_)
      if (w.out && (!next || w.until < next->until)) next = &w;
    next->out = false;
    --ejected_;
  }
}

bool OutlierDetector::record(core::Time now, core::NodeId id, bool failed) {
  if (!is_tracked(id)) return false;  // It has left meanwhile.
  BackendStats& w = watched_[index_of(id)];
  ++w.requests;
  w.failures += failed;
  w.in_a_row = failed ? w.in_a_row + 1 : 0;
  return settings_.consecutive_failures > 0 && w.in_a_row >= settings_.consecutive_failures &&
         try_eject(now, w);
}

bool OutlierDetector::try_eject(core::Time now, BackendStats& w) {
  if (w.out) return false;
  // If all backends fail, the fault lies elsewhere. Ejecting them all would turn a slow service
  // into an outage.
  const bool room = 100.0 * static_cast<double>(ejected_ + 1) <=
                    settings_.max_ejected * static_cast<double>(watched_.size());
  if (!room && !settings_.flaws.unlimited_ejection) return false;
  ++w.times;
  w.out = true;
  w.until = now + std::min(settings_.base_ejection * w.times, settings_.max_ejection);
  w.in_a_row = 0;
  ++ejected_;
  ++ejections_;
  return true;
}

bool OutlierDetector::advance(core::Time now) {
  bool changed = false;
  for (BackendStats& w : watched_)
    if (w.out && now >= w.until) {
      w.out = false;
      w.in_a_row = settings_.probation ? settings_.consecutive_failures : 0;
      --ejected_;
      changed = true;
    }
  if (now < interval_began_ + settings_.interval) return changed;
  changed |= compare_success_rates(now);
  const auto gone_by = (now - interval_began_) / settings_.interval;
  interval_began_ += gone_by * settings_.interval;
  for (BackendStats& w : watched_) {
    w.requests = 0;
    w.failures = 0;
    if (!w.out) w.times -= static_cast<std::uint32_t>(std::min<std::int64_t>(w.times, gone_by));
  }
  return changed;
}

bool OutlierDetector::compare_success_rates(core::Time now) {
  const auto enough = [this](const BackendStats& w) {
    return !w.out && w.requests >= settings_.rate_requests;
  };
  const auto rate = [](const BackendStats& w) {
    return 1 - static_cast<double>(w.failures) / w.requests;
  };
  double backends = 0, sum = 0, squares = 0;
  for (const BackendStats& w : watched_)
    if (enough(w)) {
      ++backends;
      sum += rate(w);
    }
  if (settings_.stdev_factor == 0 || backends < settings_.rate_backends) return false;
  const double mean = sum / backends;
  for (const BackendStats& w : watched_)
    if (enough(w)) squares += (rate(w) - mean) * (rate(w) - mean);
  const double least = mean - settings_.stdev_factor * std::sqrt(squares / backends);
  bool changed = false;
  for (BackendStats& w : watched_)
    if (enough(w) && rate(w) < least) changed |= try_eject(now, w);
  return changed;
}

core::Time OutlierDetector::next_deadline() const {
  core::Time at = interval_began_ + settings_.interval;
  for (const BackendStats& w : watched_)
    if (w.out) at = std::min(at, w.until);
  return at;
}

}  // namespace balancing
