// The remedies that several kinds have in common. Each kind lists its own in its descriptor.
#pragma once
#include "mechanisms/core/design/remedy.h"

namespace remedies {

using core::Remedy;
using core::Weakness;

inline constexpr Remedy kBalanceInTurn{.title = "Balance calls to {} in turn",
                                       .cures = {Weakness::hot_spot},
                                       .order = Remedy::Order::first,
                                       .callers = "balance.policy=round_robin"};
inline constexpr Remedy kSpareNode{.title = "Give {} {n} nodes",
                                   .cures = {Weakness::single_point, Weakness::slow_failover,
                                             Weakness::one_zone, Weakness::one_region},
                                   .order = Remedy::Order::first,
                                   .action = Remedy::Action::spare,
                                   .nodes = 2};
inline constexpr Remedy kReplicate{.title = "Replicate {} on {n} nodes",
                                   .cures = {Weakness::single_point, Weakness::lost_writes},
                                   .order = Remedy::Order::first,
                                   .action = Remedy::Action::replicate,
                                   .nodes = 3};
inline constexpr Remedy kBecomeLog{.title = "Turn {} into a replicated log",
                                   .cures = {Weakness::single_point, Weakness::lost_writes},
                                   .order = Remedy::Order::first,
                                   .action = Remedy::Action::become,
                                   .kind = "broker",
                                   .nodes = 3};
inline constexpr Remedy kCheckHealth{
    .title = "Check {} every 200 ms, and retry elsewhere",
    .cures = {Weakness::slow_failover, Weakness::single_point, Weakness::needs_quorum},
    .order = Remedy::Order::first,
    .callers =
        "health_checks=true health.interval=200ms health.timeout=200ms health.fall=2 pool.panic=0 "
        "timeout=300ms retry.attempts=3 retry.base=10ms budget.budget=share"};
inline constexpr Remedy kAddNodes{.title = "Give {} {n} nodes",
                                  .cures = {Weakness::bottleneck, Weakness::backlog,
                                            Weakness::no_headroom, Weakness::too_much_data},
                                  .order = Remedy::Order::first,
                                  .action = Remedy::Action::add_nodes};
inline constexpr Remedy kReadNearest{.title = "Read from the nearest copy of {}",
                                     .cures = {Weakness::slow_path},
                                     .callers = "read_from=nearest"};
inline constexpr Remedy kBecomeRegional{.title = "Let every region of {} take reads and writes",
                                        .cures = {Weakness::slow_path},
                                        .is_across_regions = true,
                                        .action = Remedy::Action::become,
                                        .kind = "multi-leader"};
inline constexpr Remedy kBecomeRaft{
    .title = "Turn {} into a Raft cluster",
    .cures = {Weakness::stale_reads, Weakness::lost_writes, Weakness::single_point,
              Weakness::slow_failover, Weakness::one_zone, Weakness::one_region},
    .order = Remedy::Order::last_resort,
    .action = Remedy::Action::become,
    .kind = "raft",
    .nodes = 3};
inline constexpr Remedy kKeepDataInRaft{.title = "Keep the data of {} in a Raft cluster",
                                        .cures = {Weakness::stale_reads, Weakness::lost_writes},
                                        .order = Remedy::Order::last_resort,
                                        .action = Remedy::Action::put_behind,
                                        .kind = "raft",
                                        .nodes = 3};
inline constexpr Remedy kShortElections{.title = "Shorten the elections of {}",
                                        .cures = {Weakness::slow_failover},
                                        .settings = "election_timeout=150ms..300ms heartbeat=50ms"};
inline constexpr Remedy kBecomeMultiLeader{.title = "Let every node of {} take writes",
                                           .cures = {Weakness::needs_quorum},
                                           .action = Remedy::Action::become,
                                           .kind = "multi-leader",
                                           .nodes = 3};

// No kind needs to list these. A setting is skipped where a group does not have it.
inline constexpr std::array kForAnyGroup{
    Remedy{.title = "Spread every group over the zones",
           .cures = {Weakness::one_zone},
           .action = Remedy::Action::spread_zones},
    Remedy{.title = "Spread every group over {n} regions",
           .cures = {Weakness::one_region},
           .action = Remedy::Action::spread_regions,
           .nodes = 3},
    Remedy{.title = "Give {} {n} nodes",
           .cures = {Weakness::single_point, Weakness::one_zone, Weakness::one_region},
           .action = Remedy::Action::spare,
           .nodes = 3},
    Remedy{.title = "Give {} {n} nodes",
           .cures = {Weakness::double_failure},
           .action = Remedy::Action::spare,
           .nodes = 5},
    Remedy{.title = "Split {} into {n} shards",
           .cures = {Weakness::bottleneck, Weakness::backlog, Weakness::no_headroom,
                     Weakness::too_much_data},
           .action = Remedy::Action::add_shards},
    Remedy{.title = "Give each node of {} {n} workers",
           .cures = {Weakness::bottleneck, Weakness::backlog, Weakness::no_headroom,
                     Weakness::hot_spot},
           .action = Remedy::Action::add_workers},
    Remedy{.title = "Run every group in the users' regions too",
           .cures = {Weakness::slow_path},
           .action = Remedy::Action::spread_regions},
    Remedy{.title = "Put a cache in front of {}",
           .cures = {Weakness::slow_path, Weakness::hot_spot, Weakness::bottleneck},
           .order = Remedy::Order::late,
           .action = Remedy::Action::put_in_front,
           .kind = "cache",
           .nodes = 2},
    Remedy{.title = "Turn off the rate limit of {}",
           .cures = {Weakness::errors},
           .settings = "rate_limit=false"},
    Remedy{.title = "Give calls to {} more time and room",
           .cures = {Weakness::errors},
           .callers = "timeout=1s use_bulkhead=false max_sessions=1024"},
    Remedy{.title = "Retry calls to {}",
           .cures = {Weakness::errors},
           .callers = "retry.attempts=3 retry.base=10ms budget.budget=share"},
    Remedy{.title = "Run every group in the users' regions too",
           .cures = {Weakness::needs_quorum},
           .order = Remedy::Order::late,
           .action = Remedy::Action::spread_regions}};

}  // namespace remedies
