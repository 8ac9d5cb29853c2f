// PBFT replicas in a small world, and a client whose requests the tests build by hand.
#pragma once
#include <map>
#include <set>
#include <string>

#include "mechanisms/consensus/pbft/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace pbft_tests {

using namespace std::chrono_literals;

struct Replicas : small_world::Group<pbft::Replica, pbft::Invariants> {
  static constexpr core::NodeId kClient{std::uint32_t{99}};

  explicit Replicas(std::size_t count, pbft::Settings settings = {}, std::uint64_t seed = 1)
      : Group(count, settings, seed) {
    delay = [this](core::NodeId from, core::NodeId to) {
      between += from != kClient && to != kClient;
      return 1ms;
    };
    outside = [this](const auto& packet) {
      if (packet.template is<pbft::Reply>()) {
        const auto reply = core::decode<pbft::Reply>(packet.bytes);
        replies[reply.serial][packet.from] = reply.result;
      }
    };
  }

  static pbft::Request request(std::uint64_t serial, const std::string& value,
                               std::uint64_t session = 1) {
    const consensus::Command command{std::uint64_t{kClient} << consensus::kSessionBits | session,
                                     serial,
                                     core::Function::put,
                                     "k",
                                     value,
                                     "",
                                     0};
    return {command, pbft::Signer(kClient).sign(command)};
  }
  void ask(core::NodeId replica, std::uint64_t serial, const std::string& value,
           std::uint64_t session = 1) {
    send(kClient, replica, request(serial, value, session));
  }
  // Acts as a client that got no response from the primary.
  void ask_all(std::size_t count, std::uint64_t serial, const std::string& value) {
    for (std::size_t i = 1; i <= count; ++i) ask(core::NodeId(i), serial, value);
  }
  // From now on, the others' messages reach only this replica.
  void only_reach(core::NodeId node) {
    for (core::NodeId from = 1; from <= 4; ++from)
      for (core::NodeId to = 1; to <= 4; ++to)
        if (from != to && to != node) cut_one_way(from, to);
  }
  std::string value(core::NodeId id) { return node(id).store().read("k").value.value_or(""); }

  std::size_t between = 0;  // Messages from one replica to another.
  std::map<std::uint64_t, std::map<core::NodeId, consensus::Result>> replies;  // By serial number.
};

}  // namespace pbft_tests
