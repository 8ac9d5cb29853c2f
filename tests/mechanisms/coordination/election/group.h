// Groups of nodes that elect a leader, for tests.
#pragma once
#include "mechanisms/coordination/election/elector.h"
#include "mechanisms/coordination/election/lease_elector.h"
#include "tests/mechanisms/small_world.h"

namespace election {

using namespace std::chrono_literals;

template <class Node>
struct Group : small_world::Group<Node> {
  using small_world::Group<Node>::Group;
  using small_world::Group<Node>::ids;

  std::vector<core::NodeId> leaders() {
    std::vector<core::NodeId> all;
    for (const core::NodeId id : ids)
      if (this->up(id) && this->node(id).role_info().role == "leader") all.push_back(id);
    return all;
  }
  std::size_t with_role(std::string_view role) {
    return static_cast<std::size_t>(std::count_if(ids.begin(), ids.end(), [&](core::NodeId id) {
      return this->up(id) && this->node(id).role_info().role == role;
    }));
  }
  // Also from itself.
  void cut_off(core::NodeId node) {
    for (const core::NodeId id : ids) this->cut(node, id);
  }
};

}  // namespace election
