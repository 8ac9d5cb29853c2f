// The invariants of an NTP client, checked after every step. No node can know whether its clock is
// within the bound of the true time, but the world can (core/ground_truth.h), and it also knows
// whether the guarantee's assumptions hold.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/ground_truth.h"
#include "mechanisms/time/ntp/client.h"

namespace ntp {

// State invariants. Each returns a description of the violation, or an empty string.
// Every trusted server agrees with a majority of those that responded,
std::string check_majority_agrees(const Client& client);
// and each server's chosen sample is its best.
std::string check_best_sample(const Client& client);

// A client's clock readings after its last step.
struct ClockReadings {
  bool known = false;
  core::Time own{}, kept{};
  std::uint64_t steps = 0;
  std::int64_t slew_ppb = 0, drift_ppb = 0;
};
// A transition invariant: unless stepped, the adjusted clock never runs backwards, or faster than
// slewing allows.
std::string check_clock_rate(const ClockReadings& before, const ClockReadings& after);

// Tracks whether the assumptions of guarantee 1 in client.h hold for one client: its clock runs
// steadily within the declared drift, and a majority of the responding servers were as accurate as
// they claimed while being polled. This is observed after each of the client's steps; if something
// may have changed in between, the assumptions count as violated.
class AssumptionTracker {
 public:
  struct ClockSample {  // A server's clock at one moment.
    std::uint64_t times_set = 0;
    core::Duration off{};  // Distance from the true time.
  };
  // After each step of the client,
  void observe(const Client& client, const core::GroundTruth& truth);
  // and when it goes down.
  void on_client_down(const core::GroundTruth& truth);
  // Whether the bound was computed from valid samples, and the local clock has run steadily since.
  bool assumptions_hold() const { return sound_ && epoch_ == sound_since_; }

 private:
  struct SampleState {        // A sample.
    bool exact = false;       // The server's clock was accurate throughout.
    std::uint64_t epoch = 0;  // The epoch of the client's clock when it polled.
  };
  struct ServerState {                // A server.
    ClockSample last;                 // At the client's last check,
    std::uint64_t last_epoch = 0;     // and the epoch of the client's clock at that time.
    std::optional<core::Time> asked;  // The outstanding request, and the state before it was sent.
    ClockSample before;
    std::uint64_t before_epoch = 0;
    std::map<core::Time, SampleState> samples;  // By arrival time on the client's clock.
  };

  void observe_clock(const core::GroundTruth& truth);
  void observe_server(const Client::ServerState& server, const core::GroundTruth& truth);

  core::NodeId id_ = core::kNobody;  // The client's id; kNobody: not checked yet.
  // Incremented when the local clock is set, or the declared drift changes.
  std::uint64_t epoch_ = 0;
  std::uint64_t times_set_ = 0;
  std::int64_t max_drift_ppb_ = 0;
  bool sound_ = false;
  std::uint64_t sound_since_ = 0;
  std::map<core::NodeId, ServerState> lines_;
};

// Guarantee 1, while the premises hold.
std::string check_error_bound(const Client& client, const core::GroundTruth& truth);

class Invariants {
 public:
  // `all` is in group order, with null for a client that is down.
  std::string after(std::span<const Client* const> clients, std::size_t stepped,
                    const core::GroundTruth& truth);

 private:
  struct ClientState {
    ClockReadings reading;
    AssumptionTracker premises;
  };
  std::vector<ClientState> watched_;
};

}  // namespace ntp
