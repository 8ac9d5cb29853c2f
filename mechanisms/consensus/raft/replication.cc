// Log replication (section 5.3) and the commit rule (section 5.4.2).
#include "mechanisms/consensus/raft/raft.h"
#include "mechanisms/core/containers/sized_value.h"

namespace raft {

// --- The leader's side.

consensus::ProposeResult Server::propose(Step& step, core::Packed command) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || leader->transfer_to != core::kNobody) {
    step.count(kFailedProposals);
    return redirect(step);
  }
  step.count(kProposals);
  const Index index = log_.last() + 1;
  if (leader->timed == 0) {
    leader->timed = index;
    leader->timed_since = step.now;
  }
  append(step, Entry{term_, std::move(command)});
  return {index};
}

consensus::ProposeResult Server::redirect(Step& step) const {
  step.count(kRejected);
  const auto* leader = std::get_if<Leader>(&role_);
  return {0, leader ? leader->transfer_to : leader_};
}

void Server::append(Step& step, Entry entry) {
  SaveEntries save{.first = log_.last() + 1, .entries = {}};
  save.entries.push_back(std::move(entry));
  step.persist(save);
  log_.append(std::move(save.entries.front()));
  report_log_size(step);
  auto& leader = std::get<Leader>(role_);
  for (auto& [id, progress] : leader.others)
    if (!progress.probing) replicate(step, id, progress);
  advance_commit(step);  // In a single-server cluster, the local log is a majority.
}

// Sends the entries that this server lacks, while its pipeline has room. The rest are batched with
// later entries when a reply frees a slot.
void Server::replicate(Step& step, core::NodeId to, Progress& progress) {
  const std::uint32_t room = progress.probing ? 1 : settings_.max_in_flight;
  while (progress.next <= log_.last() && progress.in_flight.size() < room) {
    if (progress.next <= log_.base()) return send_snapshot(step, to, progress);
    send_entries(step, to, progress, settings_.max_batch_entries);
  }
}

// Sends one message with the entries from `next` on, or a heartbeat with none.
void Server::send_entries(Step& step, core::NodeId to, Progress& progress, std::uint32_t at_most) {
  auto& leader = std::get<Leader>(role_);
  AppendEntries m{.term = term_,
                  .prev_index = progress.next - 1,
                  .prev_term = log_.term(progress.next - 1),
                  .commit = commit_,
                  .round = leader.round,
                  .entries = {}};
  m.entries.reserve(std::min<Index>(at_most, log_.last() - m.prev_index));
  std::size_t bytes = 0;
  for (Index i = progress.next; i <= log_.last(); ++i) {
    if (m.entries.size() >= at_most || bytes >= settings_.max_batch_bytes) break;
    m.entries.push_back(log_.at(i));
    bytes += size_of(m.entries.back());
    if (const auto* command = std::get_if<core::Packed>(&m.entries.back().payload))
      bytes += core::unheld_size(command->bytes());
  }
  if (!m.entries.empty()) progress.in_flight.push_back(progress.next + m.entries.size() - 1);
  // Optimistic: if the message is lost, the next heartbeat detects it.
  if (!progress.probing) progress.next += m.entries.size();
  step.send(to, std::move(m));
}

// Starts a new round. Replies to it prove that this server was the leader when the round began.
void Server::start_append_round(Step& step) {
  auto& leader = std::get<Leader>(role_);
  ++leader.round;
  leader.sent[leader.round] = step.now;
  join_read_round(leader);
  for (auto& [id, progress] : leader.others) {
    // If the pipeline is full, the entries wait for a reply, and the heartbeat goes out without
    // them.
    const bool full = !progress.probing && progress.in_flight.size() >= settings_.max_in_flight;
    if (progress.next <= log_.base()) send_snapshot(step, id, progress);
    else send_entries(step, id, progress, full ? 0 : settings_.max_batch_entries);
  }
  confirm_read_rounds(step);
}

void Server::heartbeat(Step& step) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return;
  step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  time_out_learners(step);
  if (is_witness()) transfer_from_witness(step);
  else transfer_to_preferred_region(step);
  for (auto& [id, progress] : leader->others) {
    // No reply since the last heartbeat, so messages in flight may be lost. Probe for the point
    // where the logs match.
    if (!progress.heard && (!progress.in_flight.empty() || progress.snapshot != 0)) {
      // While probing, `next` is a guess that has not been rejected yet. Resetting it to `match`
      // would make a new leader send its whole log to a server it knows nothing about.
      if (!progress.probing) progress.next = progress.match + 1;
      progress.probing = true;
      progress.in_flight.clear();
    }
    progress.heard = false;
  }
  start_append_round(step);
}

