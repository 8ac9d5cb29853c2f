// The interpreter for golden scripts (golden.h): cluster scenarios written in the product's own
// commands (labs/engine/world/command.h), on a simulated network without delay. The first lines
// define the system; the world starts at the first other command.
//
//   group NAME KIND [COUNT] [SETTING=VALUE ..] [-> GROUP ..]
//       a group of nodes, and the groups they call
//
//   wait 500ms                  advances time; only what nodes log meanwhile is printed
//   clog servers                links hold messages until they are delivered by hand:
//   deliver [A B [COUNT]]       delivers those, or all and any that they cause. Each message is
//                               printed
//   talk A B                    delivers all between the two, and any that they cause between them
//   fire A TIMER, elect A       fires a timer; elect fires the election timer after a silence that
//                               ends leader stickiness
//   ask A [by C2] put x 1       a client's operation at this node
//   show A.. [WORDS]            the nodes' state; WORDS selects members, such as `commit`
//   disk A WORD                 its last durable write of this name, or that has this word as a key
//                               or value
//   messages                    what has not arrived yet
//   quiet COMMAND               prints nothing but broken promises
//
// Empty values, such as `=0` and `=[]`, are omitted.
#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "labs/engine/world/simulated.h"

namespace golden {

class Script final : record::Listener {
 public:
  // Runs one command and returns what it prints.
  std::vector<std::string> run(const std::string& line);
  const std::string& broken() const { return broken_; }  // The first broken promise.

 private:
  using Words = std::vector<std::string>;

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;

  void add_group(Words words);
  world::SimulatedWorld& world();
  bool own_word(const Words& words);
  void give(const std::string& command);
  void settle() { world().run_until(world().now()); }
  void deliver_all();
  void ask(const Words& words);
  std::string message_text(const record::Event& e, const std::string& type,
                           core::BytesView body) const;
  void show(const Words& words);
  void disk(const Words& words);

  std::string name(core::NodeId id) const { return world_->nodes()[id - 1].name; }
  core::NodeNames names() const;
  core::NodeId one(const std::string& who);
  void print(const std::string& text) { printed_.push_back(text); }

  world::System system_{.machine = world::ideal_machine()};
  std::unique_ptr<world::SimulatedWorld> world_;
  std::map<record::NameId, std::string> words_;
  std::map<std::uint64_t, std::string> sent_;   // Messages in flight, as text.
  std::map<std::uint64_t, std::string> asked_;  // Operations that have not ended.
  std::map<core::NodeId, std::string> roles_;
  std::map<core::NodeId, std::vector<std::string>> written_;
  std::vector<std::string> printed_;
  std::string broken_;
  bool by_hand_ = false;    // Messages that arrive now were delivered by hand.
  bool commanded_ = false;  // The current events were caused by a command.
};

}  // namespace golden
