// A sidecar: a proxy on the machine of one node of a service, through which all of that node's calls
// to other services go, and all calls to it. The service's code does not change.
//
//   outbound   It finds a healthy node of the callee, and retries on another.
//   inbound    It relays requests and health checks to its own node.
//
// So each call passes two sidecars, and pays for the queue and the work of each. The link between
// them has mutual TLS (../tls); the hop within a machine has none.
//
// Outbound shadow traffic (serving/gateway/mirror.h) bypasses the queue and takes no worker, so no real request waits for it.
//
// A retry of a write that timed out may run its handler twice.
#pragma once
#include <map>

#include "mechanisms/serving/invariants.h"
#include "mechanisms/serving/request_queue.h"
#include "mechanisms/serving/upstreams.h"

namespace mesh {

struct SidecarSettings {
  serving::RequestQueue::Settings requests = default_queue();
  serving::ConnectionFlaws flaws;
  FIELDS(SidecarSettings, requests, flaws)
  static constexpr std::array<core::Setting, 0> kDeclared{};

 private:
  static serving::RequestQueue::Settings default_queue() {
    serving::RequestQueue::Settings queue;
    queue.work.workers = 2;
    queue.work.time = core::Distribution::exponential(std::chrono::microseconds(500));
    return queue;
  }
};

class Sidecar {
 public:
  struct Insides {
    core::WorkerStats work{};
    std::vector<core::BreakerView> breakers{};
    serving::UpstreamInsides calls{};
    FIELDS(Insides, work, breakers, calls)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.work,
              .switches = shown.breakers,
              .results = shown.calls.results,
              .gates = shown.calls.gates};
    }
  };
  using Messages =
      serving::WithUpstreamMessages<serving::Request, serving::Probe, serving::Invalidate>;
  using Requests = core::Types<serving::Request>;
  using Timers = core::Types<serving::QueueTimer, serving::UpstreamTimer>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Durable = core::NoDurableState;
  using Settings = SidecarSettings;
  using Step = core::Step;
  static constexpr auto kMetrics =
      core::concat_metrics(serving::kQueueMetrics, serving::metrics_of(serving::kUpstream));

  // The last connection of its roster leads to its own node.
  Sidecar(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const serving::Request& m);
  void on_message(Step& step, core::NodeId from, const serving::Probe& m);
  void on_message(Step& step, core::NodeId from, const serving::Reply& m);
  void on_message(Step& step, core::NodeId from, const serving::ProbeReply& m);
  void on_message(Step& step, core::NodeId from, const serving::UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    drain_results(step);
  }
  void on_message(Step&, core::NodeId, const serving::Invalidate&) {}
  void on_timer(Step& step, core::Timer<serving::QueueTimer> timer);
  void on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value);
  const Insides& insides() const { return shown_; }
  core::RoleInfo role_info() const { return {"sidecar", 0}; }

  using Invariants = serving::PathInvariants<Sidecar>;
  const serving::RequestQueue* request_queue() const { return &queue_; }
  const serving::Upstreams& upstreams() const { return upstreams_; }
  serving::OpenConnections connections() const { return {}; }

 private:
  struct RelayedProbe {
    core::NodeId from;
    std::uint64_t id{};
  };

  void forward_request(Step& step, serving::Ticket ticket);
  void forward_shadow(Step& step, const serving::Request& request);
  serving::UpstreamClient* upstream_for(const serving::Request& request);
  void expire_inbound(Step& step);
  void drain_results(Step& step);

  core::NodeId service_;
  serving::RequestQueue queue_;
  serving::Upstreams upstreams_;
  // What its node has yet to answer, by the IDs under which it was relayed. The oldest come first.
  std::map<std::uint64_t, serving::Ticket> inbound_;
  std::map<std::uint64_t, RelayedProbe> probes_;
  // The callers that were told that its node is out of service, each with the ID that it used.
  std::map<core::NodeId, std::uint64_t> turned_away_;
  std::map<serving::UpstreamClient::Tag, std::uint64_t>
      shadows_;  // With the IDs that its node used.
  Insides shown_;
};

}  // namespace mesh
