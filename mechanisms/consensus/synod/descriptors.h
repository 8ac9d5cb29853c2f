// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kSynod{
    .name = "synod",
    .title = "Single-decree Paxos",
    .summary =
        "Chooses one value. Its nodes propose to their own group, or to another that accepts.",
    .purpose = core::NodeCategory::coordination,
    .nodes = 3,
    .guarantees = {"Only one value is chosen"},
    .main_settings = {"retry", "decree_every"},
    .stands_alone = true,
};

}  // namespace descriptors
