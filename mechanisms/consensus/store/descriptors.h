// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kRaftRemedies{remedies::kBecomeRegional, remedies::kShortElections,
                                          remedies::kBecomeMultiLeader};
inline constexpr core::Descriptor kRaft{
    .name = "raft",
    .title = "Raft cluster",
    .summary = "A server of a Raft cluster that keeps a key-value store.",
    .products = "etcd, Consul, a key-value store",
    .purpose = core::NodeCategory::data,
    .common = true,
    .nodes = 5,
    .guarantees = {"Linearizable for each key", "No acknowledged write is lost",
                   core::kNeedsMajority},
    .usual_role = "follower",
    .main_settings = {"election_timeout", "heartbeat", "pre_vote", "read_mode"},
    .key_metrics = {{{.name = "consensus_term", .title = "Term", .caption = "term"},
                     {.name = "consensus_commit_index",
                      .title = "Committed entries",
                      .caption = "committed"}}},
    .provides = {core::Interface::store},
    .operations = core::kStoreOperations,
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
    .costs = core::kConsensusCosts,
    .remedies = kRaftRemedies,
};

inline constexpr std::array kPaxosRemedies{remedies::kBecomeRegional, remedies::kShortElections,
                                           remedies::kBecomeMultiLeader};
inline constexpr core::Descriptor kPaxos{
    .name = "paxos",
    .title = "Paxos cluster",
    .summary = "A server of a Multi-Paxos cluster that keeps a key-value store.",
    .products = "Chubby, Spanner",
    .variant_of = "raft",
    .purpose = core::NodeCategory::data,
    .nodes = 5,
    .guarantees = {"Linearizable for each key", "No acknowledged write is lost",
                   core::kNeedsMajority},
    .usual_role = "follower",
    .main_settings = {"election_timeout", "heartbeat", "pre_vote", "accept_quorum"},
    .key_metrics = {{{.name = "consensus_ballot", .title = "Ballot", .caption = "ballot"},
                     {.name = "consensus_commit_index",
                      .title = "Committed entries",
                      .caption = "committed"}}},
    .provides = {core::Interface::store},
    .operations = core::kStoreOperations,
    .properties = {core::Property::linearizable, core::Property::durable,
                   core::Property::available},
    .costs = core::kConsensusCosts,
    .remedies = kPaxosRemedies,
};

}  // namespace descriptors
