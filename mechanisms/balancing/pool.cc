#include "mechanisms/balancing/pool.h"

#include <algorithm>
#include <utility>

#include "mechanisms/core/check.h"

namespace balancing {
namespace {

// The ramp has this many steps, so picks between them cost nothing extra.
constexpr int kSteps = 100;

}  // namespace

Pool::Pool(const Settings& settings, const Balancer::Settings& balancer,
           const HealthCheck::Settings& health, const OutlierDetector::Settings& outliers)
    : settings_(settings), health_(health), balancer_(balancer), outliers_(outliers) {}

const Pool::Member* Pool::find(core::NodeId id) const {
  const auto before = [](const Member& m, core::NodeId wanted) { return m.backend.id < wanted; };
  const auto at = std::lower_bound(members_.begin(), members_.end(), id, before);
  return at != members_.end() && at->backend.id == id ? &*at : nullptr;
}

Pool::Member* Pool::find(core::NodeId id) {
  return const_cast<Member*>(std::as_const(*this).find(id));
}

void Pool::set(core::Time now, const Settings& settings, const Balancer::Settings& balancer,
               const HealthCheck::Settings& health, const OutlierDetector::Settings& outliers) {
  settings_ = settings;
  health_ = health;
  if (balancer_.settings() != balancer) balancer_.set(balancer);
  for (Member& m : members_) m.health.set(health);
  outliers_.set(outliers);
  ramp_slow_start(now);
  update_eligibility();
}

void Pool::join(core::Time now, Backend backend, AdminState state) {
  CHECK(!find(backend.id));
  const auto at = std::find_if(members_.begin(), members_.end(),
                               [&](const Member& m) { return m.backend.id > backend.id; });
  Member& member = *members_.insert(at, Member{backend, HealthCheck(health_), state, now, false});
  ++revision_;
  if (state == AdminState::maint) return;
  add_to_balancer(now, member);
  // The initial backends skip slow start, since something has to take the load.
  member.growing = now > core::kStart;
  ramp_slow_start(now);
  update_eligibility();
}

void Pool::add_to_balancer(core::Time now, Member& member) {
  balancer_.add_backend(member.backend);
  outliers_.join(member.backend.id);
  member.since = now;
  member.growing = true;
}

void Pool::set_state(core::Time now, core::NodeId id, AdminState state) {
  Member* member = find(id);
  CHECK(member);
  const AdminState before = std::exchange(member->state, state);
  if (before == state) return;
  if (state == AdminState::maint) {
    balancer_.remove_backend(id);
    outliers_.leave(id);
    member->health = HealthCheck(health_);
  } else if (before == AdminState::maint) {
    add_to_balancer(now, *member);
  } else if (state == AdminState::ready) {
    member->since = now;
    member->growing = true;
  }
  ramp_slow_start(now);
  update_eligibility();
}

void Pool::disable_health_checks(core::Time now) {
  for (Member& m : members_) {
    if (!m.health.is_up()) {
      m.since = now;
      m.growing = true;
    }
    m.health = HealthCheck(health_);
  }
  ramp_slow_start(now);
  update_eligibility();
}

void Pool::set_weight(core::Time now, core::NodeId id, double weight) {
  Member* member = find(id);
  CHECK(member && weight > 0);
  member->backend.weight = weight;
  if (member->state != AdminState::maint && !member->growing) balancer_.set_weight(id, weight);
  ramp_slow_start(now);
}

std::span<const Pool::Member> Pool::backups() const {
  return std::span(members_).last(std::min<std::size_t>(settings_.backups, members_.size()));
}

core::NodeId Pool::pick(core::Time now, core::Rng& rng, std::uint64_t hash,
                        std::span<const core::NodeId> but) {
  advance(now);
  core::NodeId picked = core::kNobody;
  if (settings_.backups > 0) {
    std::vector<core::NodeId> excluded(but.begin(), but.end());
    for (const Member& m : backups()) excluded.push_back(m.backend.id);
    picked = balancer_.pick(rng, hash, excluded);
  }
  if (picked == core::kNobody) picked = balancer_.pick(rng, hash, but);
  if (picked != core::kNobody) balancer_.begin(picked);
  return picked;
}

void Pool::end(core::Time now, core::NodeId id, bool failed) {
  balancer_.end(id);
  if (available_ < members_.size() && is_drained(id)) ++revision_;
  record(now, id, failed);
}

void Pool::record(core::Time now, core::NodeId id, bool failed) {
  if (outliers_.record(now, id, failed)) {
    next_update_ = std::min(next_update_, outliers_.next_deadline());
    update_eligibility();
  }
  advance(now);
}

bool Pool::on_check(core::Time now, core::NodeId id, bool passed) {
  Member* member = find(id);
  if (!member || member->state == AdminState::maint || !member->health.on_check(now, passed))
    return false;
  if (member->health.is_up()) {
    member->since = now;
    member->growing = true;
  }
  ramp_slow_start(now);
  update_eligibility();
  return true;
}

void Pool::advance(core::Time now) {
  if (now < next_update_) return;
  std::vector<bool> out;
  for (const Member& m : members_) out.push_back(outliers_.is_ejected(m.backend.id));
  outliers_.advance(now);
  for (std::size_t i = 0; i < members_.size(); ++i)
    if (out[i] && !outliers_.is_ejected(members_[i].backend.id)) {
      members_[i].since = now;
      members_[i].growing = true;
    }
  ramp_slow_start(now);
  update_eligibility();
}

void Pool::ramp_slow_start(core::Time now) {
  next_update_ = outliers_.next_deadline();
  for (Member& m : members_) {
    if (!m.growing || m.state == AdminState::maint) continue;
    const core::Duration grown = now - m.since;
    m.growing = grown < settings_.slow_start;
    const double share = m.growing ? core::to_ms(grown) / core::to_ms(settings_.slow_start) : 1;
    const double part = std::max(settings_.slow_start_min / 100, share);
    balancer_.set_weight(m.backend.id, m.backend.weight * part);
    if (m.growing)
      next_update_ =
          std::min(next_update_, now + std::max(settings_.slow_start / kSteps, core::Duration(1)));
  }
}

void Pool::update_eligibility() {
  ++revision_;
  available_ = 0;
  double total = 0;
  for (const Member& m : members_) {
    total += m.state != AdminState::maint;
    available_ += is_available(m);
  }
  panicking_ = 100 * static_cast<double>(available_) < settings_.panic * total &&
               std::ranges::none_of(backups(), [this](const Member& m) { return is_available(m); });
  for (const Member& m : members_)
    if (m.state != AdminState::maint)
      balancer_.set_eligible(m.backend.id,
                             panicking_ ? m.state == AdminState::ready : is_available(m));
}

AdminState Pool::state(core::NodeId id) const {
  const Member* member = find(id);
  return member ? member->state : AdminState::maint;
}

bool Pool::is_available(core::NodeId id) const {
  const Member* member = find(id);
  return member && is_available(*member);
}

bool Pool::is_up(core::NodeId id) const {
  const Member* member = find(id);
  return member && member->health.is_up();
}

bool Pool::is_drained(core::NodeId id) const {
  const Member* member = find(id);
  return member && member->state != AdminState::ready && balancer_.open_requests(id) == 0;
}

}  // namespace balancing
