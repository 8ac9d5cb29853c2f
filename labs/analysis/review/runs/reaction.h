// How long a system takes to act on the loss of a node that holds data. That may be an interval times a
// threshold, or a chain of timeouts, so it is measured. A shorter fault causes no failover, and most
// anomalies need one.
#pragma once
#include "labs/analysis/review/runs/experiment.h"

namespace review {

Nodes leaders_among(const world::World& world, Nodes nodes);

// The longest over the groups of these nodes: until another node leads, or else until one notices. It is 0
// if nothing reacts.
core::Duration reaction_time(const Experiment& ready, const Nodes& victims);

}  // namespace review
