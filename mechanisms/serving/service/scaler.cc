#include "mechanisms/serving/service/scaler.h"

#include <algorithm>
#include <cmath>

namespace serving {

Scaler::Scaler(const core::Roster& roster, const ScalingSettings& settings)
    : self_(roster.self),
      group_(roster.peers.empty() ? std::vector{roster.self} : roster.peers),
      settings_(settings),
      phase_(is_within_minimum() ? Phase::serving : Phase::standby) {}

bool Scaler::is_within_minimum() const {
  const auto position = static_cast<std::size_t>(std::ranges::find(group_, self_) - group_.begin());
  return settings_.minimum(group_.size()) == group_.size() ||
         position < settings_.minimum(group_.size());
}

void Scaler::set(core::Step& step, const ScalingSettings& settings, Work work) {
  const ScalingSettings before = std::exchange(settings_, settings);
  if (settings == before) return;
  if (settings.autoscale.on != before.autoscale.on) needed_.clear();
  if (!settings.autoscale.on) set_wanted(step, is_within_minimum());
  restart_measuring(step, work);
}

void Scaler::set_wanted(core::Step& step, bool wanted) {
  if (wanted == (phase_ != Phase::standby)) return;
  phase_ = wanted ? Phase::starting : Phase::standby;
  step.log(wanted ? "is starting" : "leaves service");
  if (wanted) step.set_timer(ScalerTimer::started, settings_.startup);
  else step.cancel_timer(ScalerTimer::started);
}

void Scaler::on_timer(core::Step& step, ScalerTimer timer, Work work) {
  if (timer == ScalerTimer::started) {
    phase_ = Phase::serving;
    step.log("is in service");
  } else if (settings_.autoscale.on) {
    if (timer == ScalerTimer::report_load) report_load(step, work);
    else scale(step);
  }
}

void Scaler::restart_measuring(core::Step& step, Work work) {
  measured_at_ = step.now;
  busy_time_ = work.busy_time;
  message_time_ = work.message_time;
  if (settings_.autoscale.on) step.set_timer(ScalerTimer::report_load, settings_.autoscale.every);
}

void Scaler::report_load(core::Step& step, Work work) {
  const double available = core::to_ms(step.now - measured_at_) * work.workers;
  const core::Duration used =
      std::max(work.busy_time - busy_time_, work.message_time - message_time_);
  const double share = available > 0 ? core::to_ms(used) / available : 0;
  const LoadReport report{
      .busy_percent = static_cast<std::uint32_t>(std::lround(100 * std::clamp(share, 0.0, 1.0))),
      .in_service = phase_ != Phase::standby};
  restart_measuring(step, work);
  if (self_ != group_.front()) return step.send(group_.front(), report);
  peers_[self_] = {.report = report};
  step.set_timer(ScalerTimer::scale, settings_.autoscale.every / 5);  // When the others are in.
}

void Scaler::on_message(core::Step&, core::NodeId from, const LoadReport& m) {
  if (std::ranges::count(group_, from) > 0) peers_[from] = {.report = m};
}

void Scaler::on_message(core::Step& step, core::NodeId from, const WantedNodes& m) {
  if (settings_.autoscale.on && from == group_.front())
    set_wanted(step, std::ranges::count(m.nodes, self_) > 0);
}

std::size_t Scaler::wanted_count(core::Time now) {
  double busy = 0;
  std::size_t in_service = 0;
  for (const auto& [node, peer] : peers_) {
    busy += std::min(peer.report.busy_percent, 100u);
    in_service += peer.report.in_service;
  }
  // It has just started, and does not know what was needed before.
  if (needed_.empty()) needed_.emplace_back(now, in_service);
  const auto needed = static_cast<std::size_t>(std::ceil(busy / settings_.autoscale.target));
  // Sizes only fall along the queue, so the first is the largest.
  while (!needed_.empty() && needed_.back().second <= needed) needed_.pop_back();
  needed_.emplace_back(now, needed);
  while (now - needed_.front().first > settings_.autoscale.cooldown) needed_.pop_front();
  return std::max(needed_.front().second, settings_.minimum(group_.size()));
}

void Scaler::scale(core::Step& step) {
  std::erase_if(peers_, [](const auto& peer) { return peer.second.missed > kMaxMissedReports; });
  const std::size_t count = wanted_count(step.now);
  // Those in service come first, so that a node that returns does not displace its replacement.
  WantedNodes wanted{.nodes = {self_}};
  for (const bool in_service : {true, false})
    for (const auto& [node, peer] : peers_)
      if (node != self_ && peer.report.in_service == in_service && wanted.nodes.size() < count)
        wanted.nodes.push_back(node);
  step.gauge(kWantedNodes, static_cast<double>(wanted.nodes.size()));
  const std::size_t needed_now = needed_.back().second;
  step.gauge(kMissingNodes, static_cast<double>(needed_now - std::min(needed_now, peers_.size())));
  for (auto& [node, peer] : peers_) {
    ++peer.missed;
    if (node != self_) step.send(node, wanted);
  }
}

}  // namespace serving
