// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kQueue{
    .name = "queue",
    .title = "Work queue",
    .summary = "A work queue: every message is a job for one worker.",
    .products = "SQS, RabbitMQ",
    .purpose = core::NodeCategory::messaging,
    .common = true,
    .guarantees = {"Every job is done at least once, or ends up in the dead-letter queue"},
    .provides = {core::Interface::topic},
    .operations = {core::Function::send},
    .properties = {core::Property::durable},
};

}  // namespace descriptors
