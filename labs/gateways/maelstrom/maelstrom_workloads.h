// The workloads of a Maelstrom node, by their command-line names.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "labs/gateways/maelstrom/maelstrom.h"
#include "labs/guide/system_toml.h"

namespace gateways {

inline std::vector<std::string> maelstrom_mechanisms() {
  return {"raft", "paxos", "echo", "unique-ids", "broadcast", "gossip", "multi-leader"};
}

// Returns a factory for a node's workload, called once the node knows its identity. `settings`,
// such as raft.pre_vote=off, apply to the mechanism, whose kind is in `kinds`; throws guide::BadLab
// if they are invalid. `chance`: a seed that differs for each start of a node.
MaelstromNode::WorkloadFactory make_workload_factory(const std::string& mechanism,
                                                     const std::vector<std::string>& settings,
                                                     const guide::KindResolver& kinds,
                                                     std::uint64_t chance);

// The library's entry: a node with that workload. The caller owns it.
extern "C" MaelstromNode* faultline_maelstrom_node(const std::string& mechanism,
                                                   const std::vector<std::string>& settings,
                                                   const guide::KindResolver& kinds,
                                                   std::uint64_t chance);

}  // namespace gateways
