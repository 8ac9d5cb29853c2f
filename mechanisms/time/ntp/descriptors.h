// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kNtp{
    .name = "ntp",
    .title = "NTP",
    .summary = "Serves the time: of its own clock, or of the servers that it synchronizes with.",
    .products = "ntpd, chrony",
    .purpose = core::NodeCategory::time,
    .nodes = 3,
    .guarantees = {"The clock stays within its reported error bound",
                   "The clock never runs backwards"},
    .provides = {core::Interface::clock},
    .uses = {core::Interface::clock},
};

}  // namespace descriptors
