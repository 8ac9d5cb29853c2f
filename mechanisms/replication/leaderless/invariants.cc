#include "mechanisms/replication/leaderless/invariants.h"

#include <algorithm>
#include <optional>

namespace leaderless {
namespace {

// How many of a server's writes are known to be replaced.
std::uint64_t count_replaced(const Versions::Writes& writes) {
  return writes.count - std::min<std::uint64_t>(writes.count, writes.values.size());
}

// How many of a server's writes the current values were entitled to replace. A write's context
// includes its predecessors' contexts, so values that were themselves replaced need not be checked.
std::uint64_t count_replaceable(const Versions& versions, core::NodeId server) {
  std::uint64_t most = 0;
  for (const auto& [by, writes] : versions.by_server)
    for (const Value& value : writes.values) most = std::max(most, value.seen.of(server));
  return most;
}

// The server with a dropped write that no other write was entitled to replace, if any. Counters
// that are stamps (server 0) have gaps, so for those only previously present values count as
// missing.
std::optional<core::NodeId> find_lost_write(const Versions& versions, const Versions* before,
                                            const clocks::VectorClock& deleted) {
  for (const auto& [server, writes] : versions.by_server)
    if (server != core::kNobody &&
        count_replaced(writes) > std::max(count_replaceable(versions, server), deleted.of(server)))
      return server;
  if (!before) return {};
  const auto was = before->by_server.find(core::kNobody);
  if (was == before->by_server.end() || was->second.values.empty()) return {};
  const auto now = versions.by_server.find(core::kNobody);
  const bool is_there =
      now != versions.by_server.end() && count_replaced(now->second) < was->second.count;
  if (is_there || count_replaceable(versions, core::kNobody) >= was->second.count) return {};
  return core::kNobody;
}

// Whether any value remains that this context knows to be deleted.
bool has_deleted_value(const Versions& versions, const clocks::VectorClock& deleted) {
  for (const auto& [server, writes] : versions.by_server) {
    std::uint64_t number = writes.count;
    for (const Value& value : writes.values)
      if (number-- <= deleted.of(server) && !value.gone) return true;
  }
  return false;
}

std::string name(const Replica& node) { return "node " + node.name_of(node.id()); }

// Guarantee 7.
std::string check_zones(const Replica& node, const std::string& key) {
  if (node.locations().empty()) return "";
  const auto zone_of = [&](core::NodeId id) { return node.locations().of(id); };
  const auto replicas =
      node.ring().preference_list(partitioning::position_of(key), node.settings().n);
  const auto copies_beside = [&](core::NodeId id) {
    return std::ranges::count(replicas, zone_of(id), zone_of);
  };
  for (const core::NodeId replica : replicas) {
    if (copies_beside(replica) == 1) continue;
    for (const auto& point : node.ring().points())
      if (copies_beside(point.node) == 0)
        return "copies are in different zones: " + key + " has several in " +
               location_text(zone_of(replica)) + " and none in " +
               location_text(zone_of(point.node));
  }
  return "";
}

}  // namespace

std::string Invariants::after(std::span<const Replica* const> replicas, std::size_t stepped) {
  summaries_.resize(replicas.size());
  for (std::size_t i = 0; i < replicas.size(); ++i)
    if (i != stepped && !replicas[i]) summaries_[i].missed = true;
  LastState& summary = summaries_[stepped];
  const Replica* node = replicas[stepped];
  if (!node) {
    summary.up = false;
    return "";
  }
  if (!summary.up) summary.expired = summary.operations = summary.answered = 0;
  facts_.by_clock = facts_.by_clock || node->settings().conflicts == ConflictResolution::newest;
  note_reads(*node, summary);
  std::string broken;
  const Candidates candidates = find_candidates(*node, summary);
  comparisons_ += candidates.keys.size() + candidates.hints.size();
  const auto changed_keys = diff_keys(summary.keys, node->keys(), candidates.keys);
  if (summary.up) broken = check_dropped_keys(replicas, *node, changed_keys);
  else if (node->is_in_engine()) broken = check_recovered_keys(*node, changed_keys);
  if (broken.empty()) broken = check_keys(*node, changed_keys);
  if (broken.empty()) broken = check_hints(replicas, stepped, candidates);
  if (broken.empty()) broken = check_answer(*node, summary);
  apply_changes(summary.keys, changed_keys);
  for (const auto& hint : candidates.hints) {
    summary.hints.erase(hint);
    if (const auto now = node->hints().find(hint); now != node->hints().end())
      summary.hints.insert(*now);
  }
  summary.changes = node->change_count();
  summary.up = true;
  summary.missed = false;
  summary.expired = node->expired_hint_count();
  summary.operations = node->last_operation_number();
  summary.answered = node->last_reply() ? node->last_reply()->operation : 0;
  return broken;
}

// A read must see everything that was acknowledged when it began.
void Invariants::note_reads(const Replica& node, const LastState& before) {
  // The read may have begun before a write that was acknowledged while this node could not be
  // inspected.
  if (node.last_operation_number() == before.operations || before.missed) return;
  const Request* request = node.request_of(node.last_operation_number());
  if (!request && node.last_reply() && node.last_reply()->operation == node.last_operation_number())
    request = &node.last_reply()->request;
  if (!request || request->function != Function::get) return;
  const auto it = facts_.acknowledged.find(request->key);
  if (it != facts_.acknowledged.end())
    facts_.reads[{node.id(), node.last_operation_number()}] = it->second;
}

// Comparing everything after each change would make the cost of a run quadratic in its length, so
// the node says what it has touched. It is not simply believed: everything is compared after a
// restart, and after as many changes as it has keys.
Invariants::Candidates Invariants::find_candidates(const Replica& node, LastState& before) {
  Candidates candidates;
  const auto& recent = node.recent_changes();
  const std::uint64_t unchecked = node.change_count() - before.changes;
  if (before.up && unchecked <= recent.size() &&
      node.change_count() < before.next_full_comparison) {
    for (std::size_t i = recent.size() - unchecked; i < recent.size(); ++i) {
      if (recent[i].first == core::kNobody) candidates.keys.insert(ring_key(recent[i].second));
      else candidates.hints.insert(recent[i]);
    }
    return candidates;
  }
  for (const auto& [place, versions] : before.keys) candidates.keys.insert(place);
  for (const auto& [place, versions] : node.keys()) candidates.keys.insert(place);
  for (const auto& [id, hint] : before.hints) candidates.hints.insert(id);
  for (const auto& [id, hint] : node.hints()) candidates.hints.insert(id);
  before.next_full_comparison = node.change_count() + node.keys().size() + node.hints().size() + 1;
  return candidates;
}

std::vector<Invariants::KeyChange> Invariants::diff_keys(const Keys& before, const Keys& now,
                                                         const std::set<RingKey>& candidates) {
  std::vector<KeyChange> changes;
  for (const RingKey& place : candidates) {
    KeyChange change{.place = &place, .before = nullptr, .now = nullptr};
    if (const auto found = before.find(place); found != before.end())
      change.before = &found->second;
    if (const auto found = now.find(place); found != now.end()) change.now = &found->second;
    const bool is_same =
        change.before && change.now ? *change.before == *change.now : change.before == change.now;
    if (!is_same) changes.push_back(change);
  }
  return changes;
}

void Invariants::apply_changes(Keys& keys, const std::vector<KeyChange>& changes) {
  for (const KeyChange& change : changes)
    if (change.now) keys[*change.place] = *change.now;
    else keys.erase(keys.find(*change.place));
}

// Guarantee 2, for the values that a node stores, whether it wrote them or received them.
std::string Invariants::check_keys(const Replica& node,
                                   const std::vector<KeyChange>& changes) const {
  if (facts_.by_clock) return "";
  for (const KeyChange& change : changes) {
    if (!change.now) continue;
    const std::string& key = change.place->second;
    const auto server = find_lost_write(*change.now, change.before, deleted_context(key));
    if (!server) continue;
    const std::string whose = *server == core::kNobody
                                  ? ""
                                  : " of node " + node.name_of(*server & ((1u << kNameBits) - 1));
    return "no value is dropped that no write has replaced: " + name(node) +
           " does not have a write" + whose + " to " + key +
           " any more, and none of its values supersedes it";
  }
  return "";
}

// A key that is missing altogether proves nothing, since the disk may have been replaced.
std::string Invariants::check_recovered_keys(const Replica& node,
                                             const std::vector<KeyChange>& changes) {
  for (const auto& [place, before, now] : changes)
    if (before && now && !is_deleted(*before) && !now->context().covers(before->context()))
      return "a crash loses no write that was stored: " + name(node) +
             " has recovered an old version of " + place->second;
  return "";
}

bool Invariants::has_seen_versions(const Replica& node, const std::string& key,
                                   const Versions& versions) const {
  clocks::VectorClock context;
  if (const auto it = facts_.given_up.find({node.id(), key}); it != facts_.given_up.end())
    context = it->second;
  if (const Versions* stored = node.find(key)) context.merge(stored->context());
  return context.covers(versions.context());
}

clocks::VectorClock Invariants::deleted_context(const std::string& key) const {
  const auto it = facts_.deleted.find(key);
  return it == facts_.deleted.end() ? clocks::VectorClock{} : it->second;
}

// A reader need not see deleted values whose tombstones are gone.
void Invariants::note_deletion(const std::string& key, const clocks::VectorClock& deleted) {
  facts_.deleted[key].merge(deleted);
  const auto forget = [&deleted](ClusterHistory::AcknowledgedWrites& acknowledged) {
    for (auto& entry : acknowledged)
      std::erase_if(entry.second.counts, [&deleted](const auto& count) {
        return count.second <= deleted.of(count.first);
      });
  };
  if (const auto it = facts_.acknowledged.find(key); it != facts_.acknowledged.end())
    forget(it->second);
  for (auto& read : facts_.reads) forget(read.second);
}

// Guarantees 5 and 6, using the node's view of the ring. Nodes that cannot be inspected are
// skipped.
std::string Invariants::check_dropped_keys(std::span<const Replica* const> replicas,
                                           const Replica& node,
                                           const std::vector<KeyChange>& changes) {
  for (const KeyChange& change : changes) {
    if (change.now) continue;
    const std::string& key = change.place->second;
    const Versions& versions = *change.before;
    const clocks::VectorClock had = versions.context();
    const bool deletion = is_deleted(versions);
    if (deletion) note_deletion(key, had);
    facts_.given_up[{node.id(), key}].merge(had);
    const auto owners = node.ring().preference_list(change.place->first, node.settings().n);
    for (const Replica* other : replicas) {
      if (!other || other == &node || !contains_node(owners, other->id())) continue;
      const Versions* stored = other->find(key);
      if (deletion && stored && has_deleted_value(*stored, had))
        return "a deletion is forgotten only when nobody who keeps the key has anything older: " +
               name(node) + " forgot that " + key + " was deleted, and " + name(*other) +
               " still has a value";
      if (!deletion && !has_seen_versions(*other, key, versions))
        return "a key is given up only when all that keep it have it: " + name(node) + " gave up " +
               key + ", and " + name(*other) + " is missing some of its data";
    }
  }
  return "";
}

// Guarantee 3. A hint may be dropped once its target has it, or once it has expired.
std::string Invariants::check_hints(std::span<const Replica* const> replicas, std::size_t stepped,
                                    const Candidates& candidates) const {
  const Replica& node = *replicas[stepped];
  const LastState& before = summaries_[stepped];
  std::uint64_t gone = 0;
  std::string example;
  for (const auto& whose : candidates.hints) {
    if (!before.hints.contains(whose)) continue;
    const Hint& hint = before.hints.at(whose);
    const auto now = node.hints().find(whose);
    if (now != node.hints().end() && now->second.versions.context().covers(hint.versions.context()))
      continue;
    const auto owner = std::find_if(replicas.begin(), replicas.end(), [&](const Replica* replica) {
      return replica && replica->id() == whose.first;
    });
    if (owner == replicas.end()) continue;  // It may have had it before it went down.
    if (has_seen_versions(**owner, whose.second, hint.versions)) continue;
    // A node without the deleted value need not keep an expired tombstone.
    const Versions* stored = (*owner)->find(whose.second);
    if (is_deleted(hint.versions) &&
        !(stored && has_deleted_value(*stored, hint.versions.context())))
      continue;
    ++gone;
    example = whose.second + " for " + node.name_of(whose.first);
  }
  if (gone <= node.expired_hint_count() - before.expired) return "";
  return "no hint is lost before it expires: " + name(node) + " no longer has the hint for " +
         example;
}

// Guarantee 1, and guarantee 2 for responses: a client that gets a value's context without the
// value will overwrite it.
std::string Invariants::check_answer(const Replica& node, const LastState& before) {
  if (!node.last_reply() || node.last_reply()->operation == before.answered) return "";
  const SentReply& answer = *node.last_reply();
  const auto read = facts_.reads.find({node.id(), answer.operation});
  const ClusterHistory::AcknowledgedWrites must_see =
      read == facts_.reads.end() ? ClusterHistory::AcknowledgedWrites{} : read->second;
  std::erase_if(facts_.reads, [&](const auto& entry) {
    return entry.first.first == node.id() &&
           (entry.first.second == answer.operation || !node.request_of(entry.first.second));
  });
  if (answer.reply.status != Status::ok) return "";
  const std::string& key = answer.request.key;
  const clocks::VectorClock context = answer.reply.versions.context();
  if (!facts_.by_clock && find_lost_write(answer.reply.versions, nullptr, deleted_context(key)))
    return "a context covers only what comes with it: " + name(node) + " answered a request for " +
           key + " without a value that its context covers";
  if (std::string broken = check_zones(node, key); !broken.empty()) return broken;
  if (node.settings().quorum == QuorumMode::sloppy) return "";
  if (answer.request.function != Function::get) {
    facts_.acknowledged[key][{answer.ring, answer.n, answer.needed}].merge(context);
    return "";
  }
  for (const auto& [quorum, required] : must_see) {
    const auto& [ring, n, w] = quorum;
    if (ring != answer.ring || n != answer.n || answer.needed + w <= n || context.covers(required))
      continue;
    if (node.settings().quorum == QuorumMode::local)
      return "a local quorum sees every write acknowledged in its region: " + name(node) +
             " read " + key + " and missed one";
    return "with R + W > N a read sees every acknowledged write: " + name(node) + " read " + key +
           " with R = " + std::to_string(answer.needed) +
           " and missed a write with W = " + std::to_string(w);
  }
  return "";
}

}  // namespace leaderless
