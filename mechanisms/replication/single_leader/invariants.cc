#include "mechanisms/replication/single_leader/invariants.h"

#include "mechanisms/core/codec.h"
#include "mechanisms/core/fingerprint.h"

namespace single_leader {
namespace {

std::string name(const Replica& node) { return node.names().display_name(node.id()); }

Fingerprint extend_fingerprint(Fingerprint before, const Entry& entry) {
  const core::Bytes bytes = core::encode(entry);
  return core::fingerprint(
      before, std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
}

// Updates the fingerprints from the log. Returns the first new index.
Index update_fingerprints(ClusterHistory& facts, const Log& log, LogFingerprints& s) {
  const bool known_base =
      s.seen && s.covers(log.base()) && s.epochs[log.base() - s.base] == log.epoch(log.base());
  s.seen = true;
  s.version = log.change_count();
  if (!known_base) {
    // The log restarts after a snapshot, whose entries were seen in some log.
    const auto it = facts.prints.find({log.epoch(log.base()), log.base()});
    s.anchored = log.base() == 0 || it != facts.prints.end();
    s.prints = {it == facts.prints.end() ? 0 : it->second};
    s.epochs = {log.epoch(log.base())};
    s.base = log.base();
  } else if (log.base() > s.base) {
    const auto gone = static_cast<std::ptrdiff_t>(log.base() - s.base);
    s.prints.erase(s.prints.begin(), s.prints.begin() + gone);
    s.epochs.erase(s.epochs.begin(), s.epochs.begin() + gone);
    s.base = log.base();
  }
  Index same = std::min(s.last(), log.last());
  while (same > s.base && s.epochs[same - s.base] != log.at(same).epoch) --same;
  s.prints.resize(same - s.base + 1);
  s.epochs.resize(same - s.base + 1);
  for (Index i = same + 1; i <= log.last(); ++i) {
    s.prints.push_back(extend_fingerprint(s.prints.back(), log.at(i)));
    s.epochs.push_back(log.at(i).epoch);
    if (const auto* promoted = std::get_if<PromotionEntry>(&log.at(i).payload)) {
      facts.consulted[log.at(i).epoch] = promoted->consulted;
      facts.ended[log.at(i).epoch] = promoted->ended;
    }
  }
  return same + 1;
}

// Entries that every log has compacted long ago are never compared again.
void forget_compacted(ClusterHistory& facts, const std::vector<LogFingerprints>& logs) {
  constexpr Index kMargin = 1000;  // A disk may lose its last snapshot.
  Index base = ~Index{0};
  for (const LogFingerprints& log : logs)
    if (!log.prints.empty()) base = std::min(base, log.base);
  for (auto* const known : {&facts.prints, &facts.data})
    while (!known->empty() && known->begin()->first.index + kMargin < base)
      known->erase(known->begin());
}

// --- State invariants.

std::string check_single_primary(ClusterHistory& facts, const Replica& node) {
  if (!node.is_primary()) return "";
  const auto [it, fresh] = facts.primaries.emplace(node.epoch(), node.id());
  if (it->second == node.id()) return "";
  return "One primary an epoch: " + node.names().display_name(it->second) + " and " + name(node) +
         " both led epoch " + std::to_string(node.epoch());
}

std::string check_fencing(const Replica& node) {
  if (!node.is_primary() || node.highest_epoch() <= node.epoch()) return "";
  return "Fencing: " + name(node) + " is still acting as the primary of epoch " +
         std::to_string(node.epoch()) + ", although it has seen epoch " +
         std::to_string(node.highest_epoch());
}

std::string check_log_matching(ClusterHistory& facts, const Replica& node,
                               const LogFingerprints& now, Index first_new) {
  if (!now.anchored) return "";
  for (Index i = first_new; i <= now.last(); ++i) {
    const Position at{now.epochs[i - now.base], i};
    const auto [it, fresh] = facts.prints.emplace(at, now.fingerprint_at(i));
    if (it->second != now.fingerprint_at(i))
      return "Same log: entry " + format_position(at) + " of " + name(node) +
             " differs from the same entry in another log";
  }
  return "";
}

std::string check_data_matching(ClusterHistory& facts, const Replica& node) {
  if (node.was_edited_manually() || node.applied() == 0) return "";
  const auto [it, fresh] = facts.data.emplace(node.applied_position(), node.store().digest());
  if (it->second == node.store().digest()) return "";
  return "Same data: the state of " + name(node) + " after applying the log up to " +
         format_position(node.applied_position()) + " differs from another replica's";
}

// --- Transition invariants.

std::string check_monotonic(const Replica& node, const LastState& before) {
  if (!before.known) return "";
  if (node.epoch() < before.epoch)
    return name(node) + " went back to epoch " + std::to_string(node.epoch());
  if (node.applied() > node.log().last()) return name(node) + " has applied what is not in its log";
  return "";
}

std::string check_primary_append_only(const Replica& node, const LastState& before,
                                      Index first_new) {
  if (!before.known || !before.led || !node.is_primary() || before.epoch != node.epoch() ||
      first_new > before.last)
    return "";
  return "Same log: " + name(node) + " changed its log while primary of epoch " +
         std::to_string(node.epoch());
}

std::string check_read_tokens(const Replica& node, const LastState& before) {
  const auto [wanted, given] = node.last_read();
  if (given >= wanted || node.last_read() == before.last_read) return "";
  return "Tokens: " + name(node) + " answered a get from " + format_position(given) +
         " whose reader had seen " + format_position(wanted);
}

}  // namespace

// 4: an acknowledged write is on as many disks as the mode required at the time.
std::string Invariants::check_copy_count(std::span<const Replica* const> replicas,
                                         std::size_t stepped, const LastState& before) {
  const Replica& node = *replicas[stepped];
  const Index from = before.known ? before.answered : 0, last = node.last_acknowledged();
  const LogFingerprints& fingerprints = prints_[stepped];
  if (!node.is_primary() || last <= from || !fingerprints.anchored) return "";
  facts_.acknowledged.resize(std::max<std::size_t>(facts_.acknowledged.size(), last + 1));
  for (Index i = from + 1; i <= last; ++i)
    if (fingerprints.covers(i))
      facts_.acknowledged[i] = {fingerprints.fingerprint_at(i), node.epoch(),
                                node.required_copies(i)};
  // The disk contents are unknown for a node that is down or in the middle of a write.
  std::size_t lack = 0;
  for (const Replica* other : replicas)
    lack += other != nullptr &&
            (other->log().last() < last || other->log().epoch(last) != node.log().epoch(last));
  const std::size_t promised = node.required_copies(last);
  if (lack + promised <= replicas.size()) return "";
  return "Acknowledged is copied: " + name(node) + " told a client that " +
         format_position({node.log().epoch(last), last}) + " is done, which should be on " +
         std::to_string(promised) + " disks, and " + std::to_string(lack) + " of " +
         std::to_string(replicas.size()) + " nodes do not have it";
}

// 5: a write acknowledged with c copies is in the log of a primary that was chosen from more than n
// - c nodes, or from a set that included the primary that acknowledged it, provided that the same
// holds for every primary in between.
std::string Invariants::check_acknowledged_kept(const Replica& node, const LastState& before,
                                                const LogFingerprints& now) {
  if (!node.is_primary() || (before.known && before.led && before.epoch == node.epoch()) ||
      !now.anchored)
    return "";
  std::string broken;
  for (Index i = facts_.acknowledged.size(); i-- > now.base + 1;) {
    auto& fact = facts_.acknowledged[i];
    if (fact.copies == 0 || fact.epoch >= node.epoch()) continue;
    if (now.covers(i) && now.fingerprint_at(i) == fact.print) break;
    bool promised = true;
    for (const auto& start : node.log().epoch_starts())
      promised =
          promised && (start.epoch <= fact.epoch || facts_.ended[start.epoch] >= fact.epoch ||
                       fact.copies + facts_.consulted[start.epoch] > node.nodes());
    if (promised && broken.empty())
      broken = "Nothing promised is lost: " + name(node) + " is the primary of epoch " +
               std::to_string(node.epoch()) + " without entry " + std::to_string(i) +
               ", which was acknowledged with " + std::to_string(fact.copies) + " copies of " +
               std::to_string(node.nodes()) + "; " +
               std::to_string(facts_.consulted[node.epoch()]) + " nodes were consulted";
    ++facts_.lost;
    fact = {};
  }
  return broken;
}

std::string Invariants::after(std::span<const Replica* const> replicas, std::size_t stepped) {
  summaries_.resize(replicas.size());
  prints_.resize(replicas.size());
  for (std::size_t i = 0; i < replicas.size(); ++i)
    if (replicas[i] == nullptr) summaries_[i].known = false;
  if (replicas[stepped] == nullptr) return "";
  const Replica& node = *replicas[stepped];
  const LastState before = summaries_[stepped];
  const LastState now{true,
                      node.is_primary(),
                      node.epoch(),
                      node.highest_epoch(),
                      node.last_acknowledged(),
                      node.applied(),
                      node.log().last(),
                      node.last_read()};
  LogFingerprints& prints = prints_[stepped];
  const bool same_log_as_before = before.known && prints.version == node.log().change_count() &&
                                  prints.base == node.log().base();
  // Most steps change nothing that matters here.
  if (same_log_as_before && now == before) return "";
  const Index first_new =
      same_log_as_before ? node.log().last() + 1 : update_fingerprints(facts_, node.log(), prints);
  if (!same_log_as_before) forget_compacted(facts_, prints_);
  std::string broken = check_single_primary(facts_, node);
  if (broken.empty()) broken = check_fencing(node);
  if (broken.empty()) broken = check_monotonic(node, before);
  if (broken.empty()) broken = check_primary_append_only(node, before, first_new);
  if (broken.empty()) broken = check_log_matching(facts_, node, prints, first_new);
  if (broken.empty()) broken = check_acknowledged_kept(node, before, prints);
  if (broken.empty()) broken = check_copy_count(replicas, stepped, before);
  if (broken.empty()) broken = check_data_matching(facts_, node);
  if (broken.empty()) broken = check_read_tokens(node, before);
  summaries_[stepped] = now;
  return broken;
}

}  // namespace single_leader
