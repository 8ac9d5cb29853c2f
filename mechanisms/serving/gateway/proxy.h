// A proxy: forwards each user request to one backend. Like any node in the path, its own work takes
// time and workers, so it can be the bottleneck itself, and it may limit incoming requests. Its
// connections lead to groups with different endpoints. A request takes a route (route_table.h), passes its policies (route_policies.h), and may be mirrored (mirror.h). For each connection, an
// UpstreamClient handles policies, health checks, ejection, slow start, draining, breakers and
// retries.
//
// `layer` selects what is balanced, using OSI layer numbers as nginx, HAProxy and Envoy do:
//   requests      7: each request is balanced separately.
//   connections   4: a connection is balanced on its first request, and later ones follow it. The
//                 proxy does not inspect the traffic, so it cannot retry or hedge, and it treats an
//                 error like any other response. Only silence tells it that a backend is unhealthy.
//
// Guarantees
//   1. Every request is answered exactly once, unless the proxy crashes.
//   2. layer = connections: all requests on a connection go to one backend until the connection
//      ends, which happens after `connection_lifetime`, on a timeout, when health checks mark the
//      backend down, or when the layer changes. Draining, maintenance and ejection do not end
//      connections.
//   3. A backend that is draining or in maintenance gets no new requests (or connections), and
//      `drained` is logged when its last one ends.
//
// Weights and states come from admin commands, not settings, so a crash resets them along with the
// backends' health.
#pragma once
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/balancing/connection_table.h"
#include "mechanisms/serving/access/guard.h"
#include "mechanisms/serving/gateway/mirror.h"
#include "mechanisms/serving/gateway/route_policies.h"
#include "mechanisms/serving/invariants.h"
#include "mechanisms/serving/request_queue.h"
#include "mechanisms/serving/upstreams.h"

namespace serving {

enum class BalancingLayer : std::uint8_t { requests, connections };
constexpr auto names(BalancingLayer) {
  return std::array<std::string_view, 2>{"requests", "connections"};
}

inline constexpr core::Metric kConnections{"proxy_connections_active", core::Metric::Kind::gauge,
                                           "connections",
                                           "Open connections through the proxy (layer 4)."};
inline constexpr core::Metric kConnectionsTotal{"proxy_connections_total",
                                                core::Metric::Kind::counter, "connections",
                                                "Connections opened through the proxy (layer 4)."};

struct ProxySettings {
  RequestQueue::Settings requests = default_queue();
  BalancingLayer layer = BalancingLayer::requests;
  core::Duration connection_lifetime{};
  RoutePolicies::Settings policies;
  RoutingSettings routing;
  AccessSettings access;
  FIELDS(ProxySettings, requests, layer, connection_lifetime, policies, routing, access)
  static constexpr auto kDeclared = std::array{
      core::Setting{"layer", "", "", "",
                    "Balance each request (layer 7) or each connection (layer 4)."},
      core::as_period(core::Setting{
          "connection_lifetime", "0", "24h", "",
          "Maximum connection lifetime; the next request opens a new one. 0: unlimited."})};
  core::Contract contract(const core::GroupContext& group) const;

