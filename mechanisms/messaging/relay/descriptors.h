// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kLogRelay{
    .name = "log-relay",
    .title = "Log relay",
    .summary = "Connects the kafka and resp gateways to the brokers of a log.",
    .purpose = core::NodeCategory::messaging,
};

}  // namespace descriptors
