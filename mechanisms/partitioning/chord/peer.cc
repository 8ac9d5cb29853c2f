// Keeping the ring together (Stoica et al., figure 7 and 5.2).
#include "mechanisms/partitioning/chord/peer.h"

namespace chord {

Peer::Peer(const core::Roster& roster, const Settings& settings, Durable durable)
    : roster_(roster),
      settings_(settings),
      queue_(settings.requests),
      table_{.self = roster.self, .successors = roster.peers},
      disk_(std::move(durable)) {
  table_.forget(roster.self);
  std::ranges::sort(table_.successors, {},
                    [&](core::NodeId peer) { return point_of(peer) - point_of(roster.self); });
  if (table_.successors.size() > kSuccessors) table_.successors.resize(kSuccessors);
}

void Peer::start(Step& step) {
  queue_.start(step);
  step.set_timer(TimerKind::stabilize, step.rng->between({}, settings_.stabilize));
  repair(step);
}

void Peer::on_settings(Step& step, const Settings& settings) {
  if (settings.stabilize != settings_.stabilize)
    step.set_timer(TimerKind::stabilize, settings.stabilize);
  if (!settings.fingers) table_.fingers.clear();
  settings_ = settings;
  queue_.set(step, settings.requests);
}

void Peer::stabilize(Step& step) {
  ask_successor(step);
  fix_next_finger(step);
  step.set_timer(TimerKind::stabilize, settings_.stabilize);
}

void Peer::ask_successor(Step& step) {
  if (table_.successors.empty() || asked_successor_ != core::kNobody) return;
  asked_successor_ = table_.successor();
  step.send(asked_successor_, Stabilize{});
  step.set_timer(TimerKind::successor, settings_.timeout);
}

void Peer::on_message(Step& step, core::NodeId from, const Stabilize&) {
  if (!is_other_peer(from)) return;
  step.send(from, Neighbors{.predecessor = table_.predecessor, .successors = table_.successors});
  if (table_.successors.empty()) add_successor(from);
  if (table_.predecessor == core::kNobody || is_between(from, table_.predecessor, table_.self))
    table_.predecessor = from;
  if (from == table_.predecessor)
    step.set_timer(TimerKind::predecessor, settings_.stabilize + settings_.timeout);
}

void Peer::on_message(Step& step, core::NodeId from, const Neighbors& m) {
  if (from != asked_successor_) return;
  asked_successor_ = core::kNobody;
  step.cancel_timer(TimerKind::successor);
  if (from != table_.successor()) return;
  table_.successors = {from};
  for (const core::NodeId next : m.successors) {
    if (!is_other_peer(next) || table_.successors.size() == kSuccessors) continue;
    if (is_between(next, table_.successors.back(), table_.self) || settings_.flaws.wrap_successors)
      table_.successors.push_back(next);
  }
  if (!is_other_peer(m.predecessor)) return;
  if (is_between(m.predecessor, table_.self, from) || settings_.flaws.adopt_any_successor) {
    add_successor(m.predecessor);
    ask_successor(step);
  }
}

// From the farthest finger to the last that passes the successor. Then it joins again through a
// random peer: stabilization alone never unites the rings that a partition has left.
void Peer::fix_next_finger(Step& step) {
  const Point here = point_of(table_.self), target = here + (Point{1} << next_finger_);
  if (settings_.fingers && !Arc{here, point_of(table_.successor())}.contains(target))
    return begin_lookup(step, {.point = target, .finger = next_finger_--});
  table_.fingers.erase(table_.fingers.begin(), table_.fingers.upper_bound(next_finger_));
  next_finger_ = kBits - 1;
  begin_lookup(step, {.point = here + 1}, roster_.peers[step.rng->below(roster_.peers.size())]);
}

void Peer::on_finger_found(int bit, core::NodeId owner) {
  if (owner == table_.self) return;
  if (is_between(owner, table_.self, table_.successor())) add_successor(owner);
  if (bit > 0 && settings_.fingers) table_.fingers[bit] = owner;
}

void Peer::add_successor(core::NodeId peer) {
  if (table_.successors.size() == kSuccessors) table_.successors.pop_back();
  table_.successors.insert(table_.successors.begin(), peer);
}

bool Peer::is_other_peer(core::NodeId peer) const {
  return peer != table_.self && std::ranges::binary_search(roster_.peers, peer);
}

void Peer::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::stabilize:
      return stabilize(step);
    case TimerKind::successor:
      if (asked_successor_ == core::kNobody) return;
      step.log("passes over its successor " + roster_.names.of(asked_successor_));
      table_.forget(std::exchange(asked_successor_, core::kNobody));
      return ask_successor(step);
    case TimerKind::predecessor:
      table_.predecessor = core::kNobody;
      return;
    case TimerKind::hop:
      return on_hop_timeout(step, timer.key);
    case TimerKind::repair:
      return repair(step);
  }
}

void Peer::on_timer(Step& step, core::Timer<serving::QueueTimer> timer) {
  switch (timer.kind) {
    case serving::QueueTimer::served:
      return serve(step, timer.key);
    case serving::QueueTimer::turn:
      return queue_.on_delay_elapsed(step, timer.key);
    case serving::QueueTimer::measure:
      return report_metrics(step);
  }
}

void Peer::report_metrics(Step& step) {
  queue_.report_metrics(step);
  step.gauge(kKnownPeers, static_cast<double>(table_.known_peers().size()));
  step.gauge(kItems, static_cast<double>(disk_.items.size()));
  shown_.predecessor = table_.predecessor;
  shown_.successors = table_.successors;
  shown_.items = disk_.items.size();
  shown_.fingers.clear();
  for (const auto& [bit, finger] : table_.fingers) shown_.fingers.push_back(finger);
}

core::Picture picture(const Insides& shown) {
  core::Picture all{.keys = core::KeysSummary{.count = shown.items}};
  if (shown.last_route.empty()) return all;
  core::FileGroup& route = all.files.emplace_back();
  route = {.name = shown.last_key, .note = core::counted(shown.last_route.size() - 1, "hop")};
  for (const std::string& peer : shown.last_route) route.files.push_back({peer, "asked"});
  route.files.back() = {shown.last_route.back(), "has it", core::FileView::State::recovered};
  return all;
}

std::string Peer::Invariants::after(std::span<const Peer* const> all, std::size_t stepped) {
  if (all[stepped] == nullptr) return "";
  const RoutingTable& table = all[stepped]->table_;
  const core::NodeNames& names = all[stepped]->roster_.names;
  for (std::size_t i = 1; i < table.successors.size(); ++i)
    if (!is_between(table.successors[i], table.successors[i - 1], table.self))
      return "Successors are in ring order: " + names.of(table.self) + " lists " +
             names.of(table.successors[i]) + " after " + names.of(table.successors[i - 1]);
  return "";
}

}  // namespace chord
