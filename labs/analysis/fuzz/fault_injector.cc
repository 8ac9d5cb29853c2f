#include "labs/analysis/fuzz/fault_injector.h"

#include <algorithm>
#include <set>
#include <unordered_map>

namespace check {
namespace {

using record::EventKind;

}  // namespace

void apply_if_possible(world::World& world, const world::Command& command) {
  try {
    world.apply(command);
  } catch (const world::BadCommand&) {
    // Its target may be down, or there may be no leader.
  }
}

FaultInjector::FaultInjector(const Scenario& draw, std::uint64_t seed, core::Rng& rng)
    : draw_(draw), world_(draw.system, seed), watches_(draw.taken_share > 0) {
  storm_ = {pick_swarm(draw.faults, rng), draw.gap, draw.undo, draw.system.groups.front().count};
  for (auto left = draw_.when_taken.empty() ? 0 : 1 + rng.below(3); left > 0; --left)
    when_taken_.push_back(draw_.when_taken[rng.below(draw_.when_taken.size())]);
  for (const auto& command : draw_.begin) due_.emplace(core::Duration{}, command);
  add_episodes(due_, draw.episodes);
}

void FaultInjector::schedule_faults(core::Rng& rng, core::Duration until) {
  add_episodes(due_, draw_storm(storm_, now_, until, rng));
}

bool FaultInjector::step(core::Rng& rng, core::Duration end) {
  const core::Duration next = due_.empty() ? end : std::min(due_.begin()->first, end);
  // If no fault waits for an event, the script is known without running the world.
  if (watches_ && now_ < next) {
    now_ = std::min(next, now_ + std::max(draw_.soon / 4, core::Duration(1000)));
    if (!std::exchange(hears_.begun, true)) world_.add_listener(this);
    world_.run_until(core::kStart + now_);
    inject_triggered_fault(rng);
    return true;
  }
  if (next >= end) return false;
  now_ = next;
  const world::Command command = world::parse_command(due_.begin()->second);
  due_.erase(due_.begin());
  script_.emplace_back(now_, command);
  if (watches_) apply_if_possible(world_, command);
  return true;
}

void FaultInjector::on_name(record::NameId id, std::string_view name) {
  if (std::ranges::contains(draw_.roles, name) && !std::ranges::contains(roles_, id))
    roles_.push_back(id);
}

void FaultInjector::on_event(const record::Event& e, core::BytesView) {
  if (e.kind != EventKind::show || !std::ranges::contains(roles_, e.type)) return;
  double& epoch = epochs_[e.type];
  if (e.value <= epoch) return;
  epoch = e.value;
  taken_ = true;
}

void FaultInjector::inject_triggered_fault(core::Rng& rng) {
  if (!std::exchange(taken_, false) || !rng.chance(draw_.taken_share)) return;
  // Sometimes two at once, since some bugs need both.
  for (auto left = 1 + rng.below(2); left > 0; --left) {
    // One draw per statement: argument evaluation order depends on the compiler.
    const Scenario::Fault& fault = when_taken_[rng.below(when_taken_.size())];
    const core::Duration at = now_ + rng.exponential(draw_.soon) + core::Duration(1);
    const Storm sudden{.length = rng.chance(0.5) ? draw_.undo : draw_.soon,
                       .servers = storm_.servers};
    add_episodes(due_, {draw_episode(sudden, fault, at, rng)});
  }
}

namespace {

constexpr int kRounds = 300;          // Per exploration.
constexpr std::size_t kMaxAhead = 3;  // Ranks beyond this all count as simply behind.

// Hashes the nodes' roles and their relative progress, ignoring node identities.
std::uint64_t hash_cluster_state(const world::World& world, const Scenario& draw) {
  const std::size_t servers = draw.system.groups.front().count;
  std::vector<std::vector<std::uint64_t>> numbers(servers);
  std::vector<std::set<std::uint64_t, std::greater<>>> distinct;
  for (std::size_t i = 0; i < servers; ++i) {
    const world::AnyNode* const node = world.node(static_cast<core::NodeId>(i + 1));
    if (node == nullptr) continue;
    core::Bytes shown;
    node->insides("", shown);
    numbers[i] = draw.ahead(shown);
    distinct.resize(numbers[i].size());
    for (std::size_t n = 0; n < distinct.size(); ++n) distinct[n].insert(numbers[i][n]);
  }
  std::vector<std::string> states;
  for (std::size_t i = 0; i < servers; ++i) {
    std::string& state = states.emplace_back();
    if (numbers[i].empty()) continue;
    state = world.node(static_cast<core::NodeId>(i + 1))->role_info().role;
    for (std::size_t n = 0; n < distinct.size(); ++n)
      state += static_cast<char>(
          '0' + std::min<std::size_t>(kMaxAhead,
                                      static_cast<std::size_t>(std::distance(
                                          distinct[n].begin(), distinct[n].find(numbers[i][n])))));
  }
  std::sort(states.begin(), states.end());
  std::uint64_t hash = 0;
  for (const std::string& item : states) hash = core::derive_seed(hash, item);
  return hash;
}

}  // namespace

FaultInjector explore_states(const Scenario& draw, std::uint64_t seed, core::Rng& rng) {
  struct Known {
    FaultInjector attack;
    int visits = 0;
  };
  std::vector<Known> states{{FaultInjector(draw, seed, rng)}};
  states.front().attack.force_simulation();
  std::set<std::uint64_t> visited{hash_cluster_state(states.front().attack.world(), draw)};
  for (int round = 0; round < kRounds; ++round) {
    std::size_t from = rng.below(states.size());
    for (int others = 0; others < 4; ++others)
      if (const std::size_t other = rng.below(states.size());
          states[other].visits < states[from].visits)
        from = other;
    ++states[from].visits;
    FaultInjector attack = states[from].attack;
    const core::Duration end = std::min(draw.safety, attack.now() + draw.gap);
    attack.schedule_faults(rng, end);
    while (attack.step(rng, end)) {
      if (attack.world().has_violation()) return attack;
      if (visited.insert(hash_cluster_state(attack.world(), draw)).second)
        states.push_back({attack});
    }
  }
  return states.back().attack;
}

}  // namespace check
