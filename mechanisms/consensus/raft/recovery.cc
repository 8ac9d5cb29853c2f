// Two things that operators want and the paper leaves out: a cheap tie-breaker, and recovery after
// losing a majority.
#include "mechanisms/consensus/raft/raft.h"

namespace raft {

// A witness (thesis, section 11.7.2) delivers no commands to its owner, so it has no state and its
// snapshots are empty. Witnesses are a minority, so every committed entry is also on a full server.
void Server::set_witnesses(std::size_t count) {
  count = std::min(count, (servers_.size() - 1) / 2);
  if (count > 0) first_witness_ = servers_[servers_.size() - count];
  if (is_witness()) notifications_.clear();
}

// A witness must be able to win: its log may be the longest that survives. It leads only until a
// full server has caught up.
void Server::transfer_from_witness(Step& step) {
  for (const core::NodeId other : servers_)
    if (other < first_witness_ && can_transfer_to(step, other)) transfer_leadership(step, other);
}

// Like etcd's --force-new-cluster. No majority agrees to this, so the guarantees end here: entries
// committed without this server are lost, and old servers that return with their disks can form a
// second cluster.
std::string Server::force_new_cluster(Step& step) {
  if (is_witness()) return "a witness has no data to recover from";
  step.log("forces a new cluster from its " + std::to_string(log_.last()) + " entries");
  // The lost servers may have held elections without it: it must not reuse their terms.
  constexpr Term kUnseenTerms = 1000;
  become_follower(step, term_ + kUnseenTerms, core::kNobody, "a new cluster is forced");
  const Entry alone{term_, Configuration{.voters = {id_}, .next = {}}};
  log_.append(alone);
  step.persist(SaveEntries{.first = log_.last(), .entries = {alone}});
  become_candidate(step, false);
  return "";
}

}  // namespace raft
