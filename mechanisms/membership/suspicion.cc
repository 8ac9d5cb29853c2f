// SWIM's suspicion (section 4.2): a silent node is suspected first, and has time to refute with a
// new incarnation.
#include <algorithm>
#include <limits>

#include "mechanisms/core/portable_math.h"
#include "mechanisms/membership/member.h"

namespace membership {
namespace {

// Lifeguard, section IV.B: an unconfirmed suspicion lasts 6 times as long as one that 3 other nodes
// confirm.
constexpr double kMax = 6;
constexpr std::size_t kConfirmations = 3;

}  // namespace

double Member::log_of_group_size() const {
  return std::max(1.0, core::log(static_cast<double>(peers_.size() + 1)) / core::log(10));
}

void Member::apply_update(Step& step, const Update& update) {
  if (update.member == id_) return refute_suspicion(step, update);
  const auto it = peers_.find(update.member);
  if (it == peers_.end()) return;
  Peer& peer = it->second;
  const auto order = [](Incarnation incarnation, Belief belief) {
    return std::pair(incarnation, belief);
  };
  const bool is_news =
      order(update.incarnation, update.belief) > order(peer.incarnation, peer.belief);
  if (!is_news && !settings_.flaws.accept_stale_updates) {
    // A new confirmation of the same suspicion also counts as an update.
    if (update.belief == Belief::suspected &&
        order(update.incarnation, update.belief) == order(peer.incarnation, peer.belief))
      record_suspicion(step, update.member, update);
    return;
  }
  updates_.add(update);
  if (update.belief != Belief::suspected) step.cancel_timer(TimerKind::suspicion, update.member);
  else {
    peer.accusers.clear();
    peer.suspected = step.now;
  }
  set_belief(step, update.member, update.belief, update.incarnation);
  if (update.belief == Belief::suspected) record_suspicion(step, update.member, update);
}

// Another node suspects it: a new suspicion or a confirmation.
void Member::record_suspicion(Step& step, core::NodeId member, const Update& update) {
  Peer& peer = peers_.at(member);
  if (peer.accusers.size() > kConfirmations || !peer.accusers.insert(update.by).second) return;
  const bool first = peer.accusers.size() == 1;
  if (!first && !settings_.swim.dogpile) return;
  if (!first) updates_.add(update);
  arm_suspicion_timer(step, member, peer);
}

void Member::arm_suspicion_timer(Step& step, core::NodeId member, const Peer& peer) {
  const core::Duration left = peer.suspected + suspicion_timeout(peer) - step.now;
  step.set_timer(TimerKind::suspicion, member, std::max(left, core::Duration{}));
}

core::Duration Member::suspicion_timeout(const Peer& peer) const {
  const double shortest = settings_.swim.suspicion * log_of_group_size() *
                          static_cast<double>(settings_.interval.count());
  // Too few other nodes to ever confirm it.
  if (!settings_.swim.dogpile || peers_.size() <= kConfirmations + 1)
    return core::Duration(static_cast<core::Duration::rep>(shortest));
  const double share =
      core::log(static_cast<double>(peer.accusers.size())) / core::log(kConfirmations + 1);
  const double time = shortest * std::max(1.0, kMax - (kMax - 1) * share);
  return core::Duration(static_cast<core::Duration::rep>(time));
}

void Member::refute_suspicion(Step& step, const Update& update) {
  if (update.belief == Belief::alive || update.incarnation < incarnation_) return;
  if (settings_.flaws.no_refutation) return;
  // Not a real incarnation: it would overflow.
  if (update.incarnation == std::numeric_limits<Incarnation>::max()) return;
  incarnation_ = update.incarnation + 1;
  step.count(kRefutations);
  step.log("refutes: " + names_.display_name(update.by) +
           (update.belief == Belief::dead ? " considers it dead" : " suspects it"));
  change_health(step, 1);
  updates_.add({id_, Belief::alive, incarnation_, id_});
}

}  // namespace membership
