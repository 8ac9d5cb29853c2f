// What the controller of a release and the nodes tell each other, and what they keep on disk.
#pragma once
#include <map>
#include <set>

#include "mechanisms/core/step.h"
#include "mechanisms/serving/releases/canary_judge.h"
#include "mechanisms/serving/releases/settings.h"

namespace releases {

// To each node in each round. With no version in it, it only asks for a report.
struct ReleaseOrder {
  std::uint64_t round{};  // Rises, also across crashes.
  Version run{};
  bool in_place{};  // Leave service for that. Otherwise start it beside the running version first.
  Version prepare{};  // Start it beside the running version, and do not switch.
  FIELDS(ReleaseOrder, round, run, in_place, prepare)
};

struct ReleaseReport {
  std::uint64_t round{};
  core::SoftwareVersion version{};
  bool in_service{};  // As far as scaling goes.
  Sample sample{};    // Since its last report.
  static constexpr bool kReply = true;
  FIELDS(ReleaseReport, round, version, in_service, sample)
  bool is_restarting() const { return version.starting == version.running; }
};

// Of each node.
struct InstalledVersion {
  Version version = kFirstVersion;
  std::uint64_t round = 0;  // Of the last order. An older one that arrives late must not undo it.
  FIELDS(InstalledVersion, version, round)
};

// Of the controller.
struct ReleaseState {
  bool is_active = false;            // There has been a release.
  Version approved = kFirstVersion;  // For all nodes but the canaries.
  Version previous = 0;              // Going back to it needs no trial.
  Version on_trial = 0;
  Version rejected = 0;  // It is not tried again until another has been asked for.
  std::set<core::NodeId> canaries{};
  std::map<core::NodeId, ReleaseOrder> pending{};  // Not yet reported as carried out.
  FIELDS(ReleaseState, is_active, approved, previous, on_trial, rejected, canaries, pending)
};

enum class ReleaseTimer : std::uint8_t { round, ready };
constexpr auto names(ReleaseTimer) {
  return std::array<std::string_view, 2>{"release_round", "version_ready"};
}

}  // namespace releases
