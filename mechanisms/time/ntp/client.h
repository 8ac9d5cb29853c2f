// A client that synchronizes its clock over the network, as NTP does (Mills et al.: RFC 5905, 2010; Cristian 1989). It polls each
// server every `poll` and measures offset and delay from four timestamps. It picks each server's recent sample with the lowest
// delay (filter.h), selects the servers that a majority agrees with (selection.h), and slews its clock towards them, or steps it
// if it is far off (discipline.h). It estimates and corrects the drift of its local clock; the estimate survives a restart, like
// ntpd's drift file.
//
// Guarantees, provided that the local clock drifts by at most max_drift_ppm and does not jump, and a majority of the responding
// servers are as accurate as they claim:
//   1. The adjusted clock is always within error_bound() of the true time. The bound grows between samples (section 8: dispersion
//      grows with PHI), and does not rely on the drift estimate.
//   2. With symmetric delays, the estimated offset is exact up to the dispersion. Otherwise it is off by half the asymmetry,
//      which is within the bound, and which no protocol can detect.
//   3. Between steps, the adjusted clock never runs backwards.
//
// Not implemented: authentication, broadcast, leap seconds, adaptive polling, and the omissions listed in filter.h, selection.h
// and discipline.h.
#pragma once
#include <array>
#include <optional>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/time/ntp/discipline.h"
#include "mechanisms/time/ntp/filter.h"
#include "mechanisms/time/ntp/metrics.h"
#include "mechanisms/time/ntp/selection.h"

namespace ntp {

class Invariants;  // invariants.h

class Client {
 public:
  enum class Alarm : std::uint8_t {
    poll,  // Per server: poll it again.
  };
  friend constexpr auto names(Alarm) { return std::array<std::string_view, 1>{"poll"}; }
  struct KeepDrift {
    std::int64_t ppb{};
    FIELDS(KeepDrift, ppb)
  };
  struct Durable {
    std::int64_t drift_ppb = 0;  // The latest drift estimate; 0 if there is none yet.
    using Writes = core::Types<KeepDrift>;
    void apply(const KeepDrift& write) { drift_ppb = write.ppb; }
    void image(core::Step& step) const { step.persist(KeepDrift{drift_ppb}); }
    friend bool operator==(const Durable&, const Durable&) = default;
  };
  // One server, as `ntpq -p` lists it.
  struct Line {
    std::string server;
    std::string state;  // "believed", "falseticker", "silent"
    core::Duration offset{}, delay{};
    FIELDS(Line, server, state, offset, delay)
  };
  struct Insides {
    core::Duration correction{}, error_bound{};
    std::int64_t drift_ppm{};
    std::uint64_t steps{};
    std::vector<Line> servers;
    std::vector<core::PeerView> doubted;  // Servers that the majority outvoted, or that are silent.
    FIELDS(Insides, correction, error_bound, drift_ppm, steps, servers, doubted)
    friend core::Picture picture(const Insides& shown) {
      return {.members = shown.doubted, .clock = core::ClockReading{shown.correction, shown.error_bound}};
    }
  };
  using Messages = core::Types<Reply>;
  using Requests = core::Types<Request>;
  using Alarms = core::Types<Alarm>;
  using Settings = ClientSettings;
  using Step = core::Step;
  using Invariants = ntp::Invariants;
  static constexpr std::array kMetrics{&kOffset,     &kDelay,    &kJitter,       &kErrorBound, &kDrift,
                                       &kCorrection, &kSelected, &kFalsetickers, &kSteps,      &kBogus};

  // One server, as the client sees it.
  struct Server {
    core::NodeId id = core::kNobody;
    std::optional<core::Time> asked;  // T1 of the outstanding request.
    std::uint8_t reach = 0;           // One bit for each of the last 8 polls, newest lowest: set if answered (section 13).
    Filter filter;
    core::Time used{};  // When the last used sample was taken; no sample is used twice.
    friend bool operator==(const Server&, const Server&) = default;
  };

  Client(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Reply& m);
  void on_timer(Step& step, core::Timer<Alarm> timer);
  void on_settings(Step& step, const Settings& settings);
  Insides insides() const;
  core::RoleInfo role_info() const;

  // Its estimate of the true time when the local clock reads `own`,
  core::Time kept(core::Time own) const { return discipline_.read(own); }
  // and the maximum error. Nullopt: it is not synchronized.
  std::optional<core::Duration> error_bound(core::Time own) const;

  core::NodeId id() const { return id_; }
  // Relative to the local clock's reading: a clock that loses a tenth of true time loses a ninth of its own.
  std::int64_t max_drift_ppb() const;
  core::Time last_seen() const { return last_; }  // The local clock at its last step.
  std::uint64_t steps() const { return steps_; }
  const Settings& settings() const { return settings_; }
  const Discipline& discipline() const { return discipline_; }
  const std::vector<Server>& servers() const { return servers_; }
  const Sample& chosen(const Server& server) const;
  // The candidates and survivors of the last selection. Empty if no server responded, or none agreed.
  const std::vector<Candidate>& candidates() const { return candidates_; }
  const std::vector<Candidate>& believed() const { return believed_; }
  friend bool operator==(const Client&, const Client&) = default;

 private:
  core::Duration growth(core::Duration passed) const;
  bool believes(core::NodeId server) const;
  void compare_servers(Step& step);
  void publish(Step& step);

  core::NodeId id_;
  core::Names names_;
  Settings settings_;
  std::vector<Server> servers_;
  Discipline discipline_;
  std::vector<Candidate> candidates_, believed_;
  std::optional<core::Duration> bound_;  // As of the last update; nullopt: no update yet.
  core::Time updated_{};
  core::Time last_{};
  core::Duration offset_{};  // The adjusted clock's offset at the last update.
  std::uint64_t steps_ = 0;
};

}  // namespace ntp
