// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kChordRemedies{remedies::kBecomeRaft};
inline constexpr core::Descriptor kChord{
    .name = "chord",
    .title = "Chord ring",
    .summary =
        "Equal peers, each of which knows only a few others, and finds any key in log n hops.",
    .products = "peer to peer, distributed hash table (DHT), CFS",
    .purpose = core::NodeCategory::data,
    .nodes = 8,
    .guarantees = {"The ring repairs itself when peers come and go"},
    .usual_role = "peer",
    .main_settings = {"copies", "fingers", "stabilize", "timeout"},
    .provides = {core::Interface::store},
    .operations = core::kBasicOperations,
    .why_no_scans = "it places keys by their hash, and no peer knows the whole ring",
    .why_no_outbox = "it has no transactions, and a later write silently replaces an earlier one",
    .properties = {core::Property::available},
    .connection_defaults = "health_checks=true retry.attempts=2 pool.panic=0",
    .remedies = kChordRemedies,
};

}  // namespace descriptors
