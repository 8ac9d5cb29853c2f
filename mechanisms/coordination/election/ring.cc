// The ring algorithm (Chang and Roberts 1979). The original assumes that nodes never fail; here a
// node that does not acknowledge a message is skipped.
#include <algorithm>

#include "mechanisms/coordination/election/elector.h"

namespace election {
namespace {

constexpr std::size_t kRoundsKept = 256;
constexpr std::uint64_t kMaxRounds = 1'000'000'000;

}  // namespace

void Elector::build_ring() {
  ring_ = members_;
  core::Rng order(settings_.ring_order);  // The same on all nodes.
  for (std::size_t left = ring_.size(); settings_.ring_order != 0 && left > 1; --left)
    std::swap(ring_[left - 1], ring_[order.below(left)]);
  std::rotate(ring_.begin(), std::find(ring_.begin(), ring_.end(), id_), ring_.end());
}

void Elector::begin_round(Step& step, core::NodeId about, bool elected) {
  const std::uint64_t round = step.rng->below(kMaxRounds);
  is_new_round(round);
  forward_on_ring(step, {about, round, elected});
}

// Otherwise a message about a dead node would circulate forever.
bool Elector::is_new_round(std::uint64_t round) {
  if (std::ranges::contains(rounds_, round)) return false;
  if (rounds_.size() >= kRoundsKept) rounds_.erase(rounds_.begin());
  rounds_.push_back(round);
  return true;
}

void Elector::forward_on_ring(Step& step, const PendingRingMessage& message) {
  if (message.place >= ring_.size()) {
    // No other node is reachable.
    if (message.about == id_ && !message.elected) become_leader(step);
    return;
  }
  const std::uint64_t number = next_number_++;
  pending_messages_[number] = message;
  const core::NodeId next = ring_[message.place];
  if (message.elected)
    send(step, next, Elected{.number = number, .leader = message.about, .round = message.round});
  else
    send(step, next,
         Candidate{.number = number, .candidate = message.about, .round = message.round});
  step.set_timer(TimerKind::unanswered, number, settings_.answer_timeout);
}

void Elector::on_message(Step& step, core::NodeId from, const RingAck& m) {
  if (!is_member(from) || pending_messages_.erase(m.number) == 0) return;
  step.cancel_timer(TimerKind::unanswered, m.number);
}

void Elector::on_message(Step& step, core::NodeId from, const Candidate& m) {
  if (!is_member(from) || (m.candidate != id_ && !is_member(m.candidate))) return;
  step.send(from, RingAck{m.number});
  if (m.candidate == id_) {
    if (electing_) become_leader(step);  // Otherwise it is a duplicate.
    return;
  }
  if (!is_new_round(m.round)) return;
  if (settings_.sticky && leader_ != core::kNobody && !electing_)
    return begin_round(step, leader_, true);
  if (m.candidate > id_) {
    forward_on_ring(step, {m.candidate, m.round, false});
  } else if (!electing_) {
    // This node's number is higher, and replaces the candidate's.
    start_election(step);
  }
}

void Elector::on_message(Step& step, core::NodeId from, const Elected& m) {
  if (!is_member(from)) return;
  step.send(from, RingAck{m.number});
  if (!is_member(m.leader) || !is_new_round(m.round)) return;
  become_follower(step, m.leader);
  if (leader_ == m.leader) forward_on_ring(step, {m.leader, m.round, true});
}

}  // namespace election
