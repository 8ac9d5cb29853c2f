// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kActorHost{
    .name = "actor-host",
    .title = "Actor hosts",
    .summary = "Runs and supervises actors, which can move between hosts.",
    .products = "Akka, Orleans",
    .purpose = core::NodeCategory::messaging,
    .nodes = 3,
    .guarantees = {"An actor lives on one host", "A mailbox moves with its actor"},
    .provides = {core::Interface::endpoint},
    .operations = {core::Function::call},
};

}  // namespace descriptors
