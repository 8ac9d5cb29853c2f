// The client library of actors (interfaces/call.h). `ask` sends a letter to the actor of the call's
// key, through any host, and returns the actor's count. Like every letter, it is sent only once.
#pragma once
#include "mechanisms/core/settings.h"
#include "mechanisms/interfaces/call.h"
#include "mechanisms/messaging/actors/messages.h"

namespace actors {

class Library {
 public:
  struct Settings {
    FIELDS(Settings)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  struct Insides {
    FIELDS(Insides)
  };
  using Messages = core::Types<interfaces::Call, ActorReply>;
  using Timers = core::Types<>;
  using Durable = core::NoDurableState;

  Library(const core::Roster& roster, const Settings&, Durable)
      : self_(roster.self), hosts_(roster.servers()) {}
  void start(core::Step&) {}
  void on_message(core::Step& step, core::NodeId, const interfaces::Call& m) {
    step.send(hosts_[step.rng->below(hosts_.size())],
              AskActor{.number = m.id, .trace = m.trace, .key = m.key});
  }
  void on_message(core::Step& step, core::NodeId, const ActorReply& m) {
    if (m.count)
      return step.send(self_,
                       interfaces::CallResult{.id = m.number, .value = std::to_string(*m.count)});
    step.send(self_, interfaces::CallResult{.id = m.number,
                                            .status = interfaces::CallStatus::unavailable,
                                            .reason = "has an actor that is full or stopped"});
  }
  void on_settings(core::Step&, const Settings&) {}
  Insides insides() const { return {}; }
  core::RoleInfo role_info() const { return {"client", 0}; }

 private:
  core::NodeId self_;
  std::vector<core::NodeId> hosts_;
};

}  // namespace actors
