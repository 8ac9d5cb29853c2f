// A client that synchronizes its clock over the network, as NTP does (Mills et al.: RFC 5905, 2010;
// Cristian 1989). It polls each server every `poll` and measures offset and delay from four
// timestamps. It picks each server's recent sample with the lowest delay (clock_filter.h), selects
// the servers that a majority agrees with (selection.h), and slews its clock towards them, or steps
// it if it is far off (clock_discipline.h). It estimates and corrects the drift of its local clock;
// the estimate survives a restart, like ntpd's drift file.
//
// Guarantees, provided that the local clock drifts by at most max_drift_ppm and does not jump, and
// a majority of the responding servers are as accurate as they claim:
//   1. The adjusted clock is always within error_bound() of the true time. The bound grows between
//      samples (section 8: dispersion grows with PHI), and does not rely on the drift estimate.
//   2. With symmetric delays, the estimated offset is exact up to the dispersion. Otherwise it is
//      off by half the asymmetry, which is within the bound, and which no protocol can detect.
//   3. Between steps, the adjusted clock never runs backwards.
//
// Not implemented: authentication, broadcast, leap seconds, adaptive polling, and the omissions
// listed in clock_filter.h, selection.h and clock_discipline.h.
#pragma once
#include <array>
#include <optional>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/time/ntp/clock_discipline.h"
#include "mechanisms/time/ntp/clock_filter.h"
#include "mechanisms/time/ntp/metrics.h"
#include "mechanisms/time/ntp/selection.h"

namespace ntp {

class Invariants;  // invariants.h

class Client {
 public:
  enum class TimerKind : std::uint8_t {
    poll,  // Per server: poll it again.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"poll"}; }
  struct SaveDrift {
    std::int64_t ppb{};
    FIELDS(SaveDrift, ppb)
  };
  struct Durable {
    std::int64_t drift_ppb = 0;  // The latest drift estimate; 0 if there is none yet.
    using Writes = core::Types<SaveDrift>;
    void apply(const SaveDrift& write) { drift_ppb = write.ppb; }
    void write_snapshot(core::Step& step) const { step.persist(SaveDrift{drift_ppb}); }
    friend bool operator==(const Durable&, const Durable&) = default;
  };
  // One server, as `ntpq -p` lists it.
  struct PeerStatus {
    std::string server;
    std::string state;  // "believed", "falseticker", "silent"
    core::Duration offset{}, delay{};
    FIELDS(PeerStatus, server, state, offset, delay)
  };
  struct Insides {
    core::Duration correction{}, error_bound{};
    std::int64_t drift_ppm{};
    std::uint64_t steps{};
    std::vector<PeerStatus> servers;
    std::vector<core::PeerView> doubted;  // Servers that the majority outvoted, or that are silent.
    FIELDS(Insides, correction, error_bound, drift_ppm, steps, servers, doubted)
    friend core::Picture picture(const Insides& shown) {
      return {.members = shown.doubted,
              .clock = core::ClockCorrection{shown.correction, shown.error_bound}};
    }
  };
  using Messages = core::Types<Reply>;
  using Requests = core::Types<Request>;
  using Timers = core::Types<TimerKind>;
  using Settings = ClientSettings;
  using Step = core::Step;
  using Invariants = ntp::Invariants;
  static constexpr std::array kMetrics{&kOffset, &kDelay,      &kJitter,   &kErrorBound,
                                       &kDrift,  &kCorrection, &kSelected, &kFalsetickers,
                                       &kSteps,  &kBogus};

  // One server, as the client sees it.
  struct ServerState {
    core::NodeId id = core::kNobody;
    std::optional<core::Time> asked;  // T1 of the outstanding request.
    // One bit for each of the last 8 polls, newest lowest: set if answered (section 13).
    std::uint8_t reach = 0;
    bool is_primary = true;
    ClockFilter filter;
    core::Time used{};  // When the last used sample was taken; no sample is used twice.
    friend bool operator==(const ServerState&, const ServerState&) = default;
  };

  Client(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Reply& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  Insides insides() const;
  core::RoleInfo role_info() const;

  // Its estimate of the true time when the local clock reads `own`,
  core::Time adjusted_time(core::Time local_time) const { return discipline_.read(local_time); }
  // and the maximum error. Nullopt: it is not synchronized.
  std::optional<core::Duration> error_bound(core::Time local_time) const;

  core::NodeId id() const { return id_; }
  // Relative to the local clock's reading: a clock that loses a tenth of true time loses a ninth of
  // its own.
  std::int64_t max_drift_ppb() const;
  core::Time last_local_time() const { return last_; }  // The local clock at its last step.
  std::uint64_t clock_step_count() const { return steps_; }
  const Settings& settings() const { return settings_; }
  const ClockDiscipline& discipline() const { return discipline_; }
  const std::vector<ServerState>& servers() const { return servers_; }
  const Sample& chosen_sample(const ServerState& server) const;
  // The candidates and survivors of the last selection. Empty if no server responded, or none
  // agreed.
  const std::vector<Candidate>& candidates() const { return candidates_; }
  const std::vector<Candidate>& survivors() const { return believed_; }
  friend bool operator==(const Client&, const Client&) = default;

 private:
  core::Duration error_growth(core::Duration passed) const;
  bool is_survivor(core::NodeId server) const;
  void select_servers(Step& step);
  void report_metrics(Step& step);

  core::NodeId id_;
  core::NodeNames names_;
  Settings settings_;
  std::vector<ServerState> servers_;
  ClockDiscipline discipline_;
  std::vector<Candidate> candidates_, believed_;
  std::optional<core::Duration> bound_;  // As of the last update; nullopt: no update yet.
  core::Time updated_{};
  core::Time last_{};
  core::Duration offset_{};  // The adjusted clock's offset at the last update.
  std::uint64_t steps_ = 0;
};

}  // namespace ntp
