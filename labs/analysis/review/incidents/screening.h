// A full trial is too costly for every node, link and pair, and a role does not tell which of them holds the
// key that everyone needs. So each of those faults gets a few seconds, and the worst get a full trial.
#pragma once
#include "labs/analysis/review/incidents/faults.h"

namespace review {

// For each title, adds the fault that does most harm, if that is far more than those in the list do.
void add_worst_victims(Runner& runner, const Baseline& baseline, FaultType type,
                       std::vector<Fault>& faults);

// The death of one node may send its load to a node that was not busy before, as that of a cache does to the
// shard with the hot key. This adds the death of both to the pairs.
void add_successors(const Baseline& baseline, std::vector<Fault>& pairs);

// A place that is lost as a whole fails its health checks. If only one group in it is lost, the others may go on
// taking requests. Returns such a loss that the users do not survive, as "`prices` in us-east-1", or else nothing.
std::string find_partial_loss(Runner& runner, const Baseline& baseline, FaultType type);

// By class of requests: the share that fails in those seconds, as a mean over all nodes that are like that
// fault's victim. Of very many, it takes a sample.
std::map<std::string, double> mean_first_harm(Runner& runner, const Baseline& baseline,
                                              const Fault& fault);

}  // namespace review
