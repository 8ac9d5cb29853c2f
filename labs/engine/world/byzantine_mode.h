// The ways in which a node can lie (`lie S2 equivocate`): Byzantine faults that work for every
// protocol. byzantine_node.h implements them.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace world {

enum class ByzantineMode : std::uint8_t {
  off,
  silent,      // It receives everything, but sends nothing.
  equivocate,  // It tells one half of the others one thing, and the other half another.
  forge,       // Every second message has one value altered.
  replay,      // Along with its messages it resends earlier ones, possibly to different nodes.
};
constexpr auto names(ByzantineMode) {
  return std::array<std::string_view, 5>{"off", "silent", "equivocate", "forge", "replay"};
}

}  // namespace world
