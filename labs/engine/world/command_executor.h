// Applies commands to a world: command_executor.cc, and composite.cc for those that expand over
// time.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/world/world.h"

namespace world {

class CommandExecutor {
 public:
  // `by`: the name of the composite, or `stop`, that triggered the command; 0: a user or a script.
  explicit CommandExecutor(World& world, record::NameId by = 0)
      : world_(world), by_(by), followed_(world.follows_) {}
  ~CommandExecutor() { world_.follows_ = followed_; }
  CommandExecutor(const CommandExecutor&) = delete;
  CommandExecutor& operator=(const CommandExecutor&) = delete;

  // Throws BadCommand if it cannot be executed. Nothing has changed then, except that a node may
  // have received and refused an admin command (`send`).
  void run(const Command& command);
  // Runs the next step of a running composite.
  void continue_composite(std::uint32_t scheduled);

  void operator()(const Partition& c);
  void operator()(const Heal& c);
  void operator()(const LinkFaultCommand& c);
  void operator()(const LifecycleCommand& c);
  void operator()(const SlowCommand& c);
  void operator()(const ClockCommand& c);
  void operator()(const DiskCommand& c);
  void operator()(const LieCommand& c);
  void operator()(const StealCommand& c);
  void operator()(const MoveCommand& c);
  void operator()(const LoadCommand& c);
  void operator()(const SetCommand& c);
  void operator()(const NodeCommand& c);
  void operator()(const MarkCommand& c);
  void operator()(const CompositeFault& c);
  void operator()(const ManualDelivery& c);
  void operator()(const FireTimer& c);
  void operator()(const Stop& c);
  void operator()(const Wait& c);

 private:
  using NodeIds = std::vector<core::NodeId>;

  // Records the command, once all its targets are resolved.
  void begin();
  std::vector<NodeIds> resolve_groups(const std::vector<NodeSelector>& who) const;
  template <class Change>
  void change_link(core::NodeId from, core::NodeId to, const Change& change);
  void unclog(core::NodeId from, core::NodeId to);
  void reset_connection(core::NodeId a, core::NodeId b);
  void require_disjoint(const std::vector<NodeIds>& sides) const;
  void apply_lifecycle(const LifecycleCommand& c, core::NodeId id);
  void apply_setting(core::NodeId id, const std::string& setting, const std::string& value);

  // Composites.
  NodeIds target_nodes(const CompositeFault& c) const;
  NodeIds shuffled(NodeIds ids);
  void schedule_command(core::Duration after, Command command);
  void schedule_next_step(core::Duration after, CompositeFault c);
  void majority_ring(const CompositeFault& c);
  void bridge_partition(const CompositeFault& c);
  void flap_partition(const CompositeFault& c);
  void swizzle_clog(const CompositeFault& c);
  void strobe_skews(const CompositeFault& c);

  World& world_;
  record::NameId by_;
  std::uint64_t followed_;  // The previous cause of the world's events.
  std::string text_;
  std::string_view pattern_;  // The name of the composite being started.
};

}  // namespace world
