// A service (store_frontend.h) in front of one key-value store that Raft or Multi-Paxos replicates
// on all its nodes.
#pragma once
#include "mechanisms/replication/quorum_store/store_frontend.h"

namespace serving {

class QuorumStore : public StoreFrontend {
  core::Parts<StoreCopy, "store"> store_;  // Exactly one.

 public:
  static constexpr std::tuple kParts{&QuorumStore::store_};
  struct Durable : core::NoDurableState {
    core::DurableParts<StoreCopy, "store"> store;
    static constexpr std::tuple kParts{&Durable::store};
  };
  using Settings = StoreFrontendSettings;
  using Invariants = PathInvariants<QuorumStore>;
  static constexpr auto& kAdminCommands = StoreCopy::kAdminCommands;

  QuorumStore(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step) {
    queue_.start(step);
    store_.start(step);
  }
  void on_message(Step& step, core::NodeId from, const Request& m) {
    queue_.on_request(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const AskTable&) { step.send(from, table()); }
  void on_message(Step& step, core::NodeId from, const Probe& m) {
    queue_.on_probe(step, from, m, leader().has_value());
  }
  void on_timer(Step& step, core::Timer<QueueTimer> timer);
  void on_part(Step& step, core::Parts<StoreCopy, "store">&, std::uint64_t) { drain_replies(step); }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const {
    return {1,
            local_copy().server().is_leader(),
            local_copy().key_count(),
            queue_.open_count(),
            queue_.worker_stats(),
            leaders_};
  }
  core::RoleInfo role_info() const { return local_copy().role_info(); }
  friend bool operator==(const QuorumStore&, const QuorumStore&) = default;

 private:
  const StoreCopy& local_copy() const { return *store_.find(0); }
  std::optional<partitioning::Shard> leader() const;
  partitioning::Table table() const;
  void drain_replies(Step& step);

  // What callers are told while no leader is known: the first node has all keys.
  partitioning::Table guess_;
};

}  // namespace serving
