// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kProducer{
    .name = "producer",
    .title = "Producers",
    .summary = "Sends messages to the brokers' log.",
    .products = "Kafka",
    .purpose = core::NodeCategory::messaging,
    .main_settings = {"rate", "acks", "idempotent", "batch"},
    .load = {.active = "active", .rate = "rate"},
    .workload = {.value_size = "value_bytes"},
};

inline constexpr core::Descriptor kConsumer{
    .name = "consumer",
    .title = "Consumers",
    .summary = "A member of a consumer group: reads its share of the partitions.",
    .products = "Kafka",
    .purpose = core::NodeCategory::messaging,
    .nodes = 2,
    .main_settings = {"group", "commit", "work", "batch"},
};

}  // namespace descriptors
