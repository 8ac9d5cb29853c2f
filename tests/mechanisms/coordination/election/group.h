// Groups of nodes that elect a leader, for tests.
#pragma once
#include "mechanisms/coordination/election/elector.h"
#include "mechanisms/coordination/election/lease_elector.h"
#include "mechanisms/core/ground_truth.h"
#include "tests/mechanisms/small_world.h"

namespace election {

using namespace std::chrono_literals;

template <class Node>
class Group {
 public:
  using Settings = typename Node::Settings;

  explicit Group(std::size_t count, const Settings& settings, std::uint64_t seed = 1) : settings_(settings) {
    for (core::NodeId id = 1; id <= count; ++id) ids.push_back(id);
    world.judge = [this](core::NodeId stepped) {
      std::vector<const Node*> all;
      for (const core::NodeId id : ids) all.push_back(built_ >= id && world.up(id) ? &world.node(id) : nullptr);
      if constexpr (requires { invariants_.after(all, stepped - 1); }) return invariants_.after(all, stepped - 1);
      else return invariants_.after(all, stepped - 1, Known(*this));
    };
    for (const core::NodeId id : ids) {
      built_ = id;
      const core::Roster roster{id, ids, {}, {}};
      world.add(
          id, [this, roster](typename Node::Durable disk) { return Node(roster, settings_, std::move(disk)); }, seed);
    }
  }
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;

  std::vector<core::NodeId> leaders() {
    std::vector<core::NodeId> all;
    for (const core::NodeId id : ids)
      if (world.up(id) && world.node(id).role_info().role == "leader") all.push_back(id);
    return all;
  }
  std::size_t with_role(std::string_view role) {
    return static_cast<std::size_t>(std::count_if(
        ids.begin(), ids.end(), [&](core::NodeId id) { return world.up(id) && world.node(id).role_info().role == role; }));
  }
  double total(const core::Metric& metric) {
    double sum = 0;
    for (const core::NodeId id : ids) sum += world.sampled(id, metric);
    return sum;
  }
  void cut_off(core::NodeId one) {
    for (const core::NodeId id : ids) world.cut.insert({one, id}), world.cut.insert({id, one});
  }

  std::vector<core::NodeId> ids;
  small_world::World<Node> world;

 private:
  struct Known final : core::GroundTruth {
    explicit Known(Group& group) : g(group) {}
    core::Time now() const override { return g.world.now(); }
    core::Time clock(core::NodeId id) const override { return g.world.clock(id); }
    std::int64_t drift_ppm(core::NodeId id) const override { return g.world[id].clock.ppm; }
    std::uint64_t times_set(core::NodeId) const override { return 0; }
    Group& g;
  };

  Settings settings_;
  core::NodeId built_ = 0;
  typename Node::Invariants invariants_;
};

}  // namespace election
