// The invariants of replicas and brokers (replica.h, groups/coordinator.h), checked after every
// step of any of them.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/messaging/log/broker.h"

namespace messaging {

// For the replicas of one partition.
class ReplicaInvariants {
 public:
  // `all` is in broker order, with null for a broker that is down or has no replica. Describes the
  // invariant that the step of `all[stepped]` violated, or returns an empty string.
  std::string after(std::span<const Replica* const> replicas, std::size_t stepped);

 private:
  std::string check_new_leader(const Replica& node);
  std::string check_new_commits(const Replica& node);
  std::string check_isr_complete(std::span<const Replica* const> replicas) const;

  static constexpr std::size_t kRemembered = 256;

  std::map<Epoch, core::NodeId> leaders_;
  Epoch latest_ = 0;                        // The last epoch that had a leader.
  Offset committed_ = 0;                    // Everything before this offset was committed.
  std::map<Offset, std::uint64_t> prints_;  // Fingerprints of the last committed records.
  // The last committed sequence number of each producer.
  std::map<std::uint64_t, std::uint64_t> sequences_;
  std::vector<std::uint64_t> last_checked_;  // Each replica's changes() at the last check.
};

// Group coordinators: a committed offset never goes back. Transactions: all markers of a
// transaction agree.
class BrokerInvariants {
 public:
  std::string after(std::span<const Broker* const> brokers, std::size_t stepped);

 private:
  std::string check_single_outcome(const Broker& node);

  std::map<std::uint64_t, TransactionTag> outcomes_;  // The newest marker of each writer.
  bool unclean_ = false;                              // The offsets log may have lost decisions.
  Epoch latest_ = 0;
  Broker::CommittedOffsets committed_;  // What had reached all in-sync replicas.
  std::vector<std::uint64_t> last_checked_;
};

}  // namespace messaging
