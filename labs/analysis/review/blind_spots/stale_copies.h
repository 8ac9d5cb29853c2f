// A copy in a store never expires. A checker finds each of the two keys consistent by itself, while the
// users go on reading the old value.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// It sees each write that was confirmed before it, without the help of a session.
bool is_fresh(const world::System& system, const DataUses& uses, const DataUse& read);

// The scan of flags or orders that leads to this write, if its request deletes them. Otherwise null.
const DataUse* drained_scan(const DataUses& uses, const DataUse& write);
// Whether that step of a timer writes every key of the copy anew.
bool renews_all(const DataUses& uses, const DataUse& write, const DataUse& original,
                const DataUse& copy);
// Some answer comes from it, other than one that has just made it.
bool is_served_later(const DataUses& uses, const DataUse& copy);

// For a copy that a request makes, and that some write of its original can leave behind.
std::optional<BlindSpot> stale_copy(const world::System& system, Consistency required);

// An invalidation can be lost, or go to a node that is not asked next. The old value then stays until it expires.
std::optional<BlindSpot> stale_cache(const world::System& system, Consistency required);

// A search seldom strikes the copies of the very keys that it uses. So each read of a store that is not
// linearizable needs a reason why it is fresh enough: a session, a leader or quorums that overlap.
std::optional<BlindSpot> store_without_sessions(const world::System& system, Consistency required);

// A linearizable store may have a setting that trades that for speed. Its kind has a remedy that undoes it.
std::optional<BlindSpot> relaxed_read(const world::System& system, Consistency required);

// A message says only that a key has changed, and its subscriber reads it again. No later message comes to
// correct an old value.
std::optional<BlindSpot> copy_of_stale_read(const world::System& system, Consistency required);

// A search seldom leaves a copy behind for good, since a later write or a hint makes up for it.
std::optional<BlindSpot> store_without_repair(const world::System& system, Consistency required);

// As group_with_late_writes(). Null if a late write can do no harm.
const world::Group* group_that_can_overtake(const DataUses& uses, const DataUse& write);
// A message makes a subscriber change a key that others change too, and their order matters.
std::optional<BlindSpot> late_overwrite(const world::System& system, Consistency required);

// Likewise, an attempt that its caller has given up on may write after the retry, and after later requests.
// Returns the call that is retried, or null if that can do no harm to this write.
const Hop* retry_that_overtakes(const world::System& system, const DataUses& uses,
                                const DataUse& write);
std::optional<BlindSpot> late_attempt(const world::System& system, Consistency required);

// A user who is declined has read something too.
std::optional<BlindSpot> late_write_before_check(const world::System& system, Consistency required);

// A key is made of a value that another request changes, such as a generation.
std::optional<BlindSpot> moved_key(const world::System& system, Consistency required);

// The few keys of a search are all created before its first fault. If they never change again, then no
// read can show that a write was late or lost.
std::optional<BlindSpot> unchanging_keys(const world::System& system, Consistency required);

// However many calls lie between the two, the user then gets that fallback in place of what was written.
std::optional<BlindSpot> fallback_around_read(const world::System& system, Consistency required);

}  // namespace review
