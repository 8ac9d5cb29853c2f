// Checks a mechanism's own invariants on its replicated shards (server.h), as if each were a node
// that crashes and restarts whenever its leader changes.
#pragma once
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/replicated/server.h"
#include "mechanisms/core/ground_truth.h"

namespace replicated {

template <class Node, class Request>
class Invariants {
 public:
  std::string after(std::span<const Server<Node, Request>* const> nodes, std::size_t stepped,
                    const core::GroundTruth& truth) {
    last_states_.resize(nodes.size());
    if (nodes[stepped] == nullptr) return "";
    for (const RangeId number : nodes[stepped]->shards().numbers()) {
      const Shard<Node>& shard = *nodes[stepped]->shards().find(number);
      LastState& last = last_states_[shard_index(number)];
      const LastState now{shard.term(), shard.step_count()};
      // A deposed leader may not know it yet, and still has an older state.
      if (shard.node_if_synced() == nullptr || now.first < last.first ||
          std::exchange(last, now) == now)
        continue;
      if (std::string broken = check(running_shards(nodes), shard_index(number), truth);
          !broken.empty())
        return broken;
    }
    return "";
  }

 private:
  // The term and the steps of a shard when it was last checked.
  using LastState = std::pair<std::uint64_t, std::uint64_t>;

  struct None {};
  template <class N>
  static None invariants_of(...);
  template <class N>
  static typename N::Invariants invariants_of(int);

  std::string check(const std::vector<const Node*>& shards, std::size_t stepped,
                    const core::GroundTruth& truth) {
    if constexpr (requires { of_shards_.after(shards, stepped, truth); })
      return of_shards_.after(shards, stepped, truth);
    else if constexpr (requires { of_shards_.after(shards, stepped); })
      return of_shards_.after(shards, stepped);
    else return "";
  }
  // By shard; null if it is not running, or is waiting for its log.
  std::vector<const Node*> running_shards(
      std::span<const Server<Node, Request>* const> nodes) const {
    std::vector<const Node*> shards(nodes.size());
    for (const auto* const node : nodes) {
      if (node == nullptr) continue;
      for (const RangeId number : node->shards().numbers())
        if (const Shard<Node>& shard = *node->shards().find(number);
            shard.term() == last_states_[shard_index(number)].first)
          shards[shard_index(number)] = shard.node_if_synced();
    }
    return shards;
  }

  decltype(invariants_of<Node>(0)) of_shards_;
  std::vector<LastState> last_states_;  // By shard.
};

}  // namespace replicated
