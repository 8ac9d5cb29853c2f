#include "mechanisms/membership/gossip/broadcast.h"

#include <algorithm>

namespace gossip {
namespace {

// Approximate parcel size; a parcel has at least one value.
constexpr std::size_t kParcelBytes = 256u << 10;

}  // namespace

void Broadcast::set_neighbors(const std::vector<core::NodeId>& neighbors) {
  std::erase_if(neighbors_,
                [&](const auto& entry) { return !std::ranges::contains(neighbors, entry.first); });
  for (const core::NodeId id : neighbors) {
    const auto [it, fresh] = neighbors_.try_emplace(id);
    for (std::size_t i = 0; fresh && i < values_.size(); ++i) it->second.owed.insert(i);
  }
}

bool Broadcast::add_value(const std::string& value, core::NodeId from) {
  const auto [it, fresh] = position_.emplace(value, values_.size());
  const std::size_t position = it->second;
  if (fresh) {
    values_.push_back(value);
    for (auto& [id, neighbor] : neighbors_) neighbor.owed.insert(position);
  }
  // The sender already knows it.
  if (const auto sender = neighbors_.find(from); sender != neighbors_.end())
    sender->second.owed.erase(position);
  return fresh;
}

void Broadcast::on_ack(core::NodeId from, std::uint64_t number) {
  const auto it = neighbors_.find(from);
  if (it == neighbors_.end() || it->second.under_way.empty() || it->second.number != number) return;
  for (const std::size_t position : it->second.under_way) it->second.owed.erase(position);
  it->second.under_way.clear();
}

std::vector<Broadcast::Batch> Broadcast::take_due_batches(core::Time now) {
  std::vector<Batch> parcels;
  for (auto& [id, neighbor] : neighbors_) {
    if (!neighbor.under_way.empty() && now < neighbor.again) continue;
    if (neighbor.under_way.empty()) {
      std::size_t bytes = 0;
      for (const std::size_t position : neighbor.owed) {
        if (bytes > kParcelBytes) break;
        bytes += values_[position].size();
        neighbor.under_way.push_back(position);
      }
      if (neighbor.under_way.empty()) continue;
      neighbor.number = next_number_++;
    }
    // Resend with the same number, so that an acknowledgement that arrives after the timeout still
    // counts.
    neighbor.again = now + retry_;
    parcels.push_back(make_batch(id, neighbor));
  }
  return parcels;
}

Broadcast::Batch Broadcast::make_batch(core::NodeId to, const Neighbor& neighbor) const {
  Batch parcel{to, neighbor.number, {}};
  for (const std::size_t position : neighbor.under_way) parcel.values.push_back(values_[position]);
  return parcel;
}

core::Time Broadcast::next_deadline() const {
  core::Time next = core::Time::max();
  for (const auto& [id, neighbor] : neighbors_) {
    if (!neighbor.under_way.empty()) next = std::min(next, neighbor.again);
    else if (!neighbor.owed.empty()) next = core::Time{};
  }
  return next;
}

}  // namespace gossip
