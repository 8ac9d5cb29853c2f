// How requests get their sequence numbers: pre-prepare, prepare, commit (section 4.2).
#include "mechanisms/consensus/pbft/pbft.h"

namespace pbft {

// The window spans two checkpoints from the last stable one, which bounds what a replica can make
// others store.
bool Replica::in_window(Sequence sequence) const {
  return sequence > stable_.state.sequence &&
         sequence <= stable_.state.sequence + 2 * settings_.checkpoint_every;
}

// A message beyond the window means that this replica has fallen behind.
bool Replica::check_window(Step& step, Sequence sequence) {
  if (in_window(sequence)) return true;
  missed_ = std::max(missed_, sequence);
  arm_timers(step);
  return false;
}

// --- The primary.

void Replica::propose_queued_requests(Step& step) {
  while (!queue_.empty() && in_window(last_ + 1) && last_ < executed_ + settings_.max_in_flight) {
    PrePrepare m{.view = view_, .sequence = last_ + 1, .requests = {}, .signature = {}};
    for (; !queue_.empty() && m.requests.size() < settings_.max_batch; queue_.pop_front())
      if (const auto waits = waiting_.find(queue_.front()); waits != waiting_.end())
        m.requests.push_back(waits->second);
    if (m.requests.empty()) return;
    step.count(kProposals, static_cast<double>(m.requests.size()));
    m.signature = signer_.sign(Proposal{view_, m.sequence, digest_of(m.requests)});
    send_to_peers(step, m);
    accept_pre_prepare(step, std::move(m));
  }
}

// --- All.

void Replica::on_message(Step& step, core::NodeId from, const PrePrepare& m) {
  const Proposal proposal{m.view, m.sequence, digest_of(m.requests)};
  if (m.signature.signer != primary_of(m.view) || !verify_signature(m.signature, proposal))
    throw core::Malformed("not signed by the primary");
  for (const Request& request : m.requests)
    if (!has_valid_signature(request)) throw core::Malformed("not signed by a client");
  if (!is_replica(from) || !check_window(step, m.sequence)) return;
  Slot& slot = slots_[m.sequence];
  if (!slot.committed && is_decided(slot, proposal)) {
    // It is decided without this replica, which may have received a different proposal or want
    // another view.
    slot.accepted = m;
    slot.digest = proposal.digest;
    slot.committed = true;
    slot.commits[id_] = proposal;
    step.persist(SaveAccepted{m});
    return execute_committed(step);
  }
  if (changing_ || m.view != view_ || primary_of(view_) == id_) return arm_timers(step);
  if (!slot.accepted || slot.accepted->view != view_) return accept_pre_prepare(step, m);
  if (slot.digest != proposal.digest)
    step.log(names_.of(m.signature.signer) + " has signed two proposals for " +
             std::to_string(m.sequence));
}

void Replica::accept_pre_prepare(Step& step, PrePrepare m) {
  const Proposal proposal{m.view, m.sequence, digest_of(m.requests)};
  Slot& slot = slots_[m.sequence];
  last_ = std::max(last_, m.sequence);
  // Decided in a later view; this one started late.
  if (slot.committed && slot.digest != proposal.digest) return;
  if (primary_of(view_) != id_) {
    slot.prepares[id_] = {proposal, signer_.sign(proposal)};
    send_to_peers(step, slot.prepares[id_]);
  }
  if (m.sequence > executed_)
    for (const Request& request : m.requests) track_request(step, request);
  step.persist(SaveAccepted{m});
  slot.digest = proposal.digest;
  slot.accepted = std::move(m);
  advance_slot(step, proposal.sequence);
  arm_timers(step);
}

void Replica::on_message(Step& step, core::NodeId from, const Prepare& m) {
  const Proposal& proposal = m.proposal;
  if (m.signature.signer != from || !verify_signature(m.signature, proposal))
    throw core::Malformed("not signed by its sender");
  if (!is_replica(from) || from == primary_of(proposal.view) ||
      !check_window(step, proposal.sequence))
    return;
  Prepare& existing = slots_[proposal.sequence].prepares[from];
  if (existing.proposal.view > proposal.view) return;
  existing = m;
  advance_slot(step, proposal.sequence);
}

void Replica::on_message(Step& step, core::NodeId from, const Commit& m) {
  if (!is_replica(from) || !check_window(step, m.proposal.sequence)) return;
  Proposal& existing = slots_[m.proposal.sequence].commits[from];
  if (existing.view > m.proposal.view) return;
  existing = m.proposal;
  advance_slot(step, m.proposal.sequence);
}

// A quorum has committed to it, so no other proposal can commit in any view.
bool Replica::is_decided(const Slot& slot, const Proposal& proposal) const {
  const auto agree = std::count_if(slot.commits.begin(), slot.commits.end(),
                                   [&](const auto& entry) { return entry.second == proposal; });
  return static_cast<std::size_t>(agree) >= quorum_size();
}

void Replica::advance_slot(Step& step, Sequence sequence) {
  Slot& slot = slots_[sequence];
  if (!slot.accepted) return arm_timers(step);
  const Proposal proposal{slot.accepted->view, sequence, slot.digest};
  const bool was = slot.prepared && slot.prepared->proposal == proposal;
  if (!was && !changing_ && proposal.view == view_) {
    PreparedCertificate proof{proposal, slot.accepted->requests, slot.accepted->signature, {}};
    for (const auto& [from, prepare] : slot.prepares)
      if (prepare.proposal == proposal) proof.backups.push_back(prepare.signature);
    if (proof.backups.size() + 1 < quorum_size()) return;
    step.persist(SavePrepared{proof});
    slot.prepared = std::move(proof);
    slot.commits[id_] = proposal;
    send_to_peers(step, Commit{proposal});
  }
  // Decided requests are voted on again in each view, for the sake of replicas that missed the
  // decision.
  if (slot.committed) return;
  slot.committed = is_decided(slot, proposal) || (settings_.flaws.skip_commit && slot.prepared);
  if (slot.committed) execute_committed(step);
}

// Resends this replica's messages for that sequence number.
void Replica::resend_slot(Step& step, core::NodeId who, const Slot& slot) const {
  if (slot.accepted) step.send(who, *slot.accepted);
  if (const auto own_vote = slot.prepares.find(id_); own_vote != slot.prepares.end())
    step.send(who, own_vote->second);
  if (const auto own_vote = slot.commits.find(id_); own_vote != slot.commits.end())
    step.send(who, Commit{own_vote->second});
}

}  // namespace pbft
