// What happened in a stretch of a run, as its users and operators would tell it. The stage, the
// default plots, `run`, reports, comparisons, scores and the review all read this, so that no two of
// them can disagree. account.h computes it.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/outcome/contention.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/location.h"
#include "mechanisms/core/time.h"
#include "mechanisms/core/timing/costs.h"

namespace outcome {

// The endpoints that stand for the operations of a store.
inline constexpr std::string_view kReads = "reads", kWrites = "writes", kSearches = "searches";
constexpr bool is_store_request(std::string_view endpoint) {
  return endpoint == kReads || endpoint == kWrites || endpoint == kSearches;
}

enum class Health : std::uint8_t { normal, degraded, failing };
// The one scale for endpoints, connections and groups.
Health health_of(double failed_share);

// A request belongs to the moment when it was made, however late it ends.
struct Requests {
  struct Latency {
    core::Duration length{};
    std::uint64_t count = 0;
  };

  std::uint64_t served = 0;
  std::uint64_t declined = 0;  // The application has answered "no", which is not an error.
  std::uint64_t failed = 0;
  std::uint64_t open = 0;  // They have not ended yet, and may still succeed.
  std::string reason{};    // The most common one for a failure.

  std::uint64_t unknown = 0;  // Among `failed`: they got no answer, and may have taken effect.
  // Among `open`: they have waited far longer than answers took before. Only Account::recent() and
  // Account::series() judge that.
  std::uint64_t overdue = 0;
  std::vector<Latency> latencies{};          // Of those that were answered, in ascending order.
  double waited_ms = 0;                      // By all that have ended, together.
  std::optional<core::Time> last_failure{};  // When that request was made.
  std::optional<core::Time> first_answer{};  // When it arrived.

  std::uint64_t answered() const { return served + declined; }
  std::uint64_t ended() const { return served + declined + failed; }
  std::uint64_t offered() const { return ended() + open; }
  // Of those that have ended or are overdue; 0 if there are none. The overdue ones count as failed,
  // so that an outage shows before its timeouts arrive.
  double failed_share() const;
  // The latency of those that were answered, in ms. Nullopt if none was.
  std::optional<double> percentile_ms(double share) const;
  // The fastest has the rank 0. Nullopt if not that many were answered.
  std::optional<double> latency_ms_at(std::uint64_t rank) const;
};

// Also for a group of users.
struct Endpoint {
  std::string name;  // For a store: `reads` or `writes`.
  Requests requests{};
};

// The requests of one group of users to an endpoint whose name other groups call too.
struct SharedEndpoint {
  std::string group, endpoint;
  Requests requests{};
};

// The users of one group who have started in one region.
struct Locality {
  std::string group;
  core::Region region{};
  Requests requests{};
};

// The part of a connection between two nodes. A call counts where its last attempt went, and a retry where
// the attempt before it failed. If a client library or a registry chose the node, `callee` only stands for its shard.
struct Leg {
  core::NodeId caller{}, callee{};
  std::uint64_t calls = 0, failed = 0, retries = 0;
};

// The calls that the nodes of one group have made to another.
struct Connection {
  std::string caller, callee;
  std::uint64_t calls = 0;   // That have ended, each with all its attempts.
  std::uint64_t failed = 0;  // Also by a timeout, or because a breaker did not let them through.
  std::uint64_t retries = 0;
  bool is_breaker_open = false;  // At any caller, at the end of the stretch.
  double answer_ms = 0;          // Of all answered calls together.
  double failure_ms = 0;         // Of all failed calls together.
  // The calls that have had to wait for their turn at the caller, for how long in all, and for what.
  std::uint64_t held_back = 0;
  double held_ms = 0;
  std::string awaited{};  // "a free session"
  std::vector<Leg>
      legs{};  // In a long run of a large system, those of old stretches are rougher than the totals.

