// A service (store_front.h) in front of one key-value store that Raft or Multi-Paxos replicates on all its nodes.
#pragma once
#include "mechanisms/replication/quorum_store/store_front.h"

namespace serving {

class QuorumStore : public StoreFront {
  core::Parts<StoreCopy, "store"> store_;  // Exactly one.

 public:
  static constexpr std::tuple kParts{&QuorumStore::store_};
  struct Durable : core::Nothing {
    core::DurableParts<StoreCopy, "store"> store;
    static constexpr std::tuple kParts{&Durable::store};
  };
  using Settings = StoreFrontSettings;
  using Invariants = PathInvariants<QuorumStore>;
  static constexpr auto& kAdminCommands = StoreCopy::kAdminCommands;

  QuorumStore(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step) { queue_.start(step), store_.start(step); }
  void on_message(Step& step, core::NodeId from, const Request& m) { queue_.take(step, from, m); }
  void on_message(Step& step, core::NodeId from, const AskTable&) { step.send(from, table()); }
  void on_message(Step& step, core::NodeId from, const Probe& m) { queue_.probe(step, from, m, leader().has_value()); }
  void on_timer(Step& step, core::Timer<QueueAlarm> timer);
  void on_part(Step& step, core::Parts<StoreCopy, "store">&, std::uint64_t) { answer_all(step); }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view words);
  Insides insides() const { return {1, copy().server().leads(), copy().keys(), queue_.open(), queue_.shown(), leaders_}; }
  core::RoleInfo role_info() const { return copy().role_info(); }
  friend bool operator==(const QuorumStore&, const QuorumStore&) = default;

 private:
  const StoreCopy& copy() const { return *store_.find(0); }
  std::optional<partitioning::Shard> leader() const;
  partitioning::Table table() const;
  void answer_all(Step& step);

  partitioning::Table guess_;  // What callers are told while no leader is known: the first node has all keys.
};

}  // namespace serving
