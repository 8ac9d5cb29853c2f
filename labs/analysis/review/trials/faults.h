// What can go wrong in a system, and what its users then go through.
#pragma once
#include "labs/analysis/review/runs/groups.h"
#include "labs/analysis/review/trials/load.h"

namespace review {

struct Fault {
  FaultType type{};
  std::string target{}, title{};
  Nodes victims{};
  std::string command{}, repair{};
  Nodes alike{};  // For one node: all of its group that have its role and region.
};
// One for each role in each group, for each group, or for each place.
std::vector<Fault> faults_of(const world::World& world, FaultType type);
std::string cut_off_command(const world::World& world, const Nodes& nodes);
// Cuts nodes off from the rest of their groups only. It is refused if there is no rest.
std::string cut_from_peers_command(const world::World& world, const Nodes& nodes);

// The system under its usual load, from which every fault starts.
struct Baseline {
  // `usual`: scaled down less, to see that scaling it further does no harm by itself.
  Baseline(Runner& runner, const Design& design, const LoadResult& usual);

  std::optional<Experiment> warm;
  LoadResult calm;
  double rate = 0;  // Before scaling.
  bool has_writes = false;
  double write_rate = 0;    // As simulated.
  core::Duration quiet;     // After this long without failures, the users have recovered,
  core::Duration patience;  // and they are watched for this long at full load.
};

struct Impact {
  outcome::Requests requests{};
  std::vector<outcome::Endpoint> endpoints{};
  std::optional<core::Duration> detection{};
  std::optional<core::Duration> recovery{};  // Requests that began later have not failed,
  core::Duration stall{};       // but the first of them have waited this much longer than usual.
  double lasting_share = 0;     // Of the requests that go on failing, if there is no recovery.
  double downtime_seconds = 0;  // As if all requests had failed for this long.
  Usage usage{};
  Busiest busiest{};  // Near the end.
  Evidence run{};

  std::optional<core::Duration> outage() const {
    return recovery ? std::optional(*recovery + stall) : std::nullopt;
  }
};
// Goes on from a fault at `began` until the users have recovered, or it is clear that they will not.
Impact wait_out(Experiment& experiment, const Baseline& baseline, core::Time began,
                const Nodes& down);
// `awaits_detection`: even if the users notice nothing.
Impact try_fault(const Baseline& baseline, const Fault& fault, bool awaits_detection = false);

struct Spike {
  LoadResult during;
  Impact after;
};
// Ten times the load, and then the usual one again.
Spike try_spike(const Design& design, const Baseline& baseline);

}  // namespace review
