#include "mechanisms/messaging/log/invariants.h"

#include <algorithm>

#include "mechanisms/core/fingerprint.h"

namespace messaging {
namespace {

constexpr std::uint64_t kNotSeen = ~std::uint64_t{0};

// False if it is down, or unchanged since the last check.
template <class Node, class Changes>
bool has_changed(std::span<const Node* const> nodes, std::size_t stepped,
                 std::vector<std::uint64_t>& last, const Changes& changes) {
  last.resize(nodes.size(), kNotSeen);
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if (nodes[i] == nullptr) last[i] = kNotSeen;
  return nodes[stepped] != nullptr &&
         std::exchange(last[stepped], changes(*nodes[stepped])) != changes(*nodes[stepped]);
}

std::uint64_t record_fingerprint(const Record& r) {
  return core::fingerprint(core::fingerprint(core::fingerprint(r.offset, r.sequence), r.key),
                           r.value);
}

std::string name(const Replica& node) { return node.names().display_name(node.id()); }

}  // namespace

std::string ReplicaInvariants::after(std::span<const Replica* const> replicas,
                                     std::size_t stepped) {
  if (!has_changed(replicas, stepped, last_checked_,
                   [](const Replica& replica) { return replica.change_count(); }))
    return "";
  const Replica& node = *replicas[stepped];
  std::string broken;
  if (node.is_leader()) {
    const auto [it, fresh] = leaders_.emplace(node.epoch(), node.id());
    if (it->second != node.id())
      return "One leader per epoch: " + node.names().display_name(it->second) + " and " +
             name(node) + " both lead epoch " + std::to_string(node.epoch());
    if (node.epoch() > latest_) broken = check_new_leader(node);
    if (broken.empty() && node.epoch() == latest_) broken = check_new_commits(node);
    if (broken.empty() && node.served_offset() > node.watermark())
      broken = "Committed reads: " + name(node) + " gave consumers records up to offset " +
               std::to_string(node.served_offset()) + ", and only those before " +
               std::to_string(node.watermark()) + " are committed";
  }
  return broken.empty() ? check_isr_complete(replicas) : broken;
}

std::string ReplicaInvariants::check_new_leader(const Replica& node) {
  latest_ = node.epoch();
  if (node.state().unclean) {  // It may lack any record: nothing is guaranteed.
    committed_ = std::min(committed_, node.watermark());
    prints_.clear();
    sequences_.clear();
    return "";
  }
  if (node.log().end() < committed_)
    return "Committed: " + name(node) + " leads epoch " + std::to_string(latest_) +
           " with a log that ends at offset " + std::to_string(node.log().end()) +
           ", and everything before " + std::to_string(committed_) + " was committed";
  std::string broken;
  std::optional<Offset> damaged;
  if (!prints_.empty())
    for (const Record& r :
         node.log().read(prints_.begin()->first, committed_, std::size_t{1} << 20, damaged))
      if (const auto it = prints_.find(r.offset);
          it != prints_.end() && it->second != record_fingerprint(r) && broken.empty())
        broken = "Committed: the record at offset " + std::to_string(r.offset) + " of " +
                 name(node) + " is not the one that was committed there";
  return broken;
}

std::string ReplicaInvariants::check_new_commits(const Replica& node) {
  if (node.watermark() <= committed_) return "";
  std::string broken;
  std::optional<Offset> damaged;
  for (const Record& r : node.log().read(committed_, node.watermark(), ~std::size_t{0}, damaged)) {
    prints_[r.offset] = record_fingerprint(r);
    if (r.producer == 0) continue;
    std::uint64_t& last = sequences_[r.producer];
    if (r.sequence <= last && broken.empty())
      broken = "No duplicates: " + name(node) + " has message " + std::to_string(r.sequence) +
               " of a producer twice; again at offset " + std::to_string(r.offset);
    last = std::max(last, r.sequence);
  }
  while (prints_.size() > kRemembered) prints_.erase(prints_.begin());
  committed_ = node.watermark();
  return broken;
}

std::string ReplicaInvariants::check_isr_complete(std::span<const Replica* const> replicas) const {
  const auto find = [&](const auto& wanted) {
    const auto it = std::find_if(replicas.begin(), replicas.end(), [&](const Replica* replica) {
      return replica != nullptr && wanted(*replica);
    });
    return it == replicas.end() ? nullptr : *it;
  };
  const Replica* leader = find(
      [&](const Replica& replica) { return replica.is_leader() && replica.epoch() == latest_; });
  if (leader == nullptr) return "";
  const Offset promised = std::max(committed_, leader->acknowledged_offset());
  for (const core::NodeId member : leader->state().in_sync) {
    const Replica* replica = find([&](const Replica& other) { return other.id() == member; });
    if (replica != nullptr && replica->log().end() < promised)
      return "Acknowledged: " + name(*leader) + " has committed everything before offset " +
             std::to_string(promised) + ", and the log of " + name(*replica) +
             ", which is in sync, ends at " + std::to_string(replica->log().end());
  }
  return "";
}

std::string BrokerInvariants::check_single_outcome(const Broker& node) {
  if (const Replica* offsets = node.find(kOffsets)) unclean_ |= offsets->state().unclean;
  for (Partition p = 1; p <= node.last_partition() && !unclean_; ++p) {
    const Replica* replica = node.find(p);
    if (replica == nullptr) continue;
    for (const auto& [writer, ending] : replica->transaction_index().end_markers()) {
      TransactionTag& outcome = outcomes_[writer];
      if (outcome.epoch < ending.tag.epoch) outcome = ending.tag;
      if (outcome.epoch == ending.tag.epoch && outcome.marker != ending.tag.marker)
        return "One outcome: the transaction that ends at offset " + std::to_string(ending.offset) +
               " of partition " + std::to_string(p) + " was both committed and aborted";
    }
  }
  return "";
}

std::string BrokerInvariants::after(std::span<const Broker* const> brokers, std::size_t stepped) {
  if (brokers[stepped] != nullptr)
    if (std::string broken = check_single_outcome(*brokers[stepped]); !broken.empty())
      return broken;
  const auto changes = [](const Broker& broker) {
    return broker.find(kOffsets) == nullptr ? 0 : broker.find(kOffsets)->change_count();
  };
  if (!has_changed(brokers, stepped, last_checked_, changes)) return "";
  const Broker& node = *brokers[stepped];
  const Replica* const log = node.find(kOffsets);
  if (log == nullptr || !log->is_leader() || log->epoch() < latest_) return "";
  if (log->epoch() > latest_ && log->state().unclean) committed_.clear();
  latest_ = log->epoch();
  for (const auto& [group, partitions] : committed_)
    for (const auto& [partition, done] : partitions) {
      const auto now = node.committed_offsets().find(group);
      const Position is = now == node.committed_offsets().end() || !now->second.contains(partition)
                              ? Position{}
                              : now->second.at(partition);
      if (is < done)
        return "Offsets never go back: group " + group +
               " had processed everything before offset " + std::to_string(done.offset) +
               " of partition " + std::to_string(partition) + ", and " +
               node.names().display_name(node.id()) + " says " + std::to_string(is.offset);
    }
  if (log->watermark() == log->log().end()) committed_ = node.committed_offsets();
  return "";
}

}  // namespace messaging
