// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kTopicBroker{
    .name = "topic-broker",
    .title = "Topic broker",
    .summary = "Publish and subscribe: copies each message to every subscription of its topic.",
    .products = "MQTT, Mosquitto, Redis Pub/Sub",
    .purpose = core::NodeCategory::messaging,
    .guarantees = {"A durable subscriber gets every message, unless its backlog overflows"},
    .provides = {core::Interface::topic},
    .operations = {core::Function::send},
};

}  // namespace descriptors
