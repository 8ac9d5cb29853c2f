#include "mechanisms/consensus/raft/invariants.h"

#include "mechanisms/core/codec.h"
#include "mechanisms/core/fingerprint.h"

namespace raft {
namespace {

std::string name(const Server& server) { return "server " + server.name_of(server.id()); }
std::string entry_name(Index index) { return "entry " + std::to_string(index); }

Fingerprint extend_fingerprint(Fingerprint before, const Entry& entry) {
  const core::Bytes bytes = core::encode(entry.payload);
  const std::string_view view(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  return core::fingerprint(core::fingerprint(before, entry.term), view);
}

// Updates the fingerprints from the server's log, recomputing those after the last unchanged entry.
// Returns the first new index.
Index update_fingerprints(const ClusterHistory& facts, const Log& log, LogFingerprints& s) {
  const bool known_base = s.covers(log.base()) && s.terms[log.base() - s.base] == log.base_term();
  if (!known_base) {
    // The log restarts after a snapshot, whose entries were seen in some log.
    const auto it = facts.prints.find({log.base(), log.base_term()});
    s.anchored = log.base() == 0 || it != facts.prints.end();
    s.prints = {it == facts.prints.end() ? 0 : it->second};
    s.terms = {log.base_term()};
    s.base = log.base();
  } else if (log.base() > s.base) {
    const auto gone = static_cast<std::ptrdiff_t>(log.base() - s.base);
    s.prints.erase(s.prints.begin(), s.prints.begin() + gone);
    s.terms.erase(s.terms.begin(), s.terms.begin() + gone);
    s.base = log.base();
  }
  Index same = std::min(s.last(), log.last());
  while (same > s.base && s.terms[same - s.base] != log.term(same)) --same;
  s.prints.resize(same - s.base + 1);
  s.terms.resize(same - s.base + 1);
  for (Index i = same + 1; i <= log.last(); ++i) {
    s.prints.push_back(extend_fingerprint(s.prints.back(), log.at(i)));
    s.terms.push_back(log.at(i).term);
  }
  return same + 1;
}

// Entries that every log has compacted long ago are never compared again.
void forget_compacted(ClusterHistory& facts, const std::vector<LogFingerprints>& logs) {
  constexpr Index kMargin = 1000;  // A disk may lose its last snapshot.
  Index base = ~Index{0};
  for (const LogFingerprints& log : logs)
    if (!log.prints.empty()) base = std::min(base, log.base);
  if (base > kMargin)
    facts.prints.erase(facts.prints.begin(), facts.prints.lower_bound({base - kMargin, 0}));
}

// --- State invariants.

std::string check_election_safety(ClusterHistory& facts, const Server& server) {
  if (!server.is_leader()) return {};
  const auto [it, fresh] = facts.leaders.emplace(server.term(), server.id());
  if (it->second == server.id()) return {};
  return "Election Safety: server " + server.name_of(it->second) + " and " + name(server) +
         " were both elected in term " + std::to_string(server.term());
}

std::string check_log_matching(ClusterHistory& facts, const Server& server,
                               const LogFingerprints& now, Index first_new) {
  if (!now.anchored) return {};
  for (Index i = first_new; i <= now.last(); ++i) {
    const auto [it, fresh] =
        facts.prints.emplace(std::pair{i, now.terms[i - now.base]}, now.fingerprint_at(i));
    if (it->second != now.fingerprint_at(i))
      return "Log Matching: " + entry_name(i) + " of " + name(server) + " has the same term " +
             std::to_string(now.terms[i - now.base]) +
             " as in another log, but the logs differ up to that entry";
  }
  return {};
}

std::string check_committed_kept(ClusterHistory& facts, const Server& server, Index before,
                                 const LogFingerprints& now) {
  if (!now.anchored) return {};
  for (Index i = before < now.base ? now.base : before + 1; i <= server.commit_index(); ++i) {
    if (i == 0 || !now.covers(i)) continue;
    if (facts.committed.size() <= i) {
      // A snapshot may cover entries that were never individually seen committed.
      if (facts.committed.size() < i) facts.committed.resize(i, ClusterHistory::CommittedEntry{});
      facts.committed.push_back({now.fingerprint_at(i), server.term()});
    } else if (facts.committed[i].print == 0) {
      facts.committed[i] = {now.fingerprint_at(i), server.term()};
    } else if (facts.committed[i].print != now.fingerprint_at(i)) {
      return "State Machine Safety: " + name(server) + " has committed a different " +
             entry_name(i) + " from the one committed before";
    }
  }
  return {};
}

// --- Transition invariants.

std::string check_leader_append_only(const Server& server, const LastState& before,
                                     Index first_new) {
  if (!before.known || !before.led || !server.is_leader() || before.term != server.term())
    return {};
  if (first_new > before.last) return {};
  return "Leader Append-Only: " + name(server) + " changed its log while leader of term " +
         std::to_string(server.term());
}

std::string check_leader_completeness(const ClusterHistory& facts, const Server& server,
                                      const LastState& before, const LogFingerprints& now) {
  if (!server.is_leader() || (before.known && before.led && before.term == server.term()))
    return {};
  if (!now.anchored) return {};
  for (Index i = facts.committed.size(); i-- > 1;) {
    const auto& commit = facts.committed[i];
    if (commit.print == 0 || commit.seen_in >= server.term()) continue;
    if (now.base >= i || (now.covers(i) && now.fingerprint_at(i) == commit.print)) break;
    return "Leader Completeness: " + name(server) + " leads term " + std::to_string(server.term()) +
           " without " + entry_name(i) + ", which was committed in term " +
           std::to_string(commit.seen_in);
  }
  return {};
}

std::string check_acknowledged_kept(ClusterHistory& facts, const Server& server,
                                    const LastState& before, const LogFingerprints& now) {
  if (server.acknowledged_index() > facts.acknowledged) {
    facts.acknowledged = server.acknowledged_index();
    facts.acknowledged_in = server.term();
    facts.acknowledged_print =
        now.anchored && now.covers(facts.acknowledged) ? now.fingerprint_at(facts.acknowledged) : 0;
  }
  const bool elected =
      server.is_leader() && !(before.known && before.led && before.term == server.term());
  const Index i = facts.acknowledged;
  if (!elected || !now.anchored || i == 0 || server.term() <= facts.acknowledged_in ||
      now.base >= i)
    return {};
  if (now.covers(i) &&
      (facts.acknowledged_print == 0 || facts.acknowledged_print == now.fingerprint_at(i)))
    return {};
  return "No acknowledged write is lost: " + name(server) + " leads term " +
         std::to_string(server.term()) + " without " + entry_name(i) +
         ", which was acknowledged to a client";
}

std::string check_monotonic(const Server& server, const LastState& before) {
  if (!before.known) return {};
  if (server.term() < before.term)
    return name(server) + " went back to term " + std::to_string(server.term());
  if (server.commit_index() < before.commit)
    return name(server) + " went back to commit " + std::to_string(server.commit_index());
  if (server.applied() > server.commit_index())
    return name(server) + " has applied uncommitted entries";
  return {};
}

}  // namespace

std::string Invariants::after(std::span<const Server* const> servers, std::size_t stepped) {
  summaries_.resize(servers.size());
  prints_.resize(servers.size());
  if (facts_.committed.empty()) facts_.committed.resize(1);
  for (std::size_t i = 0; i < servers.size(); ++i)
    if (servers[i] == nullptr) summaries_[i].known = false;
  if (servers[stepped] == nullptr) return {};
  const Server& server = *servers[stepped];
  const Log& log = server.log();
  const LastState before = summaries_[stepped];
  // Most steps change neither the log nor the role, so the expensive checks can be skipped.
  const bool same_log =
      before.known && before.log_version == log.change_count() && before.base == log.base();
  if (same_log && before.term == server.term() && before.led == server.is_leader() &&
      before.commit == server.commit_index())
    return {};

  LogFingerprints& prints = prints_[stepped];
  const Index first_new = same_log ? log.last() + 1 : update_fingerprints(facts_, log, prints);
  if (log.base() > before.base) forget_compacted(facts_, prints_);
  std::string broken = check_election_safety(facts_, server);
  if (broken.empty()) broken = check_monotonic(server, before);
  if (broken.empty()) broken = check_leader_append_only(server, before, first_new);
  if (broken.empty()) broken = check_log_matching(facts_, server, prints, first_new);
  if (broken.empty()) broken = check_leader_completeness(facts_, server, before, prints);
  // A server is out of sight during every sync. Only fingerprints that are new since then, or a new
  // base just before them, can differ from what was checked.
  const Index checked =
      before.known ? before.commit : std::min(before.commit, std::max<Index>(first_new, 2) - 2);
  if (broken.empty()) broken = check_committed_kept(facts_, server, checked, prints);
  if (broken.empty()) broken = check_acknowledged_kept(facts_, server, before, prints);
  summaries_[stepped] = {true,       server.is_leader(),    server.term(),     log.last(),
                         log.base(), server.commit_index(), log.change_count()};
  return broken;
}

}  // namespace raft
