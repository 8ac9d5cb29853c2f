// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kMultiLeaderRemedies{
    core::Remedy{.title = "Keep sessions with {}",
                 .cures = {core::Weakness::stale_reads},
                 .settings = "causal=true",
                 .callers = "session=all"},
    remedies::kBecomeRaft};
inline constexpr core::Descriptor kMultiLeader{
    .name = "multi-leader",
    .title = "Multi-leader store",
    .summary = "A store in which every node takes writes, and merges those of the others later.",
    .products = "CouchDB, Redis Active-Active, AntidoteDB",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"Takes writes while any one node can be reached",
                   "Nodes that have the same updates hold the same values"},
    .usual_role = "leader",
    .main_settings = {"merge", "topology", "causal", "sync_every"},
    .key_metrics = {{{.name = "updates_unconfirmed",
                      .title = "Updates not yet replicated",
                      .caption = "unreplicated",
                      .limit = 100,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .consistency = {.without_causes = "causal=false",
                    .without_counters = "merge=newest merge=siblings merge=union",
                    .without_sets = "merge=newest",
                    .siblings = "merge=siblings",
                    .own_writes = "session=all session=read_your_writes",
                    .monotonic_reads = "session=all session=monotonic_reads",
                    .causal = "session=all"},
    .provides = {core::Interface::store},
    .operations =
        core::kBasicOperations |
        core::Operations{core::Function::add, core::Function::insert, core::Function::scan},
    .properties = {core::Property::durable, core::Property::available},
    .costs = core::kDatabaseCosts,
    .remedies = kMultiLeaderRemedies,
};

}  // namespace descriptors
