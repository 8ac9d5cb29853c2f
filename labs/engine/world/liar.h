// A Byzantine node. It runs its code unchanged, and its messages are altered on the way out, so any kind of node can lie without
// protocol support.
//
// To equivocate, it runs as two twins. Each talks to one half of the other nodes and never hears from the rest. Each is a correct
// node that can do whatever the node can, but neither is bound by the other's promises (Bano et al., Twins: BFT Systems Made
// Robust, 2021). Liars in a group collude: first twins talk to first twins, and second to second.
#pragma once
#include <vector>

#include "labs/engine/world/hosted.h"
#include "labs/engine/world/lie.h"

namespace world {

class World;

struct LiarState {
  struct Said {
    core::NodeId to;
    std::uint32_t type;
    core::Bytes bytes;
  };
  Lie how{};
  bool lied = false;       // It lies or has lied, so invariants no longer check it.
  core::Rng rng;           // Separate, so that lying does not disturb other random draws.
  Box<Hosted> second;      // Its second twin; null if there is none.
  std::vector<Said> said;  // Messages that it may replay.
};

class Liar {
 public:
  // A flag in a message's type: sent from one liar's second twin to another's.
  static constexpr std::uint32_t kSecond = 1u << 31;

  Liar(World& world, core::NodeId node) : world_(world), node_(node) {}

  void become(Lie how);
  void restart();  // After a crash, the second twin starts from the same disk.
  // Replaces the honest send path.
  void say(core::NodeId to, std::uint32_t type, core::BytesView bytes, core::Traffic traffic, std::uint64_t cause);
  // False: the message is for the first twin, and is handled normally.
  bool hear(std::uint32_t packet, std::uint64_t cause);
  bool ring(std::uint32_t kind, std::uint64_t key, std::uint64_t cause);

 private:
  enum class Self : std::uint8_t { first, second, both };
  bool equivocates(core::NodeId node) const;
  Self self_for(core::NodeId other) const;  // Which twin talks to that node.
  void put(core::NodeId to, std::uint32_t type, core::BytesView bytes, core::Traffic traffic, std::uint64_t cause);
  void replay(core::NodeId to, std::uint32_t type, core::BytesView bytes, std::uint64_t cause);
  core::Bytes forged(core::NodeId to, std::uint32_t type, core::BytesView bytes);
  void copy_timers();
  template <class Handler>
  void act(std::uint64_t cause, const Handler& handler);

  World& world_;
  core::NodeId node_;
};

}  // namespace world
