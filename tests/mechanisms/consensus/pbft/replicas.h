// PBFT replicas in a small world, and a client whose requests the tests build by hand.
#pragma once
#include <map>
#include <set>
#include <string>

#include "mechanisms/consensus/pbft/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace pbft_tests {

using namespace std::chrono_literals;

struct Replicas {
  static constexpr core::NodeId kClient{std::uint32_t{99}};

  explicit Replicas(std::size_t count, pbft::Settings settings = {}, std::uint64_t seed = 1) {
    core::Roster roster;
    for (std::size_t i = 1; i <= count; ++i) roster.peers.push_back(core::NodeId(i));
    world.delay = [this](core::NodeId, core::NodeId to) {
      between += to != kClient;
      return 1ms;
    };
    world.outside = [this](const auto& packet) {
      if (packet.template is<pbft::Reply>()) {
        const auto reply = core::decode<pbft::Reply>(packet.bytes);
        replies[reply.serial][packet.from] = reply.result;
      }
    };
    world.judge = [this, count](core::NodeId stepped) {
      std::vector<const pbft::Replica*> all;
      for (std::size_t i = 1; i <= count; ++i) {
        const core::NodeId id(i);
        const bool seen = world.exists(id) && world.up(id) && liars.count(id) == 0;
        all.push_back(seen ? &world.node(id) : nullptr);
      }
      return invariants.after(all, stepped - 1);
    };
    for (const auto id : roster.peers) {
      roster.self = id;
      world.add(
          id, [roster, settings](pbft::Durable disk) { return pbft::Replica(roster, settings, std::move(disk)); }, seed);
    }
  }

  static pbft::Request request(std::uint64_t serial, const std::string& value, std::uint64_t session = 1) {
    const consensus::Command command{
        std::uint64_t{kClient} << consensus::kSessionBits | session, serial, core::Function::put, "k", value, "", 0};
    return {command, pbft::Signer(kClient).sign(command)};
  }
  template <class M>
  void send(core::NodeId from, core::NodeId to, const M& message) {
    world.post(world.packet(from, to, message), 1ms);
  }
  void ask(core::NodeId replica, std::uint64_t serial, const std::string& value, std::uint64_t session = 1) {
    send(kClient, replica, request(serial, value, session));
  }
  // Acts as a client that got no response from the primary.
  void ask_all(std::size_t count, std::uint64_t serial, const std::string& value) {
    for (std::size_t i = 1; i <= count; ++i) ask(core::NodeId(i), serial, value);
  }
  // From now on, the others' messages reach only this replica.
  void only_reach(core::NodeId one) {
    for (core::NodeId from = 1; from <= 4; ++from)
      for (core::NodeId to = 1; to <= 4; ++to)
        if (from != to && to != one) world.cut.insert({from, to});
  }
  std::string value(core::NodeId id) { return world.node(id).store().read("k").value.value_or(""); }

  small_world::World<pbft::Replica> world;
  pbft::Invariants invariants;
  std::set<core::NodeId> liars;                                                // Excluded from invariant checks.
  std::size_t between = 0;                                                     // Messages from one replica to another.
  std::map<std::uint64_t, std::map<core::NodeId, consensus::Result>> replies;  // By serial number.
};

}  // namespace pbft_tests
