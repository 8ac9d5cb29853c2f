// What an account knows of a run's nodes: their groups, their kinds, and which of them are users.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/record/event.h"

namespace world {
class Kind;
}

namespace outcome {

using GroupId = std::uint16_t;

struct Members {
  struct Node {
    std::string name{};
    GroupId group = 0;
    const world::Kind* kind = nullptr;  // Null if this program does not have it.
    bool generates_load = false;
    bool is_user = false;
    bool has_libraries = false;  // What they add to the history is not a request of its own.
    core::Location location{};
  };

  explicit Members(const std::vector<record::NodeInfo>& infos);

  bool has(core::NodeId node) const { return node != core::kNobody && node < nodes.size(); }
  const std::string& group_name(GroupId group) const { return groups[group]; }

  std::vector<Node> nodes;  // By ID.
  std::vector<std::string> groups;
};

}  // namespace outcome
