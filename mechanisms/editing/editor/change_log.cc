#include "mechanisms/editing/editor/change_log.h"

#include <algorithm>

namespace editing {

bool ChangeLog::is_deliverable(const Stamp& stamp) const {
  return peers.contains(stamp.author) && !stamp.is_in(version) && version.covers(stamp.context);
}

void ChangeLog::append(const Change& change) {
  changes.push_back(change);
  version.tick(change.stamp.author);
  if (!peers.contains(change.stamp.author)) return;
  Version of_author = change.stamp.context;
  of_author.tick(change.stamp.author);
  acknowledge(change.stamp.author, of_author);
}

void ChangeLog::acknowledge(core::NodeId peer, const Version& its_version) {
  Peer& state = peers.at(peer);
  state.acknowledged.merge(its_version);
  state.sent.merge(its_version);
  if (state.acknowledged.of(peer) <= version.of(peer)) state.settled = state.acknowledged;
}

std::vector<Change> ChangeLog::take_unsent(core::NodeId peer) {
  constexpr std::size_t kBatch = 128;
  Version& sent = peers.at(peer).sent;
  std::vector<Change> batch;
  for (const Change& change : changes) {
    if (change.stamp.is_in(sent)) continue;
    sent.tick(change.stamp.author);
    batch.push_back(change);
    if (batch.size() == kBatch) break;
  }
  return batch;
}

void ChangeLog::presume_unacknowledged_lost() {
  for (auto& [id, peer] : peers) peer.sent = peer.acknowledged;
}

bool ChangeLog::everybody_has(const Version& wanted) const {
  return std::ranges::all_of(
      peers, [&](const auto& peer) { return peer.second.acknowledged.covers(wanted); });
}

bool ChangeLog::is_only_here(const Stamp& stamp) const {
  const auto has_it = [&](const auto& peer) { return stamp.is_in(peer.second.acknowledged); };
  return !peers.empty() && std::ranges::none_of(peers, has_it);
}

Version ChangeLog::stable_version() const {
  Version stable;
  for (auto [author, count] : version.counts) {
    for (const auto& [id, peer] : peers) count = std::min(count, peer.settled.of(author));
    if (count > 0) stable.counts[author] = count;
  }
  return stable;
}

}  // namespace editing
