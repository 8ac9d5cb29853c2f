// A group of replicas for tests, with an optional monitor. Main verbs: put, get, cut, crash,
// restart, run_for. A cut link also drops the messages in flight.
#pragma once
#include "mechanisms/replication/single_leader/invariants.h"
#include "mechanisms/replication/single_leader/monitor.h"
#include "tests/mechanisms/any_node.h"
#include "tests/mechanisms/small_world.h"

namespace single_leader {

using namespace std::chrono_literals;

using Message = std::variant<Append, AppendReply, Snapshot, SnapshotReply, ChecksumMismatch, Health,
                             HealthReply, Fence, FenceReply, Promote, Request, Reply>;

inline constexpr core::NodeId kMonitor = 50;  // The monitor, if there is one.
// Ids from here on are clients; messages to them are kept.
inline constexpr core::NodeId kClient = 100;

using GroupNode = small_world::AnyNode<Replica, Monitor>;

class Group : public small_world::World<GroupNode> {
 public:
  explicit Group(std::size_t nodes, const Settings& settings = {},
                 std::optional<MonitorSettings> monitor = {})
      : World({.cut_on_arrival = true, .stop_at_violation = true}),
        settings_(settings),
        monitor_settings_(monitor) {
    for (core::NodeId id = 1; id <= nodes; ++id) peers_.push_back(id);
    for (const core::NodeId id : peers_) add(id, nullptr);
    if (monitor) add(kMonitor, nullptr);
    run_for(10ms);
  }

  // --- Inspection.

  const Replica& operator[](core::NodeId id) const { return node(id).as<Replica>(); }
  const Monitor& monitor() const { return node(kMonitor).as<Monitor>(); }
  single_leader::Durable disk(core::NodeId id) const {
    return GroupNode::replay<Replica>(member(id).disk);
  }
  const Invariants& invariants() const { return invariants_; }
  core::NodeId primary() const {  // The primary of the latest epoch, if any.
    core::NodeId best = core::kNobody;
    for (const core::NodeId id : peers_)
      if (up(id) && (*this)[id].is_primary() &&
          (best == core::kNobody || (*this)[id].epoch() > (*this)[best].epoch()))
        best = id;
    return best;
  }
  std::string value(core::NodeId id, const std::string& key) const {
    return (*this)[id].store().read(key).value.value_or("none");
  }
  std::optional<Reply> answer(std::uint64_t serial) const {
    for (auto it = replies_.rbegin(); it != replies_.rend(); ++it)
      if (it->serial == serial) return *it;
    return {};
  }
  bool done(std::uint64_t serial) const {
    return answer(serial) && answer(serial)->result.status == Status::ok;
  }

  // --- Actions.

  void set(core::NodeId id, const Settings& settings) {
    step(id, [&](GroupNode& node, core::Step& s) { node.as<Replica>().on_settings(s, settings); });
  }
  void set_all(const Settings& settings) {
    settings_ = settings;
    for (const core::NodeId id : peers_)
      if (up(id)) set(id, settings);
  }
  // Messages that are due exactly at the end wait for the next run, so that a test can still cut
  // their link.
  void run_for(core::Duration duration) {
    World::run_for(duration - core::Duration(1));
    pass(core::Duration(1));
  }

  // Starts an operation at a node, in a new session. Returns its serial number.
  std::uint64_t begin(core::NodeId to, Function function, const std::string& key,
                      const std::string& value = "", const std::string& expected = "",
                      Position token = {}, bool anywhere = false) {
    ++serial_;
    Command command{serial_, serial_, function == Function::get ? 0u : 1u, function, key,
                    value,   expected};
    send(kClient, to, Request{std::move(command), token, anywhere, 0});
    return serial_;
  }
  // These also run for a few milliseconds, which may not be enough for acknowledgements.
  std::uint64_t put(core::NodeId to, const std::string& key, const std::string& value) {
    const auto serial = begin(to, Function::put, key, value);
    run_for(5ms);
    return serial;
  }
  std::uint64_t get(core::NodeId to, const std::string& key, Position token = {},
                    bool anywhere = true) {
    const auto serial = begin(to, Function::get, key, "", "", token, anywhere);
    run_for(3ms);
    return serial;
  }
  std::string got(std::uint64_t serial) const {
    const auto reply = answer(serial);
    if (!reply) return "no answer";
    return reply->result.status == Status::ok ? reply->result.value.value_or("none")
                                              : std::string(core::name_of(reply->result.status));
  }

 private:
  GroupNode make(core::NodeId id, GroupNode::Durable disk) override {
    if (id == kMonitor)
      return GroupNode(
          GroupNode::made<Monitor>({id, {id}, {{"replicas", peers_}}}, *monitor_settings_, disk));
    return GroupNode(
        Replica({id, peers_, {}}, settings_, said::reread(GroupNode::replay<Replica>(disk))));
  }
  std::string check(core::NodeId stepped) override {
    if (stepped == kMonitor) return "";
    std::vector<const Replica*> all;
    for (const core::NodeId id : peers_)
      all.push_back(exists(id) && up(id) ? &(*this)[id] : nullptr);
    return invariants_.after(all, stepped - 1);
  }
  void receive_outside(const Packet& packet) override {
    if (packet.is<Reply>()) replies_.push_back(core::decode<Reply>(packet.bytes));
  }

  Settings settings_;
  std::optional<MonitorSettings> monitor_settings_;
  std::vector<core::NodeId> peers_;
  std::vector<Reply> replies_;
  std::uint64_t serial_ = 1000;
  Invariants invariants_;
};

inline Settings with_mode(ReplicationMode mode, std::uint32_t acks = 1) {
  Settings settings;
  settings.mode = mode;
  settings.acks = acks;
  return settings;
}

}  // namespace single_leader
