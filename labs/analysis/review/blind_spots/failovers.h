// What a failover may take back. It takes a bad moment, often a second fault, and the very shard that has
// the key, so a search that has lost nothing proves nothing. The kinds declare it instead: a group by its
// guarantees and its remedies for lost writes, and its companion by whom it may promote.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// A restart may be over before any failover. A companion's care matters only if it can miss a second
// node when it promotes one.
enum class Outage : std::uint8_t { restart, of_one_node, any };

// Whether the store or the broker at the end of that hop may lose what it has acknowledged.
std::optional<BlindSpot> loss_in_failover(const world::System& system, const Hop& hop,
                                          Outage outage = Outage::any);
// Likewise for each broker on the way to that use.
std::optional<BlindSpot> loss_in_brokers(const world::System& system, const DataUse& use);
// A cache on the way to that write, which confirms it before its store has it.
std::optional<BlindSpot> loss_in_buffers(const DataUse& write);
std::optional<BlindSpot> loss_on_the_way(const world::System& system,
                                         const DataUse& use);  // In either.

// The outbox of a primary may publish the message of a write that was never confirmed, and that a failover then
// throws away. This is for a use that such a message leads to.
std::optional<BlindSpot> message_of_discarded_write(const DataUses& uses, const DataUse& use);
// Likewise, for any write that users read.
std::optional<BlindSpot> copy_of_discarded_write(const world::System& system, Consistency required);

// A session that has written or seen a value may not lose it. Copies that only have to converge may,
// unless a message has taken that value elsewhere.
std::optional<BlindSpot> loss_before_read(const world::System& system, Consistency required);
// Nor may a failover take back what a replica has shown, even if that write was never confirmed.
std::optional<BlindSpot> loss_after_read(const world::System& system, Consistency required);
// Each store and broker that confirms anything must promise to keep it.
std::optional<BlindSpot> loss_of_any_write(const world::System& system, Outage outage);

// Why a leader that is cut off from its peers may go on answering the callers on its side, after another
// has taken over. Empty if it cannot.
std::string old_leader_answers(const world::System& system, const world::Group& store);

// Three-phase commit takes a silent node for dead (Skeen, Nonblocking Commit Protocols, 1981).
std::optional<BlindSpot> split_commit(const world::Group& store);
std::optional<BlindSpot> split_commit(const world::System& system);  // In any of its stores.

}  // namespace review
