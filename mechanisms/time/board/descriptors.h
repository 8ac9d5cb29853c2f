// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kBoard{
    .name = "board",
    .title = "Message board",
    .summary =
        "A message board of questions and answers. Every post carries timestamps from four clocks.",
    .purpose = core::NodeCategory::time,
    .nodes = 3,
    .guarantees = {"Every post reaches every board"},
    .stands_alone = true,
};

}  // namespace descriptors
