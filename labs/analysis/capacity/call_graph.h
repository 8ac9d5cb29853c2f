// Where each kind of request goes, without running the system: by the users' weights, the routes of
// proxies, the handlers of services, and the subscriptions to topics.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "labs/engine/world/system.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace catalog {

struct CallGraph {
  struct Cache {
    std::size_t group = 0;
    core::LoadModel::Cache model{};
    bool is_partitioned = true;  // Otherwise each of the group's nodes keeps its own copies.
    std::string route{};         // A proxy has one for each.
  };
  enum class CacheUse : std::uint8_t {
    none,
    fetch,  // The call is made only on a miss.
    fill,   // Likewise, to put the value into the cache.
    drop    // The call invalidates the key.
  };
  struct Call {
    std::size_t visit = 0;  // Always an earlier one than the caller's.
    double share = 1;       // Of the caller's requests.
    bool is_awaited = true;
    CacheUse cache_use{};
    std::size_t cache = 0;
    std::size_t step = 0;  // Of the caller's handler, if it has one.
    handlers::Action action{};
  };
  // One kind of request at one group.
  struct Visit {
    std::size_t origin = 0, group = 0;  // The origin has sent the first request.
    std::string request{};              // An endpoint, a topic, `read` or `write`.
    handlers::Handler handler{};
    std::vector<Call> calls{};
    double user_share = 0;  // At users: how many of their requests are of this kind.
    double timer_rate = 0;  // Runs per second that the group's timers start.
  };

  std::vector<core::LoadModel> loads;  // By group.
  std::vector<Cache> caches;
  std::vector<Visit> visits;  // A call that would close a cycle is left out.
};

// The system may be a draft that cannot run.
CallGraph trace_calls(const world::System& system);

}  // namespace catalog