// Handling common to all replies. Returns null if the reply is not for this leader, or its sender
// is no longer tracked.
Progress* Server::progress_for_reply(Step& step, core::NodeId from, Term term,
                                     std::uint64_t round) {
  observe_term(step, term);
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || term != term_) return nullptr;
  const auto it = leader->others.find(from);
  if (it == leader->others.end() || round > leader->round) return nullptr;
  Progress& progress = it->second;
  progress.heard = true;
  progress.last_heard = step.now;
  progress.round = std::max(progress.round, round);
  return &progress;
}

void Server::on_message(Step& step, core::NodeId from, const AppendReply& m) {
  Progress* const on_progress = progress_for_reply(step, from, m.term, m.round);
  if (on_progress == nullptr || (m.success && m.match > log_.last())) return;
  Progress& progress = *on_progress;
  // This rejects a message sent before we backed up. The relevant reply is still in flight.
  const bool outdated = !m.success && progress.probing && m.match + 1 != progress.next;
  if (m.success) {
    std::erase_if(progress.in_flight, [&](Index last) { return last <= m.match; });
    progress.match = std::max(progress.match, m.match);
    if (progress.probing || progress.next <= progress.match) progress.next = progress.match + 1;
    progress.probing = false;
    progress.snapshot = 0;
    advance_commit(step);
    if (!is_leader()) return;
    advance_catch_up(step, from);
    maybe_send_timeout_now(step);
  } else if (m.match > progress.match && !outdated) {
    // Skip stale replies: the follower has matched that far since.
    rewind_next_index(progress, m);
  }
  confirm_read_rounds(step);
  // A committed change may have removed this server.
  if (auto* still = std::get_if<Leader>(&role_))
    if (const auto again = still->others.find(from); again != still->others.end())
      replicate(step, from, again->second);
}

// End of section 5.3: back up a whole term at a time instead of one entry.
void Server::rewind_next_index(Progress& progress, const AppendReply& m) const {
  progress.probing = true;
  progress.in_flight.clear();
  Index next = m.hint;
  if (m.hint_term != 0) {
    // If our log has that term, the logs may match up to our last entry in it.
    Index i = std::min(m.match, log_.last());
    while (i > log_.base() && log_.term(i) > m.hint_term) --i;
    if (i >= log_.base() && log_.term(i) == m.hint_term) next = i + 1;
  }
  progress.next = std::max(progress.match + 1, std::min(next, log_.last() + 1));
}

// Section 5.4.2: only entries of the current term are committed by counting replicas; earlier
// entries commit along with them. Figure 8 shows how an earlier term's entry can be overwritten
// even though a majority has it.
void Server::advance_commit(Step& step) {
  auto& leader = std::get<Leader>(role_);
  // No other server has entries past `furthest`, so there is nothing to count unless this server
  // alone is a majority.
  Index furthest =
      log_.config().has_quorum([&](core::NodeId id) { return id == id_; }) ? log_.last() : commit_;
  for (const auto& [id, progress] : leader.others) furthest = std::max(furthest, progress.match);
  for (Index n = std::min(furthest, log_.last()); n > commit_; --n) {
    if (log_.term(n) != term_ && !settings_.flaws.commit_old_term) break;
    const bool replicated = log_.config().has_quorum([&](core::NodeId id) {
      if (id == id_) return true;
      const auto it = leader.others.find(id);
      return it != leader.others.end() && it->second.match >= n;
    });
    if (!replicated) continue;
    return commit_to(step, n);
  }
}

void Server::commit_to(Step& step, Index index) {
  if (index <= commit_) return;
  const Index before = commit_;
  commit_ = index;
  step.gauge(kCommitIndex, static_cast<double>(commit_));
  apply_committed(step);
  for (Index i = std::max(before + 1, log_.first()); i <= index && log_.has_entry(i); ++i)
    if (const auto* config = std::get_if<Configuration>(&log_.at(i).payload)) {
      const Configuration committed = *config;
      on_config_committed(step, i, committed);
    }
  finish_config_change(step);
}

