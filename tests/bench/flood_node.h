// Flood: a node that receives a message sends one to a random peer. It adds almost no cost of its
// own, so benchmarks use it to measure a world. It is in no family: pass kind() to a group.
//
// Guarantee: the number of messages in flight is constant as long as none is lost.
#pragma once
#include <array>
#include <string>

#include "labs/engine/world/kind_of.h"
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace flood {

struct Token {
  std::uint64_t hops{};  // How often this token was passed on.
  std::string payload;   // Padding.
  FIELDS(Token, hops, payload)
};

struct Settings {
  std::uint32_t tokens = 1;  // How many each node sends at the start.
  std::uint32_t payload_bytes = 64;
  FIELDS(Settings, tokens, payload_bytes)
  static constexpr auto kDeclared =
      std::array{core::Setting{"tokens", "0", "1000", "messages",
                               "How many messages each node sends when it starts."},
                 core::Setting{"payload_bytes", "0", "64KiB", "bytes", "Size of each message."}};
};

struct Insides {
  std::uint64_t received{};
  FIELDS(Insides, received)
};

class Node {
 public:
  using Messages = core::Types<Token>;
  using Timers = core::Types<>;
  using Durable = core::NoDurableState;
  using Settings = flood::Settings;
  using Insides = flood::Insides;
  using Step = core::Step;

  Node(const core::Roster& roster, const Settings& settings, Durable)
      : self_(roster.self),
        first_peer_(roster.peers.front()),
        peer_count_(roster.peers.size()),
        settings_(settings) {}

  void start(Step& step) {
    for (std::uint32_t i = 0; i < settings_.tokens; ++i)
      forward_token(step, 0, std::string(settings_.payload_bytes, 'x'));
  }
  void on_message(Step& step, core::NodeId, const Token& token) {
    ++received_;
    forward_token(step, token.hops + 1, token.payload);
  }
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return {received_ / kShownEvery}; }
  core::RoleInfo role_info() const { return {"node", 0}; }

 private:
  // The displayed state is updated only this often.
  static constexpr std::uint64_t kShownEvery = 1000;

  void forward_token(Step& step, std::uint64_t hops, std::string payload) {
    if (peer_count_ < 2) return;
    // Pick a random peer, skipping this node.
    core::NodeId to(first_peer_ + step.rng->below(peer_count_ - 1));
    if (to >= self_) ++to;
    step.send(to, Token{.hops = hops, .payload = std::move(payload)});
  }

  core::NodeId self_, first_peer_;  // The nodes of a group have consecutive IDs.
  std::size_t peer_count_;
  Settings settings_;
  std::uint64_t received_ = 0;
};

inline const world::Kind* kind() {
  static const world::KindOf<Node> only(core::Descriptor{
      .name = "flood",
      .title = "Random messages",
      .summary = "Forwards every message to a random peer.",
      .purpose = core::NodeCategory::traffic,
      .nodes = 3,
  });
  return &only;
}

}  // namespace flood
