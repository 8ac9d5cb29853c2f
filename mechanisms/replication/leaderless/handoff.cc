// Section 4.6: failure detection, and hints for nodes that are down. There is no oracle: a node
// that does not respond in time is suspected, skipped for a while, and then probed again.
#include "mechanisms/replication/leaderless/replica.h"

namespace leaderless {

void Replica::on_peer_contact(Step& step, core::NodeId peer) {
  last_contact_[peer] = step.now;
  const auto waits = [peer](const PendingForward& passing) { return passing.to == peer; };
  for (const PendingForward& passing : passing_)
    if (waits(passing))
      step.send(peer, Forward{.client = passing.client, .request = passing.request});
  std::erase_if(passing_, waits);
  const bool was_watched = watched_.erase(peer) > 0, was_suspected = suspicions_.erase(peer) > 0;
  if (was_watched || was_suspected) step.cancel_timer(TimerKind::probe, peer);
  if (!was_suspected) return;
  step.log(names_.of(peer) + " is back");
  deliver_hints(step, peer);
  report_metrics(step);
}

void Replica::suspect(Step& step, core::NodeId peer) {
  if (suspects(peer)) return;
  watched_.erase(peer);
  suspicions_[peer] = settings_.suspect;
  step.set_timer(TimerKind::probe, peer, settings_.suspect);
  step.log("suspects " + names_.of(peer));
  report_metrics(step);
  // Requests that were waiting for it go to the next replica.
  std::vector<PendingForward> waited;
  for (auto it = passing_.begin(); it != passing_.end();) {
    if (it->to == peer) waited.push_back(*it);
    it = it->to == peer ? passing_.erase(it) : it + 1;
  }
  for (const PendingForward& passing : waited)
    coordinate(step, passing.client, passing.request, false);
}

void Replica::ping_peer(Step& step, core::NodeId peer) {
  if (suspects(peer) || !watched_.insert(peer).second) return;
  step.send(peer, Ping{});
  step.set_timer(TimerKind::probe, peer, settings_.timeout);
}

void Replica::on_probe_timer(Step& step, core::NodeId peer) {
  if (watched_.count(peer) != 0) return suspect(step, peer);
  const auto it = suspicions_.find(peer);
  if (it == suspicions_.end()) return;
  step.send(peer, Ping{});
  it->second = std::min(2 * it->second, settings_.max_suspect);
  step.set_timer(TimerKind::probe, peer, it->second);
}

void Replica::on_message(Step& step, core::NodeId from, const Ping&) {
  on_peer_contact(step, from);
  step.send(from, Pong{});
}

void Replica::on_message(Step& step, core::NodeId from, const Pong&) {
  on_peer_contact(step, from);
}

void Replica::store_hint(Step& step, core::NodeId owner, const std::string& key,
                         const Versions& versions) {
  Hint& hint = hints_[{owner, key}];
  hint.versions.sync(versions);
  hint.since = step.now;
  note_change({owner, key});
  if (!settings_.flaws.forget_hints)
    step.persist(
        SaveHint{.owner = owner, .key = key, .versions = hint.versions, .since = hint.since});
  step.count(kHintsCreated);
}

void Replica::deliver_hints(Step& step, core::NodeId owner) {
  for (auto it = hints_.lower_bound({owner, ""}); it != hints_.end() && it->first.first == owner;
       ++it)
    step.send(owner, Handoff{.key = it->first.second, .versions = it->second.versions});
}

void Replica::on_message(Step& step, core::NodeId from, const Handoff& m) {
  on_peer_contact(step, from);
  requested_keys_.erase(m.key);
  merge_versions(step, m.key, m.versions);
  step.send(from, HandedOff{.key = m.key, .digest = digest_of(m.key, m.versions)});
  report_metrics(step);
}

void Replica::on_message(Step& step, core::NodeId from, const HandedOff& m) {
  on_peer_contact(step, from);
  on_key_confirmed(step, from, m.key, m.digest);
  const auto it = hints_.find({from, m.key});
  if (it == hints_.end() || digest_of(m.key, it->second.versions) != m.digest) return;
  hints_.erase(it);
  note_change({from, m.key});
  step.persist(DropHint{.owner = from, .key = m.key});
  step.count(kHintsDelivered);
  report_metrics(step);
}

void Replica::expire_hints(Step& step) {
  for (auto it = hints_.begin(); it != hints_.end();) {
    if (step.now - it->second.since < settings_.hint_expiry) {
      ++it;
      continue;
    }
    step.persist(DropHint{.owner = it->first.first, .key = it->first.second});
    step.count(kHintsExpired);
    ++hints_expired_;
    note_change(it->first);
    it = hints_.erase(it);
  }
}

}  // namespace leaderless
