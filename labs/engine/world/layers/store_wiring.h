// What a system needs around its stores, beyond the lines that call them.
//
// A line from a store to a broker publishes the store's changes there. A line from a store to a
// service or a stream job subscribes that group to them. Both stand for companions: a relay that reads
// the change feed and publishes it, and in the second case a log of the store's own. A handler that
// publishes through the store's outbox needs the relay too.
//
// An encrypted store brings a key service, and its backups are encrypted too.
#pragma once
#include "labs/engine/world/wiring.h"

namespace world {

// Whether a line between these groups carries a store's changes. It is no connection of either.
bool is_feed_line(const Group& from, const Group& to);
// Whether it leads to a key service. Only the layer under the nodes uses such a line.
bool is_key_line(const Group& from, const Group& to);

void add_store_companions(System& system, const KindFinder& find_kind);

// Adds what a store, or a broker that gets a store's changes, offers because of its place.
void add_store_offer(const System& system, const Group& group, core::Offer& offer);
// The topics of this broker that carry changes.
std::vector<std::string> change_topics(const System& system, const Group& broker);
// For each node of the store.
std::size_t count_feed_readers(const System& system, const Group& store);
std::vector<core::NodeId> key_service_nodes(const System& system, const Group& group,
                                            std::size_t cell);

}  // namespace world
