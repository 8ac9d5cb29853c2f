#include "labs/gateways/maelstrom/maelstrom_workloads.h"

#include "labs/gateways/maelstrom/maelstrom_broadcast.h"
#include "labs/gateways/maelstrom/maelstrom_set.h"
#include "labs/gateways/maelstrom/maelstrom_store.h"

namespace gateways {
namespace {

// The `echo` workload: returns what it receives.
class Echo final : public MaelstromWorkload {
 public:
  void on_message(core::Time, const MaelstromMessage& message, MaelstromOutput& out) override {
    if (message.type != "echo") throw_not_supported(message);
    out.reply(message, "echo_ok", {{"echo", required_field(message, "echo")}});
  }
};

// The `unique-ids` workload: a node's name, an id for this start, and a counter. No coordination is
// needed, and a node that restarts without its counter gets a new start id.
class UniqueIds final : public MaelstromWorkload {
 public:
  UniqueIds(const MaelstromCluster& cluster, std::uint64_t chance)
      : prefix_(cluster.self + "-" + std::to_string(chance) + "-") {}
  void on_message(core::Time, const MaelstromMessage& message, MaelstromOutput& out) override {
    if (message.type != "generate") throw_not_supported(message);
    out.reply(message, "generate_ok", {{"id", prefix_ + std::to_string(++count_)}});
  }

 private:
  std::string prefix_;
  std::uint64_t count_ = 0;
};

// Settings are given as `faultline run` takes them.
template <class Work, class Settings>
MaelstromNode::WorkloadFactory hosted_workload(Settings settings, const world::Kind* kind,
                                               const std::vector<std::string>& assignments,
                                               std::uint64_t chance) {
  world::System system;
  system.groups.push_back({"servers", kind, 1, {}, {}});
  if (!assignments.empty()) guide::apply_settings(system, assignments);
  for (const auto& [name, value] : system.groups.front().settings)
    core::set_setting(settings, name, value);
  return [=](const MaelstromCluster& cluster) {
    return std::make_unique<Work>(cluster, settings, chance);
  };
}

// Rumors alone may miss a node for good.
gossip::Settings gossip_with_anti_entropy() {
  gossip::Settings settings;
  settings.backup = 3;
  return settings;
}

}  // namespace

MaelstromNode::WorkloadFactory make_workload_factory(const std::string& mechanism,
                                                     const std::vector<std::string>& settings,
                                                     const guide::KindResolver& kinds,
                                                     std::uint64_t chance) {
  using Raft = MaelstromStore<raft::Server>;
  using Paxos = MaelstromStore<paxos::Server>;
  const world::Kind* const kind = kinds.find(mechanism);
  if (mechanism == "raft")
    return hosted_workload<Raft>(Raft::Server::Settings{}, kind, settings, chance);
  if (mechanism == "paxos")
    return hosted_workload<Paxos>(Paxos::Server::Settings{}, kind, settings, chance);
  if (mechanism == "broadcast")
    return hosted_workload<MaelstromBroadcast<broadcast::Process>>(broadcast::Settings{}, kind,
                                                                   settings, chance);
  if (mechanism == "gossip")
    return hosted_workload<MaelstromBroadcast<gossip::Gossiper>>(gossip_with_anti_entropy(), kind,
                                                                 settings, chance);
  if (mechanism == "multi-leader")
    return hosted_workload<MaelstromSet>(multi_leader::Settings{}, kind, settings, chance);
  if (!settings.empty()) throw guide::BadLab(mechanism + " has no settings");
  return [=](const MaelstromCluster& cluster) -> std::unique_ptr<MaelstromWorkload> {
    if (mechanism == "unique-ids") return std::make_unique<UniqueIds>(cluster, chance);
    return std::make_unique<Echo>();
  };
}

MaelstromNode* faultline_maelstrom_node(const std::string& mechanism,
                                        const std::vector<std::string>& settings,
                                        const guide::KindResolver& kinds, std::uint64_t chance) {
  return new MaelstromNode(make_workload_factory(mechanism, settings, kinds, chance));
}

}  // namespace gateways
