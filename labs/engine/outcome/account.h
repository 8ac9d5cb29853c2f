// Reads a run's events once, and gives the Outcome of any stretch of it. It needs only the list of
// nodes, so it works alike on a running world and on a run file. It is a value, so that it can be
// copied with its world.
//
// Its memory is bounded. Requests are kept one by one until there are too many. The older ones are
// then merged: their number stays exact, their latency within 2.3 %, and their time gets coarser.
// All else is exact at multiples of kTick and at now(), and interpolated in between.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "labs/engine/outcome/outcome.h"
#include "labs/engine/record/event.h"
#include "mechanisms/core/operation.h"

namespace outcome {

inline constexpr core::Duration kTick = std::chrono::milliseconds(250);

// The state of a subscription at one moment.
struct Backlog {
  std::uint64_t waiting = 0;
  core::Duration oldest_age{};
  // The longest wait that this leaves out: of a message that was done within the last tick, or that
  // counts as lost and may yet arrive.
  core::Duration hidden_age{};
};

// What the nodes have done since the start of the run or, with since(), in a period.
struct Usage {
  struct Node {
    double calls = 0, retries = 0;  // Messages sent to it.
  };
  core::Duration length{};
  std::vector<Node> nodes{};  // By ID.
  double zone_bytes = 0, region_bytes = 0, user_bytes = 0;

  Usage since(const Usage& earlier) const;
};

// The requests that the users of one group, in one region, have made to one endpoint.
struct Cohort {
  std::string endpoint, users;
  core::Region region{};
  Requests requests{};
};

std::string_view endpoint_of(const core::Invocation& request);

struct RequestFilter {
  std::string group{};                   // Of users. Empty: all.
  std::vector<std::string> endpoints{};  // Empty: all.
  // Selects the requests that ended in the stretch, as for a throughput, and not those made in it.
  bool by_end = false;
  core::Region region{};  // In which the users have started. None: any.
};

struct AccountOptions {
  std::size_t max_rows = 1 << 18;  // Of 32 bytes. Each holds one request, or several merged ones.
  // Whatever the users' deadline, a request that takes longer has failed.
  core::Duration max_latency = core::Duration::max();
  // Without it, the messages between nodes are not counted.
  bool measures_nodes = true;
};

class Account : public record::Listener {
 public:
  // The users are the nodes that generate load. In a run without any, all nodes count as users.
  explicit Account(const std::vector<record::NodeInfo>& nodes, const AccountOptions& options = {});
  Account(const Account& other);
  Account& operator=(const Account& other);
  ~Account() override;

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;
  // For time that has passed without events.
  void advance_time(core::Time now);
  core::Time now() const;

  // Of the requests that were made in [from, until), with all that is known of them by now().
  Outcome between(core::Time from, core::Time until) const;
  Outcome whole_run() const;
  // Cheaper, if only the requests matter.
  Requests requests(core::Time from, core::Time until, const RequestFilter& filter = {}) const;
  std::vector<Cohort> cohorts(core::Time from, core::Time until) const;
  Usage usage() const;
  // The operations of the history that have ended in this way. They include polls and audited calls.
  std::uint64_t operation_count(core::Outcome outcome) const;
  // How many requests of one user have failed so far.
  std::uint64_t failure_count(core::NodeId user) const;
  // The most messages that any relay of an outbox has read by now(), and not yet published.
  std::uint64_t unpublished_count() const;
  // All requests that were made before this time have ended, or have exceeded `max_latency`.
  core::Time settled_until() const;

  // The stretch that describes this moment: the two seconds before the last tick. It reaches back up
  // to 15 s if it would otherwise miss the last request, a group of users whose requests hang, or an
  // endpoint that only fails.
  Outcome recent(core::Time at) const;
  // The result of recent() changes only if this does.
  using RecentVersion = std::array<core::Time, 3>;
  RecentVersion recent_version(core::Time at) const;

  // For plots. Element i is about [from + i * step, from + (i + 1) * step).
  std::vector<std::string> endpoint_names() const;  // Sorted.
  // An empty name stands for all endpoints.
  std::vector<Requests> series(std::string_view endpoint, core::Time from, core::Duration step,
                               std::size_t count) const;
  // Of one group of users.
  std::vector<Requests> group_series(std::string_view group, core::Time from, core::Duration step,
                                     std::size_t count) const;
  // All that are known, always in the same order. Without a stretch, only their names matter.
  std::vector<Subscription> subscriptions(core::Time from = {}, core::Time until = {}) const;
  // At the end of each step.
  std::vector<Backlog> backlog_series(const Subscription& subscription, core::Time from,
                                      core::Duration step, std::size_t count) const;
  std::vector<Connection> connection_series(std::string_view caller, std::string_view callee,
                                            core::Time from, core::Duration step,
                                            std::size_t count) const;

  std::size_t memory_usage() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace outcome