 private:
  // It only forwards requests.
  static RequestQueue::Settings default_queue() {
    RequestQueue::Settings requests;
    // With its four messages, what nginx takes: `tests/bench/run costs`.
    requests.work.time = core::Distribution::exponential(std::chrono::microseconds(18));
    return requests;
  }
};

class Proxy {
 public:
  struct Insides {
    std::uint32_t waiting{}, open{}, fit{}, connections{};
    core::WorkerStats work;
    std::vector<core::BreakerView> breakers;
    std::vector<core::PeerView> unfit;  // Targets that it currently avoids.
    UpstreamInsides calls;
    std::vector<core::Comparison> shadows{};
    std::vector<core::RouteCounts> routes{};
    FIELDS(Insides, waiting, open, fit, connections, work, breakers, unfit, calls, shadows, routes)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.work,
              .switches = shown.breakers,
              .members = shown.unfit,
              .results = shown.calls.results,
              .gates = shown.calls.gates,
              .comparisons = shown.shadows,
              .routes = shown.routes};
    }
    friend core::Ring ring(const Insides& shown) {
      return partitioning::make_ring_picture(shown.calls.owners);
    }
  };
  // It does not track who cached the values it forwarded, so it drops invalidations.
  using Messages = WithUpstreamMessages<Request, Probe, Invalidate, interfaces::TokenChecked>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Requests = core::Types<Request>;
  using Timers = core::Types<QueueTimer, UpstreamTimer>;
  using Durable = core::NoDurableState;
  using Settings = ProxySettings;
  using Step = core::Step;
  static constexpr auto& kAdminCommands = UpstreamClient::kAdminCommands;
  static constexpr auto kMetrics = core::concat_metrics(
      kQueueMetrics, metrics_of(kUpstream),
      std::array{&kConnections, &kConnectionsTotal, &balancing::kActiveRequests,
                 &balancing::kNoneHealthy, &balancing::kPanic, &balancing::kEjected,
                 &balancing::kEjections, &balancing::kHealthChanges, &balancing::kConnectionsOpened,
                 &kMirrored, &kShadowMismatches},
      RoutePolicies::kMetrics);

  Proxy(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Request& m);
  void on_message(Step& step, core::NodeId from, const Probe& m);
  void on_message(Step& step, core::NodeId from, const UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    drain_upstream_results(step);
  }
  void on_message(Step&, core::NodeId, const Invalidate&) {}
  void on_message(Step& step, core::NodeId from, const Instances& m);
  void on_message(Step& step, core::NodeId from, const interfaces::TokenChecked& m);
  void on_timer(Step& step, core::Timer<QueueTimer> timer);
  void on_timer(Step& step, UpstreamClient::Timer timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value) {
    upstreams_.set(step, connection, setting, value);
    drain_upstream_results(step);
  }
  std::string on_admin_command(Step& step, std::string_view words);
  const Insides& insides() const { return shown_; }
  core::RoleInfo role_info() const { return {"proxy", 0}; }

  struct Invariants : PathInvariants<Proxy> {
    std::string after(std::span<const Proxy* const> all, std::size_t stepped);
  };
  const RequestQueue* request_queue() const { return &queue_; }
  const Upstreams& upstreams() const { return upstreams_; }
  OpenConnections connections() const { return connections_.count_by_backend(); }
  friend bool operator==(const Proxy&, const Proxy&) = default;

 private:
  // A backend's last logged state.
  struct BackendState {
    bool up = true, ejected = false, drained = false;
    friend bool operator==(const BackendState&, const BackendState&) = default;
  };

  bool admit(Step& step, Ticket ticket);
  void forward_request(Step& step, Ticket ticket);
  core::NodeId backend_for_connection(Step& step, const RequestQueue::OpenRequest& open_request);
  void drain_upstream_results(Step& step);
  void report_metrics(Step& step);
  void report_routes(Step& step);
  void expire_connections(Step& step);
  void log_backend_changes(Step& step);
  void log_backend_change(Step& step, const balancing::Pool& pool, core::NodeId backend);
  void close_connections_to(Step& step, core::NodeId backend);

  core::NodeNames names_;
  Settings settings_;
  RequestQueue queue_;
  Upstreams upstreams_;
  RouteTable routes_;
  Guard guard_;
  RoutePolicies policies_;
  Mirror mirror_;
  balancing::ConnectionTable connections_;
  std::map<core::NodeId, BackendState> backend_states_;
  std::uint64_t logged_revisions_ = 0;    // The sum over its pools, when those states were taken.
  std::uint64_t ejections_ = 0;           // Ejections counted so far.
  std::uint64_t connections_opened_ = 0;  // Likewise.
  Insides shown_;
};

}  // namespace serving
