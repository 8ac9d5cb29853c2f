// A proxy's backends and everything that decides which of them get requests: a balancer plus health
// checks, outlier ejection, panic mode, slow start and draining. A proxy node has one pool per
// service.
//
// Guarantees
//   1. A backend that is down, ejected or draining gets no new requests, except in panic mode: if
//      fewer than `panic` percent are healthy, all but the draining ones get requests, because the
//      healthy few would be overwhelmed (Envoy, "Panic threshold").
//   2. A backend that recovers or joins late ramps from slow_start_min to its full weight over
//      slow_start (Envoy, "Slow start mode", with aggression 1). This affects only weighted
//      policies.
//   3. Each backend is in one of HAProxy's states (Management Guide, "set server state"). `ready`
//      gets requests. `drain` gets no new ones but finishes those it has. `maint` is treated as
//      absent: it is not hashed to, has no share and no known health, though its open requests
//      finish. is_drained() is true once the last one has.
//   4. Changing settings keeps the state: down or ejected backends stay so for their time, and open
//      requests stay counted. If checks are disabled, backends count as up.
//   5. A backup gets a request only if no other backend can take it (nginx's `backup`). While one is available, there is no panic.
#pragma once
#include <span>
#include <string>
#include <vector>

#include "mechanisms/balancing/balancer.h"
#include "mechanisms/balancing/health_check.h"
#include "mechanisms/balancing/outlier_detector.h"

namespace balancing {

enum class AdminState : std::uint8_t { ready, drain, maint };
constexpr auto names(AdminState) {
  return std::array<std::string_view, 3>{"ready", "drain", "maint"};
}

inline constexpr core::Metric kPanic{
    "healthy_panic", core::Metric::Kind::gauge, "",
    "1 in panic mode: too few backends are healthy, so all get requests.",
    core::BetterDirection::lower};

class Pool {
 public:
  struct Settings {
    double panic = 50;
    core::Duration slow_start{};
    double slow_start_min = 10;
    std::uint32_t spare = 0;
    std::uint32_t backups = 0;
    FIELDS(Settings, panic, slow_start, slow_start_min, spare, backups)
    static constexpr auto kDeclared = std::array{
        core::Setting{"panic", "0", "100", "percent",
                      "If fewer backends than this are healthy, all get requests; 0: never."},
        core::Setting{"slow_start", "0", "1h", "",
                      "Time for a recovered backend to ramp up to its full share; 0: no ramp."},
        core::Setting{"slow_start_min", "0.1", "100", "percent",
                      "Share of its full load that a backend gets at the start of the ramp."},
        core::Setting{"spare", "0", "1000", "backends",
                      "Number of backends, counted from the last, that stay out of the pool until "
                      "a `ready` command."},
        core::Setting{"backups", "0", "1000", "backends",
                      "Number of backends, counted from the last, that get requests only when no "
                      "other can take them."}};
  };

  Pool(const Settings&, const Balancer::Settings&, const HealthCheck::Settings&,
       const OutlierDetector::Settings&);

  void set(core::Time now, const Settings&, const Balancer::Settings&, const HealthCheck::Settings&,
           const OutlierDetector::Settings&);
  void join(core::Time now, Backend, AdminState = AdminState::ready);
  void set_state(core::Time now, core::NodeId, AdminState);
  // Disables health checks: all backends count as up.
  void disable_health_checks(core::Time now);
  // Picks a backend and begins the request there; kNobody if there is none. `but`: backends to
  // exclude.
  core::NodeId pick(core::Time now, core::Rng&, std::uint64_t hash,
                    std::span<const core::NodeId> but = {});
  void end(core::Time now, core::NodeId, bool failed);
  // Records the outcome of a request that was not picked itself but came over a picked connection.
  void record(core::Time now, core::NodeId, bool failed);
  // Changes the weight.
  void set_weight(core::Time now, core::NodeId, double weight);
  // Records a health check. Returns true if the backend went down or came up.
  bool on_check(core::Time now, core::NodeId, bool passed);
  // Updates ejections and slow-start ramps. The node calls it on a timer; pick() and end() call it
  // too.
  void advance(core::Time now);

  AdminState state(core::NodeId) const;
  bool is_available(core::NodeId) const;  // Ready, up and not ejected.
  bool is_up(core::NodeId) const;         // According to health checks.
  bool is_drained(core::NodeId) const;    // Not ready, with no open requests.
  std::size_t available_count() const { return available_; }
  // Grows whenever one of the above may have changed for any backend.
  std::uint64_t revision() const { return revision_; }
  bool in_panic_mode() const { return panicking_; }
  const Balancer& balancer() const { return balancer_; }
  const OutlierDetector& outlier_detector() const { return outliers_; }

  friend bool operator==(const Pool&, const Pool&) = default;

 private:
  struct Member {
    Backend backend;
    HealthCheck health;
    AdminState state = AdminState::ready;
    core::Time since{};  // The start of its slow-start ramp.
    bool growing = false;
    friend bool operator==(const Member&, const Member&) = default;
  };

  Member* find(core::NodeId);
  const Member* find(core::NodeId) const;
  bool is_available(const Member& m) const {
    return m.health.is_up() && !outliers_.is_ejected(m.backend.id) && m.state == AdminState::ready;
  }
  std::span<const Member> backups() const;
  void add_to_balancer(core::Time now, Member&);  // Adds it to the balancer, with slow start.
  void ramp_slow_start(core::Time now);
  void update_eligibility();

  Settings settings_;
  HealthCheck::Settings health_;
  Balancer balancer_;
  OutlierDetector outliers_;
  std::vector<Member> members_;  // Sorted by ID.
  std::size_t available_ = 0;
  std::uint64_t revision_ = 0;
  bool panicking_ = false;
  core::Time next_update_{};  // When the next time-based change is due.
};

}  // namespace balancing
