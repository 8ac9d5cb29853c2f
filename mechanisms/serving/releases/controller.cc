#include "mechanisms/serving/releases/controller.h"

#include <algorithm>

namespace releases {

Controller::Controller(const core::Roster& roster, ReleaseState state)
    : self_(roster.self),
      group_(roster.peers.empty() ? std::vector{roster.self} : roster.peers),
      state_(std::move(state)) {}

void Controller::set(core::Step& step, Version wanted, const Settings& settings) {
  wanted_ = wanted;
  settings_ = settings;
  if (state_.rejected != 0 && state_.rejected != wanted) {
    state_.rejected = 0;
    step.persist(state_);
  }
  const bool is_needed = wanted != kFirstVersion || state_.is_active;
  if (self_ != host() || !is_needed || !members_.empty()) return;
  state_.is_active = true;
  for (const core::NodeId node : group_) members_[node] = {};
  on_round(step);
}

void Controller::on_round(core::Step& step) {
  step.set_timer(ReleaseTimer::round, kRound);
  round_ = step.numbers->take();
  const auto is_known = [](const auto& entry) {
    return entry.second.is_live() || entry.second.is_silent();
  };
  if (std::ranges::all_of(members_, is_known)) {
    const ReleaseState before = state_;
    follow_wanted_version(step);
    update_pending_orders();
    if (settings_.strategy == Strategy::blue_green) switch_together();
    else roll();
    announce_completion(step);
    if (state_ != before) step.persist(state_);
  }
  send_orders(step);
}

void Controller::on_report(core::NodeId from, const ReleaseReport& report) {
  const auto member = members_.find(from);
  if (member == members_.end() || report.round <= member->second.report.round) return;
  member->second = {.report = report};
  const bool is_canary = state_.canaries.contains(from);
  if (observed_ > core::Duration{} && (is_canary || baseline_.contains(from)))
    judge_.add(is_canary, report.sample);
}

// --- Which version is approved.

void Controller::follow_wanted_version(core::Step& step) {
  if (wanted_ != state_.on_trial) end_trial();
  if (wanted_ == state_.approved || wanted_ == state_.rejected) return;
  if (settings_.strategy != Strategy::canary || wanted_ == state_.previous) approve();
  else if (state_.on_trial == 0) begin_trial(step.locations);
  else judge_trial(step);
}

// The canaries are the last nodes, and at most half of those in service in their region. If each node is alone in its region, they are at most half of all.
void Controller::begin_trial(const core::Locations& locations) {
  const std::vector<core::NodeId> serving = serving_nodes();
  const std::size_t count = std::min<std::size_t>(settings_.batch, serving.size() / 2);
  if (count == 0 || !outdated_nodes().empty()) return;
  state_.on_trial = wanted_;
  std::map<core::Region, std::size_t> unpaired;
  for (const core::NodeId node : serving) ++unpaired[locations.of(node).region];
  for (auto node = serving.rbegin(); node != serving.rend(); ++node) {
    std::size_t& left = unpaired[locations.of(*node).region];
    if (left < 2 || state_.canaries.size() == count) continue;
    left -= 2;
    state_.canaries.insert(*node);
  }
  if (state_.canaries.empty())
    state_.canaries = {serving.end() - static_cast<std::ptrdiff_t>(count), serving.end()};
  comparisons_ = judge_.summary();
}

// The nearest other node for each canary, so that both sides have equally noisy samples, and are equally far from what they call.
void Controller::choose_baseline(const core::Locations& locations) {
  std::vector<core::NodeId> others = serving_nodes();
  std::erase_if(others, [&](core::NodeId node) { return state_.canaries.contains(node); });
  baseline_.clear();
  for (const core::NodeId canary : state_.canaries) {
    if (others.empty()) return;
    const core::Location place = locations.of(canary);
    const auto distance = [&](core::NodeId node) {
      return core::round_trip(place, locations.of(node));
    };
    const auto nearest = std::ranges::min_element(others, {}, distance);
    if (locations.of(*nearest).region != place.region) judge_.ignore_latency();
    baseline_.insert(*nearest);
    others.erase(nearest);
  }
}

// It judges when it has its samples, so that a clearly bad version goes early, and once more if the
// requests were then too few to show errors. Looking again and again would raise false alarms.
void Controller::judge_trial(core::Step& step) {
  for (const core::NodeId node : state_.canaries) {
    const Member& canary = members_.at(node);
    if (canary.is_silent()) return reject(step, "it does not answer");
    if (!canary.report.in_service) return end_trial();  // Scaled in: another takes its place.
    if (canary.report.version.running != state_.on_trial || canary.report.is_restarting()) return;
  }
  if (observed_ >= settings_.observe && judge_.is_canary_starved(settings_.min_samples))
    return reject(step, "it answers too few requests");
  const bool lacks_requests = judge_.request_count() < settings_.min_requests;
  if (observed_ < settings_.observe || judge_.sample_count() < settings_.min_samples ||
      (passed_first_check_ && lacks_requests)) {
    choose_baseline(step.locations);
    observed_ += kRound;
    comparisons_ = judge_.summary();
    return;
  }
  comparisons_ = judge_.judge(settings_.tolerance);
  for (const core::Comparison& metric : comparisons_)
    if (!metric.passes.value_or(true)) return reject(step, "its " + metric.name + " is higher");
  passed_first_check_ = true;
  if (lacks_requests) return;
  step.alert("canary " + version_name(wanted_) + " is promoted");
  approve();
}

void Controller::end_trial() {
  state_.on_trial = 0;
  state_.canaries.clear();
  baseline_.clear();
  judge_ = {};
  observed_ = {};
  passed_first_check_ = false;
}

void Controller::approve() {
  state_.previous = std::exchange(state_.approved, wanted_);
  end_trial();
}

void Controller::reject(core::Step& step, const std::string& reason) {
  step.count(kRollbacks);
  step.alert("canary " + version_name(wanted_) + " is rolled back: " + reason);
  state_.rejected = wanted_;
  end_trial();
}

// --- How the nodes get there.

Version Controller::version_for(core::NodeId node) const {
  return state_.canaries.contains(node) ? state_.on_trial : state_.approved;
}

// Those that answer, and have no order yet.
std::vector<core::NodeId> Controller::outdated_nodes() const {
  std::vector<core::NodeId> nodes;
  for (const auto& [node, member] : members_)
    if (member.is_live() && !state_.pending.contains(node) &&
        member.report.version.running != version_for(node))
      nodes.push_back(node);
  return nodes;
}

std::vector<core::NodeId> Controller::serving_nodes() const {
  std::vector<core::NodeId> nodes;
  for (const auto& [node, member] : members_)
    if (member.is_live() && member.report.in_service && !state_.pending.contains(node))
      nodes.push_back(node);
  return nodes;
}

void Controller::update_pending_orders() {
  for (auto& [node, order] : state_.pending)
    if (order.run != version_for(node))
      order = {.round = round_, .run = version_for(node), .in_place = order.in_place};
  std::erase_if(state_.pending, [this](const auto& entry) {
    const ReleaseReport& report = members_.at(entry.first).report;
    return report.round >= entry.second.round && report.version.running == entry.second.run &&
           (!report.is_restarting() || settings_.flaws.skip_readiness);
  });
}

void Controller::roll() {
  for (const core::NodeId node : outdated_nodes()) {
    if (state_.pending.size() >= settings_.batch) return;
    const bool is_last = serving_nodes() == std::vector{node};
    state_.pending[node] = {.round = round_, .run = version_for(node), .in_place = !is_last};
  }
}

void Controller::switch_together() {
  const std::vector<core::NodeId> nodes = outdated_nodes();
  for (const core::NodeId node : nodes)
    if (members_.at(node).report.version.spare != state_.approved) return;
  for (const core::NodeId node : nodes)
    state_.pending[node] = {.round = round_, .run = state_.approved};
}

void Controller::send_orders(core::Step& step) {
  for (auto& [node, member] : members_) {
    ReleaseOrder order;
    if (const auto it = state_.pending.find(node); it != state_.pending.end()) order = it->second;
    else if (settings_.strategy == Strategy::blue_green) order.prepare = state_.approved;
    order.round = round_;
    ++member.missed;
    step.send(node, order);
  }
}

void Controller::announce_completion(core::Step& step) {
  const bool is_changing =
      state_.on_trial != 0 || !state_.pending.empty() || !outdated_nodes().empty();
  if (std::exchange(is_changing_, is_changing) && !is_changing)
    step.log("the service runs " + version_name(state_.approved));
}

}  // namespace releases
