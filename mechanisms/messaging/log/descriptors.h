// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kBrokerRemedies{
    core::Remedy{.title = "Let messages to {} wait for all replicas",
                 .cures = {core::Weakness::lost_writes},
                 .callers = "acks=all"}};
inline constexpr core::Descriptor kBroker{
    .name = "broker",
    .title = "Log brokers",
    .summary = "Stores partitions of a replicated log and serves producers and consumers.",
    .products = "Kafka, Kinesis, Redpanda, Pulsar",
    .purpose = core::NodeCategory::messaging,
    .nodes = 3,
    .guarantees = {"A message acknowledged by all in-sync replicas is not lost",
                   "Messages stay in order"},
    .usual_role = "follower",
    .main_settings = {"min_in_sync", "replica_lag", "retention_age", "cleanup"},
    .key_metrics = {{{.name = "group_lag_records",
                      .title = "Consumer lag",
                      .caption = "records behind",
                      .limit = 1000,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .workers = {.concurrency = "concurrency"},
    .data = {.max_age = "retention_age", .ignores_age = "cleanup=compact"},
    .provides = {core::Interface::topic},
    .operations = {core::Function::send},
    .properties = {core::Property::durable, core::Property::available},
    .companion = {.kind = "controller"},
    .keeps_order = true,
    .costs = core::kBrokerCosts,
    .remedies = kBrokerRemedies,
};

inline constexpr core::Descriptor kController{
    .name = "controller",
    .title = "Log controller",
    .summary = "Assigns partition leaders to brokers. Multiple controllers agree through Raft.",
    .products = "Kafka KRaft",
    .purpose = core::NodeCategory::messaging,
    .nodes = 3,
    .usual_role = "follower",
    .main_settings = {"partitions", "copies", "unclean_election", "broker_timeout"},
    .key_metrics = {{{.name = "controller_offline_partitions",
                      .title = "Partitions without a leader",
                      .caption = "offline",
                      .limit = 1}}},
    .workers = {.partitions = "partitions"},
    .copies_setting = "copies",
};

}  // namespace descriptors
