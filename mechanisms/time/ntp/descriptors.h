// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kNtpServer{
    .name = "ntp-server",
    .title = "NTP server",
    .summary = "An NTP server. Its local clock is the time reference.",
    .products = "ntpd, chrony",
    .purpose = core::NodeCategory::time,
    .nodes = 3,
    .provides = {core::Interface::clock},
};

inline constexpr core::Descriptor kNtpClient{
    .name = "ntp-client",
    .title = "NTP client",
    .summary = "Synchronizes its clock with NTP servers.",
    .products = "ntpd, chrony",
    .purpose = core::NodeCategory::time,
    .guarantees = {"The clock stays within its reported error bound",
                   "The clock never runs backwards"},
    .uses = {core::Interface::clock},
};

}  // namespace descriptors