// Delivers committed entries to the owner, in order.
void Server::apply_committed(Step& step) {
  auto* leader = std::get_if<Leader>(&role_);
  if (notifications_.empty()) notifications_.reserve(commit_ - applied_);
  while (applied_ < commit_) {
    const Entry& entry = log_.at(++applied_);
    if (const auto* command = std::get_if<core::Packed>(&entry.payload);
        command != nullptr && !is_witness()) {
      notifications_.push_back(consensus::DecidedCommand{applied_, *command});
      applied_bytes_ += command->bytes().size();
      if (leader != nullptr && entry.term == term_) acknowledged_ = applied_;
    }
    if (leader == nullptr) continue;
    if (leader->timed == applied_) {
      leader->timed = 0;
      step.timing(kCommitLatency,
                  core::to_ms(std::max(step.now - leader->timed_since, core::Duration{})));
    }
    if (const auto read = leader->logged_reads.extract(applied_))
      notifications_.push_back(consensus::ReadReady{read.mapped()});
  }
  step.gauge(kAppliedIndex, static_cast<double>(applied_));
}

// --- The follower's side.

void Server::on_message(Step& step, core::NodeId from, const AppendEntries& m) {
  for (const Entry& entry : m.entries)
    if (const auto* config = std::get_if<Configuration>(&entry.payload)) config->check();
  // Do not echo the round: the sender may be leader again by now, in our term, and a round from its
  // earlier term would appear to confirm its current reads.
  if (m.term < term_)
    return step.send(from, AppendReply{.term = term_,
                                       .success = false,
                                       .match = m.prev_index,
                                       .hint = 0,
                                       .hint_term = 0,
                                       .round = 0});
  if (is_leader() && m.term == term_)
    return step.refuse(name_of(from) + " claims to lead term " + std::to_string(term_) +
                       ", which this server leads");
  follow_leader(step, m.term, from);
  leader_last_ = std::max(m.prev_index + m.entries.size(), m.commit);
  if (!append_from_leader(step, m)) return reject_append(step, from, m);
  const Index match = m.prev_index + m.entries.size();
  commit_to(step, std::min(m.commit, match));
  step.gauge(kLag,
             static_cast<double>(leader_last_ > log_.last() ? leader_last_ - log_.last() : 0));
  step.send(from, AppendReply{.term = term_,
                              .success = true,
                              .match = match,
                              .hint = 0,
                              .hint_term = 0,
                              .round = m.round});
}

// Returns false if the logs do not match at prev_index.
bool Server::append_from_leader(Step& step, const AppendEntries& m) {
  if (m.prev_index > log_.last()) return false;
  if (m.prev_index >= log_.base() && log_.term(m.prev_index) != m.prev_term) return false;
  // Entries in the snapshot are committed, so they match. Also skip entries that are already
  // present, so that a delayed message cannot truncate what a newer one appended.
  std::size_t skip = 0;
  while (skip < m.entries.size()) {
    const Index at = m.prev_index + 1 + skip;
    if (at > log_.last() || (at > log_.base() && log_.term(at) != m.entries[skip].term)) break;
    ++skip;
  }
  if (skip == m.entries.size()) return true;
  const Index from = m.prev_index + 1 + skip;
  if (from <= commit_) {
    // Only a forged message or a flaw can ask for this. Do not throw: the step has begun, and the
    // election timer would be lost.
    step.refuse("keeps entry " + std::to_string(from) + ": it is committed");
    return false;
  }
  if (from <= log_.last())
    step.log("drops entries " + std::to_string(from) + ".." + std::to_string(log_.last()) +
             " for the leader's");
  log_.truncate(from);
  SaveEntries save{
      .first = from,
      .entries = {m.entries.begin() + static_cast<std::ptrdiff_t>(skip), m.entries.end()}};
  step.persist(save);
  for (Entry& entry : save.entries) log_.append(std::move(entry));
  report_log_size(step);
  return true;
}

void Server::reject_append(Step& step, core::NodeId to, const AppendEntries& m) {
  AppendReply reply{.term = term_,
                    .success = false,
                    .match = m.prev_index,
                    .hint = log_.last() + 1,
                    .hint_term = 0,
                    .round = m.round};
  if (log_.knows_term(m.prev_index)) {
    // The first entry of the conflicting term.
    reply.hint_term = log_.term(m.prev_index);
    Index i = m.prev_index;
    while (i > log_.first() && log_.term(i - 1) == reply.hint_term) --i;
    reply.hint = std::max(i, commit_ + 1);
  }
  step.send(to, reply);
}

}  // namespace raft
