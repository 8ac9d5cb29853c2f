// A stratum 1 NTP server: its local clock is the time reference. It keeps no per-client state (RFC
// 5905, section 5). Skew its clock, and it becomes an unwitting falseticker.
//
// Not implemented: servers that are clients of other servers (higher strata; a client here is a
// leaf), and symmetric peers.
#pragma once
#include <array>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/time/ntp/messages.h"
#include "mechanisms/time/ntp/metrics.h"
#include "mechanisms/time/ntp/settings.h"

namespace ntp {

class Server {
 public:
  struct Insides {
    std::uint64_t answered{};
    FIELDS(Insides, answered)
    // It takes its own clock for the truth: no correction, no error.
    friend core::Picture picture(const Insides&) { return {.clock = core::ClockCorrection{}}; }
  };
  using Messages = core::Types<Request>;
  using Timers = core::Types<>;
  using Durable = core::NoDurableState;
  using Settings = ServerSettings;
  using Step = core::Step;
  static constexpr std::array kMetrics{&kRequests};

  Server(const core::Roster&, const Settings& settings, Durable) : settings_(settings) {}

  void start(Step&) {}
  void on_message(Step& step, core::NodeId from, const Request& m) {
    ++answered_;
    step.count(kRequests);
    // A step takes no time on the node's clock, so T2 equals T3. A slow node adds to the outbound
    // delay.
    step.send(from, Reply{.origin = m.origin,
                          .receive = step.now,
                          .transmit = step.now,
                          .root_dispersion = settings_.dispersion});
  }
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return {answered_}; }
  core::RoleInfo role_info() const { return {"server", 0}; }
  friend bool operator==(const Server&, const Server&) = default;

 private:
  Settings settings_;
  std::uint64_t answered_ = 0;
};

}  // namespace ntp
