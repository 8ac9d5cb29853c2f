// The ring algorithm (Chang and Roberts 1979). The original assumes that nodes never fail; here a node that does not acknowledge
// a message is skipped.
#include <algorithm>

#include "mechanisms/coordination/election/elector.h"

namespace election {
namespace {

constexpr std::size_t kRoundsKept = 256;
constexpr std::uint64_t kMostRounds = 1'000'000'000;

}  // namespace

void Elector::order_ring() {
  ring_ = members_;
  core::Rng order(settings_.ring_order);  // The same on all nodes.
  for (std::size_t left = ring_.size(); settings_.ring_order != 0 && left > 1; --left)
    std::swap(ring_[left - 1], ring_[order.below(left)]);
  std::rotate(ring_.begin(), std::find(ring_.begin(), ring_.end(), id_), ring_.end());
}

void Elector::begin_round(Step& step, core::NodeId about, bool elected) {
  const std::uint64_t round = step.rng->below(kMostRounds);
  is_new(round);
  pass_on(step, {about, round, elected});
}

// Otherwise a message about a dead node would circulate forever.
bool Elector::is_new(std::uint64_t round) {
  if (std::find(rounds_.begin(), rounds_.end(), round) != rounds_.end()) return false;
  if (rounds_.size() >= kRoundsKept) rounds_.erase(rounds_.begin());
  rounds_.push_back(round);
  return true;
}

void Elector::pass_on(Step& step, const UnderWay& message) {
  if (message.place >= ring_.size()) {
    // No other node is reachable.
    if (message.about == id_ && !message.elected) lead(step);
    return;
  }
  const std::uint64_t number = next_number_++;
  under_way_[number] = message;
  const core::NodeId next = ring_[message.place];
  if (message.elected) send(step, next, Elected{number, message.about, message.round});
  else send(step, next, Candidate{number, message.about, message.round});
  step.set_timer(Alarm::unanswered, number, settings_.answer_timeout);
}

void Elector::on_message(Step& step, core::NodeId from, const Received& m) {
  if (!is_member(from) || under_way_.erase(m.number) == 0) return;
  step.cancel_timer(Alarm::unanswered, m.number);
}

void Elector::on_message(Step& step, core::NodeId from, const Candidate& m) {
  if (!is_member(from) || (m.candidate != id_ && !is_member(m.candidate))) return;
  step.send(from, Received{m.number});
  if (m.candidate == id_) {
    if (electing_) lead(step);  // Otherwise it is a duplicate.
    return;
  }
  if (!is_new(m.round)) return;
  if (settings_.sticky && leader_ != core::kNobody && !electing_) return begin_round(step, leader_, true);
  if (m.candidate > id_) {
    pass_on(step, {m.candidate, m.round, false});
  } else if (!electing_) {
    // This node's number is higher, and replaces the candidate's.
    hold_election(step);
  }
}

void Elector::on_message(Step& step, core::NodeId from, const Elected& m) {
  if (!is_member(from)) return;
  step.send(from, Received{m.number});
  if (!is_member(m.leader) || !is_new(m.round)) return;
  follow(step, m.leader);
  if (leader_ == m.leader) pass_on(step, {m.leader, m.round, true});
}

}  // namespace election
