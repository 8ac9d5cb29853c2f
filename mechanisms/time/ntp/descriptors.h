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
    .main_settings = {"poll", "step_threshold", "slew_ppm"},
    .key_metrics = {{{.name = "ntp_error_bound_ms",
                      .title = "Clock error",
                      .caption = "clock error",
                      .limit = 250}}},
    .provides = {core::Interface::clock},
    .uses = {core::Interface::clock},
};

}  // namespace descriptors
