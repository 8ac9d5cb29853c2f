// Checkpoints: once a quorum has the same state, earlier messages can be discarded (section 4.3). A
// replica that missed them receives the state instead.
#include "mechanisms/consensus/pbft/pbft.h"

namespace pbft {
namespace {

// Checkpoints kept per replica: no more can fall within the window.
constexpr std::size_t kRemembered = 4;
constexpr Sequence kHelped = 16;  // How many sequence numbers it resends messages for.

Digest digest_of_state(const core::Bytes& data) {
  return core::fingerprint(
      0, std::string_view(reinterpret_cast<const char*>(data.data()), data.size()));
}

}  // namespace

void Replica::make_checkpoint(Step& step) {
  executed_bytes_ = 0;
  StateTransfer& made = made_[executed_];
  made.data = core::encode(store_);
  made.state = {executed_, digest_of_state(made.data)};
  const Checkpoint m{.state = made.state, .signature = signer_.sign(made.state)};
  send_to_peers(step, m);
  on_message(step, id_, m);
}

void Replica::on_message(Step& step, core::NodeId from, const Checkpoint& m) {
  if (m.signature.signer != from || !verify_signature(m.signature, m.state))
    throw core::Malformed("not signed by its sender");
  const Sequence sequence = m.state.sequence;
  if (!is_replica(from) || sequence <= stable_.state.sequence) return;
  auto& votes = checkpoints_[from];
  votes[sequence] = m;
  if (votes.size() > kRemembered) votes.erase(votes.begin());
  const auto made = made_.find(sequence);
  if (made == made_.end()) {
    missed_ = std::max(missed_, sequence);
    return arm_timers(step);
  }
  StateTransfer checkpoint = made->second;
  for (const auto& [replica, by_sequence] : checkpoints_)
    if (const auto same = by_sequence.find(sequence);
        same != by_sequence.end() && same->second.state == checkpoint.state)
      checkpoint.proof.push_back(same->second.signature);
  if (checkpoint.proof.size() < quorum_size()) return;
  step.count(kSnapshots);
  set_stable_checkpoint(step, std::move(checkpoint));
}

void Replica::set_stable_checkpoint(Step& step, StateTransfer checkpoint) {
  stable_ = std::move(checkpoint);
  const Sequence sequence = stable_.state.sequence;
  step.persist(SaveStableCheckpoint{stable_});
  slots_.erase(slots_.begin(), slots_.upper_bound(sequence));
  made_.erase(made_.begin(), made_.upper_bound(sequence));
  for (auto& [replica, votes] : checkpoints_)
    votes.erase(votes.begin(), votes.upper_bound(sequence));
  step.gauge(kLogEntries, static_cast<double>(slots_.size()));
  if (is_primary()) propose_queued_requests(step);
}

// --- Catching up.

void Replica::on_message(Step& step, core::NodeId from, const Status& m) {
  if (!is_replica(from)) return;
  missed_ = std::max(missed_, m.executed);
  arm_timers(step);
  if (m.view < view_ && !changing_ && began_) step.send(from, *began_);
  if (m.executed < stable_.state.sequence)
    return step.send(from,
                     StateTransfer{.state = stable_.state, .proof = stable_.proof, .data = {}});
  // No replica can advance its window without a quorum of these, and any of them may have been
  // lost.
  for (const auto& [sequence, made] : made_)
    step.send(from, Checkpoint{.state = made.state, .signature = signer_.sign(made.state)});
  if (stable_.state.sequence > 0)
    step.send(from, Checkpoint{.state = stable_.state, .signature = signer_.sign(stable_.state)});
  for (auto slot = slots_.upper_bound(m.executed);
       slot != slots_.end() && slot->first <= m.executed + kHelped; ++slot)
    resend_slot(step, from, slot->second);
}

void Replica::on_message(Step& step, core::NodeId from, const Fetch& m) {
  if (is_replica(from) && m.sequence <= stable_.state.sequence && stable_.state.sequence > 0)
    step.send(from, stable_);
}

// Without data, the message is an offer.
void Replica::on_message(Step& step, core::NodeId from, const StateTransfer& m) {
  if (!is_replica(from) || m.state.sequence <= executed_) return;
  if (!is_checkpoint_proven(m.state, m.proof))
    throw core::Malformed("the checkpoint has no quorum");
  if (m.data.empty()) {
    if (std::exchange(fetching_, m.state.sequence) != m.state.sequence)
      step.send(from, Fetch{m.state.sequence});
    return;
  }
  if (digest_of_state(m.data) != m.state.digest)
    throw core::Malformed("the state does not match the checkpoint");
  store_.replace(step, core::decode<consensus::Store>(m.data));
  executed_ = m.state.sequence;
  last_ = std::max(last_, executed_);
  executed_bytes_ = 0;
  // Some of these may have been executed. If not, their clients will retry.
  waiting_.clear();
  queue_.clear();
  step.count(kSnapshotsInstalled);
  step.log("installs checkpoint " + std::to_string(executed_));
  set_stable_checkpoint(step, m);
  reset_view_timer(step);
  missed_ = executed_ + 1;  // The others may be further ahead.
  execute_committed(step);
  arm_timers(step);
}

}  // namespace pbft
