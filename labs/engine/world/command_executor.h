// Applies commands to a world: command_executor.cc, and composite.cc for those that expand over time.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/world/world.h"

namespace world {

class CommandExecutor {
 public:
  // `by`: the name of the composite, or `stop`, that triggered the command; 0: a user or a script.
  explicit CommandExecutor(World& world, record::NameId by = 0) : world_(world), by_(by), followed_(world.follows_) {}
  ~CommandExecutor() { world_.follows_ = followed_; }
  CommandExecutor(const CommandExecutor&) = delete;
  CommandExecutor& operator=(const CommandExecutor&) = delete;

  // Throws BadCommand if it cannot be executed. Nothing has changed then, except that a node may have received and refused an
  // admin command (`tell`).
  void run(const Command& command);
  // Runs the next step of a running composite.
  void go_on(std::uint32_t scheduled);

  void operator()(const Partition& c);
  void operator()(const Heal& c);
  void operator()(const Disturb& c);
  void operator()(const Lifecycle& c);
  void operator()(const Slow& c);
  void operator()(const Clock& c);
  void operator()(const DiskCommand& c);
  void operator()(const LieCommand& c);
  void operator()(const Load& c);
  void operator()(const Set& c);
  void operator()(const NodeCommand& c);
  void operator()(const Mark& c);
  void operator()(const Composite& c);
  void operator()(const ByHand& c);
  void operator()(const Fire& c);
  void operator()(const Stop& c);
  void operator()(const Wait& c);

 private:
  using Ids = std::vector<core::NodeId>;

  // Records the command, once all its targets are resolved.
  void begin();
  std::vector<Ids> groups(const std::vector<Who>& who) const;
  template <class Change>
  void change_link(core::NodeId from, core::NodeId to, const Change& change);
  void unclog(core::NodeId from, core::NodeId to);
  void reset(core::NodeId a, core::NodeId b);
  void refuse_overlap(const std::vector<Ids>& sides) const;
  void live(const Lifecycle& c, core::NodeId id);
  void set_on(core::NodeId id, const std::string& setting, const std::string& value);

  // Composites.
  Ids actors(const Composite& c) const;
  Ids shuffled(Ids ids);
  void later(core::Duration after, Command command);
  void under_way(core::Duration after, Composite c);
  void majority_ring(const Composite& c);
  void bridge(const Composite& c);
  void flap(const Composite& c);
  void swizzle_clog(const Composite& c);
  void strobe_skews(const Composite& c);

  World& world_;
  record::NameId by_;
  std::uint64_t followed_;  // The previous cause of the world's events.
  std::string text_;
  std::string_view pattern_;  // The name of the composite being started.
};

}  // namespace world
