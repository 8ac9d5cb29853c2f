// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kReplicaRemedies{
    remedies::kReadNearest,
    remedies::kBecomeRegional,
    core::Remedy{.title = "Let writes to {} wait for one replica",
                 .cures = {core::Weakness::lost_writes, core::Weakness::stale_reads,
                           core::Weakness::single_point},
                 .settings = "mode=semi_sync on_timeout=wait"},
    core::Remedy{.title = "Read from {} with a token",
                 .cures = {core::Weakness::stale_reads},
                 .callers = "session=token"},
    core::Remedy{.title = "Read from the primary of {}",
                 .cures = {core::Weakness::stale_reads},
                 .callers = "read_from=primary"},
    core::Remedy{.title = "Let the primary of {} serve only under a lease",
                 .cures = {core::Weakness::stale_reads},
                 .settings = "lease=500ms lease_replicas=1"},
    remedies::kBecomeRaft,
    remedies::kBecomeMultiLeader};
inline constexpr core::Descriptor kReplica{
    .name = "replica",
    .title = "Primary and replicas",
    .summary = "A node in a group where one primary replicates its log to replicas.",
    .products = "Amazon RDS, PostgreSQL, MySQL, Redis, MongoDB",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"One primary in each epoch", "Replicas apply the primary's writes in its order",
                   "An acknowledged write has as many copies as the mode requires"},
    .usual_role = "replica",
    .main_settings = {"mode", "acks", "on_timeout", "apply_cost"},
    .key_metrics = {{{.name = "replication_lag_ms",
                      .title = "Replication lag",
                      .caption = "lag",
                      .limit = 1000}}},
    .consistency = {.own_writes = "session=token",
                    .monotonic_reads = "session=token",
                    .causal = "session=token",
                    .leader_reads = "read_from=primary"},
    .provides = {core::Interface::store},
    .operations = core::kStoreOperations,
    .properties = {core::Property::available},
    .companion = {.kind = "monitor", .optional = true},
    .costs = core::kDatabaseCosts,
    .remedies = kReplicaRemedies,
};

inline constexpr std::array kMonitorRemedies{
    core::Remedy{.title = "Let {} ask two nodes before it promotes one",
                 .cures = {core::Weakness::stale_reads},
                 .settings = "quorum=2"}};
inline constexpr core::Descriptor kMonitor{
    .name = "monitor",
    .title = "Failover monitor",
    .summary = "Monitors a primary and promotes a replica when the primary fails.",
    .products = "Patroni, Orchestrator, Redis Sentinel",
    .purpose = core::NodeCategory::coordination,
    .usual_role = "follower",
    .main_settings = {"interval", "threshold", "quorum", "lease"},
    .data = {.read_quorum = "quorum"},
    .remedies = kMonitorRemedies,
};

}  // namespace descriptors
