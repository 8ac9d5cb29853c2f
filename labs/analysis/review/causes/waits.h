// Where the requests of a load test have spent their time, by the totals of the connections between groups.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Follows the calls that fail most, or else the slowest, as long as they account for most of the time.
// But once one call has taken much of a request's time, the next may fail only because none is left. Such
// failures are quick. A lock may have taken that time, even if its many short waits hide the long ones.
const world::Group& slowest_hop(const LoadResult& load, const world::Group& start,
                                bool counts_failures = true);

// Of those that the group takes. Null if it takes none.
const world::Group* slowest_lock(const LoadResult& load, const world::Group& group);

// The callee that this group waits for longest in all, or the one that most of that time goes to in turn. Null if
// it makes no calls.
const world::Group* most_awaited_by(const LoadResult& load, std::string group);

// The card or the link of one of those groups that is busy for much of the time that a call takes, by its name
// in a sentence. May be empty.
std::string slow_card_or_link(const LoadResult& load, const std::set<std::string>& groups);

// The handler of that group that is far longer than the slow requests' own, as a sentence with a space before it.
// May be empty.
std::string describe_long_handler(const LoadResult& load, const world::Group& group);

// Whether the group has a rate limit that makes requests wait, and gets enough of them for that.
bool is_near_its_queueing_limit(const LoadResult& load, const world::Group& group);

// Whether requests that are usually quick sometimes wait long for a worker of that group. More time is no cure
// for that.
bool has_long_queues(const LoadResult& load, const world::Group& group);

}  // namespace review
