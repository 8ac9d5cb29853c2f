// Membership changes: joint consensus (section 6), and single-server changes (thesis, chapter 4).
// New servers catch up before they vote (thesis, section 4.2.1).
#include <algorithm>

#include "mechanisms/consensus/raft/raft.h"

namespace raft {

std::string Server::format_ids(const std::vector<core::NodeId>& ids) const {
  std::string text;
  for (const auto id : ids) text += (text.empty() ? "" : " ") + name_of(id);
  return text;
}

// The leader replicates to the members of the latest configuration, and to servers that are
// catching up.
void Server::track_members() {
  auto& leader = std::get<Leader>(role_);
  std::vector<core::NodeId> wanted = log_.config().all_voters();
  if (leader.change)
    wanted.insert(wanted.end(), leader.change->learners.begin(), leader.change->learners.end());
  std::erase_if(leader.others,
                [&](const auto& other) { return !std::ranges::contains(wanted, other.first); });
  for (const core::NodeId id : wanted)
    if (id != id_ && leader.others.count(id) == 0) {
      Progress progress;
      progress.next = log_.last() + 1;
      leader.others[id] = progress;
    }
}

std::string Server::change_membership(Step& step, const std::vector<std::string>& tokens) {
  std::vector<core::NodeId> ids;
  for (std::size_t i = 1; i < tokens.size(); ++i) {
    const core::NodeId id = names_.find(tokens[i]);
    if (!std::ranges::contains(servers_, id))
      return "`" + tokens[i] + "` is not a server; the servers are " + format_ids(servers_);
    ids.push_back(id);
  }
  if (ids.empty() || (tokens[0] != "change" && ids.size() > 1))
    return "expected " + tokens[0] + (tokens[0] == "change" ? " NODE.." : " NODE");
  if (tokens[0] == "transfer") return transfer_leadership(step, ids[0]);
  Configuration target{.voters = log_.config().voters, .next = {}};
  const auto at = std::lower_bound(target.voters.begin(), target.voters.end(), ids[0]);
  const bool there = at != target.voters.end() && *at == ids[0];
  if (tokens[0] == "add") {
    if (there) return "it is already a member";
    target.voters.insert(at, ids[0]);
  } else if (tokens[0] == "remove") {
    if (!there) return "it is not a member";
    if (target.voters.size() == 1) return "it is the last member";
    target.voters.erase(at);
  } else {
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    target.next = ids;
    if (target.next == target.voters) return "they are already the members";
  }
  return begin_config_change(step, std::move(target));
}

std::string Server::begin_config_change(Step& step, Configuration target) {
  auto& leader = std::get<Leader>(role_);
  if (settings_.flaws.change_by_two) {
    // Switch directly to the new members, even during another change: two disjoint majorities can
    // form.
    if (target.is_joint()) target = Configuration{.voters = target.next, .next = {}};
  } else {
    if (leader.change || log_.config().is_joint() || log_.config_index() > commit_)
      return "another change is in progress";
    // A leader must first commit an entry in its own term. Otherwise a change from an earlier term,
    // not yet known to be superseded, could still commit (Ongaro's correction on the mailing list,
    // July 2015).
    if (log_.term(commit_) != term_)
      return "it has not committed anything in its term yet: try again";
  }
  MembershipChange change;
  for (const core::NodeId id : target.all_voters())
    if (id != id_ && leader.others.count(id) == 0) change.learners.insert(id);
  change.target = std::move(target);
  change.round_end = log_.last();
  change.round_began = step.now;
  if (change.learners.empty() || settings_.flaws.change_by_two) {
    append(step, Entry{term_, change.target});
    if (is_leader()) track_members();
    return "";
  }
  step.log("lets " + format_ids({change.learners.begin(), change.learners.end()}) +
           " catch up before it votes");
  leader.change = std::move(change);
  track_members();
  return "";
}

// A new voter with an empty log could stall every commit. So it first receives the log in rounds,
// until a round is short enough.
void Server::advance_catch_up(Step& step, core::NodeId from) {
  auto& leader = std::get<Leader>(role_);
  if (!leader.change || leader.change->learners.count(from) == 0) return;
  MembershipChange& change = *leader.change;
  if (leader.others[from].match < change.round_end) return;
  const bool fast = step.now - change.round_began < settings_.election_timeout.low;
  if (!fast && change.round < settings_.catch_up_rounds) {
    ++change.round;
    change.round_end = log_.last();
    change.round_began = step.now;
    return;
  }
  if (!fast) {
    step.refuse("server " + name_of(from) + " is not catching up: the change is aborted");
    leader.change.reset();
    return track_members();
  }
  change.learners.erase(from);
  if (!change.learners.empty()) return;
  const Configuration target = change.target;
  leader.change.reset();
  append(step, Entry{term_, target});
  if (is_leader()) track_members();
}

// A learner that is down would block this change, and so all others, forever.
void Server::time_out_learners(Step& step) {
  auto& leader = std::get<Leader>(role_);
  if (!leader.change) return;
  const core::Duration patience = settings_.election_timeout.high * settings_.catch_up_rounds;
  for (const core::NodeId id : leader.change->learners) {
    if (step.now <= std::max(leader.others[id].last_heard, leader.change->round_began) + patience)
      continue;
    step.refuse("server " + name_of(id) + " is not responding: the change is aborted");
    leader.change.reset();
    return track_members();
  }
}

void Server::on_config_committed(Step& step, Index index, const Configuration& config) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return;
  step.log("members " + format_ids(config.voters) +
           (config.is_joint() ? " with " + format_ids(config.next) : "") + " are committed");
  if (index != log_.config_index() || config.is_joint()) return;
  // A removed leader stays on only to commit its removal; now it steps down.
  if (!config.is_voter(id_))
    become_follower(step, term_, core::kNobody, "it is no longer a member");
}

// Section 6: once both majorities have the joint configuration, the new one may decide alone.
// Called whenever a leader commits, because the leader that committed the joint configuration may
// have crashed before the next step.
void Server::finish_config_change(Step& step) {
  if (!is_leader() || !log_.config().is_joint() || log_.config_index() > commit_) return;
  append(step, Entry{term_, Configuration{.voters = log_.config().next, .next = {}}});
  if (is_leader()) track_members();
}

}  // namespace raft
