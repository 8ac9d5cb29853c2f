// Section 4.9: keys that belong elsewhere are offered to their owners, transferred once the owners
// confirm that they need them, and dropped once all have them. Tombstones are removed the same way.
// Offers, transfers and confirmations may be duplicated, delayed or lost: an offered key stays here
// until all owners have confirmed that exact version.
#include <algorithm>

#include "mechanisms/replication/leaderless/replica.h"

namespace leaderless {
namespace {

constexpr std::size_t kBatch = 256;  // Keys in one offer.

core::Time latest_timestamp(const Versions& versions) {
  core::Time latest{};
  for (const auto& [server, writes] : versions.by_server)
    for (const Value& value : writes.values) latest = std::max(latest, value.stamp);
  return latest;
}

}  // namespace

bool Replica::is_tombstone_expired(const std::string& key, const Versions& versions,
                                   core::Time now) const {
  if (initial_data_.contains(key)) return false;  // Its initial value would come back.
  return is_deleted(versions) && now - latest_timestamp(versions) >= settings_.tombstone_grace;
}

TransferPlan Replica::transfer_plan(const RingKey& place, const Versions& versions,
                                    core::Time now) const {
  const auto owners = ring_.preference_list(place.first, settings_.n),
             later = next_.preference_list(place.first, settings_.n);
  TransferPlan errand;
  if (!contains_node(owners, id_)) {
    // This node is taking the key over.
    if (contains_node(later, id_) || owners.empty()) return errand;
    if (widest_ > settings_.n && contains_node(ring_.preference_list(place.first, widest_), id_))
      return errand;
    // It has run out of names, so it keeps the key.
    if ((minted_.name + 1) >> kNameBits != 0) return errand;
    errand = {TransferPlan::Reason::give_up, owners};
  }
  for (const core::NodeId node : later)
    if (!contains_node(owners, node)) errand.to.push_back(node);
  if (errand.why == TransferPlan::Reason::none && !errand.to.empty())
    errand.why = TransferPlan::Reason::hand_over;
  if (errand.why != TransferPlan::Reason::none) {
    if (settings_.flaws.leave_at_once) errand.to.clear();
    return errand;
  }
  if (settings_.flaws.collect_at_once && is_deleted(versions))
    return {TransferPlan::Reason::collect, {}};
  if (!is_tombstone_expired(place.second, versions, now)) return errand;
  errand = {TransferPlan::Reason::collect, owners};
  std::erase(errand.to, id_);
  return errand;
}

// The nodes that have not confirmed the key. Before this node drops it, they must have its current
// versions; a node that is taking it over receives all later writes anyway.
std::vector<core::NodeId> Replica::unconfirmed_nodes(const RingKey& place,
                                                     const ConfirmedDigests& confirmed,
                                                     const TransferPlan& errand) const {
  std::vector<core::NodeId> nodes;
  if (errand.to.empty()) return nodes;
  const Digest digest = digest_of(place.second, keys_.at(place));
  for (const core::NodeId node : errand.to) {
    const auto confirmation = confirmed.find(node);
    if (confirmation == confirmed.end() ||
        (errand.why != TransferPlan::Reason::hand_over && confirmation->second != digest))
      nodes.push_back(node);
  }
  return nodes;
}

// Returns true if there was nothing to wait for and the offer was removed.
bool Replica::try_finish_offer(Step& step, std::map<RingKey, ConfirmedDigests>::iterator offer) {
  const RingKey place = offer->first;
  const Versions& versions = keys_.at(place);
  const TransferPlan errand = transfer_plan(place, versions, step.now);
  // The tombstone is not old enough yet.
  if (errand.why == TransferPlan::Reason::none && is_deleted(versions)) return false;
  if (!unconfirmed_nodes(place, offer->second, errand).empty()) return false;
  offers_.erase(offer);
  if (errand.why == TransferPlan::Reason::give_up || errand.why == TransferPlan::Reason::collect)
    drop_key(step, place, errand.why == TransferPlan::Reason::collect);
  return true;
}

// Completes the offers that have nothing left to wait for. Returns the nodes that the rest are
// waiting for.
std::set<core::NodeId> Replica::finish_ready_offers(Step& step) {
  std::set<core::NodeId> waited_for;
  for (auto it = offers_.begin(); it != offers_.end();) {
    const auto offer = it++;
    if (try_finish_offer(step, offer)) continue;
    const TransferPlan errand = transfer_plan(offer->first, keys_.at(offer->first), step.now);
    for (const core::NodeId node : unconfirmed_nodes(offer->first, offer->second, errand))
      waited_for.insert(node);
  }
  for (const auto& [node, member] : members_)
    if (member.standing == MemberState::joining && node != id_ && ring_.has(id_) &&
        waited_for.count(node) == 0)
      step.send(node, HandedOver{members_digest_});
  maybe_finish_join_or_leave(step);
  return waited_for;
}

void Replica::offer_keys(Step& step) {
  std::erase_if(requested_keys_, [&](const auto& entry) {
    return step.now - entry.second >= settings_.timeout || step.now < entry.second;
  });
  for (const core::NodeId node : finish_ready_offers(step))
    if (!suspects(node)) send_offers(step, node, {});
}

void Replica::send_offers(Step& step, core::NodeId peer, RingKey from) {
  Offer offer;
  OfferBatch batch;
  for (auto it = offers_.upper_bound(from); it != offers_.end() && offer.keys.size() < kBatch;
       ++it) {
    const Versions& versions = keys_.at(it->first);
    const TransferPlan errand = transfer_plan(it->first, versions, step.now);
    if (!contains_node(unconfirmed_nodes(it->first, it->second, errand), peer)) continue;
    offer.keys.push_back({it->first.second, digest_of(it->first.second, versions),
                          errand.why == TransferPlan::Reason::collect});
    batch.last = it->first;
  }
  batch.open = offer.keys.size();
  batches_[peer] = batch;
  if (!offer.keys.empty()) step.send(peer, std::move(offer));
}

void Replica::on_message(Step& step, core::NodeId from, const Offer& m) {
  on_peer_contact(step, from);
  Accept answer;
  for (const OfferedKey& offered : m.keys) {
    const Versions* mine = find(offered.key);
    if (mine ? digest_of(offered.key, *mine) == offered.digest : offered.gone)
      answer.has.push_back({offered.key, offered.digest});
    else if (requested_keys_.emplace(offered.key, step.now).second)
      // If it is already in flight, the offer will be repeated.
      answer.wants.push_back(offered.key);
  }
  step.send(from, std::move(answer));
}

void Replica::on_message(Step& step, core::NodeId from, const Accept& m) {
  on_peer_contact(step, from);
  for (const auto& key : m.wants)
    if (const Versions* versions = find(key)) {
      step.count(kHandedOver);
      step.send(from, Handoff{.key = key, .versions = *versions});
    }
  // Keys that it neither has nor wants are being sent to it by another node.
  if (const auto batch = batches_.find(from); batch != batches_.end())
    batch->second.open = std::min(batch->second.open, m.has.size() + m.wants.size());
  for (const auto& [key, digest] : m.has) on_key_confirmed(step, from, key, digest);
  if (m.has.empty() && m.wants.empty()) send_next_offer_batch(step, from);
  report_metrics(step);
}

void Replica::on_key_confirmed(Step& step, core::NodeId peer, const std::string& key,
                               Digest digest) {
  if (const auto offer = offers_.find(ring_key(key)); offer != offers_.end()) {
    offer->second[peer] = digest;
    try_finish_offer(step, offer);
  }
  const auto batch = batches_.find(peer);
  if (batch != batches_.end() && batch->second.open > 0 && --batch->second.open == 0)
    send_next_offer_batch(step, peer);
}

// Called when a batch is done. After the last batch, any remaining keys are offered again later,
// but a node that is waiting for nothing else need not wait for that.
void Replica::send_next_offer_batch(Step& step, core::NodeId peer) {
  send_offers(step, peer, batches_[peer].last);
  if (batches_[peer].open == 0) finish_ready_offers(step);
}

void Replica::drop_key(Step& step, const RingKey& place, bool collected) {
  const auto it = keys_.find(place);
  WriterIdentity minted = minted_;
  if (collected) {
    const auto mine = it->second.by_server.find(writer_id());
    if (mine != it->second.by_server.end())
      minted.floor = std::max(minted.floor, mine->second.count);
    step.count(kCollected);
  } else {
    if (named_) minted = {minted_.name + 1, 0};
    named_ = false;
    step.count(kGivenUp);
  }
  if (minted != minted_) step.persist(SaveWriterIdentity{minted_ = minted});
  if (MerkleTree* tree = tree_of(place.first))
    tree->update_key(place.first, digest_of(place.second, it->second), 0);
  siblings_ -= sibling_count(it->second);
  tombstones_ -= is_deleted(it->second) ? 1 : 0;
  keys_.erase(it);
  std::erase_if(newest_,
                [&](const core::KeyState& key_state) { return key_state.key == place.second; });
  note_change({core::kNobody, place.second});
  erase_saved_key(step, place.second);
  step.report_stored(place.second, "");
}

}  // namespace leaderless
