// What the canvas, the list of kinds and the search say about each kind of this family.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kTokenRing{
    .name = "token-ring",
    .title = "Token ring",
    .summary = "A node in a ring that passes a lock around as a token.",
    .purpose = core::NodeCategory::coordination,
    .nodes = 3,
    .guarantees = {"At most one node holds the lock"},
    .usual_role = "waiter",
    .main_settings = {"hold"},
};

}  // namespace descriptors
