// Gossiping nodes in the paper's model: synchronous rounds in which each node starts one exchange,
// and messages without delay. A thousand nodes are cheap here.
#pragma once
#include <deque>
#include <string>
#include <vector>

#include "mechanisms/core/parts.h"
#include "mechanisms/membership/gossip/invariants.h"

namespace gossip {

class Rounds {
 public:
  Rounds(std::size_t count, const Settings& settings, std::uint64_t seed = 1) : rng_(seed) {
    std::vector<core::NodeId> ids;
    for (core::NodeId id = 1; id <= count; ++id) ids.push_back(id);
    for (const core::NodeId id : ids)
      nodes_.emplace_back(core::Roster{id, ids, {}, {}}, settings, Gossiper::Durable{});
    for (const core::NodeId id : ids)
      step(id, [](Gossiper& node, core::Step& s) { node.start(s); });
  }
  void say(core::NodeId id, const std::string& words) {
    step(id, [&](Gossiper& node, core::Step& s) { node.on_admin_command(s, "say " + words); });
    deliver();
  }
  // A node forwards what it hears only from the next round on, so all nodes send before anything
  // arrives.
  void round() {
    now_ += settings().interval;
    for (core::NodeId id = 1; id <= nodes_.size(); ++id)
      step(id, [](Gossiper& node, core::Step& s) {
        node.on_timer(s, {Gossiper::TimerKind::round, 0});
      });
    deliver();
  }
  bool quiet() const {
    return std::all_of(nodes_.begin(), nodes_.end(),
                       [](const Gossiper& node) { return node.hot_rumors().empty(); });
  }
  std::size_t ignorant() const {
    return static_cast<std::size_t>(
        std::count_if(nodes_.begin(), nodes_.end(),
                      [](const Gossiper& node) { return node.known_rumors().empty(); }));
  }
  const Settings& settings() const { return nodes_.front().settings(); }

  double messages = 0, copies = 0;

 private:
  struct Packet {
    core::NodeId from, to;
    core::TypeId type;
    core::Bytes bytes;
  };
  template <class Act>
  void step(core::NodeId id, const Act& act) {
    step_.clear();
    step_.now = now_;
    step_.rng = &rng_;
    act(nodes_[id - 1], step_);
    for (const auto& sample : step_.samples) {
      if (sample.metric == &kMessages) messages += sample.value;
      if (sample.metric == &kCopies) copies += sample.value;
    }
    for (const auto& send : step_.sends) {
      const auto view = step_.view(send.message);
      net_.push_back({id, send.to, send.message.type, {view.begin(), view.end()}});
    }
  }
  void deliver() {
    for (; !net_.empty(); net_.pop_front()) {
      const Packet packet = net_.front();
      step(packet.to, [&](Gossiper& node, core::Step& s) {
        core::deliver(node, s, "", packet.from, packet.type, packet.bytes);
      });
    }
  }

  std::vector<Gossiper> nodes_;
  std::deque<Packet> net_;
  core::Rng rng_;
  core::Step step_;
  core::Time now_{};
};

}  // namespace gossip
