// What an administrator sees of replicated shards (server.h), and the commands that move them.
#pragma once
#include <algorithm>

#include "mechanisms/consensus/store/ranges.h"
#include "mechanisms/core/picture.h"

namespace replicated {

struct Insides {
  std::vector<core::ShardCopy> copies;
  std::vector<core::LogOverview> shards;  // The logs of those that run here.
  FIELDS(Insides, copies, shards)
  friend core::Picture picture(const Insides& shown) {
    return {.strips = shown.shards, .placement = {"shard", shown.copies}};
  }
};

inline constexpr std::array kShardCommands{
    core::AdminCommand{"move SHARD FROM TO", "Move a copy of a shard from one node to another."},
    core::AdminCommand{"transfer SHARD NODE",
                       "Hand a shard that this node leads over to another node that has a copy."}};

template <class Node>
constexpr auto admin_commands_of() {
  if constexpr (requires { Node::kAdminCommands; }) {
    std::array<core::AdminCommand, Node::kAdminCommands.size() + kShardCommands.size()> commands{};
    std::ranges::copy(kShardCommands,
                      std::ranges::copy(Node::kAdminCommands, commands.begin()).out);
    return commands;
  } else {
    return kShardCommands;
  }
}

}  // namespace replicated
