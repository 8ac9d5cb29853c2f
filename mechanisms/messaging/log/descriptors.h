// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kBroker{
    .name = "broker",
    .title = "Log brokers",
    .summary = "Stores partitions of a replicated log and serves producers and consumers.",
    .products = "Kafka",
    .purpose = core::NodeCategory::messaging,
    .nodes = 3,
    .guarantees = {"A message acknowledged by all in-sync replicas is not lost",
                   "Messages stay in order"},
    .usual_role = "follower",
    .provides = {core::Interface::topic},
    .operations = {core::Function::send},
    .properties = {core::Property::durable, core::Property::available},
    .companion = {.kind = "controller"},
};

inline constexpr core::Descriptor kController{
    .name = "controller",
    .title = "Log controller",
    .summary = "Assigns partition leaders to brokers. Multiple controllers agree through Raft.",
    .products = "Kafka KRaft",
    .purpose = core::NodeCategory::messaging,
    .nodes = 3,
    .usual_role = "follower",
    .copies_setting = "copies",
};

}  // namespace descriptors
