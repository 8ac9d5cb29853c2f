#include "mechanisms/time/ntp/client.h"

#include <algorithm>

#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace ntp {

Client::Client(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self), names_(roster.names), settings_(settings), discipline_(durable.drift_ppb) {
  for (const core::NodeId id : roster.servers()) servers_.emplace_back().id = id;
  CHECK(!servers_.empty());
}

void Client::start(Step& step) {
  last_ = step.now;
  discipline_.reconfigure(step.now, settings_);
  for (std::size_t i = 0; i < servers_.size(); ++i) on_timer(step, {TimerKind::poll, i});
}

void Client::on_timer(Step& step, core::Timer<TimerKind> timer) {
  last_ = step.now;
  ServerState& server = servers_.at(timer.key);
  step.set_timer(TimerKind::poll, timer.key, settings_.poll);
  server.reach = static_cast<std::uint8_t>(server.reach << 1);
  server.asked = step.now;
  step.send(server.id, Request{step.now});
  if (server.reach == 0 && !server.filter.empty()) {
    // Eight polls without a reply: discard its old samples (section 13).
    server.filter = {};
    select_servers(step);
  }
  report_metrics(step);
}

void Client::on_message(Step& step, core::NodeId from, const Reply& m) {
  last_ = step.now;
  const auto server =
      std::find_if(servers_.begin(), servers_.end(),
                   [&](const ServerState& server_state) { return server_state.id == from; });
  if (server == servers_.end()) return;
  // A duplicate reply, or a reply to an earlier request, would give a bogus delay (section 8,
  // packet tests 1 and 2).
  auto sample =
      server->asked == m.origin ? compute_sample(m, step.now, max_drift_ppb()) : std::nullopt;
  if (!sample) return step.count(kBogus);
  server->asked.reset();
  server->reach |= 1;
  server->is_primary = m.is_primary;
  if (settings_.flaws.ignore_delay) sample->offset = m.transmit - step.now;
  server->filter.add(*sample, settings_.filter);
  // The clock filter may keep choosing a sample that was already used, which adds no information
  // (section 10).
  if (const core::Time taken = chosen_sample(*server).taken; taken != server->used) {
    server->used = taken;
    select_servers(step);
  }
  report_metrics(step);
}

const Sample& Client::chosen_sample(const ServerState& server) const {
  return settings_.flaws.trust_first ? server.filter.newest() : server.filter.best();
}

std::int64_t Client::max_drift_ppb() const {
  constexpr std::int64_t kMillion = 1'000'000, kThousand = 1000;
  const std::int64_t ppm = settings_.max_drift_ppm;
  return (ppm * kMillion * kThousand + (kMillion - ppm) - 1) / (kMillion - ppm);
}

core::Duration Client::error_growth(core::Duration passed) const {
  // The drift estimate may be wrong, and a wrong correction adds to the clock's own drift.
  const std::int64_t ppb = max_drift_ppb() + std::abs(discipline_.drift_ppb());
  return scale_ppb(std::max(passed, core::Duration{}), ppb);
}

std::optional<core::Duration> Client::error_bound(core::Time local_time) const {
  if (!bound_) return {};
  return *bound_ + error_growth(local_time - updated_) +
         std::chrono::abs(discipline_.remaining_offset(local_time));
}

bool Client::is_survivor(core::NodeId server) const {
  return std::any_of(believed_.begin(), believed_.end(),
                     [&](const Candidate& candidate) { return candidate.server == server; });
}

void Client::select_servers(Step& step) {
  candidates_.clear();
  for (const ServerState& server : servers_) {
    if (server.filter.empty()) continue;
    const Sample& sample = chosen_sample(server);
    const core::Duration age = step.now - sample.taken;
    candidates_.push_back({server.id, sample.offset + scale_ppb(age, discipline_.drift_ppb()),
                           sample.max_error() + error_growth(age)});
  }
  const bool agreed = !believed_.empty();
  const std::vector<Candidate> before = std::exchange(
      believed_, settings_.flaws.keep_falsetickers ? candidates_ : select_survivors(candidates_));
  for (const Candidate& candidate : before)
    if (!is_survivor(candidate.server) && !believed_.empty())
      step.log("no longer trusts " + names_.of(candidate.server) +
               ": a majority of the servers contradicts it, or it is silent");
  if (believed_.empty()) {
    if (agreed) step.log("no majority of the servers agrees: lets its clock run free");
    return;
  }
  const CombinedOffset combined = combine_offsets(believed_);
  offset_ = combined.offset - discipline_.correction(step.now);
  if (discipline_.update(step.now, combined.offset, settings_)) {
    ++steps_;
    step.count(kSteps);
    step.log("steps its clock by " +
             core::text(std::chrono::duration_cast<std::chrono::microseconds>(offset_)));
  }
  if (discipline_.learned_drift()) step.persist(SaveDrift{discipline_.drift_ppb()});
  bound_ = combined.bound;
  updated_ = step.now;
}

void Client::report_metrics(Step& step) {
  const core::Time now = step.now;
  if (const auto bound = error_bound(now)) step.gauge(kErrorBound, core::to_ms(*bound));
  if (!bound_) return;
  step.gauge(kOffset, core::to_ms(offset_));
  step.gauge(kCorrection, core::to_ms(discipline_.correction(now)));
  step.gauge(kDrift, -static_cast<double>(discipline_.drift_ppb()) / 1e3);
  step.gauge(kSelected, static_cast<double>(believed_.size()));
  step.gauge(kFalsetickers, static_cast<double>(candidates_.size() - believed_.size()));
  const ServerState* nearest = nullptr;
  for (const ServerState& server : servers_)
    if (is_survivor(server.id) &&
        (!nearest || chosen_sample(server).delay < chosen_sample(*nearest).delay))
      nearest = &server;
  if (nearest == nullptr) return;
  step.gauge(kDelay, core::to_ms(chosen_sample(*nearest).delay));
  step.gauge(kJitter, core::to_ms(nearest->filter.jitter(chosen_sample(*nearest))));
}

void Client::on_settings(Step& step, const Settings& settings) {
  last_ = step.now;
  // Keep the growth accumulated under the old settings.
  if (bound_) {
    *bound_ += error_growth(step.now - updated_);
    updated_ = step.now;
  }
  settings_ = settings;
  discipline_.reconfigure(step.now, settings_);
  for (std::size_t i = 0; i < servers_.size(); ++i)
    step.set_timer(TimerKind::poll, i, settings_.poll);
}

core::RoleInfo Client::role_info() const {
  if (!bound_) return {"unsynchronised", 0};
  return {believed_.empty() ? "adrift" : "synchronised", 0};
}

Client::Insides Client::insides() const {
  Insides shown{discipline_.correction(last_),
                error_bound(last_).value_or(core::Duration{}),
                -discipline_.drift_ppb() / 1000,
                steps_,
                {},
                {}};
  for (const ServerState& server : servers_) {
    const bool has_samples = !server.filter.empty();
    const Sample sample = has_samples ? chosen_sample(server) : Sample{};
    shown.servers.push_back({names_.of(server.id),
                             !has_samples             ? "silent"
                             : is_survivor(server.id) ? "believed"
                                                      : "falseticker",
                             sample.offset, sample.delay});
    // A server does not count as silent before the first samples.
    if (!has_samples && bound_) shown.doubted.push_back({server.id, core::Belief::dead});
    if (has_samples && !believed_.empty() && !is_survivor(server.id))
      shown.doubted.push_back({server.id, core::Belief::suspected});
  }
  return shown;
}

}  // namespace ntp
