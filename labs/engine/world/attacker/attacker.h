// An attacker on the network (Dolev and Yao, On the Security of Public Key Protocols, 1983): it
// reads, replays and alters what is not encrypted, and breaks no cipher. It also steals disks. It
// knows no protocol: it works on the real bytes, so it finds a secret wherever that was copied.
//
// Invariants
//   1. No secret leaks: nothing that a node has reported as secret is among the captured bytes.
//   2. No forged request is served.
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "labs/engine/world/attacker/capture.h"
#include "mechanisms/core/effects.h"
#include "mechanisms/core/operation.h"

namespace world {

class World;

// The latest secrets that nodes have reported.
class SecretIndex {
 public:
  using Secret = core::Effects::Secret;
  void add(const Secret& secret);
  std::vector<Secret> find_in(core::BytesView bytes) const;

 private:
  using Index = std::multimap<std::uint64_t, Secret>;
  Index by_ending_;  // Tokens all begin alike.
  std::deque<std::uint64_t> oldest_first_;
};

struct AttackerState {
  // The server, its client, and the number of the call.
  using Call = std::tuple<core::NodeId, core::NodeId, std::uint64_t>;
  bool is_active = false;  // It has been on a link.
  SecretIndex secrets;
  std::set<Call> forged_calls;      // Delivered, and not answered yet.
  std::uint64_t messages_seen = 0;  // It tampers with one in a few.
  std::set<Exposure> violations;    // Each invariant is reported once.
};

class Attacker {
 public:
  explicit Attacker(World& world);

  // A packet has been put on a link, where it will stay until `arrival`.
  void on_packet_sent(std::uint32_t packet, core::Time arrival);
  // One of its own has reached a node. False: encryption gives it away.
  bool on_forgery_arrival(std::uint32_t packet);
  // Before a node's messages leave it: one of them may answer a forged request.
  void watch_replies(core::NodeId node, const core::Effects& effects);
  void on_secret(core::NodeId node, const core::Effects::Secret& secret);
  void steal_disk(core::NodeId node);

 private:
  void listen(std::uint32_t packet);
  void replay(std::uint32_t packet, core::Time arrival);
  void alter(std::uint32_t packet);
  std::optional<core::CallIds> call_ids(core::NodeId from, core::NodeId to, std::string_view type,
                                        core::BytesView bytes) const;
  void report(core::NodeId node, core::NodeId peer, const Capture& capture);
  void violate(Exposure invariant, core::NodeId node, const std::string& text);

  World& world_;
  AttackerState& state_;
};

}  // namespace world
