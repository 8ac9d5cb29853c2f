// How replicas replace a faulty primary (section 4.4). Anything that may have been executed is
// proposed again: every quorum contains at least one honest replica with the proof that it was
// prepared.
#include <set>

#include "mechanisms/consensus/pbft/pbft.h"

namespace pbft {

void Replica::start_view_change(Step& step, View next) {
  if (next > kLastView) return;
  view_ = next;
  changing_ = true;
  ++attempts_;
  reset_view_timer(step);
  step.persist(SaveView{.view = view_, .changing = true});
  step.count(kViewChanges);
  step.gauge(kView, static_cast<double>(view_));
  step.log("wants view " + std::to_string(view_) + " with " + names_.of(primary_of(view_)) +
           " as the primary");
  ViewChange m{.view = view_,
               .stable = stable_.state,
               .proof = stable_.proof,
               .prepared = {},
               .signature = {}};
  for (const auto& [sequence, slot] : slots_)
    if (slot.prepared) m.prepared.push_back(*slot.prepared);
  m.signature = signer_.sign(m);
  changes_[id_] = m;
  send_to_peers(step, m);
  maybe_send_new_view(step);
  arm_timers(step);
}

void Replica::on_message(Step& step, core::NodeId from, const ViewChange& m) {
  if (!is_replica(from) || m.signature.signer != from) return;
  if (!is_valid_proof(m)) throw core::Malformed("the view change has no valid proof");
  if (m.view <= view_ && !changing_) {
    if (began_) step.send(from, *began_);
    return;
  }
  ViewChange& existing = changes_[from];
  if (existing.view > m.view) return;
  existing = m;
  maybe_send_new_view(step);
}

void Replica::maybe_send_new_view(Step& step) {
  // If more than f replicas want a later view, at least one of them is honest.
  std::vector<View> later;
  for (const auto& [replica, change] : changes_)
    if (change.view > view_) later.push_back(change.view);
  if (later.size() > max_faulty())
    return start_view_change(step, *std::min_element(later.begin(), later.end()));
  NewView m{.view = view_, .changes = {}, .proposals = {}};
  for (const auto& [replica, change] : changes_)
    if (change.view == view_) m.changes.push_back(change);
  if (!changing_ || m.changes.size() + later.size() < quorum_size()) return;
  // Start the timer only now, so that a lone replica does not run ahead. Replicas in later views
  // count too: they will not come back, and without them neither view may ever reach a quorum.
  if (!std::exchange(patient_, true)) step.set_timer(TimerKind::patience, view_change_timeout());
  if (m.changes.size() < quorum_size() || primary_of(view_) != id_) return;
  const NewViewPlan begins = plan_new_view(m.changes);
  for (std::size_t i = 0; i < begins.requests.size(); ++i)
    m.proposals.push_back(signer_.sign(
        Proposal{view_, begins.stable.sequence + 1 + i, digest_of(begins.requests[i])}));
  send_to_peers(step, m);
  enter_view(step, m, begins);
}

// For each sequence number, the requests prepared in the latest view, or a no-op if there are none.
Replica::NewViewPlan Replica::plan_new_view(const std::vector<ViewChange>& changes) const {
  NewViewPlan plan;
  std::map<Sequence, const PreparedCertificate*> latest;
  for (const ViewChange& change : changes) {
    if (change.stable.sequence > plan.stable.sequence) plan.stable = change.stable;
    for (const PreparedCertificate& certificate : change.prepared) {
      const PreparedCertificate*& existing = latest[certificate.proposal.sequence];
      if (existing == nullptr || existing->proposal.view < certificate.proposal.view)
        existing = &certificate;
    }
  }
  latest.erase(latest.begin(), latest.upper_bound(plan.stable.sequence));
  if (latest.empty()) return plan;
  plan.requests.resize(latest.rbegin()->first - plan.stable.sequence);
  if (settings_.flaws.ignore_prepared) return plan;
  for (const auto& [sequence, certificate] : latest)
    plan.requests[sequence - plan.stable.sequence - 1] = certificate->requests;
  return plan;
}

// --- Validating proofs.

bool Replica::is_valid_proof(const PreparedCertificate& proof, const ViewChange& of) const {
  const Proposal& proposal = proof.proposal;
  const Sequence stable = of.stable.sequence;
  if (proposal.view >= of.view || proposal.sequence <= stable ||
      proposal.sequence - stable > 2 * std::uint64_t{settings_.checkpoint_every})
    return false;
  if (digest_of(proof.requests) != proposal.digest) return false;
  const core::NodeId primary = primary_of(proposal.view);
  if (proof.primary.signer != primary || !verify_signature(proof.primary, proposal)) return false;
  std::set<core::NodeId> backups;
  for (const Signature& signature : proof.backups)
    if (is_replica(signature.signer) && signature.signer != primary &&
        verify_signature(signature, proposal))
      backups.insert(signature.signer);
  return backups.size() + 1 >= quorum_size();
}

bool Replica::is_valid_proof(const ViewChange& m) const {
  ViewChange unsigned_one = m;
  unsigned_one.signature = {};
  if (m.view > kLastView || !verify_signature(m.signature, unsigned_one)) return false;
  if (m.stable.sequence > 0 && !is_checkpoint_proven(m.stable, m.proof)) return false;
  return std::all_of(
      m.prepared.begin(), m.prepared.end(),
      [&](const PreparedCertificate& certificate) { return is_valid_proof(certificate, m); });
}

// Any replica may relay it, because it contains the new primary's signatures.
void Replica::on_message(Step& step, core::NodeId, const NewView& m) {
  if (m.view > kLastView || m.view < view_ || (m.view == view_ && !changing_)) return;
  std::set<core::NodeId> replicas;
  for (const ViewChange& change : m.changes)
    if (change.view == m.view && is_replica(change.signature.signer) && is_valid_proof(change))
      replicas.insert(change.signature.signer);
  if (replicas.size() < quorum_size() || replicas.size() != m.changes.size())
    throw core::Malformed("no quorum requested that view");
  const NewViewPlan begins = plan_new_view(m.changes);
  if (m.proposals.size() != begins.requests.size())
    throw core::Malformed("the new view's proposals do not match its view changes");
  for (std::size_t i = 0; i < m.proposals.size(); ++i) {
    const Proposal proposal{m.view, begins.stable.sequence + 1 + i, digest_of(begins.requests[i])};
    if (m.proposals[i].signer != primary_of(m.view) || !verify_signature(m.proposals[i], proposal))
      throw core::Malformed("the new view's proposals do not match its view changes");
  }
  enter_view(step, m, begins);
}

void Replica::enter_view(Step& step, const NewView& m, const NewViewPlan& begins) {
  view_ = m.view;
  changing_ = false;
  began_ = m;
  reset_view_timer(step);
  step.persist(SaveView{.view = view_, .changing = false});
  step.persist(SaveNewView{m});
  step.count(kLeaderChanges);
  step.gauge(kView, static_cast<double>(view_));
  step.log("view " + std::to_string(view_) + " begins, the primary is " +
           names_.of(primary_of(view_)));
  last_ = begins.stable.sequence + begins.requests.size();
  // Later proposals were not prepared by any replica in the quorum.
  for (auto slot = slots_.upper_bound(last_); slot != slots_.end(); ++slot)
    if (!slot->second.committed) slot->second.accepted.reset();
  for (std::size_t i = 0; i < begins.requests.size(); ++i)
    if (const Sequence sequence = begins.stable.sequence + 1 + i; sequence > stable_.state.sequence)
      accept_pre_prepare(step, {view_, sequence, begins.requests[i], m.proposals[i]});
  queue_.clear();
  if (!is_primary()) forward_to_primary(step);
  else
    for (const auto& [session, request] : waiting_) queue_.push_back(session);
  if (is_primary()) propose_queued_requests(step);
  arm_timers(step);
}

}  // namespace pbft