  double failed_share() const;
  std::optional<double> mean_answer_ms() const;  // Nullopt if no call was answered.
  double mean_failure_ms() const;                // 0 if no call has failed.
  // How long the callers have waited in all, and for one call, whether it was answered or not.
  double waited_ms() const { return answer_ms + failure_ms; }
  double mean_wait_ms() const;
};

// A subscriber whose oldest message has waited this long is behind.
inline constexpr core::Duration kLongWait = std::chrono::seconds(3);

// What one group has done with the messages of one topic.
struct Subscription {
  std::string broker, topic, subscriber;  // The first and the last are groups.
  std::uint64_t published = 0, processed = 0;
  std::uint64_t failed = 0;   // Attempts.
  std::uint64_t doubled = 0;  // Processed more than once.
  std::uint64_t lost = 0;     // The subscriber has gone on with much newer messages.
  // At the end of the stretch.
  std::uint64_t waiting = 0;
  core::Duration oldest_age{};

  bool always_fails() const { return failed >= 3 && processed == 0; }
  Health health() const;
};

struct NodeLoad {
  std::string name, group;
  bool has_library = false;  // Its callers do not choose among the nodes of its group themselves.
  // Of its fullest resource, from 0 to 1. Nullopt if it has no workers, and its machine is all but idle.
  std::optional<double> utilization{};
  core::Resource fullest{};
  // If that is the network, and not its own card: "link between `api` and `db`".
  std::string link{};
  double cpu_share = 0, fullest_share = 0;  // However small.
  std::uint64_t calls = 0;                  // That it has received.
  std::uint64_t answered = 0, shed = 0;     // Of a node with a queue of requests.
  double answer_ms = 0;                     // That those answers have taken it, together.
  // The share of the time in which it could do nothing but wait for its disk, and how long one such wait took.
  double disk_wait_share = 0, disk_wait_ms = 0;

  bool is_machine_full() const;
  bool is_overloaded() const;
  std::string_view fullest_label() const;  // "CPU", "link"
};

// "the disk of `db`", "the link between `api` and `db`". `link` is as in NodeLoad, and `owner` names the nodes.
std::string name_resource(core::Resource resource, const std::string& link,
                          const std::string& owner);

// A time in which an endpoint failed or a subscription fell behind.
struct Incident {
  std::string affected;
  core::Time from{};
  std::optional<core::Time> until{};  // Nullopt: it has not ended.
  std::string command{};              // The last one before it began; empty if there was none.
  bool is_backlog = false;            // `affected` is then the subscriber, and not an endpoint.
  std::uint64_t failed = 0;           // Requests.
};

// An invariant of a mechanism has not held.
struct Violation {
  core::Time at{};
  std::string reason;
};

struct Headline {
  std::string text;  // Whole sentences.
  Health health{};
};

struct Outcome {
  core::Time from{}, until{};
  Requests all{};
  std::vector<Endpoint> endpoints{};  // Sorted by name.
  std::vector<Endpoint> user_groups{};
  std::vector<SharedEndpoint> shared_endpoints{};
  std::vector<Locality> localities{};  // Empty in a system without regions.
  std::vector<Connection> connections{};
  std::vector<Subscription> subscriptions{};
  std::vector<NodeLoad> nodes{};          // By ID - 1.
  std::vector<Contention> contentions{};  // Of the stores that have any to speak of.
  std::vector<Incident> incidents{};
  std::vector<Violation>
      violations{};  // The first hundred of the run, as far as they are in the stretch.
  // As far as nodes have noticed. A write that several have discarded counts for each.
  std::uint64_t lost_writes = 0;

  double per_second(std::uint64_t count) const;
  // The requests of one group of users, or of its part in a region. Null if it has made none.
  const Requests* requests_of(std::string_view group, core::Region region = {}) const;
  // Empty if it has had no requests.
  Requests endpoint(std::string_view name) const;
  const Connection* find_connection(std::string_view caller, std::string_view callee) const;
  Contention contention_in(std::string_view store) const;  // Empty if it has none.
  // "41 % of checkout requests fail. The breaker from api to orders is open. Browse
  // requests are unaffected." Nullopt if users and subscribers are served as they should be.
  std::optional<Headline> headline() const;
};

}  // namespace outcome
