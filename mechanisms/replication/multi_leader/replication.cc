// How updates reach the other nodes: each is pushed once along the topology, and a periodic sync
// along the same links repairs whatever was lost.
#include "mechanisms/replication/multi_leader/leader.h"

namespace multi_leader {
namespace {

constexpr std::size_t kMaxHeldBack = 1000;

template <class Message>
void ship(core::Step& step, core::NodeId to, const Message& message) {
  step.send(to, message);
  step.count(kShipped, static_cast<double>(step.view(step.sends.back().message).size()));
}

}  // namespace

// --- Pushing.

std::vector<core::NodeId> Leader::neighbors() const {
  std::vector<core::NodeId> nodes = peers_;
  if (settings_.topology == Topology::ring)
    std::rotate(nodes.begin(), std::ranges::find(nodes, self_) + 1, nodes.end());
  if (settings_.topology != Topology::all_to_all && !is_hub()) nodes.resize(1);
  std::erase(nodes, self_);
  return nodes;
}

void Leader::push(Step& step, const std::vector<Update>& updates) const {
  if (updates.empty() || settings_.ship == Shipping::states) return;
  for (const core::NodeId neighbor : neighbors()) {
    Updates message;
    for (const Update& update : updates)
      if (update.dot.replica.node != neighbor) message.updates.push_back(update);
    if (!message.updates.empty()) ship(step, neighbor, message);
  }
}

void Leader::on_message(Step& step, core::NodeId from, const Updates& m) {
  if (!is_peer(from)) return;
  for (const Update& update : m.updates) {
    if (!applied().contains(update.dot)) held_back_.emplace(update.dot, update);
    else if (settings_.flaws.apply_duplicates) apply(step, update);
  }
  apply_ready(step);
}

// The updates of one origin are applied in order, so that a version vector can describe them.
std::optional<Update> Leader::take_ready() {
  for (auto it = held_back_.begin(); it != held_back_.end();) {
    const auto& [dot, update] = *it;
    const bool has_causes = applied().covers(update.causes) || settings_.flaws.ignore_causes;
    if (dot == applied().next(dot.replica) && has_causes)
      return std::move(held_back_.extract(it).mapped());
    it = held_back_.upper_bound({.replica = dot.replica, .number = UINT64_MAX});
  }
  return std::nullopt;
}

void Leader::apply_ready(Step& step) {
  std::vector<Update> fresh;
  while (std::optional<Update> update = take_ready()) {
    step.persist(*update);
    apply(step, *update);
    fresh.push_back(std::move(*update));
  }
  // A sync will bring these again.
  while (held_back_.size() > kMaxHeldBack) held_back_.erase(std::prev(held_back_.end()));
  if (settings_.topology == Topology::ring || is_hub()) push(step, fresh);
  serve_waiting(step);
  report_gauges(step);
}

// --- Repairing.

void Leader::on_timer(Step& step, core::Timer<TimerKind>) {
  step.set_timer(TimerKind::sync, settings_.sync_every);
  while (!log_.empty() && is_everywhere(log_.oldest())) log_.drop_oldest();
  collect_tombstones(step);
  Sync sync{.progress = progress_};
  sync.progress[self_] = {.life = disk_.id.life, .applied = applied()};
  for (const core::NodeId neighbor : neighbors()) step.send(neighbor, sync);
  report_gauges(step);
}

void Leader::on_message(Step& step, core::NodeId from, const Sync& m) {
  if (!is_peer(from)) return;
  for (const auto& [node, reported] : m.progress) {
    if (!is_peer(node)) continue;
    Progress& known = progress_[node];
    if (reported.life > known.life) known = reported;
    if (reported.life == known.life) known.applied.join(reported.applied);
    if (node == from && !applied().covers(reported.applied))
      step.send(from, Behind{.applied = applied()});
  }
  report_gauges(step);
}

void Leader::on_message(Step& step, core::NodeId from, const Behind& m) {
  if (!is_peer(from)) return;
  const auto lacking = settings_.ship == Shipping::states ? std::nullopt : log_.after(m.applied);
  if (lacking) ship(step, from, *lacking);
  else ship(step, from, disk_.state);
}

void Leader::on_message(Step& step, core::NodeId from, const State& m) {
  if (!is_peer(from) || applied().covers(m.applied)) return;
  std::map<std::string, crdt::Value> before = map().values();
  for (const auto& [key, value] : m.map.values()) before.try_emplace(key);
  save(step, m);
  log_.skip(m.applied);
  for (const auto& [key, value] : before) {
    if (map().at(key) == value) continue;
    on_key_changed(step, key, value.versions.size());
    storage::commit(step, current_row(key));
  }
  std::erase_if(held_back_, [&](const auto& entry) { return applied().contains(entry.first); });
  apply_ready(step);
}

// --- Collecting tombstones.

bool Leader::is_everywhere(crdt::Dot dot) const {
  return std::ranges::all_of(progress_,
                             [&](const auto& peer) { return peer.second.applied.contains(dot); });
}

// Whether this node has all that each other node had written when it last reported.
bool Leader::has_all_reported_writes() const {
  return std::ranges::all_of(progress_, [&](const auto& peer) {
    const crdt::ReplicaId id{.node = peer.first, .life = peer.second.life};
    return applied().next(id) >= peer.second.applied.next(id);
  });
}

// A tombstone must outlast every older write that it defeats. It is causally stable once all nodes
// have it and their earlier writes are here: whatever comes now is newer (Baquero, Almeida and
// Shoker: Pure Operation-Based Replicated Data Types, 2017). Its origin then collects it for all.
void Leader::collect_tombstones(Step& step) {
  const bool is_caught_up = has_all_reported_writes();
  std::vector<Update> updates;
  for (const std::string& key : std::set(deleted_)) {
    const crdt::Dot tombstone = map().at(key).newest_first().front();
    const bool is_stable = is_caught_up && is_everywhere(tombstone);
    if (tombstone.replica.node == self_ && (is_stable || settings_.flaws.collect_early))
      updates.push_back(originate(step, key, crdt::Collect{}));
  }
  for (const Update& update : updates) step.persist(update);
  push(step, updates);
}

}  // namespace multi_leader
