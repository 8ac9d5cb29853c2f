// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kSpannerRemedies{core::Remedy{.title = "Read the present from {}",
                                                          .cures = {core::Weakness::stale_reads},
                                                          .settings = "staleness=0"},
                                             remedies::kBecomeMultiLeader};
inline constexpr core::Descriptor kSpanner{
    .name = "spanner",
    .title = "Spanner database",
    .summary =
        "A database over many Raft or Paxos groups, whose timestamps come from clocks with a known "
        "error.",
    .products = "Spanner, CockroachDB",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"Strictly serializable, as long as every clock stays within its error bound",
                   "No committed transaction is lost", core::kNeedsMajority},
    .usual_role = "follower",
    .main_settings = {"ranges", "copies", "clock_error", "read_at"},
    .key_metrics = {{{.name = "spanner_clock_error_ms",
                      .title = "Clock error",
                      .caption = "clock error",
                      .limit = 250}}},
    .data = {.history = "retention"},
    .provides = {core::Interface::store},
    .uses = {core::Interface::clock},
    .operations = core::kStoreOperations | core::Operations{core::Function::statements},
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
    .has_routing_table = true,
    .companion = {.kind = "ntp", .is_called = true},
    .copies_setting = "copies",
    .costs = core::kConsensusCosts,
    .remedies = kSpannerRemedies,
};

}  // namespace descriptors
