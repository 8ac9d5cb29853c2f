// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kDynamoRemedies{
    remedies::kAddNodes,
    core::Remedy{.title = "Use local quorums in {}",
                 .cures = {core::Weakness::slow_path},
                 .settings = "quorum=local"},
    core::Remedy{.title = "Read before each write to {}, to find a live node",
                 .cures = {core::Weakness::single_point},
                 .callers = "read_first=true"},
    core::Remedy{.title = "Read all siblings from {}",
                 .cures = {core::Weakness::lost_update},
                 .callers = "merge=all"},
    core::Remedy{.title = "Use strict majorities in {}",
                 .cures = {core::Weakness::lost_writes, core::Weakness::stale_reads,
                           core::Weakness::single_point},
                 .settings = "n=3 r=2 w=2 quorum=strict"},
    remedies::kBecomeRaft,
    remedies::kBecomeMultiLeader};
inline constexpr core::Descriptor kDynamo{
    .name = "dynamo",
    .title = "Dynamo cluster",
    .summary = "A node of a Dynamo-style leaderless cluster.",
    .products = "Cassandra, Riak, ScyllaDB, object storage such as S3",
    .purpose = core::NodeCategory::data,
    .nodes = 5,
    .guarantees = {"With R + W > N, a read sees every acknowledged write",
                   "No write replaces a value that its client has not read"},
    .usual_role = "replica",
    .main_settings = {"n", "r", "w", "quorum", "conflicts"},
    .key_metrics = {{{.name = "siblings", .title = "Siblings", .caption = "siblings"},
                     {.name = "hints",
                      .title = "Hints for other nodes",
                      .caption = "hints",
                      .limit = 10,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .data = {.tombstones = "tombstone_grace",
             .write_quorum = "w",
             .read_quorum = "r",
             .local_quorum = "quorum=local",
             .read_repair = "read_repair",
             .background_repair = "anti_entropy_every",
             .members = "members"},
    .consistency = {.stand_ins = "quorum=sloppy",
                    .siblings = "conflicts=siblings",
                    .blind_writes = "read_first=false"},
    .provides = {core::Interface::store},
    .operations = core::kBasicOperations,
    .why_no_scans = "it places keys by their hash, and has a quorum only for one key at a time",
    .why_no_outbox = "it has no transactions, and a write that fails may still appear",
    .properties = {core::Property::durable, core::Property::available},
    .copies_setting = "n",
    // Not measured. A change is only appended, so it costs less than in a database.
    .costs = {.request = core::kDatabaseCosts.request, .change = core::kConsensusCosts.change},
    .remedies = kDynamoRemedies,
};

}  // namespace descriptors
