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

}  // namespace remedies
