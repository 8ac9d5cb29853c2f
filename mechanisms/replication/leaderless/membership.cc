// Section 4.8.1: an operator changes the ring membership, and gossip spreads the change. A node
// joins or leaves in two steps, so that it is asked for keys only while it has them (4.9).
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/replication/leaderless/replica.h"

namespace leaderless {

void Replica::rebuild_rings() {
  const core::Locations zones = settings_.flaws.ring_ignores_zones ? core::Locations{} : locations_;
  ring_ = next_ = partitioning::Ring(points_, zones);
  ring_digest_ = members_digest_ = 0;
  owners_ = {{}, points_, {}};
  bool changing = false;
  for (const auto& [node, member] : members_) {
    changing = changing || member.standing == MemberState::joining ||
               member.standing == MemberState::leaving;
    if (member.standing == MemberState::in || member.standing == MemberState::leaving) {
      ring_.join(node);
      owners_.nodes.push_back(node);
      if (!zones.empty()) owners_.zones.push_back(zones.of(node));
      ring_digest_ = core::fingerprint(ring_digest_, std::uint64_t{node});
    }
    members_digest_ = core::fingerprint(members_digest_, member.change);
  }
  next_ = ring_;
  for (const auto& [node, member] : members_) {
    if (member.standing == MemberState::joining) next_.join(node);
    if (member.standing == MemberState::leaving) next_.leave(node);
  }
  build_merkle_trees();
  // Confirmations were based on the old ring: those nodes may have dropped the keys since.
  offers_.clear();
  batches_.clear();
  handed_over_.clear();
  for (const auto& [place, versions] : keys_)
    if (changing || !tree_of(place.first) || is_deleted(versions)) offers_.try_emplace(place);
}

std::size_t Replica::ring_member_count() const {
  return static_cast<std::size_t>(
      std::count_if(members_.begin(), members_.end(), [](const auto& entry) {
        return entry.second.standing == MemberState::in ||
               entry.second.standing == MemberState::leaving;
      }));
}

// Returns the reason if refused, or an empty string.
std::string Replica::join_or_leave(Step& step, bool join) {
  const MemberState now = member_state();
  if (join && now != MemberState::out)
    return names_.of(id_) + " is " + std::string(core::name_of(now)) +
           (now == MemberState::in ? " already" : "");
  if (!join && (now == MemberState::out || now == MemberState::leaving))
    return names_.of(id_) + " is " + std::string(core::name_of(now)) + " already";
  std::size_t others = 0;
  for (const auto& [node, member] : members_)
    others += node != id_ && member.standing == MemberState::in ? 1 : 0;
  if (now == MemberState::in && others < settings_.n)
    return "each key is stored on " + core::text(settings_.n) + " nodes, but only " +
           std::to_string(others) + " others are on the ring";
  // A node that has not finished joining has nothing to hand over.
  set_member_state(step, join                          ? MemberState::joining
                         : now == MemberState::joining ? MemberState::out
                                                       : MemberState::leaving);
  return "";
}

void Replica::set_member_state(Step& step, MemberState state) {
  Member& mine = members_[id_];
  mine.standing = state;
  ++mine.change;
  step.persist(SaveMember{mine});
  step.log(names_.of(id_) + " is " + std::string(core::name_of(state)));
  rebuild_rings();
  // Nodes that miss this learn it by gossip.
  for (const core::NodeId peer : peers_) step.send(peer, membership_history());
  schedule_gossip(step);
  offer_keys(step);
  report_metrics(step);
}

// Only members that have ever changed: all nodes know the rest from the start.
Members Replica::membership_history() const {
  Members history;
  for (const auto& [node, member] : members_)
    if (member.change > 0) history.history.push_back(member);
  return history;
}

// There is nothing to gossip until the first join or leave.
void Replica::schedule_gossip(Step& step) {
  if (!membership_history().history.empty())
    step.set_timer(TimerKind::gossip, settings_.gossip_every);
}

void Replica::gossip(Step& step) {
  if (!peers_.empty()) step.send(peers_[step.rng->below(peers_.size())], membership_history());
}

void Replica::on_message(Step& step, core::NodeId from, const Members& m) {
  on_peer_contact(step, from);
  bool learned = false;
  std::map<core::NodeId, std::uint64_t> theirs;
  for (const Member& member : m.history) {
    theirs[member.node] = member.change;
    const auto mine = members_.find(member.node);
    if (mine == members_.end() || member.change <= mine->second.change) continue;
    mine->second = member;
    step.persist(SaveMember{member});
    step.log(names_.of(member.node) + " is " + std::string(core::name_of(member.standing)));
    learned = true;
  }
  bool knows_more = false;
  for (const auto& [node, member] : members_)
    knows_more = knows_more || member.change > theirs[node];
  if (knows_more) step.send(from, membership_history());
  if (!learned) return;
  rebuild_rings();
  schedule_gossip(step);
  offer_keys(step);
  report_metrics(step);
}

// The current owners of the keys that this node is taking over.
std::set<core::NodeId> Replica::transfer_sources() const {
  std::set<core::NodeId> sources;
  // Every key range with the same old and new owners ends at a point of one of the two rings.
  for (const auto* ring : {&ring_, &next_})
    for (const auto& point : ring->points()) {
      if (!contains_node(next_.preference_list(point.at, settings_.n), id_)) continue;
      for (const core::NodeId node : ring_.preference_list(point.at, settings_.n))
        sources.insert(node);
    }
  return sources;
}

// The second step, once nothing is left to hand over.
void Replica::maybe_finish_join_or_leave(Step& step) {
  if (member_state() == MemberState::joining) {
    for (const core::NodeId node : transfer_sources())
      if (node != id_ && handed_over_.count(node) == 0) return;
    return set_member_state(step, MemberState::in);
  }
  if (member_state() != MemberState::leaving || next_.arc_count() == 0) return;
  for (const auto& [place, confirmed] : offers_)
    if (transfer_plan(place, keys_.at(place), step.now).why == TransferPlan::Reason::hand_over)
      return;
  set_member_state(step, MemberState::out);
}

void Replica::on_message(Step& step, core::NodeId from, const HandedOver& m) {
  on_peer_contact(step, from);
  // A different ring would mean different keys.
  if (member_state() != MemberState::joining || m.members != members_digest_) return;
  handed_over_.insert(from);
  maybe_finish_join_or_leave(step);
}

}  // namespace leaderless
