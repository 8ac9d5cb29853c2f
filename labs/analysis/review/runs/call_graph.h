// Where each kind of request goes, without running the system: by the users' weights, the routes of
// proxies, the handlers of services, and the subscriptions to topics.
#pragma once
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "labs/analysis/review/runs/periods.h"
#include "labs/engine/world/system.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace review {

struct CallGraph {
  struct Call {
    std::size_t visit = 0;  // Always an earlier one than the caller's.
    double share = 1;       // Of the caller's requests.
    bool is_awaited = true;
    bool is_cached = false;  // It is made only on a miss.
    std::size_t step = 0;    // Of the caller's handler, if it has one.
    handlers::Action action{};
  };
  // One kind of request at one group.
  struct Visit {
    std::size_t origin = 0, group = 0;  // The origin has sent the first request.
    std::string request{};              // An endpoint, a topic, `read` or `write`.
    handlers::Handler handler{};
    std::vector<Call> calls{};
    bool is_from_users = false;  // It begins here.
    double offered_rate = 0;     // How often a second it begins here, by users or by a timer.
  };

  std::vector<Visit> visits;  // A call that would close a cycle is left out.

  // Those of the users that wait for such a call, however deep.
  std::set<std::string> requests_with(bool (*test)(const Call&)) const;
};

// Each includes the one before it.
enum class Traffic : std::uint8_t { of_users, with_timers, with_undos };
CallGraph trace_calls(const world::System& system, Traffic traffic = Traffic::of_users);

// Picks some of the visits with which a request or a job begins. It gets the group that is visited.
using Starts = std::function<bool(const world::Group&, const CallGraph::Visit&)>;
Starts requests_to(const std::string& endpoint, const std::string& users = "");  // Empty: any.
Starts jobs_of(const Period& timer);
Starts all_jobs();

// The groups that get messages because of those, however many steps later.
std::set<std::string> subscribers_behind(const world::System& system, const Starts& starts);
using HandlerNames = std::set<std::pair<std::string, std::string>>;  // Each after its group's name.
HandlerNames handlers_behind(const world::System& system, const Starts& starts);
HandlerNames handlers_only_behind(const world::System& system, const Starts& starts);
// The group with the longest step that those can wait for, if that takes at least so long. Or else empty.
std::string group_with_longest_step(const world::System& system, const Starts& starts,
                                    core::Duration least);
std::set<std::string> groups_that_users_wait_for(const world::System& system);
// That group, and all that its lines lead to. A line from a broker leads to a subscriber.
void add_downstream(const world::System& system, const std::string& group,
                    std::set<std::string>& found);

}  // namespace review
