// A Byzantine node. It runs its code unchanged, and its messages are altered on the way out, so any
// kind of node can lie without protocol support.
//
// To equivocate, it runs as two twins. Each talks to one half of the other nodes and never hears
// from the rest. Each is a correct node that can do whatever the node can, but neither is bound by
// the other's promises (Bano et al., Twins: BFT Systems Made Robust, 2021). Liars in a group
// collude: first twins talk to first twins, and second to second.
#pragma once
#include <vector>

#include "labs/engine/world/any_node.h"
#include "labs/engine/world/byzantine_mode.h"

namespace world {

class World;

struct ByzantineState {
  struct SentMessage {
    core::NodeId to;
    std::uint32_t type;
    core::Bytes bytes;
  };
  ByzantineMode how{};
  bool lied = false;              // It lies or has lied, so invariants no longer check it.
  core::Rng rng;                  // Separate, so that lying does not disturb other random draws.
  ClonePtr<AnyNode> second;       // Its second twin; null if there is none.
  std::vector<SentMessage> said;  // Messages that it may replay.
};

class ByzantineNode {
 public:
  // A flag in a message's type: sent from one liar's second twin to another's.
  static constexpr std::uint32_t kSecond = 1u << 31;

  ByzantineNode(World& world, core::NodeId node) : world_(world), node_(node) {}

  void set_behavior(ByzantineMode how);
  void restart_twin();  // After a crash, the second twin starts from the same disk.
  // Replaces the honest send path.
  void intercept_send(core::NodeId to, std::uint32_t type, core::BytesView bytes,
                      core::TrafficClass traffic, std::uint64_t cause);
  // False: the message is for the first twin, and is handled normally.
  bool deliver_to_twin(std::uint32_t packet, std::uint64_t cause);
  bool fire_twin_timer(std::uint32_t kind, std::uint64_t key, std::uint64_t cause);

 private:
  enum class Twin : std::uint8_t { first, second, both };
  bool equivocates(core::NodeId node) const;
  Twin twin_for(core::NodeId other) const;  // Which twin talks to that node.
  void transmit(core::NodeId to, std::uint32_t type, core::BytesView bytes,
                core::TrafficClass traffic, std::uint64_t cause);
  void replay_old_message(core::NodeId to, std::uint32_t type, core::BytesView bytes,
                          std::uint64_t cause);
  core::Bytes forge_message(core::NodeId to, std::uint32_t type, core::BytesView bytes);
  void copy_timers();
  template <class Handler>
  void step_second_twin(std::uint64_t cause, const Handler& handler);

  World& world_;
  core::NodeId node_;
};

}  // namespace world
