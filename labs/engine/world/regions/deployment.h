// Puts the nodes of a system into zones, and adapts its timeouts to the distances between them.
#pragma once
#include <string>

#include "labs/engine/world/system.h"

namespace world {

// Its own, or for a companion without any, those of its owner.
std::vector<core::Location> places_of(const System& system, const Group& group);

// The zone of each node. The nodes of a group take its places in turn, and within a region its
// zones; a cell is in one place as a whole. A companion goes where its owner is, last place first,
// and any other group without a place into the system's first region. Empty if no group has a place.
core::Locations locate_nodes(const System& system);

// If the system spans regions, gives each setting that is not set its wide-area default.
void add_wide_area_defaults(System& system);
void remove_wide_area_defaults(Group& group);

// In how many zones it is to keep each key. 0 if its kind has no such setting.
std::uint64_t copies_wanted(const Group& group);
// Why a store cannot keep its copies in different zones; empty if all can.
WiringError zone_error(const System& system);

bool spans_regions(const System& system);

}  // namespace world
