// What the attacker does on a link. It also listens while it replays or alters.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace world {

enum class LinkAttack : std::uint8_t { off, listen, replay, alter };
constexpr auto names(LinkAttack) {
  return std::array<std::string_view, 4>{"off", "listen", "replay", "alter"};
}

}  // namespace world
