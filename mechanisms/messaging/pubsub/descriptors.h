// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kTopicBrokerRemedies{
    core::Remedy{.title = "Let {} keep the messages of a subscriber that is away",
                 .cures = {core::Weakness::lost_writes},
                 .callers = "durable=true"},
    remedies::kBecomeLog};
inline constexpr core::Descriptor kTopicBroker{
    .name = "topic-broker",
    .title = "Topic broker",
    .summary = "Publish and subscribe: copies each message to every subscription of its topic.",
    .products = "MQTT, Mosquitto, Redis Pub/Sub, SNS, NATS",
    .purpose = core::NodeCategory::messaging,
    .guarantees = {"A durable subscriber gets every message, unless its backlog overflows"},
    .main_settings = {"capacity", "when_full", "expiry"},
    .key_metrics = {{{.name = "pubsub_backlog",
                      .title = "Longest backlog",
                      .caption = "backlog",
                      .limit = 100}}},
    .workers = {.concurrency = "concurrency"},
    .data = {.drops_when_full = "when_full=drop_oldest when_full=disconnect"},
    .provides = {core::Interface::topic},
    .operations = {core::Function::send},
    .costs = core::kBrokerCosts,
    .remedies = kTopicBrokerRemedies,
};

}  // namespace descriptors
