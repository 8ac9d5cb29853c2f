// An NTP daemon. It keeps no per-client state (RFC 5905, section 5). By itself it is a stratum 1
// server, whose local clock is the time reference: skew that clock, and it becomes an unwitting
// falseticker. Connected to other daemons, it is their client (client.h), and serves the time that
// it has from them, with its own error bound.
//
// Not implemented: symmetric peers.
#pragma once
#include <array>

#include "mechanisms/core/parts.h"
#include "mechanisms/time/ntp/client.h"

namespace ntp {

class Daemon {
  core::Parts<Client, ""> client_;  // One, unless it is of stratum 1.

 public:
  static constexpr std::tuple kParts{&Daemon::client_};
  struct Durable : core::NoDurableState {
    core::DurableParts<Client, ""> client;
    static constexpr std::tuple kParts{&Durable::client};
  };
  using Insides = Client::Insides;
  using Messages = core::Types<Request>;
  using Requests = core::Types<Request>;
  static constexpr bool kUpstreamIsOptional = true;
  using Timers = core::Types<>;
  using Settings = DaemonSettings;
  using Step = core::Step;
  static constexpr auto kMetrics = core::concat_metrics(Client::kMetrics, std::array{&kRequests});

  Daemon(const core::Roster& roster, const Settings& settings, Durable durable)
      : settings_(settings) {
    if (!roster.upstream.empty())
      client_.add_recovered(0, Client(roster, settings.client, durable.client.take(0)));
  }
  void start(Step& step) { client_.start(step); }
  void on_message(Step& step, core::NodeId from, const Request& m) {
    // A step takes no time on the node's clock, so T2 equals T3. A slow node adds to the outbound
    // delay.
    Reply reply{.origin = m.origin, .receive = step.now, .root_dispersion = settings_.dispersion};
    if (const Client* const client = client_.find(0)) {
      const auto bound = client->error_bound(step.now);
      if (!bound) return;  // It is not synchronized.
      reply.receive = client->adjusted_time(step.now);
      reply.root_dispersion += *bound;
      reply.is_primary = false;
    }
    reply.transmit = reply.receive;
    step.count(kRequests);
    step.send(from, reply);
  }
  void on_part(Step&, core::Parts<Client, "">&, std::uint64_t) {}
  void on_settings(Step& step, const Settings& settings) {
    settings_ = settings;
    if (client_.find(0) != nullptr)
      client_.with_part(step, 0,
                        [&](Client& client) { client.on_settings(step, settings.client); });
  }
  // A server of stratum 1 takes its own clock for the truth: no correction, no error.
  Insides insides() const { return client_.find(0) ? client_.find(0)->insides() : Insides{}; }
  core::RoleInfo role_info() const {
    return client_.find(0) ? client_.find(0)->role_info() : core::RoleInfo{"server", 0};
  }

 private:
  Settings settings_;
};

}  // namespace ntp
