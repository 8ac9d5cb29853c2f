// SWIM inside a node of another mechanism, like the Consul agent on every machine. Unlike a
// timeout, SWIM needs the watched nodes to take part: they answer pings, probe for each other, and
// refute suspicions. So watchers and watched nodes alike hold an Agent as a part. It is empty until
// a watcher that has chosen SWIM enlists it, and then runs a Member until the node stops.
#pragma once
#include "mechanisms/core/parts.h"
#include "mechanisms/membership/invariants.h"
#include "mechanisms/membership/member.h"

namespace membership {

// From a watcher: run SWIM with these nodes. Repeated with each health check, so that a node that
// has restarted rejoins.
struct JoinSwim {
  std::vector<core::NodeId> members;
  core::Duration interval{};  // Between probes.
  core::Duration timeout{};   // How long a suspected node has to refute, in a group of up to ten.
  bool lifeguard{};
  FIELDS(JoinSwim, members, interval, timeout, lifeguard)
};

class SwimAgent : public core::Parts<Member, "swim"> {
 public:
  using DurableMembers = core::DurableParts<Member, "swim">;
  // For a node that has nothing else on its disk.
  struct Durable : core::NoDurableState {
    DurableMembers swim;
    static constexpr std::tuple kParts{&Durable::swim};
  };

  SwimAgent(const core::Roster& roster, DurableMembers saved)
      : id_(roster.self), names_(roster.names), saved_(saved.take(0)) {}

  // The group cannot change while the node runs, but the timing can. Throws Malformed.
  void join_group(core::Step& step, const JoinSwim& m);
  // For a watcher that has chosen SWIM: enlists itself and `watched`. The other nodes of its own
  // group enlist themselves.
  void invite_members(core::Step& step, const FailureDetector::Settings& chosen,
                      core::Duration interval, core::Duration timeout,
                      std::vector<core::NodeId> own_group,
                      const std::vector<core::NodeId>& watched);
  // Whether SWIM was chosen and has not declared this node dead, however silent it is towards this
  // watcher.
  bool considers_alive(const FailureDetector::Settings& chosen, core::NodeId node) const;
  friend bool operator==(const SwimAgent&, const SwimAgent&) = default;

 private:
  core::NodeId id_;
  core::NodeNames names_;
  Member::Durable saved_;
};

}  // namespace membership
