// Two writes of one key matter to each other only if they do not commute. Those that do not must take effect
// in the order of their causes, and that takes an order on each part of their way: in the store whose outbox
// sends their messages, in each broker, and in each partition.
#pragma once
#include "labs/analysis/review/runs/data_uses.h"

namespace review {

// Whether a key may end up different if `late` takes effect after `other`, and not before it. Both can be the
// same step, of two requests.
bool can_undo(const DataUse& late, const DataUse& other);

// For each message of an outbox that leads to this use: the row that it was committed with.
std::vector<const DataUse*> outbox_rows_before(const DataUses& uses, const DataUse& use);

// What would make the messages for these two writes arrive in order. Empty if they do, unless a node pauses.
std::string advice_for_order(const DataUses& uses, const DataUse& write, const DataUse& other);

// A node that has paused with its work makes its write after a peer has made a later one, and no broker can
// stop that (Kleppmann, How to do distributed locking, 2016). This is the first group between a message or a
// timer and that write in which it can happen. Null if there is none.
const world::Group* group_with_late_writes(const DataUse& write);

// No broker fences a node of a relay. It may come back, send old messages again, and die before it has sent the
// newer ones. This is the first relay with several nodes on the way to that write. Null if there is none.
const world::Group* relay_with_late_messages(const world::System& system, const DataUses& uses,
                                             const DataUse& write);

}  // namespace review
