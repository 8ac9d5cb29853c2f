// A partition's replicas in a small world. The test plays the controller, and picks the leader.
#pragma once
#include "mechanisms/messaging/log/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace partition {

using namespace messaging;
using namespace std::chrono_literals;
using core::NodeId;

class World : public small_world::Group<Replica, ReplicaInvariants> {
 public:
  explicit World(std::uint32_t replicas, const LogSettings& settings = {})
      : Group(replicas, settings) {
    state.replicas = ids;
    elect(1, state.replicas);
  }

  // A new epoch.
  void elect(std::uint32_t leader, std::vector<NodeId> in_sync, bool unclean = false) {
    ++state.version;
    ++state.epoch;
    state.leader = NodeId(leader);
    state.in_sync = std::move(in_sync);
    state.unclean = unclean;
    tell_all();
  }
  void tell_all() {
    for (const NodeId id : state.replicas)
      if (up(id) && !deaf.contains(id))
        step(id, [&](Replica& replica, core::Step& s) { replica.apply_partition_state(s, state); });
  }
  // Advances time, granting the leader's requests to the controller.
  void run(core::Duration time) {
    for (; time > 0ms; time -= 10ms) {
      run_for(10ms);
      for (const NodeId id : state.replicas) {
        if (!up(id)) continue;
        for (auto& [client, answer] : node(id).take_replies()) answers.push_back(std::move(answer));
        const auto change = node(id).take_isr_change();
        if (!change || id != state.leader || change->version != state.version || deaf.contains(id))
          continue;
        ++state.version;
        state.in_sync = change->in_sync;
        tell_all();
      }
    }
  }
  void produce(std::uint32_t leader, const std::vector<Message>& messages, Acks acks = Acks::all,
               std::uint64_t sequence = 0) {
    const Produce m{++number, 1, acks, sequence == 0 ? 0u : 77u, sequence, messages, 0};
    step(NodeId(leader),
         [&](Replica& replica, core::Step& s) { replica.handle_produce(s, NodeId(9), m); });
  }
  void poll(std::uint32_t leader, Offset offset) {
    step(NodeId(leader), [&](Replica& replica, core::Step& s) {
      replica.handle_poll(s, NodeId(9), {++number, 1, offset, 1000});
    });
  }
  std::vector<std::string> values(std::uint32_t id) {
    std::vector<std::string> all;
    node(NodeId(id)).log().for_each([&](const Record& r) { all.push_back(r.value); });
    return all;
  }
  template <class Reply>
  std::vector<Reply> taken() {
    std::vector<Reply> all;
    for (const auto& item : std::exchange(answers, {}))
      if (const auto* reply = std::get_if<Reply>(&item)) all.push_back(*reply);
    return all;
  }

  PartitionState state{0, 0, {}, false, {}, {}};
  std::set<NodeId> deaf;  // They do not hear the controller.
  std::vector<std::variant<ProduceReply, PollReply>> answers;
  std::uint64_t number = 0;
};

inline std::vector<NodeId> nodes(std::initializer_list<std::uint32_t> all) {
  return {all.begin(), all.end()};
}

}  // namespace partition
