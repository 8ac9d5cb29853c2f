// Section 4.7: local storage, and how two nodes use hash trees to find and repair their
// differences.
#include <algorithm>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/replication/leaderless/replica.h"

namespace leaderless {
namespace {

void drop_all_but_one(Versions& versions) {
  bool found = false;
  for (auto& [server, writes] : versions.by_server) {
    writes.values.resize(found ? 0 : std::min<std::size_t>(writes.values.size(), 1));
    found = found || !writes.values.empty();
  }
}

}  // namespace

const Versions* Replica::find(const std::string& key) const {
  const auto it = keys_.find(ring_key(key));
  return it == keys_.end() ? nullptr : &it->second;
}

// Merges in new versions. Returns false if all were already known.
bool Replica::merge_versions(Step& step, const std::string& key, const Versions& versions) {
  const RingKey place = ring_key(key);
  // An expired tombstone for a key that is absent here has nothing to delete. Without this check,
  // two nodes that remove it at different times would keep restoring it to each other.
  if (keys_.count(place) == 0 && is_tombstone_expired(key, versions, step.now)) return false;
  const auto [it, is_new] = keys_.try_emplace(place);
  Versions merged = it->second;
  merged.sync(versions);
  if (settings_.flaws.drop_siblings) drop_all_but_one(merged);
  if (!is_new && merged == it->second) return false;
  const Digest before = is_new ? 0 : digest_of(key, it->second);
  siblings_ += sibling_count(merged) - sibling_count(it->second);
  tombstones_ += (is_deleted(merged) ? 1 : 0) - (is_deleted(it->second) ? 1 : 0);
  it->second = std::move(merged);
  note_change({core::kNobody, key});
  MerkleTree* tree = tree_of(place.first);
  if (tree) tree->update_key(place.first, before, digest_of(key, it->second));
  if (!tree || is_deleted(it->second)) offers_.try_emplace(place);
  report_key(key, it->second);
  save_key(step, key, it->second);
  step.report_stored(key, joined_siblings(it->second).value_or(""));
  return true;
}

void Replica::report_key(const std::string& key, const Versions& versions) {
  constexpr std::size_t kMaxKeys = 8, kMaxLetters = 12;
  std::erase_if(newest_, [&](const core::KeyState& key_state) { return key_state.key == key; });
  if (newest_.size() == kMaxKeys) {
    // Keys with siblings need resolving, so they stay on display longer.
    const auto plain =
        std::find_if(newest_.begin(), newest_.end(),
                     [](const core::KeyState& key_state) { return key_state.values.size() < 2; });
    newest_.erase(plain != newest_.end() ? plain : newest_.begin());
  }
  core::KeyState& shown = newest_.emplace_back();
  shown.key = key;
  for (const auto& [server, writes] : versions.by_server) {
    shown.writes += writes.count;
    for (std::size_t i = 0; i < writes.values.size(); ++i)
      shown.values.push_back(
          {writes.values[i].gone ? "deleted" : core::abbreviate(writes.values[i].text, kMaxLetters),
           server & ((core::NodeId{1} << kNameBits) - 1), writes.count - i});
  }
}

void Replica::build_merkle_trees() {
  trees_.clear();
  for (std::size_t i = 0; i < ring_.arc_count(); ++i) {
    const partitioning::Arc arc = ring_.arc(i);
    const auto owners = ring_.preference_list(arc.until, settings_.n);
    if (contains_node(owners, id_)) trees_.emplace(arc.until, MerkleTree(arc));
  }
  siblings_ = tombstones_ = 0;
  for (const auto& [place, versions] : keys_) {
    if (MerkleTree* tree = tree_of(place.first))
      tree->update_key(place.first, 0, digest_of(place.second, versions));
    siblings_ += sibling_count(versions);
    tombstones_ += is_deleted(versions) ? 1 : 0;
  }
}

MerkleTree* Replica::tree_of(partitioning::Position at) {
  if (ring_.arc_count() == 0) return nullptr;
  const auto it = trees_.find(ring_.arc(ring_.arc_of(at)).until);
  return it == trees_.end() ? nullptr : &it->second;
}

std::vector<RingKey> Replica::keys_in_arc(const partitioning::Arc& arc) const {
  std::vector<RingKey> keys;
  // Clockwise from just past `after`, wrapping around at the end of the ring.
  auto it = keys_.upper_bound({arc.after, std::string()});
  while (it != keys_.end() && it->first.first == arc.after) ++it;
  for (std::size_t met = 0; met < keys_.size(); ++met, ++it) {
    if (it == keys_.end()) it = keys_.begin();
    if (!arc.contains(it->first.first)) break;
    keys.push_back(it->first);
  }
  return keys;
}

void Replica::start_anti_entropy(Step& step, core::NodeId peer) {
  step.count(kSyncRounds);
  for (const auto& [until, tree] : trees_) {
    const auto owners = ring_.preference_list(until, settings_.n);
    if (!contains_node(owners, peer)) continue;
    send_counted(step, peer,
                 Compare{.arc = tree.arc(), .level = 0, .parts = {{0, tree.digest(0, 0)}}});
  }
}

void Replica::on_message(Step& step, core::NodeId from, const Compare& m) {
  on_peer_contact(step, from);
  const auto it = trees_.find(m.arc.until);
  // Not our arc, or the sender has a different view of the ring.
  if (it == trees_.end() || it->second.arc() != m.arc || m.level > it->second.levels()) return;
  const MerkleTree& tree = it->second;
  const auto differing = tree.differing_nodes(m.level, m.parts);
  if (differing.empty()) return;
  if (m.level < tree.levels())
    return send_counted(
        step, from,
        Compare{.arc = m.arc, .level = m.level + 1, .parts = tree.children(m.level, differing)});
  LeafKeys answer{.arc = m.arc, .leaves = differing, .keys = {}};
  for (const std::uint64_t leaf : differing)
    if (const auto part = tree.leaf(leaf))
      for (const RingKey& place : keys_in_arc(*part))
        answer.keys.push_back({place.second, digest_of(place.second, keys_.at(place))});
  send_counted(step, from, answer);
}

void Replica::on_message(Step& step, core::NodeId from, const LeafKeys& m) {
  on_peer_contact(step, from);
  const auto it = trees_.find(m.arc.until);
  if (it == trees_.end() || it->second.arc() != m.arc) return;
  std::map<std::string, Digest> theirs;
  for (const auto& [key, digest] : m.keys) theirs[key] = digest;
  RequestKeys want;
  for (const auto& [key, digest] : theirs)
    if (!find(key)) want.keys.push_back(key);
  for (const std::uint64_t leaf : m.leaves) {
    const auto part = it->second.leaf(leaf);
    if (!part) continue;
    for (const RingKey& place : keys_in_arc(*part)) {
      const Versions& mine = keys_.at(place);
      const auto other = theirs.find(place.second);
      if (other == theirs.end() || other->second != digest_of(place.second, mine))
        send_counted(step, from, Repair{.key = place.second, .versions = mine});
    }
  }
  if (!want.keys.empty()) send_counted(step, from, want);
}

void Replica::on_message(Step& step, core::NodeId from, const RequestKeys& m) {
  on_peer_contact(step, from);
  for (const auto& key : m.keys)
    if (const Versions* versions = find(key))
      send_counted(step, from, Repair{.key = key, .versions = *versions});
}

void Replica::on_message(Step& step, core::NodeId from, const Repair& m) {
  on_peer_contact(step, from);
  if (merge_versions(step, m.key, m.versions)) step.count(kSyncKeys);
  const Versions* mine = find(m.key);
  if (mine && *mine != m.versions) {
    // Only if the sender would learn from it. Two forged values of one write never merge, and would
    // go back and forth forever.
    Versions theirs = m.versions;
    theirs.sync(*mine);
    if (theirs != m.versions) send_counted(step, from, Repair{.key = m.key, .versions = *mine});
  }
  report_metrics(step);
}

void Replica::report_metrics(Step& step) {
  step.gauge(kKeys, static_cast<double>(keys_.size()));
  step.gauge(kSiblings, static_cast<double>(siblings_));
  step.gauge(kHints, static_cast<double>(hints_.size()));
  step.gauge(kSuspected, static_cast<double>(suspicions_.size()));
  step.gauge(kOnRing, static_cast<double>(ring_member_count()));
  step.gauge(kTombstones, static_cast<double>(tombstones_));
  step.gauge(kOffered, static_cast<double>(offers_.size()));
}

}  // namespace leaderless
