// Hosts a node of any mechanism in a Maelstrom process. As in a world, the node is given messages
// and timers and its output is delivered, but in real time and without a disk: a killed process
// loses its state, so it must not be restarted.
#pragma once
#include <map>
#include <string>
#include <tuple>

#include "labs/gateways/maelstrom/maelstrom.h"
#include "mechanisms/core/parts.h"

namespace gateways {

// The type of the Maelstrom messages that carry those of a mechanism.
inline constexpr const char* kMaelstromPeer = "peer";

// What does not depend on the kind of node: its messages as JSON, and its timers.
class MaelstromHost {
 public:
  struct PeerMessage {
    core::NodeId from{};
    std::string part, type;
    core::Bytes bytes;
  };

  MaelstromHost(const MaelstromCluster& cluster, std::uint64_t chance)
      : cluster_(cluster), rng_(chance) {}

  core::Roster roster() const;
  core::Rng& rng() { return rng_; }
  // Runs one step of the node, and carries out its effects.
  template <class Handler>
  void step(core::Time now, MaelstromOutput& out, const Handler& handler) {
    step_.clear();
    step_.now = now;
    step_.rng = &rng_;
    step_.numbers = &numbers_;
    handler(step_);
    apply_effects(out);
  }
  void send(core::NodeId to, std::string_view part, std::string_view type, core::BytesView message,
            MaelstromOutput& out) const;

  // For a message of type kMaelstromPeer. Both throw MaelstromRefusal.
  PeerMessage peer_message_from_json(const MaelstromMessage& message) const;
  template <class Node>
  void deliver(Node& node, core::Time now, const PeerMessage& m, MaelstromOutput& out) try {
    bool understood = false;
    core::handled_messages<Node>().for_each([&]<class M>(std::type_identity<M>) {
      if (!understood && m.type == M::kTypeName)
        step(now, out, [&](core::Step& s) {
          understood = core::deliver(node, s, m.part, m.from, core::type_id<M>, m.bytes);
        });
    });
    if (!understood) throw core::Malformed("not a message of this mechanism");
  } catch (const core::Malformed& bad) {
    throw MaelstromRefusal(MaelstromError::malformed, bad.what());
  }

  template <class Node>
  void fire_due_timers(Node& node, core::Time now, MaelstromOutput& out) {
    for (const auto& [timer, at] : std::map(timers_)) {
      // It may have been cancelled or reset by another timer's handler.
      const auto still = timers_.find(timer);
      if (still == timers_.end() || still->second > now) continue;
      timers_.erase(still);
      const Timer& rung = timer;
      step(now, out, [&](core::Step& s) {
        core::fire_timer(node, s, std::get<0>(rung), std::get<1>(rung), std::get<2>(rung));
      });
    }
  }
  core::Time next_deadline() const;

 private:
  // The part, the alarm and its key.
  using Timer = std::tuple<std::string, core::TypeId, std::uint64_t>;

  void apply_effects(MaelstromOutput& out);

  MaelstromCluster cluster_;
  core::Rng rng_;
  core::UniqueNumbers numbers_;
  core::Step step_;  // Scratch space, kept between steps to reuse its memory.
  std::map<Timer, core::Time> timers_;
};

}  // namespace gateways
